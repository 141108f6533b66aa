//! Generates statements with sections, whole arrays and intrinsic functions.

use super::generate::Generator;
use super::program::Watch;
use super::scope::{Array, Bounds, Element};

/// A section of one dimension, with its triplet and the condition that it is not empty.
#[derive(Clone)]
struct Along {
    bounds: Bounds,
    triplet: String,
    has_elements: String,
}

/// An array expression of rank 1, with the conditions that its parts are not empty, and its dimension.
struct Operand {
    text: String,
    operands: Vec<String>,
    /// The conditions that its other subscripts are in bounds. gfortran does not check them in some function arguments.
    canaries: Vec<String>,
    along: Along,
}

impl Generator {
    fn real_array(&mut self, rank: usize) -> Option<Array> {
        let candidates = self.scope.whole(rank);
        if candidates.is_empty() { None } else { Some(self.random.pick(&candidates).clone()) }
    }

    fn like(&mut self, array: &Array) -> Array {
        let may_be_any = self.slips(50);
        self.scope.like(&mut self.random, array, may_be_any)
    }

    /// Generates `x = x + 1.0`, for when no suitable array exists.
    fn nothing(&mut self) {
        self.program.statement("x = x + 1.0", Watch::default());
    }

    /// Generates a section of one dimension.
    fn triplet(&mut self, bounds: &Bounds) -> Along {
        let Bounds { lower, upper } = bounds.clone();
        let has_upper = upper.is_some();
        let upper = upper.unwrap_or_else(|| self.size());
        let (triplet, has_elements) = if self.slips(20) {
            match self.random.below(3) {
                0 => (format!("{lower}:{upper}+1"), format!("{lower} <= {upper}+1")),
                1 => (format!("{lower}-1:{upper}-1"), format!("{lower} <= {upper}")),
                _ => {
                    let size = self.size();
                    (format!("{lower}:{size}"), format!("{lower} <= {size}"))
                }
            }
        } else {
            match self.random.below(16) {
                0 => (format!("{lower}+1:{upper}"), format!("{lower}+1 <= {upper}")),
                1 => (format!("{lower}:{upper}-1"), format!("{lower} <= {upper}-1")),
                2 => (format!("{upper}:{lower}:-1"), format!("{lower} <= {upper}")),
                3 => (format!("{lower}:{upper}:2"), format!("{lower} <= {upper}")),
                4 => (format!("{lower}+1:{upper}:3"), format!("{lower}+1 <= {upper}")),
                5 => (format!("{upper}-1:{lower}:-2"), format!("{lower} <= {upper}-1")),
                _ if has_upper && self.random.chance(60) => (":".into(), format!("{lower} <= {upper}")),
                _ => (format!("{lower}:{upper}"), format!("{lower} <= {upper}")),
            }
        };
        Along { bounds: bounds.clone(), triplet, has_elements }
    }

    /// Generates a section of rank 1 along one dimension of an array.
    fn row(&mut self, array: &Array, dimension: usize, section: Along) -> Operand {
        let (mut subscripts, mut canaries) = (Vec::new(), Vec::new());
        for (position, bounds) in array.bounds.iter().enumerate() {
            if position == dimension {
                subscripts.push(section.triplet.clone());
                continue;
            }
            let is_first = self.random.chance(50);
            let subscript = match &bounds.upper {
                Some(upper) if !is_first => upper.clone(),
                _ => bounds.lower.clone(),
            };
            if array.is_whole() {
                let (name, dimension_number) = (&array.name, position + 1);
                canaries.push(format!("lbound({name}, {dimension_number}) <= {subscript} .and. {subscript} <= ubound({name}, {dimension_number})"));
            }
            subscripts.push(subscript);
        }
        let is_whole_array = array.rank() == 1 && section.triplet == ":" && array.is_whole();
        let subscripts = if is_whole_array { String::new() } else { format!("({})", subscripts.join(",")) };
        Operand {
            text: format!("{}{subscripts}", array.name),
            operands: vec![section.has_elements.clone()],
            canaries,
            along: section,
        }
    }

