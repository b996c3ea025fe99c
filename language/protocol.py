"""Runs a spec as ordinary Python: its states, its actions and its base class."""

import ast
import copy
import functools
import itertools
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from typing import Any, ClassVar, Self, cast

from ionian.language import ir as tree
from ionian.language.declarations.omissions import refuse_names_of_parts, without_parts
from ionian.language.declarations.optional_parts import (
    not_taken_over,
    parts_of,
    sizes_of_parts,
)
from ionian.language.declarations.quorum_kinds import majorities
from ionian.language.declarations.recovery import Recovery
from ionian.language.declarations.scope_lists import ThoroughScope
from ionian.language.declarations.scope_sizes import (
    add_quorum_kinds,
    check_quorum_sorts,
    check_tables,
    completed_from,
    inherited_default,
    kind_names,
    sort_option,
)
from ionian.language.declarations.switches import init_with, with_switches
from ionian.language.errors import (
    NotEnabled,
    ScopeError,
    SpecError,
    did_you_mean,
    running_line,
    short_path,
)
from ionian.language.execution.action_arguments import initial_choices, values_in
from ionian.language.execution.set_order import AscendingSet, ascending, order_matters
from ionian.language.execution.states import OverflowedState, State, Step, within_scope
from ionian.language.introspection.cross_check import compare, compare_instance
from ionian.language.introspection.deep_syntax import refusing_deep_syntax
from ionian.language.introspection.lazy_parsing import is_unread, read_on_request
from ionian.language.introspection.marks import generated
from ionian.language.introspection.parse_record import (
    clear_caches,
    members_of,
    parser_lock,
    reading_of,
    until_read_again,
)
from ionian.language.parsing.parser import read_protocol, with_sorts
from ionian.language.rewriting.origins import copy_node
from ionian.language.scope_bounds.running import run
from ionian.language.source import class_text
from ionian.language.types import SortType, elements_of
from ionian.language.values import ChannelSlot, Map, Seq, rule_id
from ionian.language.values.context import Context, QuorumSystem, Scope, activate, active

_STORED_RULES = {
    "timers-are-slower-than-messages": "no-timer-fires-during-an-election",
    "equal-contents-end-the-quarantine": "only-equal-states-end-the-quarantine",
}
"""The present names of two rules, for the stored runs and links that remove them."""


