"""Removes each safety rule of a protocol in turn: which property then fails, and after how many steps?

The table of experiments has a scope for each rule that is just large enough. If a search is deep, constraints keep it small. A violation
found under constraints is still a violation of the protocol without the rule, and CPython replays it step by step.

The length is the shortest at this scope or, with constraints, the shortest within them. Covering visits far fewer
states and needs no constraints, but its counterexamples may be longer.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from model_check.behaviour.evaluation import outcome
from model_check.behaviour.trace import Origin, Trace
from model_check.behaviour.verdict import as_json, confirm, properties_of, violation
from model_check.explore.check import Result, check
from model_check.explore.contract import Progress
from model_check.explore.distinct_values import with_distinct_values
from model_check.explore.fewer_actions import with_actions, without_needless_steps
from model_check.explore.ladder import Ladder
from model_check.explore.reduction.messages import is_eager_by_default
from spec.language import IonianError, Protocol, Rung, Scope, State, ir
from spec.language.context import QuorumSystem
from spec.language.switches import switches_for
from spec.language.values import rule_id
from spec.quorums import explicit, weighted


@dataclass(frozen=True)
class Experiment:
    """A rule to remove, and the scope of the search. `quorums` replace majorities.

    `properties` limits the check if removing the rule violates a less important property first.
    """

    rule: str
    scope: Scope
    constraints: tuple[str, ...] = ()
    properties: tuple[str, ...] | None = None
    quorums: Mapping[str, QuorumSystem] | None = None
    cover: bool = False
    actions: tuple[str, ...] = ()
    """The only actions that the search takes; empty for all."""


@dataclass(frozen=True)
class RemovalResult:
    """The result of an experiment. `rule` is written as in the spec."""

    rule: str
    experiment: Experiment
    result: Result
    with_the_rule: Result | None = None
    """The counterexample's steps with the rule in force, if they still violate the property."""

    @property
    def length(self) -> int:
        """The number of steps of the counterexample; 0 if there is none."""
        return len(self.result.trace.steps) if self.result.trace is not None else 0

    @property
    def seconds(self) -> float:
        """The seconds for compiling and exploring."""
        return self.result.compile_seconds + self.result.seconds

    def to_json(self) -> dict[str, Any]:
        """The row as JSON values."""
        figures = {
            name: getattr(self.result, name)
            for name in ("verdict", "distinct_states", "trace", "caveats")
        }
        asked = {"rule": self.rule, "scope": dict(self.experiment.scope.sizes), "constraints": self.experiment.constraints}
        asked |= {"actions": self.experiment.actions} if self.experiment.actions else {}
        shown = self.result.trace.origin.scope.sizes if self.result.trace is not None else None
        return {**as_json({**asked, **figures, "trace_scope": shown}), "property": self.result.property or None, "length": self.length, "seconds": self.seconds}


_PAXOS = Scope(acceptor=3, ballot=2, value=2)
_FIGURE_8 = (
    "one_candidate_per_term",
    "elections_are_won",
    "one_vote_for_a_candidate",
    "no_restarts",
    "only_earlier_entries_are_sent",
    "no_heartbeats_of_new_leaders",
)
_ONE_TERM = Scope(node=3, term=1, index=1, value=1)
_TWO_TERMS = Scope(node=3, term=2, index=1, value=1)
_FOUR_TERMS = Scope(node=3, term=4, index=1, value=1)
_ELECTION_OF_TWO = Scope(node=2, term=1, index=1, slot=1)
_ELECTIONS_IN_TURN = ("all_servers_vote", "no_entries", "no_pre_votes", "servers_take_turns", "disks_are_quick")
_SAFETY = ("election_safety", "log_matching", "leader_completeness", "state_machine_safety")

