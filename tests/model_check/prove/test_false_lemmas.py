"""`prove` reports a lemma that is false in a reachable state before it asks the solver."""

import pytest

from ionian import prove
from ionian.model_check.prove import proof
from ionian.model_check.prove.counterexamples.false_lemmas import Novelty
from ionian.model_check.prove.hints.proof_hints import read_hints
from ionian.model_check.prove.preparation.optional_parts import provable_part
from ionian.model_check.shared.running.evaluation import leads
from ionian.proofs import SHIPPED, shipped_proof

pytestmark = pytest.mark.slow

LOCK = """
from ionian import *

class Node(Sort): pass

class Lock(Protocol):
    default_scope = Scope(node=2)
    holders: Set[Node]
    is_free: bool

    def init(self) -> None:
        self.holders = Set()
        self.is_free = True

    @action
    def acquire(self, n: Node) -> None:
        require(self.is_free, rule="wait")
        self.is_free = False
        self.holders |= {n}

    @action
    def release(self, n: Node) -> None:
        require(n in self.holders)
        self.holders -= {n}
        self.is_free = True

    @invariant
    def exclusion(self) -> bool:
        return all(a == b for a in self.holders for b in self.holders)
"""
NEEDED = "not self.is_free or not self.holders"
PAXOS = "from ionian import *\nfrom ionian.spec.paxos import *\nclass Mine(Paxos, variant=True):\n"
COMMITS_WITHOUT_A_POINT = """
from ionian import *
from ionian.spec.raft import *
from ionian.spec.raft_family.deployed_raft import DeployedRaft
from ionian.spec.raft_family.durable_raft import DurableRaft

class Mine({base}, variant=True):
    @action
    def follower_commit(self, n: Node, m: AppendEntries, i: Index) -> None:
        require(m in self.append_requests)
        require(m.term == self.current_term[n] and m.leader != n)
        require(self.commit_index[n] < i <= m.entries.last and i <= self.log[n].last)
        require(self.log[n][i].term == m.term and self.has_quorum(n, Set({{n, m.leader}})))
        {disks}
        self.commit_index[n] = self.commit_index[n] + 1
        if self.committed.last < self.commit_index[n]:
            self.committed = self.committed.append(self.log[n][self.commit_index[n]])
            self.commit_terms = self.commit_terms.append(self.current_term[n])
"""
BOTH_HAVE_WRITTEN = """require(self.role[m.leader] == Role.LEADER)
        require(self.current_term[m.leader] == m.term)
        self.rely_on_disk(m.leader, i)
        self.rely_on_disk(n, i)"""


def lemmas(**bodies):
    return "".join(
        f'\n    @lemma("mine")\n    def {name}(self) -> bool:\n        return {body}\n'
        for name, body in bodies.items()
    )


@pytest.fixture
def no_solver(monkeypatch):
    monkeypatch.setattr(proof, "discharge_all", lambda *_: pytest.fail("the solver was asked"))


def assert_is_false(result, name):
    """The report says so, and its run is a real one that ends with the lemma false."""
    assert result.verdict == "not_proved"
    assert f"NOT PROVED this lemma is false: {name}," in " ".join(result.report.split())
    assert "VIOLATED" not in result.report
    assert result.to_json()["false_lemma"]["lemma"] == name
    run = result.proof.false_lemma.trace
    protocol = run.origin.protocol
    assert run.initial in protocol.initial_states()
    for before, (step, after) in zip(run.states, run.steps, strict=False):
        assert leads(protocol, before, step, after)
    (lemma,) = [each for each in protocol.ir.properties if each.name == name]
    assert not protocol.holds(lemma, run.states[-1])


