"""Mutants of `impl/paxos` and `impl/multi_paxos`."""

from copy import copy
from dataclasses import replace
from types import SimpleNamespace

from ionian.impl import paxos
from ionian.impl.multi_paxos import Accepted, Prepare, Promise
from ionian.impl.paxos import Ballot, Proposal
from tests.conformance.mutants.injection import Replacement, keeping, seeing, sent_early, setting


def _in_this_ballot(handle, node, m):
    handle(node, replace(m, ballot=node.max_bal))


def _votes_without_promising(vote, a, m):
    promised = a.state.max_bal
    vote(a, m)
    a.state = replace(a.state, max_bal=promised or m.ballot)


def _always_promises(_, a, m):
    a.state = replace(a.state, max_bal=m.ballot)
    a._outbox.append(paxos.Promise(m.ballot, a.config.id, m.sender, a.state.max_vote))


def _adds_up_all_ballots(handle, learner, m):
    voters = {n for _, senders in learner._votes.values() for n in senders}
    learner._votes[m.ballot] = m.value, voters
    handle(learner, m)


def _one_is_a_quorum(kind):
    def lax(config):
        changed = copy(config)  # a new Config would refuse these quorums
        vars(changed).update(is_quorum=bool, is_phase_1_quorum=bool, is_phase_2_quorum=bool)
        return changed

    return seeing("config", lambda p, m: lax(p.config) if type(m) is kind else p.config)


def _reports(choose):
    def instead(make_ready, node):
        ready = make_ready(node)
        ready.messages_after_write = [
            replace(m, votes=choose(m.votes)) if type(m) is Promise else m
            for m in ready.messages_after_write
        ]
        return ready

    return instead


def _accepts_without_promising(accept, node, m):
    promised = node.max_bal
    accept(node, m)
    node.max_bal = promised or node.max_bal


def _keeps_the_lowest_votes(promise, candidacy, acceptor, votes):
    return promise(
        candidacy, acceptor, [min(vote, candidacy._highest.pop(vote.slot, vote)) for vote in votes]
    )


def _checks_only_the_first_vote(commit, log, ballot, limit):
    before = log.commit_index
    commit(log, ballot, limit)
    if log.commit_index > before:
        log.commit_index = min(limit, log.last_slot)


