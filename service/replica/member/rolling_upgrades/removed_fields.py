"""Keeps the recorded default of a removed field from filling a new field of the same name.

A record is final, because each node replays another part of the log, and all must fill in the same
value. So the new field cannot get a record of its own, and its release is refused instead.
"""

from ionian.impl.raft import Raft
from ionian.service.replica.disk.log import Log
from ionian.service.replica.errors import Outdated
from ionian.service.replica.machine import class_schemas, entries
from ionian.service.replica.machine.defaults import REMOVED, Encoded, field_of
from ionian.service.replica.machine.log_format import LogFormat
from ionian.service.replica.roster import Roster


def check_new_fields(node: Raft, roster: Roster, log: Log, reading: LogFormat) -> None:
    """Raise Outdated if a field that no member has had lately comes back with another default.

    Call this at the start, when `reading` has the records of the snapshot. Only what the folder
    holds counts: a record that arrives later may be one for this very release.
    """
    defaults = reading.defaults
    keys = _new_fields(node, roster, reading)
    recorded = _stored_records(log) | defaults.recorded if keys else {}
    for key in keys:
        if key in recorded and not defaults.is_same(defaults.own[key], recorded[key]):
            found = f"an earlier field {field_of(key)} was removed, and had another default"
            fix = "give the new field another name, or the default that the removed one first had"
            raise Outdated(f"{found}, which old data would get; {fix}")


def _new_fields(node: Raft, roster: Roster, reading: LogFormat) -> list[str]:
    """The keys of this node's defaults whose field no member's confirmed classes have."""
    own = reading.defaults.own
    readers = [roster.readers[member] for member in node.members.nodes if member in roster.readers]
    if not any(reader.is_binding or reader.ends_defaults for reader in readers):  # a new cluster
        return [key for key in own if key + REMOVED in reading.named_forms.baseline]
    if not all(reader.is_binding and reader.shapes for reader in readers):
        return []  # some member's classes are unknown
    if not any(reader.ends_defaults for reader in readers):
        return []  # a folder of an earlier release must open wherever it opened then
    known = {
        (owner, field)
        for reader in readers
        for owner, shape in class_schemas.announced(reader.shapes).items()
        for field in shape.names
    }
    return [key for key in own if field_of(key) not in known]


def _stored_records(log: Log) -> Encoded:
    storage = log.storage
    records: Encoded = {}
    for entry in storage.entries(storage.first_index(), storage.last_index()).commands:
        if found := entries.defaults_in(entry):
            records = found | records
    return records
