"""Measured latencies equal the formulas without jitter, and are never lower with it.

A seed reproduces them, and injected bugs change them.
"""

from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from ionian.impl.host.raft_host import RaftHost
from ionian.impl.latency.errors import LatencyError
from ionian.impl.latency.measure import measure
from ionian.impl.latency.methods import METHODS, Method
from ionian.impl.latency.minimum import Deployment, commit, decree, quorum_read, read_index
from ionian.impl.latency.outage import election_timeout, outage
from ionian.impl.latency.study import Settings, percentile, run_study
from ionian.impl.latency.topology import Topology, find_topology, shipped
from ionian.impl.raft import election
from ionian.impl.raft.state import State

pytestmark = pytest.mark.inside

MS = 1000
BY_NAME = {method.name: method for method in METHODS}


def topology(*rows: tuple[int, ...], jitter: int = 0) -> Topology:
    """Regions r0, r1, ... at these distances, in microseconds."""
    size = len(rows)
    return Topology("test", tuple(f"r{i}" for i in range(size)), rows, ((jitter,) * size,) * size)


# --- The closed forms

WORLD = topology((1, 70, 150), (70, 1, 200), (150, 200, 1))
"""Round trips between three regions."""


def test_a_command_waits_for_the_farthest_member_of_the_nearest_quorum() -> None:
    three, five, seven = (Deployment.of(WORLD, n) for n in (3, 5, 7))
    assert [commit(three, leader, leader, 0) for leader in (0, 1, 2)] == [70, 70, 150]
    assert five.places == (0, 1, 2, 0, 1)
    assert [commit(five, leader, leader, 0) for leader in (0, 1, 2)] == [70, 70, 150]
    assert seven.places == (0, 1, 2, 0, 1, 2, 0)
    assert [commit(seven, leader, leader, 0) for leader in (0, 1, 2)] == [70, 70, 150]


def test_a_quorum_within_one_region_costs_no_way_out_of_it() -> None:
    deployment = Deployment(WORLD, (0, 0, 0, 1, 2))
    assert [deployment.quorum_round_trip(node) for node in range(5)] == [1, 1, 1, 70, 150]


def test_an_even_cluster_needs_more_than_half() -> None:
    assert Deployment(topology((0, 10), (10, 0)), (0, 0, 1, 1)).quorum_round_trip(0) == 10


def test_fsyncs_and_clients_add_what_they_add() -> None:
    deployment = Deployment.of(WORLD, 3)
    assert commit(deployment, 0, 0, fsync=5) == 75, "the leader writes while its messages travel"
    assert commit(deployment, 0, 2, fsync=5) == 150 + 75
    assert decree(deployment, 0, fsync=5) == 2 * 70 + 3 * 5
    assert read_index(deployment, 0, 0) == 70
    assert read_index(deployment, 0, 1) == 70 + 70
    assert quorum_read(deployment, 2) == 150


# --- Measured


@pytest.mark.parametrize("nodes", [3, 5, 7])
@pytest.mark.parametrize("name", shipped())
@pytest.mark.parametrize("fsync", [0, 2 * MS + 1])
def test_without_jitter_the_closed_form_is_measured(name: str, nodes: int, fsync: int) -> None:
    found = run_study(
        find_topology(name).without_jitter(), nodes, Settings(fsync, operations=3, crashes=1)
    )
    regions = len(found.homes)
    assert len(found.figures) == 5 * regions**2 + 2 * regions
    for figure in found.figures:
        assert figure.p50 == figure.p99 == figure.minimum, figure


@st.composite
def deployments(draw: st.DrawFn) -> Deployment:
    size = draw(st.integers(1, 4))
    times = st.one_of(st.integers(0, 5), st.integers(0, 300 * MS))
    cells = {(i, j): draw(times) for i in range(size) for j in range(i + 1)}
    rows = [tuple(cells[max(i, j), min(i, j)] for j in range(size)) for i in range(size)]
    return Deployment(
        topology(*rows), tuple(draw(st.lists(st.integers(0, size - 1), min_size=3, max_size=7)))
    )


@given(
    deployments(),
    st.sampled_from(METHODS),
    st.integers(0, 6),
    st.integers(0, 6),
    st.sampled_from([0, 1, 700, 20 * MS]),
)
@settings(max_examples=150)
def test_the_closed_form_holds_for_any_topology(
    deployment: Deployment, method: Method, leader: int, client: int, fsync: int
) -> None:
    leader, client = leader % len(deployment.places), client % len(deployment.places)
    assert set(measure(deployment, method, leader, client, fsync, 3, seed=0)) == {
        method.minimum(deployment, leader, client, fsync)
    }


@pytest.mark.parametrize("method", METHODS, ids=lambda m: m.name)
def test_heartbeats_do_not_enter(method: Method) -> None:
    """Enough operations that the leader's clock ticks between them and during them."""
    deployment = Deployment.of(find_topology("three-continents").without_jitter(), 3)
    assert set(measure(deployment, method, 1, 2, 0, 100, seed=0)) == {
        method.minimum(deployment, 1, 2, 0)
    }


