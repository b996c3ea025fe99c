"""A run after which the cluster cannot recover is a verdict like any other."""

import json
import random
import time
from dataclasses import replace
from unittest.mock import Mock

import pytest

from ionian.explorer import search
from ionian.explorer.address import Address
from ionian.explorer.behaviours import Behaviours
from ionian.explorer.files import open_file, save_run
from ionian.explorer.game.play import take_captions
from ionian.explorer.view import view
from ionian.model_check.recovery.result import STUCK
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.model_check.shared.running import itf
from ionian.spec.language import Scope
from tests.ionian.explorer.browser import choose, follow, look, rows, saved, upload
from tests.ionian.explorer.solutions import asks, election, proposes
from tests.model_check.recovery.edits import NoHeartbeats, PromisesOnce
from tests.model_check.recovery.primary import Primary
from tests.seeds import shifted

pytestmark = pytest.mark.slow

NEVER_FALLS = """
from ionian import action, require
from ionian.spec.raft import AppendReply, Node, Raft


class NeverFalls(Raft, variant=True):
    @action("{m.follower} answers {n}")
    def handle_append_reply(self, n: Node, m: AppendReply) -> None:
        require(m in self.append_replies)
        before = self.next_index[n, m.follower]
        super().handle_append_reply(n, m)
        if 0 < self.next_index[n, m.follower] < before:
            self.next_index[n, m.follower] = before
"""
TO_THE_FAULTS = (
    "n2 starts an election in term 1",
    *election("n2", "n1", 1),
    "client → n2 v1 (term 1)",
    "n2 restarts",
    "n2 starts an election in term 2",
    *election("n2", "n1", 2),
    "n2 sends AppendEntries: no entries",
)
"""n2 then believes that the others have its first entry."""


def stuck_after(protocol, *captions):
    behaviours = Behaviours(protocol)
    address = take_captions(behaviours, Address.of(protocol), captions)
    return behaviours, replace(address, stuck_after=address.length)


@pytest.fixture
def files(tmp_path):
    """A Raft whose `next_index` never falls, and its stuck run as `ionian check` writes it."""
    spec = tmp_path / "never_falls.py"
    spec.write_text(NEVER_FALLS, encoding="utf-8")
    behaviours, address = stuck_after(find_protocol(str(spec))(), *TO_THE_FAULTS)
    run = tmp_path / "stuck.itf.json"
    run.write_text(itf.write(replace(behaviours.trace(address), violates=STUCK)), encoding="utf-8")
    return spec, run


def assert_says_why(text):
    for words in (
        "n1 and n2 can never recover",
        "all messages so far are lost; n1 and n2 stay up, n3 stays down",
        "To recover means that, after one “client request”, all live nodes have committed",
        "“advance commit” can never happen again",
        "It is false that {n2} are a quorum.",
        "spec/raft.py:",
    ):
        assert words in text


def named_property(text):
    return json.loads(text)["#meta"]["ionian"].get("property", "")


def offered(page):
    return page.locator("a.step b").all_text_contents()


