"""Raft's messages as bytes, for a transport of the user's."""

from contextlib import suppress

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ionian.impl.raft import Message, MessageError
from ionian.impl.runtime.wire import decode_message, encode_message
from ionian.service.replica.network import frames
from tests.impl.runtime.test_message_frames import released_messages

pytestmark = pytest.mark.inside
FROM_1_TO_2 = b"\x93\x01\x02"
ENCODED = [encode_message(message) for message, _ in released_messages()]


def test_each_message_is_its_two_nodes_and_its_released_frame():
    for message, frame in released_messages():
        assert decode_message(FROM_1_TO_2 + frame) == message
        assert decode_message(encode_message(message)) == message


def test_other_bytes_are_refused():
    cut = [data[:end] for data in ENCODED for end in range(len(data))]
    for data in (*cut, ENCODED[0] * 2, FROM_1_TO_2 + frames.encode(frames.Ping())):
        with pytest.raises(MessageError, match="encode_message"):
            decode_message(data)


@given(st.sampled_from(ENCODED), st.integers(0, 20), st.binary(max_size=4))
def test_damaged_bytes_raise_no_other_error(data, at, damage):
    with suppress(MessageError):
        assert isinstance(decode_message(data[:at] + damage + data[at + 1 :]), Message)
