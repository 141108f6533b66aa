//! The reasons for which a finding of an L rule is only a note.

camfort_diagnostics::reasons! {
    /// A sign that suspicious code in a loop or statement is intended or harmless.
    pub(super) enum LoopReason {
        // L001
        OnlyPrinted => Note: "The value is only used for output, so it probably changes no result",
        StopsShort => Note: "The loop stops early in its range, so the final value may be meant for the next element",
        ContinuesLoop => Note: "A statement after the loop seems to continue its work with the next or last element",
        UsedAsCount => Note: "The final value also serves as a count or a size, so its use may be intended",

        // L002 and L003
        KeepsLastValue => Note: "The loop treats the other elements too, so this one may be meant for the last value",
        InvariantValue => Note: "The value is the same in every iteration, so resetting the array may be intended",
        SearchResult => Note: "The loop searches for a best value, so only the iteration that finds it may matter",

        // L004
        DisabledLoop => Note: "The range is empty for all inputs, which is also a way to disable a loop",
        NoOppositeRange => Note: "No other range in this file has these bounds in the opposite order",
        BoundaryRow => Note: "A loop with one iteration is a common way to treat a single row, such as a boundary",

        // L005
        ArrayOfOnes => Note: "Dividing an array by itself is a short way to write an array of ones",
        DeliberateConstant => Note: "The operation is the whole assigned value, so it may be meant to give 0, 1 or NaN",
        CommonDivisor => Note: "Nearby code divides other values by the same divisor, as in a table of ratios",
        LongCondition => Note: "In a long list of conditions, a repeated entry is more often redundant than wrong",
        LongSum => Note: "The sum has further terms, so it may be a general formula written out for a special case",
        ManyTrivialOperations => Note: "The statement has several such operations, so it may be a general formula \
            written out for a special case",
        AtBoundary => Note: "A subscript seems to denote a boundary, where a one-sided formula uses one point twice",
        NearbySums => Note: "A nearby sum also repeats a term, so the repetition may be a deliberate pattern",
        FileConvention => Note: "This file repeats an operand in several such operations, so it may be a convention",
        RedundantBranch => Note: "Both branches have the same statements, so the second is only redundant",
        SeparateConditionals => Note: "A preprocessor conditional ends between the branches, so they may be meant for \
            different builds",

        // L006
        DifferentFormula => Note: "The two formulas differ in structure, so the first may be an alternative that the \
            author has kept",
        SameOperands => Note: "The two values have the same operands, so one assignment is probably only redundant",
        NoConstantSubscript => Note: "The target has no constant subscript that could be mistyped, so the first value \
            may be an alternative that the author has kept",
        DefaultValue => Note: "The first value is assigned to several elements, so it may be a default",

        // L007
        SeveralPairs => Note: "The call exchanges several pairs of arguments, as a deliberate transposition does",
        ExchangeableNames => Note: "The names suggest roles that a caller may exchange on purpose, such as two axes",
        InputAndResult => Note: "One is an input and the other a result, and a caller may choose either direction",
    }
}
