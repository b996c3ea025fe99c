"""The workload of a run.

It says how many clients there are, what they ask for, how often, and how long they wait.
"""

from collections import defaultdict, deque
from dataclasses import dataclass
from random import Random
from typing import Final

from ionian.impl.simulation.latency import MILLISECOND, Exponential, Latency
from ionian.impl.simulation.machines import KEY_VALUE, REGISTER, Model, Value

OBJECTS: Final[dict[str, Model]] = {"register": REGISTER, "kv": KEY_VALUE, "decree": REGISTER}
"""The objects for clients: a register and a key-value store for each key, and a register that is
written once, by compare-and-set.
"""

READS: Final = frozenset(("read", "get"))


@dataclass(frozen=True)
class Workload:
    """What the clients do. Times are in microseconds."""

    object: str = "register"
    """One of OBJECTS."""
    clients: int = 5
    keys: int = 3
    reads: float = 0.4
    """The share of reads. The rest are updates of all kinds."""
    roaming: float = 0.2
    """The probability that a client starts with a random host, instead of the one that answered
    last.
    """
    think: Latency = Exponential(0, 10 * MILLISECOND)
    """The time between two operations."""
    link: Latency = Exponential(100, 100)
    """The latency between a client and any host. These links lose nothing."""
    timeout: int = 150 * MILLISECOND
    """A client repeats a request after this time."""
    patience: int = 1_000 * MILLISECOND
    """A client gives up after this time."""
    pause: int = 10 * MILLISECOND
    """A client waits for this time after a rejection."""


class Requests:
    """Creates random requests.

    Written values are unique, so a history shows the source of each value.
    """

    def __init__(self, workload: Workload, random: Random) -> None:
        self._workload, self._random = workload, random
        self._written = 0
        initial = OBJECTS[workload.object].initial
        self._recent: defaultdict[str, deque[Value]] = defaultdict(
            lambda: deque([initial], maxlen=3)
        )
        """The last values that clients tried to write to each key. A compare-and-set expects one of
        them, so that it often succeeds.
        """

    def draw(self) -> tuple[str, str, tuple[Value, ...]]:
        """The name, key and arguments of an operation."""
        random, name = self._random, self._workload.object
        is_read = random.random() < self._workload.reads
        if name == "decree":
            return ("read", "decree", ()) if is_read else ("cas", "decree", (None, self._value()))
        key = f"k{random.randrange(self._workload.keys)}"
        if is_read:
            return ("get" if name == "kv" else "read"), key, ()
        value = self._value()
        if name == "kv":
            return (
                ("put", key, (str(value),))
                if random.random() < 0.3
                else ("append", key, (f" {value}",))
            )
        expected = random.choice(self._recent[key])
        self._recent[key].append(value)
        return (
            ("write", key, (value,)) if random.random() < 0.6 else ("cas", key, (expected, value))
        )

    def _value(self) -> int:
        self._written += 1
        return self._written
