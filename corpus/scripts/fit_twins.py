#!/usr/bin/env python3
"""Fit the weights of the T rules, and print the rows of the table in src/lint_rules/twins/weights.rs. Needs NumPy.

With CAMFORT_LOG=trace, `lint` logs each suspicion with its clues, and each token that follows its twin. The tool learns
to separate two sets of suspicions in the training codes of corpus/twin_sources.tsv:

  slips    those on an injected slip, or on a defect that corpus/found.md or corpus/history/live.tsv lists
  correct  all others in the unchanged code

Some injected slips come from corpus/scripts/inject.py. The others revert a token that follows its twin, which also
covers distant twins and the terms of a sum. The model is a logistic regression on conjunctions of up to three tests,
which are added greedily. Several models, each without some of the clues, can be averaged.

The held-out codes set only the constant row, which decides how many warnings there are. The tool measures the present
table and the new table on those codes, and prints the results to standard error. All seeds are fixed.
"""

import argparse
import collections
import csv
import os
import pickle
import random
import re
import subprocess
import sys
import tempfile
import zlib
from pathlib import Path

import numpy as np

import history
import inject

CORPUS = Path(__file__).resolve().parents[1]
TWINS = CORPUS.parent / "src/lint_rules/twins"

CLUES = re.findall(r"^    (\w+),$", (TWINS / "clue.rs").read_text().split("CLUE_COUNT")[0], re.M)
MIN_WARNING_SCORE = int(re.search(r"const MIN_WARNING_SCORE: i32 = (\d+)", (TWINS / "verdict.rs").read_text())[1])
POINTS_PER_LOGIT = 100
LIMITS = (1, 2, 3, 4, 8, 16, 64)
RIDGE = 8.0

# The numbers of unchanged held-out lines that may reach the score of a warning, and that of a note.
WARNING_LINES, NOTE_LINES = 19, 63

# The weight of an example of each origin, and the logit above which a slip of that origin counts as learned.
WEIGHTS = {"injected": 1, "defect": 12, "correct": 2.5}
MARGINS = {"defect": 1.0}

SITE = r"(\S+):(\d+):(\d+):(\d+):(\d+)"
Site = collections.namedtuple("Site", "path line start end")  # Lines and columns count from 0.


# ---- collecting examples --------------------------------------------------------------------------------------------


def read_table(path):
    with open(path, encoding="utf-8", newline="") as file:
        return list(csv.DictReader(file, delimiter="\t", quoting=csv.QUOTE_NONE))


def site(path, line, start, end_line, end):
    """Returns a token of the log. A token that is continued on another line has the end 0."""
    return Site(path.removeprefix("./"), int(line) - 1, int(start) - 1, int(end) - 1 if end_line == line else 0)


def trace(options, root):
    """Returns the trace log of the T rules on a tree."""
    command = [options.binary, "lint", "--select", "T", "--no-cache", "--jobs", str(options.jobs), "."]
    done = subprocess.run(command, cwd=root, env={**os.environ, "CAMFORT_LOG": "trace"}, capture_output=True)
    if done.returncode not in (0, 1):
        sys.exit(f"camfort-rs failed with status {done.returncode} in {root.name}")
    return done.stderr.decode(errors="replace")


def suspicions(log):
    """Returns the distinct suspicions of a log as (site, clues), in an order that does not depend on threads."""
    rows = set(re.findall(rf"suspicion {SITE} (\w+)", log))
    return sorted((site(*row[:5]), bytes.fromhex(row[5])) for row in rows)


def reverted(sources, log):
    """Yields the slips that give a token the text of the twin that it follows."""
    for row in sorted(set(re.findall(rf"follower {SITE} {SITE}", log))):
        own, twin = site(*row[:5]), site(*row[5:])
        if own.path == twin.path and own.path in sources and own.end and twin.end:
            lines = sources[own.path].lines
            old, new = lines[own.line][own.start : own.end], lines[twin.line][twin.start : twin.end]
            if "(" in old and "(" in new:
                new = old[: old.index("(")] + new[new.index("(") :]
            yield own.path, inject.Slip("reverted", own.line, own.start, own.end, new, range(0))


