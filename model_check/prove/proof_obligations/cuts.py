"""Cuts an action between its calls of inherited actions, and lists the queries of the parts.

The *points* of a step are its start, its cuts and its end. A *claim* says that a lemma is true
whenever a step of the action passes a point. It has a query for each path from the previous point,
which may assume the lemmas that are claimed there.

A part starts from the encoding's ordinary state, so its queries resemble those of the called
action. Guards and local names before the cut refer to the earlier state: a variable that may have
changed since then has other symbols in them.

The ordinary state is one in which all values are in bounds, and all assumed lemmas have a value.
That must be proved at each cut, too. Where the cuts are does not matter for soundness.
"""

import functools
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import groupby, takewhile

from ionian.language import ir
from ionian.language.parsing.statements.inherited import InheritedCall
from ionian.language.scope_bounds.capping import Sums
from ionian.language.scope_bounds.conditions import TRUE
from ionian.language.scope_bounds.flow import Block
from ionian.language.scope_bounds.steps import explicit
from ionian.model_check.prove.encoding.environment import Frame, Ground, State
from ionian.model_check.prove.encoding.sort_bounds import in_scope
from ionian.model_check.prove.encoding.steps import Path, Steps
from ionian.model_check.prove.encoding.values import Signature
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.model_check.prove.proof_obligations.obligations import (
    IMPLICATION,
    Encoding,
    Obligation,
    Query,
)

START = 0
"""The first point of a step. The cuts are numbered from 1."""
END = -1
"""The last point of a step."""
IN_BOUNDS = "in bounds"
"""In the place of a lemma: no variable holds a value beyond its sort, to be replaced later."""


@dataclass(frozen=True)
class Claim:
    """A lemma or a theorem is true at a point of a step."""

    point: int
    lemma: str


@dataclass(frozen=True)
class Case:
    """One query of a claim."""

    query: Query
    start: int
    """The point whose lemmas it may assume."""
    obligation: Obligation
    """The ordinary obligation that asks the same of a whole step, or of one state."""
    calls: tuple[str, ...] = ()
    """The inherited actions on its path."""


@dataclass(frozen=True)
class _Cut(ir.Note):
    point: int
    written: frozenset[str]
    """The variables that may have changed before it."""


def _marker(note: ir.Note) -> ir.Statement:
    """A statement without any effect, which keeps its place when the action is rewritten."""
    return ir.Require(condition=TRUE, notes=(note,))


def _calls_of(statement: object) -> list[InheritedCall]:
    """The calls that a statement is a part of. The outermost one is last."""
    notes = statement.notes if isinstance(statement, ir.Statement) else ()
    return [note for note in notes if isinstance(note, InheritedCall)]


def _outermost_call(statement: ir.Statement) -> InheritedCall | None:
    return next(reversed(_calls_of(statement)), None)


def _has_call(statement: ir.Statement) -> bool:
    match statement:
        case ir.If(then=then, otherwise=otherwise):
            inner = (*then, *otherwise)
        case ir.ForEach(body=body) | ir.Perform(procedure=ir.Procedure(body=body)):
            inner = body
        case _:
            inner = ()
    return bool(_calls_of(statement)) or any(map(_has_call, inner))


def _units(body: Block) -> Iterator[tuple[InheritedCall | None, Block]]:
    """The statements of each call without its note, and each other statement alone."""
    for call, statements in groupby(body, _outermost_call):
        if call is None:
            yield from ((None, (each,)) for each in statements)
        else:
            yield call, tuple(_without_note(each, call) for each in statements)


def _without_note(statement: ir.Statement, note: ir.Note) -> ir.Statement:
    return replace(statement, notes=tuple(each for each in statement.notes if each is not note))


