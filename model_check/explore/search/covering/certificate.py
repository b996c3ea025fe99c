"""Turns a finished search with covering into a certificate. Nothing here is trusted."""

import itertools
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

import numpy as np

from ionian.language.types import SortType, elements_of
from ionian.model_check.explore.common.certificate import Certificate, TooLarge
from ionian.model_check.explore.common.contract import Options, Stopped
from ionian.model_check.explore.interpreted.permutations import Permutation, permute
from ionian.model_check.explore.native.compiling.runtime import TAG_SHIFT
from ionian.model_check.explore.native.generating.layout import Layout
from ionian.model_check.explore.native.generating.symmetry import symmetric_sorts
from ionian.model_check.explore.search.covering.export import MAX_MESSAGES, SENT_SLOTS
from ionian.model_check.explore.search.covering.loops import HALF
from ionian.model_check.explore.search.covering.search import CoveringSearch
from ionian.model_check.explore.search.program.dead_messages import answer_code, word_of
from ionian.model_check.shared.running.evaluation import in_scope
from ionian.platforms.threads import ThreadPool
from ionian.spec.language import Protocol

_STATES_PER_CALL = 50_000


@dataclass(frozen=True, order=True)
class _Message:
    variable: str
    code: int


def certificate_by_covering(protocol: Protocol, options: Options) -> Certificate:
    """For a search that has kept only fingerprints: a second one, with covering, lists states."""
    covering = replace(options, engine="native", cover=True, save=None, progress=None)
    search = CoveringSearch(protocol, covering)
    if reason := search.run().stopped:
        raise Stopped(reason)
    return certificate_of_covering(search)


def certificate_of_covering(search: CoveringSearch) -> Certificate:
    """The states that nothing covers. Raises TooLarge."""
    layout, names = search.layout, sorted(search.program.reduction.sent)
    sorts = symmetric_sorts(layout) if search.options.symmetry else []
    messages = _with_renamings(layout, sorts, set(_sent(search)))
    messages.sort(key=lambda m: word_of(layout, m.variable, m.code))
    tagged = (names.index(m.variable) + 1 << TAG_SHIFT | m.code for m in messages)
    codes = np.fromiter(tagged, np.int64)
    tables = (worker.table.view(np.int64) & HALF for worker in search.workers)
    offsets = np.sort(np.concatenate([table[table != 0] for table in tables]))
    lengths = np.full_like(offsets, len(messages) // 64 + 1 + layout.fixed_words)
    if any(slot.variable.name not in names for slot in layout.tagged):
        lengths += search.kept.shapes(offsets) >> 33
    entries = np.cumsum(lengths + 1) - lengths
    data = np.zeros(len(lengths) + lengths.sum(), np.int64)
    kept = search.kept.words
    notes = search.arena.view(search.workers[0].notes.array, len(search.first_notes))

    def export(start: int) -> None:
        part = slice(start, start + _STATES_PER_CALL)
        search.code.export_states(kept, offsets[part], codes, notes, data, entries[part])

    with ThreadPool(len(search.workers)) as pool:
        list(pool.map(export, range(0, len(offsets), _STATES_PER_CALL)))
    words = tuple(word_of(layout, m.variable, m.code) for m in messages)
    return Certificate(frozenset(names), words, tuple(sorts), data, entries)


def _sent(search: CoveringSearch) -> Iterator[_Message]:
    """The messages of the initial states and of all steps, and the replies to dead messages."""
    layout, reduction = search.layout, search.program.reduction
    names = sorted(reduction.sent)
    for state, name in itertools.product(search.first, names):
        for message in state[name]:
            yield _Message(name, layout.encode(layout.slots[name].member, message))
    for worker in search.workers:
        table = search.arena.view(worker.notes.array[search.program.sent_table :], SENT_SLOTS)
        for word in table[table != 0].tolist():
            yield _Message(names[(word >> TAG_SHIFT) - 1], word & (1 << TAG_SHIFT) - 1)
    for receipt in itertools.chain(*reduction.receipts.values()):
        for name, fields in receipt.answers:
            yield _Message(name, answer_code(layout, layout.slots[name].member, fields))


def _with_renamings(
    layout: Layout, sorts: Sequence[SortType], seen: set[_Message]
) -> list[_Message]:
    """The messages and their renamings, without those of steps that have left the scope."""
    sizes = layout.protocol.context.sizes
    neighbours = (pair for sort in sorts for pair in itertools.pairwise(elements_of(sort, sizes)))
    exchanges: list[Permutation] = [{one: other, other: one} for one, other in neighbours]
    messages, waiting = [], list(seen)
    while waiting:
        if len(seen) > MAX_MESSAGES:
            raise TooLarge(f"the spec sends more than {MAX_MESSAGES:,} different messages")
        message = waiting.pop()
        type_ = layout.slots[message.variable].member
        value = layout.decode(type_, message.code)
        if in_scope(type_, value, sizes):
            messages.append(message)
            codes = (layout.encode(type_, permute(value, exchange)) for exchange in exchanges)
            new = {_Message(message.variable, code) for code in codes} - seen
            seen |= new
            waiting += new
    return messages
