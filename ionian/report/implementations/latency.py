"""The report of `ionian latency`: the answer in sentences, and all figures as tables."""

from collections.abc import Iterable, Iterator, Sequence

from rich.console import Console
from rich.measure import Measurement
from rich.table import Table
from rich.text import Text

from ionian.impl.latency.outage import ROUND_TRIPS
from ionian.impl.latency.study import Cost, Figure, Settings, Study, percentile
from ionian.impl.latency.topology import MICROSECONDS, Topology
from ionian.impl.simulation.latency import SECOND
from ionian.model_check.shared.words.wording import counted
from ionian.report.implementations.settings import assignments


def print_answer(out: Console, study: Study, settings: Settings) -> None:
    """Print the latency of the cluster's operations, for every place of the leader."""
    for line in _answer(study, settings):
        out.print(Text(line))
    out.print()
    _print_costs(out, study)
    out.print(Text("* Calculated, not simulated. Clock drift can make lease reads stale."))
    out.print(Text("Simulated: Ionian's code, with assumed round trips and no processing time."))
    out.print(Text(_election_timeout(study)))
    if settings.raft_options:
        out.print(Text(f"Raft ran with {', '.join(assignments(settings.raft_options))}."))


def _answer(study: Study, settings: Settings) -> Iterator[str]:
    """The answer in sentences."""
    beside, elsewhere = _range(study.cost("raft", leader) for leader in study.leaders)
    place = ", depending on which node leads" if _time(beside[0]) != _time(beside[-1]) else ""
    yield f"A write takes {_span(beside)} beside the leader{place}."
    yield (
        f"From another {_region(study)}, it takes {_span(elsewhere)}. " if elsewhere else ""
    ) + _fsync(study, settings)
    typical, worst = percentile(study.outages, 50), study.outages[-1]
    yield (
        f"After a leader crash, writes fail for {_time(typical)} (worst of {settings.crashes:,} "
        f"crashes: {_time(worst)})."
    )
    if study.indispensable:
        yield f"Writes stop if {' or '.join(study.indispensable)} is lost."


def _region(study: Study) -> str:
    """The topology's word for its regions."""
    return (
        "zone"
        if all(region.startswith("zone") for region in study.deployment.topology.regions)
        else "region"
    )


def _fsync(study: Study, settings: Settings) -> str:
    """What the writes to disks add.

    `--fsync` may represent several fsyncs of another system, so the answer gives the time, not
    their number.
    """
    time = _exact(study.fsyncs * settings.fsync)
    return f"This includes {time} for fsync." if settings.fsync else "This includes no fsync."


def _election_timeout(study: Study) -> str:
    """How the outage depends on the election timeout.

    If the chosen timeout is too short: the least one to choose.
    """
    least = ROUND_TRIPS * study.deployment.longest_round_trip
    if study.election_timeout < least:
        return (
            f"etcd recommends an --election-timeout of {ROUND_TRIPS} round trips "
            f"({_exact(least)}) or more."
        )
    return (
        f"The outage grows with --election-timeout (here {_exact(study.election_timeout)}). "
        "Your disk: --fsync MS."
    )


def _print_costs(out: Console, study: Study) -> None:
    """Print a table of what writes and reads cost.

    Writes are shown with the leader at its best and its worst place, and reads over all places.
    """
    leaders = study.leaders
    best, worst = leaders[0], leaders[-1]
    writes = (
        {"write": best}
        if study.wait(best) == study.wait(worst)
        else {f"write, best place: {best}": best, f"write, worst place: {worst}": worst}
    )
    costs = {name: [study.cost("raft", leader)] for name, leader in writes.items()}
    costs["read (ReadIndex)"] = [study.cost("read-index", leader) for leader in leaders]
    costs["read with a leader lease"] = [study.cost("lease-read", leader) for leader in leaders]
    for name, method in (("read", "quorum-read"), ("read with a lease", _PAXOS_LEASE)):
        costs[f"Multi-Paxos {name}"] = [study.cost(method, leader) for leader in leaders]
    costs["read at any node, may be stale *"] = [Cost(0, (0,) * (len(leaders) - 1))]
    elsewhere = [f"from another {_region(study)}"] if len(leaders) > 1 else []
    headers = (f"{len(study.deployment.places)} nodes, medians", "beside the leader", *elsewhere)
    rows = (
        (name, *(_span(times) for times in _range(found) if times)) for name, found in costs.items()
    )
    _print_table(out, headers, rows, gap=3)


def _range(costs: Iterable[Cost]) -> tuple[list[int], list[int]]:
    """For some places of the leader: all times of clients beside it, and all times of the others.

    Both are in ascending order.
    """
    found = list(costs)
    return sorted(cost.beside for cost in found), sorted(
        time for cost in found for time in cost.elsewhere
    )


