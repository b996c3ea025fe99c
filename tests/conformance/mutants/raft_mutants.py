"""Mutants of `impl/raft`."""

from dataclasses import replace

from ionian.impl.raft import reads
from ionian.impl.raft.messages import LIMIT, AppendReply, RequestVote, VoteReply
from ionian.impl.raft.progress import Flow
from ionian.impl.raft.ready import Role
from ionian.impl.raft.tracing import Event
from tests.conformance.mutants.injection import Replacement, keeping, seeing, setting


def _in_this_term(handle, node, m):
    handle(node, replace(m, term=node.current_term))


def _sent_at_once(which):
    return lambda send_after_write, node, m: node.send(m) if which(m) else send_after_write(node, m)


def _commits(choose, own="stable_index", any_term=False):
    def instead(_, node):
        index = choose(
            node, sorted([getattr(node.log, own), *(p.match_index for p in node.followers)])
        )
        if index > node.commit_index and (any_term or node.log.term(index) == node.current_term):
            node.commit_index, node.to_replicate = index, True

    return instead


def _commits_its_whole_log(handle, node, m):
    handle(node, m)
    if node.outbox_after_write[-1].success:
        node.commit_to(min(m.leader_commit, node.log.last_index))


def _answers_if(trusts):
    return lambda begin, node, *read: (
        reads._answer(node, *read, max(node.commit_index, node.term_start))
        if trusts(node)
        else begin(node, *read)
    )


def _frees_one_batch(acknowledge, p, index):
    before, news = p.inflight[:], acknowledge(p, index)
    p.inflight[:] = before[1:] if news else before
    return news


def _shares_a_round(begin, node, requester, context):
    if requester != node.id and node.reads and node.reads[-1][2] == requester:
        node.reads.append(
            (node.read_round, max(node.commit_index, node.term_start), requester, context)
        )
    else:
        begin(node, requester, context)


def _waits_for_a_report(send_snapshot, node, p):
    send_snapshot(node, p)
    last = node.log.first_index() - 1
    p.send_snapshot(last, node.log.term(last))


def _forgets_any_snapshot(advance, node):
    if node._writing is not None and node._writing[-1] is not None:
        node.log.snapshot = None
    advance(node)


def _overlooks_replaced_entries(advance, node):
    writing = node._writing
    advance(node)
    index, *_ = writing
    if index <= node.log.last_index:
        node.log.persisted(index, node.log.term(index) or 0)


def _overlooks_reads(has_ready, node):
    answered, node.read_states = node.read_states, []
    found, node.read_states = has_ready(node), answered
    return found


def _counts_silent_followers(tick, node):
    for p in node.followers:
        p.active |= p.match_index >= node.commit_index
    tick(node)


def _starts_without_its_vote(start, node, config, storage, random, tracer=None, clock=None, **more):
    start(node, config, storage, random, None, clock, **more)
    node.voted_for, node.tracer = None, tracer
    if tracer is not None:
        tracer(Event.START, node, None)


def _raises_its_term_for_pre_votes(take_role, node, role, leader):
    if role is Role.PRE_CANDIDATE:
        node.begin_term(node.current_term + 1)
    take_role(node, role, leader)


def _always_truncates(store, log, entries):
    if entries.terms and entries.first_index <= log.last_index:
        log._truncate(entries.first_index)
    store(log, entries)


def _applies_its_whole_log(make_ready, node):
    ready = make_ready(node)
    if ready.committed is not None:
        ready.committed = node.log.entries(
            ready.committed.first_index, node.log.last_index, node.config.max_batch_bytes
        )
        node.handed_index = ready.committed.last_index
    return ready


def _applies_the_last_entry_again(make_ready, node):
    ready = make_ready(node)
    if ready.committed is not None and len(ready.committed.terms) > 1:
        node.handed_index -= 1
    return ready


def _compacts_one_more(compact, storage, index, data):
    snapshot = compact(storage, index, data)
    del storage._terms[:1], storage._commands[:1]
    return snapshot


def _restores_if(condition):
    def instead(handle, node, m):
        if m.term == node.current_term and condition(node, m.snapshot.last_index):
            node.log.restore(m.snapshot)
            node.handed_index = m.snapshot.last_index
        handle(node, m)

    return instead


def _only_notes_the_leader(handle, node, m):
    if m.term == node.current_term:
        node.leader = m.sender
    handle(node, m)


def _acknowledges_its_whole_log(handle, node, m):
    last_index = node.log.last_index
    handle(node, m)
    if (reply := node.outbox_after_write[-1]).success:
        reply.match_index = max(reply.match_index, last_index)
        node.commit_to(min(m.leader_commit, reply.match_index))


