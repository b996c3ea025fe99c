"""Small files as loggers, editors and other tools write them get their verdict."""

from pathlib import Path

import pytest

STATUS = {
    "linearize nanoseconds.ndjson --model register": 1,
    "trace validate old-cluster.ndjson": 3,
    "linearize history.edn --model register --format jepsen": 0,
    "linearize jepsen.log --model register --format jepsen": 0,
    "trace validate zap.ndjson": 0,
    "trace validate prefix.log": 0,
    "trace validate go-test.log": 0,
    "trace validate utf16.ndjson": 0,
    "trace validate host-names.ndjson": 0,
    "trace validate etcd-other-line.log": 0,
    "trace validate etcd-first-line.log": 0,
    "linearize history.ndjson.gz --model register": 0,
    "linearize zero-time.ndjson --model register": 0,
    "linearize note.ndjson --model register": 0,
    "latency --topology bom.toml --operations 1 --crashes 1": 0,
    "replay old-etcd-raft.itf.json": 0,
    "latency --fsync 1 --operations 1 --crashes 1": 0,
    "bmc paxos --max-depth 3 --max-time inf": 0,
    "trace validate header-again.ndjson": 0,
    "trace validate floats.ndjson": 0,
    "linearize cas.edn --model register --format jepsen": 0,
    "linearize vector.edn --model register --format jepsen": 1,
    "linearize keys.log --model register --format jepsen": 1,
}


@pytest.fixture(autouse=True)
def among_the_cases(monkeypatch):
    monkeypatch.chdir(Path(__file__).parents[1] / "data" / "as-people-have-them")


@pytest.mark.parametrize("command", STATUS)
def test_the_file_is_read(command, ionian):
    status, text = ionian(command)
    assert status == STATUS[command], text


def test_a_record_with_a_field_called_tag_is_replayed(ionian, tmp_path):
    assert ionian(f"check tag.py --itf {tmp_path}/tag.json")[0] == 1
    assert ionian(f"replay {tmp_path}/tag.json")[0] == 0
