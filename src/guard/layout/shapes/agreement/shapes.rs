//! Finds the shapes that a whole array or a section may have at a statement, in one version of a program.

use camfort_semantics::expression::Form;
use camfort_semantics::identity::EntityId;
use camfort_source::limits::Cutoff;
use rustc_hash::FxHashMap;

use crate::layout::procedures::Procedures;
use crate::snapshot::affine::{
    Atom, SymbolicSubscript, SymbolicSum, index_count, last_index, replace_references, written,
};
use crate::snapshot::footprints::{inquiry_atom, substituted_subscript};
use crate::snapshot::{
    ArrayDeclaration, ArrayUse, Provenance, Site, Snapshot, StatementSnapshot, UnitSnapshot, UseKind,
};

/// The maximum number of pointer assignments through which bounds are followed.
const MAX_POINTER_DEPTH: Cutoff = Cutoff::new(2, "pointer assignments that lead to the bounds of an array");

/// The maximum number of allocations and targets of one array that are compared one by one.
const MAX_ORIGINS: Cutoff = Cutoff::new(12, "allocations and targets of one array");

/// A declaration, an allocation or a pointer assignment that gives an array its bounds.
#[derive(Clone)]
pub(super) struct Origin<'s> {
    pub unit: &'s UnitSnapshot,
    pub location: &'s Provenance,
    pub bounds: Vec<SymbolicSubscript>,
    /// Whether each run that gets these bounds goes on to the use, and not only under some further condition.
    pub leads_to_use: bool,
}

/// One dimension of a whole array or a section.
#[derive(Clone)]
pub(super) struct Dimension {
    /// The array's index of the first element.
    pub first: SymbolicSum,
    /// The number of elements, or `None` for a dummy array that adapts to any.
    pub extent: Option<SymbolicSum>,
}

/// One of the shapes that a use or a dummy array may have.
pub(super) struct Shape<'s> {
    pub dimensions: Vec<Dimension>,
    /// The origin of the array's bounds, if it is known.
    pub origin: Option<Origin<'s>>,
    /// The values of `size(a,1)`, `lbound(a,1)` and their like for the array.
    pub inquiries: FxHashMap<Atom, SymbolicSum>,
}

impl<'s> Shape<'s> {
    /// Returns the shape of a use. An unknown bound is written as an inquiry, such as `lbound(a,1)`.
    fn of_use(array_use: &ArrayUse, origin: Option<Origin<'s>>) -> Self {
        let name = &array_use.name;
        let spanned_rank = (u16::BITS - array_use.spanned_dimensions.leading_zeros()) as usize;
        let rank = array_use.subscripts.as_ref().map_or(spanned_rank, |subscripts| subscripts.len());
        let mut dimensions = Vec::new();
        let mut inquiries = FxHashMap::default();
        for dimension in 0..rank {
            let inquiry = |function| inquiry_atom(function, name, dimension);
            let bounds = origin.as_ref().and_then(|origin| origin.bounds.get(dimension));
            let lower = bounds.map_or_else(|| SymbolicSum::atom(inquiry("lbound")), SymbolicSubscript::lower);
            let upper = match bounds.and_then(SymbolicSubscript::upper) {
                Some(upper) => upper.clone(),
                None => last_index(&lower, &SymbolicSum::atom(inquiry("size"))),
            };

            if array_use.spans(dimension) {
                let subscripts = if array_use.has_bounds() { None } else { array_use.subscripts.as_deref() };
                let subscript = subscripts.map_or(&SymbolicSubscript::WHOLE, |subscripts| &subscripts[dimension]);
                dimensions.push(selected_elements(subscript, &lower, &upper));
            }
            if rank == 1 {
                inquiries.insert(Atom::intrinsic_call("size", [name.clone()]), index_count(&lower, &upper));
            }
            inquiries.insert(inquiry("size"), index_count(&lower, &upper));
            inquiries.insert(inquiry("lbound"), lower);
            inquiries.insert(inquiry("ubound"), upper);
        }
        Shape { dimensions: array_use.in_value_order(dimensions), origin, inquiries }
    }

    /// Returns whether a dimension starts at another index than 1.
    pub(super) fn has_own_start(&self, dimension: usize) -> bool {
        self.dimensions.get(dimension).is_some_and(|dimension| dimension.first.as_constant() != Some(1))
    }

    /// Returns the shape that a dummy array gets in a call, in terms of the actual arguments.
    pub(super) fn of_dummy(callee: &'s UnitSnapshot, dummy: &'s ArrayDeclaration, call: Site<'_, '_>) -> Self {
        let value = |name: &Atom| in_terms_of_caller(name, callee, call);
        let bounds = Vec::from_iter(dummy.bounds.iter().map(|bounds| substituted_subscript(bounds, &value)));
        let dimensions = bounds.iter().map(|bounds| Dimension {
            first: bounds.lower(),
            extent: bounds.upper().map(|upper| index_count(&bounds.lower(), upper)),
        });
        Shape {
            dimensions: dimensions.collect(),
            origin: Some(Origin { unit: callee, location: &dummy.provenance, bounds, leads_to_use: false }),
            inquiries: FxHashMap::default(),
        }
    }
}

