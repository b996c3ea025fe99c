"""A behaviour of a protocol that grows step by step.

The caller gives each step; nothing is enumerated.

CPython runs the spec's own methods over values that change in place (`run_values.py`). So the cost
of a step depends on what it changes, not on the size of the state.
"""

from collections.abc import Container, Iterable, Mapping
from dataclasses import dataclass
from functools import lru_cache
from operator import is_
from typing import Any

from ionian.language import ir
from ionian.language.scope_bounds.running import UNDEFINED
from ionian.language.types import EnumType, SortType
from ionian.language.values import SparseMap, elements, quorums
from ionian.language.values.context import activate, active
from ionian.model_check.shared.explaining.refusal import Refusal, invalid_argument, refusal
from ionian.model_check.shared.given_steps.lookups import with_lookups
from ionian.model_check.shared.given_steps.run_values import (
    ADDED,
    FOUND,
    WHOLE,
    Cells,
    Change,
    Entries,
    Members,
    SparseCells,
    changed_in_place,
    frozen,
    live,
    undo,
)
from ionian.model_check.shared.running.evaluation import guarded
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.spec.language import Map, NotEnabled, Protocol, State, Step

_STEP_ENDS: Change = ("", None, None)
_LARGE_SET = 200
_REMEMBERED = 32
"""The start of a run is kept for this many protocols. It costs as much as dozens of steps."""


