"""The shipped proofs need each rule and each lemma, and what they assume can be true."""

from dataclasses import replace

import pytest
import z3

from ionian import simulate
from ionian.language import ir
from ionian.language.introspection.added_properties import added_properties
from ionian.model_check.prove.counterexamples.finite_models import SmallClusters
from ionian.model_check.prove.hints.proof_hints import read_hints, redundant, users_of
from ionian.model_check.prove.proof_obligations.obligations import Obligation, Query
from ionian.model_check.prove.solving.prover import Limits, Prover
from ionian.proofs.paxos.proof import PaxosProof
from ionian.proofs.raft.proof import RaftProof
from ionian.spec.language import Protocol, Scope, lemma
from tests.proofs.test_prove import proved

# --- What is taken away is missed

PAXOS_RULES = {
    "one value per ballot": "phase_2a",
    "promises from a quorum": "phase_2a",
    "adopt the value of the highest vote": "phase_2a",
    "report the highest vote": "phase_1b",
    "keep the promise": "phase_2b",
}
RAFT_RULES = {
    "ignore stale-term messages": ("handle_vote_reply", "counted_votes_were_cast"),
    "leader needs a majority of votes": ("become_leader", "leaders_were_elected"),
    "commit needs a majority": ("advance_commit", "commit_points_are_justified"),
    "commit only entries of the current term": ("advance_commit", "commit_points_are_justified"),
    "votes and terms survive a restart": ("restart", "votes_within_terms"),
    "truncate on conflict": ("handle_append_entries", "logs_follow_leaders"),
    "clamp the leader's commit index": ("handle_append_entries", "state_machine_safety"),
    "vote once per term": ("handle_request_vote", "one_vote_per_term"),
    "candidate's log must be up to date": ("handle_request_vote", "choosable_is_in_candidates"),
    "AppendEntries consistency check": ("handle_append_entries", "logs_follow_leaders"),
}
"""An obligation of each rule that stays open without it."""


def test_every_rule_is_taken_away_below() -> None:
    assert set(PAXOS_RULES) == {rule for _, rule in PaxosProof.ir.rules}
    assert set(RAFT_RULES) == {rule for _, rule in RaftProof.ir.rules}


@pytest.mark.slow
@pytest.mark.parametrize(
    "rule",
    [
        r if a == "phase_2b" else pytest.param(r, marks=pytest.mark.long)
        for r, a in PAXOS_RULES.items()
    ],
)
def test_paxos_is_not_proved_without_a_rule(rule: str, tmp_path, capsys) -> None:
    """Red, with a step of the action that the rule governs."""
    status, found = proved("paxos", "--without", rule, "--timeout", "2", tmp_path=tmp_path)
    assert (status, found["verdict"]) == (3, "not_proved")
    steps = {
        (o["action"], *(s["action"] for s in cti["steps"]))
        for o in found["obligations"]
        if (cti := o.get("counterexample_to_induction"))
    }
    assert steps == {(PAXOS_RULES[rule], PAXOS_RULES[rule])}
    assert f"open: {PAXOS_RULES[rule]} does not preserve " in capsys.readouterr().out


TWO_SERVERS = ("truncate on conflict",)
"""For every rule, `test_why.py` lets CPython confirm a recorded step."""
THREE_SERVERS = ("clamp the leader's commit index", "candidate's log must be up to date")
"""Two servers do not show what these prevent; three take longer."""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("rule", "obligation"),
    [
        pytest.param(r, o, marks=pytest.mark.long if r in THREE_SERVERS else ())
        for r, o in RAFT_RULES.items()
        if r in (*TWO_SERVERS, *THREE_SERVERS)
    ],
)
def test_a_small_cluster_shows_the_step_without_a_rule_of_raft(
    rule: str, obligation: tuple[str, str]
) -> None:
    """All lemmas hold before it, and the obligation's lemma not after it; CPython says so
    as well.
    """
    removed = frozenset({RaftProof.rule_named(rule)})
    found = SmallClusters(RaftProof, removed).find(Obligation(*obligation), 60.0)
    assert found is not None
    cti = found.counterexample(RaftProof, removed)
    assert [s.action for s in cti.steps] == [obligation[0]]
    assert cti.goal == obligation[1]
    cluster = RaftProof(Scope(**found.sizes), without=(rule,))
    before, after = cti.states
    assert cluster.step(before, cti.steps[0]) == after
    assert all(cluster.holds(p, before) for p in RaftProof.ir.of_kind("invariant"))
    assert RaftProof(Scope(**found.sizes)).attempt(before, cti.steps[0]) != after, (
        "with the rule in force there is no such step"
    )


QUICK_RULE = "leader needs a majority of votes"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("rule", "obligation"),
    [
        pytest.param(r, o, marks=() if r == QUICK_RULE else pytest.mark.long)
        for r, o in RAFT_RULES.items()
    ],
)
def test_raft_is_not_proved_without_a_rule(
    rule: str, obligation: tuple[str, str], tmp_path, capsys
) -> None:
    """Red, with the step in the report."""
    action, name = obligation
    status, found = proved(
        "raft", "--without", rule, "--action", action, "--property", name, tmp_path=tmp_path
    )
    assert (status, found["verdict"]) == (3, "not_proved")
    out = capsys.readouterr().out
    assert f"open: {action} does not preserve {name}" in out
    assert f"   1  {action}(" in out
    assert f"\n{action} does not preserve {name}:\n" in out


@pytest.mark.slow
def test_what_served_before_is_tried_where_there_are_other_paths() -> None:
    """Without the rule an action has more paths; this lemma needs no rule there, but what the
    hints name for it.
    """
    obligation = Obligation("handle_request_vote", "choosable_is_in_candidates")
    prover, hint = (
        Prover(RaftProof, frozenset({"ignore-stale-term-messages"}), Limits()),
        read_hints(RaftProof)[obligation],
    )
    found = prover.discharge(obligation, hint)
    assert found.discharged
    assert len(found.support) != len(hint.support)


