"""Removes unread history variables, so that they do not multiply the states of a search.

No guard and no other variable reads history. So if no checked property reads a history variable
either, a search can run the protocol *without* it: without the variable, and without the statements
that update it. The engines and the export to TLA+ get this smaller protocol, and know nothing more.

**The behaviours are the same**, step by step, because history never stops a step. So a property
that holds in the smaller protocol also holds with the history, however long that grows.

**A counterexample gets its history back** (`with_history`): CPython takes the same steps in the
whole protocol. The history may then exceed the scope.

**Fairness** is that of the smaller protocol: a step that changes only ignored history is a stutter.
TLA+ has the same rule for auxiliary variables (Lamport and Merz, "Auxiliary variables in TLA+",
2017). A loop is repeated until its history repeats, too, unless that outgrows the scope.

**No assertion is skipped.** If an update reaches an `assert` or a `.remove`, its operands are still
evaluated. If they read history, or the line is more than one plain update, that history is kept.

**Limits.** The other updates of ignored history are not evaluated, so a search does not notice
if one is undefined. The verdict names those that may be (`unevaluated_updates`).
"""

import ast
import itertools
from collections.abc import Iterator
from dataclasses import replace
from typing import Any

from ionian.language import ir
from ionian.language.errors import HistoryOverflow
from ionian.language.execution.states import OverflowedState
from ionian.language.introspection.parse_record import reading_of
from ionian.language.parsing.sharing.notes import Loop
from ionian.language.parsing.statements.local_names import names_set_by
from ionian.language.rewriting.origins import copy_tree
from ionian.language.scope_bounds.conditions import has_assertion
from ionian.language.unedited import is_unedited
from ionian.model_check.shared.running.derived import instance_like
from ionian.model_check.shared.running.effects import writes
from ionian.model_check.shared.running.evaluation import guarded
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.spec.language import Protocol, State, Step

_Change = ir.Store | ir.Insert | ir.Remove
_STRICT = ir.Read | ir.SetOperation | ir.Append | ir.Concat | ir.Neighbour | ir.Shift | ir.Extremum
"""These always evaluate all their parts."""
type _Updates = dict[ir.Place, str]
"""The places of the statements to remove. An update with an assertion has its variable's name."""


def unread_history(
    protocol: ir.ProtocolIR, *checked: ir.Property | ir.Refinement | ir.Expr
) -> tuple[str, ...]:
    """The history variables that these properties and mappings do not depend on.

    No other variable and no guard depends on them either.
    """
    needed = {v.name for v in protocol.variables if v.kind != "history"}.union(
        *map(_needs, checked)
    )
    if len(needed) in (0, len(protocol.variables)):
        return ()
    actions = (protocol.init, *protocol.actions)
    statements = [found for action in actions for found in _statements(action.body, {})]
    if has_assertion(*actions):
        needed = needed.union(*_asserted(statements))
    while more := {
        name
        for statement, read in statements
        if read - needed and _matters(statement, needed)
        for name in read
    }:
        needed |= more
    return tuple(v.name for v in protocol.variables if v.name not in needed)


def without_history(protocol: Protocol, ignored: tuple[str, ...]) -> Protocol:
    """The protocol without some of its `unread_history`, or the properties that read it."""
    if not ignored:
        return protocol
    derived = class_without_history(type(protocol), protocol.ir, ignored)
    return instance_like(protocol, derived)


def class_without_history(
    cls: type[Protocol], whole: ir.ProtocolIR, ignored: tuple[str, ...]
) -> type[Protocol]:
    """The class of `without_history`."""
    places, smaller = _updates(whole, ignored), ir_without_history(whole, ignored)
    methods = [
        _methods(cls, owner, places) for owner in cls.__mro__ if owner not in Protocol.__mro__
    ]
    return type(cls.__name__, (*methods, cls), {"__module__": cls.__module__, "ir": smaller})


def ir_without_history(whole: ir.ProtocolIR, ignored: tuple[str, ...]) -> ir.ProtocolIR:
    """The IR of `without_history`."""
    places = _updates(whole, ignored)
    return replace(
        whole,
        variables=tuple(v for v in whole.variables if v.name not in ignored),
        init=_without(whole.init, places),
        actions=_without(whole.actions, places),
        properties=tuple(p for p in whole.properties if _needs(p).isdisjoint(ignored)),
    )


def _updates(whole: ir.ProtocolIR, ignored: tuple[str, ...]) -> _Updates:
    statements = (
        found for action in (whole.init, *whole.actions) for found in _statements(action.body, {})
    )
    removed = [
        s
        for s, read in statements
        if not read.isdisjoint(ignored) or getattr(s, "variable", "") in ignored
    ]
    asserting = (s for s in removed if isinstance(s, _Change) and has_assertion(s))
    return {s.place: "" for s in removed} | {s.place: s.variable for s in asserting}


