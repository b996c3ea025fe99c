"""The sequential objects with which a history is compared.

They are a register with compare-and-set, and a key-value store.

A model is a deterministic automaton for one key. Keys are independent objects, and a history is
linearizable if and only if its part for each object is (Herlihy and Wing, *Linearizability: A
Correctness Condition for Concurrent Objects*, 1990, theorem 1).
"""

import math
from abc import ABC, abstractmethod
from bisect import bisect_left
from collections.abc import Callable, Iterable, Mapping, Sequence
from copy import copy
from enum import Enum
from itertools import pairwise
from typing import ClassVar, Final, Literal, NamedTuple, Self

from ionian.model_check.histories.history import Operation, Value, shown
from ionian.model_check.shared.words.wording import counted
from ionian.page_paths import with_paths


class _Refusal(Enum):
    REFUSED = "refused"


REFUSED: Final = _Refusal.REFUSED
type Next = Value | Literal[_Refusal.REFUSED]


type Update = tuple[str, tuple[Value, ...]]
"""The effect of an operation, without its client: the function and its arguments."""


class Source(NamedTuple):
    """A way to create a value: an update of any value, or of one particular predecessor."""

    update: Update
    of_any: bool
    predecessor: Value = None


class Model(ABC):
    """An object with one value for each key."""

    name: ClassVar[str]
    title: ClassVar[str]
    """The name of the object in reports."""
    holds: ClassVar[str]
    """The possible values, as text."""
    initial: Value
    """The initial value of a key. The class has that of a key without data."""
    functions: ClassVar[Mapping[str, int]]
    """The operations, each with its number of arguments."""
    read: ClassVar[str]
    """The operation that changes nothing. If its outcome is unknown, it says nothing."""
    write: ClassVar[str]
    """The operation that leaves the same value, whatever the value before."""
    other_names: ClassVar[Mapping[str, str]] = {}
    """Names that other systems give to operations, each with what to write instead."""

    def with_first_value(self, value: Value) -> Self:
        """The same object with another initial value."""
        other = copy(self)
        other.initial = value
        return other

    @abstractmethod
    def apply(self, state: Value, operation: Operation) -> Next:
        """The value after an operation, or REFUSED if it cannot have returned its result.

        An unknown result fits any value.
        """

    def only_observes(self, operation: Operation) -> bool:
        """Whether a finished operation changes none of the values that fit its result."""
        return operation.function == self.read

    def overwrites(self, operation: Operation) -> bool:
        """Whether the value after an operation does not depend on the value before it."""
        return operation.function == self.write

    @abstractmethod
    def observed(self, operations: Iterable[Operation]) -> Callable[[Value], bool]:
        """A test of whether some operation can tell a value from others.

        A value also passes if this holds for a value that an operation creates from it.

        The search treats all other values as one state, because every operation rejects, overwrites
        and keeps them alike.
        """

    def may_be_needed(self, operations: Sequence[Operation]) -> Callable[[Operation], bool]:
        """A test of whether one of these operations may depend on an update of unknown outcome.

        If not, the update can be taken out of any linearization, and the rest is still one.
        """
        return lambda _: True

    @abstractmethod
    def required(self, operation: Operation) -> tuple[Value, ...]:
        """The value that a finished operation needs for its result, if only one value fits."""

    def rules_out(self, operation: Operation) -> bool:
        """Whether a finished operation fits several values, but not all.

        Such an operation shows only which value was absent.
        """
        return False

    @abstractmethod
    def sources(self, operations: Iterable[Operation]) -> Callable[[Value], list[Source]]:
        """All ways in which some of the operations can create a value."""

    def carries(self, update: Operation, value: Value) -> bool:
        """Whether a value shows what an update writes."""
        return update.arguments[-1] == value

    @abstractmethod
    def first_values(self, operations: Iterable[Operation]) -> Iterable[Value]:
        """The values that a key may have begun with, and that an operation can have observed."""

    def fault(self, operation: Operation) -> str | None:
        """Why an operation does not belong to this model, or None if it does."""
        arity = self.functions.get(operation.function)
        if arity is None:
            instead = self.other_names.get(operation.function.lower())
            hint = (
                f". Record it as {instead} ({with_paths('docs/how-to/test-another-system.md')})"
                if instead
                else ""
            )
            return (
                f"unknown operation {shown(operation.function)}; "
                f"the {self.name} model has {', '.join(self.functions)}{hint}"
            )
        if len(operation.arguments) != arity:
            given = len(operation.arguments)
            found = f"{operation.function} takes {counted(arity, 'argument')}; got {given}"
            if given == arity + 1 and operation.key is None:
                return f"{found}. If the first is the key, write it in the field `key`"
            return found
        values = (
            *operation.arguments,
            *(
                [operation.result]
                if operation.outcome == "ok" and operation.function == self.read
                else ()
            ),
        )
        if wrong := [v for v in values if not self.is_value(v)]:
            return f"the {self.name} model cannot hold {shown(wrong[0])}; it holds {self.holds}"
        return None

    def is_value(self, value: Value) -> bool:
        """Whether the object can hold a value."""
        return not isinstance(value, bool)

    def refusal(self, state: Value, operation: Operation) -> str:
        """Why `apply` rejected an operation."""
        return f"the value was {shown(state)}"


