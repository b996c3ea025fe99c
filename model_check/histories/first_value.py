"""The value of a key before its history began, if the history does not record it.

A history of a running system begins with data that were written before. The initial value of a key
is then unknown, but it is one value: the same for all operations until the first update. So the
operations on a key are linearizable if they are for one of the possible initial values. Only the
values that some operation can have observed need a search of their own (`Model.first_values`). All
others are alike, and one value that occurs nowhere in the history represents them.
"""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace

from ionian.model_check.histories.history import Operation, Value, shown
from ionian.model_check.histories.models import Model
from ionian.model_check.shared.words.caveats import Caveat, Effect
from ionian.model_check.shared.words.wording import counted

UNOBSERVED = "(first value)"
"""A placeholder for an initial value that no operation observes.

If the history contains this string, it gets more parentheses.
"""
TIMEOUT_IS_NO_FAILURE = "a timeout is not a failure: log it as unknown, or as :info in Jepsen"


@dataclass(frozen=True)
class FirstValue:
    """A key had this value before the history began, as `operation` shows.

    Attributes:
        creator: An update in the history that creates this value, too. Then the assumption may hide
            a fault: the update took effect twice, too early, or although it failed.
        is_known: False if the history only shows that the key had some value.
        may_be_a_timeout: Whether `creator` is logged as failed, and a search has confirmed that
            `operation` fits without an initial value if the outcome of `creator` is unknown.
    """

    key: str | None
    value: Value
    operation: Operation
    creator: Operation | None = None
    is_known: bool = True
    may_be_a_timeout: bool = False

    def __str__(self) -> str:
        name = "the register" if self.key is None else f"key {shown(self.key)}"
        held = shown(self.value) if self.is_known else "some value"
        return f"{name} held {held} before the history began ({self.operation.place})"

    def to_json(self) -> dict[str, object]:
        """An entry of the list `first_values` in JSON."""
        # A number with many digits has a subclass of `float`, which strict encoders refuse.
        plain = float(self.value) if isinstance(self.value, float) else self.value
        value = {"value": plain} if self.is_known else {}
        return {"key": self.key, **value, "line": self.operation.line}


def possible_models(operations: Sequence[Operation], model: Model) -> list[Model]:
    """The model with each initial value that may matter.

    Values that no operation creates come first, because the history needs them. Then comes the
    value that no operation observes.
    """
    found = model.first_values(operations)
    sources = model.sources(operations)
    needed = [value for value in found if not sources(value)]
    unobserved = UNOBSERVED
    while any(
        isinstance(value, str) and unobserved in value
        for o in operations
        for value in (*o.arguments, o.result)
    ):
        unobserved = f"({unobserved})"
    return [
        model.with_first_value(value)
        for value in (*needed, unobserved, *(value for value in found if value not in needed))
    ]


def modest_first(operations: Sequence[Operation], model: Model) -> list[Model]:
    """The possible models. No data comes first, and values that an update creates come last."""
    starts = possible_models(operations, model)
    if len(starts) == 1:
        return starts
    creator = creators(operations, model)
    return sorted(starts, key=lambda m: (m.initial != model.initial, bool(creator(m.initial))))


def creators(operations: Sequence[Operation], model: Model) -> Callable[[Value], Operation | None]:
    """For a value, an update that creates it if it takes effect, whatever its client was told."""
    updates = {(o.function, o.arguments): o for o in operations[::-1] if o.function != model.read}
    swapping = (replace(o, result=None) if o.result is False else o for o in updates.values())
    sources = model.sources(swapping)

    def creator(value: Value) -> Operation | None:
        found = (updates[source.update] for source in sources(value))
        return min(found, key=lambda o: o.line, default=None)

    return creator


def assumed_first_value(
    order: Sequence[Operation],
    operations: Sequence[Operation],
    start: Model,
    without_data: Value,
    refuted: Sequence[Model],
) -> FirstValue | None:
    """What a linearization from `start` assumes, after the `refuted` initial values did not fit."""
    if start.initial == without_data or not order:
        return None
    if start.observed(order)(start.initial):
        witness = next((o for o in order if start.required(o)), order[0])
        creator = creators(operations, start)(start.initial)
        return FirstValue(witness.key, start.initial, witness, creator)
    if any(other.initial == without_data for other in refuted):
        return FirstValue(order[0].key, start.initial, order[0], is_known=False)
    return None


def caveats_of_first_values(found: Sequence[FirstValue], *, are_declared: bool) -> Iterator[Caveat]:
    """What a verdict assumes. That prevents a passing verdict, unless data is declared."""
    effect: Effect = "note" if are_declared else "not_green"
    declare = "if there was data, add --initial-values unknown; if not, --initial-values empty"
    doubtful = [] if are_declared else [value for value in found if value.creator is not None]
    failed = [value for value in found if value.may_be_a_timeout]
    if failed:
        fix = f"{TIMEOUT_IS_NO_FAILURE}; --initial-values empty shows the violation"
        yield Caveat("assumed", _doubt(failed[0]), fix=fix, effect=effect)
    elif doubtful:
        yield Caveat("assumed", _doubt(doubtful[0]), fix=declare, effect=effect)
    plain = [value for value in found if are_declared or value.creator is None]
    if plain := [value for value in plain if value not in failed[:1]]:
        others = f", and {counted(len(plain) - 1, 'other key')} had a value, too"
        what = f"{plain[0]}{others if len(plain) > 1 else ''}"
        yield Caveat("assumed", what, fix="" if are_declared else declare, effect=effect)


def _doubt(value: FirstValue) -> str:
    assert value.creator is not None, "only such a value is doubtful"
    but = "but" if value.may_be_a_timeout else "but perhaps"
    return f"{value}, {but} {value.creator} (line {value.creator.line}) explains that value, too"
