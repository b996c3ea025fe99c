"""The spec that the code is proved against, with its lemmas and its mapping.

This is `durable-raft`, or a user's variant of it. The argument in `proofs/code/__init__.py` relies
on some properties of the shipped spec that no path checks. So a variant must keep them.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import replace
from functools import cache, cached_property

from ionian.conformance.mappings.limits import added_writes, writes_of
from ionian.conformance.mappings.variants import Variant
from ionian.conformance.raft.refinement.variants import load_variant
from ionian.model_check.symbolic.spec.state import Spec, lost_in_an_induction
from ionian.proofs import shipped_proof
from ionian.proofs.code.mapped import Clauses
from ionian.proofs.code.raft.membership.state import BUILT_IN_LEMMAS
from ionian.proofs.code.raft.world import spec_with_lemmas
from ionian.proofs.code.same_spec import check_same_spec, keeps_the_write, states
from ionian.proofs.code.spec_assumptions import check_quorums
from ionian.proofs.code.variant_checks import check_lemmas, check_properties
from ionian.spec.language import ir, types
from ionian.spec.language.declarations.switches import with_switches
from ionian.spec.language.errors import is_shipped
from ionian.spec.raft_family.durable_raft import DurableRaft

_BETWEEN_CALLS = (
    *("write_hard_state", "write_log", "finish_write"),
    *("let_time_pass", "expire_lease", "bootstrap"),
)
"""The argument places these steps itself. No path would claim a new guard at the right moment."""
_ON_A_COPY = ("confirm_read", "answer_read", "read_by_lease")
"""A path drops the effects of these steps, and so never compares them with the node."""
_FOR_WATCHED_PEERS = ("confirm_read", "forget_follower")
"""A path omits these steps for the other peers, so they may change only a peer's own entries."""
_IN_LOOPS = ("choose_next_index", "append_entries", "send_snapshot")
_RENEWED_IN_LOOPS = {"next_index", "sent_round"}
_RESERVED = (
    *("ready_term", "ready_vote", "ready_log", "ready_commit", "written", "snapshot_index"),
    *("disk_term", "disk_vote", "disk_log", "sent_round", "expired", "true_time", "old_before"),
    *("lease_began", "wait_began", "noticed_index", "noticed_term", "reading"),
)
"""The arguments for writes, reads and leases know each step that changes one of these."""
_OF_TIME = ("expired", "true_time", "old_before", "lease_began", "wait_began")
_APPROXIMATED = ("next_index", *_OF_TIME)
"""A path has only a part of these, or other values. A true lemma about them may be false there."""
RECORDS_LEADERS = "leaders_are_recorded"
"""Election safety is about the history. Only this lemma says that the history has each leader."""


def proof_of_the_spec() -> ir.ProtocolIR:
    """`durable-raft` with its lemmas."""
    return shipped_proof("durable-raft").ir  # it takes seconds to import, and only workers need it


