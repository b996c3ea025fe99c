"""docs/how-to/test-another-system.md: its example conforms, and a bug in it is found."""

import re
import shutil
import textwrap
from pathlib import Path

import pytest

from ionian.cli.main import run
from ionian.conformance.own_raft.node import ATTRIBUTES, METHODS
from tests.docs.pages import section

ROOT = Path(__file__).parents[2]
DOCUMENT = section("how-to/test-another-system.md", "Run refinement tests")
EXAMPLE = ROOT / "examples" / "small_raft.py"
FROM_ZERO = """
import dataclasses
import asyncio_raft_node


def shifted(message, by):
    names = vars(message).keys() & {"last_log_index", "prev_log_index", "commit"}
    return dataclasses.replace(message, **{name: getattr(message, name) + by for name in names})


class Unconverted(asyncio_raft_node.Node):
    async def call(self, peer, method, request):
        return await super().call(peer, method, shifted(request, -1))

    async def handle(self, sender, method, request):
        return await super().handle(sender, method, shifted(request, 1))


class Converted(Unconverted):
"""
"""The asyncio example, with messages that count entries from 0."""


def test_the_interface_is_described() -> None:
    named = set(re.findall(r"`(\w+)(?:\(\w*\))?`", DOCUMENT))
    assert {*METHODS, *ATTRIBUTES} <= named


@pytest.mark.slow
def test_the_example_and_its_bug(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("COLUMNS", "80")
    assert run(["refine", "impl", f"{EXAMPLE}:Node", "--seeds", "3"]) == 0
    capsys.readouterr()
    text = EXAMPLE.read_text(encoding="utf-8")
    assert text.count(" and up_to_date\n") == 1
    (tmp_path / "broken.py").write_text(text.replace(" and up_to_date\n", "\n"))
    assert run(["refine", "impl", f"{tmp_path / 'broken.py'}:Node"]) == 1
    found = " ".join(capsys.readouterr().out.split())
    assert "whose log is at least as up to date as its own (Raft, section 5.4.1)." in found
    assert re.search(
        r"n\d must not vote for n\d: n\d's log \(last term \d+, index \d+\) is behind", found
    )


@pytest.mark.slow
def test_indexes_from_zero_conform_only_with_the_shown_conversion(tmp_path, capsys):
    for name in ("asyncio_raft.py", "asyncio_raft_node.py"):
        shutil.copy(ROOT / "examples" / name, tmp_path)
    (show,) = re.findall(r"```python\n(.*?)```", DOCUMENT, flags=re.DOTALL)
    adapter = tmp_path / "from_zero.py"
    adapter.write_text(FROM_ZERO + textwrap.indent(show, "    "))
    for name, status in (("Converted", 0), ("Unconverted", 2)):
        assert run(["refine", "impl", f"{adapter}:{name}", "--seeds", "1"]) == status
    (error,) = re.findall(r'-1 with "(.*?)"', " ".join(DOCUMENT.split()))
    assert error in capsys.readouterr().err
