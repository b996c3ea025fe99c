"""Divides the tests by the part of Ionian that they test. All paths are relative to `tests/`."""

from functools import cache
from pathlib import Path

TESTS = Path(__file__).parent

PARTS = {
    "reference": ("test_reference.py", "spec", "proofs", "impl", "conformance"),
    "engines": ("language", "model_check", "verdicts", "threads"),
    "runtime": ("service", "fuzz"),
    "interfaces": (".",),
}
"""For `pytest --part` and `.ci/run`. The longest path decides, so each file has one part."""

QUICK_FILES = {
    # The extras.
    "service/replica": ("member/test_commands.py", "test_applications.py"),
    "service/etcd": ("test_store.py",),
    "model_check/traces": ("test_reasons.py", "test_recorded.py"),
    "model_check/histories": ("test_linearize.py", "test_formats.py"),
    "conformance/own_raft": ("test_interface.py",),
    "impl/simulation": ("test_nemesis.py", "test_network.py"),
    "impl/latency": ("test_topology.py",),
    "ionian/explorer": ("test_steps.py",),
    # The promises to users of earlier releases.
    "released": ("test_manual.py",),
    "stored_data": ("test_formats.py",),
    # Engines and programs that neither a check nor a proof of a spec needs.
    "model_check/infer_lemmas": ("test_users_specs.py",),
    "benchmarks": ("test_benchmarks.py",),
    "docs": ("test_index.py", "test_readme.py", "test_references.py", "test_write_a_spec.py"),
}
"""Of each of these folders, the first tier has only these files."""


def part_of(file):
    owners = {TESTS / path: part for part, paths in PARTS.items() for path in paths}
    return next(owners[path] for path in (file, *file.parents) if path in owners)


@cache
def is_left_to_second_tier(file):
    for name, quick in QUICK_FILES.items():
        if file.is_relative_to(TESTS / name):
            return file.relative_to(TESTS / name).as_posix() not in quick
    return False
