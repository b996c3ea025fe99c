"""Mutants that stay safe, but cause a needless election or delay. A few can repeat it forever."""

from copy import copy

from ionian.impl.raft.messages import TimeoutNow
from tests.conformance.mutants.injection import Replacement, keeping, seeing, setting


def _ignores_refusals(handle, node, m):
    silent = [p for p in node.followers if not p.active and not m.success]
    handle(node, m)
    for p in silent:
        p.active = False


def _hands_over_at(index):
    def instead(_, node):
        target = node.transfer_target
        if target is not None and node.progress[target].match_index >= index(node):
            node.send(TimeoutNow(node.current_term, node.id, target))

    return instead


def _hands_over_to_anyone(_, node):
    for p in node.followers:
        if node.transfer_target is not None and p.match_index == node.log.last_index:
            node.send(TimeoutNow(node.current_term, node.id, p.id))


def _checks_its_quorum_early(become_leader, node):
    keeping("election_elapsed")(become_leader, node)
    for p in node.followers:
        p.active = False


def _draws_once(reset, node):
    node.election_elapsed = 0
    if not node.timeout:
        reset(node)


def _sticks_for_longer(sticks, node, m):
    return sticks(node, m) or (m.pre_vote and node.leader is not None)


def _with(attribute, name, change):
    def config(owner, *_):
        # Config would refuse some of these values beside a run's other options, such as a lease.
        changed = copy(getattr(owner, attribute))
        object.__setattr__(changed, name, change(changed))
        return changed

    return seeing(attribute, config)


def _repeats_late(tick, leads, out):
    for pending in leads._pending.values():
        if pending.sent_at == leads._now:
            pending.sent_at += leads._config.election_ticks
    tick(leads, out)
    for pending in leads._pending.values():
        if pending.sent_at == leads._now:
            pending.sent_at -= leads._config.heartbeat_ticks


def _yields_to_any_refusal(nack, node, m):
    nack(node, m)
    if node._leadership is not None:
        node._wait_for_leader()


def _forgets_answers(tick, contact, out):
    if contact._elapsed == contact._config.election_ticks - 2:
        contact.heard = contact._tally.bit[contact._config.id]
    return tick(contact, out)


def _skips_heartbeats(tell, leads, out):
    if leads.sent_commit < leads._log.commit_index or leads._now % 4 != 2:
        tell(leads, out)


def _multi_paxos(*arguments):
    return Replacement(*arguments, package="multi_paxos")


def _paxos(*arguments):
    return Replacement(*arguments, package="paxos")


DRAWN_ONCE = Replacement("a timeout is drawn once", "state.State.reset_election_timer", _draws_once)
ANY_SUCCESSOR = Replacement(
    "any follower that is up to date takes over",
    "transfer.hand_over_when_ready",
    _hands_over_to_anyone,
)
"""All followers start an election. If the target's requests always arrive last, it never wins."""
SPENT_TIMER = Replacement(
    "a transfer keeps the timer of the last one",
    "transfer.transfer_leadership",
    keeping("transfer_elapsed"),
)
"""After one abandoned transfer, each later one ends at the next tick.

Under steady writes, the leader's log then grows before the target's request for a vote arrives.
So the target loses each election.
"""
IGNORED_REFUSALS = Replacement(
    "CheckQuorum ignores refusals", "replication.handle_append_reply", _ignores_refusals
)
"""A follower that needs a snapshot only refuses. So it seems to be down, and never gets one."""
ENDLESS = (DRAWN_ONCE, ANY_SUCCESSOR, SPENT_TIMER, IGNORED_REFUSALS)
"""With these, every attempt can fail like the first, so they also break liveness."""

NEEDLESS = {
    IGNORED_REFUSALS: "steps down, but has heard a quorum",
    Replacement(
        "a new leader keeps its candidate's timer",
        "election.become_leader",
        _checks_its_quorum_early,
    ): "steps down, but has heard a quorum",
    Replacement(
        "a successor needs only the committed entries",
        "transfer.hand_over_when_ready",
        _hands_over_at(lambda node: node.commit_index),
    ): "has not acknowledged its whole log",
    ANY_SUCCESSOR: "is not the target of a transfer",
    SPENT_TIMER: "in one election",
    Replacement(
        "a voter sticks to a silent leader", "election.sticks_to_leader", _sticks_for_longer
    ): "election did not succeed",
    Replacement(
        "a new leader waits for two leases",
        "lease.Lease.__init__",
        setting("wait", lambda lease, *_: 2 * lease.wait),
    ): "the old lease has ended",
    DRAWN_ONCE: "the last timeouts in ticks were n1 [",
    _multi_paxos(
        "an old refusal deposes a leader", "node.Node._nack", _yields_to_any_refusal
    ): "steps down, but",
    _multi_paxos(
        "CheckQuorum forgets early answers", "contact.Contact.tick", _forgets_answers
    ): "has just heard a quorum",
    _multi_paxos(
        "a proposal is repeated after a timeout", "leadership.Leadership.tick", _repeats_late
    ): "did not repair a loss",
    _multi_paxos(
        "a follower catches up once in a timeout",
        "leadership.Leadership.behind",
        _with("_config", "heartbeat_ticks", lambda config: config.election_ticks - 1),
    ): "did not repair a loss",
    _multi_paxos(
        "some heartbeats are left out", "leadership.Leadership.tell_commit", _skips_heartbeats
    ): "heartbeat is late",
    _paxos(
        "a request is repeated late",
        "proposer.Proposer._ask",
        _with("config", "retry_ticks", lambda config: 2 * config.retry_ticks),
    ): "did not repair a loss",
    _paxos(
        "a refused proposer raises its ballot by one round",
        "proposer.Proposer._back_off",
        keeping("_highest_seen"),
    ): "second ballot is late or too low",
}
"""Each mutant, with a part of the reason in its report."""
