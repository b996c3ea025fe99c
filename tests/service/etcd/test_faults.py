"""The servers under the faults of `ionian run raft --real`: kills, outages, pauses, partitions and
replaced members.

The history must be linearizable, watches must have no gaps, and the trace must be valid. No lease
may expire early (`leased_locks.py`), though an error of a few tenths of a second could be missed.
"""

import json
import sys
from itertools import groupby

import pytest

from ionian.cli.implementations import run_real
from ionian.service.replica.testing import processes
from ionian.service.replica.testing.real_run import Plan
from tests.service.etcd import leased_locks


def run(plan, root, monkeypatch, bug="pass"):
    program = (
        f"import asyncio, tests.service.etcd.faulty_member as member; {bug}; "
        "asyncio.run(member.main())"
    )
    monkeypatch.setattr(processes, "PROGRAM", (sys.executable, "-c", program))
    return run_real._run(plan, root, lambda _: None)


def check_watches(done):
    """Each member's watcher has seen every revision once and whole, and all have seen the same."""
    seen = {
        file.stem: list(map(json.loads, file.read_text().splitlines()))
        for file in done.root.glob("*.events")
    }
    longest = max(seen.values(), key=len)
    for name, events in seen.items():
        revisions = [revision for revision, _ in groupby(event[0] for event in events)]
        assert revisions == list(range(2, 2 + len(revisions))), f"{name} has a gap"
        assert events == longest[: len(events)]
    for node, counts in done.outcome.counts.items():
        assert sorted(
            int(key[5:]) for _, key, _ in seen[f"node-{node}"] if key.startswith("call/")
        ) == sorted(counts)


def check(plan, root, monkeypatch):
    done = run(plan, root, monkeypatch)
    print(done.to_json())  # noqa: T201  # shown with -s
    assert not done.findings
    assert (done.history.verdict, done.trace.verdict) == ("linearizable", "valid")
    assert set(done.outcome.faults) == set(plan.faults)
    check_watches(done)
    return leased_locks.check_leases(done.root)


@pytest.mark.slow
def test_each_kind_of_fault(tmp_path, monkeypatch):
    assert check(Plan(seconds=0), tmp_path, monkeypatch).leases


@pytest.mark.long
@pytest.mark.parametrize("seed", [1, 2])
def test_many_faults(tmp_path, monkeypatch, seed):
    checked = check(Plan(seed=seed, kills=25), tmp_path, monkeypatch)
    assert checked.expiries > 10


@pytest.mark.long
def test_locks_with_paused_members_and_clients(tmp_path, monkeypatch):
    checked = check(Plan(seconds=60, faults=("pause",)), tmp_path, monkeypatch)
    print(checked)  # noqa: T201  # shown with -s
    assert min(checked.expiries, checked.renewals, checked.successions) > 10


@pytest.mark.long
@pytest.mark.parametrize(
    "bug",
    [
        "import ionian.service.etcd.services.expiry as e, time; "
        "e.monotonic = lambda: 3 * time.monotonic()",
        "from ionian.service.etcd.store.leases import Leases as L; renew = L.renew; "
        "L.renew = lambda leases, lease, now: lease.renewal or renew(leases, lease, now)",
    ],
    ids=["a fast clock", "a lost renewal"],
)
def test_a_lease_that_ends_early_is_found(tmp_path, monkeypatch, bug):
    done = run(Plan(seconds=40, faults=("pause",)), tmp_path, monkeypatch, bug)
    with pytest.raises(AssertionError, match="early"):
        leased_locks.check_leases(done.root)


@pytest.mark.long
def test_stale_reads_are_found(tmp_path, monkeypatch):
    done = run(
        Plan(seconds=30, faults=("partition",), clients=10),
        tmp_path,
        monkeypatch,
        "member.IS_SERIALIZABLE = True",
    )
    assert done.history.verdict == "not_linearizable"


@pytest.mark.long
def test_a_gap_is_found(tmp_path, monkeypatch):
    bug = (
        "from ionian.service.etcd.services.watchers import Watcher as W; wanted = W.wanted; "
        "W.wanted = lambda w, c, ps: [p for p in wanted(w, c, ps) if c.revisions[p] != 3]"
    )
    with pytest.raises(AssertionError, match="has a gap"):
        check_watches(run(Plan(seconds=0, faults=("crash",)), tmp_path, monkeypatch, bug))
