"""The run and its settings survive saving, searching, changes, other tabs and other readers."""

import json
import time
from unittest.mock import Mock

import pytest

from ionian.explorer import searches
from ionian.explorer.address import Address, read_address
from ionian.explorer.behaviours import Behaviours
from ionian.explorer.search import (
    MAX_SECONDS,
    Ended,
    Ending,
    Search,
    _Checker,
    _to_a_violation,
    missing_sizes,
)
from ionian.spec.language import Scope
from ionian.spec.quorums import weighted
from ionian.spec.raft import Raft
from tests.ionian.explorer.browser import choose, fetched, follow, look, rows, saved, search

pytestmark = pytest.mark.slow
ELECTION = "path=a0b1c0d0"


def test_a_found_run_is_saved_whole_and_outlasts_a_change_of_rules(raft, page):
    page.goto(f"{raft}/Raft?node=2&term=1&index=1")  # a larger search would compile the checker
    follow(page.get_by_role("button", name="Remove: vote once per term"))
    removed = page.locator(".rules .removed a")
    assert removed.evaluate("link => getComputedStyle(link).textDecorationLine") == "line-through"
    search(page, "Find the shortest way")
    found = rows(page)
    assert len(found) == 8
    itf = json.loads(saved(page, "a file (ITF)").read_text("utf-8"))
    assert (len(itf["states"]), itf["#meta"]["ionian"]["property"]) == (9, "election_safety")
    assert saved(page, "a page").read_text("utf-8").count('class="row"') == 9

    page.get_by_label("values").fill("2")
    follow(page.get_by_role("button", name="Apply"))
    assert rows(page) == found
    follow(page.get_by_role("button", name="Restore: vote once per term"))
    kept = len(rows(page))
    assert rows(page) == found[:kept]
    assert f"Step {kept + 1}, “{found[kept]}”, is not possible" in page.inner_text(".notice")
    look(page)
    follow(page.get_by_role("link", name="End", exact=True))
    follow(page.get_by_role("button", name="Remove: vote once per term"))
    assert (rows(page), page.locator(".notice").count()) == (found, 0)


def test_each_tab_returns_to_its_run(raft, page):
    def visit(*tabs):
        for tab in tabs:
            follow(page.locator(".tabs").get_by_role("link", name=tab))

    page.goto(f"{raft}/Raft/play/3")
    choose(page, "n2 starts an election in term 1")
    level = page.url
    page.goto(f"{raft}/Raft?node=2&term=1&without=vote-once-per-term")
    choose(page, "n1 starts an election in term 1")
    state = page.url
    for tabs in (["Lemmas"], ["Rules", "Graph"], ["Open a file", "Play"]):
        visit(*tabs, "Explore")
        assert page.url == state
    visit("Rules", "Play")
    assert page.url == level


def test_two_visitors_get_their_own_searches(raft, page):
    other = page.context.new_page()
    for window, level in ((page, 5), (other, 7)):
        window.goto(f"{raft}/Raft/play/{level}")
        follow(window.get_by_role("button", name="Remove this rule"))
    for window in (page, other):
        follow(window.get_by_role("button", name="Show me how"))
    for window, last in ((page, "WINS the election of term 1"), (other, "COMMITS entry 1")):
        window.get_by_role("link", name="End", exact=True).wait_for(timeout=0)
        window.wait_for_load_state()
        follow(window.get_by_role("link", name="End", exact=True))
        assert last in rows(window)[-1]
        assert window.locator(".level.done").is_visible()


def ended(protocol, path="", limit=MAX_SECONDS):
    found = Search(protocol, read_address(protocol, {"path": path}, protocol.without), limit=limit)
    try:
        while found.ended is None:
            found.update()
            found._child.process.join(0.05)
        return found.ended
    finally:
        found.cancel()


def test_the_search_has_the_users_sizes_and_quorums():
    four = Raft(Scope(node=4, term=1, index=1, value=1), without=("leader needs a majority",))
    assert ended(four).found.sizes == Address.of(four).sizes
    # With majorities, both nodes would need the vote of the other, which takes 8 steps.
    scope = Scope(node=2, term=1, index=1, value=1)
    heavy = Raft(scope, without=("vote once per term",), quorums={"node": weighted([1, 3])})
    assert len(ended(heavy).found.path) == 6


def test_a_search_ends_at_its_time_limit_and_rules_nothing_out():
    found = ended(Raft(), "a0b1c0d0", limit=0.3)
    assert found.ending is Ending.UNDECIDED
    assert "has reached its time limit. It has ruled nothing out." in found.message


def test_a_search_ends_at_its_share_of_the_memory(monkeypatch):
    monkeypatch.setattr("ionian.explorer.search.usable_memory", lambda: 4 << 20)
    checker = _Checker(Mock(), time.monotonic() + MAX_SECONDS)
    found = _to_a_violation(Behaviours(Raft()), Address.of(Raft()), checker)
    assert found.ending is Ending.UNDECIDED
    assert "memory" in found.message