class Basis:
    """A spec with its mapping, and with the lemmas of its proof. Raises SpecError.

    A changed core may call `commit_to` where the shipped spec has no step, so `--variant` replaces
    the spec. But a core is only as safe as the spec that it follows. So this class refuses a
    variant that changes a property, the history that it reads, or a step of the disk. Otherwise a
    variant could stop recording its commits, and a core that loses one would be proved.
    """

    def __init__(self, variant: Variant, proof: Callable[[], ir.ProtocolIR]) -> None:
        self.variant = variant
        self.proof = cache(lambda: _checked(variant, proof()))
        self.clauses = Clauses(variant)
        self.spec = cache(self._spec)
        check_quorums(variant)
        if variant.file:
            _check_variant(variant.proved.ir)
            check_lemmas(variant, self.proof(), _APPROXIMATED)
            _check_built_in_lemmas(self.proof())

    def _spec(self, *switches: str) -> Spec:
        """The spec, with the lemmas for ReadIndex and for further switches."""
        found = spec_with_lemmas(self.variant.proved, self.proof(), *switches)
        if self.variant.file:
            # A path does not know whether it has leases. A lemma that depends on them must ask.
            leased = with_switches(self.proof(), ["reads", "leases", *switches]).properties
            for lemma in self.proof().of_kind("invariant"):
                if found.lemmas.get(lemma.name) not in leased:
                    found.lemmas[lemma.name] = lemma
        return found

    @cached_property
    def fields(self) -> frozenset[str]:
        """The names of the code's fields that the variant reads."""
        return frozenset().union(*[each.fields for each in self.variant.own_functions])

    @cached_property
    def changed_variables(self) -> frozenset[str]:
        """The variables that the variant's statements change, and that an induction could lose.

        The frame of `ready` relies on no value of `next_index`.
        """
        spec = self.variant.proved.ir
        writes = [write for each in spec.actions for write in added_writes(each, DurableRaft.ir)]
        variables = [spec.variable(write.statement.variable) for write in writes]
        return lost_in_an_induction(variables) - {"next_index"}

    @cached_property
    def changed_in_loops(self) -> frozenset[str]:
        """The same for an iteration, in which `@carries` may also choose a shipped step."""
        spec = self.variant.proved.ir
        chosen = [name for each in self.variant.own_functions for name in each.actions]
        written = [spec.variable(name) for each in chosen for name in ir.written(spec.action(each))]
        return self.changed_variables | (lost_in_an_induction(written) - _RENEWED_IN_LOOPS)

    def sets_grown_by(self, *actions: str) -> set[str]:
        """The sets to which some steps may add, if a variant's step or function may notice that.

        An induction takes only one of these steps. A guard such as "no such record exists" would
        otherwise pass in each of them. The shipped guards only ask for members.
        """
        if not self.variant.file:
            return set()
        spec = self.variant.proved.ir
        written = [
            spec.variable(name) for each in actions for name in ir.written(spec.action(each))
        ]
        return {each.name for each in written if isinstance(each.type, types.SetType)}

    @cached_property
    def sets_grown_in_loops(self) -> set[str]:
        """The same for the steps of an iteration: those that send, and those that are chosen."""
        chosen = [name for each in self.variant.functions for name in each.actions]
        return self.sets_grown_by(*_IN_LOOPS, *chosen)

    @cached_property
    def memory_read_in_a_crash(self) -> list[ir.Variable]:
        """The variables of a node that only the variant's `restart` reads."""
        spec = self.variant.proved.ir
        names = ir.reads(spec.action("restart")) - ir.reads(DurableRaft.ir.action("restart"))
        return [each for each in spec.variables if each.name in names and len(each.keys) == 1]

    @contextmanager
    def in_use(self) -> Iterator[None]:
        """Let `current_basis` return this one."""
        token = _current.set(self)
        try:
            yield
        finally:
            _current.reset(token)


_current: ContextVar[Basis | None] = ContextVar("basis", default=None)


@cache
def shipped_basis() -> Basis:
    """`durable-raft` itself."""
    return Basis(load_variant(""), proof_of_the_spec)


def current_basis() -> Basis:
    """The basis of the obligation that is running."""
    return _current.get() or shipped_basis()


def _checked(variant: Variant, proof: ir.ProtocolIR) -> ir.ProtocolIR:
    check_same_spec(variant.proved.ir, proof)
    return proof


def _check_built_in_lemmas(proof: ir.ProtocolIR) -> None:
    shipped = {each.name: each for each in proof_of_the_spec().properties}
    restated = [x for x in proof.properties if x.name in shipped]
    reads = {x.name: ir.reads(x.body) - ir.reads(shipped[x.name].body) for x in restated}
    inexact = [name for name, more in reads.items() if more & {*_APPROXIMATED}]
    for name in (*BUILT_IN_LEMMAS, RECORDS_LEADERS, *inexact):
        if not states(proof, shipped[name]):
            raise proof.place.error(f"the proof of the code needs the lemma `{name}` unchanged")


