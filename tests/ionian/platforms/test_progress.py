"""What a run says while it is busy, and that a short one says nothing."""

import io
import time

import pytest
from rich.console import Console
from rich.text import Text

from ionian.platforms import progress
from ionian.platforms.progress import doing, live, live_line


def shows(out: Console, text: str) -> bool:
    """Whether the console comes to show a string, within a time that is enough on any machine."""
    assert isinstance(out.file, io.StringIO)
    ends = time.monotonic() + 60
    while text not in out.file.getvalue():
        if time.monotonic() > ends:
            return False
        time.sleep(0.01)
    return True


@pytest.fixture(params=[True, False], ids=["terminal", "file"])
def out(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> Console:
    """A console that is due at once."""
    monkeypatch.setattr(progress, "started", 0.0)
    monkeypatch.setattr(progress, "BRIEF", 0.01)
    monkeypatch.setattr(progress, "BETWEEN", 0.01)
    return Console(file=io.StringIO(), force_terminal=request.param, width=80)


def test_a_task_is_named_until_there_are_figures(out: Console) -> None:
    with live(out, lambda count: Text(f"{count} states"), "starting") as show:
        assert shows(out, "starting; 0 s so far")
        show(7)
        assert shows(out, "7 states")
        with doing("compiling Raft"):
            assert shows(out, "compiling Raft; 0 s so far")


def test_the_latest_figures_come_back_after_a_task(out: Console) -> None:
    with live_line(out, "exploring") as show:
        show("7 states")
        with doing("drawing"):
            pass
        assert shows(out, "7 states; 0 s so far")


def test_figures_of_several_lines_are_one_line_in_a_file(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(progress, "BETWEEN", 0.01)
    out = Console(file=io.StringIO(), width=20)
    with live(out, lambda _: Text("depth 5, 1,234 states\nmemory 7 MB")) as show:
        show(None)
        assert shows(out, "depth 5, 1,234 states  memory 7 MB\n")


@pytest.mark.parametrize("terminal", [True, False])
def test_a_short_run_says_nothing(terminal: bool, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(progress, "started", time.monotonic() + 60)
    out = Console(file=io.StringIO(), force_terminal=terminal)
    with live_line(out, "starting") as show:
        show("7 states")
        time.sleep(2 * progress.BRIEF)
    assert isinstance(out.file, io.StringIO)
    assert out.file.getvalue() == ""


def test_a_known_verdict_is_printed_once_while_the_work_continues(
    out: Console, monkeypatch
) -> None:
    monkeypatch.setattr(progress, "BLINK", 0.0)
    with live_line(out, "exploring") as show:
        progress.verdict_is_known("not_linearizable", "[red]file")
        assert shows(out, "NOT LINEARIZABLE  [red]file; the report follows")
        show("still locating")
        assert shows(out, "still locating")
    assert out.file.getvalue().count("the report follows") == 1


@pytest.mark.parametrize(("blink", "with_verdict"), [(3600.0, True), (0.0, False)])
def test_a_verdict_waits_for_a_quick_report(out: Console, monkeypatch, blink, with_verdict) -> None:
    monkeypatch.setattr(progress, "BLINK", blink)
    with live(out, Text, with_verdict=with_verdict) as show:
        progress.verdict_is_known("violated", "safe")
        for text in ("explaining", "drawing"):
            show(text)
            assert shows(out, text)
    assert "VIOLATED" not in out.file.getvalue()