PAXOS = (
    Replacement(
        "an acceptor answers a ballot below its promise",
        "acceptor.Acceptor._handle",
        lambda _, a, m: a._phase_2b(m) if hasattr(m, "value") else a._phase_1b(m),
        rule="keep the promise",
    ),
    Replacement(
        "a promise does not report the vote",
        "acceptor.Acceptor._phase_1b",
        setting(
            "_outbox",
            lambda a, _: [
                replace(m, highest_vote=None) if type(m) is paxos.Promise else m for m in a._outbox
            ],
        ),
        rule="report the highest vote",
    ),
    Replacement("a promise is not saved", "acceptor.Acceptor._phase_1b", keeping("state")),
    Replacement(
        "a promise erases the vote",
        "acceptor.Acceptor._phase_1b",
        setting("state", lambda a, _: replace(a.state, max_vote=None)),
    ),
    Replacement(
        "a vote is not saved",
        "acceptor.Acceptor._phase_2b",
        setting("state", lambda a, _: replace(a.state, max_vote=None)),
    ),
    Replacement(
        "a vote does not raise the promised ballot",
        "acceptor.Acceptor._phase_2b",
        _votes_without_promising,
    ),
    Replacement(
        "an acceptor promises a ballot in which it has voted",
        "acceptor.Acceptor._phase_1b",
        _always_promises,
    ),
    Replacement(
        "one promise counts as a quorum",
        "proposer.Proposer._handle",
        _one_is_a_quorum(paxos.Promise),
        rule="promises from a quorum",
    ),
    Replacement(
        "a proposer adopts the lowest vote",
        "proposer.Proposer._adopt",
        lambda _, p, votes: min(votes).value,
        rule="adopt the value of the highest vote",
    ),
    Replacement(
        "a proposer ignores reported votes",
        "proposer.Proposer._adopt",
        lambda _, p, votes: p._value,
    ),
    Replacement(
        "a proposer's round is not saved",
        "proposer.Proposer._phase_1a",
        keeping("state"),
        rule="one value per ballot",
    ),
    Replacement(
        "a new ballot may be below the proposer's last one",
        "ballot.next_ballot",
        lambda f, proposer, own, seen: f(proposer, seen),
    ),
    Replacement(
        "promises of an earlier ballot count",
        "proposer.Proposer._phase_1a",
        keeping("_promises", "_accepted"),
    ),
    Replacement(
        "a learner takes a value with one vote as chosen",
        "learner.Learner._handle",
        setting("chosen", lambda _, m: Proposal(m.ballot, m.value)),
    ),
    Replacement(
        "a proposer takes a value with one vote as chosen",
        "proposer.Proposer._handle",
        _one_is_a_quorum(paxos.Accepted),
    ),
    Replacement(
        "a proposer adopts the first reported vote",
        "proposer.Proposer._adopt",
        lambda _, p, votes: votes[0].value,
    ),
    Replacement(
        "an acceptor refuses a repeated request",
        "acceptor.Acceptor._handle",
        lambda f, a, m: (
            a._outbox.append(paxos.Nack(m.ballot, a.config.id, m.sender, m.ballot))
            if m.ballot == a.state.max_bal
            else f(a, m)
        ),
    ),
    Replacement(
        "half of the acceptors count as a quorum",
        "quorums.majority",
        lambda _, members: lambda present: 2 * len(present) >= len(members),
        rule="quorums intersect",
    ),
    Replacement(
        "the next ballot repeats the last one",
        "ballot.next_ballot",
        lambda f, proposer, *seen: Ballot(f(proposer, *seen).round - 1 or 1, proposer),
    ),
    Replacement(
        "an acceptor does not repeat a promise that was lost",
        "acceptor.Acceptor._phase_1b",
        lambda f, a, m: m.ballot == a.state.max_bal or f(a, m),
    ),
    Replacement(
        "votes of an earlier ballot count", "proposer.Proposer._phase_1a", keeping("_accepted")
    ),
    Replacement(
        "a proposer does not adopt the empty value",
        "proposer.Proposer._adopt",
        lambda f, p, votes: f(p, votes) or p._value,
    ),
    Replacement(
        "a part of a listed quorum counts as a quorum",
        "quorums.explicit",
        lambda _, *quorums: lambda present: any(present & {*q} for q in quorums),
    ),
    Replacement(
        "a promise stays in memory",
        "acceptor.Acceptor._phase_1b",
        setting("_persisted", lambda a, _: a.state),
    ),
    Replacement(
        "a vote stays in memory",
        "acceptor.Acceptor._phase_2b",
        setting("_persisted", lambda a, _: a.state),
    ),
    Replacement(
        "a learner adds up the votes of all ballots",
        "learner.Learner._handle",
        _adds_up_all_ballots,
    ),
)

