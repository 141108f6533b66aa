"""Test the JSON schemas with Python's jsonschema.

- The schemas in docs/schemas and those from `requires --schema` are valid under the meta-schema (2020-12).
- The schemas from `requires --schema` accept and reject the values in tests/fixtures/requires as those fixtures expect.
- The JSON output for tests/fixtures/inputs and tests/fixtures/requires matches the schemas in docs/schemas.
"""

import json
import subprocess
import sys
from pathlib import Path

from jsonschema import Draft202012Validator as Validator

PROGRAM = Path(sys.argv[1]).resolve()
REQUIRES, INPUTS = Path("tests/fixtures/requires"), Path("tests/fixtures/inputs")


def run(folder, *arguments):
    """Run the program and return its JSON output."""
    ran = subprocess.run([PROGRAM, *arguments], cwd=folder, capture_output=True, text=True, check=False)
    assert ran.stdout, (arguments, ran.stderr)
    return json.loads(ran.stdout)


def validator(schema):
    """Check that a schema is valid, and return its validator."""
    Validator.check_schema(schema)
    return Validator(schema)


def valuations(case, documented):
    """Check the values of a case against its schemas, and return their number."""
    config = ["--config", f"requires.fatal = {json.dumps(case['config']['fatal'])}"] if "config" in case else []
    documented.validate(run(REQUIRES, "requires", "--format", "json", *config, *case["sources"]))
    count = 0
    for entry in case["entries"]:
        schema = run(REQUIRES, "requires", "--entry", entry["procedure"], "--schema", *config, *case["sources"])
        judge = validator(schema)
        for valuation in entry["valuations"] + entry.get("schemaOnly", []):
            if valuation.get("valid") is not None:
                given = valuation.get("args", {}) | valuation.get("namelists", {})
                assert judge.is_valid(given) == valuation["valid"], (entry["procedure"], valuation, schema)
                count += 1
    return count


def plan(program, documented):
    """Check that a program's plan matches the documented schema, and that a damaged plan does not."""
    made = run(INPUTS, "inputs", "--format", "json", *program["sources"])
    documented.validate(made)
    assert not documented.is_valid(made | {"steps": 1}) and not documented.is_valid({}), program["name"]


def main():
    documented = {path.name: validator(json.loads(path.read_text())) for path in Path("docs/schemas").glob("*.schema.json")}
    requires = json.loads((REQUIRES / "cases.json").read_text())["requires"]
    count = sum(valuations(case, documented["requires.schema.json"]) for case in requires)
    assert count > 50, count
    programs = json.loads((INPUTS / "cases.json").read_text())["inputs"]
    for program in programs:
        plan(program, documented["inputs.schema.json"])
    print(f"{len(documented)} schemas of docs/schemas, {count} valuations and {len(programs)} plans are judged right by Python.")


main()
