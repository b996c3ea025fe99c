"""The commands that the clients of a run propose.

The setting `commands` has patterns, which the clients use in turn. The number of the request
replaces `%d`. No pattern has a line break, because the runs' state machine separates commands so.
"""

from collections.abc import Sequence
from random import Random

from ionian.impl.raft import Members

PLAIN = b"command %d"
_UNUSUAL = (
    b"\xff\xff\xff\xff\xff\xff\xff\xff%d",  # it sorts after Raft's configurations
    b"\xff\xff\xff\xff\xff\xff\xff\xff%d",
    b"\0\0\0\0%d\0\0\0\0",
    b" \t\r %d \t\r ",
    b"\x80\xc3(\xfe%d,;:\\",  # it is not UTF-8
)
"""They are as long as the plain ones, so a run has the same batches with either."""
_NON_MEMBER = 987654321


def _configuration() -> bytes:
    return Members((_NON_MEMBER,)).encode()


def _near_misses() -> list[bytes]:
    """Commands that Raft must accept, although they nearly begin with a configuration."""
    pattern = _configuration().replace(b"%d" % _NON_MEMBER, b"%d")
    return [pattern[:-1], pattern[1:], b"\0" + pattern, pattern.replace(b"%d", b"%d ")]


def draw_patterns(random: Random, protocol: str) -> tuple[bytes, ...]:
    """One to three patterns. Single-Decree Paxos also has to choose an empty value."""
    special = {"raft": _near_misses(), "paxos": [b""]}.get(protocol, [])
    pool = [PLAIN, *_UNUSUAL, *(special if random.random() < 0.4 else [])]
    return tuple(random.sample(pool, random.randint(1, 3)))


def command_from(patterns: Sequence[bytes], number: int, name: bytes = b"") -> bytes:
    """The command of a request. `name` replaces its number in the pattern."""
    return patterns[number % len(patterns)].replace(b"%d", name or b"%d" % number)


def with_reserved(protocol: str, number: int, command: bytes) -> list[bytes]:
    """A reserved command, alone or in a batch with a client's command. Requests take turns."""
    reserved = [b""]
    if protocol == "raft":
        reserved += [_configuration(), _configuration() + command]
    kind, position = divmod(number, 4)
    one = reserved[-1 - kind % len(reserved)]
    return ([one], [one], [command, one], [one, command])[position]
