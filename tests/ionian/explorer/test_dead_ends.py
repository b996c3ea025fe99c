"""What a level says about a dead end is true."""

import random
import time
from contextlib import closing
from unittest.mock import Mock

import pytest

from ionian.explorer.game.goals import DUEL, N1, N2, beyond, chosen, values_of
from ionian.explorer.game.lookahead import Outlook, goal_search, outlook_of
from ionian.explorer.game.play import standing
from ionian.explorer.search import MAX_SECONDS, _Checker, _to_the_goal
from ionian.explorer.site import Site
from ionian.spec.paxos import Paxos
from ionian.spec.raft import Raft, Role
from tests.ionian.explorer.browser import choose, follow, look
from tests.ionian.explorer.site_in_process import text_of
from tests.ionian.explorer.solutions import GAMES, PAXOS_SOLUTIONS, SOLUTIONS, election, played
from tests.ionian.explorer.test_goals import strayed
from tests.seeds import shifted

pytestmark = pytest.mark.slow
LEVELS = [*((Raft, n) for n in range(1, 11)), *((Paxos, n) for n in range(1, 7))]
EMPTY_LOG = (
    "n1 starts an election in term 1",
    "n2 starts an election in term 1",
    *election("n1", "n3", 1),
    "client → n1 v1 (term 1)",
    "n1 sends AppendEntries: v1",
    "n1 → n3 AppendEntries, term 1: v1",
)
"""In level 3, no node can then vote for n2."""


def _has_too_few_candidates(state):
    last = max(term for _, term in state.current_term.items())
    running = {n for n, role in state.role.items() if role == Role.CANDIDATE}
    unaware = {n for n, term in state.current_term.items() if term < last}
    return len(running | unaware | {won.node for won in state.leaders if won.term == last}) < 2


FACTS = {
    "No candidate can get": lambda s: all(len(v) < 2 for _, v in s.votes_granted.items()),
    "You need two candidates": _has_too_few_candidates,
    "n1 is a follower now": lambda s: s.role[N1] == Role.FOLLOWER,
    "n2 is a follower now": lambda s: s.role[N2] == Role.FOLLOWER,
    "n2 has the same value": lambda s: values_of(s, N1) == values_of(s, N2) != set(),
    "n2 has v1 now": lambda s: values_of(s, N2) == {"v1"},
    "n2 can no longer win": lambda s: s.role[N2] != Role.LEADER or s.current_term[N2] == 2,
    "n2 has replaced v1": lambda s: values_of(s, N1) == {"v2"},
    "v2 is gone from": lambda s: "v2" not in values_of(s, N2),
    "b1 has proposed v1": lambda s: any((m.ballot, str(m.value)) == (1, "v1") for m in s.accepts),
    "Every majority now": lambda s: sum(m.highest_vote is not None for m in s.promises) > 1,
    "A value is chosen": lambda s: bool(chosen(s)),
    **{f"b{b} was outbid": lambda s, b=b: len(beyond(s, b)) > 1 for b in DUEL},
}
"""What each note says about the present state, by its first words."""


def solved(spec, number):
    task, address = played(
        spec, number, tuple((SOLUTIONS if spec is Raft else PAXOS_SOLUTIONS)[number - 1])
    )
    behaviours = GAMES[spec].behaviours
    return task, behaviours.protocol(address), behaviours.trace(address)


def first_notes(spec, number):
    """For each note, a few runs that end where it first appears. All notes must state facts."""
    task, protocol, whole = solved(spec, number)
    first = task.start.length
    solution = [step for step, _ in whole.steps[first:]]
    chance = random.Random(shifted(number))
    found = {}
    for _ in range(80):
        run = strayed(
            protocol, whole.until(first), solution[: chance.randint(1, len(solution))], chance
        )
        for _ in range(6):
            run = strayed(protocol, run, solution[:1], chance)
        before = ""
        for at, state in list(enumerate(run.states))[first:]:
            if task.level.goal(state):
                break
            if note := task.level.dead_end(state):
                (is_true,) = (fact for words, fact in FACTS.items() if note.startswith(words))
                assert is_true(state), (note, state)
                if not before:
                    found.setdefault(note, {})[state] = run.until(at)
            before = note
    return [run for runs in found.values() for run in list(runs.values())[:3]]