EXPERIMENTS: dict[str, tuple[Experiment, ...]] = {
    "Consensus": (Experiment("choose only once", Scope(value=2)),),
    "Voting": (
        Experiment("keep the promise", _PAXOS),
        Experiment("one value per ballot", _PAXOS),
        Experiment("vote only where it is safe", _PAXOS),
        Experiment("quorums intersect", _PAXOS, quorums={"acceptor": explicit((1,), (2, 3))}),
    ),
    "Paxos": (
        Experiment("keep the promise", _PAXOS),
        Experiment("report the highest vote", _PAXOS),
        Experiment("adopt the value of the highest vote", _PAXOS),
        Experiment("promises from a quorum", _PAXOS),
        Experiment("one value per ballot", _PAXOS),
        Experiment("quorums intersect", _PAXOS, quorums={"acceptor": explicit((1,), (2, 3))}),
    ),
    "Raft": (
        Experiment("vote once per term", _ONE_TERM),
        Experiment("leader needs a majority of votes", Scope(node=2, term=1, index=1, value=1)),
        Experiment("votes and terms survive a restart", _ONE_TERM, properties=_SAFETY),
        Experiment("ignore stale-term messages", _TWO_TERMS),
        Experiment("candidate's log must be up to date", _TWO_TERMS),
        Experiment("commit needs a majority", _TWO_TERMS),
        Experiment("AppendEntries consistency check", _TWO_TERMS),
        Experiment("truncate on conflict", _TWO_TERMS),
        Experiment("clamp the leader's commit index", _TWO_TERMS),
        Experiment("commit only entries of the current term", _FOUR_TERMS, _FIGURE_8),
    ),
    # Violations of the other rules are too deep for a search. tests/spec/test_etcd_raft_rules.py has a behaviour for each.
    "EtcdRaft": (
        Experiment("vote once per term", _ELECTION_OF_TWO, _ELECTIONS_IN_TURN),
        Experiment("leader needs a majority of votes", _ELECTION_OF_TWO, _ELECTIONS_IN_TURN),
        Experiment("promises wait for the disk", _ELECTION_OF_TWO, _ELECTIONS_IN_TURN),
        Experiment("promises survive a restart", _ELECTION_OF_TWO, _ELECTIONS_IN_TURN),
    ),
}


def _deployed() -> tuple[Experiment, ...]:
    """The experiments of DeployedRaft and AnyRaft. Each takes only the actions that its rule concerns."""
    alone = ("timeout", "handle_request_vote", "handle_vote_reply", "become_leader", "advance_commit")
    copies = (*alone, "append_entries", "handle_append_entries", "handle_append_reply")
    writes = (*copies, "client_request")
    changes = (*copies, "change_members")
    reads = (*writes, "begin_read", "confirm_read", "answer_read")
    leases = (*writes, "expire_lease", "read_by_lease")
    three = Scope(node=3, term=2, index=2, value=1)
    members = three.replace(members=1)
    rows = (
        ("leader counts what it has written", _TWO_TERMS, (*writes, "lose_unwritten")),
        ("commit before a change", members.replace(node=4, term=3, index=1), changes),
        ("one change at a time", members, changes),
        ("end the joint configuration first", members, changes),
        ("a joint configuration needs both majorities", members, changes),
        ("a simple change concerns one voter", members, (*changes, "client_request")),
        ("a read needs a majority", three.replace(reads=1), reads),
        ("confirm no earlier term", three.replace(reads=1), reads),
        ("read at an entry of the term", three.replace(reads=1), reads),
        ("read at the commit index or later", three.replace(reads=1), reads),
        ("wait for old leases", three.replace(leases=1), leases),
        ("read only within the lease", three.replace(leases=1), leases),
        ("a lease needs an entry of the term", three.replace(leases=1), leases),
    )
    calm = ("one_candidate_per_term", "elections_are_won")
    own = (Experiment(rule, scope, calm, cover=True, actions=actions) for rule, scope, actions in rows)
    return (*(replace(e, actions=(*writes, "restart")) for e in EXPERIMENTS["Raft"]), *own)


EXPERIMENTS |= dict.fromkeys(("DeployedRaft", "AnyRaft"), _deployed())

_WRITES = ("begin_write", "write_hard_state", "finish_write")
_VOTES = ("timeout", "handle_request_vote", "handle_vote_reply", "become_leader", *_WRITES)
_LEADS = (*_VOTES, "client_request", "write_log", "advance_commit")
_COPIES = (*_LEADS, "append_entries", "handle_append_entries", "handle_append_reply")
_CALM = ("one_candidate_per_term", "elections_are_won", "one_vote_for_a_candidate", "no_refusals")
_IN_TURN = (*_CALM, "one_node_runs_ahead")
_FEW = ("no_snapshots", "no_heartbeats_of_new_leaders", "one_request_per_term")
_DIRECT = (*_IN_TURN, *_FEW, "one_follower_per_term")
_CUT_OFF = (*_IN_TURN, "first_leader_is_cut_off")
_DISKS = _TWO_TERMS.replace(round=1)


