"""Turns a finished search over boxes into a certificate. Nothing here is trusted."""

import itertools
from dataclasses import replace

import numpy as np
import numpy.typing as npt

from ionian.model_check.explore.common.certificate import BoxEntry, Certificate
from ionian.model_check.explore.common.chunks import Words
from ionian.model_check.explore.common.contract import Stopped
from ionian.model_check.explore.search.boxes.kernel.commands import Command
from ionian.model_check.explore.search.boxes.kernel.records import BoxRow, Link
from ionian.model_check.explore.search.boxes.message_classes import answer_words
from ionian.model_check.explore.search.boxes.program import BoxProgram
from ionian.model_check.explore.search.boxes.search import BoxSearch
from ionian.model_check.explore.search.boxes.store import Heap, Rows
from ionian.model_check.explore.search.boxes.sweep import Sweep

_ROWS_PER_CALL = 50_000
type _Flags = npt.NDArray[np.bool_]


def certificate_of_boxes(search: BoxSearch) -> Certificate:
    """The uncovered boxes of a search that has recorded its links."""
    if search.options.save and search.engine.program.reduction.watchers:
        # A saved search drops messages that the checker needs (`MessageReduction`).
        search = BoxSearch(search.protocol, replace(search.options, save=None, progress=None))
        if reason := search.run().stopped:
            raise Stopped(reason)
    sweep = search.sweep
    program, worker = sweep.worker_pool.engine.program, sweep.worker_pool.own
    sweep.worker_pool.members.clear()  # their memory is no longer needed
    worker.renew(worker.heap.capacity)
    rows = sweep.kept
    is_listed = rows[:, BoxRow.IS_COVERED] == 0
    rows = rows[is_listed]
    links = _Links(sweep, is_listed)

    effect_rows = worker.with_room(lambda: _number_messages(sweep, worker.heap))
    heap = worker.heap
    for start in range(0, len(rows), _ROWS_PER_CALL):
        heap.run(Command.EXPORT, effect_rows, rows=rows[start : start + _ROWS_PER_CALL])
    values = heap.words[heap.memory.per_task.start : heap.memory.per_task.next]

    size = BoxEntry.SETS + program.nodes
    lists = np.full((len(rows), 1 + size), size, np.int64)
    boxes = lists[:, 1:]
    boxes[:, BoxEntry.SHARED] = rows[:, BoxRow.SHARED]
    boxes[:, BoxEntry.MESSAGES] = rows[:, BoxRow.MESSAGE_SET]
    boxes[:, BoxEntry.LINKS] = len(values) + links.positions[1:]
    boxes[:, BoxEntry.SETS :] = rows[:, BoxRow.SETS :]
    data = np.concatenate([values, links.data, lists.ravel()])
    messages = tuple(heap.message_words[1:])
    worker.renew(heap.capacity)
    return Certificate(
        message_sets=program.locality.sent,
        messages=messages,
        sorts=tuple(program.sorts),
        data=data,
        entries=np.arange(len(data) - lists.size + 1, len(data), 1 + size, dtype=np.int64),
        node=program.locality.node,
        effect_rows=effect_rows,
        initial_links=len(values) + links.positions.item(0),
    )


def _number_messages(sweep: Sweep, heap: Heap) -> int:
    """Number the messages in an empty heap, replies first. Returns the rows that effects need."""
    program = sweep.worker_pool.engine.program
    heap.memory.joints = heap.new_list([])  # no numbers for permits
    heap.memory.messages.count = 1
    for receipt in itertools.chain(*program.reduction.receipts.values()):
        for word in answer_words(program.layout, receipt):
            heap.run(Command.MESSAGE_OF, word)
    effect_rows = len(heap.message_words)
    for word in sorted(sweep.worker_pool.messages - {0}):
        heap.run(Command.MESSAGE_OF, word)
    return effect_rows


