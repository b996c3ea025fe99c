"""Tells the fields that a feature adds to a message from those that were released.

To add a field, write it last in its class in `messages.py`, with a default. To add a message, also
name its class in `Message`, and give it a handler in `core.py`. The check of a message, the
runtime's frames and the traces follow from the classes.
"""

from dataclasses import fields
from typing import Any

HEADER = ("term", "sender", "receiver")
"""Every message begins with these fields."""
RELEASED: dict[str, tuple[str, ...]] = {
    "RequestVote": ("last_log_index", "last_log_term", "pre_vote", "transfer"),
    "VoteReply": ("vote_granted", "pre_vote"),
    "AppendEntries": ("prev_log_index", "prev_log_term", "entries", "leader_commit", "read_round"),
    "AppendReply": (
        "success",
        "match_index",
        "read_round",
        "prev_log_index",
        "hint_index",
        "hint_term",
    ),
    "InstallSnapshot": ("snapshot", "read_round"),
    "Proposal": ("commands",),
    "ReadRequest": ("context",),
    "ReadReply": ("context", "read_index"),
    "TimeoutNow": (),
}
"""What every release sends after the header, in this order. Never edit it: peers depend on it."""


def new_fields(kind: Any) -> tuple[str, ...]:
    """The names of the other fields of a message's class."""
    known = (*HEADER, *RELEASED.get(kind.__name__, ()))
    return tuple(field.name for field in fields(kind) if field.name not in known)
