"""A wrong message is compared with its nearest counterpart in the spec."""

from itertools import permutations

import pytest

from ionian.conformance.oracles.violation import NO_MESSAGE, NOT_SENT, Difference, wrong_message
from ionian.spec.raft import AppendReply


def reply(term, match_index, success=True):
    return AppendReply(term=term, follower="n1", success=success, match_index=match_index)


@pytest.mark.parametrize("wanted", [*permutations([reply(1, 2), reply(2, 0, False), reply(2, 1)])])
def test_the_counterpart_has_the_same_term_and_the_fewest_other_fields(wanted):
    sent = Difference("append_replies", "", NO_MESSAGE, reply(2, 2))
    unsent = [Difference("append_replies", "", each, NOT_SENT) for each in wanted]
    assert wrong_message("n1", [sent, *unsent]) == (
        "n1's AppendReply has match_index 2; it must have match_index 1"
    )
