"""Chooses the events of a failing run that a short report shows."""

from collections.abc import Collection, Sequence
from functools import partial
from itertools import groupby
from typing import Any

from rich.console import Console

from ionian.conformance.counterexamples.key_events import (
    arrivals,
    effects_until,
    key_events,
    last_compaction,
    term_or_ballot,
)
from ionian.conformance.oracles.liveness import Stuck
from ionian.conformance.scenarios.outcome import Failure
from ionian.conformance.scenarios.replay import Effect
from ionian.impl.host.events import ChangeMembers, Deliver, Transfer
from ionian.model_check.shared.words.wording import counted, number
from ionian.report.shared.printing import height_of, put


class ShownEvents:
    """The events up to the one that fails. Equal events in a row take one line.

    The reason may refer to a transfer or a membership change. So each node's last ones are always
    shown, and all of them if the run needs each event. So are an outdated message and the failing
    node's compaction, if it needs them. The other rows go to the key events, and then to the last
    ones. `...` marks a gap.
    """

    def __init__(self, failure: Failure, settings: Sequence[str], width: int) -> None:
        self._failure = failure
        self._settings = settings
        self._width = width
        effects = effects_until(failure)
        key = [effects[at] for at in key_events(failure.error, effects)]
        notable = [
            effect
            for effect in effects
            if any(effect is each for each in key)
            or not effect.is_minor()
            or (failure.minimal and effect.move[0] == "lose")
        ]
        self._groups = [list(same) for _, same in groupby(notable, key=str)]
        self._lines = _event_lines(effects, self._groups)
        group_of = {id(effect): at for at, same in enumerate(self._groups) for effect in same}
        self._key = [group_of[id(effect)] for effect in key]
        # The failing event with its cause, or with a request and the transition after it.
        self._essential = self._key[: 3 if arrivals(failure.error, effects) else 2]
        self._required = {*self._key[:1], *_operations(self._groups, needs_all=failure.minimal)}
        if failure.minimal and (outdated := _last_outdated(effects)):
            self._required.add(group_of[id(outdated)])
        if failure.minimal:
            self._required |= {group_of[id(effects[at])] for at in last_compaction(effects)}

    @property
    def essential_rows(self) -> int:
        """The height with only the most important events."""
        return self._height({*self._required, *self._essential})

    def print(self, out: Console, rows: int) -> None:
        """Print the heading, the settings, and as many events as fit in these rows with them."""
        chosen = {*self._required}
        for at in self._key:
            if self._height({*chosen, at}) <= rows:
                chosen.add(at)
        for at in reversed(range(len(self._lines))):
            if self._height({*chosen, at}) > rows:
                break
            chosen.add(at)
        self._print(chosen, out)

    def _height(self, chosen: Collection[int]) -> int:
        return height_of(partial(self._print, chosen), self._width)

    def _print(self, chosen: Collection[int], out: Console) -> None:
        if not self._failure.play.moves:
            return
        shown = sum(len(self._groups[at]) for at in chosen)
        put(out, _heading(self._failure, shown), 0, style="bold")
        if self._settings:
            put(out, f"with {', '.join(self._settings)}", 2)
        for at in sorted(chosen):
            line = self._lines[at]
            follows_a_gap = at > 0 and at - 1 not in chosen
            put(out, f"... {line.removeprefix('... ')}" if follows_a_gap else line, 2)


def _event_lines(effects: Sequence[Effect], groups: Sequence[Sequence[Effect]]) -> list[str]:
    """A line for each group of equal events."""
    positions = {id(effect): position for position, effect in enumerate(effects)}
    lines = []
    previous = -1
    for same in groups:
        # A line of its own for each gap would leave little room for events.
        gap = "... " if positions[id(same[-1])] - previous > len(same) else ""
        lines.append(f"{gap}{same[0]}{f', {len(same)} times' if len(same) > 1 else ''}")
        previous = positions[id(same[-1])]
    return lines


def _operations(groups: Sequence[Sequence[Effect]], needs_all: bool) -> set[int]:
    """The groups with a transfer or a membership change that must be shown."""
    accepted = [at for at, (effect, *_) in enumerate(groups) if _is_operation(effect)]
    last = {groups[at][0].move[:2]: at for at in accepted}  # by its kind and its node
    return {*accepted} if needs_all else {*last.values()}


def _last_outdated(effects: Sequence[Effect]) -> Effect | None:
    """The last message to the failing node from an earlier term or ballot than it had heard of.

    Correct code ignores such a message. So if a run needs it, it is the likely cause.
    """
    node = next((effect.event.host for effect in reversed(effects) if effect.event), None)
    found = None
    heard = list[Any]()
    for effect in effects:
        if isinstance(effect.event, Deliver) and effect.event.host == node:
            epoch = term_or_ballot(effect.event.message)
            if epoch is not None:
                found = effect if heard and epoch < max(heard) else found
                heard.append(epoch)
    return found


def _is_operation(effect: Effect) -> bool:
    """Whether a node has accepted a transfer or a membership change."""
    return isinstance(effect.event, Transfer | ChangeMembers)


def _heading(failure: Failure, shown: int) -> str:
    length = len(failure.play.moves)
    whole = counted(length, "event")
    if length < failure.length:
        is_only_the_check = length == 1 and isinstance(failure.error, Stuck)
        rest = "its liveness check" if is_only_the_check else number(length)
        whole = f"shortened from {number(failure.length)} events to {rest}"
    if failure.scenario is None and not failure.minimal:
        whole += " (not minimal)"
    if shown < length:
        whole += f", of which {number(shown)} {'is' if shown == 1 else 'are'} shown"
    return f"The run, {whole}:"
