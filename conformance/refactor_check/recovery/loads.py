"""A load: the clients, links, disks and faults of a run. Each part is drawn independently."""

from collections.abc import Iterator
from dataclasses import dataclass, fields, replace
from random import Random

from ionian.errors import IonianError

SMALL_BYTES = 100
MIN_NODES = 3
"""A smaller cluster survives no crash."""
_MAX_BATCH = 32
_MAX_BURST = 4000
"""Commands. These two limits bound the processor time of a run."""
_MAX_BURST_BYTES = 100_000_000
_MAX_GIVEN_COMMANDS = 2_000_000
_RANGES = {
    "nodes": (MIN_NODES, 9),
    "seconds": (1, 600),
    "megabits": (1, 1_000_000),
    "size": (1, 100_000_000),
    "batch": (1, 100_000),
    "loss": (0, 100),
    "follower_loss": (0, 100),
    **dict.fromkeys(("shared", "down", "failover"), (0, 1)),
    "seed": (0, 10**40),  # a drawn load's is a multiple of `--seed`, which may be a date or a hash
}
_USUAL_RANGE = 0, 1_000_000


@dataclass(frozen=True)
class Load:
    """The defaults are the simplest values. Node 1 leads at first, and a tick takes 100 ms."""

    nodes: int = MIN_NODES
    seconds: int = 2
    """For so long, clients send commands. Then the cluster gets time to apply the rest."""

    size: int = SMALL_BYTES
    """The bytes of a command."""
    rate: int = 0
    """The mean number of proposals in a second. They come at random times."""
    batch: int = 1
    """The commands in each of them."""
    small_rate: int = 0
    """Further proposals in a second, each of one small command."""
    burst: int = 0
    """So many commands come at once, after one second."""

    megabits: int = 1000
    """What each link carries in a second, in each direction."""
    delay_ms: int = 1
    jitter_ms: int = 0
    """A message takes up to this much longer, so that others overtake it."""
    shared: int = 0
    """If 1, each message is a request of its own, and the open requests share their link."""
    queue_mb: int = 0
    """A link drops a message while more than this is waiting; 0 for no limit."""
    loss: int = 0
    """The percentage of messages that all links lose."""
    follower_loss: int = 0
    """The further percentage that the links of node 2 lose."""
    sync_ms: int = 1

    outage_ms: int = 0
    """After one second, all links lose everything for so long."""
    slow_ms: int = 0
    """After one second, messages get only a tenth of the capacity for so long."""
    absence_ms: int = 0
    """Node 2 is down for so long, from the start."""
    down: int = 0
    """If 1, the last node is down for good."""
    failover: int = 0
    """If 1, node 1 crashes after the burst and the absence, and restarts three seconds later."""

    seed: int = 0
    """Of the clients' times, the links and the nodes."""

    def __str__(self) -> str:
        return ",".join(f"{name}={value}" for name, value in self.changed().items())

    def changed(self) -> dict[str, int]:
        """The values that are not the defaults."""
        values = {part: getattr(self, part.name) for part in fields(self)}
        return {part.name: value for part, value in values.items() if value != part.default}

    @property
    def commands(self) -> int:
        """The expected number of commands."""
        return self.burst + self.seconds * (self.rate * self.batch + self.small_rate)

    def simpler(self, name: str) -> Iterator[Load]:
        """Loads in which one value is nearer to its default, the nearest first."""
        value = getattr(self, name)
        default = getattr(Load, name)
        if value != default:
            yield replace(self, **{name: default})
        if value // 2 > default:
            yield replace(self, **{name: value // 2})


def parse_load(text: str) -> Load:
    """The inverse of `str`. Raises IonianError."""
    names = [part.name for part in fields(Load)]
    values = {}
    for assignment in text.split(","):
        name, _, digits = (word.strip() for word in assignment.partition("="))
        if name not in names:
            raise IonianError(f"--load: unknown name {name!r}; use {', '.join(names)}")
        low, high = _RANGES.get(name, _USUAL_RANGE)
        is_number = digits.isdecimal() and len(digits) <= len(str(high))
        if not is_number or not low <= int(digits) <= high:
            expected = f"a whole number from {low} to {high}"
            raise IonianError(f"--load: {name} is {digits!r}; write {name}=N with {expected}")
        values[name] = int(digits)
    load = Load(**values)
    if not 0 < load.commands <= _MAX_GIVEN_COMMANDS:
        fix = f"choose rate, small_rate and burst for 1 to {_MAX_GIVEN_COMMANDS:,}"
        raise IonianError(f"--load: the clients send {load.commands:,} commands; {fix}")
    return load


def draw_load(number: int, nodes: int | None = None) -> Load:
    """A load that the links could carry. It has only some kinds of fault, like a nemesis's run."""
    random = Random(f"load {number}")

    def sometimes(probability: float, *values: int) -> int:
        return random.choice(values) if random.random() < probability else 0

    megabits = random.choice((40, 100, 100, 1000, 1000, 10_000))
    capacity = megabits * 125_000
    # The cores require that a link carries a message in well under an election timeout.
    sizes = (16, 4000, 30_000, 100_000, 300_000, 1_000_000, 4_000_000)
    size = random.choice([size for size in sizes if size < capacity / 3])
    commands_in_a_second = capacity * random.choice((0.05, 0.2, 0.4, 0.6)) / size
    rate = max(1, min(random.choice((5, 20, 50)), int(commands_in_a_second)))
    burst_bytes = min(capacity * sometimes(0.4, 2, 10, 20) // 10, _MAX_BURST_BYTES)
    drawn_nodes = random.choice((3, 3, 3, 3, 3, 5))
    return Load(
        nodes=nodes or drawn_nodes,
        seconds=6,
        size=size,
        rate=rate,
        batch=max(1, min(int(commands_in_a_second / rate), _MAX_BATCH)),
        small_rate=sometimes(0.4, 10, 50),
        burst=min(burst_bytes // size, _MAX_BURST),
        megabits=megabits,
        delay_ms=random.choice((1, 1, 5, 20, 40)),
        jitter_ms=sometimes(0.25, 2, 15, 40),
        shared=sometimes(0.3, 1),
        queue_mb=sometimes(0.25, 4, 16, 32),
        loss=sometimes(0.25, 1, 5, 20),
        follower_loss=sometimes(0.25, 5, 10, 20),
        sync_ms=sometimes(0.3, 10, 50, 150) or 1,
        outage_ms=sometimes(0.3, 200, 600, 2500),
        slow_ms=sometimes(0.1, 500, 2000),
        absence_ms=sometimes(0.2, 1000, 3000),
        down=sometimes(0.15, 1),
        failover=sometimes(0.15, 1),
        seed=number,
    )
