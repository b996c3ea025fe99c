"""Topologies: the regions of a cluster and the round trips between them, read from TOML files.

The keys of a file are `regions` (names), `round_trip_ms` and, optionally, `jitter_ms`
(milliseconds, with a row and a column for each region) and `placement` (for each number of nodes,
the region of each node). `docs/how-to/simulate-a-cluster.md` describes them.
"""

import tomllib
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from decimal import Decimal
from pathlib import Path
from typing import Any

from ionian.impl.latency.errors import LatencyError
from ionian.page_paths import with_paths

MICROSECONDS = 1000
"""Microseconds per millisecond. All times are whole microseconds, so that sums are exact."""
FEWEST_NODES, MAX_NODES = 3, 99
_LONGEST_MS = 3_600_000
_NOISE = 100
"""Two measurements of any round trip may differ by this many microseconds."""
_FOLDER = Path(__file__).with_name("topologies")
_KEYS = ("regions", "round_trip_ms", "jitter_ms", "placement")

type Matrix = tuple[tuple[int, ...], ...]
"""A time in microseconds for each pair of regions. The matrix is symmetric."""


@dataclass(frozen=True)
class Topology:
    """Regions, and the times between nodes in them."""

    name: str
    """The name in reports: that of a shipped topology, or the file."""
    regions: tuple[str, ...]
    round_trip: Matrix
    """The minimum round trip in microseconds between nodes in two regions, or in the same one."""
    jitter: Matrix
    """The average delay in microseconds that comes on top of the round trip."""
    placements: Mapping[int, tuple[str, ...]] = field(default_factory=dict)
    """For each number of nodes, the region of each node, if it is not the default."""

    @property
    def has_jitter(self) -> bool:
        """Whether latencies vary."""
        return any(map(any, self.jitter))

    def without_jitter(self) -> Topology:
        """The same topology with constant latencies."""
        return replace(self, jitter=_zero(len(self.regions)))

    def place(self, nodes: int) -> tuple[int, ...]:
        """The region of each node, as an index into the regions.

        Raises:
            LatencyError: There are too few nodes, or too many.
        """
        if not FEWEST_NODES <= nodes <= MAX_NODES:
            reason = (
                "a smaller cluster survives no crash"
                if nodes < FEWEST_NODES
                else "larger clusters are not supported"
            )
            raise LatencyError(
                f"{self.name}: --nodes {nodes}: choose {FEWEST_NODES} to {MAX_NODES}; {reason}"
            )
        given = self.placements.get(nodes)
        if given is None:
            return tuple(i % len(self.regions) for i in range(nodes))
        return tuple(self.regions.index(region) for region in given)


def shipped() -> tuple[str, ...]:
    """The names of the topologies that come with Ionian."""
    return tuple(sorted(file.stem for file in _FOLDER.glob("*.toml")))


def _read(file: Path) -> str:
    return file.read_text(encoding="utf-8-sig")


def find_topology(reference: str, read: Callable[[Path], str] = _read) -> Topology:
    """A shipped topology by its name, or one from a file. `read` gives the text of a file.

    Raises:
        LatencyError: The file does not exist, or is malformed.
    """
    file = _FOLDER / f"{reference}.toml" if reference in shipped() else Path(reference)
    try:
        text = read(file)
    except FileNotFoundError:
        raise LatencyError(
            f"{reference}: no such file; give one, or {', '.join(shipped())}"
        ) from None
    except UnicodeDecodeError:
        raise LatencyError(f"{reference}: not UTF-8 text") from None
    except (OSError, ValueError) as error:
        reason = error.strerror if isinstance(error, OSError) else error
        raise LatencyError(f"{reference}: cannot be read: {reason}") from None
    return parse(text, reference)


def parse(text: str, name: str) -> Topology:
    """Read a topology from TOML text.

    Raises LatencyError, which begins with `name`, if the text is invalid.
    """
    try:
        return _topology(name, tomllib.loads(text, parse_float=Decimal))
    except (tomllib.TOMLDecodeError, RecursionError) as error:
        raise LatencyError(f"{name}: not TOML: {error}") from None
    except ValueError as error:
        raise LatencyError(f"{name}: {error}") from None


