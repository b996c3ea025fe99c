"""The abstract machines: all that the other files of this proof know of a machine's fields.

These names stay when the code changes, and `view.py` relates them to the real ones. `impl/paxos`
explains their meaning, and `fields.py` has their shapes.

The marks limit the view. Callers read a `Public` field, so the real machine must show the same
value. A `Stored` one may move, but not be computed. No clause reads an `Unread` one.
"""

from collections.abc import Callable
from pathlib import Path
from typing import Any, get_args

from ionian.impl import paxos as real
from ionian.impl.paxos import (
    AcceptorState,
    Ballot,
    Config,
    Message,
    Phase,
    Promise,
    Proposal,
    ProposerState,
    Ready,
)
from ionian.model_check.prove_code.views.abstract import (
    Abstract,
    Abstraction,
    Public,
    Stored,
    Unread,
)
from ionian.model_check.prove_code.views.inner_names import InnerNames
from ionian.model_check.prove_code.views.matching import load_view
from ionian.model_check.prove_code.views.placement import View

VIEW = Path(__file__).with_name("view.py")


class Receiver(Abstract):
    """What all roles share."""

    config: Unread[Config]
    ignored_messages: Unread[int]
    _senders: Unread[frozenset[int]]
    _takes: Unread[tuple[type, ...]]


class Machine(Receiver):
    """What an acceptor and a proposer share."""

    _persisted: AcceptorState | ProposerState
    _outbox: Stored[list[Message]]
    _handed_over: Ready[Any] | None


class Acceptor(Machine):
    """An acceptor."""

    state: Public[AcceptorState]


class Proposer(Machine):
    """A proposer."""

    state: Public[ProposerState]
    phase: Phase
    ballot: Ballot | None
    chosen: Public[Proposal | None]
    _random: Unread[Callable[[int], int]]
    _value: bytes
    _proposed: bytes
    _promises: dict[int, Promise]
    _accepted: set[int]
    _highest_seen: Unread[Ballot | None]
    _refusals: Unread[int]
    _wait: Unread[int]


class Learner(Receiver):
    """A learner. Its dict has any number of keys, so no view could go through it."""

    chosen: Public[Proposal | None]
    _votes: Stored[dict[Ballot, tuple[bytes, set[int]]]]


def _config() -> Config:
    return Config(1, (1,), (1,), (1,))


def paxos_view() -> View:
    """`view.py`, for the classes as they are now."""
    classes = [
        Abstraction(real.Acceptor, Acceptor, lambda: real.Acceptor(_config())),
        Abstraction(real.Proposer, Proposer, lambda: real.Proposer(_config(), lambda _: 0)),
        Abstraction(real.Learner, Learner, lambda: real.Learner(_config())),
    ]
    inner = InnerNames(VIEW, "ionian.impl.paxos")
    values = (Ready, AcceptorState, ProposerState, Ballot, Proposal, *get_args(Message))
    return load_view(VIEW, inner, classes, values)
