"""Rules for unbounded loops. Each checks its preconditions, or raises Undecided.

A path cannot run a loop whose length is a variable. Take a list `reads` of any length n:

    done = 0
    for read in reads:
        answer(read)
        done += 1

This becomes two paths. The first runs the body once, for `reads[i]` with any i below n and any
`done` from 0 on. It proves the claims about that answer, and ends. The second continues after the
loop, and knows of `done` only that it is at least 0. Together they cover every n.

The rules are:

- A search, `for x in xs: if test: return`, jumps to the first item that passes the test.
- Any other loop runs one arbitrary iteration from an arbitrary state, or has ended in such a state.
  The obligation's `Frame` says what an iteration may change, and what holds between iterations.
- If only the last iteration of a `while` counts, it needs no invariant. The loop then has no
  iteration, or has one from an arbitrary state, after which it ends. The path continues.
- A loop within a helper object is of the second kind, with a frame that changes only that object
  (`shapes/helper_loops.py`).
- A loop over a cluster of any size is of the second kind, and must not end early,
  unless it is a search or only fills a container (`node_loops.py`).

A local number may grow in an iteration, and a local flag may change. Other local names that the
loop assigns have no known value at the start of an iteration, or after the loop.

The second rule is the usual induction with a loop invariant, and is called a *cut* here. Take
`for p in followers: self.send_append(p)`:

1. Claim the invariant before the loop (`Frame.check`).
2. Give all that an iteration may change arbitrary values that satisfy it (`Frame.forget`).
3. Fork. One path runs the body for an arbitrary follower, claims the invariant again, and ends. It
   is refused if it has changed anything else. The other path continues after the loop.
"""

import inspect
import sys
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from types import FrameType
from typing import Any

from ionian.model_check.prove_code.code.node_generators import reads_any_number_of_nodes, started
from ionian.model_check.prove_code.values.choices import as_int, is_int, one_of, resolve
from ionian.model_check.prove_code.values.clusters import is_zero
from ionian.model_check.prove_code.values.dicts import View
from ionian.model_check.prove_code.values.lists import Items, List, content_of, is_open
from ionian.model_check.prove_code.values.per_node_containers import PerNodeContainer
from ionian.model_check.prove_code.values.rows import Rows, demand, go_through_all_nodes, refuse
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Covered, PathEnd, Undecided, Unmergeable
from ionian.model_check.prove_code.values.streams import Stream
from ionian.model_check.prove_code.values.tables import to_iterate
from ionian.model_check.prove_code.values.terms import Bool, Int, Opaque, all_of, flag, number

type _ItemsFor = Callable[[object], Iterable[object]]
_MAX_ROUNDS = 16
"""A `while` whose test is plain runs as in Python, for this many iterations."""


class Frame:
    """A loop invariant, with what an iteration may change. This base class allows no change."""

    def takes_one_round_of(self, values: object) -> bool:
        """Whether to treat a plain list like one of any length, because that saves paths."""
        return False

    def for_loop(self, names: Mapping[str, object], items: Items[Any]) -> Frame:
        """The frame of a `for` over these items, in a function with these local names."""
        return self

    def while_loop(self, names: Mapping[str, object]) -> Frame:
        """The frame of a `while`, in a function with these local names."""
        return self

    def for_last_round(self, names: Mapping[str, object]) -> Frame | None:
        """The frame of a `while` of which only the last iteration counts; None for any other.

        That frame may run within a join. So it must record its changes, and take no step.
        """
        return None

    def for_helper(self, names: Mapping[str, object]) -> Frame | None:
        """The frame of a loop that stays within a helper object; None for any other.

        That frame may run within a join, too.
        """
        return None

    def begin_round(self, position: int) -> None:
        """After `forget`: the iteration for the item at this position begins."""

    def end_loop(self) -> None:
        """After `forget`: the `for` has had all its iterations."""

    def check(self) -> None:
        """Claim what holds between iterations."""

    def forget(self, is_while: bool) -> Callable[[object, str], bool]:
        """Make all that an iteration may change arbitrary. Returns a test for these fields."""
        return lambda _thing, _name: False

    def take_locals(self, values: Mapping[str, object]) -> None:
        """After `forget`: the local names that the loop assigns have got these values."""

    def watch(self) -> Callable[[], None]:
        """After `forget`: a test that compares the end of an iteration with its start."""
        return lambda: None


