"""The guide to variants shows what Ionian prints, and is enough for variants from papers."""

import re

import pytest

from ionian import prove
from ionian.cli.main import run
from tests.docs.pages import DOCS, assert_shown, transcripts

PAGE = (DOCS / "how-to/write-a-variant.md").read_text(encoding="utf-8")
PROMISED, REMEMBERS, FLEXIBLE = re.findall(r"```python\n(.*?)```", PAGE, flags=re.DOTALL)
EXAMPLE = (DOCS.parent / "examples/variants/flexible_paxos.py").read_text(encoding="utf-8")
SESSIONS = [
    pytest.param(command, shown, id=command)
    for command, shown in transcripts("how-to/write-a-variant.md")
]


def test_the_page_quotes_the_example():
    assert EXAMPLE.endswith(FLEXIBLE)


@pytest.mark.slow
@pytest.mark.parametrize(("command", "shown"), SESSIONS)
def test_a_command_prints_what_is_shown(command, shown, tmp_path, monkeypatch, capsys):
    (tmp_path / "promised.py").write_text(PROMISED)
    (tmp_path / "remembers.py").write_text(REMEMBERS)
    monkeypatch.chdir(DOCS.parent if "examples/" in command else tmp_path)
    assert run([*command.split(), "--workers", "1"]) == ("VIOLATED" in shown)
    assert_shown(shown, capsys.readouterr().out)


@pytest.mark.long
def test_flexible_paxos_is_wrong_if_its_quorums_need_not_meet(load_spec):
    spec = load_spec(re.sub(r".*meeting_quorums.*\n", "", EXAMPLE)).FlexiblePaxos
    result = prove(spec, timeout=4)
    assert ("phase_2a", "proposals_are_safe") in [(o.action, o.lemma) for o in result.open]
    assert result.verdict == "violated"


@pytest.mark.long
@pytest.mark.parametrize(
    ("command", "status"),
    [
        ("check pre_vote.py", 0),
        ("check transfer.py", 0),
        ("prove transfer.py", 0),
        ("check flexible_raft.py", 0),
        ("check flexible_raft.py --storing 3 --electing 2", 1),
        ("check fast_paxos.py", 0),
        ("check fast_paxos.py --acceptors 3 --fast 2", 1),
        ("check made_simple.py", 1),
    ],
)
def test_a_variant_from_a_paper_gets_its_verdict(command, status, monkeypatch, capsys):
    monkeypatch.chdir(DOCS.parent / "tests/data/variants")
    assert run(command.split()) == status
    assert "warning" not in capsys.readouterr().out
