"""Chooses the small scopes in which lemmas are sought."""

from __future__ import annotations

from collections.abc import Iterator

from model_check.bounded.values import Domains
from model_check.infer.scopes.instance import MOST_MEMBERS
from spec.language import Protocol, Scope, ir
from spec.language.context import QuorumSystem
from spec.language.types import SetType, closure
from spec.quorums import explicit

Sizes = dict[str, int]
Systems = dict[str, QuorumSystem]
_FEW_MEMBERS = 60
"""If no set then has more possible members than this, every sort begins with three elements."""


def first_scopes(spec: type[Protocol]) -> list[Protocol]:
    """The scope of most of the work, that scope with each sort larger, and two tiny ones.

    Empty if the first has a set with too many possible members.
    """
    base = _base(spec)
    if _members(spec, base) > MOST_MEMBERS:
        return []
    grown = [base | {name: size + 1} for name, size in base.items()]
    tiny = [dict.fromkeys(base, 2), dict.fromkeys(base, 1)]
    voters = _voters(spec)
    if not voters:
        return list(_fitting(spec, [base, *grown, *tiny]))
    # A proof covers all quorums that intersect. What holds only for majorities must be refuted.
    more_voters = [base | {name: base[name] + 1} for name in voters]
    others = [sizes for sizes in grown if sizes not in more_voters] or [base]
    dictators: Systems = dict.fromkeys(voters, explicit([1]))
    return [
        *_fitting(spec, [base]),
        *_fitting(spec, others, dictators),
        *_fitting(spec, [*more_voters, *tiny]),
    ]


def larger_scopes(spec: type[Protocol]) -> list[Protocol]:
    """Scopes for lemmas that fit all of the first ones, and that the prover still rejects."""
    base = _base(spec)
    grown = [base | {name: size + 2} for name, size in base.items()]
    together = {name: size + 1 for name, size in base.items()}
    return list(_fitting(spec, [together, *grown] if len(base) > 1 else grown))


def _voters(spec: type[Protocol]) -> list[str]:
    names = ir.sorts_with_quorums(spec.ir)
    return [name for name, sort in spec.sort_names().items() if sort.name in names]


def _base(spec: type[Protocol]) -> Sizes:
    sorts, voters = spec.sort_names(), _voters(spec)
    three = {name: 2 if sort.position else 3 for name, sort in sorts.items()}
    if len(sorts) <= 3 and _members(spec, three) <= _FEW_MEMBERS:
        return three
    values = [name for name, sort in sorts.items() if not (sort.ordered or name in voters)]
    return three | dict.fromkeys(values, 2)


def _at(spec: type[Protocol], sizes: Sizes, quorums: Systems | None = None) -> Protocol:
    switches = {name: 1 for name, _ in spec.ir.switches}
    return spec(Scope(**sizes, **switches), quorums=quorums)


def _members(spec: type[Protocol], sizes: Sizes) -> int:
    """The possible members of the largest set."""
    domains = Domains(_at(spec, sizes))
    types = closure(variable.type for variable in spec.ir.variables)
    return max((domains.count(t.of) for t in types if isinstance(t, SetType)), default=0)


def _fitting(
    spec: type[Protocol], wanted: list[Sizes], quorums: Systems | None = None
) -> Iterator[Protocol]:
    for number, sizes in enumerate(wanted):
        if sizes not in wanted[:number] and _members(spec, sizes) <= MOST_MEMBERS:
            yield _at(spec, sizes, quorums)
