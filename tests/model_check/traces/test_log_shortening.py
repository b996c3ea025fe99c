"""Leaving out what no line shows changes neither verdicts nor reasons."""

import json
import random
import re

import pytest

from ionian.model_check.shared.inputs.input_lines import InputError
from ionian.model_check.traces import log_shortening
from ionian.model_check.traces.validate import check_trace
from tests.model_check.traces.etcd.etcd_by_hand import ByHand
from tests.model_check.traces.etcd.falsified_traces import read_lines, write_lines
from tests.model_check.traces.ionian.ionian_traces import (
    HEADER,
    checked,
    message,
    receive,
    send,
    start,
    step,
)
from tests.model_check.traces.random_traces import ETCD, changed


def old_cluster(last):
    """b is far behind, and gets a snapshot.

    The leader has restarted, and commits everything afresh.
    """
    leads = {
        "term": 3,
        "voted_for": "a",
        "role": "leader",
        "last_log_index": last + 1,
        "last_log_term": 3,
        "snapshot_index": last,
    }
    follows = {"term": 3, "commit_index": last, "snapshot_index": last}
    snapshot = message(
        "install_snapshot", "a", "b", 3, last_included_index=last, last_included_term=2
    )
    entry = message(
        "append_entries",
        "a",
        "b",
        3,
        prev_log_index=last,
        prev_log_term=2,
        entries=[[3, "x"]],
        leader_commit=last,
    )
    reply = message("append_reply", "b", "a", 3, success=True, match_index=last + 1)
    return [
        *(
            HEADER,
            start("a", **leads),
            start("b", term=1, last_log_index=last // 2, last_log_term=1),
            start("c"),
        ),
        *(send(snapshot), receive(snapshot, **follows, last_log_index=last, last_log_term=2)),
        *(send(entry), receive(entry, **follows, last_log_index=last + 1, last_log_term=3)),
        *(send(reply), receive(reply, **leads, commit_index=last + 1)),
    ]


def test_a_trace_at_index_ten_to_the_twelve(tmp_path):
    lines = old_cluster(10**12)
    result = check_trace(write_lines(lines, tmp_path / "trace"), most_steps=99)
    assert (result.verdict, result.monitor.commit_index) == ("valid", 10**12 + 1)
    assert max(log.last for _, log in result.behaviour.states[-1].log.items()) < 20
    found = checked(
        [*lines[:4], step("b", term=1, last_log_index=1, last_log_term=1)], tmp_path
    ).invalid_line
    assert found.reason.why == "b must not delete entries 2 to 500000000000"


def test_changed_traces_get_the_reasons_of_their_whole_logs(tmp_path, monkeypatch):
    def findings(path, kept):
        monkeypatch.setattr(log_shortening, "LONGEST_KEPT", kept)
        result = check_trace(path, goes_on=True)
        assert bool(result.left_out) == (kept == 10)
        return [
            (at.line, at.reason.why, at.reason.conjunct, at.state) for at in result.invalid_lines
        ]

    invalid = 0
    for seed in range(60):
        path = write_lines(changed(old_cluster(50), random.Random(seed)), tmp_path / "trace")
        whole = findings(path, 100)
        assert findings(path, 10) == whole, seed
        invalid += bool(whole)
    assert invalid > 30


def test_a_trace_of_etcd_at_index_ten_to_the_twelve(tmp_path):
    """The founding entries of a recorded run become a snapshot of that size."""
    first = ByHand(3)
    first.lines.clear()
    for n in (1, 2, 3):
        first.start(n, conf=(1, 2, 3), compacted=3, term=1, commit=3, log=3)
    text = first.write(tmp_path / "trace").read_text()
    text += "".join(
        f"{json.dumps(line)}\n" for line in read_lines(ETCD / "crash-1.ndjson.gz")[33:75]
    )
    text = re.sub(r'("(?:log|commit|index|match|next)": )([1-9])', r"\g<1>100000000000\2", text)
    (path := tmp_path / "trace").write_text(text)
    assert check_trace(path).verdict == "valid"
    path.write_text(text.replace('"commit": 1000000000004', '"commit": 1000000000005'))
    assert "1000000000005" in check_trace(path).invalid_line.reason.why
    path.write_text(text.replace('"log": 1000000000004', '"log": 2000000000004'))
    with pytest.raises(InputError, match="at most 16,777,216 entries"):
        check_trace(path)
