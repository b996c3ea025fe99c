"""`ionian why`, and the steps behind "needs"."""

import json
import shutil
from dataclasses import replace
from pathlib import Path

import pytest
import z3

from ionian.cli.main import run
from ionian.generate import proof_hints
from ionian.model_check.prove.counterexamples.cti_records import Question, own_steps
from ionian.model_check.prove.counterexamples.third_node import voters_in, with_third_node
from ionian.model_check.prove.lemma_dependencies.needs import Needs
from ionian.model_check.prove.lemma_dependencies.why import is_complete, why
from ionian.model_check.prove.preparation.optional_parts import provable_part
from ionian.model_check.prove.proof_obligations.obligations import Obligation
from ionian.model_check.prove.solving.prover import Limits, Prover
from ionian.proofs import SHIPPED, shipped_proof
from ionian.proofs.paxos.proof import PaxosProof

OWN = '''
from ionian import Protocol, Set, Sort, action, invariant, lemma, require


class Node(Sort):
    """A node."""


class Lock(Protocol):
    """A lock that is granted, taken and given back."""

    order = (Node,)
    free: bool
    granted: Set[Node]
    holders: Set[Node]
    asked: Set[Node]

    def init(self) -> None:
        self.free = True
        self.granted = Set()
        self.holders = Set()
        self.asked = Set()

    @action
    def grant(self, n: Node) -> None:
        require(self.free, rule="grant only a free lock")
        self.free = False
        self.granted |= {n}
        self.asked |= {n}

    @action
    def take(self, n: Node) -> None:
        require(n in self.granted)
        self.granted -= {n}
        self.holders |= {n}

    @invariant
    def mutex(self) -> bool:
        """One node holds the lock."""
        return all(a == b for a in self.holders for b in self.holders)

    @lemma("lock")
    def one_owner(self) -> bool:
        """One node owns the lock, [bold]and it is not free."""
        owners = self.granted | self.holders
        return all(a == b and not self.free for a in owners for b in owners)

    @lemma("lock")
    def holders_asked(self) -> bool:
        return self.granted | self.holders <= self.asked
'''


def says(capsys, *arguments, status=0):
    assert run(["why", "--full", "--spec", *map(str, arguments)]) == status
    printed = capsys.readouterr()
    return " ".join((printed.out + printed.err).split())


@pytest.fixture
def lock(tmp_path):
    file = tmp_path / "lock.py"
    file.write_text(OWN)
    return file


def test_the_answer_has_the_sentence_both_lists_and_a_step(capsys):
    text = says(capsys, "paxos", "promises_report_the_highest", "--stats")
    assert "A promise reports the acceptor's highest vote below the promised ballot." in text
    assert "needs: votes_bind (phase_1b) promises_bind (phase_2b) needed by:" in text
    assert "depends on the rule: report the highest vote" in text
    assert (
        "Without promises_report_the_highest, phase_2a breaks proposals_are_safe: 0 a state" in text
    )
    assert "1 phase_2a(" in text


def test_the_explanation_stays_on_the_screen(capsys, monkeypatch):
    monkeypatch.setenv("COLUMNS", "80")
    assert run(["why", "proposals_are_safe", "--spec", "paxos", "--full"]) == 0
    lines = capsys.readouterr().out.splitlines()
    assert len(lines) > 23
    assert any(
        line.startswith("proposals_are_safe  (proofs/paxos/proof.py:") for line in lines[-23:]
    )


def test_without_a_name_the_lemmas_are_listed(capsys, lock, tmp_path):
    text = says(capsys, lock, "--json", tmp_path / "list.json")
    topics = json.loads((tmp_path / "list.json").read_text())["topics"]
    assert topics["safety properties"] == ["mutex"]
    names = [name for names in topics.values() for name in names]
    assert sorted(names) == ["holders_asked", "mutex", "one_owner"]
    assert all(name in text for name in names)
    assert "rules: grant only a free lock" in text
    assert text.replace("\\ ", "").endswith(f"ionian why mutex --spec {lock}")


