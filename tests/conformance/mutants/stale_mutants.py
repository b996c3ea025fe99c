"""Slips of refactors: a forgotten reset, a stale cache, or a list that is used again."""

from functools import cache

from ionian.impl.raft import Role
from tests.conformance.mutants.injection import Replacement, keeping, seeing, setting


def _nodes_of_the_highest_change():
    highest = {}

    def instead(known, node):
        present = node.log.configurations.index, known(node)
        highest[node] = max(highest.get(node, present), present)
        return highest[node][1]

    return instead


def _cached(key):
    """The function's result is kept for each key, which is computed from its arguments."""
    results = {}
    return lambda original, *given: results.setdefault(key(*given), original(*given))


def _reusing(name):
    """Each Leadership of a node takes an attribute over from the first one."""
    first = {}
    return setting(name, lambda leads, *_: first.setdefault(leads._log, getattr(leads, name)))


def _keeps_empty_answers(ready, node):
    handed_out = ready(node)
    if not handed_out.read_states:
        node.read_states = handed_out.read_states
    return handed_out


def _reports_only_roles(ready, node):
    role = node._handed_soft_state.role
    handed_out = ready(node)
    if node.role is role is Role.FOLLOWER:
        handed_out.soft_state = None
    return handed_out


@cache
def _earlier_promisers(tally):
    return set()


def _counts_earlier_promises(promise, candidacy, acceptor, votes):
    earlier = _earlier_promisers(candidacy._tally)
    earlier.add(acceptor)
    candidacy.promised = sum(candidacy._tally.bit[n] for n in earlier)
    has_won = promise(candidacy, acceptor, votes)
    if has_won:
        earlier.clear()
    return has_won


def _of_multi_paxos(name, function, instead):
    return Replacement(name, function, instead, package="multi_paxos")


STALE = {
    "is-member": Replacement(
        "a cache of the members survives a truncation",
        "removal._known",
        _nodes_of_the_highest_change(),
    ),
    "may-stop": Replacement(
        "a lost addition counts as a membership",
        "removal.remember_membership",
        setting("was_member", lambda node: node.was_member or node.is_member),
    ),
    "transfer-ends": Replacement(
        "a transfer inherits the age of the last one",
        "transfer.transfer_leadership",
        keeping("transfer_elapsed"),
    ),
    "ready-is-a-value": Replacement(
        "a node keeps the empty list of a Ready", "core.Raft.ready", _keeps_empty_answers
    ),
    "soft-state": Replacement(
        "a follower does not report a new leader", "core.Raft.ready", _reports_only_roles
    ),
    "has-ready": Replacement(
        "has_ready overlooks answered reads",
        "core.Raft.has_ready",
        seeing("read_states", lambda _: []),
    ),
    "counters": Replacement(
        "a new role resets a counter",
        "state.State.take_role",
        setting("refused_proposals", lambda *_: 0),
    ),
    "known-leader": _of_multi_paxos(
        "the leader survives a new ballot", "node.Node._wait_for_leader", keeping("leader")
    ),
    "counted-votes": _of_multi_paxos(
        "the promises of a lost election count for the next",
        "leadership.Candidacy.promise",
        _counts_earlier_promises,
    ),
    "repeats": _of_multi_paxos(
        "the followers' progress survives a new ballot",
        "leadership.Leadership.__init__",
        _reusing("_progress"),
    ),
    "returned-index": _of_multi_paxos(
        "the returned slot is cached until the next Ready",
        "leadership.Leadership.take",
        _cached(lambda leads, _: (leads, leads._next_slot)),
    ),
}
"""By the name of the check that finds each."""
