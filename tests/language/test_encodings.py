"""A file is read if Python reads it. Otherwise the error names its encoding."""

import pytest

from ionian import SpecError, check
from ionian.model_check.shared.loading.specs import find_protocol

SPEC = """from ionian import Protocol, action, invariant

class Mine(Protocol):
    x: bool
    def init(self) -> None:
        self.x = False
    @action
    def flip(self) -> None:
        self.x = True
    @invariant
    def never(self) -> bool:
        return not self.x  # café
"""
WITH_DOCSTRING = SPEC.replace("x: bool", "x: bool; 'café'")


def saved(path, text, encoding):
    path.write_text(text, encoding, newline="\r\n")
    return str(path)


@pytest.mark.parametrize(
    ("text", "encoding"),
    [
        (SPEC, "cp1252"),
        (f"# é\n{SPEC}", "cp1252"),
        (WITH_DOCSTRING, "utf-8-sig"),
        (f"# coding: cp1252\n{WITH_DOCSTRING}", "cp1252"),
    ],
    ids=["comment", "first line", "byte order mark", "declared"],
)
def test_what_python_reads_is_checked(text, encoding, tmp_path):
    try:
        compile(text.encode(encoding), "mine.py", "exec")
    except SyntaxError:
        pytest.skip("this Python also decodes comments")
    spec = find_protocol(saved(tmp_path / "mine.py", text, encoding))
    assert check(spec(), engine="interpreter").explanation.conjunct == "not self.x"


@pytest.mark.parametrize("is_imported", [False, True])
@pytest.mark.parametrize(("encoding", "line"), [("cp1252", 4), ("utf-16", 1), ("utf-16-le", 1)])
def test_an_error_names_the_encoding(encoding, line, is_imported, tmp_path):
    file = saved(tmp_path / "encoded.py", WITH_DOCSTRING, encoding)
    if is_imported:
        file = saved(tmp_path / "mine.py", "import encoded", "utf-8")
    with pytest.raises(SpecError, match=rf"encoded.py:{line}:1: .* with the encoding UTF-8"):
        find_protocol(file)


@pytest.mark.slow
def test_a_view_has_the_same_reader(tmp_path):
    from ionian.model_check.prove_code.views.file import Undecided, read_view  # it loads Z3

    file, text = tmp_path / "view.py", "MOVED = {'A.x': 'y'}  # café\n"
    saved(file, text, "utf-8-sig")
    assert read_view(file, "ionian.impl.paxos", print).moved["A.x"].value == "y"
    saved(file, text, "utf-16")
    with pytest.raises(Undecided, match="with the encoding UTF-8"):
        read_view(file, "ionian.impl.paxos", print)


@pytest.mark.slow
def test_so_has_the_raft_of_a_user(tmp_path):
    from ionian.conformance.own_raft.loading import load  # the first tier need not load it

    with pytest.raises(SpecError, match="with the encoding UTF-8"):
        load(saved(tmp_path / "node.py", "class Node: pass", "utf-16") + ":Node")
