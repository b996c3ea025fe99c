"""The task of each level, as a condition on a state of the run.

The spec's properties would not do: a run can break one without doing the task, and the reverse.
"""

from collections.abc import Sized

from ionian.spec.abstract.voting import Acceptor
from ionian.spec.language import State
from ionian.spec.raft import Node, Role

N1 = Node(0)
N2 = Node(1)
DUEL = range(3)
"""The ballots that must fail in the duel. One more outbids the last of them."""

# --- Raft


def winners(state: State, term: int) -> set[Node]:
    """The nodes that have won the election of a term. They may have restarted since."""
    return {won.node for won in state.leaders if won.term == term}


def values_of(state: State, node: Node) -> set[str]:
    """The values in a node's log."""
    return {str(entry.value) for entry in state.log[node].entries}


def _committed_by(state: State, node: Node) -> set[str]:
    return {str(entry.value) for entry in state.log[node].entries[: int(state.commit_index[node])]}


def a_node_leads(state: State) -> bool:
    """Whether some node is a leader."""
    return any(role == Role.LEADER for _, role in state.role.items())


def n1_commits_v1(state: State) -> bool:
    """Whether n1 takes v1 for committed."""
    return "v1" in _committed_by(state, N1)


def two_win_term_1(state: State) -> bool:
    """Whether two nodes have won the election of term 1."""
    return len(winners(state, 1)) > 1


def two_win_term_2(state: State) -> bool:
    """Whether two nodes have won the election of term 2."""
    return len(winners(state, 2)) > 1


def n1_commits_what_n2_lacks(state: State) -> bool:
    """Whether n1 has committed a value that is not in the log of n2."""
    return bool(_committed_by(state, N1) - values_of(state, N2))


def n2_leads_without_v1(state: State) -> bool:
    """Whether n2 is the leader of term 2, and lacks v1."""
    leads = state.role[N2] == Role.LEADER and state.current_term[N2] == 2
    return leads and "v1" not in values_of(state, N2)


def v1_was_committed(state: State) -> bool:
    """Whether a leader has committed v1. It may have forgotten that since."""
    return any(str(entry.value) == "v1" for entry in state.committed.entries)


def n2_won_after_the_commit(state: State) -> bool:
    """Whether v1 is committed, and n2 has won the election of term 4."""
    return v1_was_committed(state) and N2 in winners(state, 4)


def committed_v1_is_lost(state: State) -> bool:
    """Whether v1 was committed, and is in no log any more."""
    is_stored = any("v1" in values_of(state, node) for node, _ in state.log.items())
    return v1_was_committed(state) and not is_stored


# --- Paxos


def is_majority(state: State, acceptors: Sized) -> bool:
    """Whether these are more than half of all acceptors."""
    return 2 * len(acceptors) > len(state.max_bal.items())


def chosen(state: State) -> set[tuple[int, str]]:
    """Each ballot with a value for which a majority has voted in it."""
    return {
        (int(proposal.ballot), str(proposal.value))
        for proposal in state.accepts
        if is_majority(state, _voters(state, proposal.ballot, str(proposal.value)))
    }


def _voters(state: State, ballot: int, value: str) -> set[Acceptor]:
    return {m.acceptor for m in state.accepteds if m.ballot == ballot and str(m.value) == value}


def beyond(state: State, ballot: int) -> set[Acceptor]:
    """The acceptors that have moved on to a higher ballot."""
    return {a for a, highest in state.max_bal.items() if highest is not None and highest > ballot}


def both_are_chosen(state: State) -> bool:
    """Whether v1 and v2 are chosen."""
    return {value for _, value in chosen(state)} == {"v1", "v2"}


def ballot_1_chooses_v2(state: State) -> bool:
    """Whether v2 is chosen in ballot 1."""
    return (1, "v2") in chosen(state)


def all_are_outbid(state: State) -> bool:
    """Whether nothing is chosen, and a majority has left each ballot's proposal without a vote."""
    failed = {
        int(m.ballot)
        for m in state.accepts
        if is_majority(state, beyond(state, m.ballot) - _voters(state, m.ballot, str(m.value)))
    }
    return failed.issuperset(DUEL) and not chosen(state)
