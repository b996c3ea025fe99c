"""Explains the lines of etcd/raft about roles, terms and votes."""

from typing import Any

from ionian.model_check.traces.etcd.lines import Event
from ionian.model_check.traces.etcd.members import pass_over
from ionian.model_check.traces.etcd.state import Replay
from ionian.model_check.traces.verdict import TraceMismatch
from ionian.spec.abstract.replicated_log import Term
from ionian.spec.raft_family.etcd_raft.records import Kind, Node, Reached, Role


def become_follower(replay: Replay, event: Event, n: Node) -> None:
    """A node becomes a follower, because of a message or for a reason that no line shows."""
    run = replay.run
    m, term = run.peek("handling", n), run.peek("term", n)
    if m is not None and m.term > term and (m.term == event.term or m.kind != Kind.VOTE):
        action: tuple[Any, ...] = ("adopt_term", n)
    elif m is not None and m.term == term and m.kind == Kind.VOTE_REPLY:
        action = ("lose", n)
    elif m is not None and m.term == term and m.kind != Kind.VOTE:
        action = ("concede", n)
    else:
        replay.settle(n)
        action = _unannounced(replay, event, n)
    replay.take(*action)
    replay.shows(event, n, action[0])


def _unannounced(replay: Replay, event: Event, n: Node) -> tuple[Any, ...]:
    """The step by which a node becomes follower if no line gives the reason."""
    role = replay.run.peek("role", n)
    if event.term > replay.run.peek("term", n):
        return ("hear_of_term", n, _heard(replay, Term(event.term), n))
    if role == Role.LEADER:
        return ("abdicate", n)
    if role != Role.PRE_CANDIDATE:
        if not replay.cluster.has_asked_for_pre_votes(replay.position):
            why = (
                f"node {event.node} must not become follower here: no earlier line gives a reason, "
                "and it never asked for pre-votes"
            )
            raise TraceMismatch("lose_pre_vote", "role == StatePreCandidate", why)
        become_pre_candidate(replay, n)
    return ("lose_pre_vote", n)


def _heard(replay: Replay, term: Term, n: Node) -> Reached:
    """Another node that has sent messages in `term`.

    If there is none, the result is a value that the spec rejects.
    """
    said = [Reached(term, p) for p in replay.phases if p != n]
    reached = replay.run.peek("reached")
    heard = next((x for x in said if x in reached), None)
    if heard is None:
        heard = next(
            (
                x
                for x in said
                if replay.run.peek("term", x.node) == term
                and replay.hands_out_before_its_line(x.node)
            ),
            None,
        )
    return heard or next(iter(said), Reached(term, n))


def become_pre_candidate(replay: Replay, n: Node) -> None:
    """A node becomes pre-candidate. This has no line of its own."""
    replay.settle(n)
    pass_over(replay, n, "stand", n)


def become_candidate(replay: Replay, event: Event, n: Node) -> None:
    """A node starts a new term as candidate."""
    replay.settle(n)
    pass_over(replay, n, "campaign", n)
    replay.shows(event, n, "campaign")


def become_leader(replay: Replay, event: Event, n: Node) -> None:
    """A candidate wins the election."""
    replay.take("become_leader", n)
    replay.shows(event, n, "become_leader")


def send_request(replay: Replay, event: Event, n: Node) -> None:
    """A candidate asks a voter for its vote."""
    replay.send(event, "ask", n, replay.cluster.nodes[event.wire.target])


def send_response(replay: Replay, event: Event, n: Node) -> None:
    """A node grants or refuses a vote, or a candidate votes for itself."""
    if event.wire.target == event.node:
        replay.send(event, "ask", n, n)
        return
    # The library records the vote after it writes the line.
    replay.shows(event, n, "answer_vote")
    mark = replay.run.mark()
    replay.take("answer_vote", n)
    replay.made(event, mark, "answer_vote")


def forget_before_vote(replay: Replay, event: Event, n: Node) -> None:
    """A follower grants a vote although it knew a leader in this term.

    So its application has called `ForgetLeader` before.
    """
    m = event.wire
    if (
        m.type != "MsgVote"
        or m.term != event.term
        or replay.run.peek("lead", n) is None
        or replay.run.peek("vote", n) is not None
    ):
        return
    following = replay.following()
    if (
        following is not None
        and following.name == "SendRequestVoteResponse"
        and not following.wire.reject
    ):
        replay.take("forget_leader", n)
