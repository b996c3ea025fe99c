"""Finds the updates that finished operations still need.

An update is needed if no other one can create an observed value.

If clients write distinct values, an observed value has one source. This is an update that exists
once, and that creates the value from any predecessor or from one only. The same may hold for this
predecessor, and so on: a *chain* of sources. Until the operation that observed the value is placed,
two rules hold:

- No update of the chain may be placed where it creates another value.
- Once the chain has begun, the search may not leave it, because its first update does not come
  back.

(Gibbons and Korach, *Testing Shared Memories*, 1997, decide histories of such a register in
polynomial time. This module only prunes.) If values are written twice, chains are short or empty,
and nothing is pruned.

An update is *idle* if it creates no needed value. If it needs no value itself, it can be placed
anywhere in its time.
"""

from collections import Counter
from collections.abc import Sequence

from ionian.model_check.histories.history import Operation, Value
from ionian.model_check.histories.models import Model, Source, Update

_MAX_TEXT = 20_000_000
"""The total length of all values in characters. Above this limit, nothing is pruned."""
_NONE = -1


class NeededUpdates:
    """For each value, the chain of updates that creates it, as far as the search needs it.

    Attributes:
        home: For each update in a chain, the only value that it creates there.
        last: For each update in a chain, the number of the last operation that needs it.
        first: For each value, the first update of its chain.
        idle: The updates that create no needed value.
    """

    def __init__(
        self, operations: Sequence[Operation], numbers: Sequence[int], model: Model
    ) -> None:
        """`numbers` numbers the operations in the order in which they become possible."""
        self.home: dict[Update, Value] = {}
        self.last: dict[Update, int] = {}
        self.first: dict[Value, Update] = {}
        self.idle: frozenset[Update] = frozenset()
        counts = Counter(update_of(o) for o in operations if o.function != model.read)
        needed: dict[Value, int] = {}
        for operation, number in zip(operations, numbers, strict=True):
            for value in model.required(operation):
                needed[value] = max(number, needed.get(value, _NONE))
        sources = _possible(_all_sources(needed, operations, model), model.initial)
        made: dict[Update, set[Value]] = {}
        for value, found in sources.items():
            for source in found:
                made.setdefault(source.update, set()).add(value)
        if needed.keys() <= sources.keys() and not any(
            o.outcome == "ok" and model.rules_out(o) for o in operations
        ):
            self.idle = frozenset(counts.keys() - made.keys())
        in_chain = {
            update for update, values in made.items() if len(values) == 1 and counts[update] == 1
        }
        self._follow(sources, needed, in_chain, model)

    def _follow(
        self,
        sources: dict[Value, list[Source]],
        needed: dict[Value, int],
        in_chain: set[Update],
        model: Model,
    ) -> None:
        """Follow single sources from each value without one, towards the values created from it.

        Then record backwards what is needed.
        """
        single = {
            value: found[0]
            for value, found in sources.items()
            if len(found) == 1 and value != model.initial
        }
        children: dict[Value, list[Value]] = {}
        order = []
        for value, source in single.items():
            if source.of_any or source.predecessor not in single:
                order.append(value)
            if not source.of_any:
                children.setdefault(source.predecessor, []).append(value)
        for value in order:
            source = single[value]
            begun = None if source.of_any else self.first.get(source.predecessor)
            if begun is not None or source.update in in_chain:
                self.first[value] = source.update if begun is None else begun
            order.extend(children.get(value, ()))
        latest: dict[Value, int] = {}
        for value in reversed(order):
            latest[value] = max(
                [needed.get(value, _NONE), *(latest[child] for child in children.get(value, ()))]
            )
            if single[value].update in in_chain:
                self.home[single[value].update], self.last[single[value].update] = (
                    value,
                    latest[value],
                )


def update_of(operation: Operation) -> Update:
    """The effect of an operation, without its client."""
    return operation.function, operation.arguments


def _possible(sources: dict[Value, list[Source]], initial: Value) -> dict[Value, list[Source]]:
    """Without the sources whose predecessor can never exist.

    An append of "0;" seems to create "10;" from "1". Such a second source would break each chain.
    """
    children: dict[Value, list[Value]] = {}
    waiting = [initial]
    for value, found in sources.items():
        for source in found:
            if source.of_any:
                waiting.append(value)
            else:
                children.setdefault(source.predecessor, []).append(value)
    reached: set[Value] = set()
    while waiting:
        reached.add(value := waiting.pop())
        waiting += children.pop(value, ())
    return {
        value: [source for source in found if source.of_any or source.predecessor in reached]
        for value, found in sources.items()
    }


def _all_sources(
    needed: dict[Value, int], operations: Sequence[Operation], model: Model
) -> dict[Value, list[Source]]:
    """The sources of the needed values, of their predecessors, and so on."""
    sources_of = model.sources(operations)
    found: dict[Value, list[Source]] = {}
    waiting, text = list(needed), 0
    while waiting:
        value = waiting.pop()
        if value in found:
            continue
        text += len(value) + 1 if isinstance(value, str) else 1
        if text > _MAX_TEXT:
            return {}
        found[value] = sources_of(value)
        waiting.extend(source.predecessor for source in found[value] if not source.of_any)
    return found