def _figure_2_on_disks() -> tuple[Experiment, ...]:
    """The experiments of DurableRaft for the rules of Figure 2. No node crashes."""
    one_term, four_terms = _DISKS.replace(term=1), _DISKS.replace(term=4)
    rows = (
        ("vote once per term", one_term, ("one_node_runs_ahead",), _VOTES),
        ("leader needs a majority of votes", one_term.replace(node=2), (), _VOTES),
        ("ignore stale-term messages", _DISKS, (*_IN_TURN, *_FEW), _COPIES),
        ("candidate's log must be up to date", _DISKS, _DIRECT, _COPIES),
        ("commit needs a majority", _DISKS, _DIRECT, _COPIES),
        ("AppendEntries consistency check", _DISKS, _CUT_OFF, _COPIES),
        ("truncate on conflict", _DISKS, _CUT_OFF, _COPIES),
        ("clamp the leader's commit index", _DISKS, _CUT_OFF, _COPIES),
        (
            "commit only entries of the current term",
            four_terms,
            (*_DIRECT, "only_earlier_entries_are_sent"),
            (*_COPIES, "choose_next_index"),
        ),
    )
    return tuple(Experiment(rule, size, bounds, actions=some) for rule, size, bounds, some in rows)


def _disks() -> tuple[Experiment, ...]:
    """The experiments of DurableRaft for the rules of a write. Each run has a crash."""
    one_term = _DISKS.replace(term=1)
    two_ahead = (*_CALM, *_FEW, "one_write_at_a_time")
    with_snapshots = (*_CUT_OFF, "no_heartbeats_of_new_leaders")
    rows = (
        ("a vote waits for the write", one_term, (), _VOTES),
        ("a request for votes waits for the write", _DISKS, two_ahead, _COPIES),
        ("an acknowledgement waits for the write", _DISKS, _DIRECT, _COPIES),
        ("a leader counts only its written copy", _DISKS, two_ahead, _COPIES),
        ("the hard state is written first", _DISKS, with_snapshots, _COPIES),
        ("a write leaves unchanged entries alone", _DISKS, _DIRECT, _COPIES),
        ("a snapshot is of entries handed out", one_term.replace(node=1), (), _LEADS),
        ("a write ends with the hard state on disk", one_term, (), _VOTES),
        ("a write ends with the log on disk", _DISKS, _DIRECT, _COPIES),
    )
    found = [
        Experiment(rule, scope, bounds, actions=(*some, "restart"))
        for rule, scope, bounds, some in rows
    ]
    # A candidate that needs another node's vote has written its term before it asks. So this
    # rule matters only where one node is a quorum.
    alone = Experiment(
        "a leader's term is on disk",
        one_term.replace(node=2, value=2),
        quorums={"node": weighted((1, 0))},
        actions=(*_COPIES, "restart"),
    )
    return (*found, alone)


def _reads_on_disks() -> tuple[Experiment, ...]:
    """The experiments of DurableRaft for the rules of ReadIndex."""
    reads = ("begin_read", "confirm_read", "answer_read")
    probes = (*_COPIES, *reads, "send_probe", "answer_probe")
    three = _DISKS.replace(index=2, reads=1)
    one = three.replace(node=1)
    deposed = (*_DIRECT, "first_leader_is_cut_off", "one_probe", "only_stale_reads")
    rows = (
        ("read at the commit index or later", one.replace(term=1), (), (*_LEADS, *reads)),
        ("read at an entry of the term", one.replace(index=1), (), (*_LEADS, *reads, "restart")),
        ("a read needs a majority", three, deposed, (*_COPIES, *reads)),
        ("confirm no earlier term", three, deposed, probes),
        ("a read needs echoes of a later round", three, deposed, probes),
    )
    return tuple(Experiment(rule, size, bounds, actions=some) for rule, size, bounds, some in rows)


EXPERIMENTS["DurableRaft"] = (*_figure_2_on_disks(), *_disks(), *_reads_on_disks())


def is_shipped(protocol: type[Protocol]) -> bool:
    """Whether the table has a protocol's experiments. Such a one is right with all its rules."""
    return protocol.__module__.startswith("spec.") and protocol.__name__ in EXPERIMENTS


