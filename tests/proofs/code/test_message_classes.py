"""Each class of messages has an obligation, which passes all that a node may send in it."""

import pytest

from tests.conformance.refactor_check.repositories import Repository

pytestmark = [pytest.mark.inside, pytest.mark.slow]

MESSAGES, ACCEPTOR = "impl/paxos/messages.py", "impl/paxos/acceptor.py"
REDIRECT = """@dataclass(frozen=True, slots=True)
class Redirect(Nack):
    hint: Ballot
Message = """


@pytest.mark.parametrize(
    ("core", "kind", "name"), [("paxos", "Accept", "Prepare"), ("raft", "TimeoutNow", "VoteReply")]
)
def test_two_classes_with_one_name_have_two_obligations(core, kind, name, tmp_path):
    copy = Repository(tmp_path / "copy")
    copy.edit(f"impl/{core}/messages.py", "Message = ", f"{kind}.__name__ = '{name}'\nMessage = ")
    assert f"{name}';" in copy.ionian(f"prove impl {core} --call unknown --workers 1").errors


@pytest.mark.parametrize(
    ("hint", "expected"),
    [("Ballot(1, self.config.id)", "REFUTED"), ("max_bal", "PARTLY PROVED")],
)
def test_the_ballots_of_a_subclass_are_real(hint, expected, tmp_path):
    copy = Repository(tmp_path / "copy")
    copy.edit(MESSAGES, "| Nack", "| Nack | Redirect")
    copy.edit(MESSAGES, "Message = ", REDIRECT)
    copy.edit(ACCEPTOR, "Nack, Prepare", "Redirect as Nack, Prepare")
    copy.edit(ACCEPTOR, "sender, max_bal)", f"sender, max_bal, {hint})")
    assert expected in copy.ionian("prove impl paxos --call Prepare --nodes 2 --workers 1").text


@pytest.mark.parametrize(
    ("file", "field"),
    [(MESSAGES, 'in its ballot."""\n\n    ballot: Ballot'), ("impl/paxos/ballot.py", "round: int")],
)
def test_a_wider_header_is_refused(file, field, tmp_path):
    copy = Repository(tmp_path / "copy")
    copy.edit(file, field, f"{field} | None")
    found = copy.ionian("prove impl paxos --call Prepare --nodes 2 --workers 1")
    assert "has another type" in found.text


def test_a_wider_snapshot_is_refused(tmp_path):
    copy = Repository(tmp_path / "copy")
    copy.edit("impl/raft/storage.py", "    data: bytes", "    data: bytes | None")
    found = copy.ionian("prove impl raft --call TimeoutNow --nodes 1 --workers 1")
    assert "Snapshot.data has another type" in found.text


@pytest.mark.parametrize(
    ("test", "expected"),
    [("isinstance(message, ReadRequest)", "REFUTED"), ("kind is ReadRequest", "PARTLY PROVED")],
)
def test_a_reply_that_extends_its_request_begins_no_read(test, expected, tmp_path):
    copy = Repository(tmp_path / "copy")
    copy.edit("impl/raft/messages.py", "class ReadReply:", "class ReadReply(ReadRequest):")
    shortcut = f"        if {test}:\n            handle = reads.handle_read_request\n"
    copy.edit("impl/raft/core.py", "        check(message)", f"{shortcut}        check(message)")
    assert expected in copy.ionian("prove impl raft --call ReadReply --nodes 2 --workers 1").text


def test_a_non_member_may_have_a_negative_id(tmp_path):
    copy = Repository(tmp_path / "copy")
    copy.edit("impl/paxos/checks.py", "0 <= value < LIMIT", "-1 <= value < LIMIT")
    copy.edit("impl/paxos/machine.py", "if message.sender not", "if 0 <= message.sender not")
    assert "REFUTED" in copy.ionian("prove impl paxos --call Accept --nodes 2 --workers 1").text