    /// Returns every pair of a real array and one of its dimensions.
    fn dimensions(&self) -> Vec<(Array, usize)> {
        let real = self.scope.arrays.iter().filter(|array| array.element == Element::Real);
        real.flat_map(|array| (0..array.rank()).map(|dimension| (array.clone(), dimension))).collect()
    }

    /// Generates an array or section of rank 1.
    fn vector(&mut self) -> Option<Operand> {
        let candidates = self.dimensions();
        if candidates.is_empty() {
            return None;
        }
        let (array, dimension) = self.random.pick(&candidates).clone();
        let section = self.triplet(&array.bounds[dimension]);
        Some(self.row(&array, dimension, section))
    }

    /// Generates another vector, usually with the same extent.
    fn vector_like(&mut self, section: &Along) -> Option<Operand> {
        if self.slips(40) {
            return self.vector();
        }
        let mut candidates = self.dimensions();
        candidates.retain(|(array, dimension)| array.bounds[*dimension].text() == section.bounds.text());
        if candidates.is_empty() {
            return None;
        }
        let (array, dimension) = self.random.pick(&candidates).clone();
        Some(self.row(&array, dimension, section.clone()))
    }

    /// Picks a matrix that can be used as a whole, usually with these bounds.
    fn matrix(&mut self, rows: Option<&Bounds>, columns: Option<&Bounds>) -> Option<Array> {
        let mut candidates = self.scope.whole(2);
        if !self.slips(40) {
            let bounds_match = |actual: &Bounds, required: Option<&Bounds>| {
                required.is_none_or(|required| actual.text() == required.text())
            };
            candidates.retain(|array| bounds_match(&array.bounds[0], rows) && bounds_match(&array.bounds[1], columns));
        }
        if candidates.is_empty() { None } else { Some(self.random.pick(&candidates).clone()) }
    }

    /// Generates an assignment to a section.
    pub fn sections(&mut self) {
        let Some(target) = self.vector() else { return self.nothing() };
        let blocks = self.scope.arrays.iter().filter(|array| array.element == Element::Real && array.rank() >= 2);
        let blocks: Vec<Array> = blocks.cloned().collect();
        if !blocks.is_empty() && self.random.chance(35) {
            let array = self.random.pick(&blocks).clone();
            return self.block(&array);
        }
        let mut operands = target.operands.clone();
        let mut values = Vec::new();
        for _ in 0..self.random.between(0, 2) {
            let Some(operand) = self.vector_like(&target.along) else { continue };
            operands.extend(operand.operands);
            values.push(operand.text);
        }
        values.push("x".into());
        self.program.statement(format!("{} = {}", target.text, values.join(" + ")), Watch::operands(operands));
    }

    /// Generates an assignment to a section of full rank.
    fn block(&mut self, array: &Array) {
        let source = self.like(array);
        let (mut left, mut right, mut operands) = (Vec::new(), Vec::new(), Vec::new());
        for (bounds, source_bounds) in array.bounds.iter().zip(&source.bounds) {
            let target_section = self.triplet(bounds);
            let source_section = if self.slips(40) { self.triplet(source_bounds) } else { target_section.clone() };
            operands.extend([target_section.has_elements, source_section.has_elements]);
            left.push(target_section.triplet);
            right.push(source_section.triplet);
        }
        let text = format!("{}({}) = {}({})", array.name, left.join(","), source.name, right.join(","));
        self.program.statement(text, Watch::operands(operands));
    }

    /// Generates an assignment to a whole array.
    pub fn whole(&mut self) {
        let rank = *self.random.pick(&[1, 1, 2, 2, 3]);
        let Some(target) = self.real_array(rank) else { return self.sections() };
        let (first, second) = (self.like(&target), self.like(&target));
        let names = [&target, &first, &second].map(|array| array.name.clone());
        let operands: Vec<String> = [&target, &first, &second].map(Array::has_elements).to_vec();
        let [target_name, first, second] = names;
        if target.is_allocatable {
            // The assignment reallocates the target, so any shape is valid.
            let text = format!("{target_name}(:{}) = {first} + {second}", ",:".repeat(rank - 1));
            return self.program.statement(text, Watch::operands(operands));
        }
        let text = match self.random.below(7) {
            0 => format!("where ({first} > 1.0) {target_name} = {second}"),
            1 => format!("{target_name} = max({first}, {second})"),
            2 => format!("{target_name} = merge({first}, {second}, {first} > 0.5)"),
            3 => format!("{target_name} = {first}"),
            4 => return self.where_construct(&target_name, &first, &second, operands),
            _ => format!("{target_name} = {first} * {second} + x"),
        };
        self.program.statement(text, Watch::operands(operands));
    }

