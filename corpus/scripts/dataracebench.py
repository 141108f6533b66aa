#!/usr/bin/env python3
"""Score the P rules of `camfort-rs lint` on the Fortran kernels of DataRaceBench (github.com/LLNL/dataracebench).

The name of each kernel says whether it has a race. A kernel counts as reported if it gets an error or a warning of a
rule that describes a race. Every kernel counts: one that camfort-rs does not support counts as "no race".
"""

import argparse
import json
import subprocess
from pathlib import Path

RACE_RULES = "P001,P002,P005"


def is_reported(binary: str, kernel: Path) -> bool:
    """Return whether a kernel, analysed alone, gets an error or a warning about a race."""
    command = [binary, "lint", "--isolated", "--jobs", "1", "--select", RACE_RULES, "--format", "json", str(kernel)]
    result = subprocess.run(command, capture_output=True, text=True, check=False)
    if result.returncode > 1:
        raise SystemExit(f"{kernel}: {result.stderr}")
    findings = json.loads(result.stdout)["findings"]
    return any(finding["code"].startswith("P") and finding["severity"] != "note" for finding in findings)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", help="the camfort-rs program")
    parser.add_argument("kernels", type=Path, help="the directory micro-benchmarks-fortran")
    arguments = parser.parse_args()

    kernels = sorted(arguments.kernels.glob("DRB*.[fF]95"))
    racy = {kernel for kernel in kernels if kernel.stem.endswith("-yes")}
    reported = {kernel for kernel in kernels if is_reported(arguments.binary, kernel)}
    for label, group in (("missed", racy - reported), ("false", reported - racy)):
        for kernel in sorted(group):
            print(f"{label:<7}{kernel.stem}")
    found = len(racy & reported)
    print(f"{len(kernels)} kernels, {len(racy)} with a race; {found} found, {len(reported - racy)} false")
    precision, recall = found / max(len(reported), 1), found / max(len(racy), 1)
    print(f"precision {precision:.3f}, recall {recall:.3f}, F1 {2 * found / max(len(reported) + len(racy), 1):.3f}")


if __name__ == "__main__":
    main()
