"""Finds a short run that fails like a given one.

1. **Descend.** Take simpler settings and fewer nodes, and leave out steps (`delta_debugging.py`).
   A long run is searched only coarsely, or it would use up all events. If it no longer fails, its
   leaders go on for a while, which often brings the failure back.
2. **Vary.** Another run may still be much shorter. So replace or move steps, swap nodes, try
   another end, or begin a new run. Continue from each variation that fails and is about as short.
   Stop when many variations have gained nothing.
3. **Polish.** Leave out single calls of the shortest run. Afterwards it needs each of them.

The search counts events, not seconds. So it ends with the same run on every machine. It does not
prove that no shorter run exists.
"""

from collections.abc import Callable, Hashable, Iterator
from contextlib import nullcontext, suppress
from dataclasses import replace
from random import Random
from typing import Any, NamedTuple

from ionian.conformance.counterexamples.delta_debugging import shrink
from ionian.conformance.counterexamples.repeat import WRITES, Repetition, Step, renamed
from ionian.conformance.oracles.checks import (
    Kind,
)
from ionian.conformance.oracles.driven_cluster import Move
from ionian.conformance.oracles.failed_check import check_of
from ionian.conformance.oracles.liveness import Stuck
from ionian.conformance.oracles.promises import promises_of
from ionian.conformance.oracles.search import brief_searches, is_brief
from ionian.conformance.oracles.violation import RefinementViolation, Unwritten
from ionian.conformance.scenarios.cluster import ScriptedCluster, hurried
from ionian.conformance.scenarios.limits import limits_restored
from ionian.conformance.scenarios.log_driver import LogDriver
from ionian.conformance.scenarios.outcome import Failure
from ionian.conformance.scenarios.random_runs.quorums import Weighted
from ionian.conformance.scenarios.random_runs.roles import with_renamed_roles
from ionian.conformance.scenarios.random_runs.single_events import RandomEvents
from ionian.conformance.scenarios.replay import Play
from ionian.conformance.scenarios.runs import Runs

_PATIENCE = 100
"""Variations stop after this many events without a gain, times the best length squared."""
_MAX_EVENTS = 400_000
"""Variations stop after this many events in all, or somewhat later if the descent was long.
After three times as many, the whole search stops.
"""
_LONG = 300
"""A run with more events takes long to shrink. A new run may get there sooner."""
_FRAGILE = 50
"""A longer run rarely fails any more if steps are left out: later ones answer other messages."""
_SLACK = 4
"""The search continues from a variation that is at most this much longer than the best run."""
_QUORUM_SIZES = ("phase_1_quorum", "phase_2_quorum")
"""A Config takes both or neither."""
_KINDS: tuple[Callable[[Step], Hashable], ...] = (
    lambda step: step.move[0] in WRITES or step.move[0],
    lambda step: (step.move[0] in WRITES or step.move[0], step.move[1]),
    lambda step: step.move[:3],
)
"""Steps of one kind have the same method, the same node, or the same link."""


class _Run(NamedTuple):
    """A run as calls, and as the steps that make them."""

    play: Play
    steps: list[Step]


class _Attempt(NamedTuple):
    """The result of making some steps. A search comes to the same steps many times."""

    failing: _Run | None
    events: int


class _TooLong(Exception):
    """The search has repeated too many events."""


def shorten(failure: Failure, runs: Runs, haste: int = 1) -> Failure:
    """Find a shorter run with a failure of the same kind.

    Ctrl-C ends the search with the shortest run so far. With `haste`, each event counts this many
    times.
    """
    if issubclass(failure.play.make, LogDriver):
        return _without_needless_calls(failure)
    kind, check = type(failure.error), failure.check
    # A shorter run must not trade its failure for a broken promise, or one promise for another.
    others = tuple(name for name in promises_of(runs.cluster.protocol) if name != check.name)
    start = replace(failure.play, waived=others).with_time_bounds()
    start = replace(start, waived=tuple(sorted({*start.waived, *failure.play.waived})))
    if not start.moves or not _is_like(start.replay()[0], failure):
        return failure  # a scripted check is only valid for its complete run
    # A quick search may end with a false alarm, or with a cluster that is slow, not stuck. Then a
    # second one makes the whole check each time.
    needs_search = True
    for hurry in (hurried() if kind is Stuck else brief_searches(), nullcontext()):
        search, finished = _Search(start, failure, runs, haste), False
        with suppress(KeyboardInterrupt, _TooLong), hurry:
            if needs_search:
                search.vary()
            search.polish()
            finished = True
        for play in reversed(search.found[1:]):
            if (shorter := _confirmed(replace(play, waived=others), failure)) is not None:
                failure = replace(shorter, minimal=finished and play is search.found[-1])
                break
        else:
            failure = replace(failure, minimal=finished and not search.found[1:])
        if failure.minimal or not finished:
            break
        if len(failure.play.moves) == len(search.found[-1].moves):  # the false alarm was no shorter
            start, needs_search = replace(failure.play, waived=start.waived), False
    return failure


