"""The obligations about the disk: a Ready, its write, a compaction, and a start after a crash.

Each operation on the storage is a step of the spec, after which the storage is the spec's disk.
So the spec's crash, which may follow any step, leaves what a real crash leaves.

Here the proof plays the caller. `ready` takes a Ready from the real node, and applies it to a real
`MemoryStorage`, part by part. `_tear` also stops after any number of its entries, as a crash may.
`start` then makes a node from any storage that equals the spec's disk. That the real caller writes
in this order, and that its storage acts like `MemoryStorage`, is assumed.
"""

import copy
from dataclasses import replace
from typing import Any

from ionian.impl.raft import (
    ConfigError,
    Entries,
    HardState,
    Members,
    MemoryStorage,
    Raft,
    Ready,
    Snapshot,
    SoftState,
    StorageError,
    TermsExhausted,
)
from ionian.model_check.prove_code.code.joins import join
from ionian.model_check.prove_code.proving.obligations import Refused, call, result
from ionian.model_check.prove_code.shapes import BYTES, NUMBER, Shaped, build
from ionian.model_check.prove_code.shapes.declared import claim_declared, demand_shapes
from ionian.model_check.prove_code.spec.values import agree
from ionian.model_check.prove_code.values.choices import (
    cases_of,
    if_present,
    one_of,
    resolve,
    same,
    type_of,
)
from ionian.model_check.prove_code.values.lists import is_empty, length
from ionian.model_check.prove_code.values.outboxes import refuse_substitutes
from ionian.model_check.prove_code.values.run import Fact, now
from ionian.model_check.prove_code.values.signals import Claim, Unanswered
from ionian.model_check.prove_code.values.terms import all_of, any_of, flag, greatest, not_, number
from ionian.model_check.prove_code.views.abstract import real_of
from ionian.proofs.code.raft.fields import ENTRIES
from ionian.proofs.code.raft.incoming_messages import RELEASED
from ionian.proofs.code.raft.invariant import storage_has, write_has_ended
from ionian.proofs.code.raft.loop_invariants import Sending, Starting
from ionian.proofs.code.raft.pre_state import PreState, demand_distinct_names
from ionian.proofs.code.raft.refinement import Refinement, describe
from ionian.proofs.code.raft.world import World, as_log, entry, term_at
from ionian.proofs.code.trusted_clauses import demand_trusted_clauses
from ionian.spec import raft

_HAS_HARD_STATE = Claim(
    "A Ready brings the term and the vote to the storage.",
    "a write ends with the hard state on disk",
)
_HAS_LOG = Claim("A Ready brings the log to the storage.", "a write ends with the log on disk")
_APPLIES = Claim("A Ready hands out the committed entries that follow the last ones.")
_PARTS = {
    "soft_state": SoftState, "hard_state": HardState, "snapshot": Snapshot, "entries": Entries,
    "messages": list, "messages_after_write": list, "committed": Entries, "read_states": list,
    "members": Members,
}  # fmt: skip


def ready(w: World, refinement: Refinement, frame: type[Sending] = Sending) -> None:
    """The caller takes a Ready, and writes it in the order of requirement 1 of its contract.

    The claims about a Ready are about its result: after the caller has applied it to a real
    `MemoryStorage`, that storage must equal the spec's disk. So it does not matter how the node
    decides what to write.
    """
    now.run.assume(w.is_idle)
    if now.run.is_symbolic:
        now.path.frame = frame(refinement)
    work = result(w.real.ready, quietly=False)
    refinement.pre_state.read()
    now.run.observe(work)
    claim_declared(work, Ready)
    _demand_plain_parts(work)
    refinement.pre_state.check_shapes()
    refinement.approach()
    refinement.check_output()
    waiting = _any_waiting_messages(w)
    w.spec.take("begin_write", w.me)
    _hands_over_the_outboxes(w, refinement, work)
    _hands_out_committed_entries(w, refinement, work)
    _tells_the_role(w, work)
    refinement.check_members(work)
    now.run.claim("After `ready`, a write is in flight.", not_(w.is_idle))

    # Calls of the node come between these steps. They commute: each side reads and writes only its
    # own variables, and `write_goes_on` shows that the invariant holds in between.
    disk = replace(w, spec=w.spec.copy())
    _write(disk, refinement, work)
    disk.spec.take("finish_write", w.me)
    now.run.claim(_HAS_LOG, write_has_ended(disk))
    for variable, message in waiting.items():
        is_released = disk.spec.contains(RELEASED[variable], message)
        now.run.claim("The end of a write releases the messages that wait.", is_released)


