"""No control character of a spec's text reaches an exported file."""

import pytest

from ionian.cli.main import run

CONTROLS = "\x1b[2J\x07\x08\x7f\x9b\u202e"
SPEC = f"""
from ionian import *

class Node(Sort):
    "A {CONTROLS} node."

class Lock(Protocol):
    "A {CONTROLS} lock."
    default_scope = Scope(node=2)
    holders: Set[Node]
    "The {CONTROLS} holders."

    def init(self) -> None:
        self.holders = Set()

    @action
    def acquire(self, n: Node) -> None:
        "Takes {CONTROLS} it."
        # Only {CONTROLS} if it is free.
        require(not self.holders, rule="it is {CONTROLS} free")
        require(n not in self.holders, rule="spare {CONTROLS} rule")
        self.holders |= {{n}}

    @invariant
    def exclusion(self) -> bool:
        "At most {CONTROLS} one holder, (* caf\xe9."
        return all(a == b for a in self.holders for b in self.holders)
"""


@pytest.mark.parametrize(
    "words", [["export", "tla", "SPEC", "-o"], ["prove", "SPEC", "--workers", "1", "--smt"]]
)
def test_exports_have_only_printable_text(tmp_path, words):
    file, folder = tmp_path / "lock.py", tmp_path / "exported"
    file.write_text(SPEC, encoding="utf-8")
    words = [f"{file}:Lock" if word == "SPEC" else word for word in words]
    assert run([*words, str(folder), "--without", f"spare {CONTROLS} rule"]) == 0
    texts = [each.read_text(encoding="utf-8") for each in folder.iterdir()]
    assert any("caf\xe9" in text for text in texts)
    assert all(text.replace("\n", "").isprintable() for text in texts)


ROLES = """
from enum import Enum
from ionian import *

Role = Enum({!r}, {{{!r}: 1, "IDLE": 2}})

class Roles(Protocol):
    default_scope = Scope()
    role: Role

    def init(self) -> None:
        self.role = Role.IDLE

    @action
    def become(self, role: Role) -> None:
        self.role = role
"""


@pytest.mark.parametrize(
    ("name", "member", "status"),
    [("Role", "pre-vote", 0), ("Role", 'a", "b', 2), ("Role", "a\nb", 2), ("X == 1 Role", "A", 2)],
)
def test_no_name_of_an_enumeration_becomes_a_formula(tmp_path, capsys, name, member, status):
    (tmp_path / "roles.py").write_text(ROLES.format(name, member))
    assert run(["export", "tla", str(tmp_path / "roles.py"), "-o", str(tmp_path)]) == status
    assert ("export to TLA+" in capsys.readouterr().err) == bool(status)
