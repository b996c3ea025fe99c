"""Chooses the small scopes in which lemmas are sought."""

import itertools
from collections.abc import Iterator
from dataclasses import replace

import z3

from ionian.language import ir
from ionian.language.declarations.scope_sizes import kind_names
from ionian.language.types import INT, SetType, closure
from ionian.language.values.context import QuorumSystem
from ionian.model_check.bounded.values import Domains
from ionian.model_check.infer_lemmas.language.quorum_predicates import is_round
from ionian.model_check.infer_lemmas.scopes.instance import MAX_MEMBERS
from ionian.model_check.prove.encoding.thresholds.inventory import inventory_of
from ionian.model_check.prove.encoding.thresholds.sizes import corner_sizes
from ionian.model_check.prove.encoding.thresholds.terms import as_z3, size_of
from ionian.spec.language import Protocol, Scope
from ionian.spec.quorums import explicit

type Sizes = dict[str, int]
type Systems = dict[str, QuorumSystem]
_FEW_MEMBERS = 60
"""If no set then has more possible members than this, every sort begins with three elements."""
_ROUNDS = 5
_MAX_VOTERS, _MAX_SETTINGS = 7, 3


def first_scopes(spec: type[Protocol]) -> list[Protocol]:
    """The scope of most of the work, that scope with each sort larger, and some tiny ones.

    Switches are on, except in further scopes of the first size. Each kind of quorum has all nodes
    once, so that the others are as small as they can be. The list is empty if the first scope has a
    set with too many possible members.
    """
    switched, corners, spec = _other_settings(spec), corner_sizes(spec.ir), _whole(spec)
    base = _base(spec)
    if _members(spec, base) > MAX_MEMBERS:
        return []
    grown = [base | {name: size + 1} for name, size in base.items()]
    tiny = [dict.fromkeys(base, 2), dict.fromkeys(base, 1)]
    tiny += [tiny[0] | each.values for each in corners]
    tight = _constants(spec, base)[1:_MAX_SETTINGS]
    settings = [base, *(base | setting for setting in (*tight, *switched))]
    voters = _voters(spec)
    if not voters:
        return list(_fitting(spec, [*settings, *grown, *tiny]))
    # A proof covers all quorums that intersect. What holds only for majorities must be refuted.
    more_voters = [base | {name: base[name] + 1} for name in voters]
    others = [sizes for sizes in grown if sizes not in more_voters] or [base]
    free = ir.sorts_with_quorums(spec.ir) - {s.name for s in inventory_of(spec.ir).majorities}
    sorts = () if spec.ir.quorum_kinds else spec.sort_names().items()
    dictators: Systems = {name: explicit([1]) for name, sort in sorts if sort.name in free}
    everyone = {sort: base[name] for name, sort in spec.sort_names().items()}
    uneven = [base | {name: everyone[kind.sort]} for name, kind in kind_names(spec.ir).items()]
    return [
        *_fitting(spec, settings),
        *_fitting(spec, others, dictators),
        *_fitting(spec, [*more_voters, *tiny, *uneven]),
    ]


def quorum_scopes(spec: type[Protocol]) -> list[Protocol]:
    """The first scopes, and those that refute the weak lemmas about quorums and rounds.

    The last scopes have five rounds. "A promise hides no vote" is about three ballots, ballot 0
    often means none, and the last ballot has no future.
    """
    first, spec = first_scopes(spec), _whole(spec)
    base, sorts = _base(spec), spec.sort_names()
    longer = [base | {name: _ROUNDS} for name, sort in sorts.items() if is_round(sort)]
    return first and [*first, *_fitting(spec, [*_with_two_faults(spec), *longer])]


def _with_two_faults(spec: type[Protocol]) -> list[Sizes]:
    """A scope in which no constant is 1. With f = 1, a lemma may take any two nodes for f + 1."""
    base = _base(spec)
    if all(1 not in each.values() for each in _constants(spec, base)[:1]):
        return []
    few = {name: min(size, 2) for name, size in base.items()}
    wanted = (few | dict.fromkeys(_voters(spec), size) for size in range(3, _MAX_VOTERS + 1))
    allowed = (sizes | each for sizes in wanted for each in _constants(spec, sizes))
    return [sizes for sizes in allowed if min(sizes.values()) > 1][:1]


def larger_scopes(spec: type[Protocol]) -> list[Protocol]:
    """Scopes for lemmas that fit all of the first ones, and that the prover still rejects."""
    switched, spec = _other_settings(spec), _whole(spec)
    base = _base(spec)
    grown = [base | {name: size + 2} for name, size in base.items()]
    together = {name: size + 1 for name, size in base.items()}
    wanted = [together, *grown] if len(base) > 1 else grown
    return list(_fitting(spec, [*wanted, *(together | setting for setting in switched)]))


