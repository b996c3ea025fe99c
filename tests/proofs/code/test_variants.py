"""A variant's mapping gets changed code proved, but never wrong code."""

import random
import re
from contextlib import nullcontext
from dataclasses import replace
from types import SimpleNamespace

import pytest

from ionian import prove_impl
from ionian.checks import code_proofs
from ionian.checks.code_proofs import prove_code, reproduction, subject_of
from ionian.conformance.cores import variant_for
from ionian.conformance.mappings.evaluation import Logic, Subject, evaluate
from ionian.model_check.prove_code.paths.search import Search
from ionian.model_check.prove_code.proving.obligations import Settings
from ionian.model_check.prove_code.proving.results import CodeProof
from ionian.model_check.prove_code.values.choices import one_of, same
from ionian.model_check.prove_code.values.run import now, running
from ionian.model_check.prove_code.values.terms import flag, not_, number
from ionian.proofs.code.mapped import FORMULAS
from ionian.proofs.code.raft import variant_limits
from ionian.shipped_proofs import code_variants
from ionian.spec.language import SpecError
from tests.conformance.raft.refinement.variant_files import (
    ACTIONS,
    CARRIES,
    EXPLAINS,
    OPENING,
    OPENS,
    VOTES_TWICE,
    commits_beyond_the_request,
    write_variant,
)
from tests.proofs.code.editing import Edit, edited

pytestmark = [pytest.mark.inside, pytest.mark.slow]
LONG = pytest.mark.long
REQUEST = "AppendEntries, not leading"
VOTE = "RequestVote, not leading"


def prove(file, *calls, nodes=2):
    return prove_code("raft", nodes, Settings(calls=calls), variant=file)


def line(proof, label):
    assert proof.refuted is not None, proof.doubts
    return dict(proof.refuted.counterexample.lines)[label]


def failed_claim(proof):
    assert proof.refuted is not None, proof.doubts
    return proof.refuted.counterexample.claim.sentence


@pytest.mark.long
def test_changed_code_is_proved_only_with_its_variant_and_its_guard(tmp_path):
    file, calls = write_variant(tmp_path), (REQUEST, "ready, leading")
    with edited(commits_beyond_the_request()):
        assert prove(file, *calls).verdict == "partly_proved"
        assert "commit index" in failed_claim(prove(None, REQUEST))
    with edited(commits_beyond_the_request("log.term(reach) is not None")):
        proof = prove(file, REQUEST)
        assert "`commit_own_term` is possible" in failed_claim(proof)
        with pytest.raises(AssertionError, match="commit_own_term"):
            exec(reproduction(proof), {})


@pytest.mark.long
@pytest.mark.parametrize("guard", ["self.log[n].last", "min(i, self.commit_index[n])"])
def test_a_step_that_commits_too_much_or_nothing_explains_no_commit(guard, tmp_path):
    actions = ACTIONS.replace("self.commit_index[n] = i", f"self.commit_index[n] = {guard}")
    with edited(commits_beyond_the_request()):
        proof = prove(write_variant(tmp_path, actions=actions), REQUEST)
    assert failed_claim(proof).startswith("Each step commits more entries")


@pytest.mark.long
def test_what_a_receiver_assumes_is_claimed_of_the_sender(tmp_path):
    file = write_variant(tmp_path, CARRIES + "    assert m.leader_commit == 0\n")
    proof = prove(file, "ready, leading")
    assert failed_claim(proof) == "A request carries the commit index."
    assert re.match(r"AppendEntries\(.*leader_commit=[1-9].* for `told`", line(proof, "wrong"))


@pytest.mark.long
def test_a_step_before_the_handler_is_proved_only_there_and_hides_nothing(tmp_path):
    file = write_variant(tmp_path, OPENS, OPENING)
    assert prove(file, VOTE, "AppendReply, leading").verdict == "partly_proved"
    with edited(VOTES_TWICE):
        assert line(prove(file, VOTE), "steps").startswith("the spec takes open, then handle_req")
    late = write_variant(tmp_path, OPENS.replace("True", "False"), OPENING)
    assert line(prove(late, VOTE), "steps") == "the spec takes handle_request_vote"


