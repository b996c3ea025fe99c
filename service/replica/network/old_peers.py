"""Refuses the peers whose handshake shows a release before 0.12.0.

No handshake names its release. Up to 0.5.0, the roster has a lower level. In 0.6.0, each `Reader`
lacks its last field. From 0.7.0 on, the handshakes have the same form, so those peers pass.
"""

from msgspec import Raw, Struct, field, msgpack

from ionian.service.replica.roster import LEVEL_OF_0_12

_READER_FIELDS = 6
"""Release 0.12.0 sends so many, even for a reader that it has from an old folder."""


class _Roster(Struct):
    """Its readers are not decoded, because a `Reader` would fill in the missing field."""

    node: int
    founders: list[int]
    level: int = 0
    readers: dict[int, list[Raw]] = field(default_factory=dict)


class _Handshake(Struct, array_like=True, tag=1):
    roster: _Roster


_decode = msgpack.Decoder(_Handshake).decode


def refusal(handshake: bytearray) -> str:
    """Why the sender of a valid, encoded handshake is too old; empty if nothing shows that."""
    roster = _decode(handshake).roster
    if not roster.founders:  # it only asks, and a joining node of 0.12.0 has no level yet
        return ""
    has_all_fields = all(len(reader) >= _READER_FIELDS for reader in roster.readers.values())
    if roster.level >= LEVEL_OF_0_12 and has_all_fields:
        return ""
    return f"node {roster.node} runs a release of Ionian before 0.12.0; upgrade it to 0.12.0 first"
