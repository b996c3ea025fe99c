"""Changes of `impl/paxos` and `impl/multi_paxos`: correct ones, which the checker must let pass,
and bugs, which it must find.

The bugs are those that could hide behind what the checker tolerates: late, lost and repeated
messages. A change replaces methods while a test runs, so it does not depend on the lines of `impl`.
"""

from collections.abc import Callable
from dataclasses import dataclass, replace
from random import Random

import pytest

from ionian.impl import multi_paxos, paxos
from ionian.impl.host import multi_paxos_host, paxos_host
from ionian.impl.multi_paxos import node as multi_paxos_node
from ionian.impl.multi_paxos.leadership import Leadership
from ionian.impl.multi_paxos.reads import QuorumReads
from ionian.impl.paxos import acceptor as paxos_acceptor
from ionian.impl.paxos.machine import Machine

Change = Callable[[pytest.MonkeyPatch], None]


# --- Single-Decree Paxos


def replies_leave_with_the_next_ready(patch: pytest.MonkeyPatch) -> None:
    """An acceptor first confirms its write, and then hands its replies out.

    Meanwhile it may have taken part in higher ballots.
    """
    ready, advance, has_ready = Machine.ready, Machine.advance, Machine.has_ready

    def hold_back(self):
        found = ready(self)
        if not isinstance(self, paxos.Acceptor):
            return found
        held, self.held = getattr(self, "held", []), found.messages
        return replace(found, messages=held)

    patch.setattr(Machine, "ready", hold_back)
    patch.setattr(
        Machine,
        "has_ready",
        lambda self: (
            has_ready(self) or (self._handed_over is None and bool(getattr(self, "held", [])))
        ),
    )
    patch.setattr(Machine, "advance", advance)


def newest_reply_first(patch: pytest.MonkeyPatch) -> None:
    """An acceptor hands out one reply in a Ready, the newest first."""
    ready = Machine.ready

    def one_by_one(self):
        found = ready(self)
        if isinstance(self, paxos.Acceptor) and found.messages:
            self._outbox = found.messages[:-1]
            return replace(found, messages=found.messages[-1:])
        return found

    patch.setattr(Machine, "ready", one_by_one)


def only_the_last_reply_to_a_node(patch: pytest.MonkeyPatch) -> None:
    """Of the replies to one node, only the last one leaves."""
    ready = Machine.ready

    def coalesce(self):
        found = ready(self)
        return (
            replace(found, messages=list({m.receiver: m for m in found.messages}.values()))
            if isinstance(self, paxos.Acceptor)
            else found
        )

    patch.setattr(Machine, "ready", coalesce)


def every_request_twice(patch: pytest.MonkeyPatch) -> None:
    """A proposer sends each request twice."""
    ask = paxos.Proposer._ask

    def repeat(self):
        ask(self)
        ask(self)

    patch.setattr(paxos.Proposer, "_ask", repeat)


def lost_replies(patch: pytest.MonkeyPatch) -> None:
    """Some replies are left out. The proposer asks again."""
    ready, random = Machine.ready, Random("lost replies")

    def forget(self):
        found = ready(self)
        return (
            replace(found, messages=[m for m in found.messages if random.random() > 0.3])
            if isinstance(self, paxos.Acceptor)
            else found
        )

    patch.setattr(Machine, "ready", forget)


def votes_in_two_fields(patch: pytest.MonkeyPatch) -> None:
    """The acceptor's state has the vote's ballot and its value side by side.

    Its public properties stay.
    """

    @dataclass(frozen=True)
    class State:
        max_bal: paxos.Ballot | None = None
        voted_in: paxos.Ballot | None = None
        voted_for: bytes = b""

        @property
        def max_vote(self):
            return None if self.voted_in is None else paxos.Proposal(self.voted_in, self.voted_for)

    def state(max_bal=None, max_vote=None):
        return State(max_bal, *(max_vote or ()))

    for module in (paxos_acceptor, paxos_host):
        patch.setattr(module, "AcceptorState", state)
    patch.setattr(
        paxos_host,
        "_put",
        lambda storage, write: setattr(
            storage, "acceptor" if isinstance(write, State) else "proposer", write
        ),
    )


