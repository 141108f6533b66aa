//! Measures the specifications checked per second in generated code bases of increasing size. The time for each
//! specification must stay constant. Run it with `cargo bench -p camfort-benches --bench check`.

use std::fmt::Write;
use std::hint::black_box;
use std::path::Path;

use camfort_project::analysis::Session;
use camfort_project::workspace::{Project, SourceOptions};
use camfort_solve::DecisionProcedure;
use camfort_stencil::{Check, CheckOptions, StencilOptions, Verdict};
use criterion::{BenchmarkId, Criterion, Throughput, criterion_main};
use mimalloc::MiMalloc;

/// The same allocator as in the program.
#[global_allocator]
static ALLOCATOR: MiMalloc = MiMalloc;

/// The number of specifications in one file.
const PER_FILE: usize = 500;

/// Returns a file of specified stencils, with one to three dimensions and 45 different shapes.
fn file(number: usize) -> String {
    let mut text = String::from(
        "subroutine step(a1, a2, a3, b1, b2, b3, n)\n  integer :: n, i, j, k\n  real :: a1(n), a2(n,n), a3(n,n,n), b1(n), b2(n,n), b3(n,n,n)\n  do k = 9, n-9\n  do j = 9, n-9\n  do i = 9, n-9\n",
    );
    for stencil in number..number + PER_FILE {
        let (rank, depth, kind) = (stencil % 3 + 1, (stencil / 3 % 5 + 1) as i64, stencil / 15 % 3);
        let (name, offsets) =
            [("forward", 0..=depth), ("backward", -depth..=0), ("centered", -depth..=depth)][kind].clone();
        let other_subscripts = ["", ",j", ",j,k"][rank - 1];
        let pointed_regions: String = (2..=rank).map(|dimension| format!("*pointed(dim={dimension})")).collect();
        let reads: Vec<String> = offsets.map(|offset| format!("a{rank}(i{offset:+}{other_subscripts})")).collect();
        let _ = writeln!(text, "    != stencil readOnce, {name}(depth={depth}, dim=1){pointed_regions} :: a{rank}");
        let _ = writeln!(text, "    b{rank}(i{other_subscripts}) = {}", reads.join(" + "));
    }
    text + "  end do\n  end do\n  end do\nend subroutine\n"
}

/// Checks the files, asserts that all specifications hold, and returns their number.
fn check(files: &[String], procedure: DecisionProcedure) -> usize {
    let project = Project::load(&[], SourceOptions::default());
    let stencil_options = StencilOptions { solver: procedure, ..StencilOptions::default() };
    let session: Session<'_, Check> =
        Session::new(&project, CheckOptions { stencils: stencil_options, ..CheckOptions::default() });
    let count_verified = |text: &String| {
        session.analyse(&project.view(Path::new("a.f90"), text.as_bytes())).verdicts.count(Verdict::Holds)
    };
    let verified_count = files.iter().map(count_verified).sum();
    assert_eq!(verified_count, files.len() * PER_FILE);
    verified_count
}

fn growing(criterion: &mut Criterion) {
    let files: Vec<String> = (0..200).map(file).collect();
    let mut group = criterion.benchmark_group("check");
    group.sample_size(10);
    for count in [2, 20, 200] {
        group.throughput(Throughput::Elements((count * PER_FILE) as u64));
        for (name, procedure) in [("z3", DecisionProcedure::Z3), ("native", DecisionProcedure::Native)] {
            let id = BenchmarkId::new(name, count * PER_FILE);
            group.bench_function(id, |bencher| bencher.iter(|| check(black_box(&files[..count]), procedure)));
        }
    }
    group.finish();
}

fn benches() {
    growing(&mut Criterion::default().configure_from_args());
}

criterion_main!(benches);