class Register(Model):
    """read() -> v, write(v), and cas(expected, new) -> whether the value was as expected.

    Without data, the value is null.
    """

    name, title, read, write = "register", "register", "read", "write"
    initial: Value = None
    holds = "numbers, strings and null"
    functions: ClassVar[Mapping[str, int]] = {"read": 0, "write": 1, "cas": 2}
    other_names: ClassVar[Mapping[str, str]] = {
        "get": "read",
        **dict.fromkeys(("put", "set"), "write"),
        **dict.fromkeys(("delete", "remove"), "write(null)"),
        **dict.fromkeys(("acquire", "lock"), "cas(null, owner)"),
        **dict.fromkeys(("release", "unlock"), "cas(owner, null)"),
    }

    def apply(self, state: Value, operation: Operation) -> Next:
        """The value that was written, swapped in or kept."""
        if operation.function == "read":
            return state if operation.result == state else REFUSED
        if operation.function == "write":
            return operation.arguments[0]
        expected, new = operation.arguments
        if operation.outcome == "ok" and operation.result != (state == expected):
            return REFUSED
        return new if state == expected else state

    def only_observes(self, operation: Operation) -> bool:
        """True for a read, and for a cas that did not swap or swapped a value for itself."""
        if operation.function == "cas":
            return operation.result is False or operation.arguments[0] == operation.arguments[1]
        return operation.function == "read"

    def observed(self, operations: Iterable[Operation]) -> Callable[[Value], bool]:
        """Reads and expected values of a cas distinguish values."""
        tested: set[Value] = set()
        for operation in operations:
            if operation.function == "read":
                tested.add(operation.result)
            elif operation.function == "cas":
                tested.add(operation.arguments[0])
        return tested.__contains__

    def may_be_needed(self, operations: Sequence[Operation]) -> Callable[[Operation], bool]:
        """An operation may see the new value. Or a cas that did not swap may miss the old one."""
        is_observed = self.observed(operations)
        missed: dict[Value, float] = {}
        for o in operations:
            if o.outcome == "ok" and self.rules_out(o):
                missed[o.arguments[0]] = max(o.end, missed.get(o.arguments[0], -math.inf))
        last_miss = max(missed.values(), default=-math.inf)

        def is_needed(update: Operation) -> bool:
            # A write can replace any value, and a cas only the one that it expects.
            is_cas = update.function == "cas"
            until = missed.get(update.arguments[0], -math.inf) if is_cas else last_miss
            return is_observed(update.arguments[-1]) or update.invoked <= until

        return is_needed

    def required(self, operation: Operation) -> tuple[Value, ...]:
        """The value that was read, or that a successful cas expected."""
        if operation.outcome != "ok" or operation.function == "write" or operation.result is False:
            return ()
        return (operation.result if operation.function == "read" else operation.arguments[0],)

    def rules_out(self, operation: Operation) -> bool:
        """True for a cas that did not swap."""
        return operation.function == "cas" and operation.result is False

    def sources(self, operations: Iterable[Operation]) -> Callable[[Value], list[Source]]:
        """Writes of the value, and cas operations to it."""
        found: dict[Value, set[Source]] = {}
        for operation in operations:
            if operation.function == "write":
                found.setdefault(operation.arguments[0], set()).add(
                    Source(("write", operation.arguments), of_any=True)
                )
            elif not self.only_observes(operation):
                expected, new = operation.arguments
                found.setdefault(new, set()).add(
                    Source(("cas", operation.arguments), of_any=False, predecessor=expected)
                )
        return lambda value: list(found.get(value, ()))

    def first_values(self, operations: Iterable[Operation]) -> Iterable[Value]:
        """The values that the first operations read or expected.

        The operation that observes the initial value comes before all others, except for a cas that
        did not swap.
        """
        happened = [o for o in operations if o.outcome != "fail"]
        first_return = min((o.end for o in happened if not self.rules_out(o)), default=math.inf)
        early = [o for o in happened if o.invoked <= first_return]
        read = [o.result for o in early if o.function == "read" and o.outcome == "ok"]
        return dict.fromkeys([*read, *(o.arguments[0] for o in early if o.function == "cas")])

    def fault(self, operation: Operation) -> str | None:
        """As for any model. Also, a finished cas must say whether it swapped."""
        if (
            operation.function == "cas"
            and operation.outcome == "ok"
            and not isinstance(operation.result, bool)
        ):
            return f"the result of cas must be true or false; got {shown(operation.result)}"
        return super().fault(operation)

    def refusal(self, state: Value, operation: Operation) -> str:
        """For a cas, the reason names the expected value."""
        if operation.function == "cas":
            swapped = "swapped" if operation.result else "did not swap"
            return (
                f"it expected {shown(operation.arguments[0])} and {swapped}, but the value was "
                f"{shown(state)}"
            )
        return super().refusal(state, operation)


