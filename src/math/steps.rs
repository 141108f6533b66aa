//! Counts the elementary operations on schemes and weights, in builds with debug assertions.
//!
//! A [`Budget`](crate::Budget) sees only the work that is charged to it. This count is independent of all budgets, so
//! tests and fuzzers use it to find work that lacks one, without measuring time. No result depends on the count.

use std::cell::Cell;

thread_local! {
    /// The number of operations that this thread may still perform.
    static REMAINING: Cell<u64> = const { Cell::new(u64::MAX) };
}

/// Records one elementary operation.
#[inline]
pub(crate) fn count() {
    if cfg!(debug_assertions) {
        REMAINING.set(REMAINING.get().checked_sub(1).expect("the test's limit on elementary operations is exceeded"));
    }
}

/// Runs `work` on this thread, with a limit on its elementary operations.
///
/// # Panics
///
/// With debug assertions, as soon as `work` exceeds the limit.
pub fn with_limit<R>(max_operations: u64, work: impl FnOnce() -> R) -> R {
    let outer_limit = REMAINING.replace(max_operations);
    let result = work();
    REMAINING.set(outer_limit);
    result
}
