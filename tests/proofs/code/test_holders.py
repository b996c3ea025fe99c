"""A call may replace an object that the node owns, but only by one that the pre-states cover."""

import pytest

from tests.conformance.refactor_check.repositories import Repository
from tests.tiers import long_except

pytestmark = [pytest.mark.inside, pytest.mark.slow]
PROPOSER = "impl/paxos/proposer.py"
TALLY = """class Tally:
    def __init__(self, is_enough, limit=0):
        self.is_enough = is_enough
        self.limit = limit
        self.accepted: set[int] = set()


class Eager(Tally):
    pass


class Proposer("""
RIGHT, WRONG = "self.config.is_phase_2_quorum", "self.config.is_phase_1_quorum"
REPLACEMENTS = {
    "the same": (f"self._tally = Tally({RIGHT})", "PARTLY PROVED"),
    "a function": (f"self._tally = Tally({WRONG})", "Tally.is_enough may hold"),
    "a number": (f"self._tally = Tally({RIGHT}, self.state.round)", "PARTLY PROVED"),
    "a number that decides": (
        f"self._tally = Tally({RIGHT}, self._tally.limit + 1); self.phase = "
        "Phase.ACCEPTING if self._tally.limit > 1 else self.phase",
        "no clause reads Tally.limit",
    ),
    "a subclass": (f"self._tally = Eager({RIGHT})", "replaced by a value of another class"),
    "a field": (f"self._tally = Tally({RIGHT}); self._tally.x = 1", "has the field `x`"),
    "a swap": (
        "self._tally, self._votes = self._votes, self._tally; self._tally.accepted.clear()",
        "Tally.is_enough may hold",
    ),
}


@pytest.mark.parametrize("case", long_except(["a number", "a function", "a swap"], REPLACEMENTS))
def test_a_new_tally_for_each_ballot(case, tmp_path):
    statement, expected = REPLACEMENTS[case]
    copy = Repository(tmp_path / "copy")
    copy.edit(PROPOSER, "class Proposer(", TALLY)
    both = f"self._tally, self._votes = Tally({RIGHT}), Tally({WRONG})"
    copy.edit(PROPOSER, "self._accepted: set[int] = set()", both)
    copy.edit(PROPOSER, ", self._accepted = {}, set()", f" = {{}}; {statement}")
    copy.edit(PROPOSER, f"{RIGHT}(self._accepted)", "self._tally.is_enough(self._accepted)")
    copy.edit(PROPOSER, "self._accepted", "self._tally.accepted")
    assert expected in copy.ionian("prove impl paxos --call propose --workers 1").text


@pytest.mark.long
@pytest.mark.parametrize(
    ("first", "given", "expected"),
    [(2, 2, "PARTLY PROVED"), (2, 1, "PARTLY PROVED"), ("max", "min", "Poll.needed may hold")],
)
def test_a_new_object_for_each_term_of_raft(first, given, expected, tmp_path):
    copy, file = Repository(tmp_path / "copy"), "impl/raft/state.py"
    poll = "class Poll:\n    def __init__(self, needed):\n        self.needed = needed\n"
    copy.edit(file, "class State:", f"{poll}\n\nclass State:")
    copy.edit(file, "__slots__ = (", "__slots__ = ('poll',")
    copy.edit(file, "self.role = FOLLOWER", f"self.role = FOLLOWER; self.poll = Poll({first})")
    copy.edit(file, "= role, leader", f"= role, leader; self.poll = Poll({given})")
    assert expected in copy.ionian("prove impl raft --nodes 2 --call TimeoutNow --workers 1").text


@pytest.mark.long
@pytest.mark.parametrize(
    ("call", "old", "new"),
    [
        ("read", "node.leader, context))", "node.leader, context, node.log._commands))"),
        ("ReadRequest", "_begin(node, m.sender,", "m.extra.clear(); _begin(node, m.sender,"),
    ],
)
def test_a_new_list_in_a_message_never_changes(call, old, new, tmp_path):
    copy, file = Repository(tmp_path / "copy"), "impl/raft/messages.py"
    copy.edit(file, "import dataclass,", "import dataclass, field,")
    end = "\n\n@dataclass(slots=True)\nclass ReadReply"
    copy.edit(file, end, f"    extra: list[bytes] = field(default_factory=list)\n{end}")
    copy.edit(file, '"int": _natural,', '"int": _natural, "list[bytes]": lambda _: "",')
    copy.edit("impl/raft/reads.py", old, new)
    found = copy.ionian(f"prove impl raft --nodes 2 --call {call} --workers 1")
    assert "handed out never change" in found.text
