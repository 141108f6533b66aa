#!/usr/bin/env python3
"""Test that `check` accepts the specifications that `infer` writes into real code.

Each code is copied to a temporary folder, so the checkout is not changed. `infer` annotates the copy. `check` then runs
once without options and once for each --build, and its errors about specifications are listed.
"""

import argparse
import json
import shlex
import subprocess
import sys
import tempfile
from pathlib import Path

from diff import CORPUS, RunFailed, choose_codes, executable, results_of
from inject import copy_sources


def run(binary, arguments, folder):
    done = subprocess.run([binary, *arguments, "--no-cache", "."], cwd=folder, stdin=subprocess.DEVNULL,
                          capture_output=True, text=True, errors="replace")
    if done.returncode not in (0, 1):
        raise RunFailed(f"'{arguments[0]}' ended with status {done.returncode}: {done.stderr.strip()[-300:]}")
    return done


def round_trip(name, source, options):
    """Prints the result of each `check` of one code, and returns the number of errors."""
    with tempfile.TemporaryDirectory() as folder:
        copy_sources(source, Path(folder))
        print(f"{name}: {run(options.binary, ['infer', *options.infer], folder).stderr.strip().splitlines()[-1]}")
        count = 0
        for build in [[], *options.builds]:
            results = results_of(json.loads(run(options.binary, ["check", "--format", "json", *build], folder).stdout))
            errors = [result for result in results if result.detail == "error" and result.kind.startswith("S")]
            print(f"  {shlex.join(['check', *build])}: {len(errors)} errors")
            for error in errors[: options.limit]:
                print(f"    {error.kind} {error}")
            count += len(errors)
        return count


def main():
    parser = argparse.ArgumentParser(
        prog="corpus/scripts/round_trip.py",
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="Exit status: 0 without an error, 1 with one, 2 for a wrong command.",
    )
    parser.add_argument("binary", metavar="BINARY", type=executable, help="a build of camfort-rs")
    parser.add_argument(
        "names", nargs="*", metavar="NAME[=DIR]",
        help="a package of public.toml, or a local checkout and its name (default: every fetched package)",
    )
    parser.add_argument(
        "--build", action="append", dest="builds", default=[], type=shlex.split, metavar="OPTIONS",
        help="also check with these options, as in --build='-DA -DB'; repeatable",
    )
    parser.add_argument("--infer", default=[], type=shlex.split, metavar="OPTIONS", help="infer with these options")
    parser.add_argument("--limit", type=int, default=20, metavar="N", help="list at most N errors (default: 20)")
    options = parser.parse_intermixed_args()
    try:
        codes = choose_codes(options.names, CORPUS.parent / "target" / "corpus")
    except ValueError as problem:
        parser.error(str(problem))
    try:
        return 1 if sum(round_trip(name, folder, options) for name, folder in codes.items()) else 0
    except RunFailed as failure:
        return str(failure)


if __name__ == "__main__":
    sys.exit(main())
