"""Puts a student's handlers into the machines of `impl/paxos`, in this process and for a while.

The proof of the code reads the functions that these machines have at that moment. So it covers the
handlers and the adapters here, which the runs execute too. No file changes.

An adapter copies the machine's fields into the student's object, calls a handler, copies them back,
and only then sends. So the order of a handler's statements does not matter to the proof.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from typing import Any
from unittest.mock import patch

from ionian.conformance.labs.solution import Solution
from ionian.conformance.labs.stages import Stage
from ionian.impl import paxos
from ionian.impl.paxos import (
    Accept,
    Accepted,
    AcceptorState,
    Ballot,
    Message,
    Phase,
    Prepare,
    Promise,
    ProposerState,
)

_BASE: Any = paxos.Learner.__base__
"""The base class of all three machines."""
_FIELDS = {
    "Acceptor": {"promised", "accepted", "promises_to_send", "votes_to_send"},
    "Proposer": {
        "config",
        "id",
        "ballot",
        "promises",
        "proposed",
        "prepares_to_send",
        "accepts_to_send",
    },
    "Learner": {"config", "votes", "chosen"},
}
"""What the adapters set in a student's objects."""


def _acceptor_handles(machine: Any, m: Message) -> None:
    vote, me = machine.state.max_vote, machine.config.id
    if isinstance(m, Prepare) and vote is not None and vote.ballot == m.ballot:
        return  # an answer would be harmless, but the spec has none; so this request is lost
    own = machine._handlers(machine)
    own.promised, own.accepted = machine.state.max_bal, vote
    own.promises_to_send, own.votes_to_send = [], []
    machine._run(own, own.on_prepare if isinstance(m, Prepare) else own.on_accept, m)
    machine.state = AcceptorState(own.promised, own.accepted)
    for ballot, highest_vote in own.promises_to_send:
        machine._outbox.append(Promise(ballot, me, m.sender, highest_vote))
    for ballot, value in own.votes_to_send:
        machine._outbox += [Accepted(ballot, me, n, value) for n in machine.config.learners]


def _proposer_of(machine: Any) -> Any:
    own = machine._handlers(machine)
    own.config, own.id = machine.config, machine.config.id
    own.ballot = Ballot(machine.state.round, machine.config.id)
    own.promises = machine._promises
    own.proposed = machine._proposed if machine.phase is Phase.ACCEPTING else None
    own.prepares_to_send, own.accepts_to_send = [], []
    return own


def _update_proposer(machine: Any, own: Any) -> None:
    machine.ballot, machine.state = own.ballot, ProposerState(own.ballot.round)
    machine._promises, machine._accepted = own.promises, set()
    if own.proposed is None:
        machine.phase = Phase.PREPARING
    else:
        machine.phase, machine._proposed = Phase.ACCEPTING, own.proposed
    me, acceptors = machine.config.id, machine.config.acceptors
    for ballot in own.prepares_to_send:
        machine._outbox += [Prepare(ballot, me, a) for a in acceptors]
    for ballot, value in own.accepts_to_send:
        machine._outbox += [Accept(ballot, me, a, value) for a in acceptors]


def _start_ballot(machine: Any) -> None:
    own = _proposer_of(machine)
    machine._run(own, own.start_ballot)
    _update_proposer(machine, own)


def _proposer_handles(machine: Any, m: Message) -> None:
    if isinstance(m, Promise) and machine.phase in (Phase.PREPARING, Phase.ACCEPTING):
        own = _proposer_of(machine)
        machine._run(own, own.on_promise, m, machine._value)
        _update_proposer(machine, own)


def tick(machine: paxos.Proposer) -> None:
    """Each tick begins a new ballot, because the paper's acceptor may ignore a repeated request."""
    if machine.phase is not Phase.IDLE:
        machine._phase_1a()


def _learner_handles(machine: Any, m: Message) -> None:
    own = machine._handlers(machine)
    own.config, own.votes, own.chosen = machine.config, machine._votes, machine.chosen
    machine._run(own, own.on_accepted, m)
    machine._votes, machine.chosen = own.votes, own.chosen


def _run(machine: object, own: object, handler: Any, *arguments: object) -> None:
    """The runs wrap this, to check the types in the student's object."""
    handler(*arguments)


@contextmanager
def late_fields_kept(machine: Any, own: Any) -> Iterator[None]:
    """Outside the proof, the machine also keeps the fields that a handler creates."""
    known = [*vars(own)]
    if not hasattr(machine, "late_fields"):  # its first event; a crash replaces the machine
        machine.late_fields = {}
        if isinstance(machine, paxos.Learner):
            own.votes = getattr(vars(paxos.Learner)["_student_class"](), "votes", own.votes)
    vars(own).update(machine.late_fields)
    yield
    machine.late_fields = {name: value for name, value in vars(own).items() if name not in known}


def _attach(own: Any, machine: object) -> None:
    own._ionian_machine = machine


def _added_field(name: str) -> property:
    """The machine keeps the fields that a student has added, so the proof infers their shapes."""

    def read(own: Any) -> object:
        return own._ionian_machine.added_fields[name]

    def write(own: Any, value: object) -> None:
        own._ionian_machine.added_fields[name] = value

    return property(read, write)


def _init_with_added_fields(machine: Any, *arguments: object) -> None:
    machine._shipped_init(*arguments)
    machine.added_fields = {n: getattr(machine._student_class(), n) for n in machine._added}


def has_added_fields() -> bool:
    """Whether the installed solution has fields that the skeleton lacks."""
    return hasattr(_BASE, "_added")


def added_fields_of(role: str) -> tuple[str, ...]:
    """Those of an installed class, such as `Proposer`."""
    return getattr(getattr(paxos, role, None), "_added", ())


_ADAPTERS: dict[str, dict[str, object]] = {
    "Acceptor": {"_handle": _acceptor_handles},
    "Proposer": {"_handle": _proposer_handles, "_phase_1a": _start_ballot},
    "Learner": {"_handle": _learner_handles},
}


@contextmanager
def installed(solution: Solution, stage: Stage) -> Iterator[None]:
    """Ionian's own code plays the roles of later stages. The caller holds the engines' lock."""
    changes: dict[type, dict[str, Any]] = {paxos.Proposer: {}}
    for role in (each.owner for each in stage.so_far):
        cls, student_class = getattr(paxos, role), getattr(solution.module, role)
        with solution.errors_reported():
            added = sorted(vars(student_class()).keys() - _FIELDS[role])
        properties = {name: _added_field(name) for name in added}
        changes[cls] = {
            **dict.fromkeys(_private_methods(cls)),  # no path would reach the shipped handlers
            **_ADAPTERS[role],
            "_run": _run,
            "_added": tuple(added),
            "_handlers": type(role, (student_class,), {"__init__": _attach, **properties}),
            "_student_class": student_class,
            "_module": solution.module,  # so the proof examines what its import reads
        }
        if added:
            constructors = {"__init__": _init_with_added_fields, "_shipped_init": _BASE.__init__}
            changes[_BASE] = {**constructors, "_added": ()}
    changes[paxos.Proposer]["tick"] = tick
    with ExitStack() as patches:
        for cls, members in changes.items():
            patches.enter_context(patch.multiple(cls, create=True, **members))
        yield


def _private_methods(cls: type) -> list[str]:
    names = [name for name, member in vars(cls).items() if callable(member)]
    return [name for name in names if name.startswith("_") and not name.endswith("__")]