@pytest.mark.parametrize("method", METHODS, ids=lambda m: m.name)
def test_with_jitter_times_vary_and_none_is_below_the_closed_form(method: Method) -> None:
    deployment = Deployment.of(find_topology("three-zones"), 5)
    client = 1 if method.leases else 0  # a lease read at the leader sends no message
    times = measure(deployment, method, 0, client, 0, 100, seed=3)
    assert len(times) == 100
    assert len(set(times)) > 50
    assert min(times) >= method.minimum(deployment, 0, client, 0)
    assert times == measure(deployment, method, 0, client, 0, 100, seed=3)
    assert times != measure(deployment, method, 0, client, 0, 100, seed=4)


def test_the_mean_delay_is_what_the_topology_says() -> None:
    """A read by a quorum of three: the lesser of two sums of two exponential times; its mean is 5/8
    of a sum's.
    """
    times = measure(
        Deployment.of(topology((1000,), jitter=400), 3),
        BY_NAME["quorum-read"],
        0,
        0,
        0,
        4000,
        seed=0,
    )
    assert sum(times) / len(times) == pytest.approx(1000 + 400 * 5 / 8, rel=0.01)


def test_percentiles_are_times_that_were_measured() -> None:
    assert [percentile(list(range(1, 201)), percent) for percent in (50, 99)] == [100, 198]
    assert [percentile([7], percent) for percent in (50, 99)] == [7, 7]
    assert percentile([1, 2, 3], 50) == 2


# --- The loss of a leader


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "timeout"), [("three-zones", 1000), ("three-zones", 300), ("three-continents", 2000)]
)
def test_an_outage_lasts_one_to_two_election_timeouts_and_the_election(
    name: str, timeout: int
) -> None:
    """A follower counts whole ticks of a tenth of the timeout, so it may time out a tick early.

    Two that time out together need a second election.
    """
    deployment = Deployment.of(find_topology(name), 3)
    outages = sorted(outage(deployment, MS, timeout * MS, seed) for seed in range(15))
    election = 4 * deployment.longest_round_trip + 10 * MS
    assert 0.9 * timeout * MS <= outages[0]
    assert outages[7] <= 2 * timeout * MS + election
    assert outages == sorted(outage(deployment, MS, timeout * MS, seed) for seed in range(15))


def test_the_election_timeout_leaves_time_for_ten_round_trips() -> None:
    zones, continents = (
        Deployment.of(find_topology(name), 3) for name in ("three-zones", "three-continents")
    )
    assert election_timeout(zones, MS) == 1000 * MS, "etcd's default"
    assert election_timeout(continents, MS) == 2000 * MS
    assert election_timeout(zones, 500 * MS) == 5000 * MS, "a slow disk answers late, too"
    assert election_timeout(continents, MS, wanted=402 * MS) == 402 * MS
    with pytest.raises(
        LatencyError, match="401 ms is too short for three-continents; choose at least 402 ms"
    ):
        election_timeout(continents, MS, wanted=401 * MS)


# --- Bugs


def send_after_the_write(patch: pytest.MonkeyPatch) -> None:
    """A leader writes first and sends then."""

    def begin_write(self: RaftHost) -> list[Any]:
        messages = begin(self)
        self.writing.messages_after_write += messages
        return []

    begin = RaftHost.begin_write
    patch.setattr(RaftHost, "begin_write", begin_write)


def wait_for_one_more(patch: pytest.MonkeyPatch) -> None:
    """A leader wants a larger quorum than it needs."""

    def init(self: State, *args: Any, **named: Any) -> None:
        real(self, *args, **named)
        self.quorum += 1

    real = State.__init__
    patch.setattr(State, "__init__", init)


def sync_what_need_not_be(patch: pytest.MonkeyPatch) -> None:
    """What is committed waits for another write."""
    patch.setattr(RaftHost, "must_sync", lambda self: True)


@pytest.mark.parametrize("bug", [send_after_the_write, wait_for_one_more, sync_what_need_not_be])
def test_a_bug_is_measured(bug: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    deployment, method = Deployment.of(WORLD, 3), BY_NAME["raft"]
    assert measure(deployment, method, 0, 0, 9, 1, seed=0) == [79]
    bug(monkeypatch)
    assert measure(deployment, method, 0, 0, 9, 1, seed=0) > [79]


def test_fsyncs_are_counted_as_they_enter(monkeypatch: pytest.MonkeyPatch) -> None:
    def count() -> int:
        return run_study(WORLD, 3, Settings(operations=1, crashes=1), ()).fsyncs

    assert count() == 1, "leader and followers write at the same time"
    send_after_the_write(monkeypatch)
    assert count() == 2


def test_voters_that_never_answer_show_as_an_outage_without_end(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    deployment = Deployment.of(find_topology("three-zones"), 3)
    monkeypatch.setattr(election, "count_vote", lambda *_, **__: None)
    with pytest.raises(LatencyError, match="no leader is stable with 1000 ms"):
        outage(deployment, MS, 1000 * MS, seed=0)
