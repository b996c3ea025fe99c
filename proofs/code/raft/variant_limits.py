"""What a variant of `durable-raft` must leave as it is, and why.

A path takes the spec's own steps, and claims their guards. As far as it does just that, a variant
needs no limit: code that does not follow it fails a claim. But the proof also takes *shortcuts*,
whose arguments rely on the shipped spec. For example, `reads.py` answers a read in a copy of the
spec's state, and then drops that copy. With

    def answer_read(self, n):
        super().answer_read(n)
        self.current_term[n] += 1

the spec would change its term while the node keeps it, and no path would compare the two. So the
rule is: **a variant may not change what a shortcut skips.** `STEPS` and `VARIABLES` list the
shortcuts, each with the file that takes it. A new shortcut in one of those files needs an entry.

The safety of the spec must also still say something about the code. The properties read the
history, so a variant could satisfy them by recording nothing. Therefore it must keep the
properties, and each write and initial value of the history.
"""

from collections.abc import Iterator
from dataclasses import replace
from enum import Enum, auto

from ionian.conformance.mappings.limits import added_writes, writes_of
from ionian.language import ir
from ionian.language.declarations.switches import with_switches
from ionian.language.errors import is_shipped
from ionian.model_check.shared.verdicts.normal_forms import Forms
from ionian.model_check.shared.verdicts.same_spec import states
from ionian.proofs.code.raft.membership.state import BUILT_IN_LEMMAS
from ionian.proofs.code.variant_checks import check_properties
from ionian.spec.raft_family.durable_raft import DurableRaft


class Taken(Enum):
    """How a path takes a step, if not each time, and on its own state."""

    BETWEEN_CALLS = auto()
    """No path would claim a new guard at the right moment, so the step must stay unchanged."""
    ON_A_COPY = auto()
    """Its effects are never compared with the node, so it may change no more shipped variables."""
    FOR_WATCHED_PEERS = auto()
    """It is omitted for the other peers, so it may change only that peer's own entries."""
    IN_ONE_ITERATION = auto()
    """The other iterations are omitted, so `Basis` lets the sets that it writes grow freely."""


class Known(Enum):
    """What the proof knows of a variable, if that is more or less than a path's steps show."""

    ALL_WRITES = auto()
    """An argument goes through each step that changes it, so none may be added or removed."""
    WORST_CASE = auto()
    """A path has the worst value for the shipped guards, so no other guard or lemma may read it."""
    WHEN_SENDING = auto()
    """A path chooses it for each request, so only the shipped steps may read it, and no lemma."""
    RENEWED_IN_LOOPS = auto()
    """Each loop invariant accounts for it, so a shipped step in an iteration may change it."""


STEPS = {
    Taken.BETWEEN_CALLS: (
        *("write_hard_state", "write_log", "finish_write"),  # writes.py
        *("let_time_pass", "expire_lease"),  # leases/
        "bootstrap",  # no call of a node takes it
    ),
    Taken.ON_A_COPY: ("confirm_read", "answer_read", "read_by_lease"),  # reads.py, leases/steps.py
    Taken.FOR_WATCHED_PEERS: ("confirm_read", "forget_follower"),  # reads.py, membership/
    Taken.IN_ONE_ITERATION: (
        *("choose_next_index", "append_entries", "send_snapshot"),  # refinement.py
    ),
}
_MOMENTS = ("expired", "true_time", "old_before", "lease_began", "wait_began")
VARIABLES = {
    Known.ALL_WRITES: {
        *("ready_term", "ready_vote", "ready_log", "ready_commit"),  # writes.py
        *("disk_term", "disk_vote", "disk_log", "written", "snapshot_index"),  # writes.py
        *("sent_round", "reading"),  # reads.py
        *("noticed_index", "noticed_term", *_MOMENTS),  # leases/
    },
    Known.WORST_CASE: {*_MOMENTS},  # leases/
    Known.WHEN_SENDING: {"next_index"},  # refinement.py
    Known.RENEWED_IN_LOOPS: {"next_index", "sent_round"},  # loop_invariants.py
}
APPROXIMATED = VARIABLES[Known.WORST_CASE] | VARIABLES[Known.WHEN_SENDING]
"""A true lemma about these may be false on a path, which would then prove anything."""
RECORDS_LEADERS = "leaders_are_recorded"
"""Election safety is about the history. Only this lemma says that the history has each leader."""


def check_built_in_lemmas(proof: ir.ProtocolIR, shipped_proof: ir.ProtocolIR) -> None:
    """Raise SpecError unless a proof keeps the lemmas that the paths rely on as they are."""
    shipped = {each.name: each for each in shipped_proof.properties}
    restated = [x for x in proof.properties if x.name in shipped]
    reads = {x.name: ir.reads(x.body) - ir.reads(shipped[x.name].body) for x in restated}
    inexact = [name for name, more in reads.items() if more & APPROXIMATED]
    for name in (*BUILT_IN_LEMMAS, RECORDS_LEADERS, *inexact):
        if not states(proof, shipped[name]):
            raise proof.place.error(f"the proof of the code needs the lemma `{name}` unchanged")


def check_variant(spec: ir.ProtocolIR) -> None:
    """Raise SpecError unless a spec stays within these limits."""
    shipped = DurableRaft.ir
    check_properties(spec, shipped)
    _check_steps_between_calls(spec, shipped)
    for action in spec.actions:
        _check_writes(action, shipped)
        _check_reads(action, shipped)
    for on in ((), ("leases",), ("members",), ("leases", "members")):
        # Only with fixed switches is a write below `if self.leases` an unconditional one.
        own, old = (with_switches(each, ["reads", *on]) for each in (spec, shipped))
        for action in own.actions:
            _check_kept_writes(action, old)
    _check_init(spec, shipped)
    _check_reads_of_time(spec, shipped)


