//! The kinds of evidence for and against a suspicion.

use std::fmt;

/// A piece of evidence, measured as a count, or as 1 if a condition holds. "Value" is the value that the suspect has,
/// and "expected" is the value that it should have. corpus/fit_twins reads the names and their order from this list.
#[derive(Clone, Copy, Debug)]
pub enum Clue {
    // The support of the prediction: the first ten count the sources of the same names.
    Repetition,
    Part,
    Axis,
    Shift,
    Transposition,
    BlockRepetition,
    BlockPart,
    SitePrecedent,
    PartPrecedent,
    Progression,
    /// The total support of all sources.
    Support,
    /// The pair itself predicts the expected value.
    IsDirect,
    /// The number of comparisons that expect the same value.
    Proposers,
    /// The number of other values that are predicted for the suspect.
    Rivals,
    /// The suspect is unchanged from the model wherever it differs from the expected value.
    Kept,
    /// The number of other sites at which the pair keeps the model's value.
    KeptBeside,
    /// The number of other statements that make the same renaming but also have the suspect's value. The next clue
    /// counts the statements that change the same part of a name.
    SiteCounterexamples,
    PartCounterexamples,
    /// The number of pairs in the block. The next clue counts the pairs among them that also have the suspect's value.
    BlockLength,
    BlockKept,
    /// Another occurrence of the same array element in the pair changes as expected.
    PeerIsSameElement,

    // The likeness of the twins.
    /// The number of aligned sites. The next clue counts the sites without a counterpart.
    Sites,
    Unmatched,
    /// The number of distinct changes. The next clue counts only the changes of indices.
    Changes,
    IndexChanges,
    /// The number of renamings that are related to other renamings. The next two clues count the unrelated renamings,
    /// and those among them whose two names are dissimilar.
    Related,
    Unrelated,
    Dissimilar,
    /// The number of transposed references.
    Mirrored,
    /// The number of other values that the copy does not change as predicted.
    OtherFaults,
    /// The twins differ in signs or in the direction of a comparison.
    SignsDiffer,
    /// The distance between the twins, in statements.
    Distance,
    SameConstruct,
    OtherUnit,
    CopyIsLater,
    /// The twins are terms of one sum.
    InTerm,
    /// The twins are declarations or allocations.
    InShape,

    // The suspect and its correction.
    IsTarget,
    /// The suspect is a name with indices, or a list of indices.
    IsArray,
    /// The twins also differ in the suspect's companion: the indices of a suspect name, or the name before suspect
    /// indices.
    CompanionChanges,
    /// The number of elements of the suspect's value that differ from the expected value.
    Corrections,
    /// The correction changes a bound. The next clue holds if it changes the offset from a variable.
    IsBound,
    IsOffset,
    /// The correction changes only letters of axes.
    ChangesAxis,
    /// The length of the shorter of the wrong and the expected name.
    NameLength,

    // The other twins of the suspect and the model; these are the counts of their records.
    SuspectKept,
    SuspectKeptBySiblings,
    SuspectChangedBySiblings,
    SuspectExplained,
    ModelKept,
    ModelKeptBySiblings,
    ModelChangedBySiblings,
    ModelExplained,
    /// The number of other suspicions with the same correction. The next clue counts the suspicions at the same
    /// position in the same formula.
    Habit,
    PlaceHabit,
    /// The number of nearby statements that also deviate from a twin.
    Crowd,

    // The number of other occurrences of the value, and of the expected value, in each setting.
    ValueSeen,
    ExpectedValueSeen,
    ElementSeen,
    ExpectedElementSeen,
    SubjectSeen,
    PreviousSeen,
    ExpectedPreviousSeen,
    NextSeen,
    ExpectedNextSeen,
    StatementSeen,
    ExpectedStatementSeen,
    /// The number of other references to the array that have the wrong index at the same position. The next clue counts
    /// the references with the expected index.
    IndexSeen,
    ExpectedIndexSeen,
    /// How many times more frequent the expected value is than the suspect's value, in the same setting.
    ElementGain,
    SubjectGain,

    // The rest of the two statements.
    /// The copy reads the suspect element more often than the model reads its own.
    NewDuplicate,
    /// The number of further reads of the model's element in its statement.
    ModelDuplicate,
    /// The number of occurrences of the expected value in the copy. The next clue counts those in the model.
    ExpectedInCopy,
    ExpectedInModel,
    /// A wrong index with an offset occurs nowhere else in the copy. The next clue holds if all expected indices occur
    /// elsewhere in the copy.
    StrayIndex,
    ExpectedIndexInCopy,

    // The uses in the unit.
    /// The correction makes the two names occur equally often. The next two clues test the same for their reads or
    /// writes, and for the two array elements.
    RestoresBalance,
    AccessesRestoreBalance,
    ElementsRestoreBalance,
    /// The suspect target was just written and not read, or is written again before it is read.
    Overwrites,
    IsOverwritten,
    /// The expected name is declared in the unit and never used.
    ExpectedIsUnusedLocal,
    /// The expected operand is never read, or has not been read since it was written.
    ExpectedUnread,
    ExpectedFresh,
    /// The expected target is never written, or is read next.
    ExpectedUnwritten,
    ExpectedReadNext,
}

const CLUE_COUNT: usize = Clue::ExpectedReadNext as usize + 1;

/// The count of each clue, up to 255.
#[derive(Debug)]
pub struct ClueCounts([u8; CLUE_COUNT]);

impl Default for ClueCounts {
    fn default() -> Self {
        ClueCounts([0; CLUE_COUNT])
    }
}

impl ClueCounts {
    pub fn count(&mut self, clue: Clue, count: usize) {
        self.0[clue as usize] = u8::try_from(count).unwrap_or(u8::MAX);
    }

    pub fn flag(&mut self, clue: Clue, holds: bool) {
        self.0[clue as usize] = holds.into();
    }
}

/// Two hexadecimal digits for each clue.
impl fmt::Display for ClueCounts {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|count| write!(formatter, "{count:02x}"))
    }
}

/// A condition on the count of a clue.
#[derive(Clone, Copy, Debug)]
pub enum ClueTest {
    AtLeast(Clue, u8),
    Below(Clue, u8),
}

impl ClueTest {
    pub fn holds(self, counts: &ClueCounts) -> bool {
        match self {
            ClueTest::AtLeast(clue, limit) => counts.0[clue as usize] >= limit,
            ClueTest::Below(clue, limit) => counts.0[clue as usize] < limit,
        }
    }
}
