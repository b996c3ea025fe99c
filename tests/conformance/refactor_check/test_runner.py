"""`--against` makes the runs of the plain command, and knows when the code is the old one."""

import ast
import gc
from functools import cache

import pytest

from ionian.checks.refactors.runner import Runner
from ionian.conformance.campaign import IMPLEMENTATIONS
from ionian.conformance.refactor_check.differential.loading import Copy
from ionian.conformance.refactor_check.source_diff.revision import Revision, read_working_tree
from ionian.conformance.refactor_check.versions import Versions, root
from tests.conformance.mutants.injection import Replacement

pytestmark = pytest.mark.inside


@cache
def versions_of(name):
    files = read_working_tree(root())
    gc.freeze()  # as a program may have done; it hides all functions from `gc.get_objects`
    return Versions(IMPLEMENTATIONS[name], Revision("HEAD", "0", files), files)


def test_the_runs_are_those_of_the_plain_command():
    """The last runs of a seed depend on the coverage of the earlier ones."""
    runner, plain = Runner(versions_of("paxos")), IMPLEMENTATIONS["paxos"]
    expected = [outcome.portable() for outcome in plain.outcomes(6, 2, plain.make)]
    assert [run.outcome for run in runner.results_of_seed(6, 2, runner.result_of).runs] == expected


def test_code_with_a_library_or_a_replaced_function_is_not_the_old_code(monkeypatch):
    versions = versions_of("raft")
    assert versions.runs_the_old_code()
    with Replacement("any", "core.Raft.tick", print).in_place():
        assert not versions.runs_the_old_code()
    monkeypatch.setitem(versions.new.trees, "impl/raft/log.py", ast.parse("import helpers"))
    assert not versions.runs_the_old_code()


def test_code_with_another_annotation_is_not_the_old_code():
    assert versions_of("multi_paxos").runs_the_old_code()
    new, file = read_working_tree(root()), "impl/multi_paxos/config.py"
    old = Revision("HEAD", "0", {**new, file: new[file].replace(b"-> None", b"-> int")})
    versions = Versions(IMPLEMENTATIONS["multi_paxos"], old, new)
    assert versions.are_alike
    assert not versions.runs_the_old_code()


@pytest.mark.parametrize(
    "source",
    [
        b"SIZE = int(open('size.txt').read())",
        b"SIZE = int(__doc__)",
        b"SIZE = int(Config.__doc__)",
        b"def read(name): return int(open(name).read())\n[SIZE] = map(read, ['size.txt'])",
    ],
)
def test_code_whose_import_reads_other_data_is_not_the_old_code(source, monkeypatch):
    versions, file = versions_of("paxos"), "impl/paxos/config.py"
    assert versions.runs_the_old_code()
    monkeypatch.setitem(versions.new.files, file, versions.new.files[file] + source)
    assert not versions.runs_the_old_code()


@pytest.mark.parametrize(
    ("file", "is_read"),
    [
        ("proofs/code/real_runs/paxos.py", True),
        ("proofs/code/real_runs/pre_states.py", True),
        ("impl/host/paxos_host.py", False),
        ("impl/raft/log.py", False),
    ],
)
def test_the_files_of_the_real_runs_are_part_of_the_proof(file, is_read, monkeypatch):
    def old_files(top, _, names):
        return {name: (top / name).read_bytes() for name in names} | {file: b"OTHER = 1"}

    monkeypatch.setattr("ionian.conformance.refactor_check.versions.read_files", old_files)
    assert Versions.changes_the_proof.func(versions_of("paxos")) == is_read


def test_a_deleted_file_may_be_part_of_the_proof(monkeypatch):
    def old_files(top, _, names):
        return {name: (top / name).read_bytes() for name in names}

    monkeypatch.setattr("ionian.conformance.refactor_check.versions.read_files", old_files)
    versions = versions_of("paxos")
    monkeypatch.setattr(versions.old, "files", {**versions.old.files, "proofs/code/gone.py": b""})
    assert Versions.changes_the_proof.func(versions)


def test_a_revision_loads_without_the_aliases_that_0_12_0_imports():
    start = b"from ionian.former.names import yield_name\n\nyield_name(__name__)\n"
    copy = Copy({**read_working_tree(root()), "impl/__init__.py": start})
    assert copy.module("ionian.impl.paxos").Config.__module__.startswith("impl_copy_")
