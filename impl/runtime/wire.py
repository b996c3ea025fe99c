"""Raft's messages as bytes, for a program that embeds the core and has its own transport.

The bytes are a MessagePack array of the sender, the receiver, and the frame that replicas use for
that message (`message_frames.py`). So they share the frames' compatibility between
releases. They have no length prefix, no checksum and no authentication.
"""

from functools import reduce
from operator import or_
from typing import Any

from msgspec import DecodeError, defstruct, msgpack

from ionian.impl.raft import Message, MessageError
from ionian.impl.runtime.message_frames import FRAMES, from_message, offered, to_message

__all__ = ["decode_message", "encode_message"]

_Envelope: type = defstruct(
    "Envelope",
    [("sender", int), ("receiver", int), ("frame", reduce(or_, FRAMES.values()))],
    array_like=True,
)
_DECODER: msgpack.Decoder[Any] = msgpack.Decoder(_Envelope)


def encode_message(message: Message) -> bytes:
    """The bytes of a message from a Ready. Those of an InstallSnapshot hold the whole snapshot."""
    return msgpack.encode(_Envelope(message.sender, message.receiver, from_message(message)))


def decode_message(data: bytes) -> Message:
    """The message that `encode_message` has encoded.

    Raises MessageError if the bytes have another form. `Raft.step` checks the values.
    """
    try:
        envelope = _DECODER.decode(data)
    except (DecodeError, RecursionError) as error:
        problem = f"{error}; pass exactly the bytes of one call of encode_message"
        raise MessageError("Message", "encoding", problem) from None
    message = to_message(envelope.frame, envelope.sender, envelope.receiver)
    if message is None:  # replicas send a snapshot's file separately, so its frame is special
        return offered(envelope.frame, envelope.sender, envelope.receiver)
    return message
