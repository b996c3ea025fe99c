"""Version 1 of the folder, the backup and the frames.

Never regenerate these samples: add new ones.
"""

import json
from pathlib import Path

import pytest

from ionian.impl.raft import Entries, messages
from ionian.impl.raft.new_fields import RELEASED, new_fields
from ionian.service.replica.machine.digests import Mark
from ionian.service.replica.machine.entries import UNVERSIONED, Batch, decode_batch, encode_batch
from ionian.service.replica.machine.sessions import Sessions
from ionian.service.replica.network import frames
from ionian.service.replica.roster import Roster
from tests.service.replica.clusters import Journal, with_cluster
from tests.service.replica.power import fill

pytestmark = pytest.mark.inside

SAMPLES = Path(__file__).with_name("version-1.json")
COMMANDS = [None, True, -(2**70), 1.5, "é" * 40, b"\xff", (1, [2]), {(3,): {4}}, frozenset({5})]
FRAMES = [
    frames.Handshake(
        Roster("name", (1, 2), "origin", 1, 7, {1: "a"}, {2: "127.0.0.1:1"}), 2, True, False
    ),
    frames.Offer(term=3, last_index=4, last_term=2, data=b"x", read_round=5),
    frames.Part(number=1, data=b"x"),
    frames.Stored(),
    frames.Change(seen_index=3, voters=(1,), learners=(2,)),
    frames.TransferLeadership(term=3, target=2),
    frames.LogLost(),
    messages.AppendEntries(9, 1, 2, 3, 4, Entries(4, [5], [b"x"]), 6, 7),
    messages.AppendReply(9, 1, 2, False, 3, 4, 5, 6, 7),
    messages.RequestVote(9, 1, 2, 3, 4, True, False),
    messages.VoteReply(9, 1, 2, True, False),
    messages.Proposal(9, 1, 2, [b"x"]),
    messages.ReadRequest(9, 1, 2, b"x"),
    messages.ReadReply(9, 1, 2, b"x", 3),
    messages.TimeoutNow(9, 1, 2),
]


def samples(kind):
    return {
        name: bytes.fromhex(text) for name, text in json.loads(SAMPLES.read_text())[kind].items()
    }


def encoded(sent):
    return frames.encode(frames.from_message(sent) if isinstance(sent, messages.Message) else sent)


def new_fields_of(name):
    name = "InstallSnapshot" if name == "Offer" else name
    return name in RELEASED and new_fields(getattr(messages, name))


@pytest.mark.parametrize("sent", FRAMES, ids=lambda sent: type(sent).__name__)
def test_a_frame_keeps_its_bytes(sent):
    name = type(sent).__name__
    names_in_samples = {"Handshake": "Greeting", "TransferLeadership": "HandOver"}
    data = samples("frames")[names_in_samples.get(name, name)]
    if new_fields_of(name):  # a feature may append fields, which a release ignores
        assert encoded(sent)[1:].startswith(data[1:])
    elif name == "Handshake":  # from 16 fields on, msgspec gives a map the longer header
        assert encoded(sent) == data.replace(b"\x87", b"\xde\x00\x07", 1)
    else:
        assert encoded(sent) == data
    frame = frames.decode(data)
    assert (frames.to_message(frame, 1, 2) or frame) == sent


def test_a_report_and_an_entry_with_a_version_keep_their_bytes():
    report = frames.Report(1, 2, 3, 4, [5, 2**32 - 1], 6, True, 7)
    assert frames.encode(report).hex() == "9908010203049205ceffffffff06c307"
    batch = Batch(1, 2, 3, 4, [b"x"])
    for version, text in (
        (UNVERSIONED, "950102030491c40178"),
        (2, "c10000000000000002950102030491c40178"),
    ):
        assert encode_batch(batch, version).hex() == text
        assert decode_batch(bytes.fromhex(text)) == batch


def test_a_digest_counts_only_at_its_own_index():
    """Release 0.2.0 took it for a session, and copied it into its later snapshots."""
    sessions = Sessions(Journal(), 9, 9, None)
    list(sessions.apply(Batch(1, 1, 0, 0, [b"\0"])))
    written = sessions.digests.last
    snapshot = list(sessions.snapshot())
    for index, mark in ((1, written), (7, Mark(origin=7, index=7, digest=0))):
        sessions.restore(snapshot, index)
        assert sessions.digests.last == mark


@with_cluster
async def test_a_folder_and_a_backup_open(cluster):
    fill(cluster.folder(1), samples("folder"))
    backup = fill(cluster.folder("backups"), samples("backups")) / "backup"
    replica = await cluster.start(1, members={1: cluster.addresses[1]})
    await cluster.start(2, members=None, from_backup=backup)
    assert await cluster.agreed() == 2 * COMMANDS
    assert 0 < replica.status().snapshot_index < replica.status().last_index - len(COMMANDS)
