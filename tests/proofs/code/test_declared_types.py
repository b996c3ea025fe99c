"""A caller may pass any value of a declared type. So a wider type must leave the proof open."""

import pytest

from tests.conformance.refactor_check.repositories import Repository

pytestmark = [pytest.mark.inside, pytest.mark.slow]

CHECKING = "from typing import TYPE_CHECKING\nif TYPE_CHECKING:\n    "
BUFFER = "Value = bytes | bytearray"
OPTION = "    slow: {} = field({}, metadata={{'least': 5}})\n    is_quorum: Q"


@pytest.mark.parametrize(
    ("head", "type_", "is_covered"),
    [
        (f"class _Types:\n    {BUFFER}", "_Types.Value", False),
        (CHECKING + BUFFER, "Value", False),
        (BUFFER, "list[Value]", False),
        ("class _Types:\n    Value = bytes", "_Types.Value", True),
        (CHECKING + "Value = bytes", "Value", True),
        ("from typing import NewType\nValue = NewType('Value', bytes)", "'Value'", True),
    ],
)
def test_an_alias_hides_no_type_of_an_argument(head, type_, is_covered, tmp_path):
    copy = Repository(tmp_path / "copy")
    copy.edit("impl/paxos/proposer.py", "type RandomSource = ", f"{head}\ntype RandomSource = ")
    copy.edit("impl/paxos/proposer.py", "value: bytes)", f"value: {type_})")
    found = copy.ionian("prove impl paxos --call interface --workers 1")
    assert ("PARTLY PROVED" if is_covered else f"(value:{type_})` is public") in found.text


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("1_quorum: int | None", "1_quorum: float | None", "has another type"),
        ("    is_quorum: Q", OPTION.format("int", "default_factory=tuple"), "but its default"),
    ],
)
def test_the_proof_passes_each_value_of_an_option(old, new, expected, tmp_path):
    copy = Repository(tmp_path / "copy")
    copy.edit("impl/paxos/config.py", old, new)
    assert expected in copy.ionian("prove impl paxos --call config --workers 1").text
