//! The obligations of intrinsic functions on their arguments, and the extents of their results (Fortran 2023, 16.9).
//! The table of intrinsics gives the shape rule of each function, and this module applies it.

use camfort_math::symbolic::{Condition, Term, constant, maximum};
use camfort_source::Span;
use camfort_syntax::intrinsics::{Intrinsic, ResultShape};
use camfort_syntax::{Argument, ArgumentList, Expression, ExpressionKind, NameTable};

use super::collect::{Extents, ObligationCollector};
use super::rules;
use crate::forward::{Amount, Point, Subject, extent_product};

/// The actual arguments of a reference to an intrinsic function, with their shapes, so that each argument is visited
/// only once.
struct IntrinsicArguments<'a> {
    function: &'a Intrinsic,
    list: &'a ArgumentList,
    names: &'a NameTable,
    shapes: Vec<Extents>,
}

impl ObligationCollector {
    /// Returns the shape of the result of an intrinsic function.
    pub(super) fn intrinsic(
        &mut self,
        point: &mut Point<'_, '_>,
        function: &Intrinsic,
        argument_list: &ArgumentList,
        span: Span,
    ) -> Extents {
        // The argument of an inquiry is not read.
        if function.is_inquiry() && function.shape == ResultShape::Scalar {
            return Some(Vec::new());
        }
        let shapes: Vec<Extents> = argument_list.items.iter().map(|argument| self.argument(point, argument)).collect();
        let names = &point.unit.code.tree.names;
        let arguments = IntrinsicArguments { function, list: argument_list, names, shapes };
        match function.shape {
            ResultShape::Sequence if argument_list.items.len() > 2 => None,
            ResultShape::Elemental | ResultShape::Sequence => self.elementwise(
                point,
                arguments.shapes.into_iter().zip(argument_list.items.iter().map(|argument| argument.span)),
            ),
            ResultShape::Scalar => Some(Vec::new()),
            ResultShape::Reduction | ResultShape::Location => self.reduction(point, &arguments, span),
            ResultShape::Bounds if arguments.expression("dim").is_some() => Some(Vec::new()),
            ResultShape::Bounds => index_vector(arguments.first_shape()?),
            ResultShape::Shifted => self.shift(point, &arguments, span),
            ResultShape::Transposed => {
                // A routine that combines a matrix with its transpose is meant for square matrices.
                if self.is_in_operation {
                    self.mark_contracts(point, &arguments);
                }
                let [rows, columns] = arguments.first_shape()? else { return None };
                Some(vec![columns.clone(), rows.clone()])
            }
            ResultShape::Spread => self.spread(point, &arguments, span),
            ResultShape::Reshaped => self.reshape(point, &arguments, span),
            ResultShape::MatrixProduct => self.matrix_product(point, &arguments, span),
            ResultShape::VectorProduct => {
                if let (Some([left]), Some([right])) = (arguments.shape_at(0), arguments.shape_at(1)) {
                    let (left, right) = (left.clone(), right.clone());
                    self.require_equal_extents(point, &arguments, span, (0, 1, left), (1, 1, right));
                }
                Some(Vec::new())
            }
            ResultShape::Packed => self.pack(point, &arguments, span),
            ResultShape::Unpacked => self.unpack(point, &arguments, span),
            ResultShape::Transferred | ResultShape::Disassociated | ResultShape::Unknown => None,
        }
    }

    fn require_equal_extents(
        &mut self,
        point: &Point<'_, '_>,
        arguments: &IntrinsicArguments<'_>,
        span: Span,
        (left, left_dimension, left_extent): (usize, usize, Term),
        (right, right_dimension, right_extent): (usize, usize, Term),
    ) {
        let amount = |position: usize, dimension: usize, extent: Term| {
            let text = arguments.text_at(point, position);
            Amount::new(format!("dimension {dimension} of '{text}' has extent"), extent).with_quoted_code(text)
        };
        let condition = Condition::equal(&left_extent, &right_extent);
        self.obligations.operand_extents.extend([left_extent.clone(), right_extent.clone()]);
        let subject = Subject::Sizes {
            available: amount(left, left_dimension, left_extent),
            required: amount(right, right_dimension, right_extent),
        };
        self.require(&rules::INTRINSIC_ARGUMENTS_DIFFER, span, condition, subject);
    }