def _heartbeat_with_last_term(send, node, p, prev_log_index, prev_log_term, entries):
    heartbeat = p.flow is Flow.REPLICATE and not entries.terms
    send(node, p, prev_log_index, node.log.last_term if heartbeat else prev_log_term, entries)


def _probes_one_too_high(back_off, node, p, m):
    flow, next_index = p.flow, p.next_index
    back_off(node, p, m)
    if flow is Flow.PROBE and p.next_index < next_index:
        p.next_index = max(min(m.prev_log_index, p.next_index + 1), p.match_index + 2)


MUTANTS = (
    # --- Elections
    Replacement(
        "a candidate counts a vote of an earlier term",
        "election.handle_vote_reply",
        lambda f, node, m: f(node, m if m.pre_vote else replace(m, term=node.current_term)),
        rule="ignore stale-term messages",
    ),
    Replacement(
        "a node votes twice in one term",
        "election.handle_request_vote",
        seeing("voted_for", lambda *_: None),
        rule="vote once per term",
    ),
    Replacement(
        "a node votes for a candidate whose log is behind",
        "election.handle_request_vote",
        lambda f, node, m: f(node, m if m.pre_vote else replace(m, last_log_term=LIMIT)),
        rule="candidate's log must be up to date",
    ),
    Replacement(
        "a node votes in an election of an earlier term",
        "election.handle_request_vote",
        lambda f, node, m: f(node, m if m.pre_vote else replace(m, term=node.current_term)),
    ),
    Replacement(
        "VoteReply leaves before the vote is on disk",
        "state.State.send_after_write",
        _sent_at_once(lambda m: type(m) is VoteReply and not m.pre_vote),
        rule="a vote waits for the write",
    ),
    Replacement(
        "RequestVote leaves before the candidate's own vote is on disk",
        "state.State.send_after_write",
        _sent_at_once(lambda m: type(m) is RequestVote),
        rule="a request for votes waits for the write",
    ),
    Replacement(
        "a candidate leads with one vote too few",
        "election.count_vote",
        seeing("quorum", lambda node, voter, granted: node.quorum - granted),
        rule="leader needs a majority of votes",
    ),
    Replacement(
        "a vote is not saved if the term stays the same",
        "core.Raft.ready",
        seeing(
            "_handed_hard_state",
            lambda node: replace(node._handed_hard_state, voted_for=node.voted_for),
        ),
    ),
    Replacement(
        "a restart forgets the vote",
        "state.State.__init__",
        _starts_without_its_vote,
        rule="votes and terms survive a restart",
    ),
    Replacement(
        "a pre-vote request raises the receiver's term",
        "core.Raft._meet_later_term",
        lambda f, node, m: (
            f(node, m)
            and (
                type(m) is not RequestVote or not m.pre_vote or f(node, replace(m, pre_vote=False))
            )
        ),
    ),
    Replacement(
        "a pre-candidate raises its own term",
        "state.State.take_role",
        _raises_its_term_for_pre_votes,
    ),
    Replacement(
        "an election after a transfer does not raise the term",
        "election.campaign",
        seeing("current_term", lambda node, transfer: node.current_term - transfer),
    ),
    # --- Terms
    Replacement(
        "AppendEntries of an earlier term is accepted",
        "follower.handle_append_entries",
        _in_this_term,
        rule="ignore stale-term messages",
    ),
    Replacement(
        "AppendReply of an earlier term is accepted",
        "replication.handle_append_reply",
        _in_this_term,
    ),
    Replacement("a new term keeps the old vote", "state.State.begin_term", keeping("voted_for")),
    # --- The log
    Replacement(
        "a follower does not check prev_log_term",
        "follower.handle_append_entries",
        lambda f, node, m: f(
            node, replace(m, prev_log_term=node.log.term(m.prev_log_index) or m.prev_log_term)
        ),
        rule="AppendEntries consistency check",
    ),
    Replacement(
        "the search for a conflict stops one entry early",
        "log.Log.conflict",
        lambda f, log, entries: (
            None if f(log, entries) == min(log.last_index, entries.last_index) else f(log, entries)
        ),
    ),
    Replacement(
        "a conflict does not truncate the log",
        "log.Log._truncate",
        lambda *_: None,
        rule="truncate on conflict",
    ),
    Replacement("an old AppendEntries truncates the log", "log.Log.store", _always_truncates),
    Replacement(
        "AppendReply leaves before the entries are on disk",
        "state.State.send_after_write",
        _sent_at_once(lambda m: type(m) is AppendReply and m.success),
        rule="an acknowledgement waits for the write",
    ),
    Replacement(
        "AppendReply acknowledges one entry too many",
        "state.State.send_after_write",
        lambda f, node, m: f(
            node,
            replace(m, match_index=m.match_index + 1)
            if type(m) is AppendReply and m.success
            else m,
        ),
    ),
    # --- Commitment
    Replacement(
        "a leader commits an entry of an earlier term by counting its copies",
        "replication.advance_commit",
        _commits(lambda node, held: held[-node.quorum], any_term=True),
        rule="commit only entries of the current term",
    ),
    Replacement(
        "a leader commits with one copy too few",
        "replication.advance_commit",
        _commits(lambda node, held: held[1 - node.quorum]),
        rule="commit needs a majority",
    ),
    Replacement(
        "a leader counts its own copy before it is on disk",
        "replication.advance_commit",
        _commits(lambda node, held: held[-node.quorum], own="last_index"),
        nodes=1,
        rule="a leader counts only its written copy",
    ),
    Replacement(
        "a follower commits entries that AppendEntries did not cover",
        "follower.handle_append_entries",
        _commits_its_whole_log,
        rule="clamp the leader's commit index",
    ),
    Replacement(
        "a finished write counts for entries that replaced it",
        "core.Raft.advance",
        _overlooks_replaced_entries,
    ),
    Replacement(
        "entries are applied before they are committed", "core.Raft.ready", _applies_its_whole_log
    ),
    # --- Snapshots
    Replacement(
        "a restored snapshot loses its last term",
        "storage.MemoryStorage.restore",
        setting("_last_compacted_term", lambda *_: 0),
    ),
    Replacement(
        "compaction drops one entry too many", "storage.MemoryStorage.compact", _compacts_one_more
    ),
    Replacement(
        "a snapshot replaces a longer log",
        "follower.handle_install_snapshot",
        _restores_if(lambda node, index: index > node.commit_index),
    ),
    Replacement(
        "an old snapshot replaces a newer state",
        "follower.handle_install_snapshot",
        _restores_if(lambda node, index: index < node.log.first_index() - 1),
    ),
    # --- Reads
    Replacement(
        "a leader answers a read without confirming its leadership",
        "reads._begin",
        _answers_if(lambda node: True),
        rule="a read needs a majority",
    ),
    Replacement(
        "a new leader answers reads before its first entry is committed",
        "election.become_leader",
        setting("term_start", lambda _: 0),
        rule="read at an entry of the term",
    ),
    Replacement(
        "a read joins a heartbeat round that was already sent",
        "replication.replicate",
        keeping("read_round_open"),
        rule="a read needs echoes of a later round",
    ),
    Replacement(
        "one follower is enough to confirm a read",
        "reads.confirm_reads",
        seeing("quorum", lambda _: 2),
        nodes=5,
    ),
    # --- Written without a look at the checker
    Replacement(
        "half of the nodes count as a majority",
        "state.State.__init__",
        setting("quorum", lambda node, config, *_: (len(config.voters) + 1) // 2),
        nodes=4,
    ),
    Replacement(
        "the match indices are sorted the wrong way round",
        "replication.advance_commit",
        _commits(lambda node, held: held[node.quorum - 1]),
        nodes=4,
    ),
    Replacement(
        "logs are compared by length before last term",
        "log.Log.is_up_to_date",
        lambda _, log, *last: last >= (log.last_index, log.last_term),
    ),
    Replacement(
        "the commit index can decrease",
        "state.State.commit_to",
        setting("commit_index", lambda _, index: index),
    ),
    Replacement("pre-votes count as votes", "state.State.take_role", keeping("votes")),
    Replacement(
        "a granted vote is not remembered", "election.handle_request_vote", keeping("voted_for")
    ),
    Replacement(
        "a candidate does not step down for the leader of its term",
        "follower.handle_append_entries",
        _only_notes_the_leader,
    ),
    Replacement(
        "a node keeps its role in a later term",
        "state.State.become_follower",
        lambda f, node, term, leader: (
            node.begin_term(term) if term > node.current_term else f(node, term, leader)
        ),
    ),
    Replacement(
        "AppendReply acknowledges the whole log",
        "follower.handle_append_entries",
        _acknowledges_its_whole_log,
    ),
    Replacement(
        "an old AppendReply lowers match_index",
        "progress.Progress.acknowledge",
        setting("match_index", lambda _, index: index),
    ),
    Replacement(
        "probing a follower resets its match_index",
        "progress.Progress.probe",
        setting("match_index", lambda *_: 0),
    ),
    Replacement(
        "a follower skips the first new entry",
        "log.entries_from",
        lambda f, entries, first: f(entries, first + (first > entries.first_index)),
    ),
    Replacement(
        "new entries get the previous term",
        "log.Log.append",
        lambda f, log, term, commands: f(log, max(1, term - 1), commands),
    ),
    Replacement(
        "a heartbeat carries the wrong prev_log_term",
        "replication._send_append",
        _heartbeat_with_last_term,
    ),
    Replacement("entries are applied twice", "core.Raft.ready", _applies_the_last_entry_again),
    Replacement(
        "the entries of a restored snapshot are applied again",
        "follower.handle_install_snapshot",
        keeping("handed_index"),
    ),
    Replacement(
        "the election timer is not reset",
        "state.State.reset_election_timer",
        keeping("election_elapsed"),
    ),
    Replacement(
        "probing a follower never reaches the matching entry",
        "replication._back_off",
        _probes_one_too_high,
    ),
)
"""The tests of traces try these, too."""

BEYOND_TRACES = (
    Replacement(
        "each acknowledgement renews the patience of a transfer",
        "transfer.hand_over_when_ready",
        setting("transfer_elapsed", lambda _: 0),
    ),
    Replacement(
        "a leader answers a read if its followers were active lately",
        "reads._begin",
        _answers_if(lambda node: 1 + sum(p.active for p in node.followers) >= node.quorum),
    ),
    Replacement(
        "committed entries beyond the first batch are never applied",
        "core.Raft.ready",
        setting("handed_index", lambda node: node.commit_index),
    ),
    Replacement(
        "the refusal of a request from before a restart confirms a read",
        "follower._refuse_earlier_term",
        lambda _, node, m: node.send_after_write(
            AppendReply(
                node.current_term, node.id, m.sender, False, 0, min(m.read_round, 1), 0, 0, 0
            )
        ),
        rule="confirm no earlier term",
    ),
    Replacement(
        "a snapshot that was not available is never sent",
        "replication._send_snapshot",
        _waits_for_a_report,
    ),
    Replacement(
        "a snapshot that arrives during the write of another is lost",
        "core.Raft.advance",
        _forgets_any_snapshot,
    ),
    Replacement(
        "CheckQuorum counts silent followers that are up to date",
        "core.Raft._leader_tick",
        _counts_silent_followers,
    ),
    Replacement(
        "voters that hear a leader ignore its successor",
        "election.sticks_to_leader",
        lambda f, node, m: f(node, replace(m, transfer=False)),
    ),
    Replacement(
        "voters that hear a leader help a candidate", "election.sticks_to_leader", lambda *_: False
    ),
    Replacement(
        "a heartbeat does not restart the election timer",
        "follower.handle_append_entries",
        keeping("election_elapsed"),
    ),
    Replacement(
        "only the first command of a forwarded batch is accepted",
        "core.Raft._handle_proposal",
        lambda f, node, m: f(node, replace(m, commands=m.commands[:1])),
    ),
    Replacement("has_ready overlooks answered reads", "core.Raft.has_ready", _overlooks_reads),
    Replacement("max_batch_bytes is ignored", "log._prefix", lambda _, entries, most: entries),
    Replacement(
        "max_uncommitted_bytes is ignored", "state.State.append", keeping("uncommitted_bytes")
    ),
    Replacement(
        "max_inflight is ignored",
        "replication._stream",
        lambda f, node, p: f(node, p) or p.inflight.clear(),
    ),
    Replacement("the reads of one follower share a round", "reads._begin", _shares_a_round),
    Replacement(
        "a vote request of an earlier term gets no reply",
        "election.handle_request_vote",
        lambda f, node, m: m.term < node.current_term or f(node, m),
    ),
    Replacement(
        "each command postpones the heartbeat",
        "state.State.append",
        setting("heartbeat_elapsed", lambda *_: 0),
    ),
    Replacement(
        "a restart takes the start of the log for the end of the snapshot",
        "state.State.__init__",
        setting("commit_index", lambda _node, _config, storage, *_: storage.first_index() - 1),
    ),
    Replacement(
        "an acknowledgement frees only one batch of the window",
        "progress.Progress.acknowledge",
        _frees_one_batch,
    ),
    Replacement(
        "a transfer does not time out while a snapshot is on its way",
        "transfer.transfer_tick",
        lambda f, node: any(p.flow.name == "SNAPSHOT" for p in node.followers) or f(node),
    ),
)
"""Bugs in reads, liveness and limits."""