def test_the_verdict_survives_a_step_a_restart_and_saving(explore, page, files, tmp_path):
    spec, run = files
    page.goto(explore("explore", str(spec), "--open", str(run)))
    assert_says_why(page.inner_text(".stuck"))
    assert page.locator(".down h2").inner_text().split()[:2] == ["n3", "down"]
    assert offered(page) == ["client → n2 v1 (term 2)", "n2 sends AppendEntries: no entries"]
    assert page.get_by_role("button", name="Find the shortest way").count() == 0
    look(page)

    # The run has sent this message before, but that one is lost.
    choose(page, "n2 sends AppendEntries: no entries")
    choose(page, "n2 → n1 AppendEntries, term 2: no entries")
    assert "from step 11" not in page.inner_text(".path")
    assert_says_why(page.inner_text(".stuck"))
    follow(page.get_by_role("link", name="Start", exact=True))
    assert page.inner_text(".stuck h2").startswith("This run gets stuck after 11 steps")
    assert page.locator(".down").count() == 0
    choose(page, TO_THE_FAULTS[0])
    follow(page.get_by_role("link", name="End", exact=True))

    other_server = explore("explore", str(spec)).partition("/NeverFalls")[0].rstrip("/")
    page.goto(f"{other_server}/NeverFalls?{page.url.partition('?')[2]}")
    assert_says_why(page.inner_text(".stuck"))
    as_page = saved(page, "a page").rename(tmp_path / "run.html")
    as_file = saved(page, "a file (ITF)")
    assert named_property(as_file.read_text(encoding="utf-8")) == STUCK
    follow(page.get_by_role("link", name="Continue without the faults"))
    assert page.locator(".stuck, .down").count() == 0
    assert "n2 → n3 RequestVote, term 2" in offered(page)
    upload(page, other_server, as_file)
    assert_says_why(page.inner_text(".stuck"))
    assert len(rows(page)) == 13

    link = page.url
    page.goto(as_page.as_uri())
    assert page.inner_text("h1") == "VIOLATED recovery, after 13 steps"
    assert_says_why(page.inner_text("header"))
    assert page.evaluate("scrollY") == 0
    look(page)

    spec.write_text(NEVER_FALLS.replace("] = before", "] = 1"), encoding="utf-8")
    page.goto(link)
    notice = "This run was stuck after step 13. But now the cluster can recover from there."
    assert page.get_by_role("alert").inner_text() == notice
    assert page.locator(".stuck, .down").count() == 0


@pytest.mark.parametrize("sends_once", [0, 1])
def test_a_run_that_was_played_by_hand_is_saved_with_its_verdict(sends_once):
    protocol = Primary(Primary.default_scope.replace(node=2, sends_once=sends_once))
    behaviours, address = stuck_after(protocol, "write(n=n1)", "send(n=n1)")
    text = save_run(behaviours, address.without_faults(), "itf.json")
    assert named_property(text) == (STUCK if sends_once else "")
    assert open_file(behaviours, "run", text.encode()).stuck_after == (2 if sends_once else None)


@pytest.mark.parametrize(
    ("protocol", "captions", "assumed"),
    [
        (NoHeartbeats(), (), "From the initial state on, n1 and n2 stay up"),
        (
            PromisesOnce(Scope(acceptor=3, ballot=2, value=2)),
            (*asks(0, "a1", "a2"), *proposes(0, "v1", "a1")),
            "After step 5, all messages so far are lost; a1 and a2 stay up",
        ),
    ],
    ids=["timers", "remembered messages"],
)
def test_no_offered_step_ignores_the_faults(protocol, captions, assumed):
    behaviours, start = stuck_after(protocol, *captions)
    assert assumed in view(behaviours, start)["stuck"].assumed
    chance = random.Random(shifted(0))
    taken = set()
    for _ in range(4):
        address = start
        while (contents := view(behaviours, address))["possible"]:
            (down,) = contents["down"]
            for each in contents["possible"]:
                assert down not in each.caption
                assert "restarts" not in each.caption
                assert "votes for v1 in ballot 0" not in each.caption
            step = chance.choice(contents["possible"])
            taken.add(step.step.action)
            address = address.take(step.move)
        assert contents["has_faults"]
        assert not any(w.holds for w in contents["witnesses"] if w.name == "a value is chosen")
    assert len(taken) > 1
    assert named_property(save_run(behaviours, address, "itf.json")) == STUCK


def test_a_search_of_a_safe_raft_ends(explore, page, files):
    """A search that lists each state has no answer after 20 million."""
    page.goto(explore("explore", str(files[0])))
    choose(page, *TO_THE_FAULTS[:4])
    follow(page.get_by_role("button", name="Find the shortest way"))
    page.locator("main h2", has_not_text="The checker looks").wait_for()
    assert "No safety property can break from here" in page.inner_text("main")
    assert "It has not looked for deadlocks" in page.inner_text("main")


def test_a_run_that_boxes_find_is_searched_again_for_the_shortest():
    shortest = Mock(stopped="")
    interrupted = Mock(stopped="interrupted")
    results = Mock(side_effect=[interrupted, interrupted, Mock(stopped="", hidden=""), shortest])
    checker = search._Checker(Mock(), time.monotonic() + search.MAX_SECONDS)
    assert checker.run(results, may_hold=True) is shortest
    assert ["boxes" in call.kwargs for call in results.mock_calls] == [False, False, True, False]
