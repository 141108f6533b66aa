//! Checks that `guard` spells names as the source does. Every name in these programs begins with `Zz`, so a name in the
//! wrong case is easy to find in the output.

use std::collections::BTreeSet;

use crate::common::Folder;
use crate::common::guarded::version;

/// In these sources, `{before|now}` marks a difference between the two versions.
const GRID: &str = "\
MODULE ZzGrid
  INTEGER, PARAMETER :: ZzNx = 4, ZzNy = 5{, ZzGone = 3|}
  TYPE ZzCell
    REAL :: ZzTemp({ZzNx,ZzNy|ZzNy,ZzNx})
  END TYPE
  TYPE(ZzCell) :: ZzState
  {REAL|TYPE(ZzCell)} :: ZzCells({ZzGone|ZzNx})
  REAL :: ZzFlux({ZzNx,ZzNy|ZzNy,ZzNx}), ZzSame(ZzNx,ZzNy), &
          ZzDeep(ZzNx,ZzNy{|,2})
END MODULE
";
const CALLED: &str = "\
      SUBROUTINE ZzStep(ZzDummy, ZzN, ZzM)
      COMMON /ZzBlock/ ZzShared({ZzN1,ZzN2|ZzN2,ZzN1})
      REAL ZzDummy({ZzN,ZzM|ZzM,ZzN})
      ZzDummy({1,2|2,1}) = ZzShared({1,2|2,1})
      END
      SUBROUTINE ZzRow(ZzElements)
      COMMON /ZzBlock/ ZzShared(ZzN1,ZzN2)
      REAL ZzElements({4,5|*})
      END
";
const OCEAN: &str = "\
SUBROUTINE ZzOcean(ZzOut)
  USE ZzGrid
  INTERFACE
    SUBROUTINE ZzStep(ZzOwn, ZzK, ZzL)
      REAL :: ZzOwn(ZzK,ZzL)
    END SUBROUTINE
  END INTERFACE
  REAL :: ZzOut(ZzNx,ZzNy)
  != region :: ZzWest = backward(depth=1, dim=1)*pointed(dim=2)
  DO ZzJ = 1, ZzNy
    DO ZzI = 2, ZzNx
      != stencil readOnce, ZzWest :: ZzFlux
      ZzOut(ZzI,ZzJ) = ZzFlux({ZzI,ZzJ|ZzJ,ZzI}) - ZzFlux({ZzI-1,ZzJ|ZzJ,ZzI-1})
      != stencil readOnce, forward(depth=1, dim=1, nonpointed)*pointed(dim=2) :: ZzState%ZzTemp
      ZzOut(ZzI,ZzJ) = ZzState%ZzTemp({ZzI+1,ZzJ|ZzJ,ZzI+1})
    END DO
  END DO
  PRINT *, 'FLUX', ZzState%ZzTemp(ZzI,ZzJ), ZzFlux({ZzGone,1|1,ZzNx}), ZzDeep(1,1), SIZE(ZzFlux, 1), ZzDeep
  ZzSame = &
    ZzFlux
  CALL ZzStep(ZzSame, 4, 5)
  CALL ZzStep(ZzDeep, 4, 5)
  CALL ZzRow(ZzDeep)
  CALL ZzUnknown(ZzFlux)
END SUBROUTINE
";

/// Creates the folders `before` and `now`.
fn versions(files: &[(&str, &str)]) -> Folder {
    let mut texts = Vec::new();
    for (side, folder) in ["before", "now"].into_iter().enumerate() {
        texts.extend(files.iter().map(|(name, text)| (format!("{folder}/{name}"), version(text, side))));
    }
    Folder::with(&texts.iter().map(|(name, text)| (name.as_str(), text.as_str())).collect::<Vec<_>>())
}

/// The names that are not spelt as in the source.
fn misspelt(text: &str) -> BTreeSet<&str> {
    let words = text.split(|character: char| !character.is_ascii_alphanumeric());
    words.filter(|word| word.contains("zz") || word.contains("ZZ")).collect()
}

#[test]
fn every_name_keeps_its_letter_case() {
    let folder = versions(&[("grid.f90", GRID), ("called.f", CALLED), ("ocean.f90", OCEAN)]);
    for options in [["--format", "concise"], ["-v", "--statistics"], ["-v", "--diff"]] {
        let outcome = folder.run_in("now", &[&["guard", "--base", "../before"], &options[..]].concat());
        let printed = outcome.output + &outcome.notes;
        assert_eq!(misspelt(&printed), BTreeSet::new(), "{printed}");
    }
    let output = folder.run_in("now", &["guard", "--base", "../before", "-v", "--format", "json"]).output;
    let mut document: serde_json::Value = serde_json::from_str(&output).expect("it is JSON");
    let mut codes = BTreeSet::new();
    for finding in document["findings"].as_array_mut().expect("it is a list") {
        codes.insert(finding["code"].to_string());
        // The keys that tie uses to their arrays are in lower case.
        for key in ["/array/name", "/use/array"] {
            finding.pointer_mut(key).map(serde_json::Value::take);
        }
    }
    assert_eq!(codes.len(), 8, "every rule that applies is to be seen: {codes:?}");
    assert_eq!(misspelt(&document.to_string()), BTreeSet::new(), "{output}");
}

#[test]
fn the_nearest_spelling_in_the_code_is_used() {
    let text = "\
subroutine one
  real :: flux({4,5|5,4})
  print *, 'Flux', FLUX(1,2)
  flux(2,3) = 0
end subroutine
";
    let output = versions(&[("a.f90", text)]).run(&["guard", "--base", "before", "now", "--format", "concise"]).output;
    for words in ["'one::flux' changed", "'FLUX(1,2)' was not updated", "'flux(2,3)' was not updated"] {
        assert!(output.contains(words), "{output}");
    }
}

#[test]
fn a_macro_name_does_not_spell_the_name_it_expands_to() {
    let text = "#define THE_Q q\nsubroutine one\n  real :: q({4,5|5,4})\n  THE_Q(2,3) = 0\nend subroutine\n";
    let output = versions(&[("a.F90", text)]).run(&["guard", "--base", "before", "now", "--format", "concise"]).output;
    assert!(output.contains("'q(2,3)' was not updated"), "{output}");
}
