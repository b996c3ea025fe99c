"""The events that a node reports to a tracer. They are enough to check a trace against the spec.

The node calls the tracer with the event, itself and a detail, at the moment described below. The
tracer may read the node's state, but must not change it. A change within a call, such as a new role
or a commit, is visible in the state at the end of the call. Sent messages are in the Ready. Without
a tracer, an event costs one comparison with None.
"""

from collections.abc import Callable
from enum import Enum
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from ionian.impl.raft.state import State


class Event(Enum):
    """An event at a node."""

    START = "start"
    """The node has started from its storage, for the first time or after a crash. No detail."""
    RECEIVE = "receive"
    """A well-formed message from a member has arrived, and has had no effect yet.

    The detail is the message.
    """
    DONE = "done"
    """The node has fully handled a tick, a message, a proposal or a finished write,
    or has appended an entry of its own. No detail.
    """
    READY = "ready"
    """The node has returned a Ready.

    The caller is now writing and sending. The detail is the Ready.
    """
    PERSISTED = "persisted"
    """The contents of the Ready are on stable storage (`advance`).

    This has had no effect yet. No detail.
    """


type Tracer = Callable[[Event, State, object], None]