def tree_examples(options, root):
    """Returns the suspicions in a tree as (path, line, kind of slip or None, clues). It edits the tree.

    Each injected slip also has an entry whose clues are None, so that slips without a suspicion can be counted.
    """
    paths = [path for path in sorted(root.rglob("*")) if path.suffix.lower() in inject.FORTRAN and path.is_file()]
    sources = {path.relative_to(root).as_posix(): inject.Source(path, True) for path in paths}
    log = trace(options, root)
    examples = [(place.path, place.line, None, clues) for place, clues in suspicions(log)]
    slips = [(path, slip) for path, source in sources.items() for slip in source.slips]
    candidates = {kind: [pair for pair in slips if pair[1].kind == kind] for kind in inject.TWIN_KINDS}
    most = sum(len(source.lines) for source in sources.values()) // 600 + 1
    for kinds, count in ((candidates, most), ({"reverted": list(reverted(sources, log))}, 4 * most)):
        chosen = inject.choose(kinds, count, random.Random(1))
        for path, source in sources.items():
            (root / path).write_text("\n".join(inject.edited(source.lines, chosen[path])), encoding="latin-1")
        edits = {(path, slip.line): slip for path in chosen for slip in chosen[path]}
        examples += [(*key, slip.kind, None) for key, slip in edits.items()]
        for place, clues in suspicions(trace(options, root)):
            slip = edits.get((place.path, place.line))
            if slip and place.start < slip.start + len(slip.replacement) and slip.start < (place.end or sys.maxsize):
                examples.append((place.path, place.line, slip.kind, clues))
    return examples


def code_examples(options, code):
    """Returns the names of the clues and the examples of one pinned code, from the cache if they are there."""
    name = code["repository"].replace("/", "+")
    cached = options.cache and options.cache / f"{name}.pickle"
    if cached and cached.exists():
        return pickle.loads(cached.read_bytes())
    clone = options.clones / name
    clone = clone / "repo" if (clone / "repo").is_dir() else clone
    with tempfile.TemporaryDirectory() as folder, history.Checkout(clone, Path(folder) / name) as checkout:
        if not checkout.move_to(f"{code['revision']}:{code['folder'].strip('.')}"):
            sys.exit(f"{clone} is not a clone of {code['repository']} with the revision {code['revision']}")
        collected = CLUES, tree_examples(options, checkout.root)
    if cached:
        options.cache.mkdir(parents=True, exist_ok=True)
        cached.write_bytes(pickle.dumps(collected))
    return collected


def listed_defects():
    """Returns the repository's name, the file name and the line of each known defect that a twin reveals."""
    rows = re.findall(r"^\| ([^/ ]+)/(\S+):([\d, ]+) \| T\d", (CORPUS / "found.md").read_text(), re.M)
    bugs = [bug for bug in read_table(CORPUS / "history/live.tsv") if "twin" in bug["evidence"]]
    rows += [(Path(bug["repository"]).name, bug["path"], bug["lines"]) for bug in bugs]
    return {(code, Path(path).name, int(line) - 1) for code, path, lines in rows for line in lines.split(",")}


class Examples:
    """The suspicions in the codes with one role. Those of one line or slip form a group, in which the best counts."""

    def __init__(self, options, role):
        defects, numbers, groups, tables = listed_defects(), {}, [], []
        for code in read_table(CORPUS / "twin_sources.tsv"):
            if code["role"] != role:
                continue
            name, (names, examples) = Path(code["repository"]).name, code_examples(options, code)
            for path, line, kind, clues in examples:
                is_defect = (name, path.rpartition("/")[2], line) in defects
                origin = "injected" if kind else "defect" if is_defect else "correct"
                group = numbers.setdefault((origin, name, path, line, kind), len(numbers))
                if clues:
                    groups.append(group)
            table = np.frombuffer(b"".join(clues for *_, clues in examples if clues), np.uint8).reshape(-1, len(names))
            tables.append(table[:, [names.index(clue) for clue in CLUES]])
        self.places, self.groups = list(numbers), np.array(groups)
        self.origins = np.array([origin for origin, *_ in self.places])
        self.clues = np.asfortranarray(np.concatenate(tables))
        self.is_correct = (self.origins == "correct")[self.groups]
        self.weights = np.array([WEIGHTS[origin] for origin in self.origins], np.float32)[self.groups]
        self.margins = np.array([MARGINS.get(origin, 0) for origin in self.origins], np.float32)[self.groups]

    def best(self, model):
        """Returns the highest score in each group."""
        best = np.full(len(self.places), -np.inf, np.float32)
        np.maximum.at(best, self.groups, scores(self.clues, model))
        return best

    def sample(self, model, generator):
        """Returns the best suspicion of each slip, and a sample of the others that favours those with high scores."""
        score, slips = scores(self.clues, model), np.flatnonzero(~self.is_correct)
        slips = slips[np.lexsort((-score[slips], self.groups[slips]))]
        slips = slips[np.r_[True, np.diff(self.groups[slips]) != 0]]
        chance = np.minimum(1, 40 / (1 + np.exp(-score)) + 0.004) * self.is_correct
        others = np.flatnonzero(generator.random(len(score)) < chance)
        weights = self.weights[others] / chance[others] * np.where(score[others] > 0, 3, 1)
        chosen, weights = np.r_[slips, others], np.r_[self.weights[slips], weights].astype(np.float32)
        return Sample(np.asfortranarray(self.clues[chosen]), ~self.is_correct[chosen], weights, self.margins[chosen])


