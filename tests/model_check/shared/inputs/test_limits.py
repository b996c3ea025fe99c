"""A file that is too large is refused before it is parsed, and `--max-time` ends its reading."""

import gzip
import json
import math
from types import SimpleNamespace

import pytest

from ionian.cli.main import run
from ionian.model_check.histories import Register, read_history
from ionian.model_check.shared.inputs import file as files
from ionian.model_check.shared.inputs.input_lines import InputError
from tests.ionian.cli.shared.input_files import HISTORY

LIMIT = 5000


@pytest.mark.parametrize("pack", [bytes, gzip.compress])
def test_the_size_is_checked_before_the_first_line(pack, tmp_path, monkeypatch):
    monkeypatch.setattr(files, "LONGEST_FILE", LIMIT)
    path = tmp_path / "history"
    path.write_bytes(pack(HISTORY.ljust(LIMIT).encode()))
    assert len(read_history(path, None, Register()).operations) == 1
    path.write_bytes(pack(HISTORY.ljust(LIMIT + 1).encode()))
    with pytest.raises(InputError, match="the file is longer than 5,000 bytes; split it"):
        next(iter(files.InputFile(path)))


def test_a_document_has_a_lower_limit(tmp_path, monkeypatch):
    monkeypatch.setattr(files, "LONGEST_DOCUMENT", LIMIT)
    monkeypatch.delattr(files.InputFile, "head")
    (tmp_path / "run.json").write_text(" " * (LIMIT + 1))
    with pytest.raises(InputError, match="the file is longer than 5,000 bytes"):
        files.read_text(tmp_path / "run.json")


@pytest.mark.parametrize(
    "text",
    ["other output\n", HISTORY, "{:process 0 :type :invoke :f :read :value nil}\n"],
)
def test_the_time_limit_ends_the_reading(text, tmp_path, monkeypatch, capsys):
    monkeypatch.setattr(files, "time", SimpleNamespace(monotonic=lambda: math.inf))
    (tmp_path / "log").write_text(text)
    options = ["--model", "register", "--max-time", "0.5", "--json", "-"]
    assert run(["linearize", str(tmp_path / "log"), *options]) == 3
    printed = capsys.readouterr()
    assert json.loads(printed.out)[0]["verdict"] == "undecided"
    assert "stopped while reading it" in " ".join(printed.err.split())
