"""Finds the witnesses that a spec misses, although its parent reaches them with the same sizes.

What a shipped spec reaches is in a table, because people edit it where it is. Any other parent is
searched.
"""

from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass

from ionian.language.unedited import is_unedited
from ionian.model_check.explore.common import effort
from ionian.model_check.explore.common.witness_scopes import known_parent
from ionian.model_check.explore.confirm.result import Result, lost_witnesses
from ionian.model_check.shared.running.trace import shipped_name
from ionian.model_check.shared.words.caveats import Caveat
from ionian.model_check.shared.words.wording import listed
from ionian.platforms.progress import aside
from ionian.spec.language import IonianError, Protocol, Scope

MAX_SECONDS = 10.0
"""The nominal seconds of each search of a parent."""

type Search = Callable[[Protocol, Result], Result]
"""Searches a protocol for its witnesses, with the engine and the reductions of a result."""


@dataclass(frozen=True)
class Loss:
    """Some witnesses of a spec, and the parent that reaches them."""

    spec: type[Protocol]
    parent: str
    names: tuple[str, ...]

    def caveat(self) -> Caveat:
        """The loss in words, with the line that declares the loss."""
        them = "them" if self.names[1:] else "it"
        what = f"no run reaches {listed(self.names)}, but {self.parent} does with these sizes"
        fix = f"check the guards, or delete {them} if that is intended"
        if not any(name in vars(self.spec) for name in self.names):
            names = [f'"{name}"' for name in (*self.spec.dropped_witnesses, *self.names)]
            dropped = f"({', '.join(names)})" if names[1:] else f"({names[0]},)"
            fix = f"if that is intended, write dropped_witnesses = {dropped}"
        return Caveat("never_reached", what, (), fix)


def loss_among(missed: Sequence[str], passed: Sequence[Result], search: Search) -> Loss | None:
    """The missed witnesses that a parent reaches in the scope of one of some passing searches."""
    protocols = [result.origin.protocol for result in passed if result.origin.protocol]
    if not protocols or is_unedited(protocols[0].ir.place.file):
        return None
    spec = type(protocols[0])
    known = {name for result in passed for name in lost_witnesses(result)}
    if (lost := known.intersection(missed)) and (original := known_parent(protocols[0])):
        names = tuple(name for name in missed if name in lost)
        return Loss(spec, f"the original {original.name}", names)
    for parent in _own_parents(spec):
        # A replaced witness says something else than the parent's.
        shared = [each.name for each in parent.ir.of_kind("witness") if each in spec.ir.properties]
        wanted = [name for name in missed if name in shared]
        if names := _reached_by(parent, wanted, passed, search):
            return Loss(spec, parent.ir.name, names)
    return None


def _own_parents(spec: type[Protocol]) -> Iterator[type[Protocol]]:
    """The base classes with other steps, except the shipped specs and their proofs."""
    steps = [(spec.ir.init, spec.ir.actions)]
    for base in spec.__mro__[1:]:
        is_shipped = shipped_name(base) or base.__module__.startswith("ionian.proofs.")
        if is_shipped or base is Protocol or not issubclass(base, Protocol):
            continue
        if (base.ir.init, base.ir.actions) not in steps:
            steps.append((base.ir.init, base.ir.actions))
            yield base


def _reached_by(
    parent: type[Protocol], wanted: Sequence[str], passed: Sequence[Result], search: Search
) -> tuple[str, ...]:
    reached = set[str]()
    known = {*parent.sort_names(), *dict(parent.ir.constants), *dict(parent.ir.switches)}
    for result in passed:
        if reached.issuperset(wanted):
            break
        sizes = {name: size for name, size in result.origin.scope.sizes.items() if name in known}
        limit = effort.only((effort.limit(MAX_SECONDS),))
        # A parent that refuses these sizes, or has an error there, reaches nothing.
        with suppress(IonianError), aside(f"searching {parent.ir.name} for its witnesses"), limit:
            found = search(parent(Scope(**sizes)), result)
            if found.stopped == "interrupted":
                raise KeyboardInterrupt
            reached.update(name for name, depth in found.witnesses.items() if depth is not None)
    return tuple(name for name in wanted if name in reached)