class _Links:
    """The lists of links, at `positions` of `data`: for the initial states, then for each box."""

    def __init__(self, sweep: Sweep, is_listed: _Flags) -> None:
        self.after = _compositions(sweep.worker_pool.engine.program)
        links, is_received = _with_global_numbers(sweep, is_listed)
        self._follow_covers(links[links[:, Link.ORDER] == Link.RETIRED], len(is_listed))
        steps = links[links[:, Link.ORDER] >= 0]
        repeats = _repeated(links[is_received], links[links[:, Link.ORDER] == Link.REPEATED])
        del links
        # The initial states have the parent -1, which selects the last element.
        numbers = np.append(np.cumsum(is_listed), 0)
        has_list = np.append(is_listed, True)
        listed = (part[has_list[part[:, Link.PARENT]]] for part in (steps, repeats))
        keys = [self._keys(part, numbers) for part in listed]
        self._pack(np.concatenate(keys), 1 + int(is_listed.sum()))

    def _follow_covers(self, retired: Rows, boxes: int) -> None:
        """Find the uncovered box at the end of each chain of covers, and the renaming to it."""
        self.cover = np.arange(boxes)
        self.order: Rows = np.zeros(len(self.cover), np.int32)
        self.cover[retired[:, Link.PARENT]] = retired[:, Link.COVER]
        self.order[retired[:, Link.PARENT]] = retired[:, Link.COVER_ORDER]
        for _ in range(len(retired).bit_length()):
            if (self.cover[self.cover] == self.cover).all():
                break
            self.order = self.after[self.order[self.cover], self.order]
            self.cover = self.cover[self.cover]

    def _keys(self, steps: Rows, numbers: Words) -> Words:
        """One number for each link, made of its list, its box and its renaming."""
        covers = steps[:, Link.COVER]
        orders = self.after[steps[:, Link.COVER_ORDER], steps[:, Link.ORDER]]
        orders = self.after[self.order[covers], orders]
        # The search renames a successor to fit its cover, and the checker does the opposite.
        inverses = self.after.argmin(axis=1)
        keys: Words = numbers[steps[:, Link.PARENT]] * len(self.cover)
        keys += numbers[self.cover[covers]] - 1
        keys *= len(self.after)
        keys += inverses[orders]
        return keys

    def _pack(self, keys: Words, lists: int) -> None:
        keys.sort()
        keys, renamings = np.divmod(keys[np.diff(keys, prepend=-1) != 0], len(self.after))
        owners, boxes = np.divmod(keys, len(self.cover))
        lengths = 2 * np.bincount(owners, minlength=lists)
        self.positions = np.cumsum(lengths + 1) - lengths
        self.data = np.zeros(lists + 2 * len(keys), np.int64)
        self.data[self.positions - 1] = lengths
        places = 2 * np.arange(len(keys)) + owners + 1
        self.data[places], self.data[places + 1] = boxes, renamings


def _repeated(received: Rows, repeats: Rows) -> Rows:
    """A box that repeats an exit of another one gets the links of all rows that the other has sent.

    Such a link can end in the sender's own task, if the exit only renames the shared value.
    """
    steps = received[np.argsort(received[:, Link.PARENT])]
    parents, originals = steps[:, Link.PARENT], repeats[:, Link.COVER]
    stops = np.searchsorted(parents, originals, "right")
    counts = stops - np.searchsorted(parents, originals)
    copies: Rows = steps[np.repeat(stops - np.cumsum(counts), counts) + np.arange(counts.sum())]
    copies[:, Link.PARENT] = np.repeat(repeats[:, Link.PARENT], counts)
    return copies


def _with_global_numbers(sweep: Sweep, is_listed: _Flags) -> tuple[Rows, _Flags]:
    """Take the links out of a sweep, and number their boxes across all tasks.

    The flags say which links belong to a row that a task has received from another one.
    """
    starts, listed = sweep.starts, np.flatnonzero(is_listed)
    # A task numbers the listed boxes of its shared value first, and then its own.
    by_value = np.sort(sweep.value_of_box[listed].astype(np.int64) << 32 | listed)
    parts, is_received = [], []
    while sweep.links:
        batch = sweep.links.pop()
        links, tasks = batch.rows.copy(), batch.first_task + np.arange(len(batch.values))
        low = np.searchsorted(by_value, batch.values << 32)
        earlier = np.searchsorted(by_value, batch.values << 32 | starts[tasks]) - low
        tasks, low, earlier = (each.repeat(batch.counts) for each in (tasks, low, earlier))
        covers = links[:, Link.COVER]
        numbers, is_earlier = starts[tasks] + covers - earlier, covers < earlier
        numbers[is_earlier] = by_value[(low + covers)[is_earlier]] & 0xFFFFFFFF
        links[:, Link.COVER] = numbers
        sources, parents = links[:, Link.SOURCE], links[:, Link.PARENT]
        links[:, Link.PARENT] = np.where(sources < 0, -1, starts[sources] + parents)
        parts.append(links)
        is_received.append(sources != tasks)
    return np.concatenate(parts), np.concatenate(is_received)


def _compositions(program: BoxProgram) -> Rows:
    """The table whose entry i, j is the number of renaming i after renaming j."""
    table = np.zeros((1, 1), np.int64)
    for size in map(program.layout.size, program.sorts):
        permutations = np.array(list(itertools.permutations(range(size))))
        digits = size ** np.arange(size)[::-1]
        own = np.searchsorted(permutations @ digits, permutations[:, permutations] @ digits)
        table = np.kron(table, np.full_like(own, len(own))) + np.tile(own, table.shape)
    return table.astype(np.int32)