def unevaluated_updates(whole: ir.ProtocolIR, ignored: tuple[str, ...]) -> list[ir.Place]:
    """The places of a user's updates that `without_history` skips, but that may be undefined."""
    if not ignored:
        return []
    skipped = {place for place, kept in _updates(whole, ignored).items() if not kept}
    actions = (whole.init, *whole.actions)
    statements = (s for action in actions for s, _ in _statements(action.body, {}))
    own = (s for s in statements if s.place in skipped and not is_unedited(s.place.file))
    return list(dict.fromkeys(s.place for s in own if ir.may_lack_value(s)))


def projected(state: State, smaller: Protocol) -> State:
    """The part of a state that a protocol without history has."""
    names = tuple(v.name for v in smaller.ir.variables)
    return State(names, tuple(state[name] for name in names))


def with_history(protocol: Protocol, trace: Trace, prefix: Trace | None = None) -> Trace | None:
    """The steps of a trace in the whole protocol, after a prefix if there is one.

    None if a step is impossible there, or if a map of history needs a key beyond the scope.
    """
    try:
        return _with_history(protocol, trace, prefix)
    except HistoryOverflow:
        return None


def _with_history(protocol: Protocol, trace: Trace, prefix: Trace | None) -> Trace | None:
    if prefix is None:
        with guarded(protocol, "init", None):
            initial = next(
                (
                    s
                    for s in protocol.initial_states(any_history=True)
                    if set(trace.initial.items()) <= set(s.items())
                ),
                None,
            )
        if initial is None:
            return None
        prefix = Trace(trace.origin, initial)
    state, steps = prefix.states[-1], list(prefix.steps)
    wanted: list[tuple[int, Step]] = list(enumerate(step for step, _ in trace.steps))
    loop, met = trace.loop, dict[tuple[int, State], int]()
    for position, step in itertools.chain(
        wanted, () if loop is None else itertools.cycle(wanted[loop:])
    ):
        if met.setdefault((position, state), len(steps)) < len(steps):
            loop = met[position, state]
            break
        with guarded(protocol, step, state):
            after = protocol.attempt(state, step)
        if after is None:
            return None
        steps.append((step, state := after))
        if isinstance(state, OverflowedState) and len(steps) > (
            once := len(prefix.steps) + len(wanted)
        ):
            del steps[once:]
            break
    origin = Origin.of(protocol)
    return Trace(origin, prefix.initial, tuple(steps), trace.violates, loop, unfair=trace.unfair)


def _needs(node: object) -> set[str]:
    """The variables that a property, a mapping or an expression reads."""
    if isinstance(node, ir.Refinement):
        return ir.reads(*(value for _, value in node.assignments))
    return ir.reads(node)


def _statements(
    body: tuple[ir.Statement, ...], names: dict[str, set[str]]
) -> Iterator[tuple[ir.Statement, set[str]]]:
    """All statements, also inner ones.

    Each has the variables that its own expressions read, directly or through local `names`.
    A line such as `self.a, self.b = x, y` has become several statements, but CPython can only skip
    it as a whole. So each of those counts as reading all that the line reads or changes.
    """
    for place, group in itertools.groupby(body, key=lambda statement: statement.place):
        line, shared = tuple(group), set[str]()
        if line[1:] and place is not ir.NOWHERE:
            shared = _read_by(line, names).union(*map(ir.written, line))
        yield from _statements_of_line(line, shared, names)


def _read_by(nodes: tuple[object, ...], names: dict[str, set[str]]) -> set[str]:
    items = (item for node in nodes for item in ir.walk(node, into_helpers=False))
    used = (names.get(item.name, ()) for item in items if isinstance(item, ir.Name))
    return ir.reads(*nodes).union(*used)


def _statements_of_line(
    line: tuple[ir.Statement, ...], shared: set[str], names: dict[str, set[str]]
) -> Iterator[tuple[ir.Statement, set[str]]]:
    for statement in line:
        own = tuple(part for part in ir.children(statement) if isinstance(part, ir.Expr))
        read = shared | _read_by(own, names)
        yield statement, read
        if isinstance(statement, ir.Let):
            names[statement.name] = read
        elif isinstance(statement, ir.Perform):
            yield from _statements(statement.procedure.body, {})
        else:
            yield from _statements(
                tuple(part for part in ir.children(statement) if isinstance(part, ir.Statement)),
                names,
            )


def _matters(statement: ir.Statement, needed: set[str]) -> bool:
    """Whether a statement, or one within it, is a guard or changes a needed variable."""
    return any(isinstance(item, ir.Require) for item in ir.walk(statement)) or any(
        name in needed for name, _ in writes([statement])
    )


