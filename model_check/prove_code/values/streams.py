"""A model of iterators: generator expressions, `map`, `filter`, `zip` and the like.

How a `Stream` is read depends on its source:

- A few items are read one by one, as in Python (`__next__`).
- For an open list, the functions run once, on the item at a symbolic position (`take`, `find`).
- For a container of nodes, they run for each watched node (`of_all_nodes`).

The last two differ from Python in when and how often the functions run, so they refuse functions
with effects. Taking an item counts as a change of the iterator. Where the model cannot say what is
left of an iterator, it refuses each further use.
"""

from collections.abc import Callable, Iterable, Iterator
from functools import partial
from types import FrameType, GeneratorType
from typing import Self, cast

from ionian.model_check.prove_code.values.choices import Case, as_int, joined, truth
from ionian.model_check.prove_code.values.clusters import Cluster
from ionian.model_check.prove_code.values.containers import (
    iterated,
)
from ionian.model_check.prove_code.values.lists import (
    Content,
    Deque,
    Function,
    Items,
    Lazy,
    List,
    Range,
    is_open,
    items_in,
    items_of,
    passing_prefix,
)
from ionian.model_check.prove_code.values.per_node_containers import PerNodeContainer
from ionian.model_check.prove_code.values.rows import Rows
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.tables import Table, cases_in, to_iterate
from ionian.model_check.prove_code.values.terms import INDEX, Int, Opaque, Symbolic, all_of

_BROKEN = cast("Iterator[object]", Opaque())
"""Takes the place of an iterator whose remaining items are unknown. It refuses each use."""


class Derived(Symbolic):
    """What `zip` and similar functions make of open streams.

    As in Python, it reads them only when used.

    `enumerate(entries.commands)` in `Configurations.store` is one. Reading the list early would
    miss a change between the call and the loop.
    """

    __slots__ = ("bases", "combine")
    stands_for = Iterator

    def __init__(
        self, combine: Callable[[list[Items[object]]], Items[object]], *bases: Stream
    ) -> None:
        self.combine = combine
        self.bases = bases

    def items(self) -> Items[object]:
        """The combined items. This uses the underlying streams up."""
        if not all(base.is_open() for base in self.bases):
            raise Undecided("a list changes while an iterator reads it")
        return read_ahead(lambda: self.combine([items_of(base) for base in self.bases]))


def read_ahead[T](read: Callable[[], T]) -> T:
    """Evaluate items earlier than Python would. An error is refused: Python may never reach it."""
    try:
        return read()
    except Exception as error:
        reason = "a function of each item of a list of any length may raise an error"
        raise Undecided(reason) from error


