"""What the search needs to know of the Paxos lab: its exchanges, and how to classify steps.

All three nodes are acceptors. The first two propose, in at most three ballots together, and the
third one learns. An exchange starts a ballot, delivers an earlier message again, or restarts a
node.

The kind of a step keeps the comparisons on which the rules of Paxos depend, and drops the numbers.
So "an acceptor votes in a ballot below its promise" is a kind of its own, and its first run is
graded.
"""

from collections import Counter
from collections.abc import Callable, Hashable, Iterator, Sequence
from functools import partial
from itertools import permutations
from typing import Any, NamedTuple, cast

from ionian.conformance.labs import paxos_machines
from ionian.conformance.labs.paxos_roles import late_fields_kept
from ionian.conformance.labs.search.steps import NODES, Local, Model, Run, Situation, Step, compared
from ionian.impl import paxos
from ionian.impl.host.paxos_host import PaxosNode
from ionian.impl.paxos import Accept, Accepted, Ballot, Message, Phase, Prepare, Promise, Proposal

BALLOTS = 3
_PROPOSERS = NODES[:-1]
_LEARNER = NODES[-1]
_VALUES = (b"y", b"", b"x")
"""The clients' values. They are unsorted, so choosing by value differs from choosing by ballot."""
_NO_BALLOT = Ballot(0, 0)


class _Acceptor(NamedTuple):
    promised: Ballot
    vote: Proposal | None
    added_fields: Hashable


class _Proposer(NamedTuple):
    phase: Phase
    ballot: Ballot
    client_value: bytes
    proposed: bytes
    promises: tuple[Promise, ...]
    added_fields: Hashable


class _View(NamedTuple):
    acceptor: _Acceptor
    proposer: _Proposer
    chosen: Proposal | None
    tally: Hashable