NOT_YET_WON = """
@clause
def not_yet_won(node, spec):
    granted = {n for n, yes in node.votes.items() if yes}
    if node.role is Role.CANDIDATE:
        assert granted <= spec.votes_granted[node.id]
        assert not node.voters.is_quorum(granted)
"""


@pytest.mark.long
def test_a_clause_can_say_that_a_candidate_has_not_yet_won(tmp_path):
    file, call = write_variant(tmp_path, NOT_YET_WON), "VoteReply, not leading"
    assert prove(file, call, nodes=3).verdict == "partly_proved"
    with edited(Edit("raft.election", "    elif has_won:", "    elif has_won and not granted:")):
        assert failed_claim(prove(file, call, nodes=3)) == "The assertions of `not_yet_won` hold."


@pytest.mark.long
@pytest.mark.parametrize(
    "assertion",
    [
        "not node.voters.is_quorum({n for n in node.votes if node.votes[n]})",
        "set(node.votes) <= spec.votes_granted[node.id]",
    ],
)
def test_a_clause_about_a_set_survives_a_call_at_any_size(assertion, tmp_path):
    file = write_variant(tmp_path, f"@clause\ndef f(node, spec):\n    assert {assertion}\n")
    assert prove(file, "TimeoutNow, not leading", nodes=0).verdict == "partly_proved"


@pytest.mark.long
@pytest.mark.parametrize(
    ("assertion", "call"),
    [
        ("node.leader is not None", "start"),
        ("node.role is Role.FOLLOWER", "TimeoutNow, not leading"),
    ],
)
def test_a_false_clause_is_refuted(assertion, call, tmp_path):
    file = write_variant(tmp_path, f"@clause\ndef f(node, spec):\n    assert {assertion}\n")
    proof = prove(file, call)
    assert failed_claim(proof) == "The assertions of `f` hold."
    assert {*proof.subject.new_actions} == {"tell", "commit_own_term"}


@pytest.mark.long
def test_a_loop_cannot_hide_a_change_of_a_variable(tmp_path):
    """The clause is false after the first request, which only an iteration sends."""
    actions = ACTIONS.replace("    self.told |=", "    self.highest[n] = i\n    self.told |=")
    clause = "@clause\ndef f(node, spec):\n    assert spec.highest[node.id] == 0\n"
    proof = prove(write_variant(tmp_path, CARRIES + clause, actions), "ready, leading")
    assert proof.verdict == "inconclusive"
    assert "a change of `highest` in a loop is not modelled" in [d.reason for d in proof.doubts]


@pytest.mark.long
def test_the_cache_is_for_one_text_of_the_variant(tmp_path):
    def is_reused(functions):
        (outcome,) = prove(write_variant(tmp_path, functions), "start").outcomes
        return outcome.is_reused

    assert [is_reused(text) for text in (CARRIES, CARRIES, EXPLAINS)] == [False, True, False]


PROOF = """
from ionian.proofs.raft.deployed.proof import DeployedRaftProof
class Proof(Changed, DeployedRaftProof, variant=True):
    @action
    def tell(self, n: Node, i: Index) -> None:
        require(i > 0)
        super().tell(n, i)
"""
_ACTION = "@action\ndef {}(self, n: Node) -> None:\n    {}\n"


