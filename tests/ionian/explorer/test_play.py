"""The game and the search in a browser: a level is finished, a rule is broken, Figure 8
is found.
"""

from __future__ import annotations

from typing import Any

import pytest

from tests.ionian.explorer.browser import choose, follow, look, press, search
from tests.ionian.explorer.solutions import PAXOS_SOLUTIONS, SOLUTIONS


@pytest.mark.slow
def test_the_first_level_leads_to_the_second(raft: str, page: Any) -> None:
    page.goto(f"{raft}/Raft/play")
    assert page.get_by_role("heading", name="Elect a leader").is_visible()
    choose(page, *SOLUTIONS[0])
    assert (
        page.locator("dl > div", has_text="votes granted")
        .locator("dd")
        .inner_text()
        .startswith("n1, n2 (now cleared)")
    )
    follow(page.locator(".done").get_by_role("link", name="Next level: Save a value"))
    assert page.get_by_role("heading", name="Save a value").is_visible()
    # The level begins with a leader, and "Back" does not lead before that.
    assert page.locator(".badge").first.inner_text() == "leader"
    assert page.get_by_role("link", name="← Back").count() == 0
    choose(page, "n1 restarts")
    assert page.get_by_text("cannot be done from here").is_visible()


@pytest.mark.slow
def test_two_leaders_are_possible_only_without_the_rule(raft: str, page: Any) -> None:
    page.goto(f"{raft}/Raft/play/3")
    choose(
        page,
        "n1 starts an election in term 1",
        "n2 starts an election in term 1",
        "n1 → n3 RequestVote, term 1",
    )
    assert page.locator("a.step", has_text="n2 → n3 RequestVote").count() == 0
    assert page.locator("#n3 .locked b").inner_text() == "n2 → n3 RequestVote, term 1"
    look(page, "play")
    page.locator(".refused summary", has_text="n3: ").click()
    assert (
        "Rule: vote once per term"
        in page.locator(
            ".refused[open] li", has_text="A second vote in a term could elect a second leader."
        ).inner_text()
    )
    follow(page.get_by_role("button", name="Remove this rule"))
    assert page.locator("#n3 .unruly b").inner_text() == "n2 → n3 RequestVote, term 1"
    search(page, "Show me how")
    for _ in range(5):
        press(page, "ArrowRight")
    assert page.locator(".level.done").is_visible()
    assert page.get_by_role("heading", name="Broken: election safety").is_visible()


@pytest.mark.slow
def test_figure_8_is_found_and_its_link_is_shared(raft: str, page: Any) -> None:
    page.goto(f"{raft}/Raft/play/10")
    follow(page.get_by_role("button", name="Remove this rule"))
    choose(page, *SOLUTIONS[9][:6])
    search(page, "Show me how")
    follow(page.get_by_role("link", name="n2 WINS the election of term 4"))
    assert page.get_by_text("Play on until no node has v1").is_visible()
    broken = page.url
    follow(page.get_by_role("link", name="End", exact=True))
    assert page.locator(".level.done").is_visible()
    assert [entry.split() for entry in page.locator(".log li").all_inner_texts()] == [
        ["term", "2", "v2"]
    ] * 3
    page.goto(broken.replace("/play/10", ""))
    assert page.get_by_role("heading", name="Broken: leader completeness").is_visible()
    assert (
        'with the rule "commit only entries of the current term": not possible'
        in page.get_by_role("row", name="n1 COMMITS entry 1").inner_text()
    )
    assert page.locator(".causes b").all_inner_texts() == [
        "n1 COMMITS entry 1: v1 (term 1)",
        "n2 WINS the election of term 4",
    ]
    look(page, "figure-8")


@pytest.mark.long
def test_a_promise_is_broken_only_without_the_rule(explore: Any, page: Any) -> None:
    page.goto(explore("play", "paxos"))
    follow(page.get_by_role("link", name="5", exact=True))
    choose(page, *PAXOS_SOLUTIONS[4][:-1])
    leader = page.get_by_role("region", name="b1")
    assert leader.locator(".badge").inner_text() == "v2✓"
    assert leader.locator("dd").all_inner_texts()[1:3] == ["a2 · a3", "v2"]
    assert page.locator("#n2 .locked b").inner_text() == "a2 votes for v1 in ballot 0"
    look(page)
    vote = page.get_by_role("row", name="a2 votes for v2").locator(".reply")
    start, end = vote.first.bounding_box(), vote.last.bounding_box()
    assert start["x"] == pytest.approx(middle_of(page, "a2"), abs=1)
    assert end["x"] + end["width"] == pytest.approx(middle_of(page, "b1"), abs=1)
    follow(page.get_by_role("button", name="Remove this rule"))
    search(page, "Show me how")
    press(page, "ArrowRight")
    assert page.get_by_role("heading", name="Broken: agreement").is_visible()
    follow(page.locator(".done").get_by_role("link", name="Next level: The duel"))
    choose(page, *PAXOS_SOLUTIONS[5])
    assert page.get_by_text("That was the last level").is_visible()
    look(page)
    assert page.locator(".path").evaluate("table => table.scrollWidth == table.clientWidth")


def middle_of(page: Any, column: str) -> float:
    box = page.locator(".path thead th", has_text=column).bounding_box()
    return box["x"] + box["width"] / 2


@pytest.mark.slow
def test_a_search_can_be_cancelled(raft: str, page: Any) -> None:
    """With all rules there is nothing to find, so the search would take a long time."""
    page.goto(f"{raft}/Raft?term=3")
    follow(page.get_by_role("button", name="Find the shortest way"))
    page.get_by_text("states so far").wait_for()
    follow(page.get_by_role("button", name="Cancel"))
    assert page.get_by_text("The search was cancelled.").is_visible()
    follow(page.get_by_role("link", name="Back to the state"))
    assert page.get_by_role("link", name="n1 starts an election in term 1").is_visible()
