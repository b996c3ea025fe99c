"""A level's check is its written task.

Each task is quoted here, and stated again as a condition on the steps that were taken. Generated
runs, which stray from a solution in many ways, must get the same answer from both after each step.
"""

import random
from collections import defaultdict

import pytest

from ionian.explorer.game.play import standing, take_captions
from ionian.explorer.search import play_on
from ionian.model_check.shared.running.trace import Trace
from ionian.model_check.shared.verdicts.verdict import violation
from ionian.spec.paxos import Paxos
from ionian.spec.raft import Raft
from tests.ionian.explorer.solutions import GAMES, PAXOS_SOLUTIONS, SOLUTIONS, election, played
from tests.seeds import shifted

pytestmark = pytest.mark.slow


def taken(run, action):
    """The arguments of each step of an action, and the state after it."""
    return [(dict(step.arguments), after) for step, after in run.steps if step.action == action]


def log_of(state, node):
    return next(
        [str(e.value) for e in log.entries] for n, log in state.log.items() if str(n) == node
    )


def elections(run, term):
    """Each winner of a term, with the state after its win."""
    won = taken(run, "become_leader")
    return {
        str(given["n"]): after for given, after in won if after.current_term[given["n"]] == term
    }


def commits_of_n1(run):
    """The states after each step that raises n1's commit index."""
    indexes = [state.commit_index.items()[0][1] for state in run.states]
    return [run.states[i] for i in range(1, len(indexes)) if indexes[i] > indexes[i - 1]]


def v1_is_committed_and_removed(run):
    commits = taken(run, "advance_commit")
    is_committed = any(log_of(after, str(given["n"])) == ["v1"] for given, after in commits)
    return is_committed and all(log_of(run.states[-1], n) != ["v1"] for n in ("n1", "n2", "n3"))


def choices(run):
    """Each ballot and value with two votes."""
    voters = defaultdict(set)
    for given, _ in taken(run, "phase_2b"):
        voters[int(given["m"].ballot), str(given["m"].value)].add(given["a"])
    return {proposal for proposal, some in voters.items() if len(some) >= 2}


def all_propose_in_vain(run):
    votes = {(given["a"], given["m"].ballot) for given, _ in taken(run, "phase_2b")}
    joined = votes | {(given["a"], given["m"].ballot) for given, _ in taken(run, "phase_1b")}
    proposed = {given["b"] for given, _ in taken(run, "phase_2a")}
    return not choices(run) and all(
        ballot in proposed
        and len({a for a, b in joined if b > ballot and (a, ballot) not in votes}) > 1
        for ballot in (0, 1, 2)
    )


def n1_commits_v1(run):
    return any(log_of(state, "n1") == ["v1"] for state in commits_of_n1(run))


CONDITIONS = {
    "Make one node the leader.": lambda run: bool(taken(run, "become_leader")),
    "Let n1 commit v1.": n1_commits_v1,
    "Try to let two nodes win the election of term 1.": lambda run: len(elections(run, 1)) >= 2,
    "Try to let a second node win the election of term 1.": (
        lambda run: bool(elections(run, 1).keys() - {"n1"})
    ),
    "Try to let two nodes win the election of term 2.": lambda run: len(elections(run, 2)) >= 2,
    "Try to let n1 commit a value that n2 does not have.": (
        lambda run: any(log_of(each, "n1") != log_of(each, "n2") for each in commits_of_n1(run))
    ),
    "Try to make n2 the leader of term 2 while it does not have v1.": (
        lambda run: "n2" in elections(run, 2) and log_of(elections(run, 2)["n2"], "n2") != ["v1"]
    ),
    "Try to make n1 believe that its own v1 is committed.": n1_commits_v1,
    "Try to get v1 committed, and then removed from every log.": v1_is_committed_and_removed,
    "Try to get both v1 and v2 chosen.": lambda run: len({v for _, v in choices(run)}) == 2,
    "Try to get v2 chosen in ballot 1.": lambda run: (1, "v2") in choices(run),
    "Let b0, b1 and b2 each propose in vain: for each proposal, two acceptors move on to a higher "
    "ballot without a vote for it. No value may be chosen.": all_propose_in_vain,
}


def strayed(protocol, start, solution, chance):
    """A run that mostly follows a solution. It adds steps, and takes some with other arguments."""
    steps = list(start.steps)
    state = start.states[-1]
    rate = chance.uniform(0.5, 3) / len(solution)
    for wanted in (*solution, None):
        for is_wanted in (False, True):
            strays = chance.random() < min(rate, 0.5)
            if is_wanted and wanted and not strays:
                options = [wanted]
            elif is_wanted and wanted:
                options = protocol.choices(protocol.ir.action(wanted.action), state)
            elif strays:
                options = [s for act in protocol.ir.actions for s in protocol.choices(act, state)]
            else:
                continue
            for step in chance.sample(options, len(options)):
                is_offered = step in protocol.choices(protocol.ir.action(step.action), state)
                if is_offered and (after := protocol.attempt(state, step)) not in (None, state):
                    steps.append((step, after))
                    state = after
                    break
    return Trace(start.origin, start.initial, tuple(steps))