class Protocol:
    """Base of all protocols.

    `Raft(Scope(node=3, term=2, index=1, value=1))` is a protocol at a scope.

    Raises ScopeError where the scope lacks a sort or names one that the protocol does not have, and
    SpecError where `without` names a rule that the protocol does not have.
    """

    ir: ClassVar[tree.ProtocolIR]
    syntax_tree: ClassVar[ast.ClassDef]
    """The definition of the class as it was loaded. Its file may change later."""
    default_scope: ClassVar[Scope | None] = None
    """The sizes of a check that gives none. A subclass inherits those that it leaves out."""
    optional_parts: ClassVar[tuple[Scope, ...]] = ()
    """Switches that a subclass has only if it lists them again, each with its default sizes."""
    thorough_scopes: ClassVar[tuple[ThoroughScope, ...]]
    """The scopes of `check --thorough`, each with the rules that it is the first to test."""
    recovery_check: ClassVar[Recovery | None]
    """What the live nodes must be able to reach after any faults. None opts out of that check."""
    default_reductions: ClassVar[frozenset[str]] = frozenset()
    """The command line's default reductions: `symmetry`, `eager`, both or neither."""
    leaves_out: ClassVar[str] = ""
    """Parts of the real protocol that the spec does not have.

    Every passing verdict names them as not covered.
    """
    requires_proof: ClassVar[bool] = True
    """False lets a check without sizes pass although the proof breaks."""
    order: ClassVar[tuple[type, ...]] = ()
    """For a proof: the stratification of the sorts. Functions map earlier sorts to later ones."""
    weakly_fair: ClassVar[tuple[str, ...]] = ()
    """For liveness: actions that eventually happen if they stay enabled.

    `"send"` is the action with any arguments, and `"send(n)"` is the action for each n. With
    `"send(n) or receive(n)"`, one of the two happens if one or the other stays enabled.
    """
    strongly_fair: ClassVar[tuple[str, ...]] = ()
    """For liveness: actions that eventually happen if they are enabled infinitely often."""
    theorems: ClassVar[tuple[str, ...]] = ()
    """For a proof: invariants that follow from the lemmas and the theorems before them."""
    dropped_lemmas: ClassVar[tuple[str, ...]] = ()
    """For a proof: lemmas of a base class that this proof neither shows nor uses."""
    dropped_actions: ClassVar[tuple[str, ...]] = ()
    """For a variant: actions of a base class that it does not have."""
    dropped_witnesses: ClassVar[tuple[str, ...]] = ()
    """For a variant: witnesses of a base class that it is not meant to reach."""
    dropped_refinements: ClassVar[tuple[str, ...]] = ()
    """For a variant: refinement mappings of a base class that it does not claim."""
    meeting_quorums: ClassVar[tuple[tuple[type, ...], ...]]
    """Groups of kinds of quorum. Any quorums, one for each kind of a group, share a member."""
    default_quorums: ClassVar[type]
    """The kind of quorum that `Quorum[Node]`, `quorums(Node)` and `is_quorum(s, Node)` mean."""
    dropped_switches: ClassVar[tuple[str, ...]] = ()
    """For a variant: switches of a base class that are always off."""
    counting_facts: ClassVar[tuple[str, ...]] = ()
    """For a proof: helpers that are true for all configurations and sets.

    The prover shows them by counting.
    """

    is_variant: ClassVar[bool] = False
    """Whether the class may replace the actions of its base class.

    `class Careless(Raft, variant=True)` sets it.
    """

    def __init_subclass__(cls, variant: bool = False, chapter: bool = False) -> None:
        if isinstance(vars(cls).get("ir"), tree.ProtocolIR):
            return  # derived from a spec by a program
        cls.is_variant = variant
        type.__setattr__(cls, "__line__", running_line(cls.__module__))
        with parser_lock:
            refuse_names_of_parts(cls)
            if chapter and cls.__module__.startswith("ionian.proofs."):
                read_on_request(cls, _read)
            else:
                _read(cls)
                if isinstance(own := vars(cls).get("default_scope"), Scope):
                    cls.default_scope = completed_from(inherited_default(cls), own, cls)

    def __init__(
        self,
        scope: Scope | None = None,
        *,
        without: tuple[str, ...] = (),
        quorums: Mapping[str, QuorumSystem] | None = None,
    ) -> None:
        refresh(type(self))
        self.__read__ = reading_of(type(self))
        self.__has_sizes__ = scope is not None
        self.scope = self._complete(scope)
        switches = _set_switches(self, has_quorums=bool(quorums))
        self.without = frozenset(self.rule_named(name) for name in without)
        self.quorum_systems = dict(quorums or {})
        check_quorum_sorts(self)
        by_name = {s.name: s.cls for s in self.ir.sorts}
        systems = {
            cls: self.quorum_systems.get(sort_option(name), majorities)
            for name, cls in by_name.items()
        }
        constants = {name: self.scope.sizes[name] for name, _ in self.ir.constants} | switches
        self.context = Context(
            {c: self.scope.sizes[sort_option(n)] for n, c in by_name.items()},
            self.without,
            systems,
            constants,
        )
        add_quorum_kinds(self)
        self._names = tuple(v.name for v in self.ir.variables)
        self._maps = self._maps_by_action()
        self.context.set_class = _set_class(type(self))  # type: ignore[arg-type]  # classes are hashable

    @classmethod
    @until_read_again
    @functools.cache
    def _maps_by_action(cls) -> dict[str, frozenset[str]]:
        """For each action, the map variables to whose entries it assigns."""
        return {
            a.name: frozenset(name for name in tree.written(a) if cls.ir.variable(name).keys)
            for a in cls.ir.actions
        }

    @classmethod
    def sort_names(cls) -> dict[str, SortType]:
        """The scope's names for the protocol's sorts: `Node` is `node`."""
        return {sort_option(s.name): s for s in cls.ir.sorts}

    @classmethod
    def scope_names(cls) -> dict[str, int]:
        """The least value of each name that a scope must set: sorts first, then constants."""
        sorts = cls._without_parts().sort_names()
        return dict.fromkeys(sorts, 1) | {name: 0 for name, _ in cls.ir.constants}

    @classmethod
    def _without_parts(cls) -> type[Protocol]:
        """The class as it would be without its optional parts."""
        names = tuple(name for name in parts_of(cls) if name in dict(cls.ir.switches))
        return _without(cls, names) if names else cls  # type: ignore[arg-type]  # hashable

    @classmethod
    def _complete(cls, scope: Scope | None) -> Scope:
        default = cls.default_scope or Scope()
        inherited = inherited_default(cls).sizes
        if scope and inherited and inherited.keys().isdisjoint(scope.sizes):
            scope = completed_from(default, scope, cls)  # it sizes only what this class adds
        given, names = _with_optional_sorts(cls, scope or default)
        switches = {name: given.sizes.get(name, 0) for name, _ in cls.ir.switches}
        for name in given.sizes:
            if name in cls.dropped_switches:
                if given.sizes[name]:
                    raise ScopeError(f"{cls.ir.name} does not cover `{name}`; leave {name}=1 out")
                continue
            if switches.get(name, 0) not in (0, 1):
                raise ScopeError(
                    f"`{name}` is a switch: write 1 for on or 0 for off, got {switches[name]}"
                )
            if name not in names and name not in switches:
                raise ScopeError(
                    f"{cls.ir.name} has no sort `{name}`; "
                    f"its sorts are {', '.join(names)}{did_you_mean(name, names | switches)}"
                )
        for name in names:
            if name not in given.sizes:
                raise ScopeError(
                    f"the scope has no size for `{name}`; "
                    f"write Scope({', '.join(f'{n}={given.sizes.get(n, 2)}' for n in names)})"
                )
            if given.sizes[name] < names[name]:
                raise ScopeError(
                    f"the size of `{name}` must be a whole number of at least {names[name]}, "
                    f"got {given.sizes[name]}"
                )
        for variable in cls.ir.variables:
            for fault in variable.faults:
                if fault != "loss" and given.sizes["channel_slot"] < 2:
                    raise ScopeError(
                        f"{fault} in `{variable.name}` needs room for two messages in a channel; "
                        "write channel_slot=2 or more"
                    )
        for element in cls.ir.named_elements:
            assert isinstance(element.type, SortType)
            number = (
                given.sizes[element.name] if isinstance(element, tree.Constant) else element.value
            )
            assert isinstance(number, int)
            name, least = sort_option(element.type.name), number + 1 - element.type.cls.beyond
            if given.sizes.get(name, least) < least:
                raise ScopeError(
                    f"{short_path(str(element.place))}: {element.type}({number}) is outside the "
                    f"scope; write {name}={least} or more"
                )
        check_tables(cls.ir, given)
        return Scope(
            **{name: given.sizes[name] for name in names},
            **{name: 1 for name in switches if switches[name]},
        )

    @classmethod
    def rule_named(cls, name: str) -> str:
        """The rule with this name, or the only rule whose name begins with it.

        Raises SpecError if there is no such rule.
        """
        rules = [r for r, _ in cls.ir.rules]
        wanted = rule_id(name)
        if wanted not in rules and _STORED_RULES.get(wanted) in rules:
            wanted = _STORED_RULES[wanted]
        matching = [wanted] if wanted in rules else [r for r in rules if r.startswith(wanted)]
        if len(matching) > 1 and wanted:
            raise SpecError(
                f"`{name}` could be any of these rules: {', '.join(matching)}; "
                "write more of the name"
            )
        if len(matching) != 1:
            raise SpecError(
                f"{cls.ir.name} has no rule `{name}`; "
                f"its rules are {', '.join(rules) or 'none'}{did_you_mean(wanted, rules)}"
            )
        return matching[0]

    @classmethod
    def state_of(cls, /, **variables: Any) -> Self:
        """A state of this protocol from the values of its variables (for refinement mappings).

        It is a `State`; a spec, which sees states as instances of the protocol, may treat it as
        one.
        """
        names = (v.name for v in cls.ir.variables if v.name in variables or not cls.ir.switches)
        return cast(Self, cls._freeze(tuple(names), variables))

    @staticmethod
    def _freeze(names: tuple[str, ...], variables: Mapping[str, Any]) -> State:
        found = tuple(variables[name] for name in names)
        for value in found:
            if isinstance(value, Map):
                value.freeze()
        return State(names, found)

    def frame(self, state: State, thaw: frozenset[str] = frozenset()) -> Any:
        """An instance whose attributes are the state's variables.

        The maps in `thaw` may be assigned to.
        """
        frame = object.__new__(type(self))
        variables = state.items()
        if self.context.set_class is AscendingSet:
            variables = [(name, ascending(value)) for name, value in variables]
        for name, value in variables:
            frame.__dict__[name] = value.thawed() if name in thaw else value
        return frame

    def initial_states(self, *, any_history: bool = False) -> list[State]:
        """All initial states, in the order of init's parameters.

        Raises HistoryOverflow if the history of one does not fit, unless `any_history` will do.
        """
        found = []
        for arguments in initial_choices(self.ir.init, self.context):
            with suppress(NotEnabled):
                found.append(self.initial_state(*arguments))
        return list(dict.fromkeys(found if any_history else map(within_scope, found)))

    def initial_state(self, *arguments: Any) -> State:
        """The initial state for arguments of init; NotEnabled where a guard of it fails."""
        activate(self.context)
        frame = object.__new__(type(self))
        for variable in (v for v in self.ir.variables if v.channels):
            ends = itertools.product(
                *(elements_of(key, self.context.sizes) for key in variable.keys)
            )
            frame.__dict__[variable.name] = Map(
                {key if len(key) > 1 else key[0]: Seq.empty(ChannelSlot) for key in ends}
            )
        return _after(self, frame, self.ir.init.name, arguments)

    def enabled(self, state: State) -> list[Step]:
        """The steps enabled in a state, in the order of actions and arguments."""
        return [step for step, _ in self.successors(state)]

    def step(self, state: State, step: Step) -> State:
        """The state after a step; NotEnabled where a guard fails."""
        found = self.attempt(state, step)
        if found is None:
            raise NotEnabled(f"{step} is not enabled")
        return found

    def successors(self, state: State) -> Iterator[tuple[Step, State]]:
        """All enabled steps with the states they lead to, in the order of actions and arguments."""
        for act in self.ir.actions:
            for step in self.choices(act, state):
                after = self.attempt(state, step)
                if after is not None:
                    yield step, after

    def attempt(self, state: State, step: Step) -> State | None:
        """The state after a step; None where a guard fails."""
        found = self.outcome(state, step)
        return found if isinstance(found, State) else None

    def outcome(self, state: State, step: Step) -> State | NotEnabled:
        """The state after a step.

        If the step is not enabled: the exception that says whether a guard fails, or the step
        leaves the scope.
        """
        activate(self.context)
        frame = self.frame(state, self._maps[step.action])
        try:
            return _after(self, frame, step.action, [value for _, value in step.arguments])
        except NotEnabled as reason:
            return reason

    def choices(
        self, act: tree.Action, state: State, only: Mapping[str, list[Any]] | None = None
    ) -> list[Step]:
        """The steps of an action for all arguments that a state offers, enabled or not, in order.

        `only` gives the values of some parameters.
        """

        def extend(chosen: tuple[tuple[str, Any], ...]) -> Iterator[Step]:
            if len(chosen) == len(act.parameters):
                yield Step(act.name, chosen)
                return
            binder = act.parameters[len(chosen)]
            for value in (
                only[binder.name]
                if only and binder.name in only
                else values_in(binder.domain, state, dict(chosen))
            ):
                yield from extend((*chosen, (binder.name, value)))

        activate(self.context)
        return list(extend(()))

    def holds(self, prop: tree.Property, state: State, after: State | None = None) -> bool:
        """The value of a property in a state or, for a property of steps, in a step."""
        activate(self.context)
        arguments = [self.frame(after)] if prop.on_step and after is not None else []
        return bool(getattr(self.frame(state), prop.name)(*arguments))

    def mapped(self, refinement: tree.Refinement, state: State) -> State:
        """The abstract state that a refinement mapping gives."""
        activate(self.context)
        found: State = getattr(self.frame(state), refinement.name)()
        return found

    def __repr__(self) -> str:
        removed = f", without={sorted(self.without)}" if self.without else ""
        return f"{self.ir.name}({self.scope}{removed})"