# ---- fitting --------------------------------------------------------------------------------------------------------


def holds(clues, row):
    """Returns the examples that pass all tests of a row. A test is (clue, limit, whether the count must be below)."""
    passed = np.ones(len(clues), bool)
    for clue, limit, is_below in row:
        passed &= clues[:, clue] < limit if is_below else clues[:, clue] >= limit
    return passed


def scores(clues, model):
    return sum(np.float32(weight) * holds(clues, row) for row, weight in model.items())


class Sample(collections.namedtuple("Sample", "clues is_slip weights margins")):
    def design(self, rows):
        return np.array([holds(self.clues, row) for row in rows], np.float32)

    def derivatives(self, score):
        """Returns the first and the negated second derivative of the likelihood by the score of each example."""
        chance = 1 / (1 + np.exp(self.margins - score))
        return self.weights * (self.is_slip - chance), self.weights * chance * (1 - chance)

    def refitted(self, model):
        """Returns the model after a few steps of Newton's method, and the significance of each of its rows."""
        design, ridge = self.design(model), np.array([RIDGE if row else 0 for row in model])
        weights = np.array(list(model.values()))
        for _ in range(3):
            slope, curvature = self.derivatives(weights.astype(np.float32) @ design)
            scaled = design * np.sqrt(curvature)
            inverse = np.linalg.inv(scaled @ scaled.T + np.diag(ridge))
            step = inverse @ (design @ slope - ridge * weights)
            weights = weights + step / max(1, np.abs(step).max() / 2)
        return dict(zip(model, weights)), dict(zip(model, weights**2 / np.diag(inverse)))

    def extensions(self, model, tests, passes):
        """Returns ten new rows: those that add one test to a row of the model and gain the most."""
        parents = [row for row in model if len(row) < 3]
        slope, curvature = self.derivatives(scores(self.clues, model))
        design = self.design(parents)
        slopes, curvatures = (design * slope) @ passes.T, (design * curvature) @ passes.T
        whole_slope, whole_curvature = (design @ slope)[:, None], (design @ curvature)[:, None]
        parts = [(slopes, curvatures), (whole_slope - slopes, whole_curvature - curvatures)]
        gains = sum(first**2 / (second + 2 * RIDGE) for first, second in parts)
        gains -= whole_slope**2 / (whole_curvature + 2 * RIDGE)
        gains *= np.array([[(1.5, 1, 0.75)[len(row)]] for row in parents])
        new = {}
        for parent, test in zip(*np.unravel_index(np.argsort(-gains, axis=None, kind="stable")[:400], gains.shape)):
            clue, limit, _ = tests[test]
            is_below = bool(2 * curvatures[parent, test] > whole_curvature[parent, 0])
            row = tuple(sorted([*parents[parent], (clue, limit, is_below)]))
            if row not in model and all(clue != other for other, *_ in parents[parent]):
                new.setdefault(clue, row)
        return list(new.values())[:10]