/// Returns the value of a callee's name in a call, or `None` if it means the same there. An unknown `n` becomes `$n`.
pub(super) fn in_terms_of_caller(atom: &Atom, callee: &UnitSnapshot, call: Site<'_, '_>) -> Option<SymbolicSum> {
    let name = atom.as_variable()?;
    if callee.has_dummy(name) {
        let unknown_value = || SymbolicSum::atom(Atom::leaf(Form::Verbatim(format!("${name}").into())));
        return Some(call.array_use.actual_argument(callee, name).cloned().unwrap_or_else(unknown_value));
    }
    hidden_constant(atom, callee, call.unit)
}

/// Returns the value of a constant of one unit, if another unit has its own `parameter (nh = …)` or variable `nh`.
fn hidden_constant(name: &Atom, owner: &UnitSnapshot, user: &UnitSnapshot) -> Option<SymbolicSum> {
    let value = owner.constants.get(name)?;
    let is_hidden = user.constants.get(name).map_or_else(|| user.defines(name.path()), |other| other != value);
    is_hidden.then(|| SymbolicSum::constant(*value))
}

/// Returns the elements that a subscript selects. For a vector or a stride, the extent is an opaque `size(…)`.
fn selected_elements(subscript: &SymbolicSubscript, lower: &SymbolicSum, upper: &SymbolicSum) -> Dimension {
    let SymbolicSubscript::Section(first, last, stride) = subscript else {
        let [first, extent] =
            ["lbound", "size"].map(|function| SymbolicSum::atom(Atom::intrinsic_call(function, [subscript.written()])));
        return Dimension { first, extent: Some(extent) };
    };
    let first = first.as_ref().unwrap_or(lower);
    let span = index_count(first, last.as_ref().unwrap_or(upper));
    let extent = match stride {
        Some(stride) => {
            let section = Atom::section([Atom::natural(1), written(&span), written(stride)].map(Some));
            SymbolicSum::atom(Atom::intrinsic_call("size", [section]))
        }
        None => span,
    };
    Dimension { first: first.clone(), extent: Some(extent) }
}

/// The places that give each array of a program its bounds.
#[derive(Default)]
pub(super) struct Shapes<'s> {
    declarations: FxHashMap<&'s EntityId, Vec<(&'s UnitSnapshot, &'s ArrayDeclaration)>>,
    /// The allocations, and the statements in which an array takes the bounds of another, in source order.
    statements: FxHashMap<&'s EntityId, Vec<Site<'s, 's>>>,
    procedures: Procedures<'s>,
}

impl<'s> Shapes<'s> {
    pub(super) fn new(program: &'s Snapshot) -> Self {
        let mut shapes = Shapes { procedures: Procedures::new(program), ..Shapes::default() };
        for unit in &program.units {
            for declaration in &unit.arrays {
                shapes.declarations.entry(&declaration.array).or_default().push((unit, declaration));
            }
            for site @ Site { array_use, .. } in unit.sites() {
                let takes_bounds = array_use.may_take_shape() && array_use.operands.shares_bounds;
                if array_use.role == UseKind::Allocate || takes_bounds {
                    shapes.statements.entry(&array_use.array).or_default().push(site);
                }
            }
        }
        shapes
    }