class Stream(Lazy):
    """`make(item) for item in source if keep(item)`. Every iterator of the code has this form.

    `[p.id for p in self.followers if p.active]` cannot run item by item, because the source has any
    length. So the three parts are kept, and `take` or `find` applies them to an arbitrary item. A
    stream is used up as in Python, or code that reads an iterator twice would be proved.
    """

    __slots__ = ("_iterator", "_version", "keep", "make", "source")
    stands_for = Iterator

    def __init__(
        self,
        source: object,
        make: Function | None = None,
        keep: Function | None = None,
    ) -> None:
        super().__init__()
        self.source: object = to_iterate(source)
        if type(self.source) is Stream and self.source.is_open():
            self.source = Derived(lambda columns: columns[0], self.source)
        self.make = make
        self.keep = keep
        self._iterator: Iterator[object] | None = None
        self._version = self._present_version()
        if not isinstance(
            self.source, Table | PerNodeContainer | List | Range | Derived | list | tuple
        ):
            self._iterator = iterated(self.source)  # as in Python, this runs or raises at once

    def _present_version(self) -> object:
        source = self.source
        if type(source) is Deque:
            return id(source.content), source.content
        return source.version() if isinstance(source, Table | PerNodeContainer) else None

    def _begin(self) -> None:
        """Refuse if the source has changed since this iterator was made."""
        if self._present_version() != self._version:
            raise Undecided("a container changes while an iterator reads it")

    def is_open(self) -> bool:
        """Whether it has any number of items."""
        return self._iterator is None and (type(self.source) is Derived or is_open(self.source))

    def _streams(self) -> list[Stream]:
        bases = self.source.bases if type(self.source) is Derived else ()
        return [self, *[stream for base in bases for stream in base._streams()]]

    def down_to_a_generator(self) -> tuple[list[Stream], FrameType | None]:
        """The iterators through which it reads one of the code's generators, and its frame."""
        if type(self.source) is not Stream:
            return [self], self.source.gi_frame if type(self.source) is GeneratorType else None
        inner, frame = self.source.down_to_a_generator()
        return [self, *inner], frame

    def closed_to(self, function: Function) -> Function:
        """The same function, which must not take an item from this stream."""

        def call(item: object) -> object:
            iterator = self._iterator
            self._iterator = _BROKEN
            try:
                return function(item)
            finally:
                self._iterator = iterator

        return call

    def is_computed(self) -> bool:
        """Whether a function makes or chooses its items."""
        return any(stream.make or stream.keep for stream in self._streams())

    def lists(self) -> list[List]:
        """The lists that it reads."""
        return [stream.source for stream in self._streams() if isinstance(stream.source, List)]

    def __iter__(self) -> Self:
        return self

    def __len__(self) -> int:
        raise TypeError("an iterator has no length")  # `[*stream]` asks, and then iterates

    def __bool__(self) -> bool:
        return True

    def __next__(self) -> object:
        self.changes()
        if self._iterator is None:
            self._begin()
            self._iterator = iterated(self.source)
        # After an error, `map` continues and a generator does not. So the rest is not modelled.
        iterator = self._iterator
        self._iterator = _BROKEN
        try:
            next_item = self._next_of(iterator)
        except (StopIteration, RuntimeError) as error:
            if isinstance(error.__cause__ or error, StopIteration):
                raise Undecided("a StopIteration within an iterator is not modelled") from error
            raise
        self._iterator = iterator
        if not next_item:
            raise StopIteration
        return next_item[0]

    def _next_of(self, iterator: Iterator[object]) -> list[object]:
        for item in iterator:
            if self.keep is None or self.keep(item):
                return [item if self.make is None else self.make(item)]
        return []

    def _open_source(self) -> Items[object]:
        self._begin()
        self.changes()
        source = self.source
        self.source = Opaque()  # what is left of it after a search is not modelled
        return source.items() if type(source) is Derived else items_in(source)

    def take(self) -> Content:
        """Use the iterator up, and return its items."""
        if not self.is_open():
            return [item for item in self]  # noqa: C416  # `list` would ask for a length
        source = self._open_source()
        make = self.make
        if self.keep is not None:
            source = read_ahead(partial(_filtered, source, self.keep))
        if make is None:
            return source
        return Items(source.size, now.path.tabulate(source.size, lambda i: make(source.read(i))))

    def find(self, test: Function) -> list[object]:
        """The first item that passes a test, or no item. The stream is open."""
        source = self._open_source()

        def passing(index: int) -> list[object]:
            item = source.read(index)
            if self.keep is not None and not self.keep(item):
                return []
            item = item if self.make is None else self.make(item)
            return [item] if test(item) else []

        index = now.run.first(0, source.size - 1, passing)
        if index is None:
            return []
        found = cast("list[object]", next(Stream([index], lambda _: passing(index))))
        if not found:
            raise Undecided("a search through a list of any length continues after its match")
        return found

    def cases(self) -> list[Case[object]]:
        """All items, each with its condition. Over a set or a dict, this need not fork."""
        found = self._merged() if self._iterator is None and not self.is_open() else None
        if found is None:
            return cases_in(self.take())
        self.changes()
        self._iterator = iter(())
        return found

    def handed_over(self) -> Stream | None:
        """A copy, if nothing can show how far it is read. This one then refuses each use."""
        self._begin()
        is_per_node = isinstance(self.source, PerNodeContainer)  # its rows allow no effect
        if self._iterator is not None or not (is_per_node or self._merged() is not None):
            return None
        self.changes()
        self._iterator = _BROKEN
        return Stream(self.source, self.make, self.keep)

    def has_all_nodes(self) -> bool:
        """Whether it is unread and reads a per-node container, perhaps through other iterators."""
        if type(self.source) is Stream:
            return self.source.has_all_nodes()
        return isinstance(self.source, PerNodeContainer) and self._iterator is None

    def of_all_nodes(self, reads_all: bool = False) -> Rows:
        """All items of a per-node source. If Python stops early, the rest is not modelled."""
        self._begin()
        self.changes()
        source = self.source
        assert isinstance(source, PerNodeContainer | Stream), "the caller has asked for that"
        self.source = Opaque()  # its functions must not read it
        rows = source.of_all_nodes(reads_all) if isinstance(source, Stream) else source.yielded()
        found = rows.each(self.make, self.keep)
        if reads_all:
            self.source = ()
            self._iterator = iter(())
        return found

    def read_by_a_loop(self) -> tuple[PerNodeContainer, Callable[[object], Iterable[object]]]:
        """Its per-node source, and what it lazily makes of one item. It then refuses each use."""
        self._begin()
        self.changes()
        source = self.source
        self.source = Opaque()
        self._iterator = _BROKEN
        if isinstance(source, Stream):
            nodes, inner = source.read_by_a_loop()
            return nodes, lambda item: Stream(inner(item), self.make, self.keep)
        assert isinstance(source, PerNodeContainer), "the caller has asked for that"
        return source, lambda item: Stream([item], self.make, self.keep)

    def continue_with(self, rest: Stream) -> None:
        """Take all further items from another iterator."""
        self.source = self._iterator = rest

    def innermost_source(self) -> object:
        """What it reads, perhaps through other iterators."""
        return self.source.innermost_source() if type(self.source) is Stream else self.source

    def unread_table(self) -> Table | None:
        """The set or the dict that it reads, unless it has begun."""
        return self.source if self._iterator is None and isinstance(self.source, Table) else None

    def of_a_table(self) -> Rows | None:
        """All items as rows, if it is unread and reads a set or a dict. They have no order."""
        if (source := self.unread_table()) is None:
            return None
        self._begin()
        self.changes()
        self.source = ()
        self._iterator = iter(())
        cases = tuple(source.cases())
        places = Cluster(range(len(cases)))
        places.role = ""
        places.unseen = 0
        return Rows(places, cases, 0).each(self.make, self.keep)

    def numbers(self) -> list[int] | None:
        """The items in some order, if they are integers that come from a set or a dict."""
        is_new = self._iterator is None and isinstance(self.source, Table)
        found = self._merged() if is_new else None
        if found is None or any(type(item) not in (int, Int) for _, item in found):
            return None
        return [as_int(item) for present, item in self.cases() if present]

    def _merged(self) -> list[Case[object]] | None:
        """The items of a small source, each with its condition. None if that needs a fork."""
        self._begin()
        source = self.source
        if isinstance(source, Table):
            cases = source.cases()
        elif type(source) in (List, list, tuple):
            cases = [(True, item) for item in iterated(source)]
        else:
            return None
        results = []
        for present, item in cases:
            kept = True if self.keep is None else _without_fork(self.keep, item, as_test=True)
            made = item if self.make is None else _without_fork(self.make, item, as_test=False)
            if type(kept) is Opaque or type(made) is Opaque:
                return None
            results.append((all_of(present, kept), made))
        return results