class KeyValue(Model):
    """get() -> string, put(string) and append(string) for each key.

    A key that was never written holds the empty string.
    """

    name, title, read, write = "kv", "key-value store", "get", "put"
    initial: Value = ""
    holds = "strings"
    functions: ClassVar[Mapping[str, int]] = {"get": 0, "put": 1, "append": 1}
    other_names: ClassVar[Mapping[str, str]] = {
        "read": "get",
        **dict.fromkeys(("write", "set"), "put"),
        **dict.fromkeys(("delete", "remove"), "put('')"),
        **dict.fromkeys(
            ("cas", "acquire", "release", "lock", "unlock"), "cas with --model register"
        ),
    }

    def apply(self, state: Value, operation: Operation) -> Next:
        """The string after a put, an append or a get."""
        if operation.function == "get":
            return state if operation.result == state else REFUSED
        (text,) = operation.arguments
        return text if operation.function == "put" else f"{state}{text}"

    def observed(self, operations: Iterable[Operation]) -> Callable[[Value], bool]:
        """A string can be observed, directly or after appends, if a get's result begins with it."""
        seen = sorted(
            {str(operation.result) for operation in operations if operation.function == "get"}
        )

        def is_beginning(state: Value) -> bool:
            text = str(state)
            at = bisect_left(seen, text)
            return at < len(seen) and seen[at].startswith(text)

        return is_beginning

    def may_be_needed(self, operations: Sequence[Operation]) -> Callable[[Operation], bool]:
        """A get that observes a put begins with its string. One that observes an append has it."""
        is_beginning = self.observed(operations)
        seen = sorted({str(o.result) for o in operations if o.function == "get"})
        # Most results are the beginning of another one, and need no search of their own.
        longest = [text for text, after in pairwise([*seen, ""]) if not after.startswith(text)]
        all_text = "\n".join(longest)

        def is_needed(update: Operation) -> bool:
            text = str(update.arguments[0])
            return is_beginning(text) if update.function == "put" else text in all_text

        return is_needed

    def required(self, operation: Operation) -> tuple[Value, ...]:
        """The result of a get."""
        return (
            (operation.result,) if operation.outcome == "ok" and operation.function == "get" else ()
        )

    def sources(self, operations: Iterable[Operation]) -> Callable[[Value], list[Source]]:
        """Puts of the string, and appends of its suffixes."""
        updates = {
            (o.function, o.arguments[0]): (o.function, o.arguments)
            for o in operations
            if o.function != "get"
        }
        lengths = sorted(
            {len(str(text)) for function, text in updates if function == "append"} - {0}
        )

        def sources_of(value: Value) -> list[Source]:
            text = str(value)
            puts = [Source(updates["put", text], of_any=True)] if ("put", text) in updates else []
            endings = (text[-length:] for length in lengths if length <= len(text))
            return puts + [
                Source(updates["append", end], of_any=False, predecessor=text[: -len(end)])
                for end in endings
                if ("append", end) in updates
            ]

        return sources_of

    def carries(self, update: Operation, value: Value) -> bool:
        """A put begins the string, and an append may be anywhere in it."""
        written, text = str(update.arguments[0]), str(value)
        if not written:
            return update.function == "put" and not text
        return text.startswith(written) if update.function == "put" else written in text

    def first_values(self, operations: Iterable[Operation]) -> Iterable[Value]:
        """The prefixes of the strings that the first gets returned.

        The rest of each string was appended before the get.

        The get that observes the initial value comes before all others, and before all puts.
        """
        happened = [o for o in operations if o.outcome != "fail"]
        appends = [o for o in happened if o.function == "append"]
        first_return = min((o.end for o in happened if o.function != "append"), default=math.inf)
        found: dict[Value, None] = {}
        for get in (
            o
            for o in happened
            if o.function == "get" and o.outcome == "ok" and o.invoked <= first_return
        ):
            text = str(get.result)
            # Bit n: appends that can come before this get have n characters together.
            lengths = 1
            for append in (o for o in appends if o.invoked <= get.end):
                length = len(str(append.arguments[0]))
                lengths = lengths << length | (0 if append.end < get.invoked else lengths)
                lengths &= (2 << len(text)) - 1
            found.update(
                dict.fromkeys(
                    text[: len(text) - n] for n in range(len(text) + 1) if lengths >> n & 1
                )
            )
        return found

    def is_value(self, value: Value) -> bool:
        """Whether the value is a string."""
        return isinstance(value, str)


MODELS: Final[Mapping[str, Model]] = {model.name: model for model in (Register(), KeyValue())}
