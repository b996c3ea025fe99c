"""Takes the steps of the spec for what a node of Paxos or Multi-Paxos sends and stores.

**What is checked.** *Every message that a node sends is one that the spec has sent by then*, and
the acceptor's state on disk is that of the spec. Nothing else: a node may send a message late, more
than once, together with others or never, since the network could have delayed, repeated or lost it.
It may also know less than the spec: knowledge only allows steps, and never forces one.

**The steps for an event.** The new messages and the new state on disk say which steps the node
took. An acceptor's ballots only rise, so their order is known: by ballots, and within a ballot by
phases. A reply may leave after the acceptor has written a higher ballot. Then its step is taken
where the acceptor could take it last: before its first step in a higher ballot. The steps after it
are taken again, and must have the same effects. Only a node's promise to itself may change, if no
message has shown it: the checker has inferred that one in case a proposal needs it.

**Why this misses no bug.** What remains is a behaviour of the spec in which each message was sent,
and in which each acceptor is in the state that its disk holds. All that others can see of a node is
its messages, and after a crash its disk. So what the spec rules out has not happened:

- *a promise or vote that leaves before it is on disk*: its step changes the spec's acceptor, and
  the disk differs.
- *a late reply that is false*: an acceptor votes below its promise, say, and claims that it voted
  earlier. The promise would have had to report this vote. It did not, so the step cannot be taken
  earlier. If there is no promise in between, the vote does no harm.
- *a message that is never sent*: if it is needed, clients get no answers, and the run is reported
  as stuck.
- *a made-up command*: the spec lets a leader propose any value. So the checker also demands that a
  client has sent the command.
"""

from abc import abstractmethod
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable
from functools import partial
from itertools import compress, islice
from typing import Any, NamedTuple

from ionian.conformance.oracles.checker import (
    Cells,
    RefinementChecker,
    Sent,
    Unreadable,
    WrongEvent,
    changed_cells,
    different_cells,
    key_of,
)
from ionian.conformance.oracles.describe import describe_ballot
from ionian.conformance.oracles.invariant_sampling import FAILED
from ionian.conformance.oracles.search import StepSearch
from ionian.conformance.oracles.violation import (
    NO_MESSAGE,
    NOT_SENT,
    Difference,
    EarlyMessage,
    Unwritten,
    wrong_message,
)
from ionian.conformance.paxos.interleaving import VariantSteps, proposes
from ionian.conformance.paxos.mapped_steps import MappedSteps
from ionian.conformance.paxos.translation import Translation
from ionian.folders import path_of
from ionian.impl.host import events
from ionian.language.values.context import activate
from ionian.model_check.shared.given_steps.run import Run
from ionian.model_check.traces.reasons import Reason
from ionian.spec.abstract.voting import Acceptor, Ballot
from ionian.spec.language import Step as TakenStep
from ionian.spec.paxos import Prepare

type Step = tuple[Ballot, str, Any]
"""A ballot, an action, and the message that a proposer sends or an acceptor answers."""
PREPARE, PROMISE, PROPOSE, VOTE = "phase_1a", "phase_1b", "phase_2a", "phase_2b"
OUR_PACKAGES = ("builtins", "conformance", "language", "model_check", "spec")
"""A node holds no objects from these packages."""


class _Reported(NamedTuple):
    """A variable on an acceptor's disk, and the replies that report it."""

    variable: str
    kinds: tuple[str, ...]
    lacks: Unwritten
    words: str


_REPORTED = (
    _Reported("max_vote", ("Accepted",), Unwritten.VOTE, "its vote in"),
    _Reported("bound_until", ("LeaseGrant",), Unwritten.LEASE_VOTE, "its lease vote for"),
    _Reported("bound_to", ("LeaseGrant",), Unwritten.LEASE_VOTE, "its lease vote for"),
    _Reported(
        "max_bal", ("Promise", "Accepted", "LeaseGrant"), Unwritten.PROMISE, "its promise of"
    ),
    _Reported("max_vote", ("Promise",), Unwritten.VOTE, "a vote that it reports to"),
)


