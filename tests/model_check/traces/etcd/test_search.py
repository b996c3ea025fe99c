"""Backtracking in a trace of etcd/raft: which choices the search revisits, and which it skips."""

from functools import partial
from pathlib import Path

import pytest

from ionian.cli.main import run
from ionian.model_check.shared.inputs.file import InputFile
from ionian.model_check.traces.etcd import checker as etcd
from ionian.model_check.traces.etcd.checker import TraceChecker
from ionian.model_check.traces.etcd.lines import Event, read_etcd_events
from ionian.model_check.traces.etcd.state import Replay, Way
from ionian.model_check.traces.validate import check_trace
from ionian.model_check.traces.verdict import TraceMismatch
from ionian.spec.raft_family.etcd_raft.records import Node
from tests.model_check.traces.etcd.etcd_by_hand import ByHand


def commit_alone(trace: ByHand, entries: int) -> None:
    """The only server commits what it has just taken in."""
    last = trace.now[1]["log"] + entries
    own = trace.send("MsgAppResp", 1, 1, changes={"log": last}, index=last)
    trace.ready(1)
    trace.receive(own)
    trace.event("Commit", 1, commit=last)
    trace.ready(1)


@pytest.mark.slow
def test_choices_that_do_not_bear_on_a_refusal_are_not_multiplied(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    """Sixteen changes that may each precede or follow a command: too many orders to try."""
    trace = ByHand(1)
    trace.receive(trace.campaign(1)[1])
    trace.event("BecomeLeader", 1, role="Leader")
    trace.event("Replicate", 1)
    commit_alone(trace, 1)
    for _ in range(16):
        trace.event("ChangeConf", 1, proposed=[{"nid": "1", "action": "AddNewServer"}])
        trace.event("Replicate", 1)
        commit_alone(trace, 2)
        trace.event("ApplyConfChange", 1, newconf=["1"])
        trace.event("Commit", 1)
    trace.event("Ready", 1, term=9)
    result = check_trace(trace.write(tmp_path / "trace.ndjson"), "etcd")
    assert result.verdict == "invalid"
    assert result.invalid_line is not None
    assert result.invalid_line.line == len(trace.lines)
    assert result.invalid_line.presumed
    assert run(["trace", "validate", str(tmp_path / "trace.ndjson")]) == 1
    assert "Not all combinations of explanations for earlier lines were tried" in " ".join(
        capsys.readouterr().out.split()
    )


@pytest.mark.parametrize("right", [(1, 1), (2, 2)])
def test_what_was_presumed_not_to_bear_on_a_refusal_is_tried_before_it_is_final(
    right: tuple[int, int], monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    """Two lines have two explanations each, and a later line fits only one of the pairs.

    Changing either choice alone gives the same failure.
    """
    straight = etcd.ways
    trace = ByHand(1)
    for _ in range(3):
        trace.ready(1)
    *_, first, second, last = range(len(trace.lines))

    def ways(replay: Replay, event: Event, n: Node) -> list[Way]:
        (way,) = straight(replay, event, n)
        if replay.position in (first, second):
            return [partial(taken, replay, n, way, which) for which in (1, 2)]
        return [partial(compared, replay, n, way)] if replay.position == last else [way]

    def taken(replay: Replay, n: Node, way: Way, which: int) -> None:
        way()
        replay.now(n, founding=10 * replay.phases[n].founding + which)

    def compared(replay: Replay, n: Node, way: Way) -> None:
        way()
        if replay.phases[n].founding != 100 + 10 * right[0] + right[1]:
            raise TraceMismatch("compared", "the right pair", "another pair was taken")

    monkeypatch.setattr(etcd, "ways", ways)
    events = read_etcd_events(InputFile(trace.write(tmp_path / "trace.ndjson")))
    assert etcd.check(events)[0] == "valid"
    assert TraceChecker(events).check()[0] == ("valid" if right == (1, 1) else "invalid")


def test_ways_to_come_back_that_lead_to_the_same_are_no_choice(tmp_path: Path) -> None:
    """A write without entries is lost: whether it was torn before or after it began is the same."""
    trace = ByHand(3)
    trace.elect(2, [3])
    trace.campaign(1)
    asked = trace.campaign(1)
    trace.receive(asked[3])
    trace.event("BecomeFollower", 3, term=3, vote=0)
    trace.send("MsgVoteResp", 3, 1)
    trace.event("Ready", 3, vote=1)
    trace.start(3, conf=[1, 2, 3], log=3, commit=3, term=2, vote=2)
    trace.event("Ready", 3, log=9)
    checker = TraceChecker(read_etcd_events(InputFile(trace.write(tmp_path / "trace.ndjson"))))
    assert checker.check()[0] == "invalid"
    assert checker.retries == 0
