"""Why the task of a level cannot be done from a state any more, even without the level's rule.

Each function returns the reason, or nothing. A test compares each reason with the checker. Add no
further ones: `lookahead.py` finds the other dead ends.
"""

from ionian.explorer.game.goals import (
    DUEL,
    N1,
    N2,
    beyond,
    chosen,
    is_majority,
    v1_was_committed,
    values_of,
    winners,
)
from ionian.spec.language import State
from ionian.spec.raft import Node, Role

_FOLLOWS_FOR_GOOD = "n1 is a follower now, and only a leader can commit."


def never(_: State) -> str:
    """For a level that can be done from any state."""
    return ""


# --- Raft


def _contenders(state: State, term: int) -> set[Node]:
    """The nodes that have won the election of a level's last term, run in it, or can still run."""
    return winners(state, term) | {
        node
        for node, own in state.current_term.items()
        if own < term or state.role[node] == Role.CANDIDATE
    }


def _may_get_a_vote(state: State, candidate: Node, term: int) -> bool:
    """Whether another node has voted for a candidate in a term, or still can."""
    return any(
        own < term or state.voted_for[voter] in (None, candidate)
        for voter, own in state.current_term.items()
        if voter != candidate
    )


def may_win(state: State, node: Node, term: int) -> bool:
    """Whether a node has won the election of a level's last term, or still can."""
    return node in _contenders(state, term) and _may_get_a_vote(state, node, term)


def no_majority(state: State) -> str:
    """For the first election."""
    if any(may_win(state, node, 1) for node in _contenders(state, 1)):
        return ""
    return (
        "No candidate can get a second vote. Real nodes would try again in term 2; "
        "this level has only one term."
    )


def no_leader(state: State) -> str:
    """For the first commit."""
    return _FOLLOWS_FOR_GOOD if state.role[N1] == Role.FOLLOWER else ""


def no_rival_in_term_1(state: State) -> str:
    """For two winners, if a candidate does not lack votes."""
    return "" if len(_contenders(state, 1)) > 1 else _needs_two_candidates(1)


def no_rival_in_term_2(state: State) -> str:
    """For two winners, if old votes count."""
    return "" if len(_contenders(state, 2)) > 1 else _needs_two_candidates(2)


def _needs_two_candidates(term: int) -> str:
    return (
        f"You need two candidates. A node can start an election in term {term} "
        f"only before it hears of term {term}, and only once."
    )


def nothing_of_its_own(state: State) -> str:
    """For n1's commit of a value that n2 lacks."""
    if values_of(state, N1) & values_of(state, N2):
        return "n2 has the same value as n1, and each log of this level has room for one."
    return no_leader(state)


def n2_cannot_win_without_v1(state: State) -> str:
    """For the wrong leader."""
    if "v1" in values_of(state, N2):
        return "n2 has v1 now."
    return "" if may_win(state, N2, 2) else _cannot_win(2)


def _cannot_win(term: int) -> str:
    return f"n2 can no longer win the election of term {term}, which is the last of this level."


def no_heartbeat_for_v1(state: State) -> str:
    """For the commit index of another log."""
    if "v1" not in values_of(state, N1):
        return "n2 has replaced v1 in the log of n1."
    is_sent = any(m.leader_commit > 0 and m.entries.last == 0 for m in state.append_requests)
    if state.role[N2] != Role.LEADER and not is_sent:
        return "n2 is a follower now, and only a leader announces its commit index."
    return ""


def no_figure_8(state: State) -> str:
    """For the commit and the loss of v1."""
    if "v2" not in values_of(state, N2):
        return "v2 is gone from the log of n2, so no node can overwrite v1."
    if not may_win(state, N2, 4):
        return _cannot_win(4)
    if not v1_was_committed(state):
        return no_leader(state)
    is_sent = any(m.term == 4 and m.entries.entries for m in state.append_requests)
    if N2 in winners(state, 4) and state.role[N2] != Role.LEADER and not is_sent:
        return "n2 is a follower now, and only a leader sends entries."
    return ""


# --- Paxos


def proposes_v1_again(state: State) -> str:
    """For v2 in ballot 1."""
    is_repeated = any(m.ballot == 1 and str(m.value) == "v1" for m in state.accepts)
    return "b1 has proposed v1, and a ballot has only one value." if is_repeated else ""


def knows_of_v1(state: State) -> str:
    """For v2 in ballot 1, if b1 adopts the votes that it hears of."""
    voters = {m.acceptor for m in state.promises if m.ballot == 1 and m.highest_vote is not None}
    is_bound = is_majority(state, voters) and all(m.ballot != 1 for m in state.accepts)
    reason = "Every majority now reports a vote for v1, so b1 must adopt v1."
    return reason if is_bound else proposes_v1_again(state)


def duel_is_over(state: State) -> str:
    """For the duel."""
    if chosen(state):
        return "A value is chosen, so the duel is over."
    for ballot in DUEL:
        promised = {m.acceptor for m in state.promises if m.ballot == ballot}
        if is_majority(state, beyond(state, ballot) - promised):
            return f"b{ballot} was outbid too early: it cannot get two promises any more."
    return ""
