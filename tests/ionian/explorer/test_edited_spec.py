"""All parts of a page come from one text of the spec, and a link keeps its steps or says why."""

import html
import re
from urllib.parse import parse_qsl

import pytest

from ionian.explorer.address import Address, read_address
from ionian.explorer.behaviours import Behaviours
from ionian.explorer.notices import notices
from ionian.explorer.sources import Sources
from ionian.spec.raft import Raft
from tests.ionian.explorer.browser import choose, fetched, follow, look, rows
from tests.ionian.explorer.test_stored_runs import TWO_TABLES

MUTEX = '''
from ionian import *

from rule import is_free


class Node(Sort):
    """A node."""


class Mutex(Protocol):
    """A lock."""

    default_scope = Scope(node=2)
    inside: Set[Node]

    def init(self) -> None:
        self.inside = Set()

    @action("{n} enters")
    def enter(self, n: Node) -> None:
        require(n not in self.inside)
        require(is_free(len(self.inside)))
        self.inside |= {n}

    @action("{n} leaves")
    def leave(self, n: Node) -> None:
        require(n in self.inside)
        self.inside -= {n}

    @invariant
    def mutex(self) -> bool:
        return len(self.inside) <= 1
'''
RULE = "def is_free(inside: int) -> bool:\n    return inside <= {}\n"
FIRST_ACTION = '    @action("{n} enters")\n'
WAIT = "    @action\n    def wait(self, n: Node) -> None:\n        require(n in self.inside)\n\n"


@pytest.mark.slow
def test_a_reload_shows_the_edited_spec_everywhere(explore, page, tmp_path):
    spec = tmp_path / "mutex.py"
    rule = tmp_path / "rule.py"
    spec.write_text(MUTEX, encoding="utf-8")
    rule.write_text(RULE.format(1), encoding="utf-8")
    history = tmp_path / "history.edn"
    history.write_text(TWO_TABLES, encoding="utf-8")
    opened = explore("explore", str(spec), "--open", str(history), "--key", "table")
    assert "<h2>LINEARIZABLE" in fetched(opened)[1]
    server = opened.partition("/file/")[0]
    page.goto(server)
    choose(page, "n1 enters", "n2 enters")
    assert page.get_by_role("heading", name="Broken: mutex").is_visible()
    link = page.url

    # The fix is in an imported file. The other edit moves all lines, and all actions.
    rule.write_text(RULE.format(0), encoding="utf-8")
    edited = "# One.\n# Two.\n" + MUTEX.replace(FIRST_ACTION, WAIT + FIRST_ACTION)
    spec.write_text(edited, encoding="utf-8")
    page.reload()
    assert rows(page) == ["n1 enters"]
    notice = page.get_by_role("alert").inner_text()
    assert notice.startswith("Step 2, “enter(n=n2)”, does not fit the present version of Mutex.")
    line = edited.splitlines().index("        require(is_free(len(self.inside)))") + 1
    assert "is_free(len(inside))" in notice
    assert f"mutex.py:{line}" in notice
    assert page.get_by_role("heading", name="Broken").count() == 0
    look(page)
    follow(page.get_by_role("link", name="Graph"))
    assert page.get_by_role("heading", name="All 3 states").is_visible()
    page.go_back()
    follow(page.get_by_role("button", name="Find the shortest way"))
    page.get_by_text("The checker has covered all 3 states").wait_for()
    search = page.url
    assert "<h2>LINEARIZABLE" in fetched(opened)[1]

    page.expects_refusals = True
    spec.write_text(edited.replace("self.inside -= {n}", "self.inside -= {n"), encoding="utf-8")
    page.goto(link)
    line = edited.splitlines().index("        self.inside -= {n}") + 1
    assert re.search(rf"mutex.py:{line}:\d+: Python syntax error", page.inner_text("main"))
    assert page.inner_text("pre") == "self.inside -= {n"
    look(page)

    spec.write_text(edited, encoding="utf-8")
    rule.write_text(RULE.format(1), encoding="utf-8")
    page.reload()
    assert rows(page) == ["n1 enters", "n2 enters"]
    assert page.get_by_role("heading", name="Broken: mutex").is_visible()
    assert "This search is gone" in fetched(search)[1]
    assert "only by their positions" in html.unescape(fetched(f"{server}/Mutex?path=b0")[1])


@pytest.mark.slow
def test_back_and_the_graph_show_the_edited_spec(explore, page, tmp_path):
    spec = tmp_path / "mutex.py"

    def allow(inside):
        text = MUTEX.replace("from rule import is_free", RULE.format(inside))
        spec.write_text(text, encoding="utf-8")

    allow(0)
    page.goto(explore("explore", str(spec)))
    follow(page.get_by_role("button", name="Find the shortest way"))
    page.get_by_text("No safety property can break from here").wait_for()
    follow(page.get_by_role("link", name="Back to the state"))
    allow(10)
    page.reload()
    page.go_back()
    assert page.inner_text("main h2") == "This search is gone"

    follow(page.get_by_role("link", name="Graph"))
    follow(page.locator(".box").last)
    assert page.get_by_role("heading", name="All 4 states").is_visible()
    allow(0)
    # Playwright turns off the cache that keeps a page alive, so this is what it would send.
    with page.expect_navigation():
        page.evaluate("dispatchEvent(new PageTransitionEvent('pageshow', {persisted: true}))")
    assert page.get_by_role("heading", name="All 3 states").is_visible()
    assert page.get_by_role("alert").inner_text().startswith("The link names state 3, but")
    look(page)


def test_an_edit_of_a_shipped_spec_is_noticed(monkeypatch, tmp_path):
    file = tmp_path / "raft.py"
    file.write_text("# as shipped", encoding="utf-8")
    monkeypatch.setattr("ionian.spec.raft.__file__", str(file))
    monkeypatch.setattr("ionian.explorer.sources.executed_texts", dict)
    sources = Sources()
    assert sources.are_current()
    file.write_text("# as changed", encoding="utf-8")
    assert not sources.are_current()


def test_a_step_that_no_longer_exists_is_not_replaced_by_another(load_spec):
    text = MUTEX.replace("from rule import is_free", RULE.format(1))
    old = Behaviours(load_spec(text).Mutex())
    link = old.fitted(read_address(old.usual, {"path": "a0b0a1"}, []))
    new = Behaviours(load_spec(text.replace("def leave", "def give_up")).Mutex())
    address = new.fitted(link)
    assert [str(step) for step, _ in new.trace(address).steps] == ["enter(n=n1)"]
    (notice,) = notices(new, link, address)
    assert notice.text.startswith("Step 2 of this link does not fit the present version of Mutex.")
    again = read_address(old.usual, dict(parse_qsl(address.query())), [])
    assert old.fitted(again).path == link.path


def test_a_link_without_tags_needs_no_warning_for_an_unedited_spec():
    behaviours = Behaviours(Raft())
    link = read_address(Raft(), {"path": "a0b1"}, [])
    assert list(notices(behaviours, link, behaviours.fitted(link))) == []
    assert behaviours.fitted(Address.of(Raft())) == Address.of(Raft())
