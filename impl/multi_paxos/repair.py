"""When a leader repeats a proposal to a follower. The follower's votes set the pace.

1. A run seems lost if something that was sent later gets its vote first, or if the follower is
   silent (`progress.py`).
2. The leader repeats the oldest of these runs first, within a window that starts at one batch
   and grows with each copy that gets its vote.
3. A late or second vote shows that a run was only slow, so runs of that size may then be overtaken
   for twice as long before they count as lost.

The window repairs a large loss in a few round trips, however fast the link is. The delay is for
links on which messages overtake each other: each needless copy slows the others, which are then
overtaken too. TCP has both, as slow start and as the reordering window of RFC 8985.

A wrong guess costs a copy or some time. Safety does not depend on it.
"""

from collections import OrderedDict, defaultdict
from collections.abc import Iterator
from heapq import heappop, heappush
from math import ceil

from ionian.impl.multi_paxos.config import Config
from ionian.impl.multi_paxos.log import Run

_MAX_BATCHES = 64
"""The largest window."""
_GROWTH = 2
"""A copy that gets its vote widens the window by this many times its size."""
_RELIEF = 0.5
"""It also shortens the delay by this many ticks, because a link may stop reordering."""


def size_of(run: Run) -> int:
    """Its bytes, and one more, so that no-ops also take room in the window."""
    return sum(map(len, run.commands)) + 1


def _size_class(size: int) -> int:
    """On a shared link, large runs are late and small ones are not. So they learn apart."""
    return size.bit_length() // 4


class Loss:
    """A run that has seemed lost. It may be open or chosen."""

    def __init__(self, run: Run, now: int) -> None:
        self.run, self.size = run, size_of(run)
        self.noticed_at = now
        self.changed_at = now
        """When it was last overtaken, repeated, or first voted for."""
        self.is_awaited = False
        """Whether a copy is under way that nothing has overtaken."""
        self.copies = self.votes = 0
        self.bytes_in_window = 0