class PaxosChecker(RefinementChecker):
    """What the checkers of Single-Decree Paxos and Multi-Paxos share.

    Args:
        run: the run of the spec.
        translation: maps the implementation's values to those of the spec.
        contract: the class that lists what is read of a node.
        accept: the class of the spec's Accept.
    """

    def __init__(self, run: Run, translation: Translation, contract: type, accept: type) -> None:
        super().__init__(StepSearch(run), translation.legend)
        self.translation, self.contract, self.accept = translation, contract, accept
        self.arrived: Counter[bytes] = Counter()
        """How often each command has arrived at a node, from a client or from another node."""
        self.voters: dict[Any, set[Acceptor]] = {}
        """The acceptors that voted for each Accept."""
        self.mapped: MappedSteps | None = None
        """The mapping of a variant, if there is one."""
        self.false_clauses: set[str] = set()
        self._sent_promises: dict[Acceptor, set[Ballot]] = defaultdict(set)

    def __call__(self, event: events.Event) -> None:
        """Check the state after an event."""
        activate(self.run.protocol.context)  # another cluster may have run since the last event
        self.events += 1
        try:
            if self.events == 1 and (separate := self.translation.separate_quorums()):
                raise WrongEvent(
                    f"{separate} are quorums without a common member, so two values could be chosen"
                )
            if self.mapped is not None:
                self.mapped.observe(event)
            self.count_commands(event)
            if isinstance(event, events.Propose):
                self.arrived[event.command] += 1
            elif isinstance(event, events.ProposeBatch):
                self.arrived.update(event.commands)
            else:
                self.check(event)
            if self.mapped is not None and (clause := self.mapped.false_clause(event.host)):
                self.false_clauses.add(FAILED + clause)
        except WrongEvent as wrong:
            found = self.describe_violation(event, [], [], str(wrong))
            found.reason = Reason(str(wrong), wrong.rule) if wrong.rule else None
            found.variable, found.output = wrong.variable, wrong.output
            raise found from None
        except AttributeError as error:
            if path_of(type(error.obj).__module__).partition("/")[0] in OUR_PACKAGES:
                raise
            raise Unreadable(error, self.contract) from error

    def count_commands(self, event: events.Event) -> None:
        """Follow the commands in any event, if nodes forward them. May raise WrongEvent."""

    @abstractmethod
    def check(self, event: events.Event) -> None:
        """Check the state after an event that is not a client's command. May raise WrongEvent."""

    @abstractmethod
    def choose(self, m: Any) -> None:
        """A quorum has voted for a proposal."""

    # --- Steps

    def follow(self, event: events.Event, a: Acceptor, sent: Sent, stored: Cells) -> None:
        """Take the steps for new messages and a new state on disk.

        RefinementViolation if the spec does not allow them.

        Args:
            event: the event.
            a: the node. It is outside the scope if the node only proposes.
            sent: the messages that left with the event.
            stored: the acceptor's state on disk, as far as it can have changed.
        """
        run = self.run
        for variable, m in sent:
            if variable == "promises":
                self._sent_promises[m.acceptor].add(m.ballot)
        missing = dict.fromkeys(
            (variable, m) for variable, m in sent if m not in run.peek(variable)
        )
        changed = {
            cell: value for cell, value in stored.items() if run.peek(cell[0], *cell[1]) != value
        }
        own = None
        if self.mapped is not None:
            own = VariantSteps(self.mapped, self.search, event, a, bool(changed))
        if not missing and not changed and not (own and own.has_any):
            return
        steps = [*map(self._step_for, missing), *self._steps_to(a, changed)]
        steps += self._reported_votes(a, missing)
        ordered = [
            step
            for step in sorted(dict.fromkeys(steps), key=lambda step: step[:2])
            if not (self._is_late(a, step) and self._take_earlier(a, step))
        ]
        mark = run.mark()

        def differ() -> list[Difference]:
            return self._differences(mark, missing, stored, own)

        inferred = [partial(self._take, event, a, step) for step in ordered]
        if own is None:
            for take in inferred:
                take()
        else:
            own.take_among(inferred, lambda: not differ())
        self._note_messages(event, mark)
        differences = differ()
        early = _early_reply(event, differences)
        if differences:
            found = self.describe_violation(event, self.undo(mark), differences, str(early or ""))
            wrong = wrong_message(f"n{event.host}", differences)
            found.changes = changed_cells(run, stored)
            found.reason = Reason(wrong, "") if wrong else None
            found.unwritten = early.lacks if early else None
            found.output = early.message if early else None
            if self.mapped is not None:
                self.mapped.blame(found, getattr(event, "messages", ()))
            raise found
        self.search.refusals.clear()

    def _differences(
        self, mark: int, sent: Sent, stored: Cells, own: VariantSteps | None
    ) -> list[Difference]:
        """Between the node and the spec. No shipped variable of another cell may have changed."""
        run, variables = self.run, own.variables if own else ()
        others = [
            c for c in run.touched(mark) if c[1] and c not in stored and c[0] not in variables
        ]
        found = different_cells(run, stored)
        found += [
            Difference(name, key_of(keys), run.peek(name, *keys), "the old value")
            for name, keys in sorted(others, key=repr)
        ]
        for variable, m in [*sent, *(own.records if own else ())]:
            if m not in run.peek(variable):
                found += self._unknown_message(variable, m)
        return found + (own.unexplained() if own else [])

    def _note_messages(self, event: events.Event, mark: int) -> None:
        """Check the proposals and count the votes since a mark, whichever steps have made them."""
        for variable, _, m in self.run.added(mark):
            if variable == "accepteds":
                self._count(m.acceptor, self.accept(m.ballot, *_slot(m), m.value))
            elif variable == "accepts":
                self._check_command(event, m)

    def _check_command(self, event: events.Event, m: Any) -> None:
        command = self.translation.command(m.value)
        if command and not self.arrived[command]:
            raise WrongEvent(f"n{event.host} proposed {command!r}, which no client has sent")

    def _step_for(self, sent: tuple[str, Any]) -> Step:
        """The step that sends a message."""
        variable, m = sent
        match variable:
            case "prepares":
                return m.ballot, PREPARE, m
            case "promises":
                return m.ballot, PROMISE, Prepare(m.ballot)
            case "accepts":
                return m.ballot, PROPOSE, m
            case _:
                return m.ballot, VOTE, self.accept(m.ballot, *_slot(m), m.value)

    def _steps_to(self, a: Acceptor, changed: Cells) -> Iterable[Step]:
        """The steps that lead to a state on disk.

        A node may write its own ballot or vote before it asks the others, or crash before it does.
        """
        run, voted = self.run, set[Ballot]()
        vote: Any
        for (variable, keys), vote in changed.items():
            if variable == "max_vote" and vote is not None:
                m = self.accept(vote.ballot, *keys[1:], vote.value)
                voted.add(m.ballot)
                if self.translation.is_own(a, m.ballot) and m not in run.peek("accepts"):
                    yield m.ballot, PROPOSE, m
                yield m.ballot, VOTE, m
        ballot: Any = changed.get(("max_bal", (a,)))
        if ballot is not None:
            own = self.translation.is_own(a, ballot)
            if own and Prepare(ballot) not in run.peek("prepares"):
                yield ballot, PREPARE, Prepare(ballot)
            if own or ballot not in voted:
                yield ballot, PROMISE, Prepare(ballot)

    def _reported_votes(self, a: Acceptor, sent: Sent) -> Iterable[Step]:
        """The steps for new votes that promises report.

        The disk does not show such a vote if the same write replaces it by a later one.
        """
        for variable, m in sent:
            vote = m.highest_vote if variable == "promises" else None
            if vote is None:
                continue
            promised = self.run.peek("max_bal", a)
            keys = (a, *_slot(m))
            if promised is None or promised <= vote.ballot:
                if vote != self.run.peek("max_vote", *keys):
                    yield from self._steps_to(a, {("max_vote", keys): vote})
                continue
            # The promise is late, and the reply to the vote may be later still.
            accept = self.accept(vote.ballot, *_slot(m), vote.value)
            if a not in self.voters.get(accept, ()) and accept in self.run.peek("accepts"):
                yield vote.ballot, VOTE, accept

    def _take(self, event: events.Event, a: Acceptor, step: Step) -> None:
        """Take a step if the spec allows it."""
        _, action, m = step
        if action == PREPARE:
            self.search.take(action, m.ballot)
        elif action == PROPOSE:
            self._check_command(event, m)
            if self.mapped is None or not proposes(self.mapped, self.search, event.host, a, m):
                arguments = m.ballot, *_slot(m), m.value
                self.search.take_any(action, [(*arguments, q) for q in self.translation.promising])
        else:
            self.search.take(action, a, m)

    def _count(self, a: Acceptor, m: Any) -> None:
        """Count a vote."""
        voters = self.voters.setdefault(m, set())
        voters.add(a)
        if any(quorum <= voters for quorum in self.translation.quorums):
            self.choose(m)

    # --- Late replies

    def _is_late(self, a: Acceptor, step: Step) -> bool:
        """Whether a step is an acceptor's in a ballot that it has left behind."""
        if step[1] in (PREPARE, PROPOSE):
            return False
        promised = self.run.peek("max_bal", a)
        return promised is not None and (
            (step[1] == VOTE and step[0] < promised) or (step[1] == PROMISE and step[0] <= promised)
        )

    def _take_earlier(self, a: Acceptor, step: Step) -> bool:
        """Take an acceptor's step before its first one in a higher ballot.

        False, and the run as before, if that changes any other effect.
        """
        run, (_, action, m) = self.run, step
        cells: list[tuple[Any, ...]] = [("max_bal", a)]
        cells += [("max_vote", a, *_slot(m))] if action == VOTE else []
        is_taken = self._insert(
            lambda: run.take(action, a, m), lambda other: _is_reply_after(other, a, step), cells
        )
        if is_taken and action == VOTE:
            self._count(a, m)
        return is_taken

    def _insert(
        self, take: Callable[[], bool], is_later: Callable[[TakenStep], bool], cells: list[Any]
    ) -> bool:
        """Take a step before the first later one, if the cells and all messages stay the same."""
        run = self.run
        start = next(compress(run.marks(), map(is_later, run.steps)), None)
        if start is None:
            return False
        end = [run.peek(*cell) for cell in cells]
        known = [(name, m) for name, _, m in run.added(start) if not self._is_inferred(name, m)]
        later = self.undo(start)
        is_same = take() and run.take_all(later) and end == [run.peek(*cell) for cell in cells]
        if is_same and all(m in run.peek(name) for name, m in known):
            return True
        run.back(start)
        run.take_all(later)
        return False

    def _is_inferred(self, variable: str, m: Any) -> bool:
        """Whether this is a promise in a node's own ballot, which the node has not sent."""
        is_own = variable == "promises" and self.translation.is_own(m.acceptor, m.ballot)
        return is_own and m.ballot not in self._sent_promises[m.acceptor]

    # --- Violations

    def _unknown_message(self, variable: str, m: Any) -> Iterable[Difference]:
        """A message that the spec has not sent, and the one that it has sent instead."""
        yield Difference(variable, "", NO_MESSAGE, m)
        same = [name for name in ("acceptor", "ballot", "slot") if hasattr(m, name)]
        instead = (
            other
            for other in self.run.peek(variable)
            if all(getattr(other, name) == getattr(m, name) for name in same)
        )
        yield from (Difference(variable, "", other, NOT_SENT) for other in islice(instead, 1))


def _slot(m: Any) -> tuple[Any, ...]:
    """The slot of a message of Multi-Paxos; nothing for Single-Decree Paxos."""
    return (m.slot,) if hasattr(m, "slot") else ()


def _early_reply(event: events.Event, differences: Iterable[Difference]) -> EarlyMessage | None:
    """A reply that leaves before its write, if the disk differs from what the replies report."""
    if not isinstance(event, events.BeginWrite):
        return None
    differing = {each.variable for each in differences}
    for variable, kinds, lacks, words in _REPORTED:
        replies = [m for m in event.messages if type(m).__name__ in kinds]
        if variable in differing and replies:
            m = max(replies, key=lambda reply: reply.ballot)
            return EarlyMessage(m, lacks, f"{words} {describe_ballot(m.ballot)}")
    return None


def _is_reply_after(other: TakenStep, a: Acceptor, step: Step) -> bool:
    """Whether a step is one of the same acceptor, in a higher ballot or a later phase."""
    if other.action not in (PROMISE, VOTE) or other.arguments[0][1] != a:
        return False
    return (other.arguments[1][1].ballot, other.action) > step[:2]