def _without_needless_calls(failure: Failure) -> Failure:
    """A test of the log alone has no messages or timers to keep in step, so omissions suffice."""
    shortest = failure

    def failing(moves: list[Move]) -> list[Move] | None:
        nonlocal shortest
        error, made = replace(failure.play, moves=moves).replay()
        if error is None or not _is_like(error, failure):
            return None
        shortest = replace(failure, error=error, play=replace(failure.play, moves=made))
        return made

    with suppress(KeyboardInterrupt), hurried():
        shrink(failure.play.moves, failing, [lambda move: move[0]])
        for name in failure.play.settings:
            settings = {**shortest.play.settings}
            del settings[name]
            simpler = replace(shortest.play, settings=settings)
            with suppress(Exception):  # incompatible settings
                error, made = simpler.replay()
                if error is not None and _is_like(error, failure):
                    shortest = replace(shortest, error=error, play=replace(simpler, moves=made))
        return replace(shortest, minimal=True)
    return shortest


def _is_like(error: Exception | None, failure: Failure) -> bool:
    """Whether an error could be that of a failure. Only a long wait shows if a cluster is stuck."""
    if error is None or type(error) is not type(failure.error):
        return False
    if _unwritten(failure.error) not in (None, _unwritten(error)):
        return False  # the shorter run must still show what a crash would lose
    return failure.check.kind is not Kind.PROMISE or check_of(error).name == failure.check.name


def _unwritten(error: Exception) -> Unwritten | None:
    return error.unwritten if isinstance(error, RefinementViolation) else None


@limits_restored()
def _confirmed(play: Play, failure: Failure) -> Failure | None:
    """The failure of a shorter run with all checks, if it is of the same kind."""
    cluster = play.cluster()
    try:
        cluster.call(play.moves)
    except Exception as error:
        if _is_like(error, failure) and check_of(error).kind is failure.check.kind:
            needed = tuple(sorted(cluster.promises.broken))
            return Failure(error, replace(play, moves=cluster.moves, waived=needed), failure.length)
    return None


