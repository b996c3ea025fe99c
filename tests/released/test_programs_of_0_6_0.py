"""What 0.6.0 added, and the records do not show. Each test also passes in that release."""

import json

import pytest

from ionian import BlockingReplica
from ionian.cli.main import run
from ionian.objects import Objects
from ionian.strategies import ClusterRun

TWO_SCOPES = """
from ionian.spec.language import *

class Node(Sort): pass

class Lamps(Protocol):
    default_scope = Scope(node=1)
    thorough_scopes = (
        ThoroughScope(Scope(node=1)),
        ThoroughScope(Scope(node=2), shows=("one at a time",), by_default=True),
        ThoroughScope(Scope(node=3), shows=("not the third",)),
    )
    on: Set[Node]

    def init(self) -> None:
        self.on = Set()

    @action
    def switch_on(self, n: Node) -> None:
        require(len(self.on) != 1, rule="one at a time")
        self.on |= {n}

    @action
    def switch_off(self) -> None:
        require(len(Node) < 3, rule="not the third")
        self.on = Set()

    @invariant
    def at_most_one(self) -> bool:
        return len(self.on) <= 1
"""
PRINTED_RUN = ClusterRun.of(
    "raft",
    nodes=3,
    seed=913,
    settings={
        "election_ticks": 10,
        "heartbeat_ticks": 1,
        "pre_vote": True,
        "check_quorum": False,
        "max_inflight": 2,
        "max_batch_bytes": 24,
        "max_uncommitted_bytes": 50,
        "forward_proposals": False,
    },
    actions=[("heartbeat", 2, (1, 2, 3), 2, 1, 4156669319)],
    commands=[b"1"],
)


class Total:
    def __init__(self):
        self.total = 0

    def apply(self, command):
        self.total += int(command)

    def snapshot(self):
        return b"%d" % self.total

    def restore(self, data):
        self.total = int(data)


@pytest.mark.slow
def test_the_json_of_a_check_has_its_further_scopes(tmp_path):
    spec, written = tmp_path / "lamps.py", tmp_path / "result.json"
    spec.write_text(TWO_SCOPES, encoding="utf-8")
    assert run(["check", str(spec), "--json", str(written)]) == 0
    result = json.loads(written.read_text(encoding="utf-8"))
    (further,) = result["further_scopes"]
    assert (result["distinct_states"], further["distinct_states"]) == (2, 3)
    assert further["verdict"] == "holds"
    assert result["untested_in_all_scopes"] == ["not-the-third"]


@pytest.mark.parametrize("words", [[], ["check"], ["trace", "validate"]])
def test_help_is_also_a_command(words, capsys):
    assert run([*words, "--help"]) == 0
    expected = capsys.readouterr().out
    assert run(["help", *words]) == 0
    assert capsys.readouterr().out == expected


@pytest.mark.needs("replicas")
@pytest.mark.parametrize("choice", ["report", "stop", "ignore"])
def test_a_replica_takes_on_difference(choice, tmp_path):
    with BlockingReplica(Objects(), folder=tmp_path, on_difference=choice) as replica:
        found = replica.compare_states(timeout=60)
        assert (found.differs, found.groups, found.skipped) == (False, ((1,),), {})
        assert replica.status().difference is None


def test_a_printed_run_is_checked_through_a_view():
    seen = []
    machines = PRINTED_RUN.check(Total, view=lambda machine: seen.append(machine) or machine.total)
    assert len({machine.total for machine in machines}) == 1
    assert seen
    assert eval(repr(PRINTED_RUN)) == PRINTED_RUN
