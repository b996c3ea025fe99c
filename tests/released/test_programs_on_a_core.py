"""More programs that follow the manual. Some of them edit or extend the core of Paxos."""

import json
import re
from pathlib import Path

import pytest

from ionian import Scope, check, values_along
from ionian.cli.main import run
from ionian.spec.paxos import Paxos
from tests.conformance.refactor_check.repositories import Repository
from tests.released.test_programs import ONE_SEED

pytestmark = pytest.mark.inside

STORED = Path(__file__).parents[1] / "data" / "stored"
VARIANT = """
from ionian import Set, action, require
from ionian.conformance.mappings import carries, clause
from ionian.impl import paxos
from ionian.impl.paxos import messages
from ionian.spec.paxos import Acceptor, Ballot, Paxos

class Noting(Paxos, variant=True):
    heard: Set[Ballot]

    def init(self) -> None:
        super().init()
        self.heard = Set()

    @action
    def hear(self, a: Acceptor, b: Ballot) -> None:
        require(any(m.ballot == b for m in self.prepares))
        self.heard |= {b}

@carries
def was_heard(m: messages.Promise, spec):
    spec.hear(m.sender, m.ballot)
    assert m.ballot in spec.heard

@clause
def has_the_specs_promise(node: paxos.Acceptor, spec):
    assert spec.max_bal[node.id] == node.state.max_bal
"""


@pytest.mark.parametrize(("guard", "status"), [("any(", 0), ("not any(", 1)])
def test_paxos_is_compared_with_a_variant(guard, status, tmp_path):
    file = tmp_path / f"noting_{status}.py"
    file.write_text(VARIANT.replace("any(", guard), encoding="utf-8")
    assert run(["refine", "impl", "paxos", "--variant", str(file), *ONE_SEED]) == status


@pytest.mark.long
def test_keep_proof_fails_only_if_the_proof_is_lost(tmp_path):
    repository = Repository(tmp_path / "clone")

    def result_after(old, new):
        repository.edit("impl/paxos/proposer.py", old, new)
        options = "--seeds 1 --nodes 2 --workers 1 --json ../result.json"
        printed = repository.ionian(f"refine impl paxos --against HEAD --keep-proof {options}")
        return printed.status, json.loads((tmp_path / "result.json").read_text(encoding="utf-8"))

    status, found = result_after("self._wait -= 1", "self._wait += -1")
    assert (status, found["verdict"]) == (0, "conforms")
    without_a_model = "self._refusals += len(str(self._refusals).zfill(1)[:1])"
    status, found = result_after("self._refusals += 1", without_a_model)
    assert (status, found["verdict"], found["against"]["old_proof"]) == (1, "differs", "proved")


def test_show_adds_a_column_to_a_stored_run(capsys):
    file = STORED / "b66f991" / "paxos.itf.json"
    assert run(["replay", str(file), "--show", "len(accepts) + 700"]) == 0
    assert {"701", "702"} <= set(re.findall(r"\d+", capsys.readouterr().out))


def test_values_along_gives_the_same_in_python():
    broken = Paxos(Scope(acceptor=2, ballot=2, value=2), without=("promises from a quorum",))
    trace = check(broken, engine="interpreter").trace
    assert values_along(trace, "len(accepts)") == [len(each["accepts"]) for each in trace.states]