class _Search:
    """The search for a shorter run.

    `found` holds each failing run that was simpler than all before it.
    """

    def __init__(self, play: Play, failure: Failure, runs: Runs, haste: int) -> None:
        self._failure, kind = failure, type(failure.error)
        self._cost = haste * play.make.cost
        self.found, self._kind, self._runs = [play], kind, runs
        # Many Rafts never lead alone. That would hide why a larger cluster is stuck.
        self._fewest = min(play.nodes, 3) if runs.make_node and kind is Stuck else 1
        self._random = Random(0)
        self._events = self._gained_at = 0
        self._tried: dict[Hashable, _Attempt] = {}
        self._trusts_hints = is_brief()
        """Whether the checker need not look for other steps of the spec than the hinted ones."""
        self._brisk = {
            **play.make.brisk,
            **{name: value for name, value in play.settings.items() if name in play.make.needed},
        }

    def vary(self) -> None:
        """Descend and vary."""
        given, other = _recorded(self.found[0]), None
        self._failing(given)
        if self._events > _LONG * self._cost and self._kind is not Stuck:
            end = min(_MAX_EVENTS // 2, _PATIENCE * self._events)
            while other is None and self._events < end:
                other = self._new_run()
        run = self._descend(other or given)
        end = min(2 * _MAX_EVENTS, max(_MAX_EVENTS, self._events + _MAX_EVENTS // 2))
        while self._events < min(
            end, self._gained_at + _PATIENCE * (shortest := len(self.found[-1].moves)) ** 2
        ):
            if self._random.random() < 0.1:
                other = self._new_run()
            else:
                other = self._failing(self._varied(run), self._room(run))
            if other is None:
                continue
            if (
                len(other.play.moves) < shortest
                or other.play.nodes != run.play.nodes
                or len(other.steps) > len(run.steps) + _SLACK
            ):
                other = self._descend(other)
            if len(other.play.moves) <= max(len(run.play.moves), shortest + _SLACK):
                run = other

    def polish(self) -> None:
        """Leave out steps of the shortest run, and then single calls."""
        self._descend(_recorded(self.found[-1]), is_final=True)
        shrink(self.found[-1].moves, self._failing_calls)

    def _failing_calls(self, moves: list[Move]) -> list[Move] | None:
        cluster = self.found[-1].cluster()
        return cluster.moves if self._fails(cluster, lambda: cluster.call(moves)) else None

    def _failing(self, run: _Run, most: int = 0) -> _Run | None:
        """Make the steps of a run, and go on up to `most` calls. Returns the run if it fails."""
        play = run.play
        key = play.nodes, play.seed, repr(play.settings), tuple(run.steps), most
        if key in self._tried:
            self._spend(self._tried[key].events)
        else:
            before = self._events
            self._tried[key] = _Attempt(self._attempt(run, most), self._events - before)
        return self._tried[key].failing

    def _attempt(self, run: _Run, most: int) -> _Run | None:
        try:
            repetition = Repetition(run.play)
        except Exception:  # incompatible settings
            return None
        has_ended = False

        def go() -> None:
            nonlocal has_ended
            repetition.run(run.steps)
            has_ended = True
            if most:
                repetition.go_on(most)

        if not self._fails(repetition.cluster, go):
            return None
        play = repetition.cluster.play()
        return _recorded(play) if has_ended else _Run(play, repetition.steps)

    def _fails(self, cluster: ScriptedCluster, go: Callable[[], None]) -> bool:
        fails = False
        # No promise can end a run that must fail for safety. `_confirmed` lists the broken ones.
        cluster.promises.are_watched = self._failure.check.kind is not Kind.SAFETY
        try:
            with limits_restored(), brief_searches(0) if self._trusts_hints else nullcontext():
                go()
        except Exception as error:
            fails = _is_like(error, self._failure)
        # A new cluster takes time, and so does each command of a batch.
        self._spend(self._cost * (10 + cluster.calls + 3 * cluster.requests))
        if not fails or _size(play := cluster.play()) >= _size(self.found[-1]):
            return fails
        if self._trusts_hints and not _is_like(play.replay()[0], self._failure):
            self._trusts_hints = False
            self._tried.clear()
            return False
        if len(play.moves) < len(self.found[-1].moves):
            self._gained_at = self._events
        self.found.append(play)
        return True

    def _spend(self, events: int) -> None:
        if self._events > 3 * _MAX_EVENTS:
            raise _TooLong
        self._events += events

    # --- Descending

    def _descend(self, run: _Run, is_final: bool = False) -> _Run:
        def failing(steps: list[Step]) -> list[Step] | None:
            nonlocal run
            found = self._failing(_Run(run.play, steps), self._room(run))
            if found is None or len(found.steps) >= len(run.steps):
                return None
            run = found
            return run.steps

        shrunk = False
        while True:
            tried = (self._failing(other, self._room(run)) for other in self._simpler(run))
            if simpler := next(filter(None, tried), None):
                run, shrunk = simpler, False
            elif shrunk:
                return run
            else:
                shrink(run.steps, failing, _KINDS, is_quick=bool(self._room(run)) and not is_final)
                shrunk = True

    def _room(self, run: _Run) -> int:
        """Up to how many calls a change of this run may go on by itself; 0 if it may not."""
        length = len(run.play.moves)
        return length if length > _FRAGILE and self._kind is not Stuck else 0

    def _simpler(self, run: _Run) -> Iterator[_Run]:
        """The run with fewer faults at its end, with simpler settings, or without a node.

        Another node may do what this one did.
        """
        play, steps = run
        if steps and steps[-1].move[0] == "recover":
            number, (_, world) = steps[-1]
            yield from [_Run(play, steps[-1:])] if steps[1:] else []
            yield from (
                _Run(play, [*steps[:-1], Step(number, ("recover", other))])
                for other in world.simpler()
                if other != world
            )
        without = [
            {o: value for o, value in play.settings.items() if o != name}
            for name in play.settings
            if name not in (*self._brisk, "ids")
        ]
        own_ids = {"ids": play.ids} if "ids" in play.settings else {}
        for settings in (
            self._brisk | own_ids,
            *({**play.settings, name: value} for name, value in self._brisk.items()),
            *without,
            {name: value for name, value in play.settings.items() if name not in _QUORUM_SIZES},
        ):
            if settings != play.settings:
                yield _Run(replace(play, settings=settings), steps)
        if own_ids:
            yield from _with_simpler_ids(run)
            return
        nodes = range(1, play.nodes + 1)
        for gone in reversed(nodes if play.nodes > self._fewest else ()):
            names: dict[int, int | None] = {n: n - (n > gone) for n in nodes}
            fewer = with_renamed_roles(_settings_without(play.settings, gone), names | {gone: None})
            smaller = replace(play, nodes=len(nodes) - 1, settings=fewer)
            yield from (
                _Run(smaller, renamed(steps, names | {gone: instead}))
                for instead in (None, *nodes[:-1])
            )

    # --- Varying

    def _varied(self, run: _Run) -> _Run:
        """A random variation. A stuck cluster's last step stays last."""
        random, (play, steps) = self._random, run
        steps, last = (steps[:-1], steps[-1:]) if self._kind is Stuck else (steps[:], [])
        start = random.randint(0, len(steps))
        end = start + random.choice([1, 1, 1, 2, 2, 3, 4, 6, 9])

        def anything(count: int) -> list[Step]:
            before = steps[start - 1].number if start else 0
            return [Step(before + 1 + number, ("any", random.random())) for number in range(count)]

        match random.choice(
            ["replace", "replace", "move", "move", "rename", "end", "end", "seed", "setting"]
        ):
            case "replace":
                steps[start:end] = anything(random.randrange(3))
            case "move":
                moved, steps[start:end] = steps[start:end], []
                start = random.randint(0, len(steps))
                steps[start:start] = moved
            case "rename":
                nodes, end = play.ids, random.choice([end, len(steps)])
                steps[start:end] = renamed(
                    steps[start:end],
                    dict(zip(nodes, random.sample(nodes, len(nodes)), strict=True)),
                )
            case "end":
                steps[start:] = anything(len(steps) - start)
            case "seed":
                play = replace(play, seed=random.randrange(1000))
            case _:
                play = replace(play, settings={**play.settings, **self._some_settings()})
        if steps and random.random() < 0.3:
            del steps[random.randrange(len(steps))]
        return _Run(play, steps + last)

    def _some_settings(self) -> dict[str, Any]:
        random = self._random
        drawn = {
            **self._runs.draw_settings(random),
            **(self.found[0].settings if random.random() < 0.5 else {}),
        }
        return {
            name: value
            for name, value in drawn.items()
            if name not in ("quorums", "ids", "heartbeat_ticks") and random.random() < 0.5
        } | self._brisk

    def _new_run(self) -> _Run | None:
        """A short random run of a small cluster, if it fails."""
        random, shortest = self._random, self.found[-1]
        try:
            cluster = shortest.make(
                random.randint(self._fewest, shortest.nodes),
                random.randrange(1000),
                waive=shortest.waived,
                variant=shortest.variant,
                **self._some_settings(),
            )
        except Exception:  # incompatible settings
            return None
        chaos = RandomEvents(cluster, random, self._runs.situations)

        def go() -> None:
            chaos.lower_limits()
            if self._runs.situations and len(cluster.hosts) > 1 and random.random() < 0.5:
                chaos.situation()
                chaos.situation()
            chaos.events(min(_LONG, 3 * len(shortest.moves)) - len(cluster.moves))

        return _recorded(cluster.play()) if self._fails(cluster, go) else None


def _with_simpler_ids(run: _Run) -> Iterator[_Run]:
    """A run that has ids of its own: with the usual ones, without a node, or with a smaller id."""
    play, steps = run

    def with_names(names: dict[int, int | None]) -> _Run:
        ids = tuple(n for n in names.values() if n is not None)
        settings = with_renamed_roles(play.settings, names) | {"ids": ids}
        changed = replace(play, nodes=len(ids), settings=settings)
        return _Run(changed, renamed(steps, names))

    usual = {name: value for name, value in play.settings.items() if name != "ids"}
    for order in (play.ids, sorted(play.ids)):
        numbers: dict[int, int | None] = {n: number for number, n in enumerate(order, 1)}
        numbered = replace(play, settings=with_renamed_roles(usual, numbers))
        yield _Run(numbered, renamed(steps, numbers))
    same: dict[int, int | None] = {n: n for n in play.ids}
    free = min({*range(1, play.nodes + 2)} - {*play.ids})
    for n in sorted(play.ids):
        if play.nodes > 1:
            yield with_names(same | {n: None})
        if free < n:
            yield with_names(same | {n: free})


def _recorded(play: Play) -> _Run:
    with hurried():  # its calls end at the failure, so it needs no checker
        return _Run(play, Repetition(play).record(play.moves))


def _size(play: Play) -> tuple[int, ...]:
    """Orders runs, the simplest first."""
    return len(play.moves), play.nodes, len(play.settings), len(repr(play.moves))


def _settings_without(settings: dict[str, Any], gone: int) -> dict[str, Any]:
    """The settings without a node."""
    weighted = settings.get("quorums")
    if not isinstance(weighted, Weighted):
        return settings
    weights = weighted.weights[: gone - 1] + weighted.weights[gone:]
    return settings | {"quorums": replace(weighted, weights=weights)}
