//! The reasons for which a finding of an X rule is only a note.

camfort_diagnostics::reasons! {
    /// A weakness in the evidence that an index is on the wrong axis.
    pub(super) enum AxisReason {
        // The evidence that two axes differ
        ThinEvidence => Note: "Only a small part of the program shows that the two axes differ",
        UncertainAxes => Note: "The program also mixes these axes elsewhere, or the axis of a variable is uncertain",

        // The evidence for the axis of a dimension
        OthersDeviate => Note: "Other subscripts of this dimension are not on its axis either",
        VectorWithoutBounds => Note: "The array has one dimension and its bounds show no axis, so it may serve several",
        Capacity => Note: "The declared size may be only a maximum, of which the program uses a part",

        // X001
        PlainStart => Note: "The lower bound is only assigned values such as 1 or 2, which are valid on every axis",
        ListPrefix => Note: "The section may select the used part of a list, whose capacity is unrelated to this bound",
        SquareMatrix => Note: "The array may be a square matrix for a transform along one axis",
        SizeOfDummy => Note: "A procedure receives the array with this size, so it may use all of the array",

        // X002
        Diagonal => Note: "The loop has no index for the other axis, so it may be meant for the diagonal of a matrix",

        // X003
        FewAgree => Note: "Few other arguments of the call confirm the expected axis",
        WorkVector => Note: "The dummy argument is a vector, so it may be a work array that only needs enough room",
        SquareDummy => Note: "The dummy argument has these bounds in two dimensions, so it may be meant for any axis",
    }
}
