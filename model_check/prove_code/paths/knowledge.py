"""The inputs, facts and claims that a path has collected, and how a join combines them.

A join runs each branch of an `if` from the same state. Within a branch these collections only grow,
so cutting them back to their earlier sizes undoes it. `of_either` then combines what two branches
have added. If only the branch for `c` has the fact or the claim `x > 0`, the result has "c implies
x > 0". So neither branch borrows a fact from the other, and no claim is lost.
"""

from collections.abc import Callable
from dataclasses import dataclass, field, fields
from functools import partial
from typing import Any, NamedTuple

from ionian.model_check.prove_code.paths.solver import Facts
from ionian.model_check.prove_code.paths.universals import Points, Universal
from ionian.model_check.prove_code.values.clusters import Tally
from ionian.model_check.prove_code.values.signals import Claim, Unlike
from ionian.model_check.prove_code.values.terms import (
    Term,
    all_of,
    any_of,
    implies,
    ite,
    key_of,
    not_,
)

type Wish = Callable[[list[int]], list[bool]]


class Function(NamedTuple):
    """An input that is a function of an index."""

    kind: type
    build: Callable[[Any], Any]
    space: str


@dataclass(eq=False)
class Knowledge:
    """The inputs, facts and claims of a path, or those that one branch has added."""

    facts: Facts = field(default_factory=dict)
    """Forks are decided by these alone. That is fast, and at worst adds impossible paths."""
    known: dict[object, None] = field(default_factory=dict)
    """The keys of all formulas that are true here, including those that follow from the facts."""
    universals: list[Universal] = field(default_factory=list)
    points: Points = field(default_factory=dict)
    stops: Points = field(default_factory=dict)
    """The points at which a search has stopped."""
    inputs: dict[str, Term] = field(default_factory=dict)
    functions: dict[str, Function] = field(default_factory=dict)
    wishes: list[Wish] = field(default_factory=list)
    marks: list[tuple[tuple[str, int], bool]] = field(default_factory=list)
    """Blocks that this path may be the first to reach, each with its condition."""
    tallies: list[Tally] = field(default_factory=list)
    """What the code has counted in a cluster of any size, in the order of time."""
    claims: list[tuple[Claim, bool | Universal]] = field(default_factory=list)
    """The claims that are not proved yet."""

    def sizes(self) -> list[int]:
        """The present size of each collection, to which `cut_back` can return."""
        return [len(getattr(self, name)) for name in _PARTS]

    def cut_back(self, sizes: list[int]) -> Knowledge:
        """Remove all that was added since it had these sizes, and return that."""
        added = Knowledge()
        for name, size in zip(_PARTS, sizes, strict=True):
            part = getattr(self, name)
            if len(part) == size:
                continue
            if type(part) is list:
                setattr(added, name, part[size:])
                del part[size:]
            else:
                newest = [part.popitem() for _ in range(len(part) - size)]
                setattr(added, name, dict(reversed(newest)))
        return added

    def learn(self, more: Knowledge) -> None:
        """Add what a branch has learnt."""
        for name in _PARTS:
            if added := getattr(more, name):
                part = getattr(self, name)
                (part.extend if type(part) is list else part.update)(added)


_PARTS = [part.name for part in fields(Knowledge)]


def of_either(is_a: bool, a: Knowledge, b: Knowledge) -> Knowledge:
    """What both branches know stays. All else gets its branch as a premise. Raises Unlike.

    Both must have the same facts about all indexes.
    """
    if _kinds_of_tallies(a) != _kinds_of_tallies(b):
        raise Unlike
    combined = Knowledge(
        tallies=[y.unless(is_a, x) for x, y in zip(a.tallies, b.tallies, strict=True)],
        facts={key: fact for key, fact in a.facts.items() if key in b.facts},
        known={key: None for key in a.known if key in b.known},
        universals=a.universals,
        points=a.points | b.points,
        stops=a.stops | b.stops,
        inputs=a.inputs | b.inputs,
        functions=a.functions | b.functions,
    )
    for when, own, other in ((is_a, a, b), (not_(is_a), b, a)):
        facts = [f for key, f in own.facts.items() if key not in other.facts and f is not when]
        fact: object = implies(when, all_of(*facts))
        if fact is False:
            raise Unlike
        if fact is not True:
            combined.facts[key_of(fact)] = fact
        for claim, goal in own.claims:
            if isinstance(goal, Universal):
                raise Unlike
            combined.claims.append((claim, implies(when, goal)))
        combined.wishes += [partial(_wished_if, when, wish) for wish in own.wishes]
    mine = _by_block(a)
    theirs = _by_block(b)
    for block in mine | theirs:
        combined.marks.append((block, ite(is_a, mine.get(block, False), theirs.get(block, False))))
    return combined


def _kinds_of_tallies(learnt: Knowledge) -> list[tuple[str, bool, bool]]:
    return [(tally.role, tally.among is None, tally.has_reached) for tally in learnt.tallies]


def _by_block(learnt: Knowledge) -> dict[tuple[str, int], bool]:
    found: dict[tuple[str, int], bool] = {}
    for block, when in learnt.marks:
        found[block] = any_of(found.get(block, False), when)
    return found


def _wished_if(when: bool, wish: Wish, indexes: list[int]) -> list[bool]:
    return [implies(when, each) for each in wish(indexes)]
