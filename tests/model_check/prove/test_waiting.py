"""`prove` begins with what a user has edited, and an interrupted run names what is open."""

import io

import pytest

from ionian.model_check.prove import proof as proving
from ionian.model_check.prove.hints.order import in_order
from ionian.model_check.prove.hints.proof_hints import read_hints
from ionian.model_check.prove.proof_obligations.obligations import (
    LEMMAS_ARE_DEFINED,
    obligations_of,
)
from ionian.model_check.prove.solving.prover import Discharge
from ionian.proofs.paxos.proof import PaxosProof
from ionian.report.proofs.proof import print_proof
from ionian.report.shared.printing import console
from ionian.shipped_proofs.inherited import with_inherited

pytestmark = pytest.mark.slow

VARIANT = """
from ionian import *
from ionian.spec.paxos import *

class Mine(Paxos, variant=True):
    @action
    def phase_2b(self, a: Acceptor, m: Accept) -> None:
        require(self.max_bal[a] == m.ballot)
        super().phase_2b(a, m)

    @lemma("mine")
    def votes_are_promised(self) -> bool:
        return all(self.max_bal[m.acceptor] is not None for m in self.accepteds)
"""


def test_the_obligations_of_edited_actions_and_lemmas_come_first(load_spec):
    mine = load_spec(VARIANT).Mine
    proof = with_inherited(lambda: mine)
    first, *rest = in_order(proof, obligations_of(proof), read_hints(proof))
    assert first == LEMMAS_ARE_DEFINED
    is_edited = [o.action == "phase_2b" or o.lemma == "votes_are_promised" for o in rest]
    assert is_edited == sorted(is_edited, reverse=True)
    assert [o.label for o in rest[:2]] == ["phase_2b/defined", "phase_2b/votes_are_promised"]


def test_an_interrupted_proof_names_its_open_obligations(monkeypatch):
    asked = []

    def interrupted(task, obligations, jobs, note, postpone):
        asked.extend(o.label for o in obligations[-3:])
        for obligation in obligations[:-3]:
            note(Discharge(obligation, "unsat"))
        postpone(obligations[-3])
        raise KeyboardInterrupt

    monkeypatch.setattr(proving, "discharge_all", interrupted)
    text = io.StringIO()
    print_proof(console(text, width=200), proving.prove(lambda: PaxosProof, jobs=1))
    lines = dict(line.split(": ", 1) for line in text.getvalue().splitlines() if "open, " in line)
    assert set(lines["open, no answer yet"].split(", ")) == set(asked[:2])
    assert lines["open, not tried"] == asked[2]
    assert "interrupted with 3 obligations open" in text.getvalue()
