"""A core loads and is proved with or without `from __future__ import annotations`."""

import ast
import json
import re

import pytest

from tests.conformance.refactor_check.repositories import Repository

pytestmark = [pytest.mark.inside, pytest.mark.slow]

CALLS = {"paxos": "--call propose --call config", "raft": "--call VoteReply"}
IMPORTS = {
    "paxos": "from ionian.impl.paxos.ballot import Ballot, Proposal\n",
    "raft": "from ionian.impl.raft.storage import Snapshot\n",
}


def add_the_future_import(copy):
    for file in (copy.folder / "impl").rglob("*.py"):
        lines = file.read_text().splitlines(keepends=True)
        docstring = ast.parse("".join(lines)).body[0]
        lines.insert(docstring.end_lineno, "from __future__ import annotations\n")
        file.write_text("".join(lines))


def proof_of(copy, core):
    command = f"prove impl {core} --nodes 2 --call interface {CALLS[core]} --workers 1 --json"
    return json.loads(copy.ionian(command).screen)


@pytest.mark.parametrize("has_the_import", [True, False])
@pytest.mark.parametrize("core", CALLS)
def test_only_type_checkers_may_import_the_type_of_a_field(core, has_the_import, tmp_path):
    copy = Repository(tmp_path / "copy")
    checking = f"from typing import TYPE_CHECKING\nif TYPE_CHECKING:\n    {IMPORTS[core]}"
    copy.edit(f"impl/{core}/messages.py", IMPORTS[core], checking)
    if has_the_import:
        add_the_future_import(copy)
    script = "import ionian.impl.multi_paxos, ionian.impl.runtime.message_frames; print('loaded')"
    assert copy.python(script) == "loaded\n"


@pytest.mark.parametrize("core", CALLS)
def test_a_core_with_the_import_is_proved(core, tmp_path):
    copy = Repository(tmp_path / "copy")
    add_the_future_import(copy)
    assert proof_of(copy, core)["verdict"] == "partly_proved"


def test_an_annotated_constant_and_an_alias_keep_the_proof_and_its_cache(tmp_path):
    copy = Repository(tmp_path / "copy")
    copy.environment.pop("IONIAN_OBLIGATION_CACHE", None)
    (copy.folder / "impl/paxos/limits.py").write_text("type Size = int\n\nLIMIT: Size = 1 << 63\n")
    moved = "from ionian.impl.paxos.limits import LIMIT"
    copy.edit("impl/paxos/checks.py", "LIMIT = 1 << 63", moved)
    first, second = (proof_of(copy, "paxos") for _ in range(2))
    assert (first["verdict"], second["verdict"]) == ("partly_proved", "partly_proved")
    assert not any(each["reused"] for each in first["obligations"])
    assert any(each["reused"] for each in second["obligations"])


def test_the_type_of_an_option_or_of_a_message_may_be_an_alias(tmp_path):
    copy = Repository(tmp_path / "copy")
    for file, fields in ("config", "id|learners"), ("messages", "sender"):
        path = copy.folder / f"impl/paxos/{file}.py"
        text, count = re.subn(rf"(    ({fields}): (tuple\[)?)int\b", r"\1Id", path.read_text())
        assert count
        path.write_text(text.replace("\n@dataclass", "type Id = int\n@dataclass", 1))
    assert proof_of(copy, "paxos")["verdict"] == "partly_proved"