def test_a_false_part_is_shown_with_its_negation(capsys):
    text = says(capsys, "paxos", "promises_bind", "--stats")
    assert "): not self.below(self.max_bal[m.acceptor], m.ballot)" in text


def test_agreement_is_not_needed_by_a_promise(capsys):
    assert "needed by: no other lemma" in says(capsys, "paxos", "agreement", "--stats")


@pytest.mark.parametrize(
    "name",
    [pytest.param(n, marks=() if n in ("voting", "paxos") else pytest.mark.slow) for n in SHIPPED],
)
@pytest.mark.slow
def test_every_lemma_has_a_step_that_goes_wrong_without_it(name):
    needs = Needs(shipped_proof(name))
    assert provable_part(lambda: needs.protocol) is needs.protocol, "`why` relies on this"
    assert is_complete(needs), "run: python -m ionian.generate"
    needed = [
        lemma for lemma in needs.invariants if any(link.needed for link in needs.links_to(lemma))
    ]
    assert needed
    assert [lemma for lemma in needed if needs.example(lemma).question.lost[0] != lemma] == []
    assert [
        step.question for step in own_steps(needs.protocol) if needs.step(step.question) is None
    ] == [], "run: python -m ionian.generate"


@pytest.mark.parametrize(
    "name",
    [
        "voting",
        "paxos",
        *(pytest.param(n, marks=pytest.mark.slow) for n in ("multi-paxos", "raft")),
    ],
)
def test_an_example_about_majorities_has_three_nodes(name):
    needs, sizes = Needs(shipped_proof(name)), set()
    for found in filter(None, map(needs.example, needs.stated)):
        shown = with_third_node(needs.clusters, found, needs.assumed(found.question))
        sizes |= {shown.cluster.scope.sizes[s] for s in voters_in(needs.protocol, found.question)}
    assert sizes == {3}


@pytest.mark.slow
def test_z3_proves_no_obligation_of_paxos_without_a_lemma_that_it_needs():
    needs, prover = Needs(PaxosProof), Prover(PaxosProof, frozenset(), Limits())
    links = [link for name in needs.stated for link in needs.links_from(name)]
    assert len(links) >= 15
    assert all(link.needed for link in links)
    for link in links:
        paths = zip(
            prover.encoding.queries(link.obligation),
            needs.outcomes[link.obligation].support,
            strict=True,
        )
        results = [
            prover.check(query, tuple(n for n in path if n != link.lemma), 0.02)
            for query, path in paths
        ]
        assert any(result != z3.unsat for result in results), link


def test_cpython_refuses_a_step_that_does_not_show_the_need():
    needs = Needs(PaxosProof)
    question = Question(Obligation("phase_2b", "promises_report_the_highest"), ("promises_bind",))
    recorded, assumed = needs.step(question).as_data(), needs.assumed(question)
    assert needs.clusters.confirm(recorded, assumed) is not None
    for wrong in (
        replace(
            recorded,
            state={name: value for name, value in recorded.state.items() if name != "promises"},
        ),
        replace(
            recorded,
            state={name: value for name, value in recorded.state.items() if name != "accepts"},
        ),
        replace(recorded, state={**recorded.state, "no_such_variable": 1}),
        replace(
            recorded, question=replace(question, obligation=Obligation("phase_2b", "validity"))
        ),
        replace(recorded, question=replace(question, lost=("validity",))),
        replace(recorded, sizes={"acceptor": 0}),
    ):
        assert needs.clusters.confirm(wrong, assumed) is None
    assert needs.clusters.confirm(recorded, [*assumed, "promises_bind"]) is None


