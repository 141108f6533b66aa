//! Runs kernels with gfortran, and compares the elements that they read with a region.

use std::collections::BTreeSet;
use std::fmt::Write;
use std::process::Command;

use serde_json::Value;

use super::kernel::{Axis, EXTENT, Indices, Kernel, PROBES};
use super::source::CONSTANTS;
use crate::common::Folder;

/// Prints a line for each kernel: a checksum of its results, then the probe, the array and the position of each read.
///
/// All weights are positive. So if the input is 0 except in a range, a result differs from 0 exactly if it reads an
/// element of that range, and bisection finds the elements. The inputs are padded because a slip may exceed the bounds.
/// The arguments must agree with [`EXTENT`], [`PROBES`] and [`Kernel::left_and_origin`].
const DRIVER: &str = "
module driver
  implicit none
  integer, parameter :: m = 16, cells = m**3
  integer :: n
  integer, parameter :: iw(m) = [(5 + mod(3*n, 8), n = 1, m)]
  real, parameter :: x(m) = [(m - n + 0.5, n = 1, m)]
  real :: input(1-cells:2*cells, 0:1) = 0, d(cells), total
contains
  subroutine run(kernel)
    external kernel
    total = 0
    call kernel(m, 4, 6, 13, 7, 10, 8, iw, x, input(1,0), input(1,1), d, total)
  end subroutine
  subroutine observe(kernel, last, probes)
    external kernel
    integer :: last, probes(0:1)
    do n = 1, last
      input(n,:) = mod(37*n*n + [101, 577]*n, 1009) - 504
    end do
    d = 0
    call run(kernel)
    write (*, '(i0)', advance='no') nint(total) + sum([(nint(d(n), 8)*(n*n + 1), n = 1, last)])
    input(1:last,:) = 0
    call search(kernel, probes, 0, 1, last)
    call search(kernel, probes, 1, 1, last)
    print *
  end subroutine
  recursive subroutine search(kernel, probes, array, first, last)
    external kernel
    integer :: probes(0:1), array, first, last, probe
    input(first:last,array) = 1
    d(probes(0)) = 0
    d(probes(1)) = 0
    call run(kernel)
    input(first:last,array) = 0
    if (first == last) then
      do probe = 0, 1
        if (d(probes(probe)) + total /= 0) write (*, '(3(1x,i0))', advance='no') probe, array, first
      end do
    else if (any(d(probes) + total /= 0)) then
      call search(kernel, probes, array, first, (first + last)/2)
      call search(kernel, probes, array, (first + last)/2 + 1, last)
    end if
  end subroutine
end module
";

/// The behaviour of a kernel.
#[derive(Debug, PartialEq)]
pub struct Observation {
    checksum: i64,
    /// For each array and each probe, the subscripts that are read. They are 0 in an unknown dimension.
    pub elements: [[BTreeSet<Indices>; 2]; 2],
}

/// Runs each kernel, which comes with the name and the text of its subroutine.
pub fn observe<'k>(kernels: impl IntoIterator<Item = (&'k Kernel, &'k str, String)>) -> Vec<Observation> {
    let (mut source, mut calls, mut models) = (DRIVER.to_owned(), String::new(), Vec::new());
    for (kernel, name, text) in kernels {
        let rank = kernel.axes.len();
        let probes = [0, 1].map(|probe| {
            let lefts = (0..rank).rev().map(|dimension| kernel.left_and_origin(probe, dimension).0);
            1 + lefts.fold(0, |position, index| position * EXTENT + index - 1)
        });
        writeln!(calls, "block\nexternal {name}\ncall observe({name}, m**{rank}, {probes:?})\nend block").unwrap();
        source += &text;
        models.push(kernel);
    }
    let folder = Folder::with(&[("all.f90", &format!("{source}program oracle\nuse driver\n{calls}end\n"))]);
    let options = ["-O0", "-w", "-fopenmp", "-ffree-line-length-none", "all.f90", "-o", "all"];
    let compiled = Command::new("gfortran").args(options).current_dir(folder.path("")).output().unwrap();
    assert!(compiled.status.success(), "{}", String::from_utf8_lossy(&compiled.stderr));
    let ran = folder.external_command(folder.path("all")).output().unwrap();
    assert!(ran.status.success(), "{}", String::from_utf8_lossy(&ran.stderr));
    String::from_utf8_lossy(&ran.stdout).lines().zip(models).map(|(line, kernel)| parse(line, kernel)).collect()
}