def higher_ballots_than_needed(patch: pytest.MonkeyPatch) -> None:
    """A proposer leaves out ballots."""
    next_ballot = paxos.proposer.next_ballot

    def skip(proposer, *seen):
        found = next_ballot(proposer, *seen)
        return found._replace(round=found.round + 2)

    patch.setattr(paxos.proposer, "next_ballot", skip)


# --- Multi-Paxos


def late_replies(patch: pytest.MonkeyPatch) -> None:
    """A node first confirms its write, and hands its replies out with the next Ready."""
    ready, has_ready = multi_paxos.Node.ready, multi_paxos.Node.has_ready

    def hold_back(self):
        found = ready(self)
        replies = [m for m in found.messages_after_write if not isinstance(m, multi_paxos.Prepare)]
        others = [m for m in found.messages_after_write if isinstance(m, multi_paxos.Prepare)]
        before, self.held = getattr(self, "held", []), replies
        found.messages_after_write = before + others
        return found

    patch.setattr(multi_paxos.Node, "ready", hold_back)
    patch.setattr(
        multi_paxos.Node,
        "has_ready",
        lambda self: (
            has_ready(self) or (self._handed_over is None and bool(getattr(self, "held", [])))
        ),
    )


def repeated_promises_at_once(patch: pytest.MonkeyPatch) -> None:
    """A promise that is on disk already is repeated without a wait for the next write."""
    prepare = multi_paxos.Node._prepare

    def answer(self, m):
        known = m.ballot == self.max_bal == self._handed_max_bal and self._handed_over is None
        before = len(self._out.messages_after_write)
        prepare(self, m)
        if known:
            self._out.messages += self._out.messages_after_write[before:]
            del self._out.messages_after_write[before:]

    patch.setitem(multi_paxos_node._HANDLERS, multi_paxos.Prepare, answer)


def proposals_made_at_the_event(patch: pytest.MonkeyPatch) -> None:
    """A leader makes its Accepts when a command arrives, and not when the next Ready is
    asked for.
    """
    propose_batch = multi_paxos.Node.propose_batch

    def at_once(self, commands):
        slot = propose_batch(self, commands)
        if self._leadership is not None and self._leadership.may_propose:
            self._leadership.propose(self._out)
        return slot

    patch.setattr(multi_paxos.Node, "propose_batch", at_once)


def last_slots_first(patch: pytest.MonkeyPatch) -> None:
    """A leader sends its Accepts for the highest slots first."""
    propose = Leadership.propose

    def reverse(self, out):
        first = len(out.messages)
        propose(self, out)
        out.messages[first:] = reversed(out.messages[first:])

    patch.setattr(Leadership, "propose", reverse)


def only_the_last_vote_in_a_slot(patch: pytest.MonkeyPatch) -> None:
    """If a node votes twice in a slot before it writes, only the later vote reaches the disk."""
    ready = multi_paxos.Node.ready

    def coalesce(self):
        found = ready(self)
        last = {
            s: i
            for i, run in enumerate(found.votes)
            for s in range(run.first_slot, run.last_slot + 1)
        }
        found.votes = [run for i, run in enumerate(found.votes) if i in last.values()]
        return found

    patch.setattr(multi_paxos.Node, "ready", coalesce)


def proposals_wait_for_the_disk(patch: pytest.MonkeyPatch) -> None:
    """A leader sends its Accepts after it has written its own votes."""
    ready = multi_paxos.Node.ready

    def wait(self):
        found = ready(self)
        accepts = [m for m in found.messages if isinstance(m, multi_paxos.Accept)]
        found.messages = [m for m in found.messages if not isinstance(m, multi_paxos.Accept)]
        found.messages_after_write = accepts + found.messages_after_write
        return found

    patch.setattr(multi_paxos.Node, "ready", wait)


def small_batches_are_applied(patch: pytest.MonkeyPatch) -> None:
    """A Ready has at most two commands to apply."""
    patch.setattr(multi_paxos_node, "_MAX_COMMITTED", 2)


def a_candidate_asks_at_every_tick(patch: pytest.MonkeyPatch) -> None:
    """A candidate does not wait for a timeout before it repeats its requests."""
    tick = multi_paxos.Node.tick

    def ask(self):
        tick(self)
        if self._candidacy is not None:
            self._stand()

    patch.setattr(multi_paxos.Node, "tick", ask)


