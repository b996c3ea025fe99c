"""Each run draws its data, and so finds bugs that need a certain command or number."""

from dataclasses import replace
from itertools import islice
from random import Random

import pytest

from ionian.conformance.campaign import IMPLEMENTATIONS
from ionian.conformance.counterexamples.shorten import shorten
from ionian.conformance.multi_paxos import MultiPaxosCluster
from ionian.conformance.paxos.scenarios import waits_are_even
from ionian.conformance.raft import RaftCluster
from ionian.conformance.scenarios.even_timeouts import timeouts_are_even, unevenness
from ionian.conformance.scenarios.run_data.commands import (
    command_from,
    draw_patterns,
    with_reserved,
)
from ionian.conformance.scenarios.run_data.draw import draw_data
from ionian.impl import multi_paxos, paxos, raft
from ionian.impl.multi_paxos.leadership import Leadership
from ionian.impl.multi_paxos.timer import ElectionTimer
from ionian.impl.raft import election, members
from ionian.impl.raft.log import Log
from ionian.spec.abstract.replicated_log import Term
from tests.conformance.mutants.source_edits import edit

pytestmark = pytest.mark.inside

RAFT = IMPLEMENTATIONS["raft"]
SLIPS = {
    "terms are compared by identity": (
        "raft",
        election.handle_vote_reply,
        "timely = m.term == node.current_term\n        asking",
        "timely = m.term is node.current_term\n        asking",
    ),
    "an index has 32 bits": (
        "raft",
        Log.is_up_to_date,
        "self.last_index",
        "self.last_index % 2**32",
    ),
    "a near miss is refused": (
        "raft",
        members.has_members,
        "any(map(_ENCODED.match, commands))",
        "any(command.startswith(MARK) for command in commands)",
    ),
    "only the first command may be reserved": (
        "raft",
        members.has_members,
        "map(_ENCODED.match, commands)",
        "map(_ENCODED.match, commands[:1] if len(commands) == 2 else commands)",
    ),
    "ballots are compared by identity": (
        "multi_paxos",
        multi_paxos.Node._accepted,
        "m.ballot == self",
        "m.ballot is self",
    ),
    "slots are compared by identity": (
        "multi_paxos",
        Leadership.count,
        "last_slot != last_slot",
        "last_slot is not last_slot",
    ),
    "commands are stripped": (
        "multi_paxos",
        Leadership.take,
        "+= commands",
        "+= map(bytes.strip, commands)",
    ),
    "an empty command is accepted": (
        "multi_paxos",
        multi_paxos.Node.propose,
        "return self.propose_batch([command])",
        "return self.propose_batch([command]) if command else None",
    ),
    "a round has 31 bits": (
        "paxos",
        paxos.ballot.next_ballot,
        "default=0) + 1",
        "default=0) % 2**31 + 1",
    ),
}


def first_failing(runs):
    """Among the random runs of the first seed."""
    planned = (run for run in runs.plan(0, 3) if run.func == runs.generated)
    for run in islice(planned, 100):
        if failure := run().failure:
            return run.args[0], failure
    return pytest.fail("it survives")


@pytest.mark.slow
@pytest.mark.parametrize("name", SLIPS)
def test_a_slip_is_found_only_with_drawn_data(name, monkeypatch):
    core, *change = SLIPS[name]
    runs = IMPLEMENTATIONS[core]
    with monkeypatch.context() as patch:
        edit(patch, *change)
        schedule, _ = first_failing(runs)
        assert replace(runs, varies_data=False).generated(schedule).failure is None
    assert runs.generated(schedule).failure is None


@pytest.mark.slow
def test_a_shortened_run_keeps_only_the_data_that_it_needs(monkeypatch):
    edit(monkeypatch, *SLIPS["an index has 32 bits"][1:])
    short = shorten(first_failing(RAFT)[1], RAFT, 10)
    assert short.play.settings["start_index"] >= 2**32 - 4
    assert not short.play.settings.keys() & {"commands", "reserved", "encoded", "start_term"}
    with pytest.raises(type(short.error)):
        exec(short.as_code(), {})


