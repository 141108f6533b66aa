#!/usr/bin/env python3
"""Measure what the cache saves after one edited stencil, and print the results as a Markdown table.

Each code is annotated by `infer` and committed in a temporary git repository. The seed then draws some files, and in
each of them a specified statement in which an offset of 1 becomes 2. For each edit and command, there are three runs:

  uncached   with `--no-cache`
  first      with an empty cache
  second     with the cache that the first run left for the previous edit, which is in another file and now committed

All three must print and write the same. Times are CPU seconds, user and system, and each figure is the median for
the edits. If `fortitude` is on the PATH, the time of `fortitude check` on the same files is shown too.
"""

import argparse
import random
import re
import shutil
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

from bench import RunFailed, commit, commit_copy, executable, git, named_checkout, read_sources, run, time_fortitude

COMMANDS = {"check": ("check", "--require"), "infer": ("infer", "--update"), "guard": ("guard",)}

# A specification, and the line after it up to an offset of 1, which is the group.
STENCIL = re.compile(r"^ *!= *stencil .*\n[^!\n]*=[^!\n]*?[(,] *[a-z]\w* *[+-] *(1) *[,)]", re.I | re.M)


def draw_edits(sources, seed, count):
    """Returns the path and the new text of `count` different files."""
    generator = random.Random(seed)
    paths = [path for path, text in sources.items() if STENCIL.search(text)]
    if len(paths) < count:
        raise RunFailed(f"{count} files with a stencil are needed, but there are only {len(paths)}")
    edits = []
    for path in generator.sample(paths, count):
        text = sources[path]
        offset = generator.choice(list(STENCIL.finditer(text))).start(1)
        edits.append((path, text[:offset] + "2" + text[offset + 1 :]))
    return edits


def run_edited(program, command, root, cache, edit):
    """Makes an edit to the last commit, and runs a command. Returns its CPU time, and its result with all changes."""
    path, text = edit
    git(root, "reset", "--hard")
    path.write_bytes(text.encode("latin-1"))
    seconds, _, result = run(program, command, root, cache)
    return seconds, (result, git(root, "diff"))


def measure_command(program, command, root, edits):
    """Yields the uncached, the first and the second time for each edit but the first, which only fills a cache."""
    with tempfile.TemporaryDirectory() as folder:
        caches = [Path(folder) / str(index) for index in range(len(edits))]
        run_edited(program, command, root, caches[0], edits[0])
        for edit, filled, empty in zip(edits[1:], caches, caches[1:]):
            commit(root)
            runs = [((*command, "--no-cache"), empty), (command, empty), (command, filled)]
            times, results = zip(*(run_edited(program, words, root, cache, edit) for words, cache in runs))
            description = f"'{' '.join(command)}' after the edit of {edit[0].relative_to(root)}"
            if len(set(results)) > 1:
                raise RunFailed(f"the cache changes the result of {description}")
            print(f"{description}: " + ", ".join(f"{seconds:.2f} s" for seconds in times), file=sys.stderr)
            yield times
    git(root, "reset", "--hard", f"HEAD~{len(edits) - 1}")


def print_rows(options, name, checkout):
    """Measures one code."""
    with tempfile.TemporaryDirectory() as folder:
        annotated, root, cache = (Path(folder) / part for part in ("annotated", "code", "cache"))
        commit_copy(checkout, annotated)
        run(options.program, ["infer"], annotated, cache)
        commit_copy(annotated, root)
        sources = read_sources(root)
        edits = draw_edits(sources, options.seed, options.files + 1)

        for command in (COMMANDS[command] for command in options.command or COMMANDS):
            times = measure_command(options.program, command, root, edits)
            rows = [(uncached, second, second / uncached, first / uncached) for uncached, first, second in times]
            medians = " | ".join(f"{statistics.median(column):.2f}" for column in zip(*rows))
            print(f"| {name} | `{' '.join(command)}` | {medians} |", flush=True)
        if fortitude := shutil.which("fortitude"):
            times = [time_fortitude(fortitude, root, sources) for _ in range(3)]
            print(f"| {name} | fortitude | {statistics.median(times):.2f} | | | |", flush=True)


def arguments():
    parser = argparse.ArgumentParser(
        prog="corpus/scripts/second_run.py",
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="Exit status: 0 if all runs were completed and agree, 1 if not, 2 for a wrong command.",
    )
    parser.add_argument("program", metavar="BINARY", type=executable, help="the program to measure")
    parser.add_argument(
        "checkouts", nargs="+", metavar="[NAME=]DIR", type=named_checkout, help="a code, and its name in the table"
    )
    parser.add_argument("--seed", type=int, default=1, metavar="N", help="draw the edits with this seed (default: 1)")
    parser.add_argument("--files", type=int, default=10, metavar="N", help="measure N edits (default: 10)")
    parser.add_argument("--command", action="append", choices=COMMANDS, help="measure only this command")
    options = parser.parse_intermixed_args()
    if options.files < 1:
        parser.error("--files must be at least 1")
    return options


def main():
    options = arguments()
    print("| code | command | no cache | second run | second run ÷ no cache | first run ÷ no cache |")
    print("|---|---|---:|---:|---:|---:|")
    try:
        for name, checkout in options.checkouts:
            print_rows(options, name, checkout)
    except (RunFailed, OSError, subprocess.CalledProcessError) as problem:
        print(f"error: {problem}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
