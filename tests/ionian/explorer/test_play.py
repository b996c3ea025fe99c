"""The game and the search in a browser: a level is finished, a rule is broken, Figure 8
is found.
"""

from typing import Any

import pytest

from ionian.explorer.files import save_run
from ionian.spec.raft import Raft
from tests.ionian.explorer.browser import choose, follow, look, press, rows, saved, search, upload
from tests.ionian.explorer.solutions import GAMES, PAXOS_SOLUTIONS, SOLUTIONS, played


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
    page.evaluate("scrollTo(0, 0)")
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
    assert page.inner_text(".solution").startswith("It can be done in")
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
    assert "A search stops after 5 minutes" in page.inner_text("main")
    follow(page.get_by_role("button", name="Cancel"))
    assert page.inner_text("main h2") == "The search was cancelled"
    follow(page.get_by_role("link", name="Back to the state"))
    assert page.get_by_role("link", name="n1 starts an election in term 1").is_visible()


@pytest.mark.slow
def test_the_set_up_can_be_seen_but_not_replaced(raft: str, page: Any) -> None:
    page.goto(f"{raft}/Raft/play/2")
    choose(page, "client → n1 v1 (term 1)")
    whole = rows(page)
    follow(page.get_by_role("link", name=whole[0]))
    assert (
        page.locator(".level .note").inner_text().startswith("This is part of the level's set-up")
    )
    assert page.locator("a.step").count() == 0
    look(page)
    follow(page.get_by_role("link", name="Start", exact=True))
    assert rows(page) == whole
    follow(page.get_by_role("link", name="begin the level again"))
    assert rows(page) == whole[:-1]
    # Earlier releases made such links, whose run lacks the set-up.
    page.goto(f"{raft}/Raft/play/2?path=a0a1")
    assert "/play/" not in page.url
    assert len(rows(page)) == 2


@pytest.mark.slow
def test_a_saved_page_blames_the_same_step_as_the_game(raft: str, page: Any, tmp_path) -> None:
    _, address = played(Raft, 10, tuple(SOLUTIONS[9]))
    page.goto(f"{raft}/Raft/play/10?{address.query()}")
    blamed = page.locator(".causes li").last.inner_text()
    assert blamed.startswith("Step 27: n2 WINS the election of term 4")
    file = saved(page, "a page").rename(tmp_path / "run.html")
    follow(page.locator("a.step", has_text="n2 restarts"))
    assert page.locator(".level.done").is_visible()
    page.goto(file.as_uri())
    assert page.inner_text("h1") == "VIOLATED leader_completeness, after 27 steps"
    assert page.locator(".causes li").last.inner_text() == blamed
    assert page.locator(".row").count() == 34


@pytest.mark.slow
def test_each_cell_of_a_row_takes_a_click(raft: str, page: Any, tmp_path) -> None:
    def click(step: int, column: int) -> str:
        cell = page.locator(".columns tbody tr").nth(step).locator("th, td").nth(column)
        cell.click(position={"x": 8, "y": 4} if column else None)
        chosen = page.locator(".columns tbody tr").nth(step).locator("[aria-current]")
        return chosen.inner_text()

    page.goto(f"{raft}/Raft/play/2")
    file = saved(page, "a page").rename(tmp_path / "run.html")
    for address in (page.url, file.as_uri()):
        page.goto(address)
        assert [click(step, step - 1) for step in range(1, 5)] == SOLUTIONS[0]
    page.expects_refusals = True
    upload(page, raft, file)
    assert "open it directly in your browser" in page.get_by_role("alert").inner_text()
    look(page)


def test_a_saved_page_names_a_property_that_holds_again_at_the_end() -> None:
    task, address = played(Raft, 8, (*SOLUTIONS[7], "n2 restarts"))
    text = save_run(GAMES[Raft].behaviours, address, "html", task.level)
    assert f'"blamed":{address.length - 1}' in text
    assert '"name":"leader_completeness"' in text


@pytest.mark.slow
@pytest.mark.parametrize("width", [1280, 375])
def test_the_keys_and_buttons_of_a_saved_page_keep_working(page: Any, tmp_path, width) -> None:
    task, address = played(Raft, 10, tuple(SOLUTIONS[9]))
    file = tmp_path / "run.html"
    file.write_text(save_run(GAMES[Raft].behaviours, address, "html", task.level), encoding="utf-8")
    page.set_viewport_size({"width": width, "height": 720})
    page.goto(file.as_uri())
    button = page.get_by_role("button", name="Next step")
    place = button.bounding_box()
    for _ in range(25):
        page.mouse.click(place["x"] + 5, place["y"] + 5)
    assert button.bounding_box() == place
    page.locator("#state p").first.click()
    page.keyboard.press("j")
    assert page.inner_text(".bar h2") == "State after step 26 of 33"
