//! Runs a whole program, which may only print, and evaluates the values with which it starts.

use camfort_syntax::format::FormatSpecification;
use camfort_syntax::*;

use crate::execution::{Budget, Halt};
use crate::format;
use crate::machine::loops::IndexScope;
use crate::machine::memory::{SlotId, Storage};
use crate::machine::references::Referent;
use crate::machine::{Machine, Result, World};
use crate::program::{DerivedType, Entity, File, Program, ProgramUnit};
use crate::trace::Traces;
use crate::value::{Data, RecordId, Type, Value};

/// The number of the unit for standard output.
const STANDARD_OUTPUT: i64 = 6;
/// The budget of a whole program.
const BUDGET: Budget = Budget { steps: 100_000_000, bytes: 400 << 20 };

/// Runs the main program of a file, with every callee executed. Returns its standard output, and the reason why it
/// ended early, if it did. Returns `None` if the file has no main program.
pub fn run_program<'p>(program: &'p Program<'p>, file: &'p File) -> Option<(Vec<u8>, Option<Halt>)> {
    let is_main = |&id: &UnitId| file.tree.units[id].kind == UnitKind::MainProgram && !file.tree.is_fragment(id);
    let main = ProgramUnit { file, id: file.tree.units.indices().find(is_main)? };
    let mut machine = Machine::new(program, main, Console::default(), Traces::default(), BUDGET);
    machine.frames[0].unit = Some(main.id);
    let result = machine.apply_block_data().and_then(|()| machine.run_statements(main));
    Some((machine.world.printed, result.err().map(|halt| *halt)))
}

/// Something that has initial values.
#[derive(Clone, Copy, Debug)]
pub enum Holder<'p> {
    /// A module variable, a COMMON variable or a saved variable.
    Variable(Entity<'p>),
    /// Every object of a type.
    Type(DerivedType<'p>),
}

/// Returns the values with which a variable or object starts, or the part of it that some `components` lead to. Each
/// value is given by its position among the scalars, and a hash of its bits. Undefined values are omitted. Returns
/// `None` if the values cannot be evaluated.
pub fn initial_values<'p>(
    program: &'p Program<'p>,
    holder: Holder<'p>,
    components: &[&str],
) -> Option<Vec<(usize, u64)>> {
    let is_derived = |entity: Entity<'_>| entity.symbol().type_.is_some_and(|type_| type_.derived().is_some());
    let owner = match holder {
        // An object of a derived type may have default values without any initialiser.
        Holder::Variable(entity) if !entity.declaration().is_initialised() && !is_derived(entity) => {
            return Some(Vec::new());
        }
        Holder::Variable(entity) => entity.owner()?,
        Holder::Type(type_) => type_.owner(),
    };
    let mut machine = Machine::new(program, owner, Console::default(), Traces::default(), BUDGET);
    let mut values = Vec::new();
    let result = match holder {
        Holder::Variable(entity) => {
            machine.static_slot(entity).and_then(|slot| machine.add_values(slot, components, &mut values))
        }
        Holder::Type(type_) => machine.record_type(type_.key()).and_then(|type_| {
            let record = machine.add_record(type_)?;
            machine.add_components(record, components, &mut values)
        }),
    };
    result.ok().map(|()| (0..).zip(values).filter_map(|(position, bits)| Some((position, bits?))).collect())
}

/// The world of a whole program.
#[derive(Default)]
struct Console {
    printed: Vec<u8>,
}

impl<'p> World<'p> for Console {
    fn input_output(machine: &mut Machine<'p, Self>, statement: &'p InputOutput) -> Result<()> {
        machine.print(statement)
    }
}