class Run:
    """A behaviour that is built step by step: the current state, and the steps that led to it.

    Arguments and values are those of the spec language. Ordered sorts are never enumerated, so
    scopes may be huge.

    Without `state`, the run begins in the protocol's only initial state. Raises ValueError if there
    are several.
    """

    def __init__(self, protocol: Protocol, state: State | None = None) -> None:
        self.protocol = protocol
        if state is None:
            state = _only_initial_state(protocol)
        self._journal: list[Change] = []
        self._taken: list[tuple[str, tuple[Any, ...]]] = []
        self.line = 0
        """The line of a trace that the next steps explain. The caller sets it."""
        self.lines: list[int] = []
        """That line for each step taken."""
        self._state: State | None = None
        in_place = changed_in_place(type(protocol))  # type: ignore[arg-type]  # classes are hashable
        self._frame: Any = object.__new__(with_lookups(type(protocol), in_place))  # type: ignore[arg-type]  # as above
        self._held: dict[str, Any] = self._frame.__dict__
        note = self._journal.append
        for name, value in state.items():
            if isinstance(value, SparseMap):
                self._held[name] = SparseCells(name, note, value)
            elif isinstance(value, Map):
                self._held[name] = Cells(name, note, value.items())
            else:
                self._held[name] = Members(name, note, value) if name in in_place else live(value)
        self._parameters = _parameters_of(protocol)
        activate(protocol.context)
        self._domains = _domains_of(protocol)

    def take(self, action: str, *arguments: Any) -> bool:
        """Take one step. Returns False, and keeps the state, if the step is not enabled.

        Raises TypeError if an argument has the wrong type, and SpecError if the step evaluates an
        undefined expression.
        """
        if (
            not self._fits(action, arguments)
            and invalid_argument(self.protocol, self.state, self._step(action, arguments))
            is not None
        ):
            return False
        mark, before = len(self._journal), self._held.copy()
        context = self.protocol.context
        activate(context)
        context.exceeded = False
        try:
            getattr(self._frame, action)(*arguments)
            is_plain = not context.exceeded
        except NotEnabled:
            self._give_up(mark, before)
            return False
        except UNDEFINED:
            is_plain = False
        if not is_plain:
            self._give_up(mark, before)
            return self._take_whole(self._step(action, arguments))
        self._finish(action, arguments, before)
        return True

    def take_all(self, steps: Iterable[Step]) -> bool:
        """Take steps up to the first that is not enabled. Returns whether all were taken."""
        return all(
            self.take(step.action, *(value for _, value in step.arguments)) for step in steps
        )

    def _take_whole(self, step: Step) -> bool:
        """Take a step from a copy of the whole state.

        This reproduces an error of the spec with its location, and checks values beyond the scope.
        """
        if invalid_argument(self.protocol, self.state, step) is not None:
            return False
        with guarded(self.protocol, step, self.state):
            after = self.protocol.attempt(self.state, step)
        if after is not None:
            before = self._held.copy()
            self._held.update(after.items())
            self._finish(step.action, tuple(value for _, value in step.arguments), before)
        return after is not None

    def _fits(self, action: str, arguments: tuple[Any, ...]) -> bool:
        """Whether all arguments are certainly in their parameters' domains."""
        domains = self._domains.get(action)
        if domains is None or len(domains) != len(arguments):
            return False
        for (cls, size, domain), value in zip(domains, arguments):  # noqa: B905  # as many, see above
            if type(value) is not cls and cls is not object:
                return False
            if size:
                if not 0 <= (value if isinstance(value, int) else value.number) < size:
                    return False
            elif domain is not None and value not in domain:
                return False
        return True

    def _give_up(self, mark: int, before: dict[str, Any]) -> None:
        """Return to the state before an incomplete step."""
        self._held.update(before)
        self._undo(mark)

    def _finish(self, action: str, arguments: tuple[Any, ...], before: dict[str, Any]) -> None:
        """Record a completed step."""
        if not all(map(is_, before.values(), self._held.values())):
            self._take_over(before)
        self._taken.append((action, arguments))
        self.lines.append(self.line)
        self._journal.append(_STEP_ENDS)
        self._state = None

    def _take_over(self, before: dict[str, Any]) -> None:
        """Copy each value that a step replaced as a whole into the one that changes in place."""
        for name, held in before.items():
            value = self._held[name]
            if value is held:
                continue
            self._held[name] = held
            if isinstance(value, SparseMap | SparseCells) or isinstance(held, SparseCells):
                self._journal.append((name, WHOLE, held))
                self._held[name] = SparseCells(name, self._journal.append, frozen(value))
            elif isinstance(held, Cells):
                for key, entry in value.items():
                    held[key] = entry
            elif isinstance(held, Members):
                held &= value
                held |= value - held
            elif held != value:
                self._journal.append((name, WHOLE, held))
                self._held[name] = live(value)

    def add(self, variable: str, member: Any) -> None:
        """Add a member to a set variable without a step. The caller must know why this is sound."""
        held = self._held[variable]
        held |= {member}
        self._state = None

    def assign(self, variable: str, key: Any, value: Any) -> None:
        """Change one entry of a map variable without a step."""
        self._held[variable][key] = value
        self._state = None

    def refusal(self, action: str, *arguments: Any) -> Refusal:
        """Why a step is not enabled in the current state. Raises ValueError if it is enabled."""
        return refusal(self.protocol, self.state, self._step(action, arguments))

    @property
    def steps(self) -> list[Step]:
        """The steps taken so far."""
        return [self._step(action, arguments) for action, arguments in self._taken]

    @property
    def actions(self) -> list[str]:
        """The action of each step taken so far."""
        return [action for action, _ in self._taken]

    @property
    def state(self) -> State:
        """A copy of the whole current state. The time is proportional to its size."""
        if self._state is None:
            self._state = State(tuple(self._held), tuple(map(frozen, self._held.values())))
        return self._state

    def value(self, variable: str, *keys: Any) -> Any:
        """A copy of a variable's current value, or of one entry of a map variable.

        The time is proportional to its size.
        """
        held = self._held[variable]
        return frozen(held[keys[0] if len(keys) == 1 else keys] if keys else held)

    def peek(self, variable: str, *keys: Any) -> Any:
        """Like `value`, but without a copy.

        A sequence is a list of its entries, and a set is a Python set.

        Only read the result, and only before the next step.
        """
        found = self._held[variable]
        if keys:
            found = found[keys[0] if len(keys) == 1 else keys]
        return found.entries if type(found) is Entries else found

    def ask(self, helper: str, *arguments: Any) -> Any:
        """The current value of one of the spec's helpers without effects."""
        activate(self.protocol.context)
        return getattr(self._frame, helper)(*arguments)

    def peek_each(self, variables: Iterable[str], key: Any) -> list[Any]:
        """The entries of several map variables for one key, without a copy.

        A sequence is not converted to a list.
        """
        held = self._held
        return [held[variable][key] for variable in variables]

    @property
    def length(self) -> int:
        """The number of steps taken."""
        return len(self._taken)

    def behaviour(self, most: int) -> Trace:
        """The last steps, at most `most`, with the states between them.

        This ends the run, because it undoes these steps.

        A long run has sent too many messages to show. Of a large set, the states have only those
        that these steps send or receive.
        """
        steps, lines, marks = self.steps[-most:], self.lines[-most:], self.marks()[-most - 1 :]
        large = {
            name for name, v in self._held.items() if isinstance(v, Members) and len(v) > _LARGE_SET
        }
        messages = {member for _, _, member in self.put(marks[0])} | {
            value for step in steps for _, value in step.arguments
        }
        states = []
        for mark in reversed(marks):
            self.back(mark)
            held = (
                frozenset(m for m in messages if m in v) if name in large else frozen(v)
                for name, v in self._held.items()
            )
            states.append(State(tuple(self._held), tuple(held)))
        states.reverse()
        return Trace(
            Origin.of(self.protocol),
            states[0],
            tuple(zip(steps, states[1:], strict=True)),
            lines=tuple(lines),
            abridged=frozenset(large),
        )

    def steps_since(self, mark: int) -> list[Step]:
        """The steps taken since a mark."""
        count = sum(change is _STEP_ENDS for change in self._journal[mark:])
        return [
            self._step(action, arguments)
            for action, arguments in self._taken[len(self._taken) - count :]
        ]

    def mark(self) -> int:
        """The current position, for `back`."""
        return len(self._journal)

    def marks(self) -> list[int]:
        """The position before each step, and the current one."""
        return [0, *(i for i, change in enumerate(self._journal, 1) if change is _STEP_ENDS)]

    def back(self, mark: int) -> None:
        """Undo all steps since a mark."""
        self._undo(mark)
        self._state = None

    def _undo(self, mark: int) -> None:
        while len(self._journal) > mark:
            change = self._journal.pop()
            if change is _STEP_ENDS:
                self._taken.pop()
                self.lines.pop()
            else:
                undo(self._held, change)

    def touched(self, mark: int) -> set[tuple[str, tuple[Any, ...]]]:
        """The variables and map entries that have changed since a mark, as `(variable, keys)`."""
        found = set()
        for name, key, before in self._journal[mark:]:
            if name and key is not WHOLE and isinstance(self._held[name], Cells):
                found.add((name, key if isinstance(key, tuple) else (key,)))
            elif name and (key is WHOLE or before != FOUND):
                found.add((name, ()))
        return found

    def added(self, mark: int) -> list[tuple[str, tuple[Any, ...], Any]]:
        """The members that set variables have gained since a mark, and still have.

        They come in order, as `(variable, keys, member)`.
        """
        return self._members(mark, (ADDED,))

    def put(self, mark: int) -> list[tuple[str, tuple[Any, ...], Any]]:
        """Like `added`, but also with members that the set already had when a step added them."""
        return self._members(mark, (ADDED, FOUND))

    def _members(self, mark: int, kinds: tuple[int, ...]) -> list[tuple[str, tuple[Any, ...], Any]]:
        found: list[tuple[str, tuple[Any, ...], Any]] = []
        for name, key, before in self._journal[mark:]:
            held = self._held.get(name)
            if isinstance(held, Members):
                found += [(name, (), key)] if before in kinds and key in held else []
            elif isinstance(before, frozenset):
                keys = () if key is WHOLE else key if isinstance(key, tuple) else (key,)
                found += [(name, keys, member) for member in self.peek(name, *keys) - before]
        return found

    def _step(self, action: str, arguments: tuple[Any, ...]) -> Step:
        if action not in self._parameters:
            raise ValueError(
                f"{self.protocol.ir.name} has no action `{action}`; "
                f"its actions are {', '.join(self._parameters)}"
            )
        names = self._parameters[action]
        if len(names) != len(arguments):
            raise TypeError(
                f"{self.protocol.ir.name}.{action} takes {', '.join(names) or 'no arguments'}; "
                f"got {len(arguments)} arguments"
            )
        return Step(action, tuple(zip(names, arguments, strict=True)))


