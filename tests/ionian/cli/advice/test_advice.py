"""Follows the advice of every message, and checks that it does what was promised.

If a message has no case, add one to a `.txt` file of this folder; `cases.py` has the format.
"""

import gzip
import re
import shlex
import shutil
import subprocess
from contextlib import ExitStack
from pathlib import Path

import pytest

from tests.ionian.cli.advice.cases import CASES, EXCUSED, follow, read
from tests.ionian.cli.advice.messages import ROOT, all_messages, messages_in, suggested_by
from tests.ionian.cli.advice.user import User

pytestmark = pytest.mark.slow


@pytest.fixture
def user(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("COLUMNS", "1000")
    with ExitStack() as opened:
        yield User(monkeypatch, capsys, opened)


@pytest.mark.parametrize(
    "case",
    [pytest.param(c, marks=() if c.cheap else pytest.mark.long, id=str(c)) for c in CASES],
)
def test_the_advice_does_what_it_promises(case, user):
    follow(case, user)


def quoted_by(quotation, messages):
    """The one message with these words. The whole of one counts before a part of another."""
    near = [found for found in messages if quotation.file in ("", found[0])]
    found = [each for each in near if quotation.words == each[1]]
    found = found or [each for each in near if quotation.words in each[1]]
    assert len(found) == 1, f"{len(found)} messages have the words `{quotation.words}`: {found}"
    return found[0]


def not_followed(messages, cases, excused):
    """The messages without a case, and the options and commands that their cases leave out."""
    used = {}
    for case in cases:
        for quotation in (each for each in case.says if each.is_in_source):
            printed = quotation.words if "printed" in case.then else ""
            typed = f"ionian {case.command} {case.given} {case.then} {printed}"
            used.setdefault(quoted_by(quotation, messages), set()).update(suggested_by(typed))
    for quotation in excused:
        used.setdefault(quoted_by(quotation, messages), set()).update(suggested_by(quotation.words))
    lacking = {found: suggested_by(found[1]) - used.get(found, set()) for found in messages}
    return {found: names for found, names in lacking.items() if names or found not in used}


def test_each_suggestion_in_the_source_has_a_case():
    assert not_followed(all_messages(), CASES, EXCUSED) == {}


@pytest.mark.parametrize(
    ("string", "lacking"),
    [
        ('f"too slow for {x}; add --fast"', None),
        ('f"too slow for {x}; add --fast, or use --fewer"', {"--fewer"}),
        ('"too slow for you; add --fast, or run `ionian bmc`"', {"ionian bmc"}),
        ('"too slow; add --fast", f"next: {x}"', set()),
        ('"too slow; add --fast", f"wrong; leave {x} out"', set()),
    ],
)
def test_a_new_suggestion_is_noticed(string, lacking, tmp_path):
    file = tmp_path / "new.py"
    file.write_text(f'def report(x):\n    """Also add --slow."""\n    print({string})\n')
    messages = {(file.name, message) for message in messages_in(file)}
    found = not_followed(messages, *read("$ check\n  says: add --fast\n  then: add --fast\n"))
    assert list(found.values()) == ([] if lacking is None else [lacking])


@pytest.mark.needs("unix shell")
@pytest.mark.parametrize("options", ["", "--continue"])
def test_the_shell_command_shows_the_invalid_line(user, options):
    file = shutil.copy(ROOT / "tests/data/etcd/bad-ack-plus-one-line289.ndjson.gz", "my trace.gz")
    _, report = user.ionian(f"trace validate {shlex.quote(file)} {options}")
    command = re.search(r"^next: .*\n +(.*)", report, re.MULTILINE)[1]
    shown = subprocess.run(command, shell=True, capture_output=True, text=True, check=True).stdout
    invalid = gzip.decompress(Path(file).read_bytes()).decode().splitlines()[289 - 1]
    assert shown.splitlines()[-1] == invalid


def test_a_wrapped_command_can_be_copied(user, monkeypatch):
    monkeypatch.setenv("COLUMNS", "60")
    _, report = user.ionian("check paxos --acceptors 5 --engine interpreter --max-time 0.01")
    command = report.partition("sample long runs: ")[2].replace("\\\n", "")
    assert shlex.split(command.splitlines()[0])[-2:] == ["--values", "2"]