@pytest.mark.parametrize(
    ("body", "when"),
    [
        ("self.is_free", "after 1 step"),
        ("not self.is_free", "in an initial state"),
        ("self.is_free or any(n not in self.holders for n in Node)", "after 1 step"),  # one node
    ],
)
def test_a_false_lemma_of_a_users_spec(body, when, load_spec, no_solver):
    result = prove(load_spec(LOCK + lemmas(needed=NEEDED, wrong=body)).Lock)
    assert_is_false(result, "wrong")
    assert f"wrong, {when}" in result.report
    assert repr(result) == "<Lock: not_proved; this lemma is false: wrong>"


def test_a_true_lemma_that_is_not_inductive_is_not_called_false(load_spec):
    weak = "not self.is_free or all(a == b for a in self.holders for b in self.holders)"
    result = prove(load_spec(LOCK + lemmas(weak=weak)).Lock)
    assert (result.verdict, result.proof.false_lemma) == ("not_proved", None)
    assert "Counterexample to induction" in result.report
    assert "lemma is false" not in result.report


def test_a_false_property_is_violated_although_a_lemma_fails_first(load_spec, no_solver):
    wrong = LOCK.replace("        self.is_free = False\n", "")
    result = prove(load_spec(wrong + lemmas(needed=NEEDED)).Lock)
    assert (result.verdict, result.proof.false_lemma) == ("violated", None)
    assert "VIOLATED  exclusion after 2 steps" in result.report


def test_a_false_property_beside_true_lemmas_keeps_its_open_obligation(load_spec):
    wrong = LOCK.replace('require(self.is_free, rule="wait")', "require(n not in self.holders)")
    result = prove(
        load_spec(wrong + lemmas(true="all(n in self.holders for n in self.holders)")).Lock
    )
    assert result.verdict == "violated"
    assert [(each.action, each.lemma) for each in result.open] == [("acquire", "exclusion")]


def test_a_removed_lemma_and_a_single_action_get_no_search(load_spec):
    spec = load_spec(LOCK + lemmas(needed=NEEDED, wrong="self.is_free")).Lock
    assert prove(spec, without="wrong").verdict == "proved"
    assert prove(spec, actions="release").verdict == "partly_proved"


def test_a_proof_is_cross_checked_only_once(load_spec, monkeypatch):
    calls, search = [], proof.cross_check
    monkeypatch.setattr(proof, "cross_check", lambda *a, **k: calls.append(1) or search(*a, **k))
    result = prove(load_spec(LOCK + lemmas(needed=NEEDED)).Lock)
    assert (result.verdict, len(calls)) == ("proved", 1)
    names = {outcome.obligation.lemma for outcome in result.proof.outcomes}
    assert result.proof.cross_check == proof.search_small_scopes(
        result.proof.protocol, names, (), 0
    )


@pytest.mark.parametrize(
    "name", [pytest.param(n, marks=pytest.mark.long if "raft" in n else ()) for n in SHIPPED]
)
def test_a_shipped_proof_needs_no_deeper_search(name):
    spec = provable_part(lambda: shipped_proof(name))
    assert not Novelty.of(spec, read_hints(spec))


@pytest.mark.parametrize(
    ("base", "disks"),
    [
        ("Raft", ""),
        pytest.param("DeployedRaft", BOTH_HAVE_WRITTEN, marks=pytest.mark.long),
        pytest.param("DurableRaft", BOTH_HAVE_WRITTEN, marks=pytest.mark.long),
    ],
)
def test_a_commit_that_omits_the_history_of_the_proof(base, disks, load_spec, no_solver):
    result = prove(load_spec(COMMITS_WITHOUT_A_POINT.format(base=base, disks=disks)).Mine)
    assert_is_false(result, result.proof.false_lemma.trace.violates)
    assert "It becomes false in a step of follower_commit (changed at" in result.report
    assert "history that follower_commit never writes: commit_point" in result.report


def test_a_variants_own_false_lemma_is_never_dropped(load_spec, no_solver):
    wrong = "all(a.ballot == b.ballot for a in self.accepteds for b in self.accepteds)"
    assert_is_false(prove(load_spec(PAXOS + lemmas(one_ballot=wrong)).Mine), "one_ballot")