def _history_of(spec: ir.ProtocolIR) -> set[str]:
    return {each.name for each in spec.variables if each.kind == "history"}


def _check_steps_between_calls(spec: ir.ProtocolIR, shipped: ir.ProtocolIR) -> None:
    for action in map(spec.action, STEPS[Taken.BETWEEN_CALLS]):
        if action != replace(shipped.action(action.name), doc=action.doc):
            place = spec.place if is_shipped(action.place.file) else action.place
            problem = f"`{action.name}` happens between the calls of a node"
            raise place.error(f"{problem}, so the proof of the code needs it unchanged")


def _check_reads(action: ir.Action, shipped: ir.ProtocolIR) -> None:
    old = [each for each in shipped.actions if each.name == action.name]
    for name in sorted(VARIABLES[Known.WHEN_SENDING] & (ir.reads(action) - ir.reads(*old))):
        problem = f"the proof of the code knows `{name}` only when a request is sent"
        raise action.place.error(f"{problem}; do not read it in `{action.name}`")


def _check_reads_of_time(spec: ir.ProtocolIR, shipped: ir.ProtocolIR) -> None:
    """A path's moments are the worst case for the shipped guards, but not for any other."""
    known = [*_readers_of_time(shipped)]
    for each in _readers_of_time(spec):
        if each not in known:
            place = spec.place if is_shipped(each.place.file) else each.place
            problem = "the proof of the code cannot follow a new condition on the time of leases"
            raise place.error(f"{problem}; use a shipped guard unchanged")


def _readers_of_time(spec: ir.ProtocolIR) -> Iterator[ir.Statement]:
    for each in ir.walk_once(spec.actions):
        if isinstance(each, ir.Statement):
            own = [x for x in ir.children(each) if not isinstance(x, ir.Statement | ir.Procedure)]
            if ir.reads(*own) & VARIABLES[Known.WORST_CASE]:
                yield replace(each, rule="") if isinstance(each, ir.Require) else each


def _check_init(spec: ir.ProtocolIR, shipped: ir.ProtocolIR) -> None:
    """No path begins with the initial history, in which a property could be true forever."""
    relied_on = VARIABLES[Known.ALL_WRITES] | _history_of(shipped)
    own, old = ({write.statement for write in writes_of(each.init)} for each in (spec, shipped))
    for name in sorted(relied_on & {statement.variable for statement in own ^ old}):
        problem = f"the proof of the code needs the initial value of `{name}` unchanged"
        raise spec.place.error(f"{problem}; leave it to `super().init()`")


def _files_of(spec: ir.ProtocolIR) -> set[str]:
    """The files with a spec's writes. A variant may be in the same folder."""
    return {write.statement.place.file for each in spec.actions for write in writes_of(each)}


def _check_writes(action: ir.Action, shipped: ir.ProtocolIR) -> None:
    for write in added_writes(action, shipped):
        name = write.statement.variable
        place = write.statement.place
        if name in VARIABLES[Known.ALL_WRITES]:
            place = action.place if is_shipped(place.file) else place
            problem = f"the proof of the code cannot follow a new change of `{name}`"
            raise place.error(f"{problem}; use a variable of the variant's own")
        is_compared = name in {each.name for each in shipped.variables}
        is_of_the_peer = write.keys == (0, 1)  # the step's parameters: the node, and the peer
        is_dropped = action.name in STEPS[Taken.ON_A_COPY] and is_compared
        is_omitted = action.name in STEPS[Taken.FOR_WATCHED_PEERS] and not is_of_the_peer
        if is_dropped or is_omitted:
            problem = f"the proof of the code cannot follow a change of `{name}` in `{action.name}`"
            raise action.place.error(f"{problem}; make that change in an action of its own")
        if name in _history_of(shipped) and place.file not in _files_of(shipped):
            problem = f"the properties rely on `{name}`, so only the shipped methods may change it"
            raise place.error(f"{problem}; call one, such as `commit_next_entry`")
    _check_kept_writes(action, shipped)


def _check_kept_writes(action: ir.Action, shipped: ir.ProtocolIR) -> None:
    # `membership/state.py` computes the configuration from the log, as the shipped steps do.
    needed = {*_history_of(shipped), *VARIABLES[Known.ALL_WRITES], "configuration"}
    kept = {write.statement.place for write in writes_of(action)}
    for old in (each for each in shipped.actions if each.name == action.name):
        for write in writes_of(old):
            if write.statement.variable in needed and write.statement.place not in kept:
                problem = f"`{action.name}` no longer records `{write.statement.variable}`"
                raise action.place.error(f"{problem}, on which the properties rely; call super()")
        # The commits are recorded only under a condition, but state machine safety demands them.
        for name in sorted(needed & ir.written(old)):
            if not _keeps_the_write(action, old, name):
                problem = f"the properties rely on how `{action.name}` records `{name}`"
                advice = "call super() in every case, and with the same arguments"
                raise action.place.error(f"{problem}; {advice}")


def _keeps_the_write(action: ir.Action, old: ir.Action, variable: str) -> bool:
    """Whether an action makes an older one's unconditional write on each path, and no other."""
    forms = Forms(history=())
    before = forms.of_writes(old, variable)
    after = forms.of_writes(action, variable)
    return not before.always or after == before
