"""The runs that the chapters on membership changes, reads and progress show."""

import pkgutil
from dataclasses import dataclass

from ionian.model_check.explain_proofs.property_record import Phase
from ionian.model_check.explain_proofs.stored_runs import take
from ionian.model_check.shared.explaining.columns import Columns
from ionian.model_check.shared.running.trace import Trace
from ionian.spec.language import IonianError, Protocol, Scope


def model_named(name: str) -> type[Protocol]:
    """The class of this folder that `module:Class` names."""
    model: type[Protocol] = pkgutil.resolve_name(f"{__package__}.{name}")
    return model


@dataclass(frozen=True)
class Run:
    """A run of one of the chapters' models."""

    model: str
    scope: Scope
    phases: tuple[Phase, ...]
    without: tuple[str, ...] = ()
    watched: tuple[str, ...] = ()
    """The table says where each of these properties becomes false."""
    start: tuple[str, ...] = ()
    """The cells of the initial state, if the model has several."""

    def replay(self) -> tuple[Protocol, Trace]:
        """The cluster and its run. Raises IonianError if the model refuses a step."""
        cluster = model_named(self.model)(self.scope, without=self.without)
        columns = Columns(cluster)
        initial = next(
            state
            for state in cluster.initial_states()
            if not self.start or tuple(columns.cells(state, state)) == self.start
        )
        steps = [step for phase in self.phases for step in phase.steps]
        trace = take(cluster, steps, initial)
        if len(trace.steps) < len(steps):
            raise IonianError(f"{self.model} refuses the step {steps[len(trace.steps)]}")
        return cluster, trace


def _phase(says: str, *steps: str) -> Phase:
    return Phase(says, steps)


def _as_above(*phases: Phase) -> Phase:
    return Phase("as above", tuple(step for phase in phases for step in phase.steps))


# --- Membership changes

_FOUR = Scope(node=4, term=3, index=3)
_N1_LEADS = _phase(
    "n1 wins term 1, and commits with n2 and n3",
    "elect(n=n1, t=1, q={n1, n2, n3})",
    "copy(n=n2, leader=n1)",
    "copy(n=n3, leader=n1)",
    "commit(n=n1, q={n1, n2, n3})",
)
_N1_REMOVES = _phase("n1 removes n2", "change(n=n1, voters={n1, n3, n4}, joint=False)")
_N2_WINS = _phase("n2 wins term 2 with n3 and n4", "elect(n=n2, t=2, q={n2, n3, n4})")
_N2_COMMITS = _phase(
    "n2 commits with n3 and n4",
    "copy(n=n3, leader=n2)",
    "copy(n=n4, leader=n2)",
    "commit(n=n2, q={n2, n3, n4})",
)
_N2_REMOVES = "change(n=n2, voters={n2, n3, n4}, joint=False)"

_MEMBERSHIP = {
    "rivals": Run(
        "membership:MembershipProof",
        _FOUR,
        (
            _N1_LEADS,
            _N1_REMOVES,
            _N2_WINS,
            _phase("n2 removes n1, against the rule", _N2_REMOVES),
            _phase("n2 commits with n3", "copy(n=n3, leader=n2)", "commit(n=n2, q={n2, n3})"),
            _phase("n1 wins term 3 with n4", "elect(n=n1, t=3, q={n1, n4})"),
        ),
        without=("commit before a change",),
        watched=("current_logs_are_near", "outdated_logs_cannot_win", "winners_are_current"),
    ),
    "rival_blocked": Run(
        "membership:Membership",
        _FOUR,
        (
            _as_above(_N1_LEADS, _N1_REMOVES, _N2_WINS),
            _N2_COMMITS,
            _phase("n2 removes n1", _N2_REMOVES),
        ),
    ),
    "joint_rivals": Run(
        "membership:Membership",
        _FOUR,
        (
            _N1_LEADS,
            _phase("n1 begins to remove n2", "change(n=n1, voters={n1, n3, n4}, joint=True)"),
            _N2_WINS,
            _phase("n2 begins to remove n1", "change(n=n2, voters={n2, n3, n4}, joint=True)"),
            _N2_COMMITS,
        ),
    ),
}

# --- Reads

_THREE = Scope(node=3, term=2, index=2, value=1)
_FIRST_ENTRY = ("elect(n=n1, t=1, q={n1, n2})", "append(n=n1)", "copy(n=n2, t=1)")
_SECOND_ENTRY = _phase(
    "n2 wins term 2, and copies a new entry to n3",
    "elect(n=n2, t=2, q={n2, n3})",
    "append(n=n2)",
    "copy(n=n3, t=2)",
)

_READS = {
    "deposed": Run(
        "reads:ReadIndex",
        _THREE,
        (
            _phase("n1 wins term 1, and commits an entry", *_FIRST_ENTRY, "commit(n=n1, t=1, i=1)"),
            _SECOND_ENTRY,
            _phase("n2 commits it, and tells the client", "commit(n=n2, t=2, i=2)"),
            _phase("the client's read arrives at n1", "begin_read(n=n1)"),
            _phase("n1 answers without entry 2", "answer"),
        ),
        without=("a read needs a majority",),
        watched=("no_stale_read",),
    ),
    "slow_clock": Run(
        "reads:Leases",
        _THREE,
        (
            _phase(
                "n1 commits an entry, which gives it a lease",
                *_FIRST_ENTRY,
                "end_wait(t=1)",
                "commit(n=n1, t=1, i=1)",
            ),
            _SECOND_ENTRY,
            _phase("n2's wait ends, but n1's slow clock keeps the lease", "end_wait(t=2)"),
            _phase("n2 commits its entry", "commit(n=n2, t=2, i=2)"),
            _phase("n1 answers a read without entry 2", "read_by_lease(n=n1)"),
        ),
        without=("clock drift is bounded",),
        watched=("a_lease_stops_later_commits", "no_stale_read"),
    ),
}

# --- Progress

_PROGRESS = {
    "duel": Run(
        "progress:Progress",
        Scope(node=3, index=1),
        (
            _phase("n1 starts an election", "timeout(n=n1)"),
            _phase("n2 times out before anyone has answered", "timeout(n=n2)"),
            _phase("so does n3", "timeout(n=n3)"),
            _phase("so does n1", "timeout(n=n1)"),
        ),
        without=("no timer fires during an election",),
        start=("F 0", "F 0", "F 0"),
    ),
    "stale_candidate": Run(
        "progress:Progress",
        Scope(node=3, index=1),
        (
            _phase("n2 starts an election", "timeout(n=n2)"),
            _phase("n1 refuses its vote, so the election is lost", "answer(v=n1)"),
            _phase("n2 starts the next election", "timeout(n=n2)"),
        ),
        without=("PreVote",),
        start=("F 1", "F 0", "down"),
    ),
}

RUNS = _MEMBERSHIP | _READS | _PROGRESS