def _demand_plain_parts(work: Ready) -> None:
    """The claims read a Ready at once. A caller may read it later, again, or through its methods.

    These classes never change (`abstract.py`), and their methods have obligations.
    """
    for name, cls in _PARTS.items():
        is_computed = isinstance(getattr(Ready, name, None), property)
        parts = [part for _, part in cases_of(getattr(work, name)) if part is not None]
        if is_computed or any(type_of(part) is not cls for part in parts):
            reason = f"Ready.{name} is not a field of the class {cls.__name__}"
            raise Unanswered(reason, "store exactly that class in the Ready")
        for part in parts if cls is Entries else ():
            demand_shapes(part, ENTRIES)


def _any_waiting_messages(w: World) -> dict[str, object]:
    """One message of each kind. `Refinement` has claimed that the spec made each in the outbox."""
    term = number("waiting.term")
    index = number("waiting.index")
    other = number("waiting.other")
    record: Any = raft
    found = {
        "vote_requests": record.RequestVote(term, w.me, index, other),
        "vote_replies": record.VoteReply(term, w.me, other, True),
        "append_replies": record.AppendReply(term, w.me, True, index),
    }
    for variable, message in found.items():
        now.run.define(w.spec.contains(variable, message))
    return found


def _hands_over_the_outboxes(w: World, refinement: Refinement, work: Ready) -> None:
    """Claim that each outbox goes to its own field of the Ready.

    The messages were checked when they entered a box. Swapping the boxes here would send votes
    before the write.
    """
    node = w.node
    old = refinement.early, refinement.late, refinement.answers
    handed = work.messages, work.messages_after_write, work.read_states
    new = node.outbox, node.outbox_after_write, node.read_states
    refuse_substitutes(old, handed)
    is_right = all(a is b for a, b in zip(old, handed, strict=True))
    now.run.claim("A Ready has the node's outboxes, each in its own place.", is_right)
    now.run.claim("After a Ready, the outboxes are new and empty.", all_of(*map(is_empty, new)))
    refinement.lists.leave_to_the_caller(work, *old)


def _tells_the_role(w: World, work: Ready) -> None:
    present = w.node.role, w.node.leader
    is_true = if_present(work.soft_state, lambda told: same((told.role, told.leader), present))
    now.run.claim("A Ready's soft state has the node's role and leader.", is_true)


def _hands_out_committed_entries(w: World, refinement: Refinement, work: Ready) -> None:
    """Claim that the state machine gets each committed entry once and in order, or a snapshot."""
    snapshot = resolve(work.snapshot)
    committed = resolve(work.committed)
    if snapshot is not None:
        now.run.claim("A snapshot never replaces a later state.", w.applied <= snapshot.last_index)
        w.applied = snapshot.last_index
        is_whole = snapshot.state == w.snapshots.state_after(w.applied)
        now.run.claim("The state machine gets the state of the snapshot.", is_whole)
    if committed is not None:
        refinement.lists.share(committed.terms, committed.commands)
        run = as_log(committed.first_index, committed.terms, committed.commands)
        is_even = length(committed.terms) == length(committed.commands)
        now.run.claim(
            _APPLIES, all_of(is_even, run.after == w.applied, run.last <= w.mine.ready_commit)
        )
        at: Any = w.mine.ready_log.at
        wanted = replace(
            run, at=lambda i: entry(at(i).term, refinement.for_the_machine(at(i).value))
        )
        now.run.claim(_APPLIES, agree(run, wanted, run.after + 1, run.last))
        w.applied = run.last


def _write(w: World, refinement: Refinement, work: Ready) -> None:
    """Write a Ready to the real storage, and compare that with the spec's disk after each part."""
    storage = real_of(w.storage)
    mine = w.mine

    def write_hard_state() -> None:
        if (hard_state := resolve(work.hard_state)) is not None:
            call(storage.set_hard_state, hard_state)

    join(write_hard_state)
    w.spec.take("write_hard_state", w.me)
    _claim_storage_is_the_disk(w)
    snapshot = resolve(work.snapshot)
    entries = resolve(work.entries)
    if snapshot is not None:
        call(storage.restore, snapshot)
        w.spec.take("write_log", w.me, snapshot.last_index, snapshot.last_index)
        _claim_storage_is_the_disk(w)
    if entries is not None:
        refinement.lists.share(entries.terms, entries.commands)
        _tear(w, refinement.pre_state, entries)
        call(storage.append, entries)
    w.spec.take("write_log", w.me, mine.ready_log.last, mine.snapshot_index)
    _claim_storage_is_the_disk(w)