fn parse(line: &str, kernel: &Kernel) -> Observation {
    let numbers: Vec<i64> = line.split_whitespace().map(|number| number.parse().unwrap()).collect();
    let mut observation = Observation { checksum: numbers[0], elements: Default::default() };
    for read in numbers[1..].chunks(3) {
        let mut element = [0; 3];
        for (dimension, _) in kernel.axes.iter().enumerate().filter(|(_, axis)| **axis != Axis::Unknown) {
            element[dimension] = (read[2] - 1) / EXTENT.pow(dimension as u32) % EXTENT + 1;
        }
        observation.elements[read[1] as usize][read[0] as usize].insert(element);
    }
    observation
}

/// Compares a region, as a list of boxes in JSON, with the elements that are read at a probe.
pub fn compare(kernel: &Kernel, region: &[&Value], probe: usize, elements: &BTreeSet<Indices>) -> Result<(), String> {
    let mut allowed = BTreeSet::new();
    for ranges in region {
        let mut product = vec![[0; 3]];
        for (dimension, _) in kernel.axes.iter().enumerate().filter(|(_, axis)| **axis != Axis::Unknown) {
            let (range, origin) = (&ranges[dimension], kernel.left_and_origin(probe, dimension).1);
            let indices = match allowed_indices(range, dimension, origin) {
                Some(indices) => indices,
                None if dimension == 0 && kernel.is_stale() => return Ok(()),
                None if kernel.axes[dimension] == Axis::FirstRow && kernel.has_open_row() => return Ok(()),
                None => return Err(format!("dimension {} is specified as {range}", dimension + 1)),
            };
            let with_index = |mut element: Indices, index: i64| {
                element[dimension] = index;
                element
            };
            product =
                product.iter().flat_map(|&old| indices.iter().map(move |&index| with_index(old, index))).collect();
        }
        allowed.extend(product);
    }
    if allowed == *elements { Ok(()) } else { Err(format!("it allows {allowed:?}, but the code reads {elements:?}")) }
}

/// Returns the indices in a range, unless it is unconstrained or follows another dimension of the left side.
fn allowed_indices(range: &Value, dimension: usize, origin: i64) -> Option<Vec<i64>> {
    if let Some(fixed) = range.get("fixed") {
        return Some(vec![fixed.as_i64().or_else(|| evaluate(fixed.as_str()?))?]);
    }
    if range.get("along").is_some_and(|along| along != dimension + 1) {
        return None;
    }
    let offsets = range.get("offsets").unwrap_or(range);
    let interval = offsets[0].as_i64()?..=offsets[1].as_i64()?;
    Some(interval.filter(|&offset| offset != 0 || offsets[2] == true).map(|offset| origin + offset).collect())
}

/// Returns the value of a fixed index such as `m-1` or `m-one`.
fn evaluate(index: &str) -> Option<i64> {
    let (name, constant) = index.split_at(index.find(['+', '-']).unwrap_or(index.len()));
    let [ip, jp, kp] = PROBES[0];
    let (_, value) = [("m", EXTENT), ("ip", ip), ("jp", jp), ("kp", kp)].into_iter().find(|pair| pair.0 == name)?;
    let (sign, operand) = constant.split_at_checked(1).unwrap_or(("+", "0"));
    let named = CONSTANTS.iter().position(|&name| name == operand);
    let magnitude = named.or_else(|| operand.parse().ok())? as i64;
    Some(if sign == "-" { value - magnitude } else { value + magnitude })
}
