"""A field or a class that a feature adds to the messages is checked, and reaches the traces."""

import json

import pytest

from ionian.cli.main import run
from ionian.impl.raft.new_fields import RELEASED
from tests.impl.changed_copy import ChangedCopy

pytestmark = [pytest.mark.inside, pytest.mark.slow]

TRACED = """
from ionian.impl.raft import TraceLines, messages
from tests.impl.raft.cluster import Cluster

c = Cluster(3, tracer=TraceLines(print), forward_proposals=True)
leader = c.elect(1)
c.settle()
c[2].propose(b"x")
leader.send(messages.Nudge(leader.current_term, 1, 2, 5))
c.settle()
"""
REFUSED = """
from ionian.impl.paxos import Ballot
from ionian.impl.multi_paxos import messages as multi
from ionian.impl.raft import Entries, messages as raft

def refused(check, message):
    check(message)
    message.extra = -1
    try:
        check(message)
    except Exception as error:
        print(type(error).__name__, "extra" in str(error))

refused(raft.check_append_entries, raft.AppendEntries(1, 1, 2, 0, 0, Entries(1, [], []), 0, 0))
refused(raft.check_append_reply, raft.AppendReply(1, 1, 2, True, 0, 0, 0, 0, 0))
refused(raft.check_any, raft.Nudge(1, 1, 2, 0))
refused(multi.check, multi.Commit(Ballot(1, 1), 1, 2, 0))
"""
CHECKS_A_FLAG = """
from ionian.impl.{0} import messages, {1} as module
print(dict(module._RULES[messages.{2}])["urgent"](1))
"""


def test_a_trace_has_the_new_fields_and_messages_and_is_valid(tmp_path):
    copy = ChangedCopy(tmp_path)
    for kind in RELEASED:
        setter = 'def __post_init__(self): self.mark = b"\\xff"'
        copy.add_fields(kind, "unused: int = 0", 'mark: bytes = b""', setter)
    copy.add_class("Nudge", "index: int")
    trace = tmp_path / "trace.ndjson"
    trace.write_text(copy.output_of(TRACED), encoding="utf-8")
    lines = [json.loads(line) for line in trace.read_text(encoding="utf-8").splitlines()]

    notes = {json.dumps(line["message"]["note"]) for line in lines if "message" in line}
    assert notes == {json.dumps({"mark": "\xff"})}
    nudge = {"kind": "Nudge", "from": 1, "to": 2, "term": 1, "index": 5}
    proposal = {"kind": "Proposal", "from": 2, "to": 1, "term": 1, "mark": "\xff"}
    others = [line["note"] for line in lines if "note" in line]
    for expected in (nudge, proposal):
        assert {"send": expected} in others
        assert {"receive": expected} in others
    assert run(["trace", "validate", str(trace)]) == 0


def test_the_fast_checks_refuse_a_wrong_value_of_a_new_field(tmp_path):
    copy = ChangedCopy(tmp_path)
    for kind in ("AppendEntries", "AppendReply"):
        copy.add_fields(kind, "extra: int = 0")
    copy.add_class("Nudge", "extra: int")
    copy.add_fields("Commit", "extra: int = 0", file="multi_paxos/messages.py")
    assert copy.output_of(REFUSED).splitlines() == ["MessageError True"] * 4


@pytest.mark.parametrize("core", ["raft", "paxos", "multi_paxos"])
def test_an_alias_gets_the_check_of_its_type(core, tmp_path):
    copy = ChangedCopy(tmp_path)
    kind = "ReadReply" if core == "raft" else "Nack"
    aliases = "type Flag = bool", "type Urgency = Flag"
    copy.add_fields(kind, *aliases, "urgent: Urgency = False", file=f"{core}/messages.py")
    module = "checks" if core == "raft" else "messages"
    assert "neither True nor False" in copy.output_of(CHECKS_A_FLAG.format(core, module, kind))


@pytest.mark.parametrize("core", ["raft", "paxos", "multi_paxos"])
def test_a_type_without_a_check_fails_the_import(core, tmp_path):
    copy = ChangedCopy(tmp_path)
    kind = "ReadReply" if core == "raft" else "Nack"
    copy.add_fields(kind, "ids: list[int] = None", file=f"{core}/messages.py")
    error = copy.import_error(core)
    assert f"{kind}.ids; declare it as int" in error
    assert "add a check for `list[int]` to `_BY_TYPE`" in error


def test_a_message_without_a_handler_fails_the_import(tmp_path):
    copy = ChangedCopy(tmp_path)
    copy.add_class("Nudge", is_handled=False)
    assert copy.import_error("raft").endswith("core.py: add a handler for Nudge to `_KINDS`")