def experiments_for(protocol: type[Protocol]) -> tuple[Experiment, ...]:
    """The experiments of a shipped protocol. For other protocols: each rule, at its rung or the default scope. Raises IonianError if there are no rules."""
    if is_shipped(protocol):
        return EXPERIMENTS[protocol.__name__]
    if not protocol.ir.rules:
        raise IonianError(f'{protocol.ir.name} has no named rules to remove; name a guard: require(condition, rule="...")')
    scope = protocol.default_scope
    if scope is None:
        raise IonianError(f"{protocol.ir.name} has no default scope; give it one: default_scope = Scope(...)")
    ladder = Ladder.of(protocol)
    found = []
    for rule, name in protocol.ir.rules:
        rung = ladder.showing([rule]) or Rung(
            scope.replace(**switches_for(protocol.ir, rule, scope))
        )
        cover = is_eager_by_default(protocol(rung.scope)) and not rung.unreduced
        found.append(Experiment(name, rung.scope, cover=cover))
    return tuple(found)


def with_covering(protocol: type[Protocol], experiment: Experiment, cover: bool) -> Experiment:
    """The experiment with or without covering. With it, a rule that the ladder shows needs no constraints."""
    rung = Ladder.of(protocol).showing([rule_id(experiment.rule)])
    if cover and rung is not None and rung.scope == experiment.scope:
        return replace(experiment, cover=True, constraints=())
    return replace(experiment, cover=cover)


def run_experiment(
    protocol: type[Protocol], experiment: Experiment, workers: int = 1, progress: Callable[[Progress], None] | None = None, engine: str = "native"
) -> RemovalResult:
    """Search the protocol without the rule, breadth-first. Symmetry is used if the quorums allow it.

    The scopes have few values, which keeps the searches small. The counterexample has a new value for each free choice.
    """
    # "quorums intersect" is an assumption, and only the quorum system takes it away.
    is_assumption = experiment.quorums and rule_id(experiment.rule) not in dict(protocol.ir.rules)
    removed = () if is_assumption else (experiment.rule,)
    broken = protocol(experiment.scope, without=removed, quorums=experiment.quorums)
    searched = with_actions(broken, experiment.actions) if experiment.actions else broken
    result = search_all(searched, experiment, workers, progress, engine)
    result.bounds = replace(result.bounds, actions=experiment.actions)
    if experiment.actions and result.trace is not None:
        result.origin = Origin.of(broken)
        result.trace, result.explanation = confirm(broken, result.property, without_needless_steps(broken, result.trace))
    with_the_rule = _with_the_rule(protocol(experiment.scope), result)
    if result.trace is not None and result.explanation is not None and result.trace.loop is None:
        result.trace, result.explanation = with_distinct_values(broken, result.trace, result.explanation)
    written = dict(protocol.ir.rules).get(rule_id(experiment.rule), experiment.rule)
    return RemovalResult(written, experiment, result, with_the_rule)


def search_all(
    protocol: Protocol,
    experiment: Experiment,
    workers: int,
    progress: Callable[[Progress], None] | None,
    engine: str,
    max_time: float | None = None,
) -> Result:
    """Search a protocol within the bounds of an experiment: for safety, then for liveness."""
    search = partial(
        check, protocol, engine=engine, workers=workers, progress=progress, max_time=max_time
    )
    safety = experiment.properties or properties_of(protocol)
    result = search(
        symmetry=not experiment.quorums,
        cover=experiment.cover,
        constraints=experiment.constraints,
        properties=safety,
    )
    if result and (
        temporal := tuple(p.name for p in protocol.ir.properties if p.kind in ir.TEMPORAL)
    ):
        # The rule may serve liveness, which needs a search without symmetry.
        return search(constraints=experiment.constraints, properties=temporal)
    return result


def _with_the_rule(intact: Protocol, result: Result) -> Result | None:
    """The result for the protocol with all rules, if the same steps violate the property there."""
    found = result.trace
    if found is None or found.loop is not None or found.initial not in intact.initial_states():
        return None
    trace = Trace(Origin.of(intact), found.initial)
    for step, _ in found.steps:
        state = trace.states[-1]
        is_offered = step in intact.choices(intact.ir.action(step.action), state)
        after = outcome(intact, state, step) if is_offered else None
        if not isinstance(after, State):
            return None
        trace = replace(trace, steps=(*trace.steps, (step, after)))
    explanation = violation(intact, found.violates, trace)
    if explanation is None:
        return None
    return replace(
        result,
        origin=trace.origin,
        trace=replace(trace, violates=found.violates),
        explanation=explanation,
    )