def _after(protocol: Protocol, frame: object, action: str, arguments: Iterable[Any]) -> State:
    overflow = run(protocol.ir, frame, action, arguments)
    state = protocol._freeze(protocol._names, vars(frame))
    return state if overflow is None else OverflowedState(state, overflow)


def refresh(protocol: Protocol | type[Protocol]) -> None:
    """Make the IR that of the program that Python would run now, or raise SpecError.

    Every engine calls this first.
    """
    with parser_lock:
        _refresh(protocol)


def _refresh(protocol: Protocol | type[Protocol]) -> None:
    cls = protocol if isinstance(protocol, type) else type(protocol)
    if cls is Protocol:
        return
    reading = vars(cls).get("__reading__")
    if isinstance(vars(cls).get("ir"), tree.ProtocolIR) and (
        reading is None or cls.ir is not reading.ir
    ):
        return  # derived from a spec by a program
    if reading is None or is_unread(cls) or reading.is_outdated(cls):
        _read(cls)
        clear_caches()
    compare(cls, Protocol, reading_of(cls))
    reading_of(cls).install_conversions()
    for mapping in cls.ir.refinements:
        refresh(mapping.target)
    if isinstance(protocol, Protocol):
        compare_instance(protocol, reading_of(cls))
    if isinstance(protocol, Protocol) and protocol.__read__ is not reading_of(cls):
        Protocol.__init__(
            protocol,
            protocol.scope,
            without=tuple(protocol.without),
            quorums=protocol.quorum_systems,
        )


