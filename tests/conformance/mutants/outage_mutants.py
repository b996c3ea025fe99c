"""Bugs with which something promised never happens, so that a connected quorum can be stuck."""

from dataclasses import replace
from functools import partial

from ionian.impl.paxos import Phase
from ionian.impl.raft import Role, election, membership
from ionian.impl.raft.progress import Flow
from tests.conformance.mutants.injection import Replacement, keeping, seeing, setting

_multi_paxos = partial(Replacement, package="multi_paxos")
_paxos = partial(Replacement, package="paxos")


def _unless(condition):
    return lambda original, node, *rest: None if condition(node) else original(node, *rest)


def _never_stands(name, condition, rule=""):
    return Replacement(
        name, "membership.may_stand", lambda f, node: f(node) and not condition(node), rule=rule
    )


def _is_named(node):
    return node.id in (*node.voters.nodes, *node.members.next_voters)


def _grants_pre_votes_to_any_log(handle, node, m):
    handle(node, replace(m, last_log_term=m.term) if m.pre_vote else m)


def _without_check_quorum(attribute="config"):
    return seeing(attribute, lambda node: replace(getattr(node, attribute), check_quorum=False))


def _sticks_without_check_quorum(sticks, node, m):
    return sticks(node, replace(m, pre_vote=True))


def _sticks_with_any_option(sticks, node, m):
    return seeing("config", lambda n, _: replace(n.config, check_quorum=True))(sticks, node, m)


def _sends_a_snapshot(node):
    target = node.transfer_target
    return target is not None and node.progress[target].flow is Flow.SNAPSHOT


def _retries_at_once(back_off, proposer, m):
    back_off(proposer, m)
    proposer._phase_1a()


def _stands_at_once(nack, node, m):
    was_refused = node.role.value != "follower"
    nack(node, m)
    if was_refused and node.role.value == "follower":
        node._stand()


OF_SPEC_RULES = (
    _never_stands(
        "a next voter never stands",
        lambda node: node.id in {*node.members.next_voters} - {*node.voters.nodes},
        "next voters stand",
    ),
    _never_stands(
        "a removed voter stops standing at once",
        lambda node: not _is_named(node) and node.id in membership._previous(node).old_voters,
        "stand until the removal is committed",
    ),
    _never_stands(
        "a cancelled voter stops standing at once",
        lambda node: not _is_named(node) and node.id in membership._previous(node).next_voters,
        "stand until the removal is committed",
    ),
    Replacement(
        "any log gets a pre-vote",
        "election.handle_request_vote",
        _grants_pre_votes_to_any_log,
        rule="a pre-vote compares the logs",
    ),
)
"""One for each part of a rule that a spec needs for liveness."""

OF_PROMISES = (
    _never_stands(
        "an old voter never stands",
        lambda node: node.id in {*node.members.old_voters} - {*node.members.voters},
    ),
    _never_stands("a node with a compacted log never stands", lambda n: n.log.first_index() > 1),
    Replacement(
        "all timeouts are equal",
        "state.State.reset_election_timer",
        setting("timeout", lambda node: node.config.election_ticks),
    ),
    Replacement(
        "nobody asks for pre-votes",
        "election._ask_for_pre_votes",
        lambda _, node: election.campaign(node, transfer=False),
    ),
    Replacement(
        "a candidate never tries again",
        "election.on_election_timeout",
        _unless(lambda n: n.role is Role.CANDIDATE),
    ),
    Replacement(
        "a deaf leader never steps down", "core.Raft._leader_tick", _without_check_quorum()
    ),
    Replacement(
        "followers stick to a deaf leader",
        "election.sticks_to_leader",
        _sticks_without_check_quorum,
    ),
    Replacement("a transfer never ends", "transfer.transfer_tick", keeping("transfer_target")),
    Replacement(
        "a transfer waits for a snapshot forever",
        "transfer.transfer_tick",
        _unless(_sends_a_snapshot),
    ),
    Replacement("a removed leader never steps down", "membership.must_step_down", lambda *_: False),
    Replacement("a leader sends no heartbeats", "replication.send_heartbeats", lambda *_: None),
    Replacement("committed bytes still count", "core.Raft.ready", keeping("uncommitted_bytes")),
    _multi_paxos("a deaf leader never steps down", "contact.Contact.tick", lambda *_: True),
    _multi_paxos(
        "followers stick to a deaf leader", "node.Node._sticks_to_leader", _sticks_with_any_option
    ),
    _multi_paxos(
        "a node that has followed a leader never stands",
        "node.Node._stand",
        _unless(lambda node: node.leader is not None),
    ),
    _multi_paxos(
        "a node that is behind never stands",
        "node.Node._stand",
        _unless(lambda node: node._log.last_slot > node.commit_index),
    ),
    _multi_paxos(
        "a candidate never asks again",
        "node.Node._stand",
        _unless(lambda node: node._candidacy is not None),
    ),
    _multi_paxos("a refused candidate stays one", "node.Node._nack", lambda *_: None),
    _multi_paxos("a refused candidate stands at once", "node.Node._nack", _stands_at_once),
    _multi_paxos("a leader repeats nothing", "leadership.Leadership.tick", lambda *_: None),
    _paxos(
        "a Prepare is never repeated",
        "proposer.Proposer.tick",
        _unless(lambda proposer: proposer.phase is Phase.PREPARING),
    ),
    _paxos(
        "an Accept is never repeated",
        "proposer.Proposer.tick",
        _unless(lambda proposer: proposer.phase is Phase.ACCEPTING),
    ),
    _paxos("a refused proposer never outbids", "proposer.Proposer._back_off", lambda *_: None),
    _paxos("a refused proposer outbids at once", "proposer.Proposer._back_off", _retries_at_once),
)