@lru_cache(_REMEMBERED)
def _only_initial_state(protocol: Protocol) -> State:
    initial = protocol.initial_states(any_history=True)
    if len(initial) != 1:
        raise ValueError(
            f"{protocol.ir.name} has {len(initial)} initial states: say in which one the run begins"
        )
    return initial[0]


@lru_cache(_REMEMBERED)
def _parameters_of(protocol: Protocol) -> Mapping[str, tuple[str, ...]]:
    return {a.name: tuple(b.name for b in a.parameters) for a in protocol.ir.actions}


@lru_cache(_REMEMBERED)
def _domains_of(protocol: Protocol) -> Mapping[str, list[tuple[type, int, Container[Any] | None]]]:
    """The protocol's context must be active."""
    return {a.name: [_domain(b.domain) for b in a.parameters] for a in protocol.ir.actions}


@dataclass(frozen=True)
class _Subsets:
    of: frozenset[object]

    def __contains__(self, value: object) -> bool:
        return isinstance(value, frozenset) and value <= self.of


def _domain(domain: ir.Domain) -> tuple[type, int, Container[Any] | None]:
    """The class of a parameter's values, with its sort's size or the collection of all values.

    The collection is None for a set variable.
    """
    match domain:
        case ir.SortDomain(type=SortType(cls=cls)):
            return cls, active().sizes[cls] + cls.beyond, None
        case ir.SortDomain(type=EnumType(cls=cls)):
            return cls, 0, frozenset(cls)
        case ir.SortDomain():
            return bool, 0, (False, True)
        case ir.QuorumDomain(cls=cls):
            return frozenset, 0, frozenset(quorums(cls))
        case ir.SubsetDomain(sort=SortType(cls=cls)):
            return (
                frozenset,
                0,
                _Subsets(frozenset(elements(cls, min(active().sizes[cls], _LARGE_SET)))),
            )
        case ir.SetDomain():
            return object, 0, None  # the action's own guard checks that the value is in the set
        case _:
            return object, 0, ()  # `invalid_argument` checks it
