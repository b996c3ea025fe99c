"""The explorer in a browser: steps, back, links, keys; and what the server refuses."""

import random
import re
import urllib.error
from contextlib import suppress
from pathlib import Path
from typing import Any

import pytest

from tests.ionian.explorer.browser import choose, fetched, follow, look, press


def test_only_its_own_name_is_answered(raft: str) -> None:
    url = f"{raft}/"
    own = url.removeprefix("http://").rstrip("/")
    assert fetched(url)[0] == 200
    assert fetched(url, Host=own.replace("127.0.0.1", "localhost"))[0] == 200
    assert fetched(url, Origin=f"http://{own}")[0] == 200
    for headers in (
        {"Host": "evil.example"},
        {"Host": "10.0.0.1"},
        {"Host": "["},
        {"Origin": "http://evil.example"},
        {"Origin": "null"},
    ):
        assert fetched(url, **headers) == (
            403,
            "This server answers only pages of its own address.\n",
        )


@pytest.mark.slow
def test_the_manuals_commands_serve_a_page(explore) -> None:
    manual = Path("docs/how-to/explore-in-the-browser.md").read_text(encoding="utf-8")
    commands = re.findall(r"^\.venv/bin/ionian (.*)$", manual, flags=re.MULTILINE)
    assert len(commands) == 4
    for command in commands:
        status, text = fetched(explore(*command.split()))
        assert status == 200
        assert ("stale-commit" in text) == ("--open" in command)


def test_a_wrong_address_says_what_is_wrong(raft: str) -> None:
    url = f"{raft}/"
    assert fetched(f"{url}Raft?node=99")[0] == 400
    assert "`node` must be a whole number from 1 to 12" in fetched(f"{url}Raft?node=99")[1]
    assert fetched(f"{url}Raft?without=no-such-rule")[0] == 400
    status, text = fetched(f"{url}Paxos")
    assert status == 404
    assert "ionian explore SPEC" in text
    assert fetched(f"{url}../server.py")[0] == 404
    assert "open the same file" in fetched(f"{url}file/0")[1]
    assert "does not return to the state" in fetched(f"{url}Raft?path=a0&loop=0")[1]
    assert "the limit is 2,000" in fetched(f"{url}Raft?path={'a0' * 5_000}")[1]
    # The server may hang up before it has read the rest.
    with suppress(ConnectionError, urllib.error.URLError):
        assert fetched(f"{url}Raft?path={'a0' * 50_000}")[0] in (400, 431)


def test_a_leader_is_elected_by_choosing_steps(raft: str, page: Any) -> None:
    page.goto(raft)
    choose(page, "n1 starts an election in term 1", "n1 → n2 RequestVote, term 1")
    assert page.locator(".changed dt").all_inner_texts() == ["current term", "voted for"]
    choose(page, "n2 → n1 vote granted, term 1", "n1 WINS the election of term 1")
    badge, won = page.get_by_role("region", name="n1").locator(".badge"), page.url
    assert badge.inner_text() == "leader"
    follow(page.get_by_role("link", name="← Back"))
    assert badge.inner_text() == "candidate"
    press(page, "ArrowRight")
    assert badge.inner_text() == "leader"
    follow(page.get_by_role("link", name="n1 → n2 RequestVote, term 1"))
    assert page.get_by_role("status").inner_text().startswith("Step 2 of 4")
    page.go_back()
    page.locator(".badge", has_text="leader").wait_for()
    assert page.url == won


SAME_AS_LOADED = """async () => {
    const text = await (await fetch(location.href)).text();
    const loaded = new DOMParser().parseFromString(text, "text/html");
    return loaded.querySelector("main").isEqualNode(document.querySelector("main"));
}"""


@pytest.mark.slow
def test_a_page_changed_in_place_equals_the_page_of_its_link(raft: str, page: Any) -> None:
    page.goto(f"{raft}/Raft?without=vote-once-per-term")
    chance = random.Random(1)
    for number in range(16):
        page.evaluate("document.querySelector('.truths details').open = true")
        page.locator("[type=number][name=node]").fill("7")
        links = page.locator("a.row" if number % 5 == 4 else "a.step").all()
        with page.expect_navigation():
            chance.choice(links[:-1] or links).dispatch_event("click")
        assert page.evaluate(SAME_AS_LOADED), page.url
        assert page.locator("[type=number][name=node]").input_value() == "3"
        assert page.locator("main :focus").count() == 0


def test_the_reasons_for_impossible_steps_use_the_whole_width(raft: str, page: Any) -> None:
    page.goto(f"{raft}/Raft?path=a0a1")
    page.get_by_text("n1: 5 steps not possible: why?").click()
    reasons = page.locator(".refused[open]").bounding_box()
    assert reasons["width"] == page.locator(".cluster").bounding_box()["width"]
    look(page)


def test_the_sizes_say_what_they_count(raft: str, page: Any) -> None:
    page.goto(raft)
    labels = [label.strip() for label in page.locator(".fields label").all_inner_texts()]
    assert labels == ["log entries", "nodes", "terms", "values"]


def test_steps_are_taken_with_the_keyboard_alone(raft: str, page: Any) -> None:
    page.goto(raft)
    page.locator("#n2 .step").first.focus()
    press(page, "Enter")
    assert page.get_by_role("status").inner_text().endswith("n2 starts an election in term 1")
    assert page.evaluate("document.activeElement.closest('section').id") == "n2"


@pytest.mark.parametrize(
    "page", [{"java_script_enabled": False}], indirect=True, ids=["without scripts"]
)
def test_a_link_is_a_state(raft: str, page: Any) -> None:
    page.goto(f"{raft}/Raft?path=a0b1c0d0")
    assert page.locator(".badge").all_inner_texts() == ["leader", "follower", "follower"]
    follow(page.get_by_role("button", name="Remove: vote once per term"))
    assert page.locator(".badge").all_inner_texts() == ["leader", "follower", "follower"]
    assert "Removed: vote once per term" in fetched(page.url)[1]
    page.get_by_label("nodes").fill("5")
    follow(page.get_by_role("button", name="Apply"))
    # Two votes are no majority of five, so the election is not won there.
    assert page.locator(".badge").all_inner_texts() == ["candidate", *["follower"] * 4]
    assert (
        "Step 4, “n1 WINS the election of term 1”, is not" in page.get_by_role("alert").inner_text()
    )


@pytest.mark.slow
@pytest.mark.parametrize("page", [{"color_scheme": "dark"}], indirect=True, ids=["dark"])
def test_nothing_is_wider_than_the_window(raft: str, page: Any) -> None:
    page.goto(f"{raft}/Raft?node=5&path=a0b1")
    page.evaluate("document.querySelectorAll('details').forEach((found) => found.open = true)")
    look(page)


@pytest.mark.slow
def test_quick_presses_all_count_and_leave_the_reasons_open(raft: str, page: Any) -> None:
    page.goto(f"{raft}/Raft?path=a0b1c0d0&at=1")
    page.locator(".refused summary", has_text="n3: ").click()
    page.evaluate(
        """() => {
            for (let i = 0; i < 3; i++)
                document.body.dispatchEvent(
                    new KeyboardEvent("keydown", { key: "ArrowRight", bubbles: true }));
        }"""
    )
    page.get_by_role("status").get_by_text("Step 4").wait_for()
    assert page.locator(".refused[open] summary").inner_text().startswith("n3: ")
