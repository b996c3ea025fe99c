"""Events of a Raft run that do not pass through a host. Only the checker receives them."""

from dataclasses import dataclass

from ionian.conformance.oracles.describe import describe_message
from ionian.impl.host import events
from ionian.impl.raft import RaftError
from ionian.impl.raft.messages import Message


@dataclass(slots=True)
class Refusal(events.Event):
    """A node has refused a call."""

    request: events.Event
    error: RaftError

    def __str__(self) -> str:
        return f"n{self.host} refuses a call with {type(self.error).__name__}"


@dataclass(slots=True)
class NoSnapshot(events.Event):
    """The storage cannot provide its snapshot for the next Ready."""

    def __str__(self) -> str:
        return f"the storage of n{self.host} cannot provide its snapshot for a moment"


@dataclass(slots=True)
class StateOnDisk(events.Event):
    """From now on, the host's state machine survives each crash."""

    def __str__(self) -> str:
        return f"n{self.host} keeps its state machine on a disk"


@dataclass(slots=True)
class StateSaved(events.Event):
    """The host has written its state machine to a disk. A crash loses what it applies later."""

    def __str__(self) -> str:
        return f"n{self.host} saves its state machine"


@dataclass(slots=True)
class Offer(events.Event):
    """The run has sent a message for a leader. Raft allows it, but the code did not choose it."""

    messages: list[Message]
    """Empty if the message could not be made."""

    def __str__(self) -> str:
        if not self.messages:
            return f"the run cannot build a message for n{self.host}"
        (message,) = self.messages
        sent = describe_message(message, short=True)
        return f"the run sends n{message.receiver} {sent}, as Raft allows"
