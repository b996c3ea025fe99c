"""Puts a student's handlers into the classes of `impl/paxos`, in this process and for a while.

The runs and the proof of the code use whatever methods these classes have at that moment. So all of
the core's methods make way for those of `paxos_machines.py`, which call the handlers. No file
changes.
"""

from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager, nullcontext
from types import FunctionType
from typing import Any
from unittest.mock import patch

from ionian.conformance.labs import paxos_given_roles, paxos_machines
from ionian.conformance.labs.solution import Solution
from ionian.conformance.labs.stages import Stage
from ionian.impl import paxos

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
"""For each role: what its machine sets in the student's object."""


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


def _add_fields(machine: Any) -> None:
    machine.added_fields = {n: getattr(machine._student_class(), n) for n in machine._added}


def has_added_fields() -> bool:
    """Whether the installed solution has fields that the skeleton lacks."""
    return any(map(added_fields_of, _FIELDS))


def added_fields_of(role: str) -> tuple[str, ...]:
    """Those of an installed class, such as `Proposer`."""
    return getattr(getattr(paxos, role, None), "_added", ())


@contextmanager
def installed(solution: Solution, stage: Stage) -> Iterator[None]:
    """Ionian's own handlers play the roles of later stages. The caller holds the engines' lock."""
    members = {getattr(paxos, role): _members_for(role, solution, stage) for role in _FIELDS}
    with ExitStack() as stack:
        # The bases lose their methods too, because the proof objects to code that never runs.
        for cls in {base for machine in members for base in machine.__mro__}:
            if cls.__module__.startswith(paxos.__name__):
                stack.enter_context(_methods_replaced(cls, members.get(cls, {})))
        yield


def _members_for(role: str, solution: Solution, stage: Stage) -> dict[str, object]:
    is_students = any(each.owner == role for each in stage.so_far)
    handlers = getattr(solution.module if is_students else paxos_given_roles, role)
    with solution.errors_reported():
        added = sorted(vars(handlers()).keys() - _FIELDS[role])
    properties = {name: _added_field(name) for name in added}
    members: dict[str, object] = {
        "_added": tuple(added),
        "_handlers": type(role, (handlers,), {"__init__": _attach, **properties}),
        "_student_class": handlers,
        "_module": solution.module,  # so the proof examines what its import reads
    }
    for base in reversed(getattr(paxos_machines, role).__mro__):
        members |= _methods_of(base)
    if added:
        members["_add_fields"] = _add_fields
    return members


def _methods_of(cls: type) -> Mapping[str, object]:
    kinds = (FunctionType, property, staticmethod, classmethod)
    methods = {name: member for name, member in vars(cls).items() if isinstance(member, kinds)}
    methods.pop("__annotate_func__", None)  # Python 3.14 computes the annotations with it
    return methods


@contextmanager
def _methods_replaced(cls: type, members: Mapping[str, Any]) -> Iterator[None]:
    shipped = _methods_of(cls)
    for name in shipped:
        delattr(cls, name)
    try:
        with patch.multiple(cls, create=True, **members) if members else nullcontext():
            yield
    finally:
        for name, method in shipped.items():
            setattr(cls, name, method)
