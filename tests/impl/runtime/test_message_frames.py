"""A new field or class of Raft's messages reaches the peer, or the import says what to add."""

import pytest

from ionian.impl.raft import Snapshot, messages
from ionian.impl.raft.new_fields import RELEASED
from ionian.impl.runtime.message_frames import offered
from ionian.service.replica.network import frames
from tests.impl.changed_copy import ChangedCopy
from tests.service.replica.test_formats import FRAMES, samples

pytestmark = pytest.mark.inside

SNAPSHOT = messages.InstallSnapshot(3, 1, 2, Snapshot(4, 2, b"x"), 5)
TRIPS = """
from dataclasses import replace
from ionian.impl.raft import messages
from ionian.service.replica.network import frames
from ionian.impl.runtime import message_frames
from tests.impl.runtime.test_message_frames import released_messages, received

for old, data in released_messages():
    assert received(data) == old
    new = replace(old, terms=7, urgent=True, data=b"\\xff")
    data = frames.encode(frames.from_message(new))
    assert received(data) == new
    print(data.hex())
new = messages.Nudge(9, 1, 2, 5)
assert received(frames.encode(frames.from_message(new))) == new
"""


def released_messages():
    """One message of each class, with the frame that the first release wrote for it."""
    stored = samples("frames")
    found = [(m, stored[type(m).__name__]) for m in FRAMES if isinstance(m, messages.Message)]
    return [(SNAPSHOT, stored["Offer"]), *found]


def received(data):
    frame = frames.decode(data)
    return frames.to_message(frame, 1, 2) or offered(frame, 1, 2)


def test_an_offer_becomes_a_message_only_with_its_file():
    offer = frames.from_message(SNAPSHOT)
    assert frames.to_message(offer, 1, 2) is None
    assert offered(offer, 1, 2) == SNAPSHOT


@pytest.mark.slow
def test_new_fields_of_every_message_arrive_and_each_side_reads_the_other(tmp_path):
    """Two of the names are those of columns that the released frames have."""
    copy = ChangedCopy(tmp_path)
    for kind in RELEASED:
        copy.add_fields(kind, "terms: int = 0", "urgent: bool = False", 'data: bytes = b""')
    copy.add_class("Nudge", "index: int")
    longer = [bytes.fromhex(line) for line in copy.output_of(TRIPS).split()]
    assert {type(m).__name__ for m, _ in released_messages()} == set(RELEASED)
    assert [received(data) for data in longer] == [m for m, _ in released_messages()]


def add_a_complex_field(copy):
    copy.add_fields("VoteReply", "x: complex = 0j")
    copy.replace("raft/checks.py", "bool: _flag,", "bool: _flag, complex: _flag,")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("change", "advice"),
    [
        (lambda c: c.add_fields("TimeoutNow", "x: int"), "add a default to TimeoutNow.x"),
        (
            lambda c: c.replace("raft/messages.py", "    pre_vote:", "    x: int\n    pre_vote:"),
            "Begin with term, sender, receiver, last_log_index, last_log_term, pre_vote, transfer, "
            "and write each new field after those",
        ),
        (
            add_a_complex_field,
            "a frame cannot hold the type of VoteReply.x; declare it as int, bool or bytes",
        ),
        (
            lambda c: c.add_fields(
                "VoteReply", 'x: int = __import__("dataclasses").field(default=0, kw_only=True)'
            ),
            "declare VoteReply.x without `kw_only`",
        ),
        (lambda c: c.add_class("Nudge", is_a_message=False), "add Nudge to `Message`"),
        (
            lambda c: c.add_fields("Snapshot", "x: int = 0", file="raft/storage.py"),
            "no frame holds Snapshot.x; add it to InstallSnapshot instead",
        ),
    ],
)
def test_what_no_frame_can_hold_fails_the_import(change, advice, tmp_path):
    copy = ChangedCopy(tmp_path)
    change(copy)
    assert advice in copy.import_error("runtime.message_frames")
