"""A client retries its commands, and sessions apply each at most once (dissertation, section 6.3).

This is the protocol of `client/client.py` and `machine/clients.py` in `service/replica/`. It begins
where Raft ends: there is one log, and a member that proposes a request gets it into that log at
most once.

A client cannot tell a lost request from a lost answer, so it sends the command again, in a new
request. Requests may wait anywhere for any time, and overtake each other. A member can therefore
speak only for the request that it got. The client may report NotApplied only if every request of
the command was refused.
"""

from enum import Enum, auto

from ionian.spec.language import (
    Map,
    Option,
    Ordered,
    Protocol,
    Scope,
    Set,
    action,
    in_force,
    invariant,
    record,
    require,
    witness,
)


class Command(Ordered, zero=True):
    """A call of `submit`, numbered from 1."""


class Request(Ordered, zero=True):
    """One attempt to get a command applied, numbered from 1."""


class Session(Ordered, zero=True):
    """A session, numbered from 1 in the order of the log."""


class Stage(Enum):
    """How far a request has come."""

    SENT = auto()
    PROPOSED = auto()
    REFUSED = auto()
    """A member has dropped it, and says so."""
    EXPIRED = auto()
    """It is in the log, but its session could not tell whether it is a duplicate."""
    ANSWERED = auto()
    """It is in the log, and it or an earlier request of its command was applied."""


class Outcome(Enum):
    """What the caller of `submit` learns."""

    APPLIED = auto()
    """A result, CommandFailed or ResultLost."""
    NOT_APPLIED = auto()
    UNKNOWN = auto()


@record
class Ticket:
    """The content of a request."""

    session: Session
    command: Command
    oldest: Command
    """The first command for which the client still waits."""


@record
class Result:
    """A session keeps the result of a command."""

    session: Session
    command: Command