    fn where_construct(&mut self, target: &str, mask_array: &str, source: &str, operands: Vec<String>) {
        self.program.open(
            format!("where ({mask_array} > 1.0)"),
            Watch { next: Some(".true.".into()), ..Watch::operands(operands) },
        );
        self.program.plain(format!("{target} = {source}"));
        self.program.close("end where");
    }

    /// Generates a statement with an array intrinsic.
    pub fn intrinsic(&mut self) {
        match self.random.below(6) {
            0 | 1 => self.scalar_intrinsic(),
            2 | 3 => self.vector_intrinsic(),
            _ => self.matrix_intrinsic(),
        }
    }

    fn scalar_intrinsic(&mut self) {
        let Some(first) = self.vector() else { return self.nothing() };
        let Some(second) = self.vector_like(&first.along) else { return self.nothing() };
        let mut operands = [first.operands, second.operands].concat();
        let mut canaries = [first.canaries, second.canaries].concat();
        let (first, second) = (first.text, second.text);
        let text = match self.random.below(6) {
            0 => format!("x = dot_product({first}, {second})"),
            1 => format!("x = sum({first} * {second})"),
            2 => format!("x = maxval({first} - {second})"),
            3 => format!("x = merge(1.0, 2.0, all({first} > {second}))"),
            4 => format!("x = sum({first}, mask = {second} > 1.0)"),
            _ => {
                let Some(array) = self.real_array(2) else { return self.nothing() };
                let second_array = self.like(&array);
                operands = vec![array.has_elements(), second_array.has_elements()];
                canaries.clear();
                format!("x = norm2({} - {})", array.name, second_array.name)
            }
        };
        let mut watch = Watch { canaries, ..Watch::operands(operands) };
        if text.contains("mask") {
            watch = watch.shape(&first, &second);
        }
        self.program.statement(text, watch);
    }

    fn vector_intrinsic(&mut self) {
        let Some(target) = self.real_array(1).filter(|target| !target.is_allocatable) else {
            return self.scalar_intrinsic();
        };
        let target_bounds = target.bounds[0].clone();
        let target_section =
            Along { triplet: ":".into(), has_elements: target.has_elements(), bounds: target_bounds.clone() };
        let Some(operand) = self.vector_like(&target_section) else { return self.scalar_intrinsic() };
        let mut operands = [operand.operands, vec![target.has_elements()]].concat();
        let mut canaries = operand.canaries;
        let value = match self.random.below(9) {
            0 => format!("cshift({}, 1)", operand.text),
            1 => format!("eoshift({}, -1)", operand.text),
            2 if self.slips(50) => format!("[{}, x]", operand.text),
            2 | 3 => {
                let size = if self.slips(50) { self.size() } else { format!("size({})", target.name) };
                canaries.clear();
                operands.push(format!("{size} > 0"));
                format!("[(real(i), i = 1, {size})]")
            }
            4 | 5 => {
                let is_first = self.random.chance(50);
                let (rows, columns) =
                    if is_first { (None, Some(&target_bounds)) } else { (Some(&target_bounds), None) };
                let Some(matrix) = self.matrix(rows, columns) else { return self.scalar_intrinsic() };
                let function = *self.random.pick(&["sum", "maxval", "product"]);
                operands = vec![target.has_elements(), matrix.has_elements()];
                canaries.clear();
                format!("{function}({}, dim = {})", matrix.name, if is_first { 1 } else { 2 })
            }
            6 | 7 => {
                let is_first = self.random.chance(70);
                let (rows, columns) =
                    if is_first { (Some(&target_bounds), None) } else { (None, Some(&target_bounds)) };
                let Some(matrix) = self.matrix(rows, columns) else { return self.scalar_intrinsic() };
                let section = Along { bounds: matrix.bounds[usize::from(is_first)].clone(), ..target_section };
                let Some(vector) = self.vector_like(&section) else { return self.scalar_intrinsic() };
                operands = [vec![target.has_elements(), matrix.has_elements()], vector.operands].concat();
                canaries = vector.canaries;
                let pair = if is_first { [matrix.name, vector.text] } else { [vector.text, matrix.name] };
                format!("matmul({})", pair.join(", "))
            }
            _ => {
                let Some(matrix) = self.real_array(2) else { return self.scalar_intrinsic() };
                operands.push(matrix.has_elements());
                canaries.clear();
                format!("reshape({}, [{}])", matrix.name, target_bounds.upper.clone().unwrap_or_default())
            }
        };
        self.assign(&target, &value, Watch { canaries, ..Watch::operands(operands) });
    }