@dataclass
class Summing:
    """A `sum` that is reading a generator. It keeps no state but its total."""

    streams: list[Stream]
    generator: FrameType
    is_cut: bool = False


def sum_of_generator(values: Stream, start: int) -> int | None:
    """None unless the items come from a generator. After an unbounded loop there, any number."""
    streams, frame = values.down_to_a_generator()
    if frame is None:
        return None
    for each in streams:  # a path ends at the second item, so nothing may hold the first one then
        each.make, each.keep = (f and streams[-1].closed_to(f) for f in (each.make, each.keep))
    path = now.path
    summing = Summing(streams, frame)
    outer = path.loops.summing
    path.loops.summing = summing
    try:
        total = sum(map(as_int, values), start)
    finally:
        path.loops.summing = outer
    return start + now.run.new("sum", int) if summing.is_cut else total


class Loop:
    """A loop in progress. After `cut`, the rewritten code takes its local names from `values`."""

    def __init__(self, caller: FrameType, assigned: list[str]) -> None:
        self._caller = caller
        self._assigned = assigned
        self.values: dict[str, Any] = {}
        self.is_cut = False
        self._readers: list[Stream] = []
        self._is_at_one_node = now.is_symbolic and now.path.loops.is_in_a_round
        self._is_in_a_helper = False

    def leaves(self) -> None:
        """The code leaves the loop, so no iteration can follow.

        A helper's fence must end here. The end of a join would remove it too, but only on the paths
        that join there, and all paths must run the later code alike.
        """
        if self._is_in_a_helper:
            now.path.writes.fence, now.path.writes.past_fence = self._fence

    def _cut(self, is_while: bool, content: object = None, lists: Sequence[object] = ()) -> None:
        """Go to an arbitrary state between two iterations."""
        path = now.path
        if path.is_merging:
            raise Unmergeable
        is_over_nodes = not is_while and content is None
        # A generator's consumer runs between its iterations, and is no part of the helper.
        is_plain = not (is_over_nodes or self._caller.f_code.co_flags & inspect.CO_GENERATOR)
        if (
            is_plain
            and path.frame
            and (of_a_helper := path.frame.for_helper(self._caller.f_locals))
        ):
            self._frame: Frame = of_a_helper
            self._is_in_a_helper = True
            self._fence = (path.writes.fence, path.writes.past_fence)
            self._frame.check()
        else:
            self._enter_the_obligations_frame(is_while, content)
        path.loops.sources = lists
        self._forget(is_while)
        self.is_cut = True
        # A path ends with this iteration, and never gets to the end of an iteration around it.
        path.loops.changes.append(self._changes)
        self._watched = [(noted, len(noted)) for noted in path.loops.changes]

    def _enter_the_obligations_frame(self, is_while: bool, content: object) -> None:
        """Choose the frame, and claim its invariant. That may take steps, which no join undoes."""
        path = now.path
        path.writes.leave_joins()
        if self._caller.f_code.co_flags & inspect.CO_GENERATOR:  # its consumer has iterations, too
            if path.loops.summing is None or path.loops.summing.generator is not self._caller:
                advice = "read the generator with `sum`, or move its loop to where it is read"
                raise Undecided("an unbounded loop in a generator is not modelled", advice)
            path.loops.summing.is_cut = True
            self._readers = path.loops.summing.streams
        self._frame = path.frame or Frame()
        if is_while:
            self._frame = self._frame.while_loop(self._caller.f_locals)
        elif isinstance(content, Items):
            self._frame = self._frame.for_loop(self._caller.f_locals, content)
        self._frame.check()
        path.settle()

    def _forget(self, is_while: bool) -> None:
        """Make what earlier iterations may have changed arbitrary, and note any other change."""
        path = now.path
        path.approximate()
        path.renewing = True
        try:
            may_change = self._frame.forget(is_while)
        finally:
            path.renewing = False
        self._compare_with_start = self._frame.watch()
        names = self._caller.f_locals
        self._before = {name: names.get(name) for name in self._assigned}
        self.values = {name: _any_later(name, old) for name, old in self._before.items()}
        self._frame.take_locals(self.values)
        if kept := [name for name, old in self._before.items() if old is not None]:
            instead = "`sum`, `len`, `any`, `all`, `max` or `next` of a comprehension"
            path.approximate(f"this loop leaves `{kept[0]}` unknown: compute it with {instead}")
        writes = path.writes
        outer_fence = writes.fence
        past_outer_fence = writes.past_fence
        # A change is wrong only if another iteration follows it. So it is noted, and checked later.
        changes: list[str] = []
        self._changes = changes
        self._watched = [(changes, 0)]

        def past_fence(thing: object, name: str) -> None:
            if not (may_change(thing, name) or any(thing is each for each in self._readers)):
                changes.append(f"{_kind(thing)}.{name}".rstrip("."))
            if writes.birth_of(thing) < outer_fence:
                past_outer_fence(thing, name)

        writes.raise_fence(past_fence)

    def _end_round(self) -> None:
        """Claim that the state is again one between two iterations.

        Then nothing is left to show.
        """
        self._check_round()
        raise PathEnd

    def _check_changes(self) -> None:
        for noted, before in self._watched:
            if len(noted) > before:
                if refusal := now.path.loops.refusals.get(noted[before]):
                    raise refusal()
                advice = "build the new value with a comprehension, and assign it once"
                raise Undecided(f"an unbounded loop changes a {noted[before]}", advice)

    def _check_round(self) -> None:
        """Check that an iteration has ended in one of the states that `_forget` allows."""
        if now.path.loops.is_in_a_round and not self._is_at_one_node:
            refuse("leaving a loop over the nodes early")
        self._check_changes()
        names = self._caller.f_locals
        for name, old in self._before.items():
            new: Any = names.get(name)
            if _is_number(old) and (not _is_number(new) or now.run.may_be(new < old)):
                raise Undecided(f"an unbounded loop may lower the number `{name}`")
            if _is_flag(old) and not _is_flag(new):
                raise Undecided(f"an unbounded loop changes the type of `{name}`")
        self._frame.check()
        self._check_changes()  # the frame has read the fields that a view computes
        self._compare_with_start()


