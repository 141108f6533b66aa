#!/usr/bin/env python3
"""Count how many of LAPACK's argument checks `requires` recovers.

A LAPACK routine sets INFO = -i if argument i is invalid, and passes i to XERBLA. For each i, this script asks for the
requirement that prevents that call. The requirement must exist and must mention argument i. Run
`corpus/scripts/fetch.py lapack` first. A run takes a few minutes.

    corpus/scripts/info_codes.py target/release/camfort-rs
"""

import json
import re
import subprocess
import sys
from pathlib import Path

SOURCES = Path(__file__).resolve().parents[2] / "target/corpus/lapack/lapack-3.11.0"
CODES = range(1, 16)


def checks():
    """Name, arguments and codes of each routine that documents and tests its arguments."""
    for path in sorted((SOURCES / "SRC").glob("*.[fF]*")):
        text = path.read_text(errors="replace")
        code = "\n".join(line for line in text.split("\n") if line[:1] not in "*cC!")
        head = re.search(r"SUBROUTINE\s+(\w+)\s*\((.*?)\)", re.sub(r"\n     \S", "", code), re.S | re.I)
        codes = {int(number) for number in re.findall(r"\bINFO\s*=\s*-(\d+)\b", code)}
        if head and "XERBLA" in code.upper() and re.search(r"INFO\s*=\s*-i", text) and codes:
            arguments = [name.strip().lower() for name in head[2].replace("\n", " ").split(",")]
            yield head[1].lower(), arguments, codes


def requirements(program, code):
    """Return the requirements that prevent each routine from calling XERBLA with a code."""
    arguments = ["requires", "--quiet", "--format", "json", "--config", f'requires.fatal = ["xerbla(2 = {code})"]']
    paths = [str(SOURCES / "SRC"), str(SOURCES / "BLAS/SRC/lsame.f")]
    ran = subprocess.run([program, *arguments, *paths], capture_output=True, text=True, check=False)
    listed = json.loads(ran.stdout)["procedures"]
    return {one["procedure"]: [it for it in one["requirements"] if not it["via"]] for one in listed}


def main():
    routines = list(checks())
    counts = {"checks": 0, "recovered": 0, "of that argument": 0, "exact": 0}
    for code in CODES:
        found = requirements(sys.argv[1], code)
        for name, arguments, codes in routines:
            if code not in codes:
                continue
            own = found.get(name, [])
            named = arguments[code - 1] if code <= len(arguments) else "?"
            counts["checks"] += 1
            counts["recovered"] += bool(own)
            counts["of that argument"] += any(re.search(rf"\b{re.escape(named)}\b", one["text"].lower()) for one in own)
            counts["exact"] += any(one["exact"] for one in own)
    print(f"{len(routines)} routines", *(f"{count} {what}" for what, count in counts.items()), sep=", ")


if __name__ == "__main__":
    main()
