"""The statements of the IR, and the definitions of a protocol.

A protocol defines variables, actions, properties and refinement mappings.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field

from ionian.language.ir.expressions import (
    NOWHERE,
    OPTIONAL,
    Binder,
    Const,
    Constant,
    Expr,
    Helper,
    LetIn,
    Node,
    Note,
    Place,
    QuorumDomain,
)
from ionian.language.types import KeyType, MapType, SortType, Type, are_channels


class Statement(Node):
    """Base of all statements."""

    place: Place = field(default=NOWHERE, compare=False, repr=False)
    notes: tuple[Note, ...] = field(default=(), compare=False, repr=False)


class Require(Statement):
    """A guard; `rule` names the safety rule that it enforces, if any."""

    condition: Expr
    rule: str = ""


class Within(Statement):
    """The step leaves the scope unless a condition holds. Only `scope_bounds/` makes this.

    `values` are those of the store that follows; CPython evaluates them even if they do not fit.
    With `of_history`, the step continues instead, and is undefined if it completes.
    """

    values: tuple[Expr, ...]
    condition: Expr
    of_history: bool


class Let(Statement):
    """A local name for a value."""

    name: str
    value: Expr


def below(lets: Sequence[Let], body: Expr) -> Expr:
    """An expression below some local names."""
    for let in reversed(lets):
        body = LetIn(type=body.type, name=let.name, value=let.value, body=body, place=let.place)
    return body


class Store(Statement):
    """Assignment to a variable (`keys` empty) or to one entry of a map variable."""

    variable: str
    keys: tuple[Expr, ...]
    value: Expr


class Insert(Statement):
    """`self.v |= {element}`: add one element to a set variable (or set entry of a map variable)."""

    variable: str
    keys: tuple[Expr, ...]
    element: Expr
    is_further: bool = field(default=False, compare=False, repr=False)
    """Whether CPython evaluates this element before it adds the previous one: `|= {a, b}`."""


class Remove(Statement):
    """`self.v -= {element}`: take one element out."""

    variable: str
    keys: tuple[Expr, ...]
    element: Expr


class ForEach(Statement):
    """The body for every element of the binder; iterations touch different entries."""

    binder: Binder
    body: tuple[Statement, ...]


class If(Statement):
    """Two branches."""

    condition: Expr
    then: tuple[Statement, ...]
    otherwise: tuple[Statement, ...]


class Perform(Statement):
    """A procedure (a helper with effects) applied to arguments."""

    procedure: Procedure
    arguments: tuple[Expr, ...]


@dataclass(frozen=True)
class Procedure:
    """A helper with effects: named, typed parameters and statements."""

    name: str
    parameters: tuple[tuple[str, Type], ...]
    body: tuple[Statement, ...]
    doc: str
    place: Place = field(compare=False)


@dataclass(frozen=True)
class Variable:
    """A state variable; `kind` is persistent, volatile or history."""

    name: str
    type: Type
    kind: str
    doc: str
    place: Place = field(compare=False)
    faults: tuple[str, ...] = ()
    """Of channels: any of loss, duplication and reordering."""

    @property
    def channels(self) -> bool:
        """Whether the variable holds `Channels`."""
        return are_channels(self.type)

    @property
    def keys(self) -> tuple[KeyType, ...]:
        """Key sorts of a map variable, none otherwise."""
        return self.type.keys if isinstance(self.type, MapType) else ()

    @property
    def value_type(self) -> Type:
        """Type of an entry of a map variable, of the variable otherwise."""
        return self.type.value if isinstance(self.type, MapType) else self.type


@dataclass(frozen=True)
class Action:
    """An action: its parameters with their domains (in order), and its statements."""

    name: str
    parameters: tuple[Binder, ...]
    body: tuple[Statement, ...]
    doc: str
    place: Place = field(compare=False)
    caption: str = field(default="", compare=False)
    """How a counterexample describes a step. If empty, it shows the call itself."""


@dataclass(frozen=True)
class Property:
    """A property of a protocol.

    `kind` is invariant, action_property, witness, may_end, constraint or a temporal kind.

    `on_step` tells whether it relates a state and its successor (reads are then primed or not).
    `topic` is not empty for a lemma: an invariant that a proof relies on.
    """

    name: str
    kind: str
    on_step: bool
    body: Expr
    doc: str
    place: Place = field(compare=False)
    topic: str = ""
    parameters: tuple[Binder, ...] = ()
    """A temporal property must hold for each choice of these."""
    premise: Expr | None = None
    """For `@leads_to`: the condition that leads to `body`."""
    uses: tuple[str, ...] = field(default=(), compare=False)
    """For a lemma: other lemmas that the prover tries first."""


TEMPORAL = ("eventually", "leads_to", "infinitely_often", "eventually_always")
"""The kinds of properties of whole behaviours. They are about liveness, and need fairness."""


@dataclass(frozen=True)
class Refinement:
    """A refinement mapping computes each variable of an abstract protocol from the state."""

    name: str
    target: type
    assignments: tuple[tuple[str, Expr], ...]
    doc: str
    place: Place = field(compare=False)


@dataclass(frozen=True)
class Table:
    """The keys that a fixed table or a literal map lists. A scope must have no others."""

    name: str
    """What a message calls it."""
    keys: tuple[Type, ...]
    rows: frozenset[tuple[int, ...]]
    place: Place


@dataclass(frozen=True)
class QuorumKind:
    """A kind of quorum. The one that `is_default` defines the quorums of its sort."""

    cls: type
    sort: SortType
    is_default: bool

    @property
    def name(self) -> str:
        """The name of its class."""
        return self.cls.__name__


type Meeting = tuple[QuorumDomain, ...]
"""Some kinds of quorum. Any quorums, one for each, have a member in common."""


@dataclass(frozen=True)
class ProtocolIR:
    """Everything that the engines know of a protocol."""

    name: str
    doc: str
    sorts: tuple[SortType, ...]
    variables: tuple[Variable, ...]
    init: Action
    actions: tuple[Action, ...]
    properties: tuple[Property, ...]
    refinements: tuple[Refinement, ...]
    rules: tuple[tuple[str, str], ...]
    """Each named rule (in the command line's form) with the name as written."""
    place: Place = field(compare=False)
    constants: tuple[tuple[str, str], ...] = ()
    """The name and the description of each number that the scope sets."""
    named_elements: tuple[Const | Constant, ...] = ()
    """The elements that the spec names by their numbers, as in `Term(3)`.

    Element 0 is left out, because every scope has it.
    """
    lane: tuple[str, SortType] | None = field(default=None, compare=False)
    """The `@column` method, and the sort whose elements are the columns of a counterexample."""
    switches: tuple[tuple[str, str], ...] = field(default=(), compare=False)
    """The name and the description of each switch.

    Only the IR of a class reads them (`declarations/switches.py`).
    """
    counting_facts: tuple[Helper, ...] = field(default=(), compare=False)
    """For a proof: helpers that are true for all configurations and sets."""
    tables: tuple[Table, ...] = field(default=(), compare=False)
    """The tables that have a sort among their keys. Their entries are in the expressions."""
    quorum_kinds: tuple[QuorumKind, ...] = field(default=(), metadata=OPTIONAL)
    meetings: tuple[Meeting, ...] = field(default=(), metadata=OPTIONAL)
    further_columns: tuple[tuple[str, SortType], ...] = field(default=(), compare=False)
    """Like `lane`, for other sorts, whose columns follow those of the nodes."""

    def variable(self, name: str) -> Variable:
        """The variable of that name."""
        return next(v for v in self.variables if v.name == name)

    def action(self, name: str) -> Action:
        """The action of that name."""
        return next(a for a in self.actions if a.name == name)

    def of_kind(self, kind: str) -> tuple[Property, ...]:
        """The properties of one kind, in the order of their definition."""
        return tuple(p for p in self.properties if p.kind == kind)

    @property
    def safety_properties(self) -> tuple[Property, ...]:
        """The invariants and action properties, in the order of their definition."""
        return tuple(p for p in self.properties if p.kind in ("invariant", "action_property"))