def _asserted(statements: list[tuple[ir.Statement, set[str]]]) -> Iterator[set[str]]:
    """For each statement with an assertion, the variables without which it cannot be evaluated."""
    names: dict[str, set[str]] = {}
    for statement, read in statements:
        if isinstance(statement, ir.Let):
            names[statement.name] = read
        if not has_assertion(statement):
            continue
        if not isinstance(statement, _Change):
            yield read
        elif (operands := _operands(statement)) is None:
            yield read | {statement.variable}
        else:
            yield read - {statement.variable} | _read_by(tuple(operands), names)


def _operands(change: _Change) -> list[ir.Expr] | None:
    """What an update evaluates besides its own variable. None if that decides what is evaluated."""
    if any(isinstance(note, Loop) for note in change.notes):
        return None  # it is made from a whole `for`
    found, waiting = [], list(ir.children(change))
    for part in waiting:
        assert isinstance(part, ir.Expr)
        if change.variable not in ir.reads(part):
            found.append(part)
        elif isinstance(part, _STRICT):
            waiting += ir.children(part)
        else:
            return None
    return found


def _evaluation(change: _Change, position: int) -> Iterator[ir.Statement]:
    """The statements that replace an update with an assertion."""
    for number, operand in enumerate(_operands(change) or ()):
        name = f"asserted_{change.place.line}_{position}_{number}"
        yield ir.Let(name=name, value=operand, place=change.place)


def _without(node: Any, places: _Updates) -> Any:
    """A part of the IR without the statements at some places."""
    match node:
        case tuple():
            return tuple(kept for pair in enumerate(node) for kept in _remains(*pair, places))
        case ir.Action() | ir.Procedure() | ir.ForEach():
            return replace(node, body=_without(node.body, places))
        case ir.If():
            return replace(
                node, then=_without(node.then, places), otherwise=_without(node.otherwise, places)
            )
        case ir.Perform():
            return replace(node, procedure=_without(node.procedure, places))
    return node


def _remains(position: int, item: Any, places: _Updates) -> Iterator[Any]:
    if item.place not in places:
        yield _without(item, places)
    elif places[item.place]:
        yield from _evaluation(item, position)


def _methods(cls: type[Protocol], owner: type, places: _Updates) -> type:
    """A plain copy of one of a spec's classes, with `pass` for the statements at these places.

    CPython runs these methods, so they must lose the same statements as the IR.
    """
    made = type(owner.__name__, (), {"__copy_of__": owner})
    for method in (found for found in reading_of(cls).definitions() if found.owner is owner):
        tree = copy_tree(method.tree)
        for block in (
            block
            for node in ast.walk(tree)
            if isinstance(node, ast.stmt)
            for block in (getattr(node, "body", []), getattr(node, "orelse", []))
        ):
            for i, statement in enumerate(block):
                # The location of an assignment is that of its target, which may be parenthesized.
                starts = [
                    statement,
                    *(
                        part
                        for part in ast.iter_child_nodes(statement)
                        if isinstance(part, ast.expr)
                    ),
                ]
                if found := [places[at] for at in map(method.source.place, starts) if at in places]:
                    block[i] = _stand_in(statement, found[0])
        # An argument of an inherited action is a statement of the IR.
        for call in (node for node in ast.walk(tree) if isinstance(node, ast.Call)):
            for i, argument in enumerate(call.args):
                if method.source.place(argument) in places:
                    call.args[i] = ast.Constant(None)
        setattr(made, method.called_as, method.compiled(tree, made))
    return made


def _stand_in(removed: ast.stmt, variable: str) -> ast.stmt:
    """A statement without effect. It keeps the local names, which `super()` may still be given.

    If it replaces an update of a `variable` with an assertion, it evaluates the operands.
    """
    if variable:
        operands = ast.Tuple(list(_written_operands(removed, variable)), ast.Load())
        return ast.Expr(operands, lineno=removed.lineno, end_lineno=removed.lineno)
    targets: list[ast.expr] = [ast.Name(name, ast.Store()) for name in names_set_by(removed)]
    return ast.Assign(targets, ast.Constant(None)) if targets else ast.Pass()


def _written_operands(node: ast.AST, variable: str) -> Iterator[ast.expr]:
    """The largest expressions within a node that do not mention a variable."""
    for part in ast.iter_child_nodes(node):
        is_variable = isinstance(part, ast.Attribute) and part.attr == variable
        attributes = (inner.attr for inner in ast.walk(part) if isinstance(inner, ast.Attribute))
        if variable in attributes:
            yield from () if is_variable else _written_operands(part, variable)
        elif isinstance(part, ast.expr):
            yield part
