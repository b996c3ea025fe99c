"""What the code makes must have the classes from which other obligations build it."""

import pytest

from tests.conformance.refactor_check.repositories import Repository

pytestmark = [pytest.mark.inside, pytest.mark.slow]

LAST_CHECK = "        if not 0 <= self.max_drift"
EDITS = {
    "Config.voters": (
        "config",
        ("config", LAST_CHECK,
         f"        object.__setattr__(self, 'voters', list(self.voters))\n{LAST_CHECK}"),
    ),
    "Entries.terms": ("ready", ("replication", "Entries(1, [], [])", "Entries(1, (), [])")),
    "Entries.commands": (
        "ready",
        ("core", "        committed = None\n",
         "        committed = replication.Entries(self.handed_index + 1, [], ())\n"),
    ),
    "Proposal.route": (
        "propose",
        ("messages", "    commands: list[bytes]\n",
         "    commands: list[bytes]\n    route: list[int]\n"),
        ("checks", 'int: _natural,', 'int: _natural, list[int]: lambda _: "",'),
        ("core", "list(commands))", "list(commands), [self.voted_for])"),
    ),
}  # fmt: skip


@pytest.mark.parametrize(
    "field",
    [
        # The proof of `ready` takes minutes.
        pytest.param(field, marks=pytest.mark.long if call == "ready" else ())
        for field, (call, *_) in EDITS.items()
    ],
)
def test_a_field_of_another_class_is_refused(field, tmp_path):
    copy, (call, *edits) = Repository(tmp_path / "copy"), EDITS[field]
    for module, old, new in edits:
        copy.edit(f"impl/raft/{module}.py", old, new)
    nodes = 1 if field == "Entries.commands" else 2
    found = copy.ionian(f"prove impl raft --call {call} --nodes {nodes} --workers 1")
    assert f"{field} has another type than the proof passes" in found.text