class _Marking:
    """An action with a marker at each cut, and at the beginning of each call."""

    def __init__(self, action: ir.Action) -> None:
        self.cuts: list[_Cut] = []
        self.action = replace(action, body=self._block(action.body, frozenset()))

    def _block(self, body: Block, written: frozenset[str]) -> Block:
        found: list[ir.Statement] = []
        follows_a_call = False
        latest = None
        for call, unit in _units(body):
            is_a_call = call is not None or _has_call(unit[0])
            if follows_a_call and is_a_call and (call is None or call is not latest):
                # Guards and local names that follow the last change belong to the later part.
                unchanging = len(list(takewhile(lambda s: not ir.written(s), reversed(found))))
                self.cuts.append(_Cut(len(self.cuts) + 1, written))
                found.insert(len(found) - unchanging, _marker(self.cuts[-1]))
                follows_a_call = False
            if call is None:
                found.append(self._statement(unit[0], written))
            else:
                found += [_marker(call), *self._block(unit, written)]
                latest = call
            changed = {name for statement in unit for name in ir.written(statement)}
            follows_a_call |= is_a_call and bool(changed)
            written |= changed
        return tuple(found)

    def _statement(self, statement: ir.Statement, written: frozenset[str]) -> ir.Statement:
        """A loop has no cuts, because its iterations are translated all at once."""
        match statement:
            case ir.If(then=then, otherwise=otherwise) if _has_call(statement):
                then = self._block(then, written)
                otherwise = self._block(otherwise, written)
                return replace(statement, then=then, otherwise=otherwise)
            case ir.Perform(procedure=called) if _has_call(statement):
                marked = replace(called, body=self._block(called.body, written))
                return replace(statement, procedure=marked)
        return statement


def _marking_of(action: ir.Action) -> _Marking:
    known: dict[type, _Marking] = ir.results_for(action)
    if _Marking not in known:
        known[_Marking] = _Marking(action)
    return known[_Marking]


def has_cuts(action: ir.Action) -> bool:
    """Whether an action may call one inherited action after another."""
    return bool(_marking_of(action).cuts)


@dataclass(frozen=True, kw_only=True)
class _PartPath(Path):
    """A path that has passed the point at which its part starts."""

    start: int
    end: int = END
    calls: tuple[str, ...] = ()


class _PartSteps(Steps):
    """The paths from one point to the next ones."""

    def __init__(self, encoding: Encoding, cut: _Cut) -> None:
        super().__init__(encoding.formulas)
        self._state = encoding.state
        self._cut = cut
        self._ended: list[_PartPath] = []

    def of_part(self, action: ir.Action, body: Block) -> list[_PartPath]:
        starts = self.starts(action, self._earlier_state())
        if self._cut.point == START:
            starts = [_PartPath(path.frame, path.ground, start=START) for path in starts]
        ends = [path for path in self.block(body, *starts) if isinstance(path, _PartPath)]
        return [*self._ended, *ends]

    def _earlier_state(self) -> State:
        """Its symbols have no axioms, which would otherwise become part of all later queries."""
        universe = self.universe
        signature = Signature(universe)
        earlier = dict(self._state)
        for variable in universe.protocol.variables:
            if variable.name in self._cut.written:
                name = f"{variable.name}!earlier"
                heights = tuple(map(universe.height, variable.keys))
                earlier[variable.name] = functools.partial(
                    signature.value, name, variable.value_type, heights=heights
                )
        return earlier

    def block(self, statements: Block, *starts: Path) -> list[Path]:
        paths = list(starts)
        for position, statement in enumerate(statements):
            match statement:
                case ir.Require(notes=[_Cut() as cut]) if cut == self._cut:
                    paths = self._restarted(paths, statements[position:])
                case ir.Require(notes=[_Cut(point=point)]):
                    self._ended += [
                        replace(p, end=point) for p in paths if isinstance(p, _PartPath)
                    ]
                    paths = [path for path in paths if not isinstance(path, _PartPath)]
                case ir.Require(notes=[InheritedCall(action=name)]):
                    paths = [_with_call(path, name) for path in paths]
                case _:
                    paths = super().block((statement,), *paths)
        return paths

    def _restarted(self, paths: Sequence[Path], rest: Block) -> list[Path]:
        """Paths that agree on the names in the rest of the block continue as one."""
        nodes = (node for statement in rest for node in ir.walk(statement, False))
        read = {node.name for node in nodes if isinstance(node, ir.Name)}
        alike: dict[object, list[Path]] = {}
        for path in paths:
            names = {name: value for name, value in path.frame.names.items() if name in read}
            key = tuple((name, id(value)) for name, value in names.items())
            alike.setdefault(key, []).append(replace(path, frame=Frame(names, self._state)))
        point = self._cut.point
        return [_PartPath(each[0].frame, _in_common(each), start=point) for each in alike.values()]


