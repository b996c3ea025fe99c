"""Under load, each request completes in time. Overlaps and needless elections have rules, too."""

import re
from contextlib import ExitStack
from dataclasses import replace
from pathlib import Path
from random import Random

import pytest

from ionian.conformance.campaign import IMPLEMENTATIONS, MIX
from ionian.conformance.counterexamples.shorten import shorten
from ionian.conformance.oracles.liveness import Stuck, World
from ionian.conformance.oracles.steady_load.clients import KINDS
from ionian.conformance.oracles.steady_load.requests import Change, Command, Read, Transfer
from ionian.conformance.raft import RaftCluster
from ionian.conformance.raft.refinement.rules import transfers
from ionian.conformance.scenarios.random_runs.generator import LivenessCheck
from tests.conformance.mutants.injection import Replacement
from tests.conformance.mutants.load_mutants import OVERLAPS, SUPPORTED_CANDIDATES, UNANSWERED
from tests.conformance.raft.test_refactors import REFACTORS
from tests.tiers import long_except

pytestmark = [pytest.mark.inside, pytest.mark.slow]


def is_loaded(focus):
    return LivenessCheck.STEADY_LOAD in focus.endings


def failures(package, is_wanted, count, waived=()):
    runs = replace(IMPLEMENTATIONS[package], waived=waived)
    for seed in range(count):
        nodes = MIX[seed % len(MIX)]
        for focus in filter(is_wanted, runs.focuses(nodes)):
            if failure := runs.generated(runs.draw(Random(seed), focus, nodes)).failure:
                yield failure


def cases(mutants, *quick):
    by_name = {mutant.name: mutant for mutant in mutants}
    marked = long_except(quick, by_name)
    return [pytest.param(by_name[c.values[0]], marks=c.marks, id=c.values[0]) for c in marked]


@pytest.mark.parametrize("count", [4, pytest.param(200, marks=pytest.mark.long)])
@pytest.mark.parametrize("package", ["raft", "multi_paxos"])
def test_the_cores_answer_every_request(package, count):
    assert [failure.error for failure in failures(package, is_loaded, count)] == []


def test_the_load_has_all_kinds_of_requests_at_all_kinds_of_members():
    calls, learners = set(), 0
    for seed in range(4):
        c = RaftCluster(4, seed, election_ticks=20, spares=1, lease_ticks=3)
        c.change_members(c.elect_among(c.ids), (1, 2, 3), (4,))
        assert c.recover(World(requests=KINDS))
        calls.update(move[0] for move in c.moves)
        learners += len(c.hosts[4].answered)
    assert calls >= {"propose", "propose_batch", "read", "transfer", "change_members", "compact"}
    assert learners > 0


def _tells_commits_with_heartbeats(stream, node, p):
    p.sent_commit = node.commit_index
    stream(node, p)


def _reads_with_heartbeats(begin, node, *arguments):
    before = [(p, p.append_due) for p in node.followers]
    begin(node, *arguments)
    for p, append_due in before:
        p.append_due = append_due


SLOWER = {
    "commits wait for a heartbeat": {"replication._stream": _tells_commits_with_heartbeats},
    "reads wait for a heartbeat": {"reads._begin": _reads_with_heartbeats},
}


@pytest.mark.parametrize("name", long_except(SLOWER, REFACTORS | SLOWER))
def test_a_correct_change_answers_every_request(name):
    with ExitStack() as stack:
        for function, instead in (REFACTORS | SLOWER)[name].items():
            stack.enter_context(Replacement(name, function, instead).in_place())
        found = failures("raft", is_loaded, 3 if name in SLOWER else 30)
        assert [failure.error for failure in found] == []


@pytest.mark.mutants
@pytest.mark.parametrize(
    "mutant",
    cases(UNANSWERED, "only the latest round of reads counts", "a read replaces the last one"),
)
def test_an_unanswered_request_is_named(mutant):
    # That rule objects to the command itself, before the transfer is overdue.
    waived = (transfers.ENDS.name,) if "during a transfer" in mutant.name else ()
    with mutant.in_place():
        failure = next(failures(mutant.package, is_loaded, 60, waived))
        assert type(failure.error) is Stuck
        assert UNANSWERED[mutant] in str(failure.error)
        with pytest.raises(Stuck):
            exec(failure.as_code(), {})
    assert failure.play.replay()[0] is None


@pytest.mark.mutants
def test_the_shrinker_keeps_only_the_requests_that_matter():
    mutant = next(iter(UNANSWERED))
    with mutant.in_place():
        short = shorten(next(failures("raft", is_loaded, 60)), IMPLEMENTATIONS["raft"])
    assert short.play.moves == [("recover", World(requests=("reads",)))]


@pytest.mark.mutants
@pytest.mark.parametrize("mutant", cases(OVERLAPS, "a new configuration forgets who was heard"))
def test_a_bug_in_overlapping_operations_is_named(mutant):
    with mutant.in_place():
        failure = next(failures("raft", lambda focus: focus.kind == "overlap", 80))
    assert OVERLAPS[mutant] in str(failure.error)


@pytest.mark.mutants
@pytest.mark.parametrize("mutant", cases(SUPPORTED_CANDIDATES, "a leader grants pre-votes"))
def test_random_runs_refuse_support_for_a_needless_candidate(mutant):
    with mutant.in_place():
        failure = next(failures(mutant.package, lambda focus: focus.kind == "propose", 60))
    assert SUPPORTED_CANDIDATES[mutant] in str(failure.error)


def test_the_manual_states_the_bounds():
    page = Path(__file__).parents[3] / "docs" / "explanation" / "refinement-tests.md"
    bounds = re.findall(r"\| (\d+) \|$", page.read_text(encoding="utf-8"), re.MULTILINE)
    assert [*map(int, bounds)] == [kind.round_trips for kind in (Command, Read, Transfer, Change)]
