"""Lists the reachable states of a spec apart from their messages, and finds a short run to one.

Both searches drop only the sets that the spec declares as messages. So they list each combination
of the other variables, up to symmetry.
"""

import functools
import itertools
from collections.abc import Callable, Sequence
from dataclasses import replace

import numpy as np

from ionian.language.values import sort_key
from ionian.model_check.explore.common import effort, memory
from ionian.model_check.explore.common.certificate import BoxEntry, Certificate
from ionian.model_check.explore.common.chunks import Words
from ionian.model_check.explore.common.contract import Options, Stopped
from ionian.model_check.explore.native.generating.layout import Layout
from ionian.model_check.explore.prepare.reduction.locality import NotLocal
from ionian.model_check.explore.search.boxes.applicability import locality_of
from ionian.model_check.explore.search.boxes.certificate import certificate_of_boxes
from ionian.model_check.explore.search.boxes.search import BoxSearch
from ionian.model_check.explore.search.covering import loops
from ionian.model_check.explore.search.covering.frontier import Frontier
from ionian.model_check.explore.search.covering.search import CoveringSearch
from ionian.model_check.recovery.after_faults import AfterFaults, is_symmetric
from ionian.model_check.recovery.scopes import Live
from ionian.model_check.recovery.starts import Starts, distinct_rows
from ionian.model_check.shared.running.evaluation import outcome
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.spec.language import Map, Protocol, State, Step

_ROWS_PER_MICROSECOND = 2
_COPIES_OF_ROWS = 6
"""About as many arrays of that size exist while the rows become starts."""


def _options(protocol: Protocol, after_faults: AfterFaults, limits: Options) -> Options:
    reduced = replace(limits, eager=True, cover=True, reducible=after_faults.messages)
    return replace(reduced, symmetry=is_symmetric(protocol))


def starts_in_boxes(
    after_faults: AfterFaults, live_sets: Sequence[Live], limits: Options
) -> Starts | None:
    """All starts, from exact boxes. None if boxes do not suit the spec."""
    protocol = after_faults.without_properties
    if "eager" not in protocol.default_reductions:
        return None
    options = replace(_options(protocol, after_faults, limits), boxes=True, certify=True)
    try:
        locality = locality_of(protocol, options)
        if locality.node != after_faults.recovery.nodes:
            return None
        search = BoxSearch(protocol, options)
        if reason := search.run(relaxed=()).stopped:
            raise Stopped(reason)
    except NotLocal:
        return None
    layout = search.engine.layout
    boxes = _Boxes(certificate_of_boxes(search), layout, locality.local, limits)
    everyone = frozenset(range(layout.size(locality.node)))
    combinations = functools.cache(boxes.combinations)
    rows = {
        live: combinations(everyone if after_faults.sees_down_nodes else live) for live in live_sets
    }
    return Starts.of_rows(rows, layout, after_faults)


