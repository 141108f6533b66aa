#!/usr/bin/env python3
"""Measure the recall of `camfort-rs inputs --check` by injecting slips into valid namelist files.

The tool makes copies of the files with one slip each, checks all copies in one run, and counts the slips that cause a
new error or warning on the edited lines. The same seed gives the same slips.

Candidates are found in the text alone, so a few slips are harmless: a variable may belong to both groups, or be an array
of which the examples set only one element. Groups that no program reads, or that already have an error, are not edited.

kinds of slips:
  misspelt-variable   one letter of a name is dropped, doubled or exchanged with the next
  wrong-group         an assignment is copied to a group in which no example has that name
  wrong-type          a number becomes a logical value or a string, or one of those becomes something else
  missing-quote       a string loses its opening or its closing quote
  too-many-values     a value is repeated after a section, or after a variable that has one value in all examples
  missing-terminator  a group loses its closing line
"""

import argparse
import collections
import json
import random
import re
import subprocess
import sys
import tempfile
from dataclasses import dataclass, field
from pathlib import Path

GROUP = re.compile(r"\s*[&$](?!end\b)([a-z]\w*)", re.I)
TERMINATOR = re.compile(r"\s*(/|[&$](end)?)\s*$", re.I)
VALUE = r"""'[^']*'|"[^"]*"|[-+.\w*]+"""
ASSIGNMENT = re.compile(
    rf"(?P<name>[a-z]\w*)(?P<subscripts>\([^)]*\))?\s*=\s*(?P<values>(?P<first>{VALUE})(\s*,\s*({VALUE})(?![\w(]|\s*=))*)", re.I
)
STRING = re.compile(r"""'[^']*'|"[^"]*\"""")


@dataclass
class Group:
    """A group of a file. Lines are counted from 0."""

    path: Path
    lines: list
    name: str
    first: int
    last: int = None
    assignments: list = field(default_factory=list)


@dataclass
class Slip:
    """The replacement of one line. A finding counts if it is between that line and `last`."""

    group: Group
    line: int
    text: str
    last: int


def read_groups(path):
    """Return the closed groups of a file, with the assignments that begin and end on one line."""
    lines, groups = path.read_text("latin-1").split("\n"), []
    for number, line in enumerate(lines):
        code = re.split("[!#]", STRING.sub(lambda string: "_" * len(string[0]), line))[0]
        if found := GROUP.match(code):
            groups.append(Group(path, lines, found[1].lower(), number))
        elif groups and groups[-1].last is None:
            if TERMINATOR.match(code):
                groups[-1].last = number
            groups[-1].assignments += [(number, found) for found in ASSIGNMENT.finditer(line[: len(code)])]
    return [group for group in groups if group.last is not None]


class Injector:
    """Lists the possible slips of each kind. The examples tell which names exist and which are arrays."""

    def __init__(self, groups, chance):
        self.groups, self.chance = groups, chance
        self.members, self.arrays = collections.defaultdict(set), set()
        for group, _, found in self.assignments():
            self.members[group.name].add(found["name"].lower())
            if found["subscripts"] or found["values"] != found["first"] or "*" in found["first"]:
                self.arrays.add(found["name"].lower())

    def assignments(self):
        return [(group, line, found) for group in self.groups for line, found in group.assignments]

    def replaced(self, group, line, found, part, text):
        return Slip(group, line, group.lines[line][: found.start(part)] + text + group.lines[line][found.end(part) :], line)

    def misspelt_variable(self):
        for group, line, found in self.assignments():
            name = found["name"]
            at = self.chance.randrange(len(name))
            before, letter, after = name[:at], name[at], name[at + 1 :]
            wrong = before + self.chance.choice([after, 2 * letter + after, after[:1] + letter + after[1:]])
            if wrong[:1].isalpha() and wrong.lower() not in self.members[group.name]:
                yield self.replaced(group, line, found, "name", wrong)

    def wrong_group(self):
        by_file = collections.defaultdict(list)
        for group in self.groups:
            by_file[group.path].append(group)
        for group, _, found in self.assignments():
            other = self.chance.choice(by_file[group.path])
            if found["name"].lower() not in self.members[other.name]:
                yield Slip(other, other.last, f" {found[0]},\n{other.lines[other.last]}", other.last)

    def wrong_type(self):
        for group, line, found in self.assignments():
            if STRING.match(found["first"]):
                wrong = [".true."]
            elif re.match(r"\.?[tf]", found["first"], re.I):
                wrong = ["1", "0.5", "'yes'", "yes"]
            else:
                wrong = [".true.", "'auto'", "none"]
            yield self.replaced(group, line, found, "first", self.chance.choice(wrong))

    def missing_quote(self):
        for group, line, found in self.assignments():
            if STRING.match(found["first"]):
                yield self.replaced(group, line, found, "first", self.chance.choice([found["first"][1:], found["first"][:-1]]))

    def too_many_values(self):
        for group, line, found in self.assignments():
            section = re.fullmatch(r"\(1:(\d+)\)", found["subscripts"] or "")
            is_full = section and len(re.findall(VALUE, found["values"])) == int(section[1])
            if is_full or found["name"].lower() not in self.arrays:
                yield self.replaced(group, line, found, "values", f"{found['values']}, {found['first']}")

    def missing_terminator(self):
        for group in self.groups:
            following = (number for number in range(group.last + 1, len(group.lines)) if GROUP.match(group.lines[number]))
            yield Slip(group, group.last, "", next(following, len(group.lines)))


