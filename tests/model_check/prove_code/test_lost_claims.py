"""No claim or input gets lost on a path, and no false guard of a spec is proved."""

from dataclasses import replace
from unittest.mock import MagicMock

import pytest

from ionian.model_check.prove_code.code.joins import join
from ionian.model_check.prove_code.paths.search import Search
from ionian.model_check.prove_code.proving import prover
from ionian.model_check.prove_code.proving.changing_fields import prove_until_shapes_fit
from ionian.model_check.prove_code.proving.obligations import Settings
from ionian.model_check.prove_code.proving.results import Doubt, Outcome
from ionian.model_check.prove_code.proving.runner import prove_all
from ionian.model_check.prove_code.spec.state import Spec, State
from ionian.model_check.prove_code.spec.values import Members, Quorum, Universe
from ionian.model_check.prove_code.values.clusters import Cluster, Tally
from ionian.model_check.prove_code.values.run import now, running
from ionian.model_check.prove_code.values.signals import Claim, PathEnd, Undecided, Violation
from ionian.model_check.prove_code.values.terms import flag, implies, number
from tests.model_check.prove_code.programs import imported
from tests.model_check.prove_code.test_verdicts import tally, target

pytestmark = pytest.mark.inside


@pytest.fixture
def prove(tmp_path, monkeypatch):
    monkeypatch.setenv("IONIAN_CACHE_DIR", str(tmp_path / "cache"))

    def prove(before=lambda: None, **parts):
        with tally(tmp_path, **parts):
            return prove_all(lambda: target(lambda _: before()), Settings(fresh=True))

    return prove


def after_a_claim_that_needs_a_late_fact():
    read, x = now.run.function("f", int), number("x")
    with now.path.for_few_claims():
        now.run.assume(now.run.for_all(0, 3, lambda i: read(i) >= 0))
    if x > 99:
        now.run.claim("true", read(1) >= 0)
        now.run.claim("false", x != 1000)


def before_a_merge_that_settles():
    now.run.claim("false", number("x") != 1000)
    now.path.outcomes(now.run.settle)


def after_a_merge_of_which_one_case_ends():
    def expression():
        if x == 100:
            raise PathEnd

    if (x := number("x")) > 99:
        now.path.outcomes(expression)
        now.run.claim("false", x != 1000)


def about_all_indexes_in_a_merge():
    def expression():
        if x > 99:
            now.run.claim("false", now.run.for_all(0, x, lambda i: i != 1000))

    x = number("x")
    if now.path.outcomes(expression) is None:
        expression()


def about_all_pairs():
    now.run.claim("false", now.run.for_all(0, 3, lambda i: now.run.for_all(0, 3, lambda j: j < 2)))


@pytest.mark.parametrize(
    "claims",
    [
        after_a_claim_that_needs_a_late_fact,
        before_a_merge_that_settles,
        after_a_merge_of_which_one_case_ends,
        about_all_indexes_in_a_merge,
        about_all_pairs,
    ],
)
def test_a_false_claim_stays_open(prove, claims):
    doubt, *_ = prove(lambda: now.is_symbolic and claims()).doubts
    assert doubt.reason.endswith(("false", "not modelled"))


@pytest.mark.parametrize("part", ["init", "add"])
def test_the_code_cannot_end_the_proof_with_status_0(prove, part):
    (doubt,) = prove(**{part: "raise SystemExit"}).doubts
    assert doubt.is_open_claim


@pytest.mark.parametrize("joins", [False, True], ids=["without hints", "without joins"])
def test_a_second_attempt_keeps_a_difference_from_cpython(monkeypatch, joins):
    doubt = Doubt("a model differs from CPython", prover._A_BUG, is_open_claim=True)
    outcomes = [Outcome("add", 1, replays=1, doubts=each) for each in ([doubt], [])]

    def attempt(self):
        self._search.was_steered = not joins
        return outcomes.pop(0)

    monkeypatch.setattr(prover._Prover, "prove", attempt)
    subject = replace(target(), joins=joins)
    assert prover.prove(MagicMock(), subject, subject.obligations[0], Settings()).doubts == [doubt]