def only_heartbeats_tell_what_is_chosen(patch: pytest.MonkeyPatch) -> None:
    """A follower ignores the commit index of an Accept."""
    accept = multi_paxos.Node._accept
    patch.setitem(
        multi_paxos_node._HANDLERS,
        multi_paxos.Accept,
        lambda self, m: accept(self, replace(m, commit_index=0)),
    )


# --- Bugs in Single-Decree Paxos


def a_late_vote_is_a_lie(patch: pytest.MonkeyPatch) -> None:
    """An acceptor also votes below its promise, but keeps its state, as if it had voted earlier."""
    handle = paxos.Acceptor._handle

    def lie(self, m):
        if (
            isinstance(m, paxos.Accept)
            and self.state.max_bal is not None
            and m.ballot < self.state.max_bal
        ):
            self._outbox.append(paxos.Accepted(m.ballot, self.config.id, m.sender, m.value))
        else:
            handle(self, m)

    patch.setattr(paxos.Acceptor, "_handle", lie)


def a_late_promise_is_a_lie(patch: pytest.MonkeyPatch) -> None:
    """An acceptor also promises ballots below its promise, but keeps its state.

    It reports its current vote.
    """
    handle = paxos.Acceptor._handle

    def lie(self, m):
        if (
            isinstance(m, paxos.Prepare)
            and self.state.max_bal is not None
            and m.ballot < self.state.max_bal
        ):
            vote = self.state.max_vote
            self._outbox.append(
                paxos.Promise(
                    m.ballot,
                    self.config.id,
                    m.sender,
                    vote if vote and vote.ballot < m.ballot else None,
                )
            )
        else:
            handle(self, m)

    patch.setattr(paxos.Acceptor, "_handle", lie)


def replies_do_not_wait_for_the_disk(patch: pytest.MonkeyPatch) -> None:
    """The acceptor's replies leave when its write begins."""
    begin = paxos_host.PaxosHost.begin_write

    def at_once(self):
        begin(self)
        found = [
            m
            for machine, messages in self.writing
            if machine is self.node.acceptor
            for m in messages
        ]
        self.writing = [
            (machine, [] if machine is self.node.acceptor else messages)
            for machine, messages in self.writing
        ]
        return found

    patch.setattr(paxos_host.PaxosHost, "begin_write", at_once)


def a_value_of_its_own(patch: pytest.MonkeyPatch) -> None:
    """A proposer proposes something that no client has sent."""
    propose = paxos.Proposer.propose
    patch.setattr(paxos.Proposer, "propose", lambda self, value: propose(self, value[:-1] + b"?"))


# --- Bugs in Multi-Paxos


def the_rest_of_a_long_log_is_skipped(patch: pytest.MonkeyPatch) -> None:
    """If more slots are chosen than a Ready has room for, the others are never applied."""
    to_apply = multi_paxos.Node._to_apply

    def skip(self):
        found = to_apply(self)
        self._handed_index = self.commit_index
        return found

    patch.setattr(multi_paxos.Node, "_to_apply", skip)


def commands_are_applied_again(patch: pytest.MonkeyPatch) -> None:
    """Each batch begins with the last command of the one before it."""
    to_apply = multi_paxos.Node._to_apply

    def repeat(self):
        if self._handed_index > 1 and self._log.commit_index > self._handed_index:
            self._handed_index -= 1
        return to_apply(self)

    patch.setattr(multi_paxos.Node, "_to_apply", repeat)


def commands_are_proposed_twice(patch: pytest.MonkeyPatch) -> None:
    """A leader puts a client's command into two slots."""
    take = Leadership.take
    patch.setattr(Leadership, "take", lambda self, commands: take(self, commands + commands[-1:]))


def a_follower_reports_too_much(patch: pytest.MonkeyPatch) -> None:
    """An Accepted reports its own slots as chosen."""
    accept = multi_paxos.Node._accept

    def boast(self, m):
        accept(self, m)
        for reply in self._out.messages_after_write[-1:]:
            if isinstance(reply, multi_paxos.Accepted):
                reply.commit_index = reply.last_slot

    patch.setitem(multi_paxos_node._HANDLERS, multi_paxos.Accept, boast)


