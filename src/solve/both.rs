//! Combines the answers of Z3 and the native procedure, and checks that they agree.

use super::Answer;

/// Returns the answer on which Z3 and the native procedure agree, or `Unknown` if they disagree or either gives up.
/// Witnesses need no comparison, because the Z3 solver reports the witness that the native procedure finds.
pub(super) fn agreed_answer(z3_answer: Answer, native_answer: Answer) -> Answer {
    match (z3_answer, native_answer) {
        (Answer::Unknown(reason), _) | (_, Answer::Unknown(reason)) => Answer::Unknown(reason),
        (Answer::Empty, Answer::Empty) => Answer::Empty,
        (Answer::Witness(witness), Answer::Witness(_)) => Answer::Witness(witness),
        (Answer::Empty, Answer::Witness(_)) | (Answer::Witness(_), Answer::Empty) => {
            Answer::Unknown("Z3 and the native procedure disagree (please report this)".to_owned())
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_solvers_must_agree() {
        let (empty, witness) = (Answer::Empty, Answer::Witness(vec![1]));
        let unknown = Answer::Unknown("limit".to_owned());
        assert_eq!(agreed_answer(empty.clone(), empty.clone()), empty);
        assert_eq!(agreed_answer(witness.clone(), Answer::Witness(vec![2])), witness);
        assert_eq!(agreed_answer(unknown.clone(), empty.clone()), unknown);
        assert_eq!(agreed_answer(witness.clone(), unknown.clone()), unknown);
        assert!(matches!(agreed_answer(witness.clone(), empty.clone()), Answer::Unknown(_)));
        assert!(matches!(agreed_answer(empty, witness), Answer::Unknown(_)));
    }
}
