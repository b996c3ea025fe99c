"""Divides the tests by the part of Ionian that they test. All paths are relative to `tests/`."""

from functools import cache
from pathlib import Path

TESTS = Path(__file__).parent

PARTS = {
    "reference": ("test_reference.py", "spec", "proofs", "impl", "conformance"),
    "engines": ("language", "model_check", "verdicts", "ordinary_edits", "threads"),
    "runtime": ("service", "fuzz"),
    "interfaces": (".",),
}
"""For `pytest --part` and `.ci/run`. The longest path decides, so each file has one part."""

FIRST_TIER = (
    "test_reference.py",
    "spec",
    "proofs",
    "impl",
    "conformance",
    # What an edit of a spec, a proof or a core may outdate.
    "ionian/generate",
    "ionian/shipped_proofs",
    "docs/test_index.py",
    "docs/test_readme.py",
    "docs/test_references.py",
    "released/test_manual.py",
    "stored_data/test_formats.py",
    # A newcomer's first commands, on that person's system.
    "docs/test_write_a_spec.py",
    "ionian/cli/test_cli.py",
    "ionian/cli/test_errors.py",
    "ionian/platforms",
    "service/replica/member/test_commands.py",
)
"""A plain `pytest` runs the quick tests of these paths."""


def part_of(file):
    owners = {TESTS / path: part for part, paths in PARTS.items() for path in paths}
    return next(owners[path] for path in (file, *file.parents) if path in owners)


@cache
def is_left_to_second_tier(file):
    return not any(file.is_relative_to(TESTS / path) for path in FIRST_TIER)
