"""Flexible Paxos: `impl/paxos` with a quorum size for each phase."""

import re
from itertools import product

import pytest

from ionian.cli.main import run
from ionian.conformance.campaign import Campaign
from ionian.conformance.paxos import PaxosCluster
from ionian.conformance.paxos.scenarios import RUNS, ask, unsafe_sizes
from ionian.impl.paxos import Config, ConfigError, majority
from ionian.model_check.prove_code.proving.obligations import ANY_SIZE
from tests.proofs.code.editing import Edit, edited, prove_calls

pytestmark = pytest.mark.inside


def config(nodes, first, second, **others):
    ids = tuple(range(1, nodes + 1))
    return Config(1, ids, ids, ids, phase_1_quorum=first, phase_2_quorum=second, **others)


def test_exactly_the_sizes_that_intersect_are_accepted():
    for nodes in range(1, 7):
        for first, second in product(range(1, nodes + 1), repeat=2):
            if first + second <= nodes:
                with pytest.raises(ConfigError, match="get a second value chosen"):
                    config(nodes, first, second)
                continue
            found = config(nodes, first, second)
            tests = found.is_phase_1_quorum, found.is_phase_2_quorum, found.is_quorum
            for count in range(nodes + 1):
                present = {*range(1, count + 1), 99}
                wanted = [count >= size for size in (first, second, max(first, second))]
                assert [test(present) for test in tests] == wanted


@pytest.mark.parametrize("sizes", [(3, None), (None, 3), (4, 1), (3, 0), (3, True), ("3", 2)])
def test_a_size_that_is_missing_or_out_of_range_is_refused(sizes):
    with pytest.raises(ConfigError, match="both must be numbers from 1 to 3; got"):
        config(3, *sizes)


def test_sizes_exclude_a_quorum_system():
    with pytest.raises(ConfigError, match="the sizes replace `quorums`"):
        config(3, 2, 2, quorums=majority((1, 2, 3)))


def test_without_sizes_both_phases_have_the_one_quorum_system():
    ids = (1, 2, 3)
    found = Config(1, ids, ids, ids, None, 4, 5)
    assert (found.retry_ticks, found.backoff_ticks) == (4, 5)
    assert found.is_phase_1_quorum is found.is_phase_2_quorum is found.is_quorum


@pytest.mark.slow
@pytest.mark.parametrize("refused", [(2, 1, 1), (4, 2, 2)], ids=str)
def test_the_command_of_a_refusal_shows_two_chosen_values(refused, capsys):
    with pytest.raises(ConfigError) as raised:
        config(*refused)
    assert run(str(raised.value).partition(": ionian ")[2].split()) == 1
    assert "VIOLATED  agreement" in capsys.readouterr().out


@pytest.mark.slow
def test_the_spec_of_the_code_is_proved(capsys):
    assert run(["prove", "flexible-paxos", "--workers", "1"]) == 0
    assert "any quorums of Electing and Choosing intersect" in capsys.readouterr().out


def test_one_vote_chooses_a_value_if_all_must_promise():
    c = PaxosCluster(3, phase_1_quorum=3, phase_2_quorum=1)
    c.propose(1, b"x")
    ask(c, 1, 1, 2, 3)
    ask(c, 1, 2)
    assert c.hosts[1].node.chosen == b"x"
    assert c.checker.run.actions.count("phase_2b") == 1


def test_the_runs_draw_sizes_of_each_kind():
    starts = [p.args[0] for s in range(20) for p in RUNS.plan(s, 3) if p.func == RUNS.generated]
    drawn = {tuple(map(s.settings.get, ("phase_1_quorum", "phase_2_quorum"))) for s in starts}
    assert {(None, None), (1, 3), (2, 2), (3, 1)} <= drawn


_SWAP = "first, second = at_least(q1, self.acceptors), at_least(q2"
MUTANTS = {
    "the sizes are swapped": (
        Edit("paxos.config", _SWAP, _SWAP.replace("first, second", "second, first")),
        "proposer, Promise",
    ),
    "a proposer counts votes with the size of phase 1": (
        Edit("paxos.proposer", "is_phase_2_quorum", "is_phase_1_quorum"),
        "proposer, Accepted",
    ),
    "a learner counts votes with the size of phase 1": (
        Edit("paxos.learner", "is_phase_2_quorum", "is_phase_1_quorum"),
        "learner, Accepted",
    ),
    "one node is missing in each quorum": (
        Edit("paxos.quorums", "present) >= size", "present) >= size - 1"),
        "learner, Accepted",
    ),
    "the refusal is off by one": (Edit("paxos.config", "q1 + q2 <= n", "q1 + q2 < n"), "config"),
    "the refusal is deleted": (Edit("paxos.config", "q1 + q2 <= n", "False"), "config"),
}


@pytest.mark.slow
@pytest.mark.mutants
@pytest.mark.parametrize("name", MUTANTS)
@pytest.mark.parametrize("nodes", [3, pytest.param(ANY_SIZE, marks=pytest.mark.long)])
def test_a_mutant_is_refuted_and_diverges(name, nodes):
    edit, call = MUTANTS[name]
    with edited(edit):
        assert prove_calls("paxos", call, nodes=nodes).verdict == "refuted"
        if call == "config":
            error = RUNS.scenario(unsafe_sizes, 3).failure.error
        else:
            runs = Campaign(RUNS).tolerant_runs
            error = next(o.failure.error for s in range(2, 12) if (o := runs.run(s, 3)).failure)
    assert re.search("accepts the quorum sizes|as chosen|the implementation sent", str(error))
