"""Loop invariants: what an unbounded loop may change, and what holds between its iterations."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from ionian.impl.raft import Role
from ionian.model_check.symbolic.code.loops import Frame
from ionian.model_check.symbolic.values.choices import cases_of, is_none
from ionian.model_check.symbolic.values.lists import is_open
from ionian.model_check.symbolic.values.run import now
from ionian.model_check.symbolic.values.signals import Undecided
from ionian.model_check.symbolic.values.terms import implies, number
from ionian.proofs.code.raft import fields
from ionian.proofs.code.raft.invariant import (
    INVARIANT,
    OF_FOLLOWERS,
    cached_run_is_the_tail,
    waiting_reads_need_later_rounds,
)
from ionian.proofs.code.raft.leases.steps import TakingBatches
from ionian.proofs.code.raft.pre_state import any_cache
from ionian.proofs.code.raft.refinement import Refinement


class Answering(Frame):
    """A loop may fill the log's cache, and send messages that change no variable of the spec.

    It may also change the fields that no table lists, such as a new counter.
    """

    def __init__(self, refinement: Refinement) -> None:
        self.refinement = refinement
        self.w = refinement.w

    def while_loop(self) -> Frame:
        """A `while` may take reads out, if there are any."""
        return _TakingReads(self.refinement) if is_open(self.w.node.reads) else self

    def for_last_round(self, names: Mapping[str, object]) -> Frame | None:
        """A `while` with the lease at hand takes its committed batches."""
        held = {id(case) for value in names.values() for _, case in cases_of(value)}
        if not any(id(lease) in held for lease in self.w.leases):
            return None
        return TakingBatches(self.refinement.pre_state.shaped()["lease."], self.w.time)

    def check(self) -> None:
        """The spec has all output so far, and the cache is right."""
        refinement = self.refinement
        if refinement.forwards():  # `propose` counts them, and would miss those of other iterations
            raise Undecided("forwarding commands before or within a loop has no model")
        refinement.pre_state.check_shapes()
        refinement.approach()
        sent_round = self.w.mine.sent_round
        refinement.check_output()
        self.check_rounds(sent_round)
        INVARIANT.claim(self.w, only=[cached_run_is_the_tail])
        refinement.lists.check()

    def check_rounds(self, before: int) -> None:
        """No new round of reads was sent."""
        now.run.claim("Only `ready` sends entries in a loop.", self.w.mine.sent_round == before)

    def forget(self, is_while: bool) -> Callable[[object, str], bool]:
        """The cache may have been filled, and so may the outboxes."""
        log, refinement = self.w.node.log, self.refinement
        was_empty = is_none(log._run)
        log._run = any_cache(log)
        now.run.define(implies(is_none(log._run), was_empty))
        refinement.lists.share_the_tail()
        boxes: list[Any] = [refinement.early, refinement.late, refinement.answers]
        for name, box in zip(("outbox", "outbox_after_write", "read_states"), boxes, strict=True):
            box.forget(name)
        free = {(id(log), "_run"), *[(id(box), "") for box in boxes]}
        for prefix, shaped in refinement.pre_state.shaped().items():
            listed = shaped.table if shaped.table is fields.PROGRESS else ()
            names = [name for name in listed if self.frees(name, is_while)]
            free |= refinement.pre_state.objects.forget(shaped, prefix, names)
        return lambda thing, name: (id(thing), name) in free

    def frees(self, name: str, is_while: bool) -> bool:
        """Whether an iteration may change this field of a Progress."""
        return name not in fields.KEPT_WHILE_ANSWERING and (is_while or name != "inflight")


class _TakingReads(Answering):
    def check(self) -> None:
        super().check()
        INVARIANT.claim(self.w, only=[waiting_reads_need_later_rounds])

    def forget(self, is_while: bool) -> Callable[[object, str], bool]:
        may_change, pre_state = super().forget(is_while), self.refinement.pre_state
        free = pre_state.objects.forget(pre_state.shaped()[""], "", ["reads"])
        INVARIANT.assume(self.w, only=[waiting_reads_need_later_rounds])
        return lambda thing, name: may_change(thing, name) or (id(thing), name) in free


class Sending(Answering):
    """A loop in `ready` may also send to followers, and note that in their Progress."""

    def while_loop(self) -> Frame:
        """It sends batch after batch."""
        return self

    def takes_one_round_of(self, values: object) -> bool:
        """One follower at a time, or the paths of all followers would multiply."""
        return values is self.w.node.followers and len(self.w.node.followers) > 0

    def check_rounds(self, before: int) -> None:
        """The leader's view of its followers is right, and it has sent only rounds it has begun."""
        w = self.w
        INVARIANT.claim(w, only=OF_FOLLOWERS)
        is_begun = implies(w.has_role(Role.LEADER), w.mine.sent_round <= w.node.read_round)
        now.run.claim("A leader sends only rounds that it has begun.", is_begun)

    def forget(self, is_while: bool) -> Callable[[object, str], bool]:
        """Any number of messages may have been sent."""
        w, may_change = self.w, super().forget(is_while)
        w.mine.sent_round = number("round sent in a loop", w.mine.sent_round)
        now.run.assume(implies(w.has_role(Role.LEADER), w.mine.sent_round <= w.node.read_round))
        INVARIANT.assume(w, only=OF_FOLLOWERS)
        return may_change

    def frees(self, name: str, is_while: bool) -> bool:
        """An iteration may change all fields of a Progress but those that `fields.py` keeps."""
        return name not in (fields.KEPT_WHILE_STREAMING if is_while else fields.KEPT_WHILE_SENDING)