class PaxosModel(Model[_View]):
    """The machines of `impl/paxos`, while they have the student's handlers."""

    def new_node(self, n: int, crashed: PaxosNode | None = None) -> PaxosNode:
        """A new node. After a crash, it gets the persistent state of the old one."""
        config = paxos.Config(n, NODES, NODES, NODES)
        node = PaxosNode(
            paxos.Acceptor(config, crashed.acceptor.state if crashed else None),
            paxos.Proposer(config, lambda _: 0, crashed.proposer.state if crashed else None),
            paxos.Learner(config),
        )
        for machine in (node.acceptor, node.proposer, node.learner):
            vars(machine)["_run"] = partial(_run_handler, machine)
        return node

    def handle(self, n: int, node: PaxosNode, event: Any) -> Sequence[Message]:
        """Apply an event, complete its disk writes at once, and return the messages."""
        if event is Local.RESTART:
            new = self.new_node(n, node)
            node.acceptor = new.acceptor
            node.proposer = new.proposer
            node.learner = new.learner
        elif event is Local.TIMEOUT:
            node.tick()
        elif isinstance(event, bytes):
            node.proposer.propose(event)
        else:
            node.step(event)
        sent = []
        for machine in (node.acceptor, node.proposer):
            sent += machine.ready().messages
            machine.advance()
        return sent

    def view_of(self, n: int, node: PaxosNode) -> _View:
        """The fields of all three roles."""
        state = node.acceptor.state
        p = cast("paxos_machines.Proposer", node.proposer)
        learner = cast("paxos_machines.Learner", node.learner)
        ballot = Ballot(p.state.round, n)
        promises = tuple(p._promises.values())
        return _View(
            _Acceptor(state.max_bal or _NO_BALLOT, state.max_vote, self._added(node.acceptor)),
            _Proposer(p.phase, ballot, p._value, p._proposed, promises, self._added(p)),
            node.learner.chosen,
            (repr(learner._votes), self._added(learner)),
        )

    def _added(self, machine: object) -> Hashable:
        """The fingerprints of the fields that the student has added to a role."""
        fields = getattr(machine, "added_fields", {}) | getattr(machine, "late_fields", {})
        return tuple(self.fingerprints.of(fields).values())

    def kind_of(self, before: _View, step: Step[_View]) -> Hashable:
        """The event, how its ballot compares with those of the role, and what the role does."""
        m = step.event
        after = step.after.view
        kind: list[Any] = [m if isinstance(m, Local) else type(m), *map(type, step.sent[:1])]
        if isinstance(m, Prepare | Accept):
            for acceptor in (before.acceptor, after.acceptor):
                kind.append(compared(m.ballot, acceptor.promised))
                kind.append(acceptor.vote and compared(m.ballot, acceptor.vote.ballot))
            promises = [reply for reply in step.sent if isinstance(reply, Promise)]
            kind += [promise.highest_vote == before.acceptor.vote for promise in promises]
        elif isinstance(m, Promise):
            proposer = after.proposer
            votes = [promise.highest_vote for promise in proposer.promises if promise.highest_vote]
            kind += [before.proposer.phase, compared(m.ballot, proposer.ballot)]
            if step.sent:
                kind.append(sum(each.ballot == proposer.ballot for each in proposer.promises))
                kind.append(not votes or max(votes).value == proposer.proposed)
        return (*kind, after.chosen == before.chosen)

    def exchanges(self, run: Run[_View]) -> Iterator[Callable[[Run[_View]], object]]:
        """The ways to continue a run: a new ballot, a delivery, or a restart.

        Any request may arrive at any time, and so may all earlier promises.
        """
        begun = _ballots_begun(run)
        messages = dict.fromkeys(run.messages())
        for n in _PROPOSERS:
            if begun < BALLOTS:
                event = _VALUES[begun] if run[n].proposer.phase is Phase.IDLE else Local.TIMEOUT
                for acceptors in ((), *permutations(NODES, 2)):
                    yield partial(_phase_1, n=n, event=event, acceptors=acceptors)
            promises = [m for m in messages if isinstance(m, Promise) and m.receiver == n]
            yield partial(_repeat, messages=promises)
        for m in messages:
            if isinstance(m, Prepare):
                yield partial(Run.ask, requests=[m], peer=m.receiver)
            elif isinstance(m, Accept):
                yield partial(_phase_2, request=m)
        yield from (partial(Run.take, n=n, event=Local.RESTART) for n in NODES)

    def aspects(self, run: Run[_View]) -> Sequence[Hashable]:
        """The acceptors together, and each proposer. The names of acceptors do not matter."""
        begun = _ballots_begun(run)
        proposals = frozenset((m.ballot, m.value) for m in run.messages() if type(m) is Accept)
        acceptors = frozenset(Counter(run[n].acceptor for n in NODES).items())
        aspects: list[Hashable] = [(begun, acceptors, run[_LEARNER].chosen)]
        for proposer in (run[n].proposer for n in _PROPOSERS):
            votes = tuple(promise.highest_vote for promise in proposer.promises)
            aspects.append((begun, proposals, proposer._replace(promises=()), votes))
        return aspects

    def suspicion(self, run: Run[_View]) -> str:
        """What looks unsafe, or "". It reads the messages, since a crash may erase fields."""
        messages = {*run.messages()}
        proposals = {(m.ballot, m.value) for m in messages if type(m) is Accept}
        if len(dict(proposals)) < len(proposals):
            return "two values in one ballot"
        if chosen := run[_LEARNER].chosen:
            votes = [m for m in messages if type(m) is Accepted and (m.ballot, m.value) == chosen]
            if 2 * len({m.sender for m in votes}) < len(NODES):
                return "a value is learned without a majority"
        return ""

    def situations(self, run: Run[_View]) -> Iterator[Situation]:
        """The first proposer's phase, whether it is outbid, and the votes that it will hear of."""
        n, peer, third = NODES
        proposer = run[n].proposer
        is_outbid = run[peer].acceptor.promised > proposer.ballot
        votes = {run[n].acceptor.vote, run[peer].acceptor.vote} - {None}
        yield Situation((proposer.phase, is_outbid, len(votes)), third)


def _run_handler(machine: object, own: object, handler: Any, *arguments: object) -> None:
    with late_fields_kept(machine, own):
        handler(*arguments)


def _ballots_begun(run: Run[_View]) -> int:
    return sum(step.event is Local.TIMEOUT or type(step.event) is bytes for step in run.steps)


def _phase_1(run: Run[_View], n: int, event: Hashable, acceptors: Sequence[int]) -> None:
    """Start a ballot at node `n`, and let these acceptors answer, in this order."""
    requests = run.take(n, event)
    for acceptor in acceptors:
        run.ask(requests, acceptor)


def _phase_2(run: Run[_View], request: Accept) -> None:
    """Deliver an Accept, and pass the resulting vote on to the learner."""
    _repeat(run, [m for m in run.take(request.receiver, request) if m.receiver == _LEARNER])


def _repeat(run: Run[_View], messages: Sequence[Message]) -> None:
    for m in messages:
        run.take(m.receiver, m)