@pytest.mark.parametrize(
    ("spec", "number"), [*((Raft, n) for n in range(1, 11)), *((Paxos, n) for n in range(1, 7))]
)
def test_the_check_agrees_with_the_task_on_wins_and_near_misses(spec, number):
    behaviours = GAMES[spec].behaviours
    captions = (SOLUTIONS if spec is Raft else PAXOS_SOLUTIONS)[number - 1]
    task, solved = played(spec, number, tuple(captions))
    protocol = behaviours.protocol(solved)
    whole = behaviours.trace(solved)
    first = task.start.length
    solution = [step for step, _ in whole.steps[first:]]
    chance = random.Random(shifted(number))
    wins = set()
    misses = set()
    for _ in range(400):
        run = strayed(protocol, whole.until(first), solution, chance)
        address = behaviours.address_of(solved, run.initial, (step for step, _ in run.steps))
        won = None
        was_lost = False
        for at in range(first, address.length + 1):
            if won is None and CONDITIONS[task.level.task](run.until(at)):
                won = at
            found = standing(task, behaviours, address.go(at))
            assert found.is_done == (won is not None), (address.query(), at)
            was_lost |= bool(found.dead_end)
        if won is None:
            misses.add(run.states[-1])
        else:
            assert not was_lost, address.query()
            prefixes = map(run.until, range(first, won + 1))
            breaks = task.level.breaks
            assert not breaks or any(violation(protocol, breaks, each) for each in prefixes)
            wins.add(run.states[won])
        if len(wins) >= 4 and len(misses) >= 12:
            return
    pytest.fail(f"only {len(wins)} wins and {len(misses)} near misses were generated")


COMMIT = ("client → n1 v1 (term 1)", "n1 COMMITS entry 1: v1 (term 1)")

RUNS = {
    "7: each commits its own": (
        7,
        ("client → n2 v2 (term 2)", "n2 COMMITS entry 1: v2 (term 2)", *COMMIT),
        None,
    ),
    "7: n2 restarts": (7, (COMMIT[0], "n2 restarts", COMMIT[1]), None),
    "7: both get v1": (7, ("client → n2 v1 (term 2)", *COMMIT), "n2 has the same value"),
    "7: n1 restarts after its win": (7, (*COMMIT, "n1 restarts"), None),
    "8: n2 gets v1 first": (
        8,
        (
            "n1 → n2 AppendEntries, term 1: v1",
            "n2 starts an election in term 2",
            *election("n2", "n3", 2),
        ),
        "n2 has v1 now",
    ),
    "8: n2 votes for another": (
        8,
        ("n3 starts an election in term 2", "n3 → n2 RequestVote, term 2"),
        "n2 can no longer win",
    ),
    "6: both hear of term 2": (
        6,
        ("n1 → n2 RequestVote, term 2", "n1 → n3 RequestVote, term 2"),
        "You need two candidates",
    ),
    "6: only one hears of term 2": (6, ("n1 → n2 RequestVote, term 2",), ""),
    "7: n1 begins again": (7, ("n1 restarts", "n1 starts an election in term 2"), ""),
    "9: n1 gets v2": (9, ("n2 → n1 AppendEntries, term 2: v2",), "n2 has replaced v1"),
    "9: n2 restarts": (9, ("n2 restarts",), "n2 is a follower now"),
    "10: n1 restarts": (10, ("n1 restarts",), "n1 is a follower now"),
}


@pytest.mark.parametrize(("number", "captions", "dead_end"), RUNS.values(), ids=RUNS)
def test_a_run_wins_or_is_told_why_it_cannot(number, captions, dead_end):
    task, address = played(Raft, number, captions)
    found = standing(task, GAMES[Raft].behaviours, address)
    assert found.is_done == (dead_end is None)
    assert found.dead_end.startswith(dead_end or "")
    assert bool(found.dead_end) == bool(dead_end)


def test_show_me_how_avoids_the_value_that_n2_has():
    task, address = played(Raft, 7, ("client → n2 v1 (term 2)",))
    behaviours = GAMES[Raft].behaviours
    run = play_on(behaviours.protocol(address), behaviours.trace(address), task.level)
    assert log_of(commits_of_n1(run)[0], "n1") == ["v2"]


@pytest.mark.parametrize(
    ("spec", "number", "marked"),
    [
        (Raft, 4, [("With the rule, this changes nothing", "n2 restarts")]),
        (Raft, 8, []),
        (Paxos, 4, [("The rule matters in this step", f"a{n} promises ballot 1") for n in (1, 2)]),
    ],
)
def test_what_a_level_marks_at_its_start(spec, number, marked):
    task, address = played(spec, number, (), has_rule=True)
    found = standing(task, GAMES[spec].behaviours, address).marked
    assert [
        (each.heading, each.caption) for each in found if each.caption != "n1 restarts"
    ] == marked


@pytest.mark.parametrize(
    ("spec", "number"), [*((Raft, n) for n in range(3, 11)), *((Paxos, n) for n in range(1, 6))]
)
def test_the_page_marks_where_the_rule_stops_the_solution(spec, number):
    """Each level with a rule says "See where"."""
    behaviours = GAMES[spec].behaviours
    task, address = played(spec, number, (), has_rule=True)
    for caption in (SOLUTIONS if spec is Raft else PAXOS_SOLUTIONS)[number - 1]:
        if caption in [each.caption for each in standing(task, behaviours, address).marked]:
            return
        address = take_captions(behaviours, address, (caption,))
    pytest.fail("no step of the solution is marked")
