#!/usr/bin/env python3
"""Changes or deletes one token outside the executable statements of a free-form code, and runs `guard --same-results`.

A mutant that compiles and prints something else must not pass. The program must be deterministic, and quick.
"""
import argparse
import collections
import random
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

NOT_EXECUTABLE = re.compile(
    r"""\s*(\#|(abstract|character|class|common|complex|data|dimension|double|elemental|enumerator|equivalence|external
    |final|function|generic|implicit|import|include|integer|interface|logical|module\ procedure|namelist|parameter
    |private|procedure|public|pure|real|save|subroutine|type|use)\b(?!\s*(=|%|is\b|default\b)))""",
    re.IGNORECASE | re.VERBOSE,
)
TOKEN = re.compile(r"""'[^']*'|"[^"]*"|\.[a-z]+\.|[a-z]\w*|\d+|[-+*/<]|(?<!=)>""", re.IGNORECASE)
# Tokens that often compile in place of each other.
FAMILIES = [
    "in out inout", "integer real complex", "type class", "public private", "pointer allocatable", "pass nopass",
    "save parameter target value optional", "ifdef ifndef", "define undef", ".true. .false.", "+ - * /", "< >",
    "int8 int32 int64", "real32 real64", "pure elemental recursive",
]
COMPILER = ["gfortran", "-O0", "-w", "-fmax-errors=1", "-fcoarray=single", "-fno-backtrace", "-ffree-line-length-none"]


def tokens(text):
    """Yields the span of each token outside comments and executable statements, with the span of its line."""
    start, is_continued, is_wanted = 0, False, False
    for line in text.splitlines(keepends=True):
        code = line.split("!")[0].rstrip()
        if code:
            is_wanted = is_wanted if is_continued else NOT_EXECUTABLE.match(code)
            is_continued = code.endswith("&")
        for token in TOKEN.finditer(code if is_wanted else ""):
            yield (start + token.start(), start + token.end()), (start, start + len(code))
        start += len(line)


def mutations(text, chance):
    """Yields the span and the replacement for some mutations of a text, each with its weight."""
    places = list(tokens(text))
    for index, ((start, end), line) in enumerate(places):
        token = text[start:end].lower()
        if token.isdigit():
            yield from ((start, end, str(value), 4) for value in {int(token) + 1, int(token) // 2, 2 * int(token)})
        elif token[0] in "'\"":
            yield start + 1, start + 2, "q", 4
        for family in map(str.split, FAMILIES):
            yield from ((start, end, other, 1) for other in family if token in family)
        # Most other names do not compile, so the one in a similar place is tried.
        near = [span for span, _ in places[max(0, index - 30):index + 30]]
        similar = [text[first:last] for first, last in near if text[first - 2:first] == text[start - 2:start]]
        yield start, end, chance.choice(similar), 4 if re.search("=>|procedure", text[line[0]:start]) else 0.3
        # A token goes with its comma and its parentheses, and a keyword with its line.
        if comma := re.search(r",\s*$", text[line[0]:start]):
            yield line[0] + comma.start(), end + re.match(r"(\([^()]*\))?", text[end:]).end(), "", 1
        elif not text[line[0]:start].strip(" #"):
            yield *line, "", 1


def output(folder, sources, stale):
    """Compiles the stale sources. Returns the exit status and the output, or None if the program cannot be built."""
    objects = [Path(source).with_suffix(".o").name for source in sources]
    for arguments in [["-c", source] for source in stale] + [[*objects, "-o", "program"]]:
        if subprocess.run(COMPILER + arguments, cwd=folder, capture_output=True).returncode:
            return None
    run = subprocess.run(["sh", "-c", "ulimit -t 2; ulimit -v 1000000; ./program"], cwd=folder, capture_output=True)
    return run.returncode, run.stdout


def outcome(options, work, expected, name, text):
    """Returns whether a mutant changes the output and the exit status of the gate, or None if it does not compile."""
    for copy, original in [("build", "built"), ("new", "old")]:
        shutil.rmtree(work / copy, ignore_errors=True)
        shutil.copytree(work / original, work / copy)
        (work / copy / name).write_text(text)
    first = options.sources.index(name) if name in options.sources else 0
    result = output(work / "build", options.sources, options.sources[first:])
    if result is None:
        return None
    if result == expected and not options.all:
        return False, None
    command = [options.binary.resolve(), "guard", "--same-results", "--jobs", "1", "--base", "../old"]
    return result != expected, subprocess.run(command, cwd=work / "new", capture_output=True).returncode


def main(options, work):
    for copy in ["old", "built"]:
        shutil.copytree(options.folder, work / copy)
        (work / copy / "camfort.toml").touch()
    expected = output(work / "built", options.sources, options.sources)
    if not expected or expected[0] != 0 or expected != output(work / "built", options.sources, []):
        sys.exit("the program does not compile, fails, or is not deterministic")

    chance = random.Random(options.seed)
    texts = {path.name: path.read_text() for path in sorted(options.folder.iterdir()) if path.is_file()}
    weights = {(name, *edit): weight for name, text in texts.items() for *edit, weight in mutations(text, chance)}
    counts = collections.Counter()
    for name, start, end, new in sorted(weights, key=lambda mutation: chance.expovariate(weights[mutation])):
        text = texts[name]
        if counts.total() == options.count:
            break
        if text[start:end].lower() == new.lower():
            continue
        result = outcome(options, work, expected, name, text[:start] + new + text[end:])
        counts.update([result] if result else [])
        if result and (result == (True, 0) or result[1] not in (None, 0, 1, 3)):
            line = text.count("\n", 0, start) + 1
            print(f"{name}:{line}: exit status {result[1]} with '{new}' for '{text[start:end]}'", flush=True)

    harmful = sum(count for (is_harmful, _), count in counts.items() if is_harmful)
    stopped = counts[True, 1] + counts[True, 3]
    print(f"{counts.total()} mutants compile; {harmful} change the output, and {stopped} of these fail")
    if options.all:
        print(f"{counts[False, 0]} of the others pass")
    sys.exit(harmful == 0 or stopped < harmful)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", type=Path)
    parser.add_argument("folder", type=Path, help="a folder with nothing but the sources and their included files")
    parser.add_argument("sources", nargs="+", help="the source files there, in the order of compilation")
    parser.add_argument("--count", type=int, default=100, help="the number of mutants that compile")
    parser.add_argument("--seed", type=int, default=0)
    parser.add_argument("--all", action="store_true", help="also run the gate on the mutants that keep the output")
    with tempfile.TemporaryDirectory() as directory:
        main(parser.parse_args(), Path(directory))