def test_a_scope_that_is_too_small_for_the_rule_is_not_replaced(raft, page):
    page.goto(f"{raft}/Raft?node=1&term=1&index=1&without=vote-once-per-term")
    follow(page.get_by_role("button", name="Find the shortest way"))
    page.get_by_role("heading", name="No counterexample was found").wait_for()
    look(page)
    follow(page.get_by_role("link", name="Use node 3"))
    assert page.get_by_label("nodes").input_value() == "3"
    assert missing_sizes(Raft(without=("commit only entries",))) == {"term": 4}


class FakeSearch:
    def __init__(self):
        self.has_begun = False
        self.ended = None

    def update(self):
        self.has_begun = True

    def cancel(self, cause=""):
        self.ended = self.ended or Ended(Ending.CANCELLED, cause)


def test_further_searches_wait_for_those_that_are_still_watched(monkeypatch):
    queue = searches.Searches()
    fakes = [FakeSearch() for _ in range(5)]
    names = [queue.add(each) for each in fakes]
    assert queue.get(names[4]) is fakes[4]
    assert [each.has_begun for each in fakes] == [True, True, True, False, False]
    fakes[0].cancel()
    queue.get(names[4])
    assert [each.has_begun for each in fakes[3:]] == [True, False]
    queue._seen[names[2]] -= 60
    queue.get(names[4])
    assert [each.ended is None for each in fakes] == [False, True, False, True, True]
    assert fakes[4].has_begun


UNDEFINED = '''
from ionian import *

class Slot(Position): pass
class Item(Sort): pass

class Queue(Protocol):
    """A queue that is read beyond its end, and has no invariant."""

    default_scope = Scope(slot=2, item=1)
    items: Seq[Slot, Item]
    last: Option[Item]

    def init(self) -> None:
        self.items = Seq.empty(Slot)
        self.last = None

    @action("{x} arrives")
    def put(self, x: Item) -> None:
        self.items = self.items.append(x)

    @action
    def read(self) -> None:
        require(self.items.last == 1)
        self.last = self.items[self.items.last + 1]
'''


def test_an_error_of_the_spec_comes_with_its_steps_and_is_no_verdict(explore, page, tmp_path):
    (tmp_path / "fifo.py").write_text(UNDEFINED, encoding="utf-8")
    page.expects_refusals = True
    page.goto(explore("explore", str(tmp_path / "fifo.py")))
    assert page.get_by_text("What must always hold").count() == 0
    follow(page.locator("a.step"))
    assert "read() is undefined" in page.inner_text("main")
    assert page.locator(".way li").all_inner_texts() == ["i1 arrives"]
    look(page)
    follow(page.get_by_role("link", name="first state"))
    follow(page.get_by_role("button", name="Find the shortest way"))
    page.get_by_role("heading", name="The search has failed").wait_for()
    assert "is undefined" in page.inner_text("main")


def test_a_double_click_takes_one_step(raft, page):
    page.goto(f"{raft}/Raft/play/3")
    box = page.locator("#n1 .step").first.bounding_box()
    page.mouse.move(box["x"] + 20, box["y"] + 10)
    with page.expect_navigation():
        page.mouse.down()
        page.mouse.up()
    requests = []
    page.on("request", lambda request: requests.append(request.url))
    page.locator("#n1 .step").first.dispatch_event("click", {"detail": 2})
    choose(page, "n2 starts an election in term 1")
    pages = [url for url in requests if "/outlook?" not in url]
    assert (len(rows(page)), len(pages)) == (2, 1)


def test_columns_add_up_and_a_mistyped_one_is_not_saved(raft, page):
    page.goto(f"{raft}/Raft?{ELECTION}")
    for text in ("current_term[n1]", "voted_for[n2]", "role[n1] == leader"):
        page.get_by_label("Expression").fill(text)
        follow(page.get_by_role("button", name="Add column"))
    assert page.locator("th.answer").all_inner_texts() == ["current_term[n1]", "voted_for[n2]"]
    assert page.get_by_role("alert").inner_text().endswith("did you mean `Role.LEADER`?")
    assert page.locator(".path .cell span").last.is_visible()
    look(page)
    assert page.locator(".path").evaluate("table => table.scrollWidth == table.clientWidth")
    assert saved(page, "a page").read_text("utf-8").count('scope="col" class="answer"') == 2
    follow(page.get_by_role("link", name="Hide column 1"))
    assert page.locator("th.answer").all_inner_texts() == ["voted_for[n2]"]
    status, text = fetched(f"{raft}/Raft/run.html?{ELECTION}&show=nothing")
    assert (status, "n1 WINS the election" in text) == (400, True)