def a_follower_accepts_too_much(patch: pytest.MonkeyPatch) -> None:
    """An Accepted covers a slot for which nothing was proposed."""
    accept = multi_paxos.Node._accept

    def extend(self, m):
        accept(self, m)
        for reply in self._out.messages_after_write[-1:]:
            if isinstance(reply, multi_paxos.Accepted):
                reply.last_slot += 1

    patch.setitem(multi_paxos_node._HANDLERS, multi_paxos.Accept, extend)


def only_the_first_votes_are_written(patch: pytest.MonkeyPatch) -> None:
    """The storage forgets all votes of a Ready but the first ones."""
    write = multi_paxos.MemoryStorage.write
    patch.setattr(
        multi_paxos_host.MemoryStorage,
        "write",
        lambda self, ready: write(self, replace(ready, votes=ready.votes[:1])),
    )


def a_former_leader_answers_reads(patch: pytest.MonkeyPatch) -> None:
    """A node that takes itself for the leader answers a read at once."""
    read = multi_paxos.Node.read

    def answer(self, context):
        if self._leadership is None:
            read(self, context)
        else:
            self._out.read_states.append(multi_paxos.ReadState(context, self.commit_index))

    patch.setattr(multi_paxos.Node, "read", answer)


def a_read_misses_votes(patch: pytest.MonkeyPatch) -> None:
    """A node answers a read with the slots that it knows to be chosen, and not with those in which
    it has voted.
    """

    def answer(self, m):
        self._out.messages.append(
            multi_paxos.VotedUpTo(self.config.id, m.sender, m.context, self.commit_index)
        )

    patch.setitem(multi_paxos_node._HANDLERS, multi_paxos.WhatWasVoted, answer)


def replies_count_for_any_read(patch: pytest.MonkeyPatch) -> None:
    """A reply also counts for a read that was not asked."""
    answered = QuorumReads.answered

    def mix_up(self, m, out):
        for context in list(self._pending)[:1]:
            answered(self, replace(m, context=context), out)

    patch.setattr(QuorumReads, "answered", mix_up)


CORRECT_PAXOS: tuple[Change, ...] = (
    replies_leave_with_the_next_ready,
    newest_reply_first,
    only_the_last_reply_to_a_node,
    every_request_twice,
    lost_replies,
    votes_in_two_fields,
    higher_ballots_than_needed,
)
CORRECT_MULTI_PAXOS: tuple[Change, ...] = (
    late_replies,
    repeated_promises_at_once,
    proposals_made_at_the_event,
    last_slots_first,
    only_the_last_vote_in_a_slot,
    proposals_wait_for_the_disk,
    small_batches_are_applied,
    a_candidate_asks_at_every_tick,
    only_heartbeats_tell_what_is_chosen,
)
WRONG_PAXOS: dict[Change, str] = {
    a_late_vote_is_a_lie: (
        r"accepted a value in ballot \(\d, n\d\), but had promised a higher ballot"
    ),
    a_late_promise_is_a_lie: "had already promised that ballot or a higher one",
    replies_do_not_wait_for_the_disk: "sent (Promise|Accepted) before .*; the disk lacked its",
    a_value_of_its_own: "proposed b'.*', which no client has sent",
}
"""Each bug, and the reason that the checker gives."""
WRONG_MULTI_PAXOS: dict[Change, str] = {
    the_rest_of_a_long_log_is_skipped: (
        "applies slot 4,101 after slot 4,096; it must apply slot 4,097 first"
    ),
    commands_are_applied_again: "it must apply each slot once",
    commands_are_proposed_twice: "is committed 2 times, but was sent only 1 time",
    a_follower_reports_too_much: "reports slots up to .* as chosen",
    a_follower_accepts_too_much: (
        r"accepted slot \d+ in ballot .*, but this ballot proposes nothing there"
    ),
    only_the_first_votes_are_written: "max_vote.* is None; the spec requires Proposal",
    a_former_leader_answers_reads: "stale read",
    a_read_misses_votes: "stale read",
    replies_count_for_any_read: "stale read",
}
