"""Passes an obligation's first doubt from a worker to the display, before its outcome is known.

After that doubt, the prover tries other ways and looks for a counterexample, which may take
minutes. The user can often act on the first one. No verdict depends on this.
"""

from collections.abc import Callable
from multiprocessing import Pipe
from multiprocessing.connection import Connection
from typing import NamedTuple

_MAX_CHARACTERS = 300
"""All workers write to one pipe. The system keeps only short messages in one piece."""


class FirstDoubt(NamedTuple):
    """An obligation's name, and the line and the reason for which it is open so far."""

    call: str
    text: str


type Listener = Callable[[FirstDoubt], None]


class Channel:
    """A pipe from all workers to a listener in this process."""

    def __init__(self, listener: Listener) -> None:
        self._listener = listener
        self._receiver, self.sender = Pipe(duplex=False)

    def poll(self) -> None:
        """Give the listener what has arrived."""
        while self._receiver.poll():
            self._listener(FirstDoubt(*self._receiver.recv()))

    def close(self) -> None:
        """Close both ends."""
        self._receiver.close()
        self.sender.close()


def send(sender: Connection, doubt: FirstDoubt) -> None:
    """In a worker: send a doubt through the `sender` of a channel."""
    is_long = len(doubt.text) > _MAX_CHARACTERS
    sender.send((doubt.call, f"{doubt.text[:_MAX_CHARACTERS]}..." if is_long else doubt.text))