    /// Returns the value of the DIM argument if it is constant, and adds the obligation that the array has that
    /// dimension.
    fn dim_argument(&mut self, point: &mut Point<'_, '_>, dim: &Expression, rank: usize, span: Span) -> Option<usize> {
        if !point.is_integer(dim) {
            return None;
        }
        let (value, upper_bound) = (point.integer(dim), constant(rank as i64));
        let in_range = point.unit.store.within_bounds(&value, &constant(1), Some(&upper_bound));
        let subject = Subject::Sizes {
            available: Amount::new("the rank is", upper_bound),
            required: Amount::new("DIM is", value.clone()),
        };
        self.require(&rules::INTRINSIC_ARGUMENTS_DIFFER, span, in_range, subject);
        usize::try_from(value.as_constant()?).ok()?.checked_sub(1).filter(|&index| index < rank)
    }

    /// Collects the obligations of a reduction such as SUM or MAXLOC, and returns the extents of its result.
    fn reduction(&mut self, point: &mut Point<'_, '_>, arguments: &IntrinsicArguments<'_>, span: Span) -> Extents {
        let (dim, mask) = arguments.dimension_and_mask(point);
        let array = arguments.first_shape().map(<[Term]>::to_vec);
        if let (Some(array), Some(mask)) = (&array, mask)
            && let Some(mask_shape) = arguments.shape_of(mask)
        {
            let texts = (arguments.text_at(point, 0), point.text(mask.span));
            let rule = &rules::INTRINSIC_ARGUMENTS_DIFFER;
            self.require_conformance(rule, span, (Some(array.clone()), texts.0), (Some(mask_shape), texts.1));
        }
        let Some(dim) = dim else {
            // An argument in the position of DIM that is not an array may be DIM.
            let may_be_scalar = |argument| arguments.shape_of(argument).is_none_or(|shape| shape.is_empty());
            if arguments.expression("dim").is_some_and(may_be_scalar) {
                return None;
            }
            if arguments.function.shape == ResultShape::Reduction {
                return Some(Vec::new());
            }
            return index_vector(&array?);
        };
        let mut array = array?;
        let index = self.dim_argument(point, dim, array.len(), span)?;
        array.remove(index);
        Some(array)
    }

    /// Collects the obligations of CSHIFT or EOSHIFT, and returns the extents of the result.
    fn shift(&mut self, point: &mut Point<'_, '_>, arguments: &IntrinsicArguments<'_>, span: Span) -> Extents {
        let array = arguments.first_shape()?.to_vec();
        let index = match arguments.expression("dim") {
            Some(dim) => self.dim_argument(point, dim, array.len(), span),
            None => (!array.is_empty()).then_some(0),
        };
        for keyword in ["shift", "boundary"] {
            if let (Some(index), Some(position)) = (index, arguments.function.position(keyword))
                && let Some(shape) = arguments.shape_named(keyword).filter(|shape| shape.len() + 1 == array.len())
            {
                let rest = (1..).zip(array.iter().cloned()).filter(|(dimension, _)| *dimension != index + 1);
                for (left, right) in rest.zip((1..).zip(shape)) {
                    let (left, right) = ((0, left.0, left.1), (position, right.0, right.1));
                    self.require_equal_extents(point, arguments, span, left, right);
                }
            }
        }
        Some(array)
    }

