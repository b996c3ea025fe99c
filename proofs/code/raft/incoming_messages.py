"""Any message that can arrive at a node.

A message *from a peer* has the right receiver, a term above 0, and numbers from 0 to 2^63 - 1. If
the spec has such messages, it is one that the spec has released. The spec also has the records that
it carries (`../mapped.py`). Everything else that the proof knows about it comes from a lemma of the
spec's proof. The proof assumes nothing about any other message.
"""

from dataclasses import dataclass
from typing import Any

from ionian.conformance.raft.refinement.rules.removal_contexts import REMOVAL_ANSWER
from ionian.conformance.raft.refinement.translation import spec_message
from ionian.impl.raft import Entries, Snapshot, messages
from ionian.impl.raft.messages import Message
from ionian.model_check.prove_code.shapes import (
    BYTES,
    FLAG,
    NUMBER,
    ListOf,
    Shape,
    Table,
    UnknownField,
    build,
)
from ionian.model_check.prove_code.shapes.declared import demand_types
from ionian.model_check.prove_code.values.choices import type_of
from ionian.model_check.prove_code.values.clusters import LIMIT, is_unseen
from ionian.model_check.prove_code.values.lists import holds_item
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.terms import all_of, any_of, flag, implies, not_, number
from ionian.model_check.prove_code.values.writes import fields_of
from ionian.proofs.code.mapped import Carried
from ionian.proofs.code.raft.fields import SNAPSHOT
from ionian.proofs.code.raft.inner import INDEX
from ionian.proofs.code.raft.pre_state import PreState, any_log, columns
from ionian.proofs.code.raft.world import SymbolicNames
from ionian.type_hints import field_types, short_name

_PLAIN: dict[object, Shape] = {
    bool: FLAG,
    bytes: BYTES,
    list[bytes]: ListOf(BYTES),
    list[int]: ListOf(NUMBER),
}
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
}


@dataclass(frozen=True)
class Arrival:
    """A message that `Raft.step` gets, and the spec's message that it represents.

    `handle_append_entries` trusts its message to come from an elected leader, which the receiver
    cannot check. The proof may assume that only if the spec has sent the message, and the sender's
    own proof claims this. Keeping `in_spec` apart from `message` limits that trust. Otherwise a
    node that counts a pre-vote or a non-member's vote would be proved.
    """

    message: Message
    in_spec: Any = None
    """None if the spec has no such message. It can then tell the node only a term."""
    probe: Any = None
    is_from_a_peer: bool = True


def from_a_peer(pre_state: PreState, kind: type[Message], sender: int) -> Arrival:
    """Any message of a kind that a peer has sent. `refinement.py` claims all this of the sender."""
    given: dict[str, object] = {"sender": sender, "receiver": pre_state.world.me}
    m = _any_message(pre_state, kind, given)
    now.run.assume(_has_usual_numbers(m))
    may_be_a_notice = kind is messages.ReadReply and pre_state.has_changes
    if isinstance(m, messages.ReadRequest | messages.ReadReply) and not may_be_a_notice:
        now.run.assume(m.context != REMOVAL_ANSWER)
    return _arrival_of(pre_state, m)


def from_outside(pre_state: PreState, kind: type[Message]) -> Arrival:
    """Any other message of a kind: from a non-member, for another node, or malformed.

    Nothing is known of such a message, so the node must not act on it, except by adopting its term.
    """
    demand_types(Snapshot, last_index=int, last_term=int, data=bytes)
    # Only a peer has claimed that its snapshots have this cluster's state.
    names = [name for name, type_ in _types_of(kind).items() if type_ is Snapshot]
    snapshots = {name: SNAPSHOT.any(f"m.{name}") for name in names}
    w = pre_state.world
    m = _any_message(pre_state, kind, snapshots)
    now.run.assume(not_(is_unseen(pre_state.voters, m.sender)))  # a member that sends is watched
    is_from_peer = holds_item(w.peers, m.sender)
    now.run.assume(not_(all_of(is_from_peer, m.receiver == w.me, _has_usual_numbers(m))))
    # A node whose members may change answers each valid id. So each such sender is a peer.
    has_changed = getattr(w.node.log.configurations, INDEX) > 0
    may_change = any_of(w.node.config.dynamic_members, has_changed)
    is_known = any_of(is_from_peer, m.sender == w.me, m.sender <= 0, m.sender >= LIMIT)
    now.run.assume(implies(may_change, is_known))
    for part in fields_of(m).values():
        if type(part) is Entries:
            part.first_index = NUMBER.any("any first index")
            part.commands = ListOf(BYTES).any("any commands")
    return Arrival(m, is_from_a_peer=False)


def plain_fields_of(kind: type[Message]) -> Table:
    """What the receiver assumes of a message's flags, bytes and lists."""
    return {name: _PLAIN[type_] for name, type_ in _types_of(kind).items() if type_ in _PLAIN}


def _types_of(kind: type) -> dict[str, object]:
    return field_types(kind, known=(Entries, Snapshot))


def _any_message(pre_state: PreState, kind: type[Message], values: dict[str, Any]) -> Message:
    for name, type_ in _types_of(kind).items():
        if name not in values:
            values[name] = _any_field(pre_state, kind, name, type_, values)
    return build(kind, **values)


def _has_usual_numbers(m: Message) -> bool:
    numbers: list[Any] = [value for value in fields_of(m).values() if type_of(value) is int]
    if isinstance(m, messages.InstallSnapshot):
        numbers += [m.snapshot.last_index, m.snapshot.last_term]
    return all_of(m.term > 0, *[all_of(n >= 0, n < LIMIT) for n in numbers])


def _any_field(
    pre_state: PreState, kind: type, name: str, type_: object, before: dict[str, Any]
) -> object:
    if type_ is int:
        return now.run.new(f"m.{name}", int, 1 if name == "term" else 0)
    if type_ is Entries:
        follows = issubclass(kind, messages.AppendEntries) and name == "entries"
        return _any_entries(before["prev_log_index"] if follows else NUMBER.any(f"m.{name}.after"))
    if type_ is Snapshot:
        return pre_state.any_snapshot(f"m.{name}")
    if type_ not in _PLAIN:
        raise UnknownField(
            kind, name, f"{kind.__name__}.{name} has a type without a shape, {short_name(type_)}"
        )
    return _PLAIN[type_].any(f"m.{name}")


def _any_entries(previous: int) -> Entries:
    if flag("m has entries"):
        first = previous + 1
        last = number("m.last", previous + 1)
    else:
        first = now.run.new("m.first_index", int)
        last = previous
    terms, commands = columns(any_log("m", previous, last), previous, last)
    return build(Entries, first_index=first, terms=terms, commands=commands)


def _arrival_of(pre_state: PreState, m: Message) -> Arrival:
    """Assume that the spec has released a peer's message, and the lemmas about such messages."""
    spec = pre_state.spec
    carried = Carried(pre_state.basis.variant, pre_state.world, m)
    carried.assume()
    found = spec_message(m, SymbolicNames(lambda: any_log("m", 0, 0)))
    if found is None:
        return Arrival(m)
    variable, in_spec = found
    for name in {variable, RELEASED.get(variable, variable)}:
        now.run.assume(spec.contains(name, in_spec))
    spec.use(*LEMMAS[variable])
    if isinstance(m, messages.InstallSnapshot):
        spec.use(*LEMMAS["snapshots"])
    is_a_request = variable == "append_requests"
    return Arrival(m, in_spec, carried.records("probes")[-1] if is_a_request else None)