def _span(times: Sequence[int]) -> str:
    """The least and the greatest time; only one if they are equal."""
    least, greatest = _time(times[0]), _time(times[-1])
    return (
        greatest
        if least == greatest
        else f"{least.removesuffix(greatest[greatest.index(' ') :])} to {greatest}"
    )


def _time(microseconds: int) -> str:
    """A measured time, rounded to a useful number of digits."""
    if not microseconds:
        return "0 ms"
    time, unit = (
        (microseconds / SECOND, "s")
        if microseconds >= SECOND
        else (microseconds / MICROSECONDS, "ms")
    )
    return (
        f"{time:.1g} {unit}"
        if time < 0.95
        else f"{time:.1f} {unit}"
        if time < 9.95
        else f"{time:.0f} {unit}"
    )


def _exact(microseconds: int) -> str:
    """An exact time from the settings, in the unit of the options."""
    return f"{microseconds / MICROSECONDS:g} ms"


def print_heading(out: Console, topology: Topology, settings: Settings) -> None:
    """Print what all tables have in common."""
    times = (
        f"{'p50 and p99 of' if topology.has_jitter else 'no jitter,'} "
        f"{counted(settings.operations, 'operation')}"
    )
    common = f"{times}, seed {settings.seed}, an fsync takes {_exact(settings.fsync)}"
    out.print(
        Text(topology.name, style="bold") + Text(f"  milliseconds; {common}", style="not bold"),
        soft_wrap=True,
    )


def print_study(out: Console, study: Study) -> None:
    """Print the latencies with a stable leader, then those without a leader.

    With a leader, they are listed by its place and the client's.
    """
    places = ", ".join(f"{region} {count}" for region, count in study.homes.items())
    out.print()
    out.print(
        Text(f"{len(study.deployment.places)} nodes", style="bold")
        + Text(f"  {places}", style="not bold"),
        soft_wrap=True,
    )
    for title, headers, rows in (
        ("Under a stable leader", _LED, _led(study)),
        ("Without a leader", _LEADERLESS, _leaderless(study)),
        ("Under a leader's lease", _LEASED, _leased(study)),
    ):
        out.print()
        out.print(Text(title))
        _print_table(out, headers, rows)


_WIDEST = 1000
_LED = (
    *("\n\nleader", "\n\nclient"),
    *("write\n\nmin", "\nRaft\np50", "\n\np99", "\nMulti-Paxos\np50", "\n\np99"),
    *("read by\nReadIndex\nmin", "\n\np50", "\n\np99"),
)
_PAXOS_LEASE = "multi-paxos-lease-read"
_LEASED = (
    *("\nleader", "\nclient", "Raft read\nmin", "\np50", "\np99"),
    *("Multi-Paxos\nmin", "\np50", "\np99"),
)
_LEADERLESS = (
    "\n\nclient",
    "write,\nSingle-Decree\nmin",
    "\n\np50",
    "\n\np99",
    "read by\na quorum\nmin",
    "\n\np50",
    "\n\np99",
)


def _print_table(
    out: Console, headers: tuple[str, ...], rows: Iterator[tuple[str, ...]], gap: int = 1
) -> None:
    """Print a table at its full width, even on a narrow terminal."""
    table = Table(box=None, padding=(0, gap, 0, 0), pad_edge=False, header_style="bold")
    for header in headers:
        table.add_column(
            header,
            justify="left" if header.endswith(("\nleader", "\nclient", "medians")) else "right",
            no_wrap=True,
        )
    for row in rows:
        table.add_row(*row)
    table.width = Measurement.get(out, out.options.update_width(_WIDEST), table).maximum
    out.print(table, crop=False)


def _led(study: Study) -> Iterator[tuple[str, ...]]:
    regions = list(study.homes)
    for leader in regions:
        for client in sorted(regions, key=lambda region: region != leader):
            raft, multi_paxos, read_index = (
                study.find(method, client, leader)
                for method in ("raft", "multi-paxos", "read-index")
            )
            shown = _cells(study, raft) + _cells(study, multi_paxos)[1:] + _cells(study, read_index)
            yield (leader if client == leader else "", client, *shown)


def _leased(study: Study) -> Iterator[tuple[str, ...]]:
    for leader in study.homes:
        for client in sorted(study.homes, key=lambda region: region != leader):
            shown = _cells(study, study.find("lease-read", client, leader))
            shown += _cells(study, study.find(_PAXOS_LEASE, client, leader))
            yield (leader if client == leader else "", client, *shown)


def _leaderless(study: Study) -> Iterator[tuple[str, ...]]:
    for client in study.homes:
        yield (
            client,
            *_cells(study, study.find("paxos", client)),
            *_cells(study, study.find("quorum-read", client)),
        )


def _cells(study: Study, figure: Figure) -> tuple[str, ...]:
    decimals = 1 if study.deployment.longest_round_trip >= 10 * MICROSECONDS else 2
    return tuple(
        f"{time / MICROSECONDS:.{decimals}f}" for time in (figure.minimum, figure.p50, figure.p99)
    )
