"""The page on writing a spec, done as a reader does it: write the code block by block, and run each
command that is shown.
"""

from __future__ import annotations

import re
import shlex
from pathlib import Path

import pytest

import ionian.spec.language
from ionian import check
from ionian.cli.main import run
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.spec.language import Scope

DOCUMENT = Path(__file__).parents[2] / "docs" / "how-to" / "write-a-spec.md"
WALK_THROUGH = DOCUMENT.read_text(encoding="utf-8")
REFERENCE = (DOCUMENT.parents[1] / "reference/language.md").read_text(encoding="utf-8")
STATE, INIT, VOTE, LEAD, INVARIANT, FIXED_VOTE, END, WITNESS = re.findall(
    r"```python\n(.*?)```", WALK_THROUGH, flags=re.DOTALL
)
UNFINISHED, BROKEN, STUCK, FIXED, REMOVED, TICKETS_CHECKED, CHANNEL_CHECKED, GREEDY_CHECKED = (
    re.findall(r"```text\n\$ (.*?)\n(.*?)```", WALK_THROUGH, flags=re.DOTALL)
)
WHOLE = (STATE, INIT, FIXED_VOTE, LEAD, INVARIANT, END, WITNESS)


@pytest.mark.parametrize(
    ("blocks", "shown", "status"),
    [
        ((STATE,), UNFINISHED, 2),
        ((STATE, INIT, VOTE, LEAD, INVARIANT), BROKEN, 1),
        ((STATE, INIT, FIXED_VOTE, LEAD, INVARIANT), STUCK, 1),
        ((STATE, INIT, FIXED_VOTE, LEAD, INVARIANT, END), FIXED, 0),
        (WHOLE, REMOVED, 1),
        ((), TICKETS_CHECKED, 0),
        ((), CHANNEL_CHECKED, 0),
        ((), GREEDY_CHECKED, 1),
    ],
    ids=[
        "unfinished",
        "broken",
        "stuck",
        "fixed",
        "with the rule removed",
        "tickets",
        "channel",
        "a variant of another file",
    ],
)
def test_each_command_prints_what_is_shown(
    blocks, shown, status, tmp_path, monkeypatch, capsys
) -> None:
    monkeypatch.chdir(tmp_path if blocks else DOCUMENT.parents[2])
    monkeypatch.setenv("COLUMNS", "80")
    command, expected = shown
    if blocks:
        Path(shlex.split(command)[2]).write_text("\n".join(blocks), encoding="utf-8")
    assert run(shlex.split(command)[1:]) == status
    captured = capsys.readouterr()
    printed = iter((captured.err + captured.out).splitlines())
    # `...` stands for lines left out. What is left has to come in the same order.
    assert [line for line in expected.splitlines() if line != "..." and line not in printed] == []


def test_the_finished_spec_holds_for_four_nodes_and_reaches_its_witness(tmp_path) -> None:
    path = tmp_path / "election.py"
    path.write_text("\n".join(WHOLE), encoding="utf-8")
    result = check(find_protocol(str(path))(Scope(node=4)), engine="interpreter")
    assert (result.verdict, result.witnesses) == ("holds", {"a_leader_is_elected": 4})


def test_the_reference_names_everything_that_a_spec_imports() -> None:
    names = set(ionian.spec.language.__all__) - {
        *("Rung", "lane", "progress"),  # aliases
        "IonianError",
        "NotEnabled",
        "ScopeError",
        "SpecError",
        "State",
        "Step",
        "Protocol",
    }
    assert [name for name in sorted(names) if not re.search(rf"\b{name}\b", REFERENCE)] == []