def _kind(thing: object) -> str:
    return getattr(type(thing), "stands_for", type(thing)).__name__


def _version_of(values: object) -> object:
    """An object that each change of a list, or of the dict behind a view, replaces."""
    return values.of.entries if type(values) is View else content_of(values)


def _is_number(value: object) -> bool:
    return type(value) in (int, Int)


def _is_flag(value: object) -> bool:
    return type(value) in (bool, Bool)


def _any_later(name: str, old: Any) -> Any:
    """The value of a local name after any number of iterations."""
    if _is_number(old):
        return number(f"local {name}", old)
    return flag(f"local {name}") if _is_flag(old) else Opaque()


def _checks_an_iteration(exists: bool) -> bool:
    """Fork into an iteration that may exist. The other path keeps all inputs, so one is enough."""
    if all_of(exists, flag("in a round")):
        now.run.define(exists)  # this follows, but later conditions then need no query
        return True
    return False


def _any_match(rows: Rows, probe: Callable[[Any], Any]) -> list[int]:
    """For a caller's ids, which may be any integers: one at which a search stops, or none."""
    demand(all(is_int(item) for _, item in rows.cases()), "this search")
    if rows.each(None, probe).size() == 0:
        return []
    found = now.run.new("matching id", int)
    if not probe(found):
        raise PathEnd
    return [found]