def _check_variant(spec: ir.ProtocolIR) -> None:
    shipped = DurableRaft.ir
    check_properties(spec, shipped)
    for name in _BETWEEN_CALLS:
        action = spec.action(name)
        if action != replace(shipped.action(name), doc=action.doc):
            place = spec.place if is_shipped(action.place.file) else action.place
            problem = f"`{name}` happens between the calls of a node"
            raise place.error(f"{problem}, so the proof of the code needs it unchanged")
    readers = {each.name for each in shipped.actions if "next_index" in ir.reads(each)}
    for action in spec.actions:
        _check_writes(action, shipped)
        if action.name not in readers and "next_index" in ir.reads(action):
            problem = "the proof of the code knows `next_index` only when a request is sent"
            raise action.place.error(f"{problem}; do not read it in `{action.name}`")
    for on in ((), ("leases",), ("members",), ("leases", "members")):
        # Only with fixed switches is a write below `if self.leases` an unconditional one.
        own, old = (with_switches(each, ["reads", *on]) for each in (spec, shipped))
        for action in own.actions:
            _check_kept_writes(action, old)
    _check_init(spec, shipped)
    _check_reads_of_time(spec, shipped)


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
            if ir.reads(*own) & {*_OF_TIME}:
                yield replace(each, rule="") if isinstance(each, ir.Require) else each


def _check_init(spec: ir.ProtocolIR, shipped: ir.ProtocolIR) -> None:
    """No path begins with the initial history, in which a property could be true forever."""
    relied_on = {*_RESERVED, *[each.name for each in shipped.variables if each.kind == "history"]}
    own, old = ({write.statement for write in writes_of(each.init)} for each in (spec, shipped))
    for name in sorted(relied_on & {statement.variable for statement in own ^ old}):
        problem = f"the proof of the code needs the initial value of `{name}` unchanged"
        raise spec.place.error(f"{problem}; leave it to `super().init()`")


def _files_of(spec: ir.ProtocolIR) -> set[str]:
    """The files with a spec's writes. A variant may be in the same folder."""
    return {write.statement.place.file for each in spec.actions for write in writes_of(each)}


def _check_writes(action: ir.Action, shipped: ir.ProtocolIR) -> None:
    """The properties are about the history, so a variant could satisfy them by not recording it."""
    history = {each.name for each in shipped.variables if each.kind == "history"}
    for write in added_writes(action, shipped):
        name, place = write.statement.variable, write.statement.place
        if name in _RESERVED:
            place = action.place if is_shipped(place.file) else place
            problem = f"the proof of the code cannot follow a new change of `{name}`"
            raise place.error(f"{problem}; use a variable of the variant's own")
        is_dropped = action.name in _ON_A_COPY and name in {x.name for x in shipped.variables}
        if is_dropped or (action.name in _FOR_WATCHED_PEERS and write.keys != (0, 1)):
            problem = f"the proof of the code cannot follow a change of `{name}` in `{action.name}`"
            raise action.place.error(f"{problem}; make that change in an action of its own")
        if name in history and place.file not in _files_of(shipped):
            problem = f"the properties rely on `{name}`, so only the shipped methods may change it"
            raise place.error(f"{problem}; call one, such as `commit_next_entry`")
    _check_kept_writes(action, shipped)


def _check_kept_writes(action: ir.Action, shipped: ir.ProtocolIR) -> None:
    history = {each.name for each in shipped.variables if each.kind == "history"}
    needed = {*history, *_RESERVED, "configuration"}
    kept = {write.statement.place for write in writes_of(action)}
    for old in (each for each in shipped.actions if each.name == action.name):
        for write in writes_of(old):
            if write.statement.variable in needed and write.statement.place not in kept:
                problem = f"`{action.name}` no longer records `{write.statement.variable}`"
                raise action.place.error(f"{problem}, on which the properties rely; call super()")
        # The commits are recorded only under a condition, but state machine safety demands them.
        for name in sorted(needed & ir.written(old)):
            if not keeps_the_write(action, old, name):
                problem = f"the properties rely on how `{action.name}` records `{name}`"
                advice = "call super() in every case, and with the same arguments"
                raise action.place.error(f"{problem}; {advice}")