def test_the_log_alone_gets_high_bytes_beside_a_configuration(monkeypatch):
    edit(monkeypatch, Log.store, "highest > MARK", "highest.startswith(MARK)")
    failure = RAFT.log_alone(0).failure
    assert "commands" in failure.play.settings
    assert "but the list has" in str(failure.error)


def test_only_the_reserved_commands_hold_a_configuration():
    drawn = {each for seed in range(200) for each in draw_patterns(Random(seed), "raft")}
    commands = [command_from([pattern], 12) for pattern in drawn]
    assert sum(members.MARK[1:] in command for command in commands) == 4
    assert not any(map(raft.members_in, commands))
    for number in range(12):
        batch = with_reserved("raft", number, b"command")
        assert sum(not each or raft.members_in(each) is not None for each in batch) == 1


def test_half_of_the_runs_still_start_at_zero():
    drawn = [draw_data(Random(seed), "raft") for seed in range(400)]
    assert 160 < sum(not data.keys() & {"start_term", "start_index"} for data in drawn) < 260
    assert max(data.get("start_index", 0) for data in drawn) >= 2**62


@pytest.mark.parametrize(
    ("make", "start"),
    [
        (RaftCluster, {"start_term": 2**62, "start_index": 2**62}),
        (MultiPaxosCluster, {"start_round": 2**62, "start_index": 300}),
    ],
)
def test_the_data_does_not_change_the_events(make, start):
    plain = make(3, 5)
    other = make(3, 5, commands=(b"\xff%d",), reserved=True, encoded=True, **start)
    for c in (plain, other):
        c.stabilize()
        c.calm(3)
    assert other.moves == plain.moves
    assert other.hosts[1].machine.commands == [b"\xff1"]
    assert other.hosts[1].applied_index == start["start_index"] + plain.hosts[1].applied_index


def test_a_refused_step_is_explained_in_the_last_term():
    term = 2**63 - 1
    checker = RaftCluster(3, start_term=term).checker
    refusal = checker.run.refusal("adopt_term", checker.nodes[1].node, Term(term))
    assert "current_term" in refusal.conjunct


def test_the_first_snapshot_may_be_sent():
    c = RaftCluster(3, start_index=300)
    c.elect(1)
    c.calm(5)
    c.offer_snapshot(1, 2)
    assert c.links[1, 2][-1].snapshot.last_index == 300
    c.calm(2)
    assert c.recover()


@pytest.mark.parametrize(
    ("core", "function", "old", "new"),
    [
        (
            "raft",
            raft.Raft.tick,
            ">= self.timeout",
            ">= self.config.election_ticks + self.random(self.config.election_ticks)",
        ),
        (
            "multi_paxos",
            ElectionTimer.tick,
            ">= self._timeout",
            ">= self._election_ticks + self._random(self._election_ticks)",
        ),
        ("multi_paxos", ElectionTimer.restart, "_random(self._election_ticks)", "_random(6)"),
        (
            "paxos",
            paxos.Proposer._back_off,
            "_random(longest)",
            "_random(1 + self._random(longest))",
        ),
    ],
)
def test_uneven_timeouts_break_a_promise(core, function, old, new, monkeypatch):
    runs, script = IMPLEMENTATIONS[core], waits_are_even if core == "paxos" else timeouts_are_even
    assert runs.scenario(script, 3).failure is None
    edit(monkeypatch, function, old, new)
    assert runs.scenario(script, 3).failure.check.name == "random-timeouts"


def test_even_timeouts_pass_with_any_seed_and_either_end():
    for seed in range(200):
        random = Random(seed)
        assert unevenness([random.randint(12, 23 + seed % 2) for _ in range(200)], 12) == ""
