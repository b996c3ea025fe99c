"""Searches for the smallest cluster in which a wrong threshold leads to a violation.

`2 * f + 1` votes are enough among four nodes, and too few among five. So the sizes come from
arithmetic (`encoding/thresholds/sizes.py`), not from the spec's default scope. They have one to
seven nodes, and up to twelve where sets need not intersect.
"""

from collections.abc import Collection, Iterator, Mapping
from contextlib import suppress
from dataclasses import replace

from ionian.language.declarations.scope_sizes import kind_names
from ionian.language.execution.action_arguments import initial_choices
from ionian.model_check.cross_check import (
    EFFORT,
    Claim,
    Refutation,
    cross_check,
    small_scopes,
)
from ionian.model_check.prove.counterexamples.false_lemmas import as_short_refutation
from ionian.model_check.prove.encoding.thresholds.inventory import inventory_of, majority_of
from ionian.model_check.prove.encoding.thresholds.sizes import (
    EACH_UP_TO,
    Sizes,
    allows,
    small_sizes,
)
from ionian.model_check.shared.running.trace import Trace, scope_option
from ionian.model_check.shared.verdicts.quorum_notes import unmet
from ionian.model_check.shared.words.wording import counted, listed
from ionian.platforms.progress import aside
from ionian.spec.language import IonianError, Protocol, Scope, ScopeError, SpecError

_MAX_INITIAL_CHOICES = 5_000
_CROSS_CHECKED, _COMPILED = 3, 3
"""How many of the sizes a cross-check adds, and how many may get a compiled search."""


def scopes_to_cross_check(spec: type[Protocol], without: Collection[str] = ()) -> list[Protocol]:
    """The small scopes that the assumptions allow, and some with the sizes for thresholds."""
    removed = frozenset(without)
    found = [p for p in small_scopes(spec, without) if allows(spec.ir, removed, p.scope.sizes)]
    known = [protocol.scope.sizes for protocol in found]
    clusters = list(_clusters(spec, removed))
    new = [
        (sizes, protocol)
        for sizes, protocol in clusters
        if all(sizes.within(scope).values != sizes.values for scope in known)
        and max(sizes.sorts.values(), default=0) <= EACH_UP_TO
    ]
    new.sort(key=lambda each: not each[0].is_suspect)
    if not found and not new:  # the assumptions demand a larger cluster
        new = clusters[:1]
    return found + [protocol for _, protocol in new[:_CROSS_CHECKED]]


def smallest_violation(
    spec: type[Protocol], names: Collection[str], known: Refutation | None, seconds: float
) -> Refutation | None:
    """A run that violates one of some properties, in a smaller cluster than the known run.

    Each cluster gets a short search by CPython. A few also get walks that only make progress, which
    suit a large cluster, and then `seconds` of a compiled search.
    """
    clusters, claim = list(_clusters(spec, frozenset())), Claim(names, history_fits=False)
    doubted = _doubted(spec, [sizes for sizes, _ in clusters])
    for sizes, protocol in clusters:
        if known is not None and sizes.rank >= sizes.within(known.trace.origin.scope.sizes).rank:
            break
        # The obligation `defined` reports an expression without a value.
        with suppress(SpecError), aside(f"searching {in_words(spec, sizes.values)}"):
            found = cross_check([protocol], claim, effort=EFFORT // 4)
            is_open = sizes in doubted and not (found.refutation or found.searched[0].complete)
            if is_open:
                found = cross_check([protocol], replace(claim, walks_undo=False))
            run = found.refutation.trace if found.refutation else None
            if run is None and is_open:
                run = compiled_search(protocol, names, seconds)
            if run is not None:
                return as_short_refutation(run, names)
    return None


def in_words(spec: type[Protocol], scope: Mapping[str, int]) -> str:
    """Such as `with 5 nodes and f = 1`. Empty if no size matters."""
    for sizes in (each.within(scope) for each in small_sizes(spec.ir)[:1]):
        sorts = [
            counted(size, name.replace("_", " "), scope_option(name)[2:].replace("-", " "))
            for name, size in sizes.sorts.items()
        ]
        return f"with {listed([*sorts, *(f'{n} = {v}' for n, v in sizes.constants.items())])}"
    return ""


def _clusters(spec: type[Protocol], without: frozenset[str]) -> Iterator[tuple[Sizes, Protocol]]:
    """The spec at each of its small sizes. The other sorts are as in the default scope."""
    default = spec.default_scope.sizes if spec.default_scope else {}
    others = {name: 3 if sort.ordered else 2 for name, sort in spec.sort_names().items()}
    others |= {name: size for name, size in default.items() if name not in kind_names(spec.ir)}
    others |= {name: 1 for name, _ in spec.ir.switches}
    for sizes in small_sizes(spec.ir, without):
        try:
            protocol = spec(Scope(**others | sizes.values), without=tuple(without))
            initial_choices(protocol.ir.init, protocol.context, _MAX_INITIAL_CHOICES)
        except ScopeError:
            continue
        if not unmet(protocol):
            yield sizes, protocol


def _doubted(spec: type[Protocol], sizes: list[Sizes]) -> list[Sizes]:
    """The sizes that are worth compiling. With only majorities, a lemma is probably missing."""
    found = inventory_of(spec.ir)
    is_usual = all(found.among(each, [majority_of(each.sort)]) for each in found.thresholds)
    has_large_literal = any(2 * most > EACH_UP_TO for most in found.few.values())
    if found.sized and is_usual and not has_large_literal:
        return []
    suspects = [each for each in sizes if each.is_suspect]
    return (suspects or [s for s in sizes if max(s.sorts.values(), default=0) > 2])[:_COMPILED]


def compiled_search(protocol: Protocol, names: Collection[str], seconds: float) -> Trace | None:
    """A run that violates one of some properties, if the search of `check` finds one in time."""
    from ionian.model_check.checking.check import check  # noqa: PLC0415  # few proofs need LLVM

    for symmetry, boxes in ((True, True), (True, False), (False, False)):
        with suppress(IonianError):  # the spec does not suit a reduction
            return check(
                protocol,
                properties=tuple(names),
                symmetry=symmetry,
                boxes=boxes,
                certify=False,
                max_time=seconds,
                times_preparation=False,
                rule_evidence=False,
                needs_witnesses=False,
            ).trace
    return None