impl<'p> Machine<'p, Console> {
    /// Executes a statement of a whole program, which may only write to standard output or to a string.
    fn print(&mut self, statement: &'p InputOutput) -> Result<()> {
        let (unit, is_internal) = self.unit_of(statement)?;
        let mut format = None;
        let mut advances = true;
        for (keyword, value) in statement.specifiers(&self.file.tree.names) {
            match keyword {
                "unit" => {}
                "fmt" if self.namelist(value).is_none() => format = Some(self.format_text(value)?),
                "advance" => {
                    let answer = self.scalar(value)?.data;
                    advances = !matches!(answer, Data::Text(text) if text.trim_ascii_end().eq_ignore_ascii_case(b"no"));
                }
                _ => return self.not_modelled("this form of input/output"),
            }
        }

        let is_standard = match &unit {
            Some(unit) if !is_internal => {
                let number = self.value_of(unit.clone())?.element(0);
                matches!(number.data, Data::Integer(number, _) if number.value == STANDARD_OUTPUT)
            }
            _ => true,
        };
        let is_output = matches!(statement.operation, IoOperation::Write | IoOperation::Print);
        let format = match format {
            Some(format) if is_standard && is_output => format,
            _ => return self.not_modelled("input, or output to a file,"),
        };

        let mut items = Vec::new();
        self.for_each_item(&statement.items, IndexScope::Unit, &mut |machine, item| {
            let value = machine.evaluate(item)?;
            machine.add_items(value.elements(), &mut items)
        })?;
        if items.iter().any(|item| matches!(item, Data::Undefined(_))) {
            return self.fault("an undefined value is printed");
        }

        let text = match format {
            None => Some(format::list_directed(&items)),
            Some(Value { data: Data::Text(text), .. }) => FormatSpecification::parse(&String::from_utf8_lossy(&text))
                .and_then(|format| format::formatted(&format, &items)),
            Some(_) => None,
        };
        let Some(text) = text else { return self.not_modelled("this format") };
        self.reserve(text.len())?;

        match unit {
            Some(string) if is_internal && self.describe(&string).is_some_and(|(_, rank)| rank == 0) => {
                let view = self.view_of(&string)?;
                self.store(&view, 0, Data::Text(text.into()).into())
            }
            Some(_) if is_internal => self.not_modelled("output to an array of strings"),
            _ => {
                self.world.printed.extend(text);
                if advances {
                    self.world.printed.push(b'\n');
                }
                Ok(())
            }
        }
    }

    /// Adds the hashes of the scalars in a variable, or only of those to which some components lead.
    fn add_values(&mut self, slot: SlotId, components: &[&str], values: &mut Vec<Option<u64>>) -> Result<()> {
        let slot = &self.memory.slots[slot];
        if slot.storage != Storage::Fixed {
            return Ok(());
        }
        let Some(view) = slot.view.clone() else { return Ok(()) };
        self.spend(view.length())?;
        for index in 0..view.length() {
            match (self.load(&view, index)?.data, view.type_) {
                (Data::Record(record, _), _) => self.add_components(record, components, values)?,
                (_, Type::Unknown) => return self.not_modelled("a value whose declaration is missing"),
                (data, _) => values.push(data.is_usable().then(|| data.fingerprint().bits)),
            }
        }
        Ok(())
    }

    fn add_components(&mut self, record: RecordId, components: &[&str], values: &mut Vec<Option<u64>>) -> Result<()> {
        let type_ = std::rc::Rc::clone(&self.memory.records[record].type_);
        for (position, component) in type_.components.iter().enumerate() {
            if components.first().is_none_or(|&name| name == component.name) {
                let slot = self.component(record, position)?;
                self.nested(|machine| machine.add_values(slot, components.get(1..).unwrap_or_default(), values))?;
            }
        }
        Ok(())
    }

    /// Adds the scalars of an output item to a list, with the components of each object in their order.
    fn add_items(&mut self, values: &[Value], items: &mut Vec<Data>) -> Result<()> {
        for Value { data, .. } in values {
            let &Data::Record(record, key) = data else {
                items.push(data.clone());
                continue;
            };
            for position in 0..self.record_type(key)?.components.len() {
                let component = Referent::Whole(self.component(record, position)?);
                let value = self.value_of(component)?;
                self.nested(|machine| machine.add_items(value.elements(), items))?;
            }
        }
        Ok(())
    }
}
