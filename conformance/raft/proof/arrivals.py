"""Any message that can arrive at a node.

Its numbers are from 0 to 2^63 - 1, and its term is not 0. If the spec has such messages, it is one
that the spec has released. All else that the proof knows of it is a lemma of the spec's proof.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from conformance.raft.proof.arbitrary import Scene, any_log, columns
from conformance.raft.proof.world import SymbolicNames
from conformance.raft.translation import spec_message
from impl.raft import Entries, messages
from impl.raft.messages import LIMIT, Message
from model_check.symbolic.shapes import BYTES, FLAG, NUMBER, ListOf, UnknownField, build
from model_check.symbolic.values.run import now
from model_check.symbolic.values.terms import all_of, flag, number
from spec import durable_raft

Probe: Any = durable_raft.Probe
Echo: Any = durable_raft.Echo

RELEASED = {
    "vote_requests": "released_requests",
    "vote_replies": "released_votes",
    "append_replies": "released_acks",
}
"""For each set of messages that wait for a write: the set of those that the network has."""
LEMMAS = {
    "vote_requests": ("received_requests_are_of_later_terms",),
    "vote_replies": ("received_votes_follow_the_write",),
    "append_replies": ("received_acks_are_within_the_log",),
    "append_requests": (
        "received_entries_are_from_leaders",
        "election_safety",
        "received_entries_are_ordered",
        "received_entries_follow_committed",
        "received_entries_keep_committed",
    ),
    "snapshots": ("received_snapshots_match",),
    "echoes": ("received_echoes_were_sent",),
}


@dataclass(frozen=True)
class Arrival:
    """A message, and what it is in the spec."""

    message: Message
    in_spec: Any = None
    """None if the spec has no such message. It can then tell the node only a term."""
    probe: Any = None


def any_message(scene: Scene, kind: type[Message], sender: int) -> Message:
    """Any message of a kind."""
    values: dict[str, Any] = {"sender": sender, "receiver": scene.world.me}
    values["term"] = number("m.term", 1, LIMIT - 1)
    for name, field in kind.__dataclass_fields__.items():
        if name not in values:
            values[name] = _any_field(scene, kind, name, str(field.type), values)
    return build(kind, **values)


def _any_field(scene: Scene, kind: type, name: str, type_: str, before: dict[str, Any]) -> object:
    if type_ == "int":
        return number(f"m.{name}", 0, LIMIT - 1)
    if type_ == "Entries":
        return _any_entries(before["prev_log_index"], before["sender"] in scene.world.peers)
    if type_ == "Snapshot":
        snapshot = scene.any_snapshot("m.snapshot")
        is_short = all_of(snapshot.last_index < LIMIT, snapshot.last_term < LIMIT)
        now.run.assume(all_of(is_short, snapshot.last_term >= 0))
        return snapshot
    shapes = {
        "bool": FLAG,
        "bytes": BYTES,
        "list[bytes]": ListOf(BYTES),
        "list[int]": ListOf(NUMBER),
    }
    if type_ not in shapes:
        raise UnknownField(
            kind, name, f"{kind.__name__}.{name} has a type without a shape, {type_}"
        )
    return shapes[type_].any(f"m.{name}")


def _any_entries(previous: int, is_from_peer: bool) -> Entries:
    if is_from_peer and flag("m has entries"):  # no lemma would say that a stranger's are sorted
        first, last = previous + 1, number("m.last", previous + 1)
    else:
        first, last = now.run.new("m.first_index", int), previous
    terms, commands = columns(any_log("m", previous, last), previous, last)
    return build(Entries, first_index=first, terms=terms, commands=commands)


def arrival_of(scene: Scene, m: Message) -> Arrival:
    """Tell the spec that a peer has sent a message. `judge.py` claims this of the sender."""
    spec, probe = scene.spec, None
    if isinstance(m, messages.AppendEntries | messages.InstallSnapshot):
        probe = Probe(m.term, m.sender, m.read_round)
        now.run.assume(spec.contains("probes", probe))
    if isinstance(m, messages.AppendReply):
        echo = Echo(m.term, m.sender, m.read_round)
        now.run.assume(spec.contains("echoes", echo, m.read_round > 0))
        spec.use(*LEMMAS["echoes"])
    found = spec_message(m, SymbolicNames(lambda: any_log("m", 0, 0)))
    if found is None:
        return Arrival(m)
    variable, in_spec = found
    for name in {variable, RELEASED.get(variable, variable)}:
        now.run.assume(spec.contains(name, in_spec))
    spec.use(*LEMMAS[variable])
    if isinstance(m, messages.InstallSnapshot):
        spec.use(*LEMMAS["snapshots"])
    return Arrival(m, in_spec, probe)
