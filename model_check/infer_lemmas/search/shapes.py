"""The shapes of clauses, from simple to rich. Each level of the search adds some."""

import functools
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Literal

from ionian.language import ir
from ionian.model_check.infer_lemmas.language.clauses import Clause, Facts
from ionian.model_check.infer_lemmas.language.predicates import Kind, Predicate, quorums_of
from ionian.model_check.infer_lemmas.scopes.samples import Point, Samples
from ionian.model_check.infer_lemmas.search.existential_clauses import WitnessedClauses
from ionian.model_check.infer_lemmas.search.generalizing import generalized
from ionian.model_check.infer_lemmas.search.universal_clauses import PlainClauses

type Finder = PlainClauses | WitnessedClauses


@dataclass(frozen=True)
class Shape:
    """Clauses of `size` literals, of which at most `conclusions` are not premises.

    They are tried from `level` on. Each sort has two variables, and one sort has `variables`.
    The form `exists` allows the predicates of that kind; `quorum` and `element` end in a witness.
    A plain clause has no kind of predicate after `up_to`, and at most `facts` that read the state.
    """

    level: int
    size: int
    conclusions: int = 1
    variables: int = 2
    form: Literal["plain", "exists", "quorum", "element"] = "plain"
    facts: int | None = None
    up_to: Kind = Kind.CHAIN


SHAPES = (
    Shape(1, 1),
    Shape(1, 2),
    Shape(2, 2, conclusions=2),
    Shape(1, 3),
    Shape(1, 2, variables=3),
    Shape(1, 3, variables=3),
    Shape(1, 4),
    Shape(1, 4, variables=3),
    Shape(2, 2, form="quorum"),
    Shape(2, 3, form="quorum"),
    Shape(2, 4, form="quorum"),
    Shape(2, 3, conclusions=3),
    Shape(2, 3, variables=4),
    Shape(2, 4, variables=4),
    Shape(2, 3, conclusions=3, variables=3),
    Shape(3, 2, conclusions=2, form="exists"),
    Shape(3, 2, form="element"),
    Shape(3, 3, conclusions=3, form="exists"),
    Shape(3, 3, form="element"),
    Shape(3, 3, conclusions=3, form="element"),
    Shape(3, 5),
    Shape(3, 5, variables=3),
    Shape(4, 4, conclusions=4),
    Shape(4, 4, conclusions=4, variables=3),
    Shape(4, 4, form="element"),
    Shape(4, 4, conclusions=3, form="element"),
    Shape(4, 4, conclusions=2, form="quorum"),
    Shape(4, 5, form="quorum"),
    Shape(4, 5, variables=4),
    Shape(5, 4, conclusions=4, form="exists"),
    Shape(5, 4, conclusions=4, variables=4),
    Shape(5, 4, conclusions=4, form="element"),
    Shape(5, 5, conclusions=3, variables=3),
    Shape(5, 6, conclusions=2, variables=3),
)
"""In the order in which they are tried."""
LEVELS = range(1, 1 + max(shape.level for shape in SHAPES))

_TWO_FACTS = (
    Shape(1, 1),
    Shape(1, 2, facts=1),
    Shape(1, 2, conclusions=2),
    Shape(1, 3, facts=2),
    Shape(1, 3, variables=3, facts=2),
    Shape(1, 4, variables=3, facts=2),
)
_THREE_FACTS = (
    Shape(1, 3),
    Shape(1, 3, variables=3),
    Shape(1, 4, facts=3),
    Shape(1, 4, variables=3, facts=3),
    Shape(1, 3, conclusions=3),
)
QUORUM_SHAPES = (
    *(replace(shape, up_to=Kind.COMPARISON) for shape in _TWO_FACTS),
    *(replace(shape, up_to=Kind.QUORUM) for shape in _TWO_FACTS),
    *_TWO_FACTS[:3],
    *(replace(shape, up_to=Kind.COMPARISON) for shape in _THREE_FACTS),
    *_TWO_FACTS[3:],
    *_THREE_FACTS,
    Shape(1, 5, facts=3),
    Shape(1, 4),
    Shape(1, 4, variables=3),
    Shape(2, 5, variables=3, facts=3),
    Shape(2, 5, facts=4),
    Shape(2, 4, conclusions=2),
    Shape(2, 5, variables=3, facts=4),
    Shape(2, 4, variables=4, facts=3),
)
"""The shapes of the stage for quorums, by their facts: `b < c` and `v != w` are nearly free.

Most lemmas that a person writes relate two facts under some order. By size alone, a roundabout
clause of three facts would win over them, and then need lemmas of its own.
"""
QUORUM_LEVELS = range(1, 1 + max(shape.level for shape in QUORUM_SHAPES))


class Separator:
    """Finds the simplest clause of a level that separates a state from the samples.

    It calls `tick` regularly, which may raise an exception to end the search.
    """

    def __init__(
        self,
        spec: ir.ProtocolIR,
        predicates: Sequence[Predicate],
        samples: Samples,
        level: int,
        tick: Callable[[], None],
        shapes: Sequence[Shape] = SHAPES,
        avoided: Collection[Facts] = (),
    ) -> None:
        self.predicates, self.samples, self.tick = predicates, samples, tick
        self.avoided = avoided
        self.shapes = [shape for shape in shapes if shape.level <= level]
        about_state = [p for p in predicates if p.kind != Kind.ORDER]
        self.sorts = [s for s in spec.sorts if any(s in p.sorts for p in about_state)]
        self.quorums = quorums_of(spec)
        self._finders = functools.cache(lambda *key: list(self._make(*key)))

    def separate(self, state: Point) -> Clause | None:
        """A clause that is false in the state and true in all samples. None if there is none."""
        for shape in self.shapes:
            for finder in self._finders(shape.form, shape.variables, shape.up_to):
                if isinstance(finder, PlainClauses):
                    found = finder.separate(state, shape.size, shape.conclusions, shape.facts)
                else:
                    found = finder.separate(state, shape.size, shape.conclusions)
                if found:
                    return generalized(found, self.samples)
        return None

    def _make(self, form: str, variables: int, up_to: Kind) -> Iterator[Finder]:
        two = dict.fromkeys(self.sorts, 2)
        if form in ("plain", "exists"):
            used = [p for p in self.predicates if form == "exists" or p.kind != Kind.EXISTS]
            used = [p for p in used if p.kind <= up_to]
            for counts in [two] if variables == 2 else [two | {s: variables} for s in self.sorts]:
                yield PlainClauses(used, counts, self.samples, self.tick, self.avoided)
            return
        for sort in self.sorts:
            own, counts = [each for each in self.quorums if each.sort == sort], two | {sort: 1}
            for each in own if form == "quorum" else [None]:
                yield WitnessedClauses(self.predicates, counts, self.samples, self.tick, sort, each)