MULTI_PAXOS = (
    Replacement(
        "an acceptor answers a ballot below its promise",
        "node.Node._refuses",
        lambda *_: False,
        rule="keep the promise",
    ),
    Replacement(
        "a promise reports no votes",
        "node.Node.ready",
        _reports(lambda votes: []),
        rule="report the highest vote",
    ),
    Replacement(
        "a promise omits the last vote", "node.Node.ready", _reports(lambda votes: votes[:-1])
    ),
    Replacement("a promise is not remembered", "node.Node._prepare", keeping("max_bal")),
    Replacement(
        "a vote does not raise the promised ballot", "node.Node._accept", _accepts_without_promising
    ),
    Replacement(
        "votes are not saved", "node.Node.ready", lambda f, node: replace(f(node), votes=[])
    ),
    Replacement(
        "Accepted leaves before the vote is on disk",
        "node.Node.ready",
        sent_early(lambda m: type(m) is Accepted),
    ),
    Replacement(
        "Promise leaves before the promise is on disk",
        "node.Node.ready",
        sent_early(lambda m: type(m) is Promise),
    ),
    Replacement(
        "an acceptor promises a ballot in which it has voted",
        "node.Node._accept",
        keeping("_voted_in"),
    ),
    Replacement(
        "a restarted acceptor forgets in which ballot it voted",
        "node.last_voted_in",
        lambda *_: None,
    ),
    Replacement(
        "a leader fills slots that have votes with no-ops",
        "leadership.Candidacy.open_commands",
        lambda f, candidacy: [b""] * len(f(candidacy)),
    ),
    Replacement(
        "a proposer adopts the lowest vote",
        "leadership.Candidacy.promise",
        _keeps_the_lowest_votes,
        rule="adopt the value of the highest vote",
    ),
    Replacement(
        "any set of acceptors counts as a quorum",
        "tally.Tally.is_quorum",
        lambda _, tally, mask: bool(mask),
        rule="promises from a quorum",
    ),
    Replacement(
        "a leader takes commands without votes as chosen",
        "leadership.Leadership.count",
        seeing(
            "_tally",
            lambda leads, *_: SimpleNamespace(bit=leads._tally.bit, is_quorum=lambda _: True),
        ),
    ),
    Replacement(
        "every vote also counts for another node",
        "leadership.Leadership.count",
        lambda f, leads, n, *slots: f(leads, n, *slots) or f(leads, leads._peers[0], *slots),
    ),
    Replacement(
        "votes of other ballots are taken as chosen",
        "log.Log.commit_voted_in",
        _checks_only_the_first_vote,
    ),
    Replacement(
        "a batch of commands takes only one slot",
        "leadership.Leadership.propose",
        setting("_next_slot", lambda _, out: out.votes[-1].first_slot + 1),
        rule="one value per ballot and slot",
    ),
    Replacement("promises of an earlier ballot count", "node.Node._promise", _in_this_ballot),
    Replacement("votes of an earlier ballot count", "node.Node._accepted", _in_this_ballot),
    Replacement(
        "adopted commands move into gaps of the log",
        "leadership.Candidacy.open_commands",
        lambda f, candidacy: [*filter(None, f(candidacy))],
    ),
    Replacement(
        "a candidate does not ask for votes in undecided slots",
        "node.Node._stand",
        seeing("_log", lambda node: SimpleNamespace(commit_index=node._log.last_slot)),
    ),
    Replacement(
        "a leader sends chosen commands again one slot too late",
        "leadership.Leadership._send",
        lambda f, leads, n, run, out: f(
            leads,
            n,
            run._replace(first_slot=run.first_slot + (run.first_slot <= leads._log.commit_index)),
            out,
        ),
    ),
    Replacement(
        "a leader forgets its own votes",
        "leadership.Leadership.propose",
        seeing("_log", lambda leads, _: leads._log.copy()),
    ),
    Replacement(
        "a quorum read uses the lowest reported slot",
        "reads.QuorumReads._count",
        lambda f, reads, n, context, slot, out: f(
            reads, n, context, min(slot, reads._pending[context].read_index), out
        ),
    ),
    Replacement(
        "a new ballot may be below the node's promise",
        "node.Node._stand",
        seeing("max_bal", lambda _: None),
    ),
    Replacement(
        "Prepare leaves before the candidate's own promise is on disk",
        "node.Node.ready",
        sent_early(lambda m: type(m) is Prepare),
    ),
    Replacement(
        "a leader announces commands as chosen that are not",
        "leadership.Leadership.tell_commit",
        seeing("_log", lambda leads, _: SimpleNamespace(commit_index=leads._log.last_slot)),
    ),
    Replacement(
        "a restart applies again what the state machine has kept",
        "node.Node.__init__",
        setting("_handed_index", lambda *_: 0),
    ),
    Replacement(
        "the slot that a client is told ignores queued commands",
        "leadership.Leadership.take",
        lambda f, leads, commands: f(leads, commands) - len(leads.queue) + len(commands),
    ),
    Replacement(
        "a reader counts its own commit index instead of its votes",
        "node.Node.read",
        lambda _, node, context: node._reads.begin(context, node.commit_index, node._out),
    ),
    Replacement(
        "a reader waits only for the slot of the last reply",
        "node.Node._voted_up_to",
        setting("_awaited", lambda _, m: m.last_slot),
    ),
    Replacement(
        "a leader with the id 0 counts as no leader",
        "node.Node.propose_batch",
        seeing("leader", lambda node, _: node.leader or None),
    ),
)


def _merges_from_the_end(promise, candidacy, acceptor, votes):
    known = candidacy._highest
    shift = max(0, max(known, default=0) - votes[-1].slot) if votes else 0
    for vote in votes:
        other = known.get(vote.slot)
        if other is None or vote.ballot > known.get(vote.slot + shift, other).ballot:
            known[vote.slot] = vote
    return promise(candidacy, acceptor, [])


MERGED_FROM_THE_END = Replacement(
    "promises are compared from their newest votes",
    "leadership.Candidacy.promise",
    _merges_from_the_end,
    package="multi_paxos",
)
"""It needs three leaders in a row that each leave work behind."""
