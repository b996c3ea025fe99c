"""The machines that call a student's Paxos handlers. They have the interface of `impl/paxos`.

They share no method and no private field with that core, so a refactor of it cannot change a grade.
Their fields have the names of `proofs/code/paxos/abstract.py`, which outlast any refactor.

A machine copies its fields into a new object of the student's class, calls a handler, copies them
back, and only then sends. So the order of a handler's statements does not matter to the proof.

`paxos_roles.py` copies these methods into the core's classes, where `super()` would not work.
"""

from collections.abc import Callable
from typing import Any

from ionian.impl.paxos import (
    Accept,
    Accepted,
    AcceptorState,
    Ballot,
    Config,
    Message,
    Nack,
    Phase,
    Prepare,
    Promise,
    Proposal,
    ProposerState,
    Ready,
    UsageError,
)
from ionian.impl.paxos.messages import check


class _Role:
    """What all three machines share."""

    _handlers: Callable[[object], Any]
    """Makes an object of the student's class for a machine. `paxos_roles.py` supplies it."""
    _handle: Callable[..., None]

    def _listen(self, config: Config, senders: tuple[int, ...], takes: tuple[type, ...]) -> None:
        self.config = config
        self._senders = frozenset(senders)
        self._takes = takes
        self._add_fields()

    def _add_fields(self) -> None:
        """`paxos_roles.py` replaces this if the student's class has fields of its own."""

    def step(self, message: Message) -> None:
        """Handle a message of a member."""
        check(message, self._takes, self.config.id)
        if message.sender in self._senders:
            self._handle(message)

    def _run(self, own: object, handler: Any, *arguments: object) -> None:
        """The runs wrap this, to check the types in the student's object."""
        handler(*arguments)


class _WritingRole(_Role):
    """A machine whose messages wait until its state is written."""

    _outbox: list[Message]
    _handed_over: Ready[Any] | None

    def _start_from(self, state: Any) -> None:
        self.state = state
        self._persisted = state
        self._outbox = []
        self._handed_over = None

    def has_ready(self) -> bool:
        """Whether there is something to write or to send."""
        return self._handed_over is None and bool(self._outbox or self.state != self._persisted)

    def ready(self) -> Ready[Any]:
        """The state to write, and the messages to send afterwards."""
        if self._handed_over is not None:
            raise UsageError("ready: call advance() first")
        changed_state = self.state if self.state != self._persisted else None
        self._handed_over = Ready(changed_state, self._outbox)
        self._outbox = []
        return self._handed_over

    def advance(self) -> None:
        """The last Ready is done."""
        if self._handed_over is None:
            raise UsageError("advance: call ready() first")
        if self._handed_over.state is not None:
            self._persisted = self._handed_over.state
        self._handed_over = None


class Acceptor(_WritingRole):
    """Calls `on_prepare` and `on_accept`."""

    def __init__(self, config: Config, state: AcceptorState | None = None) -> None:
        self._listen(config, config.proposers, (Prepare, Accept))
        self._start_from(state or AcceptorState())

    def _handle(self, m: Message) -> None:
        vote = self.state.max_vote
        if isinstance(m, Prepare) and vote is not None and vote.ballot == m.ballot:
            return  # an answer would be harmless, but the spec has none; so this request is lost
        own = self._handlers(self)
        own.promised = self.state.max_bal
        own.accepted = vote
        own.promises_to_send = []
        own.votes_to_send = []
        self._run(own, own.on_prepare if isinstance(m, Prepare) else own.on_accept, m)
        self.state = AcceptorState(own.promised, own.accepted)
        me = self.config.id
        for ballot, highest_vote in own.promises_to_send:
            self._outbox.append(Promise(ballot, me, m.sender, highest_vote))
        for ballot, value in own.votes_to_send:
            self._outbox += [Accepted(ballot, me, n, value) for n in self.config.learners]


class Proposer(_WritingRole):
    """Calls `start_ballot` and `on_promise`. It leaves the counting of votes to the learner."""

    ballot: Ballot | None
    _promises: dict[int, Promise]
    _accepted: set[int]

    def __init__(
        self, config: Config, random: Callable[[int], int], state: ProposerState | None = None
    ) -> None:
        self._listen(config, config.acceptors, (Promise, Accepted, Nack))
        self._start_from(state or ProposerState())
        self.phase = Phase.IDLE
        self.ballot = None
        self.chosen = None
        self._value = b""
        self._proposed = b""
        self._promises = {}
        self._accepted = set()

    def propose(self, value: bytes) -> None:
        """Take a client's value, and begin a ballot."""
        if self.phase is not Phase.IDLE:
            raise UsageError("propose: this proposer has a value already")
        self._value = value
        self._start_ballot()

    def tick(self) -> None:
        """Begin a new ballot, because the paper's acceptor may ignore a repeated request."""
        if self.phase is not Phase.IDLE:
            self._start_ballot()

    def _start_ballot(self) -> None:
        own = self._to_student()
        self._run(own, own.start_ballot)
        self._from_student(own)

    def _handle(self, m: Message) -> None:
        if isinstance(m, Promise) and self.phase in (Phase.PREPARING, Phase.ACCEPTING):
            own = self._to_student()
            self._run(own, own.on_promise, m, self._value)
            self._from_student(own)

    def _to_student(self) -> Any:
        own = self._handlers(self)
        own.config = self.config
        own.id = self.config.id
        own.ballot = Ballot(self.state.round, self.config.id)
        own.promises = self._promises
        own.proposed = self._proposed if self.phase is Phase.ACCEPTING else None
        own.prepares_to_send = []
        own.accepts_to_send = []
        return own

    def _from_student(self, own: Any) -> None:
        self.ballot = own.ballot
        self.state = ProposerState(own.ballot.round)
        self._promises = own.promises
        self._accepted = set()  # the proof may start a call with counted votes
        if own.proposed is None:
            self.phase = Phase.PREPARING
        else:
            self.phase = Phase.ACCEPTING
            self._proposed = own.proposed
        me = self.config.id
        for ballot in own.prepares_to_send:
            self._outbox += [Prepare(ballot, me, a) for a in self.config.acceptors]
        for ballot, value in own.accepts_to_send:
            self._outbox += [Accept(ballot, me, a, value) for a in self.config.acceptors]


class Learner(_Role):
    """Calls `on_accepted`."""

    chosen: Proposal | None
    _votes: dict[Ballot, tuple[bytes, set[int]]]

    def __init__(self, config: Config) -> None:
        self._listen(config, config.acceptors, (Accepted,))
        self.chosen = None
        self._votes = {}

    def _handle(self, m: Message) -> None:
        own = self._handlers(self)
        own.config = self.config
        own.votes = self._votes
        own.chosen = self.chosen
        self._run(own, own.on_accepted, m)
        self._votes = own.votes
        self.chosen = own.chosen