def _with_call(path: Path, action: str) -> Path:
    return replace(path, calls=(*path.calls, action)) if isinstance(path, _PartPath) else path


def _in_common(paths: Sequence[Path]) -> Ground:
    """What is known on all of some paths: the facts and the names from before they fork."""
    first = paths[0].ground
    common = Ground()
    for position, facts in enumerate(zip(*(path.facts for path in paths), strict=False)):
        if not all(map(facts[0].eq, facts)):
            break
        common.add(facts[0], first.labels[position])
    for key, name in first.named.items():
        if all(path.ground.named.get(key) is name for path in paths):
            common.named[key] = name
    return common


class CutAction:
    """The parts of one action."""

    def __init__(self, encoding: Encoding, name: str) -> None:
        self._encoding = encoding
        self._name = name
        marking = _marking_of(encoding.ir.action(name))
        rewritten = explicit(encoding.ir, marking.action, Sums.ORDERED)
        self._transient = [v for v in encoding.ir.variables if v.name in rewritten.flow.transient]
        self.cuts = [cut.point for cut in marking.cuts]
        self._paths: list[_PartPath] = []
        self.impossible: list[Path] = []
        """The paths whose conditions Z3 has found contradictory."""
        with encoding.universe.names_from(0) as numbers:
            for cut in (_Cut(START, frozenset()), *marking.cuts):
                for path in _PartSteps(encoding, cut).of_part(marking.action, rewritten.body):
                    (self._paths if encoding.is_possible(path) else self.impossible).append(path)
            self._free = next(numbers)

    def cases(self, claim: Claim) -> list[Case]:
        """The queries of a claim, the same ones at every call."""
        if claim.lemma in self._encoding.theorems:
            found = self._of_one_state(Obligation(IMPLICATION, claim.lemma), claim.point)
        else:
            found = self._of_parts(claim)
        if claim.point == END or claim.lemma == IN_BOUNDS:
            return found
        has_a_value = Obligation(IMPLICATION, DEFINED, about=frozenset({claim.lemma}))
        return [*found, *self._of_one_state(has_a_value, claim.point)]

    def _of_one_state(self, obligation: Obligation, point: int) -> list[Case]:
        return [Case(query, point, obligation) for query in self._encoding.queries(obligation)]

    def _of_parts(self, claim: Claim) -> list[Case]:
        encoding = self._encoding
        obligation = Obligation(self._name, claim.lemma)
        found = []
        with encoding.universe.names_from(self._free):
            for path in (each for each in self._paths if each.end == claim.point):
                if claim.lemma == IN_BOUNDS:
                    queries = list(self._beyond_bounds(path))
                else:
                    queries = encoding.queries_on(path, obligation)
                found += [Case(query, path.start, obligation, path.calls) for query in queries]
        return found

    def _beyond_bounds(self, path: Path) -> Iterator[Query]:
        """Any other variable gets only values that fit, or else the step leaves the scope."""
        encoding = self._encoding
        state = path.frame.state
        for variable in self._transient:
            if state[variable.name] is not encoding.state[variable.name]:
                ground = path.ground.copy(goal=True)
                fits = in_scope(variable, encoding.universe.roomy)
                goal = encoding.formulas.holds(fits, Frame({}, state), False, ground)
                yield Query.of(ground, goal)