class _Boxes:
    """The boxes of a certificate, as sets of rows."""

    def __init__(
        self, certificate: Certificate, layout: Layout, local: frozenset[str], limits: Options
    ) -> None:
        self.certificate = certificate
        self.layout = layout
        self.local = local
        self.memory_limit = memory.limit_of(limits.max_memory)

    def combinations(self, nodes: frozenset[int]) -> Words:
        """Each shared value with each combination of the local states of some nodes."""
        data = self.certificate.data
        width = self.layout.fixed_words
        masks = {n: np.array(self.layout.mask_of_key(self.local, n), np.int64) for n in nodes}

        @functools.cache
        def local_states(node: int, at: int) -> Words:
            positions = data[at : at + data[at - 1], None]
            return data[positions + 1 + np.arange(width)] & masks[node]

        fields = [BoxEntry.SHARED, *(BoxEntry.SETS + node for node in masks)]
        boxes = data[self.certificate.entries[:, None] + fields]
        boxes = boxes[distinct_rows(boxes)[0]]
        count = int(data[boxes[:, 1:] - 1].prod(axis=1, dtype=np.float64).sum())
        effort.spend(count // _ROWS_PER_MICROSECOND)
        memory.end_above(self.memory_limit, memory.held() + _COPIES_OF_ROWS * 8 * width * count)
        found = []
        for shared, *sets in boxes.tolist():
            rows = data[None, shared : shared + width]
            for node, at in zip(masks, sets, strict=True):
                rows = (rows[:, None] | local_states(node, at)).reshape(-1, width)
            found.append(rows)
        return np.concatenate(found)


class _Recorded(Frontier):
    """A frontier that remembers all its entries, and ends the search once it has had enough."""

    def __init__(self, max_states: float) -> None:
        super().__init__()
        self.entries: list[Words] = []
        self.room = max_states

    def add(self, urgent: Words, others: Words) -> None:
        self.entries += [urgent, others]
        self.room -= len(urgent) + len(others)
        super().add(urgent, others)

    def take(self, wanted: int) -> Words:
        if self.room < 0:
            raise Stopped(_HAS_ENOUGH)
        return super().take(wanted)


_HAS_ENOUGH = "enough states are listed"


class EarlyStates(CoveringSearch):
    """The first states of a search with covering. Unlike boxes, it knows a run to each."""

    def __init__(self, after_faults: AfterFaults, limits: Options, max_states: float) -> None:
        protocol = after_faults.without_properties
        super().__init__(protocol, _options(protocol, after_faults, limits))
        self.after_faults = after_faults
        self.frontier = recorded = _Recorded(max_states)
        stopped = self.run().stopped
        if stopped and stopped != _HAS_ENOUGH:
            raise Stopped(stopped)
        self.is_complete = not stopped
        self._offsets = np.sort(np.concatenate(recorded.entries)) & loops.HALF

    def starts(self, live_sets: Sequence[Live]) -> Starts:
        """The starts among these states, those with the shortest runs first."""
        lengths = np.full_like(self._offsets, self.layout.fixed_words)
        if any(slot.variable.name not in self.after_faults.messages for slot in self.layout.tagged):
            lengths += self.kept.shapes(self._offsets) >> 33
        positions = np.arange(lengths.max())
        words = self.kept.words.take(self._offsets[:, None] + positions, mode="clip")
        rows = np.where(positions < lengths[:, None], words, 0)
        effort.spend(len(rows) * len(live_sets) // _ROWS_PER_MICROSECOND)
        return Starts.of_rows(dict.fromkeys(live_sets, rows), self.layout, self.after_faults)

    def run_to(self, source: int, live: Live) -> Trace:
        """A short run, after which the live nodes see what they see in one of the states."""
        link = self.kept.words[self._offsets[source] + loops.KeptRow.LAYOUT["link"].offset]
        trace = self._violation("", int(link)).trace
        assert trace is not None
        return _shortened(self.protocol, trace, functools.partial(self._view, live))

    def _view(self, live: Live, state: State) -> list[object]:
        after_faults = self.after_faults
        view: list[object] = []
        for variable in after_faults.kept:
            value = state[variable.name]
            if variable.name in after_faults.local and not after_faults.sees_down_nodes:
                nodes = (key[0] if variable.keys[1:] else key for key, _ in value.items())
                are_live = (sort_key(node) in live for node in nodes)
                value = list(itertools.compress(value.values(), are_live))
            view.append(value)
        return view


def replayed(protocol: Protocol, first: State, steps: Sequence[Step]) -> Trace | None:
    """The run of some steps under CPython. None if one is not enabled."""
    state = first
    taken = []
    for step in steps:
        action = protocol.ir.action(step.action)
        # The spec's own code does not test whether a message has been sent.
        is_offered = step in protocol.choices(action, state)
        after = outcome(protocol, state, step) if is_offered else None
        if not isinstance(after, State):
            return None
        state = after
        taken.append((step, state))
    return Trace(Origin.of(protocol), first, tuple(taken))


def replayed_in(larger: Protocol, trace: Trace) -> Trace | None:
    """A run in a larger scope, so that its end is reachable there. None if it is not possible."""
    steps = [step for step, _ in trace.steps]
    for initial in larger.initial_states(any_history=True):
        if _extends(initial, trace.initial) and (run := replayed(larger, initial, steps)):
            return run
    return None


def _extends(larger: State, smaller: State) -> bool:
    """Whether a state of a larger scope differs only by the entries for new keys."""
    return all(
        set(smaller[name].items()) <= set(value.items())
        if isinstance(value, Map)
        else smaller[name] == value
        for name, value in larger.items()
    )


def _shortened(protocol: Protocol, trace: Trace, view: Callable[[State], object]) -> Trace:
    """The run without the steps that make no difference to a view of its last state."""
    wanted = view(trace.states[-1])
    for position in reversed(range(len(trace.steps))):
        steps = [step for step, _ in trace.steps]
        shorter = replayed(protocol, trace.initial, steps[:position] + steps[position + 1 :])
        if shorter is not None and view(shorter.states[-1]) == wanted:
            trace = shorter
    return trace
