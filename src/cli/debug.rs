//! `camfort-rs debug PHASE FILE`: prints the result of one phase for one file.

use std::io::{self, Read};
use std::path::Path;

use anyhow::Context;
use camfort_interpreter::program::Program;
use camfort_interpreter::{HaltKind, run_program};
use camfort_lint_rules::ProgramFamily;
use camfort_lint_rules::axes::{self, Axes};
use camfort_project::analysis::Session;
use camfort_project::program::Collector;
use camfort_project::workspace::{Driver, OtherFiles, Project, discovery, files};
use camfort_semantics::flow;
use camfort_shapes::Shapes;
use camfort_stencil::computations::{self, Request};
use camfort_syntax::print::{tree_text, unparse};

use super::Exit;
use super::arguments::{DebugArguments, Phase};
use super::flags::Flags;
use super::settings::Settings;
use super::terminal::Terminal;

/// Prints the result of a phase.
pub(super) fn run(arguments: &DebugArguments, terminal: &mut Terminal) -> anyhow::Result<Exit> {
    let phase = arguments.phase;
    let path = arguments.file.as_path();
    let named_paths = [path.to_path_buf()];
    let settings = Settings::load(&named_paths, Flags { source: arguments.source.clone(), ..Flags::default() })?;
    let bytes = read(path).with_context(|| format!("cannot read '{}'", path.display()))?;
    settings.report_warnings(terminal);
    let driver = Driver::new(Some(1))?;
    let exclusions = settings.exclusions(None)?;
    let rest = || discovery::other_project_files(&named_paths, &exclusions);
    let other_files = match phase {
        Phase::Statements | Phase::Tree | Phase::Unparse => OtherFiles::Never,
        Phase::Names | Phase::Flow | Phase::Computations => OtherFiles::ForMissingModules(&rest),
        Phase::Obligations | Phase::Axes | Phase::Run => OtherFiles::Always(&rest),
    };
    let project = driver.build_project(&named_paths, &named_paths, settings.source.clone(), other_files, &mut || ());
    if let Phase::Run = phase {
        return interpret(&driver, &project, path, terminal);
    }
    let text = driver.install(|| dump(phase, &project, path, bytes, &settings));
    terminal.print_verbatim(&text)?;
    Ok(Exit::Clean)
}

/// Runs the main program of a file, and prints its output. The exit status is 1 if the program stops with an error, and
/// 2 if the interpreter declines to go on, as it does if the program uses an undefined value.
fn interpret(driver: &Driver, project: &Project, path: &Path, terminal: &mut Terminal) -> anyhow::Result<Exit> {
    let program = Program::new(project);
    let run = || run_program(&program, program.file_at(path)?);
    let (output, halt) = driver.install(run).with_context(|| format!("'{}' has no main program", path.display()))?;
    terminal.print_verbatim(&output)?;
    let Some(halt) = halt.filter(|halt| !matches!(halt.kind, HaltKind::Stop(0))) else { return Ok(Exit::Clean) };
    let tree = &program.file(halt.site.file).context("a file cannot be read")?.tree;
    let (path, start, _) = tree.source.texts.locate(tree.statements[halt.site.statement].span);
    terminal.note(&format!("error: {}:{}: {}", path.display(), start.line, halt.kind));
    Ok(if matches!(halt.kind, HaltKind::Stop(_)) { Exit::Findings } else { Exit::Failure })
}

/// Runs the analysis of a file up to `phase`, and returns the result of that phase as text.
fn dump(phase: Phase, project: &Project, path: &Path, bytes: Vec<u8>, settings: &Settings) -> Vec<u8> {
    let view = project.view(path, bytes);
    let (tree, resolved) = (view.tree(), view.names());
    let text = match phase {
        Phase::Unparse => return unparse(tree),
        Phase::Run => unreachable!("a run has an exit status, and is not a dump"),
        Phase::Statements => camfort_source::dump::dump(&tree.source),
        Phase::Tree => tree_text(tree),
        Phase::Names => resolved.dump(tree),
        Phase::Flow => {
            let procedures = view.procedures();
            let text = tree.units.indices().map(|unit| {
                format!("{}\n{}", tree.unit_path(unit), flow::dump(tree, resolved, &procedures.flow(unit)))
            });
            text.collect::<Vec<_>>().join("\n")
        }
        Phase::Computations => computations::dump(tree, &computations::computations(tree, resolved, Request::ALL)),
        Phase::Obligations => {
            let session = Session::<Shapes>::new(project, settings.shape_options());
            session.query(|shapes, context| shapes.dump(&view, &context.summaries, settings.stencils.solver))
        }
        Phase::Axes => {
            let mut analysis = Axes::default();
            analysis.solve(&Collector::with_view(&view).collect(&Axes::collect).parts(|axes| axes));
            axes::dump(&view, analysis.model())
        }
    };
    text.into_bytes()
}

fn read(path: &Path) -> io::Result<Vec<u8>> {
    if path.as_os_str() != "-" {
        return files::read(path);
    }
    let mut bytes = Vec::new();
    io::stdin().lock().read_to_end(&mut bytes)?;
    Ok(bytes)
}