@pytest.mark.long
@pytest.mark.parametrize("rule", RAFT_RULES)
def test_only_actions_that_a_rule_governs_fail_without_it(rule: str, tmp_path) -> None:
    status, found = proved("raft", "--without", rule, tmp_path=tmp_path, jobs=2)
    failing = {o["action"] for o in found["obligations"] if o["result"] != "unsat"}
    assert (status, found["verdict"]) == (3, "not_proved")
    assert RAFT_RULES[rule][0] in failing
    assert failing <= {
        a.name
        for a in RaftProof.ir.actions
        if any(getattr(n, "rule", None) == RaftProof.rule_named(rule) for n in ir.walk_all(a.body))
    }


# --- What is assumed can be true


CAN_BE_TAKEN = {
    PaxosProof: Scope(acceptor=2, ballot=2, value=2),
    RaftProof: Scope(node=3, term=2, index=2, value=1),
}


@pytest.mark.slow
@pytest.mark.parametrize("protocol", CAN_BE_TAKEN)
def test_every_action_can_be_taken_where_all_lemmas_hold(protocol: type[Protocol]) -> None:
    """In a run: each action is enabled in a state that satisfies every lemma."""
    result = simulate(
        protocol(CAN_BE_TAKEN[protocol]),
        seed=6,
        walks=60,
        steps=40,
        engine="interpreter",
        uniform=True,
    )
    assert result.verdict == "no violation found", "the lemmas hold all along"
    assert all(coverage.enabled for coverage in result.coverage.values())


@pytest.mark.slow
@pytest.mark.parametrize("protocol", [PaxosProof, pytest.param(RaftProof, marks=pytest.mark.long)])
def test_no_action_is_excluded_by_the_lemmas(protocol: type[Protocol]) -> None:
    """In the encoding: axioms, lemmas and theorems leave each action a path that is not refuted."""
    prover = Prover(protocol, frozenset(), Limits())
    everything = (*prover.encoding.lemmas, *prover.encoding.theorems)
    for action in protocol.ir.actions:
        answers = (
            prover.check(Query(tuple(path.facts), z3.BoolVal(True)), everything, 1.0)
            for path in prover.encoding.paths(action.name)[0]
        )
        assert any(answer != z3.unsat for answer in answers), action.name


class NothingProposed(PaxosProof):
    """Paxos with a lemma that no run satisfies for long."""

    @lemma("wrong")
    def nothing_is_proposed(self) -> bool:
        """Nobody proposes anything."""
        return all(m.ballot != m.ballot for m in self.accepts)


def test_a_lemma_that_excludes_an_action_is_noticed() -> None:
    prover = Prover(NothingProposed, frozenset(), Limits())
    (path,), _ = prover.encoding.paths("phase_2b")
    assert (
        prover.check(Query(tuple(path.facts), z3.BoolVal(True)), ("nothing_is_proposed",), 5.0)
        == z3.unsat
    )


# --- Each lemma is needed

FOR_THE_CODE = "one_promise_per_ballot"
"""No lemma needs this one, but the proof of `impl/paxos` does."""


def unused(protocol, hints):
    """A new lemma may have no user yet. `python -m ionian.generate` says so."""
    return [name for name in redundant(protocol, hints) if name not in added_properties(protocol)]


@pytest.mark.parametrize("protocol", [PaxosProof, RaftProof])
def test_every_lemma_is_a_property_or_is_used(protocol: type[Protocol]) -> None:
    assert unused(protocol, read_hints(protocol)) == (
        [FOR_THE_CODE] if protocol is PaxosProof else []
    )


@pytest.mark.inside
def test_the_proof_of_the_code_uses_the_remaining_lemma() -> None:
    from ionian.proofs.code.paxos.obligations import OF_KNOWN_MESSAGES

    assert FOR_THE_CODE in OF_KNOWN_MESSAGES


SPARE = {
    "leaders_within_terms",  # `leaders_were_elected` and `votes_within_terms`
    "append_entries_come_from_leaders",  # `no_leader_no_log`
    "acked_in_reached_terms",  # `log_terms_reached`
}
"""These lemmas only shorten the proofs that use them. The comments name their replacements."""


@pytest.mark.long
@pytest.mark.parametrize(
    ("protocol", "name"),
    [
        (p, found.name)
        for p in (PaxosProof, RaftProof)
        for found in p.ir.of_kind("invariant")
        if found.topic and found.name not in (*p.theorems, *added_properties(p))
    ],
)
def test_without_a_lemma_an_obligation_is_open(
    protocol: type[Protocol], name: str, monkeypatch
) -> None:
    """Only an obligation that used it can fail without it, so these are tried: one of them does."""
    hints = read_hints(protocol)
    monkeypatch.setattr(
        protocol,
        "ir",
        replace(protocol.ir, properties=tuple(p for p in protocol.ir.properties if p.name != name)),
    )
    prover = Prover(protocol, frozenset(), Limits(timeout=30.0 if name in SPARE else 4.0))
    assert any(not prover.discharge(o, hints[o]).discharged for o in users_of(name, hints)) == (
        name not in SPARE
    )


def test_a_lemma_that_nothing_uses_is_redundant() -> None:
    hints = {
        o: replace(h, support=tuple(tuple(n for n in s if n != "promises_bind") for s in h.support))
        for o, h in read_hints(PaxosProof).items()
    }
    assert unused(PaxosProof, hints) == ["promises_bind", FOR_THE_CODE]