    fn matrix_intrinsic(&mut self) {
        let Some(target) = self.real_array(2).filter(|target| !target.is_allocatable) else {
            return self.vector_intrinsic();
        };
        let (rows, columns) = (target.bounds[0].clone(), target.bounds[1].clone());
        let mut operands = vec![target.has_elements()];
        let mut canaries = Vec::new();
        let value = match self.random.below(8) {
            0 | 1 => {
                let Some(matrix) = self.matrix(Some(&columns), Some(&rows)) else { return self.vector_intrinsic() };
                operands.push(matrix.has_elements());
                format!("transpose({})", matrix.name)
            }
            2 | 3 => {
                let Some(left) = self.matrix(Some(&rows), None) else { return self.vector_intrinsic() };
                let inner = left.bounds[1].clone();
                let Some(right) = self.matrix(Some(&inner), Some(&columns)) else { return self.vector_intrinsic() };
                operands.extend([left.has_elements(), right.has_elements()]);
                format!("matmul({}, {})", left.name, right.name)
            }
            4 => {
                let Some(matrix) = self.matrix(Some(&rows), None) else { return self.vector_intrinsic() };
                operands.push(matrix.has_elements());
                format!("matmul({0}, transpose({0}))", matrix.name)
            }
            5 => {
                let is_first = self.random.chance(50);
                let (source_bounds, spread_bounds) = if is_first { (&columns, &rows) } else { (&rows, &columns) };
                let section =
                    Along { bounds: source_bounds.clone(), triplet: ":".into(), has_elements: target.has_elements() };
                let Some(vector) = self.vector_like(&section) else { return self.vector_intrinsic() };
                let size = if self.slips(40) { self.size() } else { spread_bounds.upper.clone().unwrap_or_default() };
                operands.extend(vector.operands);
                canaries = vector.canaries;
                operands.push(format!("{size} > 0"));
                format!("spread({}, {}, {size})", vector.text, if is_first { 1 } else { 2 })
            }
            6 => {
                let Some(matrix) = self.matrix(None, None) else { return self.vector_intrinsic() };
                let mut sizes = [&rows, &columns].map(|bounds| bounds.upper.clone().unwrap_or_default());
                if self.slips(40) {
                    sizes.reverse();
                }
                operands.push(matrix.has_elements());
                operands.extend(sizes.iter().map(|size| format!("{size} > 0")));
                format!("reshape({}, [{}])", matrix.name, sizes.join(", "))
            }
            _ => {
                let source = self.like(&target);
                operands.push(source.has_elements());
                format!("cshift({}, 1, dim = {})", source.name, self.random.between(1, 2))
            }
        };
        self.assign(&target, &value, Watch { canaries, ..Watch::operands(operands) });
    }

    /// Generates an assignment whose shapes gfortran does not always compare.
    fn assign(&mut self, target: &Array, value: &str, watch: Watch) {
        let watch = watch.shape(&target.name, value);
        self.program.statement(format!("{} = {value}", target.name), watch);
    }
}
