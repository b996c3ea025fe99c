"""A check has one progress line, and prints each warning and caveat once, on a line of its own."""

import io
import sys

import pytest

from ionian.checks import scope_search as command
from ionian.cli.main import run
from ionian.cli.model_checking import check_progress
from ionian.model_check.explore.common.contract import Progress
from ionian.platforms import progress
from ionian.report.model_checking import search_progress
from ionian.report.shared.printing import console, put
from tests.model_check.checking.test_default_check import CROWDED, SPEC

FIGURES = Progress(3, 1_234_567, 9_999_999, 2.0, 3_000_000_000, 40_000, "", boxes=True)
SPARE = "\n    def spare(self, n: Node) -> None:\n        self.inside -= {n}\n"
NEVER = "\n    @witness\n    def crowded(self) -> bool:\n        return len(self.inside) > 9\n"
NEVER += "\n    @witness\n    def used(self) -> bool:\n        return len(self.inside) > 0\n"


@pytest.fixture(autouse=True)
def without_compiling(monkeypatch):
    checked = command.check

    def interpreted(protocol, **options):
        return checked(protocol, **options | {"engine": "interpreter"})

    monkeypatch.setattr(command, "check", interpreted)


def test_an_option_stays_on_one_line_with_its_number():
    for width in range(20, 50):
        out = console(io.StringIO(), width=width)
        put(out, "no evidence that the check exercises a rule (try --acceptors 5 --ballots 2)", 0)
        assert "--acceptors 5" in out.file.getvalue()
        assert "--ballots 2" in out.file.getvalue()


def test_each_caveat_has_a_line(load_spec, capsys):
    assert run(["check", load_spec(SPEC + SPARE + NEVER).__file__, "--nodes", "4"]) == 0
    verdict, meaning, *others = capsys.readouterr().out.partition("HOLDS")[2].splitlines()
    assert verdict == "  but 1 of 2 witnesses was not reached"
    assert meaning == "1 property is true in every reachable state of this scope"
    beginnings = [line.partition(":")[0] for line in others if not line.startswith(" ")]
    assert beginnings == [
        "scope",
        "checked",
        "never reached",
        "nothing calls",
        "not covered",
        "next",
    ]


@pytest.mark.parametrize("text", [SPEC, CROWDED], ids=["holds", "violated"])
@pytest.mark.parametrize("options", [[], ["--thorough"]], ids=["bare", "thorough"])
def test_a_warning_appears_once_if_both_streams_share_a_file(
    text, options, load_spec, tmp_path, monkeypatch
):
    checked = command.check

    def warning(protocol, **settings):
        progress.announce("this is slow")
        result = checked(protocol, **settings)
        result.warnings += ["this is slow", "this is odd"]
        return result

    monkeypatch.setattr(command, "check", warning)
    with (tmp_path / "output").open("w") as file, monkeypatch.context() as redirected:
        redirected.setattr(sys, "stdout", file)
        redirected.setattr(sys, "stderr", file)
        run(["check", load_spec(text).__file__, *options])
    printed = (tmp_path / "output").read_text()
    assert (printed.count("this is slow"), printed.count("this is odd")) == (1, 1)


def test_the_bare_check_has_one_progress_line_that_names_each_scope(load_spec, monkeypatch):
    displays, lines = [], []
    display, checked = check_progress.display, command.check

    def recorded(out, line, **_):
        displays.append(line)
        return display(out, line)

    def looking(protocol, **settings):
        lines.append(displays[-1]().plain.partition(";")[0])
        return checked(protocol, **settings)

    monkeypatch.setattr(check_progress, "display", recorded)
    monkeypatch.setattr(command, "check", looking)
    assert run(["check", load_spec(SPEC).__file__, "--workers", "1"]) == 0
    assert len(set(displays)) == 1
    assert lines == ["scope 1 of 2  starting", "scope 2 of 2 (1 holds)  working"]


def test_the_line_has_one_clock_and_no_old_figures(monkeypatch):
    clock = iter(range(100))
    monkeypatch.setattr(search_progress, "monotonic", lambda: next(clock))
    line = search_progress.SearchLine()
    line.enter_scope(1, 2)
    line.update(FIGURES)
    shown = [line.text()]
    with progress.doing("checking the certificate"):
        shown.append(line.text())
    shown.append(line.text())
    line.enter_scope(2, 2, passed=1)
    line.update(FIGURES)
    assert [text.plain for text in (*shown, line.text())] == [
        "scope 1 of 2  1,234,567 sets of states  1 s  memory 3.0 GB",
        "scope 1 of 2  checking the certificate; 2 s so far",
        "scope 1 of 2  working; 3 s so far",
        "scope 2 of 2 (1 holds)  1,234,567 sets of states  4 s  memory 3.0 GB",
    ]