KINDS = ["misspelt-variable", "wrong-group", "wrong-type", "missing-quote", "too-many-values", "missing-terminator"]


def check(binary, sources, files):
    """Return the errors and warnings of the I rules for each file, as pairs of a line (from 0) and a finding."""
    command = [binary, "inputs", "--format=json", *(f"--check={file}" for file in files), *sources]
    done = subprocess.run(command, capture_output=True, text=True)
    if not done.stdout:
        sys.exit(done.stderr)
    findings = collections.defaultdict(list)
    for finding in json.loads(done.stdout)["findings"]:
        if finding["code"].startswith("I") and finding["severity"] != "note":
            findings[Path(finding["path"]).resolve()].append((finding["span"]["start"]["line"] - 1, finding))
    return findings


def is_editable(group, findings):
    """Whether a program reads the group, and it has no error."""
    inside = [finding for line, finding in findings[group.path] if group.first <= line <= group.last]
    return not any(finding["severity"] == "error" or finding["code"] == "I008" for finding in inside)


def verdict(slip, before, after):
    """Return `error`, `warning` or `missed`."""
    known = {finding["message"] for line, finding in before if slip.line <= line <= slip.last}
    new = {finding["severity"] for line, finding in after if slip.line <= line <= slip.last and finding["message"] not in known}
    return "error" if "error" in new else "warning" if new else "missed"


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("binary", help="the camfort-rs program")
    parser.add_argument("sources", nargs="+", help="the Fortran files or directories of the program")
    parser.add_argument("--files", nargs="+", type=Path, required=True, help="valid namelist files")
    parser.add_argument("--kinds", nargs="+", choices=KINDS, default=KINDS, metavar="KIND", help="inject only these kinds")
    parser.add_argument("--per-kind", type=int, default=100, help="inject at most this many slips of each kind")
    parser.add_argument("--seed", type=int, default=1, help="choose other slips")
    parser.add_argument("--show", choices=["error", "warning", "missed"], help="list the slips with this result")
    options = parser.parse_args()

    files, chance = [file.resolve() for file in options.files], random.Random(options.seed)
    before = check(options.binary, options.sources, files)
    injector = Injector([group for file in files for group in read_groups(file) if is_editable(group, before)], chance)
    slips = {}
    with tempfile.TemporaryDirectory() as folder:
        for kind in options.kinds:
            candidates = list(getattr(injector, kind.replace("-", "_"))())
            for slip in chance.sample(candidates, min(options.per_kind, len(candidates))):
                copy, lines = Path(folder).resolve() / str(len(slips)) / slip.group.path.name, slip.group.lines
                copy.parent.mkdir()
                copy.write_text("\n".join([*lines[: slip.line], slip.text, *lines[slip.line + 1 :]]), "latin-1")
                slips[copy] = kind, slip
        after = check(options.binary, options.sources, slips) if slips else {}

    counts = {kind: collections.Counter() for kind in options.kinds}
    for copy, (kind, slip) in slips.items():
        result = verdict(slip, before[slip.group.path], after[copy])
        counts[kind][result] += 1
        if result == options.show:
            print(f"{result} {kind} {slip.group.path}:{slip.line + 1} &{slip.group.name}: {' '.join(slip.text.split())}")
    print(f"{'kind':20}{'slips':>7}{'errors':>8}{'warnings':>10}{'found':>9}")
    for kind, count in [*counts.items(), ("all", sum(counts.values(), collections.Counter()))]:
        share = f"{100 * (1 - count['missed'] / count.total()):.1f} %" if count else "-"
        print(f"{kind:20}{count.total():7}{count['error']:8}{count['warning']:10}{share:>9}")


if __name__ == "__main__":
    main()
