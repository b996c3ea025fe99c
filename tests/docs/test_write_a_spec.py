"""The page on writing a spec, done as a reader does it: write the code block by block, and run each
command that is shown.
"""

import re
import shlex
from pathlib import Path

import pytest

import ionian.spec.language
from ionian import check
from ionian.cli.main import run
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.spec.language import Scope
from tests.docs.pages import assert_shown, transcripts

DOCUMENT = Path(__file__).parents[2] / "docs" / "how-to" / "write-a-spec.md"
WALK_THROUGH = DOCUMENT.read_text(encoding="utf-8")
REFERENCE = (DOCUMENT.parents[1] / "reference/language.md").read_text(encoding="utf-8")
DRAFT, GUARD, ENDING = re.findall(r"```python\n(.*?)```", WALK_THROUGH, flags=re.DOTALL)
BROKEN, STUCK, FIXED = transcripts(DOCUMENT)
GUARDED = re.sub(r"    def vote.*\n", lambda head: head[0] + GUARD, DRAFT)
WHOLE = f"{GUARDED}\n{ENDING}"
REMOVED = (
    'check election.py --without "vote only once"',
    '...\n^ with the rule "vote only once": not possible (voted_for[n1] = n1)\n...\n',
)


@pytest.mark.parametrize(
    ("spec", "transcript", "status"),
    [(DRAFT, BROKEN, 1), (GUARDED, STUCK, 1), (WHOLE, FIXED, 0), (WHOLE, REMOVED, 1)],
    ids=["broken", "stuck", "fixed", "with the rule removed"],
)
def test_each_command_prints_what_is_shown(spec, transcript, status, tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("COLUMNS", "80")
    Path("election.py").write_text(spec, encoding="utf-8")
    command, shown = transcript
    assert run(shlex.split(command)) == status
    assert_shown(shown, capsys.readouterr().out)


@pytest.mark.parametrize(
    ("arguments", "status", "verdict"),
    [
        (
            "tickets.py --tickets 2",
            0,
            "HOLDS  1 property is true in every reachable state of this scope",
        ),
        ("channel.py", 0, "HOLDS  1 property is true in every reachable state of this scope"),
        ("greedy.py", 1, "VIOLATED  no_ticket_is_lost after 1 step, the fewest possible"),
    ],
    ids=["tickets", "channel", "a variant of another file"],
)
def test_a_small_example_has_its_verdict(arguments, status, verdict, monkeypatch, capsys):
    monkeypatch.chdir(DOCUMENT.parents[2])
    assert run(f"check docs/{arguments}".split()) == status
    assert verdict in capsys.readouterr().out.splitlines()


def test_the_finished_spec_holds_for_four_nodes_and_reaches_its_witness(tmp_path) -> None:
    path = tmp_path / "election.py"
    path.write_text(WHOLE, encoding="utf-8")
    result = check(find_protocol(str(path))(Scope(node=4)), engine="interpreter")
    assert (result.verdict, result.witnesses) == ("holds", {"a_leader_is_elected": 4})


def test_the_reference_names_everything_that_a_spec_imports() -> None:
    names = set(ionian.spec.language.__all__) - {
        "IonianError",
        "NotEnabled",
        "ScopeError",
        "SpecError",
        "State",
        "Step",
        "Protocol",
    }
    assert [name for name in sorted(names) if not re.search(rf"\b{name}\b", REFERENCE)] == []
