"""What a level says is true of the state that it shows."""

import random
import re
from dataclasses import replace

import pytest

from ionian.explorer.game.goals import N2
from ionian.explorer.game.lookahead import Outlook, outlook_of
from ionian.explorer.game.play import standing
from ionian.explorer.steps import possible_steps
from ionian.model_check.shared.explaining.columns import Columns
from ionian.spec.paxos import Paxos
from ionian.spec.raft import Raft, Role
from tests.ionian.explorer.browser import choose, follow, look, press, search
from tests.ionian.explorer.solutions import (
    GAMES,
    PAXOS_SOLUTIONS,
    SOLUTIONS,
    played,
    proposes,
)
from tests.ionian.explorer.test_dead_ends import EMPTY_LOG, solved
from tests.ionian.explorer.test_goals import strayed
from tests.seeds import shifted

pytestmark = pytest.mark.slow
WITH_HINTS = [*((Raft, n) for n in (1, 2, 3, 4, 6, 10)), *((Paxos, n) for n in range(1, 7))]


def random_play(spec, number, runs):
    """The addresses along runs that stray from a solution, with the rule and without it."""
    task, protocol, whole = solved(spec, number)
    behaviours = GAMES[spec].behaviours
    first = task.start.length
    solution = [step for step, _ in whole.steps[first:]]
    chance = random.Random(shifted(number))
    for count in range(runs):
        part = solution[: chance.randint(1, len(solution))]
        run = strayed(protocol, whole.until(first), part, chance)
        for _ in range(3):
            run = strayed(protocol, run, solution[:1], chance)
        root = replace(task.start, without=tuple(protocol.without) if count % 3 else ())
        address = behaviours.address_of(root, run.initial, (step for step, _ in run.steps))
        yield from map(address.cut, range(first, address.length + 1))


@pytest.mark.parametrize(("spec", "number"), WITH_HINTS)
def test_a_hint_names_only_offered_steps_and_no_dead_end_has_one(spec, number):
    behaviours = GAMES[spec].behaviours
    task = GAMES[spec].task(number)
    hints = set()
    for address in set(random_play(spec, number, 20)):
        found = standing(task, behaviours, address)
        if not found.hint:
            continue
        hints.add(found.hint)
        protocol = behaviours.protocol(address)
        state = behaviours.trace(address).states[-1]
        assert not task.level.dead_end(state), address.query()
        if named := set(re.findall("“(.*?)”", found.hint)):
            possible = possible_steps(protocol, Columns(protocol), state)
            assert named <= {each.caption for each in possible}, address.query()
        if "the new leader" in found.hint:
            assert state.role[N2] == Role.LEADER
    assert hints


@pytest.mark.long
@pytest.mark.parametrize(("spec", "number"), WITH_HINTS)
def test_the_checker_finds_no_dead_end_that_has_a_hint(spec, number):
    behaviours = GAMES[spec].behaviours
    task, protocol, _ = solved(spec, number)
    runs = {}
    for address in random_play(spec, number, 20):
        if standing(task, behaviours, address).hint:
            run = behaviours.trace(task.without_the_rule(behaviours, address))
            runs[run.states[-1]] = run
    assert runs
    for run in sorted(runs.values(), key=lambda run: len(run.steps))[-4:]:
        assert outlook_of(protocol, task.level, run, 1) is Outlook.NOT_RULED_OUT, run.steps


@pytest.mark.parametrize(("number", "done"), [(1, 0), (2, 0), (10, 9)])
def test_the_steps_of_the_hints_win(number, done):
    captions = SOLUTIONS[number - 1][:done]
    for _ in range(12):
        task, address = played(Raft, number, tuple(captions))
        found = standing(task, GAMES[Raft].behaviours, address)
        if found.is_done:
            return
        captions += re.findall("“(.*?)”", found.hint)
    pytest.fail(f"no win after {captions}")


def test_a_follower_is_not_told_to_send_entries(raft, page):
    _, address = played(Raft, 10, tuple(SOLUTIONS[9][:9]))
    page.goto(f"{raft}/Raft/play/10?{address.query()}")
    assert page.inner_text(".advice").endswith("Begin with “n2 sends AppendEntries: no entries”.")
    look(page)
    choose(page, "n2 restarts")
    assert "cannot be done from here" in page.inner_text(".level")
    assert page.locator(".advice").count() == 0
    _, address = played(Raft, 10, (*SOLUTIONS[9][:13], "n2 restarts"))
    page.goto(f"{raft}/Raft/play/10?{address.query()}")
    assert "n2 no longer leads, but its v2 is still on its way" in page.inner_text(".advice")


def test_a_dead_end_that_only_the_checker_finds_has_no_hint():
    task, address = played(Raft, 3, EMPTY_LOG)
    assert standing(task, GAMES[Raft].behaviours, address).hint == ""


def test_show_me_how_answers_in_words_and_its_steps_have_not_happened(raft, page):
    page.goto(f"{raft}/Raft/play/1")
    search(page, "Show me how")
    answer = page.inner_text(".solution")
    assert answer.startswith("It can be done in 4 more steps")
    assert "starts an election in term 1" in answer
    assert page.inner_text("#path") == "What has happened, and in grey, what is still to come"
    look(page)
    press(page, "ArrowRight")
    style = "rows => rows.map(row => getComputedStyle(row).fontStyle)"
    assert page.locator(".row").evaluate_all(style) == ["normal"] * 2 + ["italic"] * 3
    follow(page.get_by_role("link", name="End", exact=True))
    assert page.inner_text("#path") == "What has happened"


def test_the_rule_can_be_removed_where_that_rescues_the_run(raft, page):
    page.goto(f"{raft}/Raft/play/8")
    choose(page, "n2 starts an election in term 2", "n3 starts an election in term 2")
    marked = page.locator("#n1 .locked small").inner_text()
    assert marked == "Without the rule: voted for n2 instead of none · sends VoteReply"
    choose(page, "n2 → n1 RequestVote, term 2", "n3 → n1 RequestVote, term 2")
    assert "has stopped you: n2 can no longer win" in page.inner_text(".level")
    assert "cannot be done" not in page.inner_text(".level")
    look(page)
    follow(page.get_by_role("button", name="Remove this rule"))
    choose(page, "n1 → n2 vote granted, term 2", "n2 WINS the election of term 2")
    assert page.locator(".level.done").is_visible()


def test_the_end_of_the_duel_stays_true_and_records_are_in_words(explore, page):
    first = explore("play", "paxos")
    _, address = played(Paxos, 6, (*PAXOS_SOLUTIONS[5], *proposes(3, "v2", "a2", "a3")))
    page.goto(f"{first.removesuffix('1')}6?{address.query()}")
    assert page.get_by_role("region", name="b3").locator(".badge").inner_text() == "v2✓"
    assert "three proposals have failed" in page.inner_text(".done")
    assert "nothing is chosen" not in page.inner_text(".done")
    page.goto(f"{first.removesuffix('1')}4")
    assert page.locator("#n1 .locked small").inner_text() == (
        "Without the rule: sends Promise with highest vote none instead of (ballot 0; value v1)"
    )
    look(page)
