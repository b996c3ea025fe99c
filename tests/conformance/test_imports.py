"""What the refinement tests import: no inner name of a core, and no tests of another core."""

import ast
import subprocess
import sys
from importlib import import_module

import pytest

from ionian.cli.shared.error_message import error_of_an_edit
from ionian.conformance.raft.refinement.rules.removal_contexts import (
    REMOVAL_ANSWER,
    REMOVAL_CONTEXTS,
    REMOVAL_QUESTION,
)
from ionian.impl.raft import removal
from tests.conformance.mutants.injection import REPOSITORY
from tests.conformance.refactor_check.repositories import Repository

pytestmark = pytest.mark.inside

CORES = [f"ionian.impl.{name}" for name in ("raft", "paxos", "multi_paxos")]


def imported_by(source):
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            yield from (f"{node.module}.{alias.name}" for alias in node.names)
        elif isinstance(node, ast.Constant) and isinstance(node.value, str):
            yield node.value  # for `import_module`


def inner_names(source):
    """A core's public names are those of its `__all__`, and those of its module `messages`."""
    found = []
    for name in imported_by(source):
        for core in (core for core in CORES if name.startswith(f"{core}.")):
            first, *rest = name.removeprefix(f"{core}.").split(".")
            is_public = first in (*import_module(core).__all__, "messages")
            if not is_public or any(part.startswith("_") for part in rest):
                found.append(name)
    return found


def test_conformance_imports_only_public_names_of_the_cores():
    files = (REPOSITORY / "conformance").rglob("*.py")
    sources = {file.name + str(file.parent): file.read_text(encoding="utf-8") for file in files}
    assert len(sources) > 100
    found = {file: inner_names(source) for file, source in sources.items() if "impl" in source}
    assert {file: names for file, names in found.items() if names} == {}


ONE_RUN = """
import sys
import ionian.cli.implementations.refine_impl, ionian.report.implementations.refactor
from ionian.conformance.campaign import find_implementation
assert find_implementation(sys.argv[1]).beside_another_cluster(0, 3).failure is None
print(*sys.modules)
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("core", "others"),
    [
        ("raft", ["paxos", "multi_paxos", "own_raft"]),
        ("paxos", ["raft", "multi_paxos", "own_raft"]),
        ("multi_paxos", ["raft", "paxos.scenarios", "own_raft"]),  # it extends Paxos's checker
    ],
)
def test_the_tests_of_a_core_import_no_other_cores(core, others):
    command = [sys.executable, "-c", ONE_RUN, core]
    imported = subprocess.check_output(command, cwd=REPOSITORY, text=True).split()
    assert f"ionian.conformance.{core}.scenarios" in imported
    assert [name for name in others if f"ionian.conformance.{name}" in imported] == []


def test_the_checker_has_the_cores_reserved_contexts():
    assert removal.CONTEXTS == (REMOVAL_QUESTION, REMOVAL_ANSWER)
    assert removal.CONTEXTS == REMOVAL_CONTEXTS


@pytest.mark.parametrize(
    "line",
    [
        "from ionian.impl.raft import Raft, removal",
        "from ionian.impl.multi_paxos.log import Vote",
        "from ionian.impl.raft.messages import _RULES",
        "import ionian.impl.paxos.quorums",
        "import_module('ionian.impl.paxos.quorums')",
    ],
)
def test_an_inner_name_is_noticed(line):
    assert len(inner_names(line)) == 1


@pytest.mark.parametrize(
    ("line", "missing"),
    [
        ("from ionian.impl.raft import gone", "ionian.impl.raft has no `gone`"),
        ("from ionian.impl.host.events import Gone", "ionian.impl.host.events has no `Gone`"),
        ("from ionian.impl.paxos.gone import name", "there is no module ionian.impl.paxos.gone"),
        ("from ionian.impl import raft; raft.Gone", "ionian.impl.raft has no `Gone`"),
        ("from ionian.impl.raft import Role; Role.GONE", "Role has no attribute `GONE`"),
        ("from ionian.spec import gone", ""),
        ("import json; json.gone", ""),
    ],
)
def test_a_missing_name_of_impl_is_no_internal_error(line, missing):
    with pytest.raises((ImportError, AttributeError)) as raised:
        exec(compile(f"\n{line}", "checker.py", "exec"), {})
    message = error_of_an_edit(raised.value)
    assert message.partition(", which checker.py:2 ")[0] == missing
    assert message.endswith("Restore it, or change that line") == bool(missing)


@pytest.mark.slow
def test_the_command_names_the_line_that_imports_a_renamed_class(tmp_path):
    repository = Repository(tmp_path / "clone")
    for file in (repository.folder / "impl").rglob("*.py"):
        file.write_text(file.read_text().replace("LeadershipMoves", "LeaderLeaves"))
    found = repository.ionian("refine impl raft --seed 3")
    assert found.status == 2
    assert "ionian.impl.raft has no `LeadershipMoves`, which " in found.errors
    assert "conformance/raft/" in found.errors
