"""The page of `ionian lab grade --html`, in a browser."""

import re
from pathlib import Path

import pytest

from ionian.cli.main import run
from tests.conformance.labs.lab_edits import MISTAKES
from tests.conformance.labs.lab_files import write
from tests.ionian.explorer.browser import look

pytestmark = [pytest.mark.slow, pytest.mark.inside]
BROKEN_NAMES = """() => {
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT), found = [];
  while (texts.nextNode()) {
    for (const name of texts.currentNode.data.matchAll(/\\w+/g)) {
      const range = new Range();
      range.setStart(texts.currentNode, name.index);
      range.setEnd(texts.currentNode, name.index + name[0].length);
      if (range.getClientRects().length > 1) found.push(name[0]);
    }
  }
  return found;
}"""


@pytest.mark.parametrize(
    ("lab", "mistake", "words", "picture"),
    [
        ("raft", "counts old votes", "in Node.on_vote_reply, set role", "lab"),
        ("paxos", "hides its vote", "in Acceptor.on_prepare, sent the message", ""),
    ],
)
def test_the_last_row_is_the_wrong_step(lab, mistake, words, picture, page, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    stage, rule, edits = MISTAKES[mistake]
    assert run(["lab", "grade", write(tmp_path, lab, edits).name, stage, "--html", "run.html"]) == 1
    page.goto((tmp_path / "run.html").as_uri())
    last = page.locator(".columns tbody tr").last.inner_text()
    assert "✗" in last
    assert words in last
    assert rule in page.locator("header").inner_text()
    assert "The spec has no such step" in page.locator("#state").inner_text()
    monkeypatch.chdir(Path(__file__).parents[3])  # the folder of the pictures may be relative
    look(page, picture, height=690)


def test_the_page_has_the_hint_and_the_students_fields(page, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    stage, _, edits = MISTAKES["adopts the last vote"]
    file = write(tmp_path, "paxos", edits | {"  # promises": "; print('</script><b>')"})
    assert run(["lab", "grade", file.name, stage, "--html", "run.html"]) == 1
    page.goto((tmp_path / "run.html").as_uri())
    assert "the vote in the highest ballot is" in page.locator("header").inner_text()
    own, of_the_spec = page.locator("#state").inner_text().split("The spec's state")
    assert "promised" in own.partition("Your nodes at the end")[2]
    assert "max_bal" in of_the_spec
    assert "prints: </script><b>" in page.locator(".events").text_content()
    look(page)
    page.set_viewport_size({"width": 375, "height": 720})
    assert (page.evaluate(BROKEN_NAMES), page.inner_text("body").count("`")) == ([], 0)
    assert page.locator(".run").evaluate("run => run.scrollWidth") == 375


def test_a_crash_has_a_row_and_a_stuck_run_no_last_event(page, tmp_path, monkeypatch):
    def graded(lab, mistake):
        stage, _, edits = MISTAKES[mistake]
        file = write(tmp_path, lab, edits)
        assert run(["lab", "grade", file.name, stage, "--html", f"{lab}.html"]) == 1
        page.goto((tmp_path / f"{lab}.html").as_uri())

    monkeypatch.chdir(tmp_path)
    graded("raft", "does not save its vote")
    *_, crash, restart = page.locator(".columns .what").all_inner_texts()
    assert (crash, restart.partition(" →")[0]) == ("event 3: n2 crashes", "n2 restarts")
    graded("paxos", "forgets votes")
    assert page.locator("header .values").count() == 0
    assert page.locator(".event").all_inner_texts() == ["from here on: no more faults"]


def test_each_event_has_a_row(page, tmp_path, monkeypatch):
    """The promise that the next ballot wrongly keeps arrives in no step of the spec."""
    monkeypatch.chdir(tmp_path)
    stage, _, edits = MISTAKES["keeps its promises"]
    file = write(tmp_path, "paxos", edits)
    assert run(["lab", "grade", file.name, stage, "--html", "run.html"]) == 1
    page.goto((tmp_path / "run.html").as_uri())
    last = int(re.findall(r"event (\d+):", page.text_content(".events"))[-1])
    shown = set(map(int, re.findall(r"event (\d+):", page.inner_text(".columns"))))
    assert shown | {last} == set(range(1, last + 1))