@pytest.mark.long
@pytest.mark.parametrize(("spec", "number"), LEVELS)
def test_the_checker_confirms_each_note(spec, number):
    task, protocol, _ = solved(spec, number)
    runs = first_notes(spec, number)
    assert runs or (spec, number) in ((Raft, 4), (Paxos, 1), (Paxos, 5))
    for run in runs:
        assert outlook_of(protocol, task.level, run, 600) is Outlook.DEAD_END, run.steps


@pytest.mark.parametrize(("spec", "number"), LEVELS)
def test_the_witness_of_a_level_is_true_at_its_goal_and_not_at_its_start(spec, number):
    task, protocol, whole = solved(spec, number)
    for run, expected in ((whole, True), (whole.until(task.start.length), False)):
        search = goal_search(protocol, task.level, run)
        (asking,), (name,) = search.args, search.keywords["properties"]
        (claim,) = (each for each in asking.ir.properties if each.name == name)
        assert asking.holds(claim, run.states[-1]) is not expected


@pytest.mark.long
def test_show_me_how_finds_a_win_that_breaks_no_property():
    """n2 sends v2 and restarts before n1 commits, so no leader ever lacks a committed entry."""
    captions = (
        *SOLUTIONS[9][:3],
        *SOLUTIONS[9][4:10],
        "n2 → n3 AppendEntries, term 4: no entries",
        "n3 → n2 refuses AppendEntries",
        "n2 sends AppendEntries: v2",
        "n2 restarts",
    )
    task, address = played(Raft, 10, captions)
    behaviours = GAMES[Raft].behaviours
    assert standing(task, behaviours, address).dead_end == ""
    checker = _Checker(Mock(), time.monotonic() + MAX_SECONDS)
    won = behaviours.trace(_to_the_goal(behaviours, address, task.level, checker).found)
    assert task.level.goal(won.states[-1])
    assert behaviours.checker(address).violation(won, task.level.breaks) is None


def test_the_page_promises_nothing_until_the_checker_has_answered():
    task, address = played(Raft, 3, EMPTY_LOG)
    with closing(Site(Raft())) as site:
        text = text_of(site, f"/Raft/play/3?{address.query()}")
        assert "find out if it can still be done" in text
        assert "is gone. Any step that it would prevent is yellow. Stuck?" in text
        for at, expected in ((2, Outlook.NOT_RULED_OUT), (address.at, Outlook.DEAD_END)):
            while (found := site.game.lookahead.ask(task.level, address.go(at))) == "pending":
                time.sleep(0.05)
            assert found is expected
        _, later = played(Raft, 3, (*EMPTY_LOG, "n1 restarts"))
        for each, is_lost in ((address, True), (later, True), (address.go(2), False)):
            assert ("cannot be done" in text_of(site, f"/Raft/play/3?{each.query()}")) is is_lost


def test_a_dead_end_appears_by_itself_and_show_me_how_confirms_it(raft, page):
    page.goto(f"{raft}/Raft/play/3")
    choose(page, *EMPTY_LOG)
    page.get_by_text("The checker has tried all that can follow").wait_for()
    look(page)
    _, address = played(Raft, 2, ("n1 restarts",))
    searching = page.request.post(f"{raft}/Raft/play/2/search?{address.query()}", timeout=0)
    page.goto(searching.url)
    page.get_by_role("heading", name="The task cannot be done from here").wait_for()
    follow(page.get_by_role("link", name="begin the level again"))
    assert page.get_by_role("button", name="Show me how").is_visible()