def _tear(w: World, pre_state: PreState, entries: Entries) -> None:
    """A crash leaves any prefix of the entries, or only the deletion before them."""
    real = copy.copy(real_of(w.storage))
    storage = w.viewer.of(real)
    storage._terms = storage._terms[:]
    storage._commands = storage._commands[:]
    if now.run.is_symbolic:
        now.run.writes.allow(real)
    torn = replace(w, storage=storage, spec=w.spec.copy())
    count = number("entries before the crash", 0, length(entries.terms))
    part = {"terms": entries.terms[:count], "commands": entries.commands[:count]}
    call(real.append, build(Entries, first_index=entries.first_index, **part), quietly=True)
    torn.spec.take("write_log", w.me, entries.first_index - 1 + count, w.mine.snapshot_index)
    _claim_storage_is_the_disk(torn)
    w.viewer.check(Shaped(storage, pre_state.fields.storage, pre_state.templates.storage))


def _storage_is_the_disk(w: World) -> list[tuple[Claim, bool | Fact]]:
    mine = w.mine
    hard_state = same(w.stored_term_and_vote, (mine.disk_term, mine.disk_vote))
    log = [w.restart_index == mine.snapshot_index, *storage_has(w, mine.disk_log)]
    return [(_HAS_HARD_STATE, hard_state), *[(_HAS_LOG, fact) for fact in log]]


def _claim_storage_is_the_disk(w: World) -> None:
    for claim, fact in _storage_is_the_disk(w):
        now.run.claim(claim, fact)


def write_goes_on(w: World, refinement: Refinement) -> None:
    """The write in flight takes any of its steps. Replies to it may arrive before `advance`.

    No code runs. But the spec's disk changes between two calls, and the invariant must survive
    that.
    """
    now.run.assume(not_(w.is_idle))
    step = resolve(one_of("step", "write_hard_state", "write_log", "finish_write"))
    ends = (number("step.last"), number("step.snapshot")) if step == "write_log" else ()
    if step == "finish_write":  # `ready` has shown this for the end of a write
        now.run.assume(write_has_ended(w))
    w.spec.suppose(step, w.me, *ends)


def advance(w: World, refinement: Refinement) -> None:
    """The caller confirms a Ready. By requirement 4 of its contract, the write has ended."""
    refinement.pre_state.confirm_the_write()
    refinement.pre_state.watch_the_leader()
    refinement.call(w.real.advance, may_raise=(TermsExhausted,))


def compact(w: World, refinement: Refinement) -> None:
    """The caller replaces applied entries by a snapshot, as requirement 7 allows."""
    index = number("compacted")
    now.run.assume(all_of(w.is_idle, index >= 1, index <= w.applied))
    if index < w.storage._first:  # the leader's snapshot has come first, so nothing may change
        refinement.call(w.real.snapshot_data, index, BYTES.any("late state"))
        late = w.snapshots.any_data("late data", index)
        call(real_of(w.storage).compact, index, late, may_raise=(StorageError,))
        _claim_storage_is_the_disk(w)
        return
    now.run.assume(w.stored_snapshot_index <= index)
    make = refinement.bare_state if flag("has a bare state") else refinement.snapshot_data
    data = make(index)
    may_refuse = refinement.may_refuse_to_compact(index)
    made = call(real_of(w.storage).compact, index, data, may_raise=(StorageError,))
    if isinstance(made, Refused):
        now.run.claim("The storage accepts the data that the node has made.", may_refuse)
        return
    now.run.claim("`compact` returns the stored snapshot.", same(made, w.storage._snapshot))
    w.spec.take("write_log", w.me, w.mine.ready_log.last, greatest(index, w.kept))
    _claim_storage_is_the_disk(w)


def keep_state(w: World, refinement: Refinement) -> None:
    """The state machine brings applied entries to its own disk, for `applied` at the next start.

    No code runs. To the spec, this is a compaction of which the storage keeps all entries. A state
    machine may write at any time, but the spec can take this step earlier: just after the write of
    the Ready that had the entry. The spec's snapshot never shrinks, and so neither may `applied`.
    """
    now.run.assume(w.is_idle)
    w.kept = number("newly kept", w.kept, w.applied)
    w.spec.take("write_log", w.me, w.mine.ready_log.last, w.restart_index)
    _claim_storage_is_the_disk(w)


def new_storage(pre_state: PreState) -> None:
    """A new storage is the spec's initial disk. `start` continues from there."""
    demand_trusted_clauses("raft")
    demand_distinct_names(MemoryStorage, [*dir(pre_state.reader), "write"])
    w = pre_state.world
    made = pre_state.templates
    w.spec.begin("disk_term", "disk_vote", "disk_log", "snapshot_index")
    storage = w.viewer.of(result(MemoryStorage, quietly=False))
    now.run.observe(real_of(storage))
    w.viewer.check(Shaped(storage, pre_state.fields.storage, made.storage))
    _claim_storage_is_the_disk(replace(w, storage=storage, kept=0))


