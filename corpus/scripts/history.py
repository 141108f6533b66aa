#!/usr/bin/env python3
"""Run camfort-rs on the revisions before real bug fixes, and count the bugs that it finds.

A bug counts as found if an error or a warning touches one of its lines before the fix, and the file has fewer findings
of that rule after the fix. A fix of the form =REVISION stands for a bug that is not fixed at that revision; there the
first condition is enough. The clones are only read: the files of each revision are written to a temporary directory.
"""

import argparse
import collections
import contextlib
import csv
import json
import re
import shlex
import subprocess
import sys
import tempfile
from pathlib import Path

CORPUS = Path(__file__).resolve().parents[1]

# Fortran files and the files that they include; MITgcm and others have include files without an extension.
SOURCE = re.compile(r"(\.(f|for|f77|f90|f95|f03|f08|fpp|ftn|h|h90|inc|fh|fypp)|/(?-i:[A-Z_0-9]+))$", re.I)

# Seconds for one run of camfort-rs.
TIME_LIMIT = 300


class Checkout(contextlib.AbstractContextManager):
    """The Fortran files of one revision at a time. Moving to another revision writes only the files that differ."""

    def __init__(self, clone, root):
        self.clone, self.root, self.blobs = clone, root, {}
        # camfort-rs treats the directory that contains .git as the project.
        (root / ".git").mkdir(parents=True)
        self.objects = subprocess.Popen(
            ["git", "-C", clone, "cat-file", "--batch"], stdin=subprocess.PIPE, stdout=subprocess.PIPE
        )

    def __exit__(self, *_):
        self.objects.communicate()

    def move_to(self, revision):
        """Writes the files of a revision. Returns False if the clone lacks the revision."""
        listing = subprocess.run(["git", "-C", self.clone, "ls-tree", "-r", "-z", revision], capture_output=True)
        if listing.returncode:
            return False
        wanted = {}
        for entry in filter(None, listing.stdout.decode(errors="surrogateescape").split("\0")):
            mode, _, blob, path = entry.split(maxsplit=3)
            if mode.startswith("100") and SOURCE.search("/" + path) and ".." not in path.split("/"):
                wanted[path] = blob
        for path, _ in self.blobs.items() - wanted.items():
            if (self.root / path).is_file():
                (self.root / path).unlink()
        for path, blob in wanted.items() - self.blobs.items():
            text = self.read(blob)
            if text is not None and not (self.root / path).is_dir():
                (self.root / path).parent.mkdir(parents=True, exist_ok=True)
                (self.root / path).write_bytes(text)
        self.blobs = wanted
        return True

    def read(self, blob):
        """Returns the bytes of a blob, or None if a partial clone lacks it."""
        self.objects.stdin.write(blob.encode() + b"\n")
        self.objects.stdin.flush()
        header = self.objects.stdout.readline().split()
        return None if header[1] == b"missing" else self.objects.stdout.read(int(header[2]) + 1)[:-1]


def findings(options, root, bug):
    """Returns the errors and warnings on the bug's file, except those about reading the source (F rules)."""
    flags = bug["flags"].split() if options.flags else []
    flags = [flag for flag in flags if flag.startswith("-D") or flag.startswith("-I") and (root / flag[2:]).is_dir()]
    command = [options.binary, *options.command, "--format", "json", *flags, bug["path"]]
    output = subprocess.run(command, cwd=root, capture_output=True, timeout=TIME_LIMIT).stdout
    return [
        finding for finding in json.loads(output)["findings"]
        if finding["severity"] != "note" and not finding["code"].startswith("F")
    ]


def touches(finding, bug):
    """Whether the finding, or a location that it refers to, includes a line of the bug."""
    lines = [int(line) for line in bug["lines"].split(",")]
    spans = [finding["span"], *(related["span"] for related in finding["related"])]
    return any(
        span.get("path", finding["path"]).endswith(bug["path"]) and span["start"]["line"] <= line <= span["end"]["line"]
        for span in spans
        for line in lines
    )