class ForLoop(Loop):
    """A `for` loop. For a search, `probe` says whether it stops at an item.

    The `assigned` names of a search are only those of the iterations in which it does not stop.
    """

    def __init__(
        self,
        caller: FrameType,
        assigned: list[str],
        source: Any,
        probe: Callable[[Any], Any] | None,
    ) -> None:
        super().__init__(caller, assigned)
        self._rounds: Iterator[Any]
        source = started(to_iterate(source))
        frame = now.path.frame if now.is_symbolic else None
        if isinstance(source, PerNodeContainer) and probe and not is_zero(source.rows.repeats):
            self._rounds = self._stop_at(lambda: _any_match(source.rows, probe))
            return
        if isinstance(source, PerNodeContainer):
            self._begin_with_nodes(source, lambda item: [item])
            return
        if reads_any_number_of_nodes(source):  # as `for x in nodes: if keep(x): item = make(x)`
            self._begin_with_nodes(*source.read_by_a_loop())
            return
        lists = [source]
        if type(source) is Stream and source.is_open():
            if source.is_computed():  # each iteration may change what the function reads
                advice = "loop over the list itself, and compute the item in the body"
                raise Undecided("a `for` over a computed iterator is not modelled", advice)
            lists = source.lists()
            source = source if probe else List(source.take())
        elif not is_open(source) and (probe or not (frame and frame.takes_one_round_of(source))):
            self._rounds = iter(source)
            return
        if probe is not None:
            stream = source if type(source) is Stream else Stream(source)
            self._rounds = self._stop_at(lambda: stream.find(probe))
        else:
            content = content_of(source)
            versions = [*map(_version_of, lists)]
            self._cut(is_while=False, content=content, lists=lists)
            if any(_version_of(x) is not old for x, old in zip(lists, versions, strict=True)):
                raise Undecided("a loop may change the list that it runs over")
            self._rounds = self._one_round(content)

    def __iter__(self) -> Iterator[Any]:
        return self._rounds

    def _begin_with_nodes(self, source: PerNodeContainer, items_for: _ItemsFor) -> None:
        go_through_all_nodes()
        version = source.version()
        self._cut(is_while=False)
        if source.version() is not version:
            raise Undecided("a loop may change the container that it runs over")
        self._rounds = self._round_of_a_node(source.yielded(), items_for)

    def _round_of_a_node(self, rows: Rows, items_for: _ItemsFor) -> Iterator[Any]:
        """The iteration of an unseen node is that of a watched one on another path."""
        for present, item in rows.cases():
            if _checks_an_iteration(present):
                now.path.loops.is_in_a_round = self._is_at_one_node = not rows.cluster.is_bounded
                for made in items_for(item):  # noqa: UP028  # a Stream cannot be closed
                    yield made
                self._end_round()

    def _stop_at(self, find: Callable[[], list[Any]]) -> Iterator[Any]:
        """The names lose their values before the search, because that may raise an error."""
        self.values = {name: Opaque() for name in self._assigned}
        return self._exits(find)

    @staticmethod
    def _exits(find: Callable[[], list[Any]]) -> Iterator[Any]:
        for item in find():
            yield item
            raise Undecided("a search through a list of any length continues after its match")

    def _one_round(self, content: list[Any] | Items[Any]) -> Iterator[Any]:
        """Yield an arbitrary item and then end the path; or yield none, for the loop's end."""
        size = len(content) if isinstance(content, list) else content.size
        # Without joins, an empty list has a path of its own, whose counterexamples replay.
        has_items = size > 0 if now.path.search.joins else bool(size > 0)
        if _checks_an_iteration(has_items):
            if isinstance(content, list):
                yield resolve(one_of("round", *content))
            else:
                position = number("round", 0, size - 1)
                self._frame.begin_round(position)
                yield content.read(position)
            self._end_round()
        self._frame.end_loop()


class WhileLoop(Loop):
    """A `while` loop."""

    def __init__(self, caller: FrameType, assigned: list[str]) -> None:
        super().__init__(caller, assigned)
        self._rounds = 0
        self._rounds_left: int | None = None
        """If only the last iteration counts: how many more may end."""
        self._claims: int | None = None

    def cuts(self, test: Callable[[], Any] | None) -> bool:
        """Whether the next iteration is an arbitrary one. Called before each test."""
        if not now.is_symbolic:
            return False
        if self.is_cut:
            self._end_round()
        if self._rounds_left is not None:
            self._end_last_round()
            return False
        self._rounds += 1
        if test is not None and self._rounds <= _MAX_ROUNDS:
            outcomes = now.path.outcomes(test)
            if outcomes is not None and [type(value) for _, value in outcomes.cases] == [bool]:
                return False
        last_round_frame = now.path.frame and now.path.frame.for_last_round(self._caller.f_locals)
        if last_round_frame:
            return self._begin_last_round(last_round_frame)
        self._cut(is_while=True)
        return True

    def leaves(self) -> None:
        """The code leaves the loop. From the arbitrary state, it must have had an iteration."""
        super().leaves()
        if self._rounds_left and sys.exception() is None:
            raise Covered

    def _begin_last_round(self, frame: Frame) -> bool:
        path = now.path
        self._rounds_left = 0
        if not flag("has a round"):
            return False
        self._rounds_left = 1
        self._claims = len(path.claims)
        self._frame = frame
        self._fence = (path.writes.fence, path.writes.past_fence)
        frame.check()
        self._forget(is_while=True)
        path.loops.changes.append(self._changes)  # a path may end within an inner loop
        return True

    def _end_last_round(self) -> None:
        if not self._rounds_left:  # this is the iteration of another path
            raise Covered if self._claims in (None, len(now.path.claims)) else PathEnd
        self._check_round()
        self._rounds_left = 0
        now.path.writes.fence, now.path.writes.past_fence = self._fence