def fit(examples, clues, row_count, generator):
    """Returns a model that tests only some clues. It grows beyond its size, and then loses its weakest rows."""
    largest = examples.clues.max(axis=0)
    tests = [(clue, limit, False) for clue in clues for limit in LIMITS if limit <= largest[clue]]
    model = {(): -7.0}
    for size in (int(0.35 * row_count), int(0.65 * row_count), int(1.25 * row_count), row_count):
        sample = examples.sample(model, generator)
        model, significance = sample.refitted(model)
        passes = sample.design([(test,) for test in tests])
        while len(model) < size and (rows := sample.extensions(model, tests, passes)):
            model, significance = sample.refitted(model | dict.fromkeys(rows, 0.0))
        while len(model) > size:
            weakest = sorted(filter(None, model), key=significance.get)[: min(3, len(model) - size)]
            model, significance = sample.refitted({row: model[row] for row in model if row not in weakest})
    return model


def fitted_table(examples, model_count, row_count):
    """Returns the points of each row, averaged over several models. Each clue is hidden from one of several models."""
    points, generator = collections.Counter(), np.random.default_rng(1)
    for number in range(model_count):
        hidden = [name for name in CLUES if model_count > 1 and zlib.crc32(name.encode()) % model_count == number]
        clues = [clue for clue, name in enumerate(CLUES) if name not in hidden]
        for row, weight in fit(examples, clues, row_count, generator).items():
            points[row] += POINTS_PER_LOGIT * weight / model_count
    return {row: round(points[row]) for row in sorted(points, key=lambda row: (len(row), row)) if round(points[row])}


# ---- measuring ------------------------------------------------------------------------------------------------------


def parse_table(text):
    """Returns the points of each row in the text of weights.rs."""
    table = {}
    # rustfmt spreads a long row over several lines.
    for points, row in re.findall(r"\(\s*(-?\d+),\s*&\[([^]]*)\]", text):
        tests = re.findall(r"(\w+)\((\w+), (\d+)\)", row)
        table[tuple((CLUES.index(clue), int(limit), test == "Below") for test, clue, limit in tests)] = int(points)
    return table


def format_table(table):
    lines = []
    for row, points in table.items():
        tests = [f"{'Below' if is_below else 'AtLeast'}({CLUES[clue]}, {limit})" for clue, limit, is_below in row]
        lines.append(f"    ({points}, &[{', '.join(tests)}]),")
    return "\n".join(lines)


def threshold(examples, best, line_count):
    """Returns the lowest score that at most `line_count` unchanged lines reach."""
    return int(np.sort(best[examples.origins != "injected"])[-line_count - 1]) + 1


def measurements(examples, table):
    """Describes how many slips and known defects a table finds, at the permitted numbers of warnings and of notes."""
    best, parts = examples.best(table), [f"{len(table)} rows, {len({test[0] for row in table for test in row})} clues"]
    slips, defects = best[examples.origins == "injected"], best[examples.origins == "defect"]
    for line_count in (WARNING_LINES, NOTE_LINES):
        points = threshold(examples, best, line_count)
        parts.append(
            f"at {line_count} lines ({points} points): {np.mean(slips >= points):.1%} of {len(slips)} slips, "
            f"{np.sum(defects >= points)} of {len(defects)} defects"
        )
    return "; ".join(parts)


def arguments():
    parser = argparse.ArgumentParser(
        prog="corpus/scripts/fit_twins.py", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("binary", metavar="BINARY", type=lambda path: Path(path).resolve(), help="camfort-rs")
    parser.add_argument(
        "clones", metavar="CLONES", type=Path,
        help="the directory that holds a clone of each repository, as OWNER+NAME or OWNER+NAME/repo",
    )
    parser.add_argument("--models", type=int, default=4, help="the number of models (default: %(default)s)")
    parser.add_argument("--rows", type=int, default=110, help="the rows of each model (default: %(default)s)")
    parser.add_argument("--jobs", type=int, default=os.cpu_count(), help="the threads of camfort-rs (default: all)")
    parser.add_argument(
        "--cache", type=Path, metavar="DIR", help="keep the examples here; empty it after a change of the T rules"
    )
    return parser.parse_args()


def main():
    options = arguments()
    table = fitted_table(Examples(options, "training"), options.models, options.rows)
    held_out = Examples(options, "held-out")
    table[()] += MIN_WARNING_SCORE - threshold(held_out, held_out.best(table), WARNING_LINES)
    print(format_table(table))
    print("present:", measurements(held_out, parse_table((TWINS / "weights.rs").read_text())), file=sys.stderr)
    print("new:    ", measurements(held_out, table), file=sys.stderr)


if __name__ == "__main__":
    main()
