"""What a node must do: `impl/raft` does it, and a node that forgets what it was told is found."""

import pytest

from ionian.conformance.oracles.violation import ContractViolation
from ionian.conformance.raft.scenarios import RUNS
from ionian.conformance.raft.scripted_runs.contract import (
    CONTRACT_RUNS,
    MATCH_IS_HIGHEST,
    values_of_a_replica,
)
from ionian.impl.raft import replication
from ionian.impl.raft.members import MARK
from ionian.impl.raft.progress import Progress
from ionian.model_check.traces.raft_rules import NAMED
from tests.conformance.mutants.injection import Replacement

pytestmark = pytest.mark.inside


def broken_rules() -> dict[str, str]:
    """The scripted runs that fail, each with the rule that the report cites."""
    found = {}
    for nodes, scenarios in CONTRACT_RUNS.items():
        for scenario in scenarios:
            failure = RUNS.scenario(scenario, nodes).failure
            if failure is not None:
                assert isinstance(failure.error, ContractViolation)
                assert failure.error.reason is not None
                with pytest.raises(ContractViolation):
                    exec(failure.as_code(), {})
                found[scenario.__name__] = failure.error.reason.rule
    return found


def test_the_implementation_keeps_its_contract() -> None:
    assert broken_rules() == {}


def test_an_old_acknowledgement_must_not_lower_match_index(monkeypatch: pytest.MonkeyPatch) -> None:
    acknowledge = Progress.acknowledge

    def changed(p: Progress, index: int) -> bool:
        news = acknowledge(p, index)
        p.match_index = index
        return news

    monkeypatch.setattr(Progress, "acknowledge", changed)
    assert broken_rules() == {"old_acknowledgement": MATCH_IS_HIGHEST}


def test_a_refusal_must_not_lower_match_index(monkeypatch: pytest.MonkeyPatch) -> None:
    probe = Progress.probe

    def changed(p: Progress, next_index: int) -> None:
        probe(p, next_index)
        p.match_index = 0

    monkeypatch.setattr(Progress, "probe", changed)
    assert broken_rules() == {"refusal_after_an_acknowledgement": MATCH_IS_HIGHEST}


def test_a_leader_must_not_count_what_it_is_still_writing(monkeypatch: pytest.MonkeyPatch) -> None:
    def changed(node: replication.State) -> None:
        held = sorted([*(p.match_index for p in node.followers), node.log.last_index], reverse=True)
        node.commit_to(held[node.quorum - 1])
        if node.read_lease is not None:
            node.read_lease.commit(node.commit_index)

    monkeypatch.setattr(replication, "advance_commit", changed)
    assert broken_rules() == {"own_copy_is_not_written": NAMED["leader counts what it has written"]}


def _skips_a_repetition(take, node, commands):
    unwritten = node.log.unstable()
    if unwritten is None or unwritten.commands[-len(commands) :] != commands:
        take(node, commands)


WRONG_FOR_A_REPLICA = [
    Replacement(
        "a repeated command is skipped", "core.Raft._append_as_leader", _skips_a_repetition
    ),
    Replacement(
        "all that sorts after the mark is a configuration",
        "members.has_members",
        lambda _, commands: max(commands) > MARK,
    ),
    Replacement(
        "a member's id has one byte",
        "members._ids",
        lambda ids, text: tuple(n % 256 for n in ids(text)),
    ),
]


@pytest.mark.parametrize("mutant", WRONG_FOR_A_REPLICA, ids=lambda mutant: mutant.name)
def test_a_bug_with_other_values_is_found(mutant) -> None:
    assert values_of_a_replica in RUNS.scenarios[3]
    with mutant.in_place():
        failure = RUNS.scenario(values_of_a_replica, 3).failure
        assert failure is not None
        with pytest.raises(type(failure.error)):
            exec(failure.as_code(), {})
