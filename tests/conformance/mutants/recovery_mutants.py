"""Bugs that show only on a lax storage, or while faults and writes continue."""

from ionian.impl.raft import membership
from tests.conformance.mutants.injection import Replacement, seeing


def _asks_again(load, log, snapshot):
    load(log, log._storage.snapshot())


def _host_trusts_its_own_answer(_, host, index):
    if snapshot := host.disk.storage.snapshot():
        host._restore(snapshot)


def _keeps_the_list(append, log, term, commands):
    is_empty = not log._commands
    append(log, term, commands)
    if is_empty:
        log._commands = commands


LAX = (
    Replacement("a start asks for the snapshot twice", "log.Log.load", _asks_again),
    Replacement(
        "a host trusts its own call for the snapshot",
        "raft_host.RaftHost._restore_up_to",
        _host_trusts_its_own_answer,
        package="host",
    ),
    Replacement(
        "a tick reads the storage while a snapshot is written",
        "log.Log.forget_compacted",
        seeing("snapshot", lambda _: None),
    ),
    Replacement("the log keeps the caller's list", "log.Log.append", _keeps_the_list),
)


def _has_voted(node):
    return node.id in node.voters.nodes or node.id in membership._previous(node).old_voters


def _all_hold(node, nodes, index):
    return all(p.match_index >= index for p in node.followers if p.id in nodes)


def _new_voters(node):
    return {*node.members.next_voters} - {*node.members.voters}


def _only_if(condition):
    return lambda original, node, *rest: original(node, *rest) if condition(node) else None


CANDIDATES = (
    Replacement(
        "a next voter does not stand",
        "membership.may_stand",
        lambda f, node: f(node) and _has_voted(node),
        rule="next voters stand",
    ),
    Replacement(
        "a next voter stops standing as soon as it is called off",
        "membership.may_stand",
        lambda f, node: f(node) and (_has_voted(node) or node.id in node.members.next_voters),
        rule="stand until the removal is committed",
    ),
)

UNDER_PERMANENT_FAULTS = (
    Replacement("nobody tells a removed member", "removal.handle_question", lambda *_: None),
    Replacement(
        "only the leader tells a removed member",
        "removal.handle_question",
        _only_if(lambda node: node.leader == node.id),
    ),
    Replacement(
        "a removed learner does not ask",
        "removal.ask",
        _only_if(lambda node: node.id in node.voters.nodes),
    ),
    Replacement(
        "a new voter waits for all voters",
        "membership.have_caught_up",
        lambda _, node: _all_hold(node, node.members.next_voters, node.catch_up_index),
    ),
    Replacement(
        "a new voter needs the last entry",
        "membership.have_caught_up",
        lambda _, node: _all_hold(node, _new_voters(node), node.log.last_index),
    ),
    Replacement(
        "a new voter waits for the learners",
        "membership.have_caught_up",
        lambda f, node: f(node) and _all_hold(node, node.members.learners, node.catch_up_index),
    ),
    Replacement(
        "a change goes on only when all is committed",
        "membership.proceed",
        _only_if(lambda node: node.commit_index == node.log.last_index),
    ),
    Replacement(
        "a change cannot be called off",
        "membership.change_members",
        _only_if(lambda node: not node.members.next_voters or node.leader != node.id),
    ),
    Replacement(
        "a transfer waits for all followers",
        "transfer.hand_over_when_ready",
        _only_if(lambda node: _all_hold(node, node.progress, node.log.last_index)),
    ),
    Replacement(
        "a read waits until all is committed",
        "reads.confirm_reads",
        _only_if(lambda node: node.commit_index == node.log.last_index),
    ),
)


def _restarts_the_timer(handle, node, m):
    node._timer.elapsed = 0
    handle(node, m)


OF_MULTI_PAXOS = tuple(
    Replacement(name, function, instead, package="multi_paxos")
    for name, function, instead in (
        ("a deaf leader stays", "contact.Contact.tick", lambda *_: True),
        (
            "an idle leader steps down",
            "node.Node._voted_up_to",
            _only_if(lambda n: n._reads._pending),
        ),
        ("nobody sticks to the leader", "node.Node._sticks_to_leader", lambda *_: False),
        ("a deposed leader restarts timers", "node.Node._commit", _restarts_the_timer),
        ("any candidate restarts timers", "node.Node._prepare", _restarts_the_timer),
    )
)


def _tests_the_storage(start, node, config, random, storage=None, *rest, **named):
    start(node, config, random, storage or None, *rest, **named)


def _trusts_the_commit_index(check, max_bal, log, applied):
    assert applied <= log.commit_index
    return check(max_bal, log, applied)


def _goes_back(to_apply, node):
    node._handed_index = min(node._handed_index, node.commit_index)
    return to_apply(node)


LAX_OF_MULTI_PAXOS = tuple(
    Replacement(name, function, instead, package="multi_paxos")
    for name, function, instead in (
        ("a false storage counts as none", "node.Node.__init__", _tests_the_storage),
        ("a start needs the last commit index", "restart.last_voted_in", _trusts_the_commit_index),
        ("a lost commit index repeats commands", "node.Node._to_apply", _goes_back),
    )
)