@pytest.mark.long
@pytest.mark.parametrize(
    ("actions", "functions", "message"),
    [
        ("@invariant\ndef no_stale_read(self) -> bool:\n    return True\n", "", "changes it"),
        (_ACTION.format("f", "self.answered_stale = False"), "", "only the shipped methods"),
        (_ACTION.format("answer_read", "self.highest[n] = Index(0)"), "", "no longer records"),
        (
            _ACTION.format(
                "read_by_lease", "self.commit_index[n] = self.log[n].last; super().read_by_lease(n)"
            ),
            "",
            "a change of `commit_index` in `read_by_lease`",
        ),
        (_ACTION.format("f", "self.expired[n] = Index(0)"), "", "a new change of `expired`"),
        (_ACTION.format("f", "require(self.next_index[n, n] > 0)"), "", "do not read it in `f`"),
        (_ACTION.format("f", "require(self.expired[n] == 0)"), "", "on the time of leases"),
        (_ACTION.format("f", "require(not self.old_leases_have_ended(n))"), "", "time of leases"),
        (
            "@action\ndef expire_lease(self, n: Node, i: Index) -> None:\n"
            "    require(i > 1)\n    super().expire_lease(n, i)\n",
            "",
            "`expire_lease` happens between the calls",
        ),
        (ACTIONS, CARRIES.replace("@carries", "@carries(uses=['x'])"), "has no lemma `x`"),
        (
            ACTIONS,
            CARRIES.replace("@carries", "@carries(uses=['logs_follow_leaders'])"),
            "which the proof of the code lacks",
        ),
        (ACTIONS, PROOF, "changes the action `tell`"),
    ],
)
def test_a_variant_that_would_weaken_the_verdict_is_refused(actions, functions, message, tmp_path):
    with pytest.raises(SpecError, match=re.escape(message)):
        prove_impl("raft", nodes=2, variant=write_variant(tmp_path, functions, actions))


@pytest.mark.parametrize(
    ("head", "body", "is_kept"),
    [
        ("answer_read(self, n: Node)", "if self.leases: super().answer_read(n)", False),
        ("read_by_lease(self, n: Node)", "if self.reads: super().read_by_lease(n)", False),
        ("begin_read(self, n: Node, i: Index)", "super().begin_read(n, self.log[n].last)", False),
        (
            "become_leader(self, n: Node)",
            "if self.leases: super().become_leader(n)\n    else: super().become_leader(n)",
            True,
        ),
        ("begin_read(self, n: Node, j: Index)", "require(j > 0); super().begin_read(n, j)", True),
    ],
)
def test_a_variant_must_record_the_history_in_every_case(head, body, is_kept, tmp_path):
    file = write_variant(tmp_path, "", f"@action\ndef {head} -> None:\n    {body}\n")
    with nullcontext() if is_kept else pytest.raises(SpecError, match="in every case"):
        variant_limits.check_variant(variant_for("raft", file).proved.ir)


@pytest.mark.parametrize(
    ("verdict", "lacks", "objection"),
    [
        ("not_proved", "", "ends as not proved"),
        pytest.param("proved", "", "", marks=LONG),
        pytest.param("proved", "logs_end_in_reached_terms", "relies on `logs_end", marks=LONG),
        pytest.param("proved", "no_stale_read", "relies on `no_stale_read`", marks=LONG),
    ],
)
def test_proved_needs_the_proof_of_the_spec(verdict, lacks, objection, tmp_path, monkeypatch):
    """One obligation replaces the proof of the code, and a given result that of the spec."""
    file = write_variant(tmp_path)
    lemmas = code_variants.basis_of(variant_for("raft", file)).proof()
    shown = replace(lemmas, properties=tuple(p for p in lemmas.properties if p.name != lacks))
    result = SimpleNamespace(
        verdict=verdict, open=[], stopped="", reused=0, protocol=SimpleNamespace(ir=shown)
    )

    def only_the_start(*arguments):
        whole = subject_of(*arguments)
        return replace(whole, obligations=[o for o in whole.obligations if o.name == "start"])

    monkeypatch.setattr(code_proofs, "subject_of", only_the_start)
    monkeypatch.setattr(code_variants, "prove_with_inherited", lambda *_, **__: result)
    found = prove_impl("raft", nodes=2, variant=file)
    assert found.verdict == ("inconclusive" if objection else "proved")
    assert (objection or "also proved: the safety of that spec") in " ".join(str(found).split())
    assert not CodeProof(found.proof.subject, found.proof.outcomes)


