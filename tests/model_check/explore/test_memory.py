"""The memory limit binds: the whole process, with Python and the compiler, stays below it.

Statistics are kept when it ends a search.
"""

import json
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

from ionian.model_check.explore.common import memory
from tests.most_memory import MOST

MB = 1_000_000


@pytest.fixture(autouse=True)
def optimized(monkeypatch: pytest.MonkeyPatch) -> None:
    """The optimizer takes its memory at the first call, not at a moment that depends on the
    machine's speed.
    """
    monkeypatch.setenv("IONIAN_PROGRAM", "optimized")


def in_new_process(program: str) -> Any:
    """What a program prints as JSON; it has the greatest memory of its process so far
    as `most()`.
    """
    done = subprocess.run(
        [sys.executable, "-c", f"import json\n{MOST}\n{program}"],
        cwd=Path(__file__).parents[3],
        capture_output=True,
        text=True,
        check=True,
    )
    return json.loads(done.stdout)


SEARCH = """
from ionian.model_check.explore.search.walks import time_share
time_share.FIRST_TURN = float("inf")  # the walks compile at a moment that depends on the load
from ionian.model_check.checking.check import check
from ionian.spec.language import Scope
from ionian.spec.paxos import Paxos
found = check(Paxos(Scope(acceptor=3, ballot=4, value=2)), engine="{engine}", workers={workers}, \
max_memory={limit}, diagrams=False)
new = sum(c.new for c in found.coverage.values())
print(json.dumps({{"most": most(), "memory": found.memory, "stopped": found.stopped, \
"states": found.distinct_states, "new": new}}))
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("engine", "workers", "limit"),
    [
        pytest.param("interpreter", 1, 50 * MB, marks=pytest.mark.long),
        ("native", 1, 210 * MB),
        ("native", 2, 210 * MB),
    ],
)
def test_a_search_ends_below_its_limit(engine: str, workers: int, limit: int) -> None:
    found = in_new_process(SEARCH.format(engine=engine, workers=workers, limit=limit))
    assert found["stopped"] == f"memory limit of {limit // MB} MB"
    assert 0.8 * limit < found["most"] <= 1.05 * limit
    assert found["memory"] == pytest.approx(found["most"], rel=0.05)
    assert 1_000 < found["states"] == found["new"] + 1


@pytest.mark.needs("linux")
def test_a_growing_table_gives_back_what_it_has_moved() -> None:
    """Both copies together never take more than the larger one."""
    before, after = in_new_process("""
import numpy as np
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.search.program import engine
from ionian.model_check.explore.search.storing import table as storing
from ionian.spec.abstract.consensus import Consensus
table = storing.Table(1, engine.Engine(Consensus(Consensus.default_scope), Options()).code)
table.room_for(1 << 14)  # the compiler needs memory too
table.shard_size = 1 << 23
table.places = storing.Places(table.shard_size)
storing.PIECE = piece = 1 << 16
for low in range(0, table.shard_size, piece):  # in pieces, \
so that no large array but the table has existed
    table.hashes[low : low + piece] = np.arange(low, low + piece, dtype=np.uint64) << np.uint64(41)
table.hashes[::8] = 0
table.count = int(np.count_nonzero(table.hashes))
held = most()
marks = table.hashes[1::800].copy()
table.room_for(1, lambda work: work(0))
after = most()
assert np.array_equal(np.sort(table.hashes[table.hashes != 0])[::700], \
marks) and np.count_nonzero(table.hashes) == table.count
print(json.dumps([held, after]))
""")
    table = 8 << 23
    assert after - before < 0.4 * table


def test_without_a_limit_it_is_four_fifths_of_what_there_is(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(memory, "usable_memory", lambda: 2_000 * MB)
    assert memory.limit_of(None) == 1_600 * MB
    assert memory.limit_of(5 * MB) == 5 * MB