def joined_class(
    named: type[Protocol], bases: tuple[type[Protocol], ...], settings: Mapping[str, object]
) -> type[Protocol]:
    """A class with some bases and settings, but no text. It has the name and place of another."""
    # With an IR, a new class is not parsed yet.
    notes = {"__module__": named.__module__, "ir": named.ir, "is_variant": False}
    made: type[Protocol] = type(named.__name__, bases, {**notes, **settings})
    text = class_text(named)
    empty = copy_node(text.tree)
    empty.body = [ast.Pass()]
    type.__setattr__(made, "__text__", replace(text, cls=made, tree=empty))
    with parser_lock:
        refuse_names_of_parts(made)
        _read(made)
    return made


@refusing_deep_syntax()
def _read(cls: type[Protocol]) -> None:
    """Parse a class, and give it its IR."""
    reading = read_protocol(cls, Protocol)
    options: dict[str, SortType] = {}
    for sort in reading.ir.sorts:
        if options.setdefault(sort_option(sort.name), sort) != sort:
            raise reading.ir.place.error(
                f"the scope would have two sorts called `{sort_option(sort.name)}`; "
                "define one, and import it"
            )
    taken = {*options, *dict(reading.ir.constants), *dict(reading.ir.switches)}
    for name in (sort_option(kind.name) for kind in reading.ir.quorum_kinds):
        if name in taken:
            found = f"the scope would have two sizes called `{name}`"
            raise reading.ir.place.error(f"{found}; rename the kind of quorum")
        taken.add(name)
    for name, _ in (*reading.ir.constants, *reading.ir.switches):
        if name in options:
            raise reading.ir.place.error(
                f"the scope would have a sort and a constant called `{name}`; rename one of the two"
            )
        # A new member of a lazily parsed class would invalidate its existing subclasses.
        if name not in (dir(cls) if is_unread(cls) else vars(cls)):
            setattr(cls, name, _constant(name))
    for name in (*cls.dropped_switches, *not_taken_over(cls)):
        setattr(cls, name, property(generated(lambda _: False)))
    if not_taken_over(cls) and cls.theorems:
        lost = {p.name for p in reading.whole.properties} - {p.name for p in reading.ir.properties}
        cls.theorems = tuple(name for name in cls.theorems if name not in lost)
    reading.install_conversions()
    cls.ir, cls.syntax_tree = reading.ir, class_text(cls).tree
    reading.members = members_of(cls)
    type.__setattr__(cls, "__reading__", reading)