    fn spread(&mut self, point: &mut Point<'_, '_>, arguments: &IntrinsicArguments<'_>, span: Span) -> Extents {
        let mut array = arguments.first_shape()?.to_vec();
        let dim = arguments.expression("dim")?;
        let index = self.dim_argument(point, dim, array.len() + 1, span)?;
        let copies = point.integer(arguments.expression("ncopies")?);
        array.insert(index, maximum(vec![constant(0), copies])?);
        Some(array)
    }

    fn reshape(&mut self, point: &mut Point<'_, '_>, arguments: &IntrinsicArguments<'_>, span: Span) -> Extents {
        let extents = listed_extents(point, arguments.expression("shape")?)?;
        for extent in &extents {
            let Some(not_negative) = Condition::at_most(&constant(0), extent) else { continue };
            let message =
                format!("The result of RESHAPE has a negative extent ({})", point.unit.store.variables.text(extent));
            self.record_anomaly(&rules::EXTENT_NEGATIVE, span, not_negative, message, Vec::new());
        }
        if arguments.expression("pad").is_none()
            && let Some(available) = arguments.first_shape().and_then(extent_product)
            && let Some(required) = extent_product(&extents)
        {
            let text = arguments.text_at(point, 0);
            let available = Amount::in_elements(format!("'{text}' has"), available).with_quoted_code(text);
            let required = Amount::new("SHAPE needs", required);
            let not_negative = extents.iter().filter_map(|extent| Condition::at_most(&constant(0), extent));
            self.under_condition(Condition::all(not_negative), |collector| {
                collector.require_size(&rules::INTRINSIC_ARGUMENTS_DIFFER, span, available, required);
            });
        }
        extents.into_iter().map(|extent| maximum(vec![constant(0), extent])).collect()
    }

    fn matrix_product(&mut self, point: &mut Point<'_, '_>, arguments: &IntrinsicArguments<'_>, span: Span) -> Extents {
        self.mark_contracts(point, arguments);
        let left = arguments.shape_at(0)?.to_vec();
        let right = arguments.shape_at(1)?.to_vec();
        let (inner_left, inner_right) = (left.last()?.clone(), right.first()?.clone());
        self.require_equal_extents(point, arguments, span, (0, left.len(), inner_left), (1, 1, inner_right));
        let outer_extents = left[..left.len() - 1].iter().chain(&right[1..]);
        Some(outer_extents.cloned().collect())
    }

    /// Marks each argument of the intrinsic that is a whole dummy array without an explicit shape. The caller of the
    /// enclosing procedure is responsible for passing arrays whose shapes conform.
    fn mark_contracts(&mut self, point: &Point<'_, '_>, arguments: &IntrinsicArguments<'_>) {
        for reference in arguments.list.items.iter().filter_map(Argument::reference) {
            let Some(variable) = reference.as_name().and_then(|_| point.variable(reference)) else { continue };
            let is_explicit = variable.shape.as_ref().is_some_and(|shape| shape.is_explicit);
            if variable.is_dummy && !is_explicit {
                let name = point.unit.code.tree.names.text(variable.name);
                let arrays = self.obligations.arrays.iter_mut().filter(|array| array.name == name);
                arrays.for_each(|array| array.is_contract = true);
            }
        }
    }

    fn pack(&mut self, point: &mut Point<'_, '_>, arguments: &IntrinsicArguments<'_>, span: Span) -> Extents {
        let mask_shape = arguments.shape_named("mask");
        if let Some(mask_shape) = mask_shape.filter(|shape| !shape.is_empty()) {
            let array = (arguments.shape_at(0).map(<[Term]>::to_vec), arguments.text_named(point, "array"));
            let mask = (Some(mask_shape), arguments.text_named(point, "mask"));
            self.require_conformance(&rules::INTRINSIC_ARGUMENTS_DIFFER, span, array, mask);
        }
        if arguments.expression("vector").is_some() {
            return arguments.shape_named("vector");
        }
        let mask = arguments.expression("mask")?;
        if point.condition(mask) != Condition::True {
            return None;
        }
        Some(vec![extent_product(arguments.first_shape()?)?])
    }

