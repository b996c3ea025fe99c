"""Iterators. To take an item from one is a change, like any other."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from typing import Any, Self

from model_check.symbolic.values.choices import Case, joined, resolve, truth
from model_check.symbolic.values.lists import Items, List, Mutable, Range, is_open
from model_check.symbolic.values.run import now
from model_check.symbolic.values.signals import Undecided
from model_check.symbolic.values.tables import Table, cases_in
from model_check.symbolic.values.terms import Opaque, all_of

Function = Callable[[Any], Any]


class Stream(Mutable):
    """`make(item) for item in source if keep(item)`. Every iterator of the code has this form."""

    __slots__ = ("_iterator", "keep", "make", "source")
    stands_for = type(iter(()))

    def __init__(
        self, source: Iterable[Any], make: Function | None = None, keep: Function | None = None
    ) -> None:
        super().__init__()
        self.source: Any = resolve(source)
        if type(self.source) is Stream and self.source.is_open():
            self.source = List(self.source.take())
        self.make = make
        self.keep = keep
        self._iterator: Iterator[Any] | None = None

    def is_open(self) -> bool:
        """Whether it has any number of items."""
        return self._iterator is None and is_open(self.source)

    def __iter__(self) -> Self:
        return self

    def __len__(self) -> int:
        raise TypeError("an iterator has no length")  # `[*stream]` asks, and then iterates

    def __bool__(self) -> bool:
        return True

    def __next__(self) -> Any:
        self.changes()
        if self._iterator is None:
            self._iterator = iter(self.source)
        while True:
            item = next(self._iterator)
            if self.keep is None or self.keep(item):
                return item if self.make is None else self.make(item)

    def _open_source(self) -> Items[Any]:
        self.changes()
        source: List | Range = self.source
        self.source = Opaque()  # what is left of it after a search has no model
        assert isinstance(source.content, Items), "the stream is open"
        return source.content

    def take(self) -> list[Any] | Items[Any]:
        """All items."""
        if not self.is_open():
            return [item for item in self]  # noqa: C416  # `list` would ask for a length
        if self.keep is not None:
            raise Undecided("to filter a list of any length has no model")
        source, make = self._open_source(), self.make
        if make is None:
            return source
        return Items(source.size, now.path.tabulate(source.size, lambda i: make(source.read(i))))

    def find(self, test: Function) -> list[Any]:
        """The first item that passes a test, or no item. The stream is open."""
        source = self._open_source()

        def passing(index: int) -> list[Any]:
            item = source.read(index)
            if self.keep is not None and not self.keep(item):
                return []
            item = item if self.make is None else self.make(item)
            return [item] if test(item) else []

        index = now.run.first(0, source.size - 1, passing)
        return [] if index is None else passing(index)

    def cases(self) -> list[Case[Any]]:
        """All items, each with its condition. Over a set or a dict, this need not fork."""
        found = self._merged() if self._iterator is None and not self.is_open() else None
        if found is None:
            return cases_in(self.take())
        self.changes()
        self._iterator = iter(())
        return found

    def _merged(self) -> list[Case[Any]] | None:
        source = self.source
        if isinstance(source, Table):
            cases = source.cases()
        elif type(source) in (List, list, tuple):
            cases = [(True, item) for item in source]
        else:
            return None
        found = []
        for present, item in cases:
            kept = True if self.keep is None else _without_fork(self.keep, item, as_test=True)
            made = item if self.make is None else _without_fork(self.make, item, as_test=False)
            if type(kept) is Opaque or type(made) is Opaque:
                return None
            found.append((all_of(present, kept), made))
        return found


def _without_fork(function: Function, item: object, as_test: bool) -> Any:
    """Opaque if the function has an effect or may raise."""
    outcomes = now.path.outcomes(lambda: truth(function(item)) if as_test else function(item))
    if outcomes is None or outcomes.raises is not False:
        return Opaque()
    return joined(outcomes.cases)