def _with_optional_sorts(cls: type[Protocol], given: Scope) -> tuple[Scope, dict[str, int]]:
    """A scope with the sizes that its optional parts need, and the least value of all it must set.

    The sort of an optional part is in the scope if its part is on, or if its size is given.
    """
    names, sizes = cls.scope_names(), dict(given.sizes)
    for name in not_taken_over(cls):
        if name not in dict(cls.ir.switches) and sizes.pop(name, 0):
            owner = next(base for base in cls.__mro__ if vars(base).get("optional_parts"))
            raise ScopeError(
                f"{cls.ir.name} does not inherit the optional part `{name}`; "
                f"add to it: optional_parts = {owner.__name__}.optional_parts"
            )
    names |= {name: 1 for name in kind_names(cls.ir) if name in sizes}
    if defaults := sizes_of_parts(cls, sizes):
        sizes = {name: size for name, size in defaults.items() if name not in names} | sizes
        off = tuple(name for name in parts_of(cls) if not sizes.get(name))
        names |= dict.fromkeys(_without(cls, off).sort_names(), 1)  # type: ignore[arg-type]  # classes are hashable
    names |= {name: 1 for name in cls.sort_names() if name in sizes}
    return Scope(**sizes), names


@until_read_again
@functools.lru_cache(maxsize=64)
def _set_class(cls: type[Protocol]) -> type[frozenset[Any]]:
    return AscendingSet if order_matters(cls.ir.init, *cls.ir.actions) else frozenset


