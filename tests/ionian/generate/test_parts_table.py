"""The table that opens ARCHITECTURE.md."""

import re

import pytest

from ionian.generate import parts

SIZE = re.compile(r"(?<=\| )(\d+),000(?= \|)")


def test_the_table_is_roughly_current():
    """A commit that only crosses a boundary of the rounding need not touch the page."""
    page = parts.PAGE.read_text(encoding="utf-8")
    present, fix = parts.renewed(page), "run: python -m ionian.generate"
    assert SIZE.sub("", page) == SIZE.sub("", present), fix
    shown, counted = ([*map(int, SIZE.findall(text))] for text in (page, present))
    assert len(shown) == len(parts.PARTS)
    assert shown == pytest.approx(counted, rel=0.1, abs=1), fix


def test_each_folder_exists():
    folders = [folder for part in parts.PARTS for folder in part.folders]
    assert [folder for folder in folders if not (parts.ROOT / folder).is_dir()] == []


def test_a_file_counts_for_its_innermost_folder(tmp_path):
    (tmp_path / "proofs/code/raft").mkdir(parents=True)
    for name, lines in {"raft.py": 2, "code/raft/view.py": 3, "notes.md": 7}.items():
        (tmp_path / "proofs" / name).write_text("line\n" * lines)
    found = {part.folders: lines for part, lines in parts.sizes(tmp_path).items()}
    assert found == {("proofs",): 2, ("model_check/prove_code", "proofs/code"): 3}