def microseconds(milliseconds: Decimal) -> int:
    """A time, rounded to microseconds.

    Raises ValueError with the reason if this is not possible.
    """
    if not milliseconds.is_finite():
        raise ValueError(f"{milliseconds} is not a number of milliseconds")
    if milliseconds < 0:
        raise ValueError(f"{milliseconds} is negative; a time is 0 or more")
    if milliseconds > _LONGEST_MS:
        raise ValueError(f"{milliseconds} is more than an hour; times are in milliseconds")
    exact = milliseconds * MICROSECONDS
    if 0 < exact < 1:
        raise ValueError(f"{milliseconds} is finer than a microsecond; times are in milliseconds")
    return round(exact)


def _zero(size: int) -> Matrix:
    return ((0,) * size,) * size


def _topology(name: str, found: Mapping[str, Any]) -> Topology:
    for key in found:
        if key not in _KEYS:
            raise LatencyError(f"{key}: unknown; the keys are {', '.join(_KEYS)}")
    for key in _KEYS[:2]:
        if key not in found:
            raise LatencyError(with_paths(f"{key}: missing; see docs/how-to/simulate-a-cluster.md"))
    regions = _regions(found["regions"])
    round_trip = _matrix("round_trip_ms", found["round_trip_ms"], regions)
    jitter = (
        _matrix("jitter_ms", found["jitter_ms"], regions)
        if "jitter_ms" in found
        else _zero(len(regions))
    )
    placements = dict(_placements(found.get("placement", {}), regions))
    return Topology(name, regions, round_trip, jitter, placements)


def _regions(value: Any) -> tuple[str, ...]:
    if (
        not isinstance(value, list)
        or not value
        or not all(isinstance(r, str) and r.isprintable() and r.strip() for r in value)
    ):
        raise LatencyError('regions: must be a list of names, e.g. ["a", "b"]')
    for region in value:
        if value.count(region) > 1:
            raise LatencyError(f"regions: `{region}` appears twice; each region needs its own name")
    return tuple(value)


def _matrix(key: str, value: Any, regions: Sequence[str]) -> Matrix:
    size = len(regions)
    if (
        not isinstance(value, list)
        or len(value) != size
        or not all(isinstance(row, list) for row in value)
    ):
        raise LatencyError(f"{key}: must be a list of {size} rows, one for each region")
    for region, row in zip(regions, value, strict=True):
        if len(row) != size:
            raise LatencyError(
                f"{key}: not square: the row of {region} has {len(row)} numbers; "
                f"it must have {size}, one for each region"
            )
    rows = tuple(
        tuple(_time(f"{key}[{i}][{j}]", cell) for j, cell in enumerate(row))
        for i, row in enumerate(value)
    )
    for i in range(size):
        for j in range(i):
            if abs(rows[i][j] - rows[j][i]) > max(_NOISE, min(rows[i][j], rows[j][i]) // 10):
                there = (
                    f"{regions[j]} to {regions[i]} and back is {value[j][i]}, "
                    f"{regions[i]} to {regions[j]} and back is {value[i][j]}"
                )
                raise LatencyError(f"{key}: not symmetric: {there}; they may differ by at most 10%")
    return tuple(tuple((rows[i][j] + rows[j][i]) // 2 for j in range(size)) for i in range(size))


def _time(key: str, value: Any) -> int:
    if isinstance(value, bool) or not isinstance(value, (int, Decimal)):
        raise LatencyError(f"{key}: {value!r} is not a number of milliseconds")
    try:
        return microseconds(Decimal(value))
    except ValueError as error:
        raise LatencyError(f"{key}: {error}") from None


def _placements(value: Any, regions: Sequence[str]) -> Iterator[tuple[int, tuple[str, ...]]]:
    if not isinstance(value, dict):
        raise LatencyError('placement: must be a table such as 3 = ["a", "a", "b"]')
    for size, places in value.items():
        key = f"placement.{size}"
        if not size.isascii() or not size.isdigit() or not FEWEST_NODES <= int(size) <= MAX_NODES:
            raise LatencyError(
                f"{key}: `{size}` is not a number of nodes from {FEWEST_NODES} to {MAX_NODES}"
            )
        if not isinstance(places, list) or len(places) != int(size):
            raise LatencyError(f"{key}: must be a list of {int(size)} regions, one for each node")
        for place in places:
            if place not in regions:
                raise LatencyError(
                    f"{key}: `{place}` is an unknown region; the regions are {', '.join(regions)}"
                )
        yield int(size), tuple(places)