    /// Returns the shapes that a use may have. There is at least one. `depth` counts the pointers followed so far.
    pub(super) fn at(&self, site: Site<'s, '_>, depth: usize) -> Vec<Shape<'s>> {
        // The bounds of a result are in terms of the function's own variables.
        let is_hidden = site.array_use.is_result || MAX_POINTER_DEPTH.is_exceeded_by(depth);
        let origins = if is_hidden { Vec::new() } else { self.origins(site, depth) };
        if origins.is_empty() || MAX_ORIGINS.is_exceeded_by(origins.len()) {
            return vec![Shape::of_use(site.array_use, None)];
        }
        origins.into_iter().map(|origin| Shape::of_use(site.array_use, Some(origin))).collect()
    }

    fn origins(&self, site: Site<'s, '_>, depth: usize) -> Vec<Origin<'s>> {
        // Each unit declares an array in COMMON for itself, and each preprocessor branch may do so too.
        let mut declarations = self.declarations.get(&site.array_use.array).cloned().unwrap_or_default();
        prefer(&mut declarations, |(unit, _)| std::ptr::eq(*unit, site.unit));
        prefer(&mut declarations, |(_, declaration)| declaration.written_bounds.branch == site.statement().branch);

        let mut origins = Vec::new();
        for (unit, declaration) in declarations {
            if declaration.has_deferred_shape() {
                for statement in self.reaching_statements(site) {
                    origins.extend(self.origins_in(statement, site, depth));
                }
            } else {
                let bounds = declaration.bounds.to_vec();
                origins.push(Origin { unit, location: &declaration.provenance, bounds, leads_to_use: false });
            }
        }

        for Origin { unit, bounds, .. } in &mut origins {
            let value = |name: &Atom| hidden_constant(name, unit, site.unit);
            bounds.iter_mut().for_each(|bounds| *bounds = substituted_subscript(bounds, &value));
        }
        origins
    }

    /// Returns the statements that may have given a use its bounds: the earlier ones in its unit, or else the others.
    fn reaching_statements(&self, site: Site<'s, '_>) -> Vec<Site<'s, 's>> {
        let mut statements = self.statements.get(&site.array_use.array).cloned().unwrap_or_default();
        // `old = new` is usually a copy into an array that already has its shape.
        prefer(&mut statements, |Site { array_use, .. }| {
            array_use.role == UseKind::Allocate || array_use.operands.is_association
        });
        // If two schemes allocate one module array, each probably uses what it has allocated.
        prefer(&mut statements, |statement| statement.unit.file == site.unit.file);

        let StatementSnapshot { blocks, branch, .. } = site.statement();
        let mut reaching = Vec::new();
        for earlier in statements.iter().rev() {
            let statement = earlier.statement();
            let is_same_variable =
                std::ptr::eq(earlier.unit, site.unit) && earlier.array_use.name == site.array_use.name;
            if is_same_variable && earlier.index <= site.index && !statement.blocks.excludes(blocks) {
                reaching.push(*earlier);
                // An allocation hides the earlier ones, unless an IF or a preprocessor branch (0 is none) may skip it.
                let is_always_executed = statement.blocks.encloses(blocks) && [0, *branch].contains(&statement.branch);
                if is_always_executed {
                    break;
                }
            }
        }
        // The bounds are lost if the array may be allocated again between these statements and the use.
        let first_index = reaching.last().map_or(0, |earliest| earliest.index + 1);
        if (first_index..site.index).any(|index| self.may_reallocate(Site { index, ..site })) {
            return Vec::new();
        }
        if !reaching.is_empty() {
            return reaching;
        }
        if MAX_ORIGINS.is_exceeded_by(statements.len()) { Vec::new() } else { statements }
    }

    /// Returns whether a statement may set unknown bounds: `a = [a, x]`, `call move_alloc(b, a)` or `call grow(a)`.
    fn may_reallocate(&self, site: Site<'s, '_>) -> bool {
        let uses = &site.statement().uses;
        let is_assignment = uses.iter().any(ArrayUse::may_take_shape);
        uses.iter().filter(|whole| whole.array == site.array_use.array && whole.subscripts.is_none()).any(|whole| {
            whole.may_take_shape() && whole.operands.has_unknown_extents()
                || whole.operands.shares_bounds && !is_assignment
                || self.procedures.dummy(site.unit, whole).is_some_and(|(_, dummy)| dummy.has_deferred_shape())
        })
    }

    /// Returns the bounds that a statement may give to the array of a use.
    fn origins_in(&self, definition: Site<'s, 's>, site: Site<'s, '_>, depth: usize) -> Vec<Origin<'s>> {
        let Site { unit, array_use: target, .. } = definition;
        let statement = definition.statement();
        let leads_to_use = std::ptr::eq(unit, site.unit)
            && definition.index < site.index
            && statement.branch == site.statement().branch
            && site.statement().blocks.encloses(&statement.blocks);
        let origin = |bounds| Origin { unit, location: &target.provenance, bounds, leads_to_use };

        if let Some(bounds) = &target.subscripts {
            // After `allocate(g%t(g%n))`, the bound of `grid%t` is `grid%n`.
            let [there, here] = [target, site.array_use].map(|array| array.name.parts().first().cloned());
            let renaming = there.zip(here).map(<[Atom; 2]>::from);
            let rename = |bound: &SymbolicSum| replace_references(bound, renaming.as_slice());
            return vec![origin(bounds.iter().map(|bounds| bounds.map(&rename)).collect())];
        }

        let Some(source) = statement.uses.iter().find(|source| target.is_combined_with(source)) else {
            return Vec::new();
        };
        let shapes = self.at(Site { array_use: source, ..definition }, depth + 1);
        shapes.iter().map(|shape| origin(bounds_taken_from(source, shape))).collect()
    }
}

/// Returns the bounds of a pointer to a use. Those of a section start at 1.
fn bounds_taken_from(source: &ArrayUse, shape: &Shape<'_>) -> Vec<SymbolicSubscript> {
    let mut bounds = Vec::new();
    for Dimension { first, extent } in &shape.dimensions {
        let lower = if source.subscripts.is_none() { first.clone() } else { SymbolicSum::constant(1) };
        let upper = extent.as_ref().map(|extent| last_index(&lower, extent));
        bounds.push(SymbolicSubscript::Section(Some(lower), upper, None));
    }
    bounds
}

/// Keeps only the preferred items, if there are any.
fn prefer<T>(items: &mut Vec<T>, is_preferred: impl Fn(&T) -> bool) {
    if items.iter().any(&is_preferred) {
        items.retain(is_preferred);
    }
}
