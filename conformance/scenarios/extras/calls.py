"""Calls a node at random moments of a run, whatever that run is doing."""

from collections import Counter
from collections.abc import Callable, Collection, Iterator
from contextlib import contextmanager
from functools import partial
from random import Random

from ionian.conformance.scenarios.cluster import ScriptedCluster
from ionian.conformance.scenarios.random_runs.swarm import varied

_RATES = (0.02, 0.05, 0.15)
_MAX_INTERRUPTIONS = 24
"""Each one causes messages and writes, and so further moments."""
_PADDINGS = (1, 1, 12, 35)
"""Limits on bytes need commands of several sizes."""


@contextmanager
def extra_calls(c: ScriptedCluster, without: Collection[str] = ()) -> Iterator[None]:
    """Meanwhile the nodes get further calls, if the cluster has the setting `extra_calls`.

    That setting seeds the choices. `without` names methods of the cluster that are left out.
    """
    seed = c.play().settings.get("extra_calls")
    if seed is None:
        yield
        return
    caller = _Caller(c, Random(f"calls of {seed} after {c.calls}"), without)
    replaced = {
        "begin": partial(caller.write, c.begin),
        "finish": partial(caller.write, c.finish),
        "deliver": partial(caller.deliver, c.deliver),
        # An action may end with a check of liveness, whose bounds allow for no further faults.
        "recover": caller.paused()(c.recover),
    }
    vars(c).update(replaced)
    try:
        yield
    finally:
        for name in replaced:
            del vars(c)[name]


class _Caller:
    """It takes no message from a link, and leaves no node down. So the run can continue."""

    def __init__(self, c: ScriptedCluster, random: Random, without: Collection[str]) -> None:
        self._c = c
        self._random = random
        events = {**c.weights, **c.optional_events(), **c.extra_weights}
        weights = {
            name: weight
            for name, weight in events.items()
            if hasattr(c, name) and name not in ("crash", *without)
        }
        self._calls: list[Callable[[int], object]] = [getattr(c, name) for name in weights]
        self._calls += [self._burst, self._reboot]
        self._weights = varied(weights | {"burst": 6, "reboot": 4}, random, needed=("propose",))
        self._rate = random.choice(_RATES)
        self._left = _MAX_INTERRUPTIONS
        self._arrivals = Counter[type]()
        self._is_paused = False

    @contextmanager
    def paused(self) -> Iterator[None]:
        """Nothing is interrupted meanwhile."""
        self._is_paused = True
        yield
        self._is_paused = False

    def write(self, method: Callable[[int], None], n: int) -> None:
        """Calls may come before a write begins, or before it ends."""
        if n in self._c.writing or self._c.hosts[n].has_work():
            self._interrupt(n)
        method(n)

    def deliver(
        self,
        method: Callable[[int, int, int, bool], None],
        sender: int,
        receiver: int,
        position: int = 0,
        again: bool = False,
    ) -> None:
        """Calls may come before a message arrives, and a copy of it may follow at once.

        Each kind of message gets about as many copies, however rare it is.
        """
        c = self._c
        link = (sender, receiver)
        arriving = c.links[link][position : position + 1]
        self._interrupt(receiver)
        method(sender, receiver, position, again)
        for message in () if self._is_paused else arriving:
            self._arrivals[type(message)] += 1
            if self._random.random() * self._arrivals[type(message)] < 1:
                c.redeliver(*link, [*map(id, c.history[link])].index(id(message)))

    def _interrupt(self, n: int) -> None:
        random = self._random
        is_possible = self._left and not self._is_paused and self._c.hosts[n].node is not None
        if is_possible and random.random() < self._rate:
            self._left -= 1
            with self.paused():
                for call in random.choices(self._calls, self._weights, k=random.randint(1, 3)):
                    call(n)

    def _burst(self, n: int) -> None:
        """Commands of mixed sizes arrive, most in a Ready of their own."""
        c = self._c
        random = self._random
        for _ in range(random.choice([2, 4, 8])):
            c.propose(n, c.command_of(c.requests + 1) + b"." * random.choice(_PADDINGS))
            if random.random() < 0.7:
                c.work(n)

    def _reboot(self, n: int) -> None:
        self._c.crash(n, self._random.randrange(4))
        keeps_machine = hasattr(self._c, "resume") and self._random.random() < 0.5
        self._c.call([("resume" if keeps_machine else "restart", n)])
