#!/usr/bin/env python3
"""Changes values in the input files of a serial program, and compares `inputs --check` with the compiled program.

usage: inject_decks.py make CASES EXECUTABLE DECK... --as NAME [--success TEXT] [--count N] [--seed S] [--seconds T]
       inject_decks.py check CASES BINARY SOURCE... [-v]

`make` writes N folders into CASES. Each has a DECK with one or two changed numbers, the other small files beside that
DECK, and the verdict of EXECUTABLE, which should be compiled with -fcheck=bounds. NAME is the file that the program
opens, `*` for standard input, or `@` if it takes the names of its input and its output as arguments. A run fails if its
status is not 0, or if it ends without printing TEXT. A run that lasts T seconds has passed its set-up, and is valid.

`check` runs BINARY on each folder, and counts its findings.
"""
import argparse
import collections
import json
import os
import random
import re
import resource
import shutil
import subprocess
import tempfile
from pathlib import Path

NUMBER = re.compile(r"(?<![\w.(])[-+]?(?:\d+\.?\d*|\.\d+)(?:[ed][-+]?\d+)?(?![\w.)*])", re.IGNORECASE)
MAX_COPIED_BYTES = 1 << 20


def changed_number(text, generator):
    """Returns a number that a user might type in place of another, in the same width if that fits."""
    is_integer = re.fullmatch(r"[-+]?\d+", text)
    value = float(text.lower().replace("d", "e"))
    choice = generator.choice([-value, 0, value + 1, value - 1, value * 10, value * 100, value / 10, None])
    if choice is None:
        return text + ".5" if is_integer else text[:-1] + "x"
    return (str(int(choice)) if is_integer else repr(float(f"{choice:.6g}"))).rjust(len(text))


def changed_deck(text, generator):
    """Returns the deck with one or two changed numbers, and the numbers of their lines."""
    lines = text.split("\n")
    places = [(index, match) for index, line in enumerate(lines) for match in NUMBER.finditer(re.split("[#!]", line)[0])]
    chosen = generator.sample(places, min(len(places), generator.choice([1, 2])))
    for index, match in sorted(chosen, key=lambda place: -place[1].start()):
        lines[index] = lines[index][: match.start()] + changed_number(match[0], generator) + lines[index][match.end() :]
    return "\n".join(lines), sorted(index + 1 for index, _ in chosen)


def fails(options, folder, deck):
    with tempfile.TemporaryDirectory() as scratch:
        shutil.copytree(folder, scratch, dirs_exist_ok=True)
        command = [options.executable.resolve(), *([deck, "output"] if options.name == "@" else [])]
        try:
            # A program may rewind its standard input, so that must not be a pipe.
            with open(folder / deck if options.name == "*" else os.devnull, "rb") as stdin:
                run = subprocess.run(command, cwd=scratch, stdin=stdin, capture_output=True, timeout=options.seconds)
        except subprocess.TimeoutExpired:
            return False
        return run.returncode != 0 or options.success.encode() not in run.stdout


def make(options):
    generator = random.Random(options.seed)
    for number in range(options.count):
        original = generator.choice(options.decks)
        folder = options.cases / str(number)
        folder.mkdir(parents=True)
        for path in original.parent.iterdir():
            if path.is_file() and path.stat().st_size <= MAX_COPIED_BYTES and path not in options.decks:
                shutil.copy(path, folder)
        deck = "deck.in" if options.name in ("*", "@") else options.name
        text, lines = changed_deck(original.read_text(encoding="latin-1"), generator)
        (folder / deck).write_text(text, encoding="latin-1")
        case = {"deck": deck, "is_stdin": options.name == "*", "lines": lines, "fails": fails(options, folder, deck)}
        (options.cases / f"{number}.json").write_text(json.dumps(case))


def check(options):
    counts, seconds = collections.Counter(), []
    for path in sorted(options.cases.glob("*.json"), key=lambda path: int(path.stem)):
        case = json.loads(path.read_text())
        argument = ("*=" if case["is_stdin"] else "") + str(path.with_suffix("") / case["deck"])
        before = resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime
        command = [options.binary, "inputs", "--format", "concise", "--check", argument, *options.sources]
        run = subprocess.run(command, capture_output=True, text=True, errors="replace")
        seconds.append(resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime - before)
        findings = re.findall(r":(\d+):\d+: I\d+ (error|warning)", run.stdout)
        verdict = min((severity for _, severity in findings), default="passed")
        is_marked = any(int(line) in case["lines"] for line, _ in findings)
        is_among = is_marked or any(int(line) in case["lines"] for line in re.findall(r"(\d+):\d+ or this", run.stdout))
        counts["failing" if case["fails"] else "valid", verdict] += 1
        counts["failing", "marked"] += case["fails"] and is_among
        counts["failing", "marked first"] += case["fails"] and is_marked
        if options.v and (not is_among if case["fails"] else findings):
            print(path.stem, case, run.stdout, run.stderr, sep="\n")
    for kind, further in [("failing", ["marked", "marked first"]), ("valid", [])]:
        print(f"{kind}:", ", ".join(f"{counts[kind, key]} {key}" for key in ["error", "warning", "passed", *further]))
    print(f"CPU seconds: median {sorted(seconds)[len(seconds) // 2]:.2f}, most {max(seconds):.2f}")


def main():
    parser = argparse.ArgumentParser(usage=__doc__)
    commands = parser.add_subparsers(required=True)
    maker, checker = commands.add_parser("make"), commands.add_parser("check")
    for command, action in [(maker, make), (checker, check)]:
        command.add_argument("cases", type=Path)
        command.set_defaults(action=action)
    maker.add_argument("executable", type=Path)
    maker.add_argument("decks", type=Path, nargs="+")
    maker.add_argument("--as", dest="name", required=True)
    maker.add_argument("--success", default="")
    maker.add_argument("--count", type=int, default=60)
    maker.add_argument("--seed", type=int, default=1)
    maker.add_argument("--seconds", type=float, default=1.0)
    checker.add_argument("binary")
    checker.add_argument("sources", nargs="+")
    checker.add_argument("-v", action="store_true")
    options = parser.parse_args()
    options.action(options)


if __name__ == "__main__":
    main()