    fn unpack(&mut self, point: &mut Point<'_, '_>, arguments: &IntrinsicArguments<'_>, span: Span) -> Extents {
        let mask_shape = arguments.shape_named("mask")?;
        if let Some(field_shape) = arguments.shape_named("field").filter(|shape| !shape.is_empty()) {
            let left = (Some(mask_shape.clone()), arguments.text_named(point, "mask"));
            let right = (Some(field_shape), arguments.text_named(point, "field"));
            self.require_conformance(&rules::INTRINSIC_ARGUMENTS_DIFFER, span, left, right);
        }
        Some(mask_shape)
    }
}

impl<'a> IntrinsicArguments<'a> {
    fn first_shape(&self) -> Option<&[Term]> {
        self.shape_at(0)
    }

    /// Returns the shape of the actual argument that corresponds to the intrinsic's dummy argument at position `dummy`.
    fn shape_at(&self, dummy: usize) -> Option<&[Term]> {
        self.shapes[self.argument_position(dummy)?].as_deref()
    }

    fn argument_position(&self, dummy: usize) -> Option<usize> {
        self.function.actual_index(dummy, self.list, self.names)
    }

    /// Returns the source text of the actual argument that corresponds to the intrinsic's dummy argument at position
    /// `dummy`.
    fn text_at(&self, point: &Point<'_, '_>, dummy: usize) -> String {
        self.argument_position(dummy).map(|index| point.text(self.list.items[index].span)).unwrap_or_default()
    }

    fn text_named(&self, point: &Point<'_, '_>, keyword: &str) -> String {
        self.expression(keyword).map(|argument| point.text(argument.span)).unwrap_or_default()
    }

    fn expression(&self, keyword: &str) -> Option<&'a Expression> {
        self.function.argument(keyword, self.list, self.names)
    }

    /// Returns the shape that was computed for one of the intrinsic's actual arguments.
    fn shape_of(&self, expression: &Expression) -> Extents {
        let is_same =
            |candidate: &Argument| candidate.expression().is_some_and(|argument| std::ptr::eq(argument, expression));
        self.shapes[self.list.items.iter().position(is_same)?].clone()
    }

    fn shape_named(&self, keyword: &str) -> Extents {
        self.shape_at(self.function.position(keyword)?).map(<[Term]>::to_vec)
    }

    /// Returns the DIM and MASK arguments. If the second argument has no keyword, its type decides which of the two it
    /// is.
    fn dimension_and_mask(&self, point: &Point<'_, '_>) -> (Option<&'a Expression>, Option<&'a Expression>) {
        match (self.expression("dim"), self.expression("mask")) {
            (Some(dim), None) if !point.is_integer(dim) && self.function.position("mask") != Some(0) => {
                (None, Some(dim))
            }
            pair => pair,
        }
    }
}

/// Returns the values in the SHAPE argument of RESHAPE, if it has the form `[n, m]` or `shape(a)`.
fn listed_extents(point: &mut Point<'_, '_>, shape: &Expression) -> Extents {
    if let ExpressionKind::Reference(reference) = &shape.kind {
        let (_, list) = point.context().intrinsic(reference).filter(|(function, _)| function.name == "shape")?;
        return point.shape(list.items.first()?.expression()?);
    }

    let ExpressionKind::ArrayConstructor { values, .. } = &shape.kind else { return None };
    let is_scalar_integer = |value: &Expression| {
        !matches!(value.kind, ExpressionKind::ImpliedDo(_))
            && point.is_integer(value)
            && !point.context().is_array(value)
    };
    values.iter().all(is_scalar_integer).then(|| values.iter().map(|value| point.integer(value)).collect())
}

/// Returns the extents of a vector that has one index for each dimension of an array. An argument without extents is an
/// array whose declaration was not found.
fn index_vector(array: &[Term]) -> Extents {
    (!array.is_empty()).then(|| vec![constant(array.len() as i64)])
}