def _filtered(items: Items[object], keep: Function) -> Items[object]:
    """The items that pass a test.

    If they are one end of the list, as with a limit on a sorted one, the result is a slice. All
    that is known of neighbouring items then still holds, and a replay takes the same path.
    """
    if (size := passing_prefix(items, keep)) is not None:
        return items.part(0, size)
    if (size := passing_prefix(items, lambda item: not keep(item))) is not None:
        return items.part(size, items.size)
    return now.path.subsequence(items, keep)


def yielded_by[T](values: Iterator[T]) -> Items[T]:
    """The items of an iterator, for a claim. Each is made only when it is read."""
    iterator: object = values
    if type(iterator) is not Stream or not iterator.is_open() or iterator.keep or not iterator.make:
        return items_of(values)
    source = iterator._open_source()
    make = iterator.make
    if now.path.outcomes(lambda: make(source.read(INDEX))) is None:
        raise Undecided("an iterator over a list of any length has an effect")
    return Items(source.size, lambda i: cast("T", make(source.read(i))))


def _without_fork(function: Function, item: object, as_test: bool) -> object:
    """`function(item)` as one value. Opaque if the function has an effect or may raise."""
    outcomes = now.path.outcomes(lambda: truth(function(item)) if as_test else function(item))
    if outcomes is None or outcomes.raises is not False:
        return Opaque()
    return joined(outcomes.cases)
