"""The columns beside those of the nodes, such as one for the leader of each ballot.

A spec declares them with a `@column` method for a further sort. Its state need not have a leader:
in Paxos, a ballot represents its leader, and messages have no receiver. So the types decide:

- A step is a leader's if its first argument is that leader, and it changes no node.
- A message belongs to the leader in its field of that sort. If a node sends it, it gets an arrow.
- If a spec has no messages, a node's step gets an arrow to the leader among its arguments.
"""

from collections.abc import Iterable
from dataclasses import dataclass, fields, is_dataclass
from typing import Any

from ionian.language import ir
from ionian.language.types import BOOL, EnumType, SetType, SortType
from ionian.language.values import elements, show, sort_key
from ionian.spec.language import Ordered, Protocol, State, Step

_MAX_IDLE = 9
"""In a larger sort, such as the ballots of a recorded run, only those in use get a column."""


@dataclass(frozen=True)
class Leader:
    """An element with its sort, because elements of different ordered sorts can be equal."""

    sort: type
    element: Any

    @property
    def name(self) -> str:
        """The title of its column, such as `b0` for ballot 0."""
        is_number = isinstance(self.element, Ordered)
        return self.sort.__name__[0].lower() * is_number + show(self.element)

    @property
    def role(self) -> str:
        """What its name means."""
        sort = self.sort.__name__.lower()
        is_number = isinstance(self.element, Ordered)
        return f"leader of {sort} {show(self.element)}" if is_number else sort


class Leaders:
    """The leaders of a protocol, and the steps and messages that belong to each."""

    def __init__(self, protocol: Protocol) -> None:
        self._protocol, spec = protocol, protocol.ir
        self.methods = {sort.cls: method for method, sort in spec.further_columns}
        self._messages = [v.name for v in spec.variables if holds_messages(v)]
        self._node_sort = spec.lane[1] if spec.lane else None
        self._of_nodes = {v.name for v in spec.variables if self._node_sort in v.keys}

    def with_columns(self, steps: Iterable[Step]) -> list[Leader]:
        """The leaders that a table of these steps shows, in their order."""
        found: list[Leader] = []
        named = {self.of(value) for step in steps for _, value in step.arguments}
        for sort in self.methods:
            size = self._protocol.context.sizes[sort]
            in_use = (leader.element for leader in named if leader and leader.sort is sort)
            shown = elements(sort, size) if size <= _MAX_IDLE else sorted(in_use, key=sort_key)
            found += (Leader(sort, element) for element in shown)
        return found

    def of(self, value: Any) -> Leader | None:
        """The leader that a value is, or that a message belongs to.

        A refusal may name two ballots. Then the field `ballot` counts, or else the first one.
        """
        if type(value) in self.methods:
            return Leader(type(value), value)
        name = self.field_of(value)
        return self.of(getattr(value, name)) if name else None

    def field_of(self, message: Any) -> str:
        """The field of a message that names its leader. Empty if none does."""
        names = [field.name for field in fields(message)] if is_dataclass(message) else []
        sorts = {name: type(getattr(message, name)) for name in names}
        found = [name for name in names if sorts[name] in self.methods]
        return min(found, key=lambda name: name != sorts[name].__name__.lower(), default="")

    def acting(self, step: Step) -> Leader | None:
        """The leader that takes a step; None if the step is not a leader's."""
        first = step.arguments[0][1] if step.arguments else None
        if type(first) not in self.methods:
            return None
        act = self._protocol.ir.action(step.action)
        has_node = any(binder.type == self._node_sort for binder in act.parameters)
        return None if has_node and ir.written(act) & self._of_nodes else self.of(first)

    def addressed(self, step: Step, before: State, after: State) -> Leader | None:
        """The leader whose message a step sends; None if there is none."""
        if not self.methods:
            return None
        sent = [
            message
            for name in self._messages
            for message in sorted(after[name] - before[name], key=sort_key)
        ]
        named = sent if self._messages else [value for _, value in step.arguments]
        return next(filter(None, map(self.of, named)), None)


def holds_messages(variable: ir.Variable) -> bool:
    """Whether a variable is a set of records, like the messages in a network."""
    return (
        isinstance(variable.type, SetType)
        and not isinstance(variable.type.of, SortType | EnumType)
        and variable.type.of != BOOL
    )