def _set_switches(protocol: Protocol, has_quorums: bool) -> dict[str, bool]:
    """Give a protocol the IR of its scope's switches, and return their values."""
    cls = type(protocol)
    values = {name: name in protocol.scope.sizes for name, _ in cls.ir.switches}
    if not values:
        return values
    on = frozenset(name for name in values if values[name])
    vars(protocol)["ir"] = _switched(cls, on, frozenset(protocol.scope.sizes))  # type: ignore[arg-type]  # classes are hashable
    if has_quorums and on and not tree.sorts_with_quorums(protocol.ir):
        raise ScopeError(
            f"with {' and '.join(sorted(on))}, {cls.ir.name} does not use a quorum system; "
            "leave out one or the other"
        )
    return values


def with_variables_of(defined: tree.ProtocolIR, protocol: Protocol) -> Protocol:
    """The same protocol, but its states also have the variables that its switches have taken out.

    `defined` is an IR of its class from before that.
    """
    if len(protocol.ir.variables) == len(defined.variables):
        return protocol
    whole = copy.copy(protocol)
    init = init_with(defined, protocol.scope.sizes)
    vars(whole)["ir"] = replace(protocol.ir, init=init, variables=defined.variables)
    whole._names = tuple(variable.name for variable in defined.variables)
    return whole


@until_read_again
@functools.lru_cache(maxsize=64)
def _switched(cls: type[Protocol], on: frozenset[str], sized: frozenset[str]) -> tree.ProtocolIR:
    rules = without_parts(cls.ir, parts_of(cls).keys() - on).rules
    sorts = tuple(sort for sort in cls.ir.sorts if sort_option(sort.name) in sized)
    return replace(with_switches(cls.ir, on), rules=rules, sorts=sorts)


@until_read_again
@functools.lru_cache(maxsize=64)
def _without(cls: type[Protocol], parts: tuple[str, ...]) -> type[Protocol]:
    """A class of the same name that lacks some optional parts."""
    found = with_sorts(without_parts(cls.ir, parts))
    attributes = {"__module__": cls.__module__, "ir": found}
    return type(cls.__name__, (cls,), attributes | dict.fromkeys(parts, False))


def _constant(name: str) -> property:
    """`self.f` for a constant.

    A protocol has a scope of its own; the states that its methods see use the active one.
    """
    return property(generated(lambda self: (vars(self).get("context") or active()).constants[name]))
