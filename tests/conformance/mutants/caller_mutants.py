"""Bugs that show only if the caller retries after an error, or stops a removed node."""

from ionian.impl.raft import removal
from tests.conformance.mutants.injection import Replacement


def _continues(original, node, *arguments):
    try:
        return original(node, *arguments)
    finally:
        node.is_mid_call = False


def _reads_the_clock_last(append, node, commands):
    append(node, commands)
    if node.read_lease is not None:
        node.read_lease.may_commit()


def _reads_the_clock_again(ask, node, *arguments):
    node._read_clock()
    ask(node, *arguments)


HALF_CALLS = (
    *[
        Replacement(f"a node continues after half of {method}", f"core.Raft.{method}", _continues)
        for method in ("ready", "step", "advance")
    ],
    Replacement("a proposal reads the clock last", "state.State.append", _reads_the_clock_last),
    Replacement("a failed node accepts a read", "core.Raft.read", lambda *_: None),
    Replacement(
        "a candidate reads the clock after it has won",
        "node.Node._ask_for_lease",
        _reads_the_clock_again,
        package="multi_paxos",
    ),
)
STOPS_EARLY = Replacement(
    "a node may stop before its removal is committed", "removal._latest_is_confirmed", lambda *_: 1
)
STOPS_BEFORE_IT_JOINS = Replacement(
    "a node that has yet to join may stop",
    "removal._holds_removal",
    lambda _, node: not node.is_member,
)
NEVER_STOPS = Replacement(
    "a node that holds its removal does not ask for the commit",
    "removal.ask",
    lambda ask, node: removal.is_member(node) and ask(node),
)
