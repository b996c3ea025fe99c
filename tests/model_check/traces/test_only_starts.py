"""A trace whose nodes only start has checked nothing, because a first start is trusted."""

import json

import pytest

from ionian.cli.main import run
from ionian.model_check.traces.validate import check_trace
from tests.model_check.shared.inputs.samples import ETCD, joined
from tests.model_check.traces.ionian.ionian_traces import HEADER

STATE = {
    "term": 0,
    "voted_for": None,
    "role": "follower",
    "last_log_index": 0,
    "last_log_term": 0,
    "commit_index": 0,
}
STARTS = [HEADER, *({"event": "start", "node": node, **STATE} for node in "abc")]
IDLE = {"event": "step", "node": "a", **STATE}
ELECTION = IDLE | {"term": 1, "voted_for": "a", "role": "candidate"}


@pytest.mark.parametrize(
    ("lines", "status"),
    [
        (STARTS, 3),
        ([*STARTS, IDLE], 3),
        ([*STARTS, STARTS[1]], 3),
        (ETCD[:1], 3),
        (ETCD[:2], 3),
        ([*STARTS, ELECTION], 0),
        (ETCD, 0),
    ],
)
def test_a_trace_needs_a_step(lines, status, tmp_path, capsys):
    path = tmp_path / "trace"
    path.write_text(joined(map(json.dumps, lines)))
    assert run(["trace", "validate", str(path), "--html", str(tmp_path / "page.html")]) == status
    assert ("no step was taken" in capsys.readouterr().out) == (status == 3)
    assert bool(check_trace(path)) == (status == 0)