SPEC = """
from ionian import *
from ionian.spec.paxos import Acceptor, Ballot
class Slot(Position): ...
class Small(Protocol):
    x: Map[Acceptor, bool]
    s: Map[Acceptor, Set[Acceptor]]
    log: Seq[Slot, Ballot]
    def init(self) -> None:
        self.x = Map({a: False for a in Acceptor})
        self.s = Map({a: Set() for a in Acceptor})
        self.log = Seq.empty(Slot)
    @action
    def act(self, a: Acceptor, b: Acceptor, q: Quorum[Acceptor], f: bool) -> None:
        %s
        self.x[b] = f
    @invariant
    def lemma(self) -> bool:
        return all(
            first(j for j in self.log.indices() if j < i) is not None
            for i in self.log.indices() if i > Slot(0) + 1
        )
"""


def on_each_path(folder, statements, check):
    with imported(SPEC % statements, folder, "small_spec") as module:
        protocol = module.Small.ir
    for path in Search(10, "").paths():
        with running(path):
            ids = Cluster((1, 2, 3))
            ids.role, ids.lowest, ids.present, ids.unseen = "node", 0, (True,) * 3, 6
            check(State(Spec(protocol, protocol), Universe({"Acceptor": ids}, (), ids)))
            path.settle()


def act(state):
    ids = state.universe.ids
    now.path.tallies.append(Tally("node", True, 2, 5))
    quorum = Quorum.of(ids, [(True, n) for n in ids], 5)
    with state.with_quorum():
        state.take("act", 1, 2, quorum, flag("f"))


@pytest.mark.parametrize(
    "statements",
    [
        "self.s[a] = q; self.s[a] |= {a}; require(len(self.s[a]) <= 3)",
        "one = q if f else Set({a, b}); require(f or one != {b, a})",
        "require(any(is_quorum({a, b, n}, Acceptor) for n in Acceptor if n != a and n != b))",
        "require(any(all(n == a or n == b or is_quorum({a, b, n}, Acceptor) for n in r)"
        " for r in quorums(Acceptor)))",
    ],
)
def test_a_false_guard_is_not_proved(tmp_path, statements):
    on_each_path(tmp_path, "require(is_quorum(q, Acceptor))", act)
    with pytest.raises((Undecided, Violation)):
        on_each_path(tmp_path, statements, act)


def test_a_search_within_a_lemma_excludes_no_log(tmp_path):
    def check(state):
        state.use("lemma")
        log = state.read("log")
        log.at(2)
        now.run.claim("false", log.last < 2)

    with pytest.raises(Undecided, match="within one over indexes"):
        on_each_path(tmp_path, "", check)


def test_a_statement_about_all_indexes_is_no_operand():
    with running(path := next(Search(30, "").paths())), pytest.raises(Undecided):
        implies(flag("f"), path.for_all(0, number("n"), lambda i: i < 5))


def test_a_set_within_a_member_has_no_order():
    rising, falling = (Members([(True, n) for n in order]) for order in ((1, 2), (2, 1)))
    assert Members([(True, (0, rising))]).has((0, falling))
    assert not Members([(True, (0, rising))]).has((0, Members([(True, 1)])))


def test_a_proof_with_wider_shapes_keeps_a_failed_claim():
    def proof(doubt, failed):
        outcomes = [Outcome("a call", 0, doubts=[doubt], failed_claim=failed)]
        return MagicMock(refuted=None, stopped="", doubts=[doubt], outcomes=outcomes)

    failed = Claim("false")
    proofs = [proof(Doubt("", "", changing_field="A.n"), failed), proof(Doubt("a limit", ""), None)]
    assert (
        prove_until_shapes_fit(target, lambda _: proofs.pop(0)).outcomes[0].failed_claim is failed
    )


def test_a_recorded_join_that_forks_anew_loses_no_branch():
    def action():
        if flag("a"):
            return is_second_run and bool(flag("b"))
        return False

    paths = Search(10, "", joins=True).paths()
    is_second_run = False
    with running(next(paths)):
        join(action)
        bool(flag("a later fork"))
    is_second_run = True
    with running(next(paths)), pytest.raises(Undecided) as raised:
        join(action)
    assert "runs differently" in raised.value.reason
