"""After a read arrives, its node must hear from a member of each quorum."""

import pytest

from ionian.conformance.oracles.reads import Reads
from ionian.impl.host.events import Deliver, FinishWrite
from ionian.impl.raft import ReadState


@pytest.mark.parametrize(
    ("run", "safe"),
    [
        ("read 2>1 3>1 arrive", True),
        ("read 3>2 arrive 2>1 arrive", True),
        ("read 2>1 3>2 arrive", False),
        ("read 2>1 2>1 arrive", False),
        ("2>1 read 3>1 arrive", False),
    ],
)
def test_n1_of_five_nodes_must_hear_from_two_others(run, safe):
    reads, on_their_way = Reads(range(1, 6), lambda nodes: len(nodes) > 2), []
    reads.asked(b"an earlier read", 0)
    for word in run.split():
        if word == "read":
            reads.asked(b"read", 0)
        elif word == "arrive":
            for delivery in on_their_way:
                reads.observe(delivery)
        else:
            on_their_way.append(Deliver(int(word[2]), message := object()))
            reads.observe(FinishWrite(int(word[0]), [message]))
    assert (reads.wrong(1, [ReadState(b"read", 0)]) == "") is safe
