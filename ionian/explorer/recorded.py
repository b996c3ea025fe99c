"""The behaviours that begin with steps of a recorded run, and continue with steps of the reader.

A recorded run has no bound on terms, indexes and values, so its steps cannot all be listed. The
reader chooses among the latest messages, and among numbers near those that the nodes hold. The spec
decides on each of these steps, as on any other page.
"""

from collections.abc import Iterator
from dataclasses import is_dataclass
from typing import Any

from ionian.explorer.address import Address
from ionian.explorer.behaviours import Behaviours
from ionian.language import ir
from ionian.language.types import SortType
from ionian.language.values import sort_key
from ionian.model_check.shared.running.trace import Trace
from ionian.report.counterexamples.recording import Recording
from ionian.spec.language import Map, Ordered, Protocol, Seq, Sort, State, Step

LISTED = 15
"""The elements of a sort up to this size are all offered."""
_CHOICES = 24
"""About this many combinations of messages and numbers are tried for each action and node."""


class RecordedBehaviours(Behaviours):
    """The behaviours that branch off from a recording."""

    def __init__(self, recording: Recording) -> None:
        super().__init__(recording.protocol)
        self.recording = recording
        self.end = Address((), recorded=len(recording.trace.steps), at=len(recording.trace.steps))
        self._age: dict[Any, int] = {}
        """For each message, the number of recorded states from its first one on."""
        seen: set[Any] = set()
        for number, state in enumerate(recording.trace.states):
            new = (
                set().union(*(value for _, value in state.items() if isinstance(value, frozenset)))
                - seen
            )
            self._age |= dict.fromkeys(new, len(recording.trace.states) - number)
            seen |= new

    def protocol(self, address: Address) -> Protocol:
        """The spec of the recording."""
        return self.usual

    def beginning(self, address: Address) -> Trace:
        """The recorded steps before those of the reader."""
        return self.recording.trace.until(address.recorded)

    def choices(self, protocol: Protocol, act: ir.Action, state: State) -> list[Step]:
        """The steps of an action with the latest messages and the nearest numbers."""
        only: dict[str, list[Any]] = {}
        for binder in act.parameters:
            match binder.domain:
                case ir.SetDomain(set=ir.Read(variable=variable, keys=())):
                    only[binder.name] = self._latest(state[variable])
                case ir.SortDomain(type=SortType(cls=cls)) if protocol.context.sizes[cls] > LISTED:
                    only[binder.name] = [
                        cls(n)
                        for n in self._numbers(cls, state)
                        if n < protocol.context.sizes[cls] + cls.beyond
                    ]
                case ir.SubsetDomain(sort=SortType(cls=cls)):
                    only[binder.name] = [
                        frozenset(),
                        *(frozenset({cls(n)}) for n in range(protocol.context.sizes[cls])),
                    ]
        each = round(_CHOICES ** (1 / max(1, len(only))))
        return protocol.choices(act, state, {name: values[:each] for name, values in only.items()})

    def _latest(self, messages: frozenset[Any]) -> list[Any]:
        """The latest messages first.

        Those of the reader's own steps are later than all recorded ones.
        """
        return sorted(messages, key=lambda message: (self._age.get(message, 0), sort_key(message)))[
            :_CHOICES
        ]

    def _numbers(self, cls: type, state: State) -> list[int]:
        """Numbers of a sort's elements: the highest in use, the next, then the others in use."""
        used = sorted(
            {0, *(n for _, value in state.items() for n in _in_use(cls, value))}, reverse=True
        )
        return (
            [used[0], used[0] + 1, *used[1:]] if issubclass(cls, Ordered) else [used[0] + 1, *used]
        )


def _in_use(cls: type, value: Any) -> Iterator[int]:
    """The numbers of a sort's elements within a value. Of a log, only the end counts."""
    parts: Any = ()
    if isinstance(value, (Sort, Ordered)) and type(value) is cls:
        yield value.number if isinstance(value, Sort) else int(value)
    elif isinstance(value, Seq):
        parts = (value.index(len(value.entries)), *value.entries[-1:])
    elif isinstance(value, Map):
        parts = (entry for _, entry in value.items())
    elif isinstance(value, frozenset):
        parts = value
    elif is_dataclass(value):
        parts = (getattr(value, name) for name in value.__dataclass_fields__)
    for part in parts:
        yield from _in_use(cls, part)
