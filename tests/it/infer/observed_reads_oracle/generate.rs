//! Random kernels, and random edits of them.

use super::kernel::{Axis, Kernel, Name, Read, Root, Route};
use crate::common::random::Random;

/// A change to one read or one dimension of a kernel.
#[derive(Clone, Copy, Debug)]
pub enum Edit {
    Route(Route),
    Name(Name),
    /// Replaces a plain DO loop.
    Axis(Axis),
    AssociateLeft,
    MoveOffset,
    MoveRow,
    MoveInSelector,
    MoveInIndex,
    Drop,
    Duplicate,
    Transpose,
    InvertClamp,
    InvertWrap,
    SkipRefresh,
    AddSentinelTerm,
}

/// The edits that preserve the results.
pub const REWRITES: [Edit; 11] = [
    Edit::Route(Route::Temporary),
    Edit::Route(Route::Associated),
    Edit::Route(Route::AssociatedExpression),
    Edit::Name(Name::Index),
    Edit::Name(Name::AssociatedIndex),
    Edit::Name(Name::Offset),
    Edit::Axis(Axis::Shifted),
    Edit::Axis(Axis::Halo),
    Edit::Axis(Axis::Tiled),
    Edit::Axis(Axis::Section),
    Edit::AssociateLeft,
];

/// The edits that usually change the elements that are read.
pub const SLIPS: [Edit; 11] = [
    Edit::MoveOffset,
    Edit::MoveRow,
    Edit::MoveInSelector,
    Edit::MoveInIndex,
    Edit::Drop,
    Edit::Duplicate,
    Edit::Transpose,
    Edit::InvertClamp,
    Edit::InvertWrap,
    Edit::SkipRefresh,
    Edit::AddSentinelTerm,
];

/// The roots other than an assignment.
const ROOTS: [Root; 6] =
    [Root::SharedLine, Root::Scalar, Root::IfStatement, Root::IfConstruct, Root::Where, Root::Call];

/// Returns a valid kernel.
pub fn random_kernel(random: &mut Random) -> Kernel {
    let root = if random.chance(65) { Root::Assignment } else { *random.pick(&ROOTS) };
    let rank = *random.pick(&[1, 1, 2, 2, 2, 3]);
    let mut kernel = loop {
        let axis = |_| if random.chance(35) { Axis::Loop } else { *random.pick(&Axis::ALL) };
        let mut axes: Vec<Axis> = (0..rank).map(axis).collect();
        if random.chance(20) {
            axes = vec![axes[0]; rank];
        }
        let arrays = [vec![0; random.between(2, 3) as usize], vec![1; random.below(3) as usize]].concat();
        let reads = arrays.into_iter().map(|array| random_read(array, &axes, random)).collect();
        let kernel = Kernel { axes, root, reads };
        if kernel.is_valid() {
            break kernel;
        }
    };
    let carried =
        Route::Carried { age: random.between(1, 2), is_rescaled: random.chance(40), is_stale: random.chance(15) };
    let mut idioms = vec![(carried, 35), (Route::Window, 20), (Route::Sentinel, 5)];
    idioms.retain(|&(_, percent)| random.chance(percent));
    let mut edits: Vec<Edit> = idioms.into_iter().map(|(route, _)| Edit::Route(route)).collect();
    edits.extend((0..random.below(3)).map(|_| *random.pick(&REWRITES)));
    for edit in edits {
        kernel = edit.apply(&kernel, random).unwrap_or(kernel);
    }
    kernel
}

fn random_read(array: usize, axes: &[Axis], random: &mut Random) -> Read {
    let mut read = Read { array, ..Read::default() };
    for (offset, &axis) in read.offsets.iter_mut().zip(axes) {
        *offset = if axis != Axis::Ghost && random.chance(30) { 0 } else { random_offset(axis, random) };
    }
    read
}

fn random_offset(axis: Axis, random: &mut Random) -> i64 {
    random.between(*axis.offsets().start(), *axis.offsets().end())
}

impl Edit {
    pub fn is_slip(self) -> bool {
        !matches!(self, Self::Route(_) | Self::Name(_) | Self::Axis(_) | Self::AssociateLeft)
    }

    /// Returns whether the edit adds or removes a term.
    pub fn changes_terms(self) -> bool {
        matches!(self, Self::Drop | Self::AddSentinelTerm)
    }

    /// Returns the kernel with this edit at a random position, if a few attempts find a suitable one.
    pub fn apply(self, kernel: &Kernel, random: &mut Random) -> Option<Kernel> {
        (0..20).find_map(|_| {
            let mut edited = kernel.clone();
            (self.attempt(&mut edited, random) && (self.is_slip() || edited.is_valid())).then_some(edited)
        })
    }

    /// Edits a random read or dimension. Returns whether the edit suits it; if not, the kernel must be discarded.
    fn attempt(self, kernel: &mut Kernel, random: &mut Random) -> bool {
        let Kernel { axes, root, reads } = kernel;
        let (position, dimension) =
            (random.below(reads.len() as u64) as usize, random.below(axes.len() as u64) as usize);
        let (axis, old, other) = (axes[dimension], reads[position].clone(), random.pick(reads).clone());
        let read = &mut reads[position];
        match self {
            Self::Route(route) => read.route = route,
            Self::Name(name) => read.names[dimension] = Some(name),
            Self::Axis(new) => axes[dimension] = new,
            Self::AssociateLeft => return std::mem::replace(root, Root::Associated) == Root::Assignment,
            Self::MoveOffset | Self::MoveRow | Self::MoveInSelector | Self::MoveInIndex => {
                read.error[dimension] = random_offset(axis, random) - old.offsets[dimension];
            }
            Self::Drop => drop(reads.remove(position)),
            Self::Duplicate => {
                for dimension in (0..axes.len()).filter(|&dimension| axes[dimension] != Axis::Unknown) {
                    read.error[dimension] = other.offsets[dimension] - old.offsets[dimension];
                }
            }
            Self::Transpose => read.is_transposed = true,
            Self::InvertClamp | Self::InvertWrap => read.is_inverted = true,
            Self::SkipRefresh => {
                let Route::Carried { is_stale, .. } = &mut read.route else { return false };
                *is_stale = true;
            }
            Self::AddSentinelTerm => {
                reads.push(Read { route: Route::Sentinel, ..random_read(old.array, axes, random) })
            }
        }
        let is_moved = axis != Axis::Unknown && reads.get(position).is_some_and(|read| read.error != [0; 3]);
        match self {
            Self::Route(_) => old.route == Route::Direct,
            Self::Name(_) => old.names[dimension].is_none() && axis != Axis::Unknown,
            // A section in a mask counts from another origin than a loop.
            Self::Axis(_) => axis == Axis::Loop && (*root != Root::Where || !axes[dimension].is_section()),
            Self::MoveOffset => is_moved,
            Self::MoveRow => is_moved && axis.is_row(),
            Self::MoveInSelector => is_moved && matches!(old.route, Route::Associated | Route::AssociatedExpression),
            Self::MoveInIndex => is_moved && old.names[dimension].is_some(),
            Self::Duplicate => is_moved && other.array == old.array,
            Self::Transpose => axes.len() > 1 && !axes[..2].contains(&Axis::Unknown),
            Self::InvertClamp => axis == Axis::Clamped && old.offsets[dimension] != 0,
            Self::InvertWrap => axis == Axis::Wrapped && old.offsets[dimension] != 0,
            Self::AssociateLeft | Self::Drop | Self::SkipRefresh | Self::AddSentinelTerm => true,
        }
    }
}
