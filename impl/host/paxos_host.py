"""A host that runs all roles of Single-Decree Paxos.

The numbered requirements are those of the caller's contract in `impl/paxos/__init__.py`.
"""

from collections.abc import Callable
from dataclasses import dataclass

from ionian.impl.host import events
from ionian.impl.host.disk import Disk, MemoryDisk
from ionian.impl.host.host import CommandLog, Host, StateMachine
from ionian.impl.paxos import (
    Accept,
    Accepted,
    Acceptor,
    AcceptorState,
    Config,
    Learner,
    Message,
    MessageError,
    Phase,
    Prepare,
    Proposer,
    ProposerState,
    UsageError,
)
from ionian.impl.paxos.machine import Ready

type Write = AcceptorState | ProposerState


@dataclass(slots=True)
class PaxosStorage:
    """The persisted state of a node that is acceptor and proposer."""

    acceptor: AcceptorState
    proposer: ProposerState


@dataclass(slots=True)
class PaxosNode:
    """The three state machines of a node."""

    acceptor: Acceptor
    proposer: Proposer
    learner: Learner

    def step(self, message: Message) -> None:
        """Requirement 5: give the message to each state machine that accepts its kind."""
        if isinstance(message, Accepted):
            self.learner.step(message)
        if isinstance(message, Prepare | Accept):
            self.acceptor.step(message)
        else:
            self.proposer.step(message)

    def tick(self) -> None:
        """Only the proposer has timers."""
        self.proposer.tick()

    def has_ready(self) -> bool:
        """Whether a state machine has any work."""
        return self.acceptor.has_ready() or self.proposer.has_ready()

    @property
    def chosen(self) -> bytes | None:
        """The chosen value; None until the node knows it."""
        known = self.learner.chosen or self.proposer.chosen
        return known.value if known else None


class PaxosHost(Host):
    """The Paxos roles of a node, its disk, and an object that gets the chosen command.

    Single-Decree Paxos chooses one command. To replicate an object, all clients propose a
    compare-and-set of its initial value. The chosen one succeeds and all others fail, on every
    host. So a host that knows the chosen command applies it. Then it applies its own clients'
    commands, which change nothing more.
    """

    config: Config
    node: PaxosNode | None
    disk: Disk[PaxosStorage, Write]
    writing: list[tuple[Acceptor | Proposer, list[Message]]] | None
    _refusals = (MessageError, UsageError)

    def __init__(
        self,
        config: Config,
        random: Callable[[int], int],
        machine: Callable[[], StateMachine] = CommandLog,
        *,
        disk: Disk[PaxosStorage, Write] | None = None,
        observer: events.Observer | None = None,
        on_failure: events.FailureObserver | None = None,
    ) -> None:
        if disk is None:
            disk = MemoryDisk(PaxosStorage(AcceptorState(), ProposerState()), _put, lambda s: [s])
        super().__init__(config, random, machine, disk, observer, on_failure)

    def _make_node(self) -> PaxosNode:
        """Requirement 3: create the state machines from their persisted state."""
        storage = self.disk.storage
        return PaxosNode(
            Acceptor(self.config, storage.acceptor),
            Proposer(self.config, self._for_node(self._random), storage.proposer),
            Learner(self.config),
        )

    def _begin(self) -> None:
        super()._begin()
        self._proposed: list[bytes] = []
        self._decided = False

    def has_work(self) -> bool:
        """Whether `begin_write` would have anything to do. False during a write."""
        return self.writing is None and super().has_work()

    def receive(self, message: Message) -> None:
        """A message arrives."""
        super().receive(message)
        self._answer()

    def propose(self, command: bytes) -> None:
        """A client's command arrives.

        If the proposer is busy with another one, the client waits until it is known which command
        is chosen.
        """
        node: PaxosNode = self._up()
        if node.chosen is None and node.proposer.phase is Phase.IDLE:
            self._call_node(node.proposer.propose, command)
        self._proposed.append(command)  # only now, because a refused command must not be applied
        self._answer()

    def read(self, context: bytes) -> None:
        """A client's read arrives. It is answered once the node knows the chosen command."""
        self._up()
        self._reads.append(context)
        self._answer()

    def begin_write(self) -> list[Message]:
        """Queue the changed states.

        No message may leave before they are written (requirement 1).
        """
        node: PaxosNode = self._up()
        self.writing = self.writing or []
        try:
            for machine in (node.acceptor, node.proposer):
                if machine.has_ready():
                    ready: Ready[AcceptorState] | Ready[ProposerState] = machine.ready()
                    if ready.state is not None:
                        self.disk.write(ready.state)
                    self.writing.append((machine, ready.messages))
        except BaseException:
            # The node has handed these writes out, and would never ask for them again.
            self._fail()
            raise
        return []

    def finish_write(self) -> list[Message]:
        """End the write, and confirm each Ready (requirement 2).

        Returns the messages that waited.
        """
        done: list[tuple[Acceptor | Proposer, list[Message]]] = self._written()
        try:
            for machine, _ in done:
                machine.advance()
        except BaseException:
            self._fail()
            raise
        return [message for _, messages in done for message in messages]

    def _answer(self) -> None:
        """Answer the waiting clients, if the node knows the chosen command."""
        if (chosen := self._up().chosen) is None:
            return
        commands = self._proposed if self._decided else [chosen, *self._proposed]
        try:
            for command in commands:
                self.completed.append((command, self.machine.apply(command)))
        except BaseException:
            self._fail()  # or the next event would apply the first commands again
            raise
        self._decided = True
        self.answered += self._reads
        self._proposed, self._reads = [], []


def _put(storage: PaxosStorage, write: Write) -> None:
    if isinstance(write, AcceptorState):
        storage.acceptor = write
    else:
        storage.proposer = write