def _other_settings(spec: type[Protocol]) -> list[Sizes]:
    """The switches that are off: all, each alone, and all but one."""
    names = [name for name, _ in spec.ir.switches]
    alone = [[name] for name in names]
    others = [[other for other in names if other != name] for name in names]
    return [dict.fromkeys(off, 0) for off in (names, *alone, *others) if off]


def _whole(spec: type[Protocol]) -> type[Protocol]:
    """The spec as the prover sees it, in any scope.

    A switch becomes a constant, so that no setting leaves out a variable or a property. An element
    that a witness names, such as `Term(3)`, need not exist.
    """
    if not (spec.ir.switches or spec.ir.named_elements):
        return spec
    constants = (*spec.ir.constants, *spec.ir.switches)
    whole = replace(spec.ir, switches=(), constants=constants, named_elements=())
    inherited = {"__module__": spec.__module__, "optional_parts": spec.optional_parts}
    return type(spec.__name__, (spec,), {**inherited, "ir": whole})


def _voters(spec: type[Protocol]) -> list[str]:
    names = ir.sorts_with_quorums(spec.ir) | {s.name for s in inventory_of(spec.ir).sized}
    return [name for name, sort in spec.sort_names().items() if sort.name in names]


def _base(spec: type[Protocol]) -> Sizes:
    """Three nodes, or as few more as the guards of `init` need: four for `len(Node) > 3 * f`."""
    small, sized = _small(spec), inventory_of(spec.ir).sized
    counted = [name for name, sort in spec.sort_names().items() if sort in sized]
    wanted = [small | dict.fromkeys(counted, size) for size in range(3, _MAX_VOTERS + 1)]
    allowed = [(sizes, found[0]) for sizes in wanted if (found := _constants(spec, sizes))]
    return min(allowed, key=lambda each: 0 in each[1].values(), default=(small,))[0]


def _constants(spec: type[Protocol], sizes: Sizes) -> list[Sizes]:
    """The constants that only just pass the guards of `init`, best first; else any that pass.

    With more room, a lemma could rely on an intersection that other scopes lack. The value 0 comes
    last, because it switches a part of the protocol off, such as its faults.
    """
    assumed = inventory_of(spec.ir).assumed()
    names = list(dict.fromkeys(n.name for n in ir.walk_all(assumed) if isinstance(n, ir.Constant)))
    sorts = spec.sort_names().items()
    known = [(as_z3(size_of(s)), z3.IntVal(sizes[name] + s.cls.beyond)) for name, s in sorts]
    guard = z3.substitute(z3.And(*map(as_z3, assumed)), *known)
    unknown = [as_z3(ir.Constant(type=INT, name=name)) for name in names]

    def passes(values: tuple[int, ...]) -> bool:
        given = zip(unknown, map(z3.IntVal, values), strict=True)
        return bool(z3.is_true(z3.simplify(z3.substitute(guard, *given))))

    def is_tight(values: tuple[int, ...]) -> bool:
        moved = ((i, x + step) for i, x in enumerate(values) for step in (-1, 1) if x + step >= 0)
        return not all(passes((*values[:i], x, *values[i + 1 :])) for i, x in moved)

    choices = itertools.product(range(max(sizes.values(), default=0) + 2), repeat=len(names))
    allowed = sorted(filter(passes, choices), key=lambda v: (0 in v, max(v, default=0), sum(v)))
    best = [values for values in allowed if (0 in values) == (0 in allowed[0])]
    return [dict(zip(names, v, strict=True)) for v in list(filter(is_tight, best)) or best[:1]]


def _small(spec: type[Protocol]) -> Sizes:
    sorts, voters = spec.sort_names(), _voters(spec)
    three = {name: 2 if sort.position else 3 for name, sort in sorts.items()}
    if len(sorts) <= 3 and _members(spec, three) <= _FEW_MEMBERS:
        return three
    values = [name for name, sort in sorts.items() if not (sort.ordered or name in voters)]
    return three | dict.fromkeys(values, 2)


def _at(spec: type[Protocol], sizes: Sizes, quorums: Systems | None = None) -> Protocol:
    constants = {name: 1 for name, _ in spec.ir.constants}
    return spec(Scope(**constants | sizes), quorums=quorums)


def _members(spec: type[Protocol], sizes: Sizes) -> int:
    """The possible members of the largest set."""
    domains = Domains(_at(spec, sizes))
    types = closure(variable.type for variable in spec.ir.variables)
    return max((domains.count(t.of) for t in types if isinstance(t, SetType)), default=0)


def _fitting(
    spec: type[Protocol], wanted: list[Sizes], quorums: Systems | None = None
) -> Iterator[Protocol]:
    for number, sizes in enumerate(wanted):
        if sizes not in wanted[:number] and _members(spec, sizes) <= MAX_MEMBERS:
            for constants in _constants(spec, sizes)[:1]:
                yield _at(spec, constants | sizes, quorums)
