"""Names the reductions that an unfinished search could have used."""

import math
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace

from ionian.model_check.explore.common.contract import MAX_PERMUTATIONS, NotCompilable
from ionian.model_check.explore.common.method import Method
from ionian.model_check.explore.common.temporal import temporal
from ionian.model_check.explore.prepare.normal_form.steps import searched
from ionian.model_check.explore.prepare.reduction.covering import obstacle
from ionian.model_check.explore.prepare.reduction.locality import NotLocal
from ionian.model_check.explore.prepare.reduction.message_sets import received_sets
from ionian.model_check.explore.prepare.reduction.messages import message_sets
from ionian.model_check.explore.prepare.stage import Prepared
from ionian.model_check.shared.running.evaluation import DEADLOCK
from ionian.spec.language import Protocol
from ionian.spec.quorums import symmetric


def unused_reductions(prepared: Prepared) -> tuple[str, ...]:
    """The options that the request lacks, and that the spec and the other options allow."""
    protocol, options = prepared.protocol, prepared.options
    names_liveness = any(p.name in (options.properties or ()) for p in temporal(protocol))
    if names_liveness or options.unfair:
        return ()
    symmetry = ["--symmetry"] if not options.symmetry and _is_symmetric(protocol) else []
    return (*symmetry, *_of_messages(prepared))


def permutation_count(protocol: Protocol) -> int:
    """The number of ways to rename the elements of all unordered sorts."""
    return math.prod(map(math.factorial, _unordered_sizes(protocol).values()))


def _unordered_sizes(protocol: Protocol) -> dict[type, int]:
    return {s.cls: protocol.context.sizes[s.cls] for s in protocol.ir.sorts if not s.ordered}


def _is_symmetric(protocol: Protocol) -> bool:
    if not 1 < permutation_count(protocol) <= MAX_PERMUTATIONS:
        return False
    sizes = _unordered_sizes(protocol)
    return all(symmetric(protocol.context.quorums[sort], size) for sort, size in sizes.items())


def _of_messages(prepared: Prepared) -> Iterator[str]:
    asked = prepared.options
    if asked.boxes or asked.max_depth is not None or DEADLOCK in (asked.properties or ()):
        return
    can_cover = not obstacle(asked, prepared.request.on)
    options = replace(asked.at(Method.COVERING if can_cover else Method.EAGER), deadlock=False)
    protocol = searched(prepared.protocol, options)
    if not message_sets(protocol, options) & received_sets(protocol.ir):
        return
    if not asked.eager:
        yield "--eager"
    if can_cover and not asked.cover:
        yield "--cover"
    if asked.engine == "native":
        from ionian.model_check.explore.search.boxes.applicability import locality_of  # noqa: PLC0415  # it loads LLVM

        with suppress(NotLocal, NotCompilable):
            locality_of(protocol, options.at(Method.BOXES))
            yield "--boxes"