# --- The formulas mean what CPython computes

_NUMBERS = ("node.commit_index", "node.timeout", "0", "2")
_ANY = (*_NUMBERS, "node.leader", "None", "node.changing")


def _number(draw, depth):
    if not depth:
        return draw.choice(_NUMBERS)
    a, b = (_number(draw, depth - 1) for _ in "ab")
    forms = f"{a} + {b}", f"{a} - {b}", f"max({a}, {b})", f"min({a}, {b})", f"{a} or {b}"
    return f"({draw.choice([*forms, f'{a} and {b}', f'{a} if {_test(draw, depth - 1)} else {b}'])})"


def _test(draw, depth):
    if not depth:
        some, other = draw.choice(_ANY), draw.choice(_ANY)
        return f"({draw.choice([some, f'{some} == {other}', 'node.leader is not None'])})"
    a, b, x, y = (make(draw, depth - 1) for make in (_test, _test, _number, _number))
    guarded = f"node.leader is not None and node.leader + 1 > {x}"
    forms = f"{a} and {b}", f"{a} or {b}", f"not {a}", f"{x} < {y}", f"0 <= {x} != {y}", guarded
    return f"({draw.choice(forms)})"


def test_plain_values_and_formulas_agree_with_cpython(tmp_path):
    draw = random.Random(0)
    tests = [_test(draw, 3) for _ in range(150)]
    text = "@clause\ndef f(node, spec):\n" + "".join(f"    assert {each}\n" for each in tests)
    (function,) = variant_for("raft", write_variant(tmp_path, text)).own_functions
    for _ in range(8):
        values = {"commit_index": draw.randrange(4), "timeout": draw.randrange(4)}
        node = SimpleNamespace(**values, leader=draw.choice([None, 1, 2]))
        node.changing = draw.random() < 0.5
        wanted = [bool(eval(each, {"node": node})) for each in tests]
        assert [e.formula for e in evaluate(function, Subject(Logic(), node))] == wanted
        assert {*wanted} == {True, False}
        with running(next(Search(10, "").paths())):
            free = {name: number(name) for name in values}
            free |= {"leader": one_of("leader", None, 1, 2), "changing": flag("changing")}
            effects = evaluate(function, Subject(FORMULAS, SimpleNamespace(**free)))
            for name, value in free.items():
                now.run.assume(same(value, getattr(node, name)))
            wrong = [not_(same(e.formula, w)) for e, w in zip(effects, wanted, strict=True)]
            assert not any(map(now.run.may_be, wrong))


@pytest.mark.long
def test_a_leader_may_crash(tmp_path):
    guard = "require(self.role[n] != Role.LEADER)"
    actions = f"def forget(self, n: Node) -> None:\n    {guard}\n    super().forget(n)\n"
    assert "restart" in failed_claim(prove(write_variant(tmp_path, "", actions), "start"))


ONLY_ONCE = """
from ionian import lemma
from ionian.proofs.raft.deployed.proof import DeployedRaftProof
class Proof(Changed, DeployedRaftProof, variant=True):
    @lemma("told")
    def nothing_is_told(self) -> bool:
        return all(False for _ in self.told)
@clause(uses=("nothing_is_told",))
def f(node, spec):
    assert node.current_term >= 0
"""


@pytest.mark.long
def test_an_iteration_sees_the_records_of_earlier_ones(tmp_path):
    """The lemma holds before the loop, but the guard holds only for its first request."""
    guard = "self.role[n] == Role.LEADER and i <= self.commit_index[n]"
    actions = ACTIONS.replace(guard, "all(False for _ in self.told)")
    carries = "@carries\ndef g(m: messages.RequestVote, spec):\n    spec.tell(m.sender, 0)\n"
    file = write_variant(tmp_path, carries + ONLY_ONCE, actions)
    assert "tell" in failed_claim(prove(file, "TimeoutNow, not leading", nodes=0))
