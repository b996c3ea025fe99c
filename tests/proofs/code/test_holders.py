"""A call may replace an object that the node owns, but only by one that the pre-states cover."""

import pytest

from tests.conformance.refactor_check.repositories import Repository
from tests.proofs.code.generated.design_rewrites import make_a_mutable_record, relay_a_request
from tests.proofs.code.generated.edited_code import Code
from tests.proofs.code.generated.python_rewrites import compare_by_identity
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
    ("call", "old", "new", "says"),
    [
        (
            "read",
            "node.leader, context))",
            "node.leader, context, node.log._commands))",
            "Raft.log._commands keeps a list that was handed out",
        ),
        (
            "ReadRequest",
            "_begin(node, m.sender,",
            "m.extra.clear(); _begin(node, m.sender,",
            "handed out never change",
        ),
    ],
)
def test_a_new_list_in_a_message_never_changes(call, old, new, says, tmp_path):
    copy, file = Repository(tmp_path / "copy"), "impl/raft/messages.py"
    copy.edit(file, "import dataclass", "import dataclass, field")
    end = "\n\n@dataclass(slots=True)\nclass ReadReply"
    copy.edit(file, end, f"    extra: list[bytes] = field(default_factory=list)\n{end}")
    checked = "int: _natural,"
    copy.edit("impl/raft/checks.py", checked, f'{checked} list[bytes]: lambda _: "",')
    copy.edit("impl/raft/reads.py", old, new)
    found = copy.ionian(f"prove impl raft --nodes 2 --call {call} --workers 1")
    assert says in found.text


@pytest.mark.parametrize(
    ("rewrite", "bug", "expected"),
    [
        (make_a_mutable_record, "a reused record", "Proposal.ballot changes"),
        (compare_by_identity, "identity", "compares by identity"),
        (relay_a_request, "a non-member", "REFUTED"),
    ],
)
def test_the_pre_states_omit_no_record(rewrite, bug, expected, tmp_path):
    copy, code = Repository(tmp_path / "copy"), Code(bug, steps=1)
    rewrite(code, None)
    for file, text in code.files.items():
        (copy.folder / file).write_text(text)
    found = copy.ionian("prove impl paxos --call Accept --call Prepare --workers 1")
    assert expected in found.text


READS_A_PROPERTY = """
from ionian.conformance.mappings import clause
from ionian.impl import paxos
from ionian.spec.paxos import Paxos
class Same(Paxos, variant=True): pass
@clause
def is_filled(node: paxos.Proposer, spec):
    assert node._filled == 1
"""


def test_a_clause_cannot_change_the_pre_state(tmp_path):
    copy, getter = Repository(tmp_path / "copy"), "def _filled(self): self._wait = 1; return 1"
    copy.edit(PROPOSER, "def tick(", f"@property\n    {getter}\n\n    def tick(")
    (copy.folder / "variant.py").write_text(READS_A_PROPERTY)
    found = copy.ionian("prove impl paxos --variant variant.py --call tick --workers 1")
    assert "reads the property `_filled`, which has an effect" in found.text


SENDS_AT_ONCE = """index, term = self.log.last_index, self.log.last_term
            self._append_as_leader(commands)
            terms, batch = [self.current_term] * len(commands), list(commands)
            {}
            for p in self.followers:
                head = self.current_term, self.id, p.id, index, term
                self.send(AppendEntries(*head, {}, self.commit_index, 0))
            {}
"""
RUN = "Entries(index + 1, terms, batch)"


@pytest.mark.long
@pytest.mark.parametrize(
    ("parts", "is_proved"),
    [
        ((f"run = {RUN}", "run", "pass"), True),
        ((f"run = {RUN}", "run", "run.commands = []"), False),
        ((f"run = {RUN}", "run", "batch.clear()"), False),
        (("pass", RUN, "batch.clear()"), False),
    ],
)
def test_what_a_loop_has_sent_does_not_change_after_it(parts, is_proved, tmp_path):
    copy, file = Repository(tmp_path / "copy"), "impl/raft/core.py"
    errors = "from ionian.impl.raft.errors"
    copy.edit(file, errors, f"from ionian.impl.raft.entries import Entries\n{errors}")
    copy.edit(file, "self._append_as_leader(commands)\n", SENDS_AT_ONCE.format(*parts))
    found = copy.ionian("prove impl raft --call propose --workers 1")
    assert ("PARTLY PROVED" if is_proved else "REFUTED") in found.text