def rules_that_find(options, checkout, bug):
    """Returns the codes of the rules that find the bug, or None if the clone lacks the commit."""
    is_unfixed = bug["fix"].startswith("=")
    if not checkout.move_to(bug["fix"][1:] if is_unfixed else bug["fix"] + "^"):
        return None
    before = findings(options, checkout.root, bug)
    codes = {finding["code"] for finding in before if touches(finding, bug)}
    if is_unfixed or not codes:
        return sorted(codes)
    checkout.move_to(bug["fix"])
    gone = collections.Counter(finding["code"] for finding in before)
    gone -= collections.Counter(finding["code"] for finding in findings(options, checkout.root, bug))
    return sorted(codes & gone.keys())


def chosen_bugs(options):
    """Returns the rows of the list that the options select, by the name of their clone."""
    bugs = collections.defaultdict(list)
    with open(options.bugs, encoding="utf-8", newline="") as file:
        for bug in csv.DictReader(file, delimiter="\t", quoting=csv.QUOTE_NONE):
            has_evidence = options.evidence in (None, *bug["evidence"].split(","))
            if has_evidence and options.only in bug["repository"] + bug["fix"]:
                bugs[bug["repository"].replace("/", "+")].append(bug)
    return bugs


def outcomes(options):
    """Yields each bug with the codes of the rules that find it, or with None if its clone or commit is missing."""
    for name, bugs in chosen_bugs(options).items():
        clone = next((path for path in (options.clones / name / "repo", options.clones / name) if path.is_dir()), None)
        if clone is None:
            yield from ((bug, None) for bug in bugs)
            continue
        with tempfile.TemporaryDirectory() as folder, Checkout(clone, Path(folder) / name) as checkout:
            for bug in bugs:
                try:
                    yield bug, rules_that_find(options, checkout, bug)
                except (subprocess.TimeoutExpired, ValueError) as problem:
                    reason = "took too long" if isinstance(problem, subprocess.TimeoutExpired) else "printed no JSON"
                    print(f"{name} {bug['fix'][:8]}: the run {reason}; counted as missed", file=sys.stderr)
                    yield bug, []


def arguments():
    parser = argparse.ArgumentParser(
        prog="corpus/scripts/history.py",
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="Exit status: 0 when at least one bug was tried, 1 when none was, 2 for a wrong command.",
    )
    parser.add_argument("binary", metavar="BINARY", type=lambda text: Path(text).resolve(), help="camfort-rs")
    parser.add_argument(
        "clones", metavar="CLONES", type=Path,
        help="the directory that holds a clone of each repository, as OWNER+NAME or OWNER+NAME/repo",
    )
    parser.add_argument(
        "bugs", metavar="LIST", nargs="?", type=Path, default=CORPUS / "history/bugs.tsv",
        help="the bugs (default: bugs.tsv)",
    )
    parser.add_argument(
        "--command", type=shlex.split, default=["lint"], help="run this command, with its options (default: lint)"
    )
    parser.add_argument("--flags", action="store_true", help="pass the -I and -D options that the list gives")
    parser.add_argument("--evidence", metavar="KIND", help="try only the bugs with this kind of evidence")
    parser.add_argument(
        "--only", metavar="TEXT", default="", help="try only the bugs with TEXT in the repository's name or the commit"
    )
    parser.add_argument("-v", "--verbose", action="store_true", help="print a line for each bug")
    options = parser.parse_intermixed_args()
    try:
        if subprocess.run([options.binary, *options.command[:1], "--help"], capture_output=True).returncode:
            parser.error(f"'{options.binary}' has no command '{options.command[0]}'; choose another with --command")
    except OSError as problem:
        parser.error(f"'{options.binary}': {problem.strerror}")
    if not options.bugs.is_file():
        parser.error(f"'{options.bugs}' is not a file")
    return options


def main():
    options = arguments()
    tried, found, skipped = collections.Counter(), collections.Counter(), 0
    for bug, codes in outcomes(options):
        if codes is None:
            skipped += 1
            continue
        evidence = bug["evidence"].split(",")[0]
        tried[evidence] += 1
        found[evidence] += bool(codes)
        if options.verbose:
            where = [bug["repository"], bug["fix"][:8], f"{bug['path']}:{bug['lines']}"]
            print(",".join(codes) or "missed", *where, bug["description"], sep="\t", flush=True)
    for evidence, count in tried.most_common():
        print(f"{evidence:10} {found[evidence]:3} of {count}")
    print(f"found {found.total()} of {tried.total()}; {skipped} skipped for lack of a clone or commit")
    return 0 if tried else 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
