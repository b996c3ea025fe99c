"""Remembers the steps that an `@explains` function has chosen.

It is evaluated after each event that changes a node, and mostly on the same few numbers. A mapping
function is pure, so those numbers determine its steps.
"""

import ast
from collections.abc import Sequence
from dataclasses import replace
from enum import Enum
from functools import lru_cache

from ionian.conformance.mappings.decorators import Kind
from ionian.conformance.mappings.evaluation import Effect, Step, Subject, evaluate
from ionian.conformance.mappings.in_runs import PLAIN
from ionian.conformance.mappings.reading import MappingFunction
from ionian.conformance.mappings.variants import Variant
from ionian.conformance.oracles.former_fields import abstract
from ionian.spec.language import SpecError

_IMMUTABLE = (int, Enum, bytes, type(None))
_MISSING = object()


class Explanation:
    """A function, with its results for immutable values."""

    def __init__(self, function: MappingFunction) -> None:
        self.function = function
        parts = [part for statement in function.body for part in ast.walk(statement)]
        self._fields = sorted({name for part in parts if (name := _field_of_the_node(part))})
        self._remembered = lru_cache(maxsize=4096, typed=True)(self._of_values)

    def steps(self, node: object, m: object, special: dict[str, object]) -> Sequence[Step]:
        """The steps for a node and a message. `special` is as in `Subject`."""
        values = []
        for name in self._fields:
            value = special[name] if name in special else getattr(node, name, _MISSING)
            if not isinstance(value, _IMMUTABLE):
                break
            values.append(value)
        else:
            if not self.function.messages and not self.function.set_syntax.sets:
                return self._remembered(*values)
        return self._evaluated(Subject(PLAIN, node, m, special))

    def _of_values(self, *values: object) -> Sequence[Step]:
        special = dict(zip(self._fields, values, strict=True))
        return self._evaluated(Subject(PLAIN, special=special))

    def _evaluated(self, subject: Subject) -> Sequence[Step]:
        return [
            step for step in effects_at_a_node(self.function, subject) if isinstance(step, Step)
        ]


def effects_at_a_node(function: MappingFunction, subject: Subject) -> list[Effect]:
    """A variant may name a field as the proof does, although a refactor has moved it."""
    try:
        return evaluate(function, subject)
    except SpecError:
        followers = [(is_one, abstract(each)) for is_one, each in subject.followers]
        return evaluate(
            function, replace(subject, node=abstract(subject.node), followers=followers)
        )


def _field_of_the_node(part: ast.AST) -> str:
    match part:
        case ast.Attribute(ast.Name("node"), name):
            return name
    return ""


@lru_cache(maxsize=4)
def explanations_of(variant: Variant) -> Sequence[Explanation]:
    """All runs of a variant share them."""
    return [Explanation(function) for function in variant.marked(Kind.EXPLAINS)]