class ClientSessions(Protocol):
    """One client, whose commands overlap, and the sessions in the replicated state."""

    default_scope = Scope(command=2, request=3, session=2)
    leaves_out = "the values of results, and the order of commands"

    # The client
    last_command: Command
    reported: Map[Command, Option[Outcome]]
    last_request: Request
    in_doubt: Set[Request]
    """The requests of which the client has not heard that they had no effect."""
    # The network and the members
    ticket: Map[Request, Option[Ticket]]
    stage: Map[Request, Option[Stage]]
    # The replicated state
    last_session: Session
    oldest: Map[Session, Option[Command]]
    """The first command whose result a session would still have. None if it is evicted."""
    kept: Set[Result]
    # Only for the properties
    applied: Set[Command]
    repeated: Set[Command]

    def init(self) -> None:
        """There is no command and no session."""
        self.last_command = Command(0)
        self.reported = Map({c: None for c in Command})
        self.last_request = Request(0)
        self.in_doubt = Set()
        self.ticket = Map({r: None for r in Request})
        self.stage = Map({r: None for r in Request})
        self.last_session = Session(0)
        self.oldest = Map({s: None for s in Session})
        self.kept = Set()
        self.applied = Set()
        self.repeated = Set()

    def is_pending(self, c: Command) -> bool:
        """Whether the caller still waits for a command."""
        return c > 0 and c <= self.last_command and self.reported[c] is None

    # --- The client

    @action("the caller submits a command")
    def submit(self) -> None:
        """A call begins."""
        self.last_command = self.last_command + 1

    @action("the client sends command {c} in session {s}")
    def send(self, c: Command, s: Session, oldest: Command) -> None:
        """The client sends a request, whatever has become of the earlier ones."""
        require(self.is_pending(c) and s > 0 and s <= self.last_session)
        require(
            self.is_pending(oldest) and not any(self.is_pending(d) for d in Command if d < oldest)
        )
        # Another session would not know that this one has applied the command.
        require(
            all(self.ticket[r].session == s for r in self.in_doubt if self.ticket[r].command == c),
            rule="a command in doubt keeps its session",
        )
        self.last_request = self.last_request + 1
        self.ticket[self.last_request] = Ticket(s, c, oldest)
        self.stage[self.last_request] = Stage.SENT
        self.in_doubt |= {self.last_request}

    @action("the client hears that request {r} had no effect")
    def hear_refusal(self, r: Request) -> None:
        """This ends the doubt about one request, but not about the others of its command."""
        require(r in self.in_doubt)
        require(self.stage[r] == Stage.REFUSED or self.stage[r] == Stage.EXPIRED)
        self.in_doubt -= {r}

    @action("the caller gets the result of request {r}")
    def hear_result(self, r: Request) -> None:
        """A call ends with its result."""
        require(self.stage[r] == Stage.ANSWERED and self.is_pending(self.ticket[r].command))
        self.reported[self.ticket[r].command] = Outcome.APPLIED

    @action("command {c} ends with NotApplied")
    def report_not_applied(self, c: Command) -> None:
        """A call ends, and its caller may safely submit the same value again."""
        require(self.is_pending(c))
        require(
            all(self.ticket[r].command != c for r in self.in_doubt),
            rule="every request was refused",
        )
        self.reported[c] = Outcome.NOT_APPLIED

    @action("command {c} ends with OutcomeUnknown")
    def report_unknown(self, c: Command) -> None:
        """A call ends without a promise. This is always safe."""
        require(self.is_pending(c))
        self.reported[c] = Outcome.UNKNOWN

    # --- A member

    @action("a member proposes request {r}")
    def propose(self, r: Request) -> None:
        """From now on, the request may reach the log, even after the member has crashed."""
        require(self.stage[r] == Stage.SENT)
        self.stage[r] = Stage.PROPOSED

    @action("a member refuses request {r}")
    def refuse(self, r: Request) -> None:
        """The stage decides whether a failure is a refusal, and not the kind of failure."""
        require(r in self.in_doubt)
        require(self.stage[r] == Stage.SENT, rule="refuse only before the proposal")
        self.stage[r] = Stage.REFUSED

    # --- The replicated state

    @action("a session is registered")
    def register(self) -> None:
        """A registration may be repeated. The sessions that nobody hears of stay unused."""
        self.last_session = self.last_session + 1
        self.oldest[self.last_session] = Command(0)

    @action("session {s} is evicted")
    def evict(self, s: Session) -> None:
        """To bound the memory, any session may be forgotten."""
        require(self.oldest[s] is not None)
        self.oldest[s] = None
        self.kept = {k for k in self.kept if k.session != s}

    @action("request {r} is committed")
    def commit(self, r: Request) -> None:
        """The command is applied, unless it is a duplicate or may be one."""
        require(self.stage[r] == Stage.PROPOSED)
        s, c = self.ticket[r].session, self.ticket[r].command
        if self.oldest[s] is None or (
            c < self.oldest[s] and in_force("reject commands before the oldest")
        ):
            self.stage[r] = Stage.EXPIRED
        else:
            self.oldest[s] = max(self.oldest[s], self.ticket[r].oldest)
            self.kept = {k for k in self.kept if k.session != s or k.command >= self.oldest[s]}
            if Result(s, c) not in self.kept or not in_force("answer a duplicate from the session"):
                if c in self.applied:
                    self.repeated |= {c}
                self.applied |= {c}
                self.kept |= {Result(s, c)}
            self.stage[r] = Stage.ANSWERED

    # --- Properties

    @invariant
    def at_most_once(self) -> bool:
        """No command is applied twice."""
        return len(self.repeated) == 0

    @invariant
    def not_applied_means_never(self) -> bool:
        """A command that has ended with NotApplied is not applied, neither then nor later."""
        return all(self.reported[c] != Outcome.NOT_APPLIED for c in self.applied)

    @invariant
    def a_result_means_applied(self) -> bool:
        """An acknowledged command is applied."""
        return all(c in self.applied for c in Command if self.reported[c] == Outcome.APPLIED)

    @witness
    def a_command_survives_its_session(self) -> bool:
        """A request finds its session evicted, and another session applies the command."""
        return any(
            self.stage[r] == Stage.EXPIRED
            and r not in self.in_doubt
            and self.ticket[r].session < self.last_session
            and Result(self.last_session, self.ticket[r].command) in self.kept
            for r in Request
        )

    @witness
    def an_unknown_command_is_applied(self) -> bool:
        """OutcomeUnknown is needed."""
        return any(self.reported[c] == Outcome.UNKNOWN for c in self.applied)
