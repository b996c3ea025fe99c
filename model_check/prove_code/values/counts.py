"""A model of a dict of statistics, such as `self.received[type(message)] += 1`.

Safety should not depend on such counters, so the model stores nothing. Each read gives a new,
arbitrary integer, and any key may be present or absent. That includes whatever the real dict would
answer, because only integers may be stored. If safety does depend on a counter, the proof fails.
"""

from collections import Counter, defaultdict
from typing import ClassVar

from ionian.model_check.prove_code.values.choices import is_int
from ionian.model_check.prove_code.values.containers import Mutable
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.tables import members_of


class Counts(Mutable):
    """A `dict` of counters. Its subclasses differ in what reading a missing key does."""

    __slots__ = ()
    parts = ("has_changed",)
    stands_for: ClassVar[type] = dict

    def __getitem__(self, key: object) -> int:
        if self.stands_for is dict and key not in self:
            raise KeyError(key)
        if self.stands_for is defaultdict:
            self.changes()
        return self._any_number(key)

    def __contains__(self, key: object) -> bool:
        return bool(self._any_number(key))

    def __setitem__(self, key: object, value: object) -> None:
        members_of([key])  # it refuses a key whose hash could raise or run code
        if not is_int(value):
            raise Undecided("a dict of counts may hold only numbers")
        self.changes()

    def get(self, key: object, default: object = None) -> object:
        """An arbitrary integer on one path, and the default on another."""
        return self._any_number(key) if key in self else default

    def clear(self) -> None:
        """Only announce the change, since no content is stored."""
        self.changes()

    @staticmethod
    def _any_number(key: object) -> int:
        members_of([key])
        found = now.run.new("count", int)
        now.run.approximate()
        return found


class _Counter(Counts):
    __slots__ = ()
    stands_for = Counter


class _DefaultDict(Counts):
    __slots__ = ()
    stands_for = defaultdict


def counts(kind: type) -> object:
    """Any dict, Counter or `defaultdict(int)`. In a replay, it is empty."""
    if now.is_symbolic:
        return {model.stands_for: model for model in (Counts, _Counter, _DefaultDict)}[kind]()
    return defaultdict(int) if kind is defaultdict else kind()