def test_a_lemma_without_a_step_is_only_used(capsys, tmp_path):
    shutil.copy("proofs/paxos/proof.py", tmp_path / "copy.py")
    shutil.copy("proofs/_records/paxos.hints.json", tmp_path / "copy.hints.json")
    (tmp_path / "copy.steps.json").write_text('{"protocol": "PaxosProof", "steps": []}')
    text = says(capsys, f"{tmp_path}/copy.py:PaxosProof", "promises_report_the_highest")
    assert "uses (no step shows that this is needed): votes_bind" in text
    assert "needs:" not in text


def test_a_proof_without_files(capsys, lock):
    text = says(capsys, lock, "one_owner")
    assert text.endswith("One node owns the lock, [bold]and it is not free.")
    assert "one_owner in the proof: needs: no other lemma needed by: mutex (take)" in text
    assert "Without one_owner, take breaks mutex" in text
    assert "needs: one_owner (take) needed by: no other lemma" in says(capsys, lock, "mutex")
    assert "No obligation fails without holders_asked" in says(capsys, lock, "holders_asked")
    assert [file.name for file in lock.parent.glob("*.json")] == []


def test_an_open_proof_says_that_its_lists_may_lack_lemmas(capsys, lock):
    lock.write_text(OWN.replace("a == b and not self.free", "a == b"))
    assert "not proved, so these lists may lack lemmas: grant/one_owner" in says(
        capsys, lock, "one_owner", status=3
    )


@pytest.mark.slow
def test_writing_a_hints_file_drops_a_needless_lemma_and_finds_the_rule(capsys, lock):
    proof_hints.main([str(lock)], standalone_mode=False)
    file = lock.with_suffix(".hints.json")
    entries = json.loads(file.read_text())
    for entry in entries["obligations"]:
        if (entry["action"], entry["lemma"]) == ("take", "mutex"):
            entry["support"] = [["one_owner", "holders_asked"]]
    file.write_text(json.dumps(entries))
    assert "uses (no step shows that this is needed): holders_asked" in says(capsys, lock, "mutex")
    proof_hints.main([str(lock)], standalone_mode=False)
    assert (
        "redundant (no obligation of another lemma uses them): holders_asked"
        in capsys.readouterr().out
    )
    assert "holders_asked" not in says(capsys, lock, "mutex")
    assert "depends on the rule: grant only a free lock" in says(capsys, lock, "one_owner")


def test_a_lemma_that_has_no_hints_is_proved_again(capsys, tmp_path):
    for kind in ("hints.json", "steps.json"):
        shutil.copy(f"proofs/_records/paxos-voting.{kind}", tmp_path / f"copy.{kind}")
    further = """
    @lemma("wrong")
    def nobody_votes(self) -> bool:
        return all(w.ballot != w.ballot for w in self.votes)
"""
    (tmp_path / "copy.py").write_text(Path("proofs/paxos/voting/proof.py").read_text() + further)
    text = says(capsys, f"{tmp_path}/copy.py:VotingProof", "stability", status=3)
    assert "may lack lemmas: vote_for/nobody_votes" in text


def test_json(capsys, tmp_path):
    says(capsys, "paxos", "votes_bind", "--json", tmp_path / "why.json")
    found = json.loads((tmp_path / "why.json").read_text())
    assert {"lemma": "promises_report_the_highest", "action": "phase_1b", "needed": True} in found[
        "needed_by"
    ]
    assert (found["example"]["without"], len(found["example"]["states"])) == (["votes_bind"], 2)
    assert found.items() >= why(lambda: PaxosProof, "votes_bind").to_json().items()


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (
            ["promises_bid"],
            "has no lemma or safety property `promises_bid`; did you mean `promises_bind`?",
        ),
    ],
)
def test_bad_input(capsys, arguments, message):
    assert message in says(capsys, "paxos", *arguments, status=2)


def test_a_damaged_file_of_steps_is_named(capsys, lock: Path):
    lock.with_suffix(".steps.json").write_text('{"protocol": "Lock", "steps": [{"action"')
    assert "lock.steps.json is not a file of counterexamples" in says(
        capsys, lock, "mutex", status=2
    )