def _read_the_storage(w: World) -> None:
    """A caller reads more than a node does: the snapshot's state, or the whole log to copy it."""
    storage = real_of(w.storage)
    stored = w.stored
    sentence = "A storage returns what it holds, and nothing else."
    wanted = w.storage._hard_state, w.storage._snapshot, stored.after + 1, stored.last
    readers = storage.hard_state, storage.snapshot, storage.first_index, storage.last_index
    hard_state, snapshot, *indexes = map(call, readers)
    now.run.claim(sentence, same((hard_state, snapshot, *indexes), wanted))
    claim_declared(hard_state, HardState)
    claim_declared(snapshot, Snapshot | None)
    after = number("read after", stored.after, stored.last)
    last = number("read up to", after, stored.last)
    now.run.claim(sentence, same(call(storage.term, after), term_at(w.mine.disk_log, after)))
    run = result(storage.entries, after + 1, last, quietly=False)
    claim_declared(run, Entries)
    demand_shapes(run, ENTRIES)
    found = as_log(run.first_index, run.terms, run.commands)
    ends = found.after, found.last, length(run.commands)
    now.run.claim(sentence, same(ends, (after, last, last - after)))
    now.run.claim(sentence, agree(found, stored, after + 1, last))
    # `Reader` limits an index only from above, but `term(-1)` could read a write in flight.
    early = stored.after - number("too early by", 1)
    term = call(storage.term, early, may_raise=(StorageError,))
    entries = call(storage.entries, early + 1, NUMBER.any("any end"), may_raise=(StorageError,))
    now.run.claim(sentence, isinstance(term, Refused) and isinstance(entries, Refused))
    _claim_storage_is_the_disk(w)


def start(pre_state: PreState, frame: Starting) -> None:
    """A node starts from any storage that is the spec's disk.

    This is the base of the induction, and also covers each crash: the new node must satisfy the
    invariant after the spec's `restart`, which keeps only the disk.
    """
    w = pre_state.world
    mine = pre_state.world.mine
    mine.disk_log = mine.ready_log  # the storage is a view of it
    for _, fact in _storage_is_the_disk(w):
        if not isinstance(fact, Fact):
            now.run.assume(fact)
    if flag("the caller reads the storage"):
        _read_the_storage(w)
        w.viewer.check(Shaped(w.storage, pre_state.fields.storage, pre_state.templates.storage))
        return
    w.spec.use("logs_end_in_reached_terms")
    # The pre-state has a follower or a candidate whose write has ended. But any node may crash.
    for each in pre_state.basis.memory_read_in_a_crash:
        lost = w.spec.universe.any(each.value_type, f"{each.name} before the crash")
        w.spec.write(each.name, (w.me,), lost)
    w.spec.take("restart", w.me)
    w.applied = mine.snapshot_index
    now.run.show(
        "state",
        lambda: f"{w.storage._hard_state}, stored from {w.storage._first}: {w.storage._terms}",
    )
    pre_state.reader.is_starting = True
    if now.run.is_symbolic:
        now.path.frame = frame
    made = pre_state.templates
    given = [made.config, pre_state.reader, made.random]
    given += [] if pre_state.lacks_a_clock else [None, pre_state.clock]
    keywords = {"applied": w.kept} if flag("passes `applied`") else {}
    now.run.assume(any_of(bool(keywords), w.kept == 0))
    node = call(Raft, *given, keywords=keywords, may_raise=(StorageError, ConfigError))
    needs_a_clock = all_of(pre_state.lacks_a_clock, w.time.has_leases)
    if isinstance(node, Refused) and isinstance(node.error, ConfigError):
        sentence = "A node needs a clock only for leases, and accepts each stored `applied`."
        now.run.claim(sentence, any_of(needs_a_clock, w.kept > w.stored.last))
        return
    if isinstance(node, Refused):
        sentence = "A node starts from each storage whose snapshot is available."
        now.run.claim(sentence, pre_state.reader.has_lacked_its_snapshot)
        return
    now.run.claim("A node with leases needs a clock.", not_(needs_a_clock))
    w.node = w.viewer.of(node)
    pre_state.read()
    now.run.show("after", lambda: describe(w))
    now.run.observe(node)
    pre_state.check_shapes()
    boxes = w.node.outbox, w.node.outbox_after_write, w.node.read_states
    now.run.claim("A node starts with empty outboxes.", all_of(*map(is_empty, boxes)))
    now.run.claim("A node starts without a notice of its removal.", w.node.removed_index == 0)
    pre_state.claim_invariant()
    now.run.claim("A node starts where its state machine does.", w.node.commit_index == w.applied)