class Repair:
    """The losses of one follower, each by its first slot. Times are the leader's ticks.

    A run passes from the suspects to the lost ones, then to the copies, and perhaps back again.
    """

    def __init__(self, config: Config) -> None:
        self._config = config
        self.losses: dict[int, Loss] = {}
        """They stay for a while after their vote, to recognize a second one."""
        self._commit_index = 0
        """The follower needs no copies up to this slot."""
        self._delays: defaultdict[int, float] = defaultdict(float)
        """By size class: for how long a run may be overtaken before it counts as lost."""
        self._suspects: list[int] = []
        self._lost: list[int] = []
        """A heap."""
        self._copies: OrderedDict[int, int] = OrderedDict()
        """In the order of sending, each with the first slot that was proposed after it."""
        self._window = config.max_batch_bytes
        self._bytes_in_window = 0
        """Of all copies of the missing runs, because even an overtaken one may be under way."""
        self._is_paused = False
        """Until the next tick. Slow runs arrive together, and copies would stay ahead of them."""
        self._moved_at = 0
        """When a copy last left, or got its vote."""
        self._timeout = config.heartbeat_ticks

    def delay(self, size: int) -> int:
        """For how many ticks a run of this size may be overtaken."""
        return ceil(self._delays[_size_class(size)])

    def is_recent(self, first_slot: int, now: int) -> bool:
        """Whether it is too early to send the run at a slot on request. Each copy doubles that."""
        loss = self.losses.get(first_slot)
        if loss is None:
            return False
        interval = ceil(self._config.heartbeat_ticks) << max(loss.copies - 1, 0)
        interval = min(interval + self.delay(loss.size), self._config.election_ticks)
        return now - loss.changed_at < interval

    # --- Signs

    def suspect(self, run: Run, now: int) -> None:
        """A run, or its copy, was overtaken."""
        loss = self._changed(run, now)
        loss.is_awaited = False
        if self.delay(loss.size):
            self._suspects.append(run.first_slot)
        else:
            heappush(self._lost, run.first_slot)

    def voted(self, first_slot: int, commit_index: int, now: int) -> None:
        """The follower has voted for the run at a slot."""
        self._commit_index = max(self._commit_index, commit_index)
        self._suspect_overtaken_copies(first_slot, now)
        loss = self.losses.get(first_slot)
        if loss is None:
            return
        loss.votes += 1
        self._is_paused = self.delay(loss.size) > 0
        if loss.votes == 1:
            self._first_vote(loss, now)
        else:
            self._widen(-2 * _GROWTH * loss.size)
        if loss.votes > loss.copies:  # even the original has arrived
            self._was_late(loss, loss.changed_at - loss.noticed_at)

    def _first_vote(self, loss: Loss, now: int) -> None:
        self._free(loss)
        if loss.copies and (loss.is_awaited or loss.changed_at == now):
            self._widen(_GROWTH * loss.size)
            self._moved_at, self._timeout = now, self._config.heartbeat_ticks
        if loss.is_awaited:
            size_class = _size_class(loss.size)
            self._delays[size_class] = max(self._delays[size_class] - _RELIEF, 0)
        else:
            self._was_late(loss, now - loss.changed_at)
        loss.changed_at = now

    def _was_late(self, loss: Loss, ticks: int) -> None:
        delay = min(2 * ticks + 1, self._config.election_ticks)
        if delay > self.delay(loss.size):
            # The runs that wait for the window may be just as late.
            self._suspects += self._lost
            self._lost = []
        size_class = _size_class(loss.size)
        self._delays[size_class] = max(self._delays[size_class], delay)

    def _suspect_overtaken_copies(self, voted_slot: int, now: int) -> None:
        copies, overtaken = self._copies, []
        is_copy = voted_slot in copies
        for first_slot, next_slot in copies.items():
            if first_slot == voted_slot or not (is_copy or next_slot <= voted_slot):
                break
            overtaken.append(first_slot)
        copies.pop(voted_slot, None)
        for first_slot in overtaken:
            del copies[first_slot]
            self.suspect(self.losses[first_slot].run, now)

    def tick(self, now: int, commit_index: int) -> None:
        """End the delays that are over, and drop old losses. `commit_index` is the leader's."""
        for first_slot, loss in [*self.losses.items()]:
            is_old = now - loss.changed_at > 2 * self._config.election_ticks
            # A follower that still lacks an old chosen run asks for it.
            if not self._is_missing(loss) or (is_old and first_slot <= commit_index):
                self._free(loss)
                self._copies.pop(first_slot, None)
                if is_old:
                    del self.losses[first_slot]
        self._lost = sorted(self.losses.keys() & self._lost)
        suspects, self._suspects = self.losses.keys() & self._suspects, []
        self._is_paused = False
        for first_slot in filter(self._needs_a_copy, suspects):
            loss = self.losses[first_slot]
            if now - loss.changed_at >= self.delay(loss.size):
                heappush(self._lost, first_slot)
            else:
                self._suspects.append(first_slot)

    # --- Copies

    def due(self, now: int, next_slot: int) -> Iterator[Run]:
        """The lost runs that may be repeated now, the oldest first. The caller sends each."""
        while self._lost and not self._is_paused:
            is_full = self._bytes_in_window >= self._window
            # The copies that fill the window may be lost too.
            if is_full and now - self._moved_at < self._timeout:
                return
            first_slot = heappop(self._lost)
            if self._needs_a_copy(first_slot):
                run = self.losses[first_slot].run
                if is_full:
                    self._timeout = min(2 * self._timeout, self._config.election_ticks)
                self.sends_copy(run, now, next_slot)
                yield run

    def sends_copy(self, run: Run, now: int, next_slot: int) -> None:
        """A copy leaves, and takes room in the window."""
        loss = self.awaits(run, now)
        loss.bytes_in_window += loss.size
        self._bytes_in_window += loss.size
        self._moved_at = now
        self._copies.pop(run.first_slot, None)
        self._copies[run.first_slot] = next_slot

    def awaits(self, run: Run, now: int) -> Loss:
        """A run is sent again, so its vote shows whether that was needed."""
        is_new = run.first_slot not in self.losses
        loss = self._changed(run, now)
        if is_new:
            loss.noticed_at -= self.delay(loss.size)
        loss.is_awaited = True
        loss.copies += 1
        return loss

    def _changed(self, run: Run, now: int) -> Loss:
        if run.first_slot not in self.losses:
            self.losses[run.first_slot] = Loss(run, now)
        loss = self.losses[run.first_slot]
        loss.changed_at = now
        return loss

    def _needs_a_copy(self, first_slot: int) -> bool:
        return self._is_missing(self.losses[first_slot]) and first_slot not in self._copies

    def _is_missing(self, loss: Loss) -> bool:
        return not loss.votes and loss.run.last_slot > self._commit_index

    def _free(self, loss: Loss) -> None:
        self._bytes_in_window -= loss.bytes_in_window
        loss.bytes_in_window = 0

    def _widen(self, change: int) -> None:
        batch = self._config.max_batch_bytes
        self._window = min(max(self._window + change, batch), _MAX_BATCHES * batch)
