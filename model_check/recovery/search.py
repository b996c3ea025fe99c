"""Runs the depth-first search for recoveries, in one scope."""

from dataclasses import dataclass, replace

import numpy as np

from ionian.language.errors import short_path
from ionian.model_check.explore.common import memory
from ionian.model_check.explore.common.chunks import Words
from ionian.model_check.explore.common.contract import Options, end_after
from ionian.model_check.explore.common.cost import price_of_state
from ionian.model_check.explore.common.effort import spend
from ionian.model_check.explore.native.compiling import kernel as interface
from ionian.model_check.explore.search.program import workspace
from ionian.model_check.explore.search.program.arena import Arena
from ionian.model_check.explore.search.program.codegen import Program
from ionian.model_check.explore.search.program.engine import Engine, generating
from ionian.model_check.recovery import kernel
from ionian.model_check.recovery.after_faults import NOT_RECOVERED, AfterFaults, is_symmetric
from ionian.model_check.recovery.delivery import addressed_copy
from ionian.model_check.recovery.result import Undecided
from ionian.model_check.recovery.starts import PackedStarts, Starts
from ionian.platforms.time_limit import poll
from ionian.spec.language import Protocol, State

_FIRST_SLOTS = 1 << 17
_SLOTS_PER_STACK_ROW = 8
_STATES_PER_CALL = 20_000
"""Compiled code notices neither Ctrl-C nor the end of its effort."""
_SAMPLED_STATES = 40


@dataclass(frozen=True)
class Following:
    """What can follow a stuck start. It counts only states that can send nothing new."""

    states: int
    messages: int
    leaves_scope: bool
    always_has_leader: bool
    never_enabled: tuple[str, ...]
    sample: tuple[State, ...]


def options_for(derived: Protocol, after_faults: AfterFaults, limits: Options) -> Options:
    """The options of a search of the derived spec."""
    own = (variable.name for variable in after_faults.spec.ir.variables)
    return replace(
        limits,
        symmetry=is_symmetric(derived),
        eager=True,
        cover=True,
        # The tables of dead messages take longer to compute than these searches to run.
        keeps_dead_messages=True,
        reducible=frozenset((*own, *map(addressed_copy, after_faults.delivery.addressed))),
        properties=(NOT_RECOVERED,),
    )


class _RecoveryProgram(Program):
    loops = (interface, workspace, kernel)


class RecoverySearch(Engine):
    """The derived spec in one scope, with the table that all its starts share."""

    program_class = _RecoveryProgram

    def __init__(self, after_faults: AfterFaults, limits: Options) -> None:
        derived = after_faults.derived()
        super().__init__(derived, options_for(derived, after_faults, limits))
        self.after_faults = after_faults
        self.expanded = 0
        self._price = price_of_state(derived, Options())
        self._watches_leader = False
        self._allocate(_FIRST_SLOTS)

    def _allocate(self, slots: int) -> None:
        """Begin again with empty memory. That loses only shortcuts."""
        rows = slots // _SLOTS_PER_STACK_ROW
        row_words = self.layout.fixed_words + 32
        words = rows * row_words
        memory.end_above(self.memory_limit, memory.held() + 8 * (kernel.ENTRY * slots + words))
        self._table: Words = np.zeros(kernel.ENTRY * slots, np.int64)
        self._row: Words = np.zeros(self.layout.fixed_words + rows, np.int64)
        self._arena = Arena(words + 4 * rows + 2 * _SAMPLED_STATES * row_words)
        self._worker = worker = self.new_worker(self._arena, kernel.Recoverer)
        worker.seen[0] = int(not self._watches_leader)
        worker.enabled = self._arena.new_list(len(self.actions))
        worker.message_bits = self._arena.new_list(self.layout.fixed_words)
        self._arena.view(worker.message_bits)[:] = self.layout.mask_of(self.program.reduction.sent)
        self._arena.give_room(worker.sample, _SAMPLED_STATES * row_words, _SAMPLED_STATES + 1)
        self._arena.give_room(worker.steps, words, rows)

    def reset(self) -> None:
        """Forget all earlier searches, also one that has not ended."""
        self._allocate(len(self._table) // kernel.ENTRY)

    def packed(self, starts: Starts) -> PackedStarts:
        """Some starts as rows for this search."""
        return starts.packed(self.layout, self.after_faults)

    def have_leaders(self, starts: PackedStarts) -> np.typing.NDArray[np.bool_]:
        """For each start, whether a live node leads."""
        if not self.after_faults.recovery.has_leader:
            return np.zeros(len(starts), np.bool_)
        return ~self._are_witnesses(0, starts)

    def stop_live_nodes(self, starts: PackedStarts) -> np.typing.NDArray[np.bool_]:
        """For each start, whether the spec's `down` is true of a live node."""
        return self._are_witnesses(1, starts)

    def _are_witnesses(self, witness: int, starts: PackedStarts) -> np.typing.NDArray[np.bool_]:
        found = np.zeros(len(starts), np.int64)
        with generating():
            heap = self._arena.words
            self.code.find_witnesses(heap, self._worker.address, witness, *starts.arrays, found)
        self._refuse_undefined()
        return found != 0

    def first_stuck(self, starts: PackedStarts, begin: int, end: int) -> int | None:
        """The number of the first start in a range that does not recover in this scope."""
        while True:
            worker = self._worker
            worker.next_start = begin
            status = self._search(starts, end)
            begin = worker.next_start
            self._refuse_undefined()
            if status == kernel.ALL_RECOVER:
                return None
            if status == kernel.IS_STUCK:
                return begin
            if status == kernel.NEEDS_ROOM:
                slots = 4 * len(self._table) // kernel.ENTRY
                if slots > kernel.MAX_SLOTS:
                    slots = kernel.MAX_SLOTS
                    if worker.visitor == 1:
                        raise Undecided("too many states can follow one start")
                self._allocate(slots)

    def following(self, start: PackedStarts) -> Following:
        """Search from a single start, without the shortcuts. Raises Undecided if it recovers."""
        self._watches_leader = True
        self.reset()
        if self.first_stuck(start, 0, 1) is None:
            raise Undecided("it recovers if its run has a larger scope")
        worker = self._worker
        leaving = self.left_scope(self._arena.view(worker.evaluated))
        idle = (name for k, name in enumerate(self.actions) if not worker.enabled[k])
        return Following(
            states=worker.saturated,
            messages=worker.messages,
            leaves_scope=bool(leaving),
            always_has_leader=not worker.seen[0],
            never_enabled=tuple(name for name in idle if name not in leaving),
            sample=tuple(map(self.state_of, self._arena.rows(worker.sample, worker.sampled))),
        )

    def _search(self, starts: PackedStarts, end: int) -> int:
        poll()
        end_after(self.options.max_time, 0)
        worker = self._worker
        worker.expanded = 0
        arrays = self._arena.words, worker.address, self._table, self._row
        with generating():
            status: int = self.code.search_starts(*arrays, *starts.arrays, end, _STATES_PER_CALL)
        self.expanded += worker.expanded
        spend(self._price * worker.expanded)
        return status

    def _refuse_undefined(self) -> None:
        """With lost messages and spare elements, this need not be a mistake of the spec."""
        if number := self._worker.notes.undefined:
            end_after(self.options.max_time, 0)
            place = self.program.places[number - 1]
            raise Undecided(f"an expression at {short_path(str(place))} is undefined in a recovery")
