"""Figures 7 and 8 of the Raft paper as scenarios, at the paper's sizes. Run them with `pytest`.

Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm (Extended Version)"
(2014). As in the figures, a log is written as the terms of its entries.
"""

from ionian import Scope, expect, play, refuses, values_along, violates
from ionian.spec.raft import Raft


def campaign(candidate, term, *receivers):
    """A node times out, and its RequestVote reaches some others."""
    yield f"timeout(n={candidate})"
    for node in receivers:
        yield f"handle_request_vote(n={node}, m.candidate={candidate}, m.term={term})"


def win(candidate, term, *voters):
    """The candidate counts these votes, and becomes leader."""
    for voter in voters:
        yield f"handle_vote_reply(n={candidate}, m.voter={voter}, m.term={term})"
    yield f"become_leader(n={candidate})"


def append(leader, count=1):
    """Clients send commands."""
    return [f"client_request(n={leader})"] * count


def replicate(leader, term, *followers, after, last):
    """Each follower stores the entries after one index and up to another, and says so."""
    for node in followers:
        yield f"append_entries(n={leader}, peer={node}, last={last})"
        request = f"m.term={term}, m.prev_log_index={after}, m.entries.last={last}"
        yield f"handle_append_entries(n={node}, {request})"
        reply = f"m.term={term}, m.follower={node}, m.match_index={last}"
        yield f"handle_append_reply(n={leader}, {reply})"


def back_off(leader, term, follower, *, start, to):
    """The follower refuses one heartbeat after another, and each begins an entry earlier."""
    for index in range(start, to, -1):
        yield f"append_entries(n={leader}, peer={follower}, last={index})"
        request = f"m.term={term}, m.prev_log_index={index}, m.entries.last={index}"
        yield f"handle_append_entries(n={follower}, {request})"
        reply = f"m.term={term}, m.follower={follower}, m.success=False"
        yield f"handle_append_reply(n={leader}, {reply})"


def logs(run):
    """The log of each node at the end of a run."""
    by_node = values_along(run, "log[n]")[-1]
    return [" ".join(str(entry.term) for entry in log.entries) for log in by_node.values()]


# --- Figure 7: the logs that a new leader may find (section 5.3)

TOP, A, B, C, D, E, F = SEVEN = ("n1", "n2", "n3", "n4", "n5", "n6", "n7")


def elect(candidate, term, *voters):
    """All seven nodes hear of the election, and three votes reach the candidate."""
    yield from campaign(candidate, term, *(node for node in SEVEN if node != candidate))
    yield from win(candidate, term, *voters)


def figure_7():
    """The paper tells only how (f) came about. This is one history for all seven logs."""
    return play(
        Raft(Scope(node=7, term=8, index=12, value=1)),
        *elect(TOP, 1, A, B, C),
        *append(TOP, 3),
        *replicate(TOP, 1, A, B, C, D, E, F, after=0, last=3),
        # (f) leads in terms 2 and 3, and each time crashes before it has sent an entry.
        *elect(F, 2, A, B, C),
        *append(F, 3),
        f"restart(n={F})",
        *elect(F, 3, A, B, C),
        *append(F, 5),
        f"restart(n={F})",
        # Each later leader appends more than it replicates.
        *elect(E, 4, TOP, A, B),
        *append(E, 4),
        *replicate(E, 4, B, after=3, last=4),
        *replicate(E, 4, TOP, A, C, D, after=3, last=5),
        *elect(TOP, 5, A, C, D),
        *append(TOP, 2),
        *replicate(TOP, 5, A, C, D, after=5, last=7),
        *elect(C, 6, TOP, A, D),
        *append(C, 4),
        *replicate(C, 6, A, after=7, last=9),
        *replicate(C, 6, TOP, D, after=7, last=10),
        *elect(D, 7, TOP, A, B),
        *append(D, 2),
        *elect(TOP, 8, A, B, E),
        # The logs of (c) and (d) are more up to date than the winner's.
        expect(f"voted_for[{C}] is None and voted_for[{D}] is None"),
    )


def test_figure_7_is_reachable():
    """A follower may lack entries (a, b), have extra ones (c, d), or both (e, f)."""
    assert logs(figure_7()) == [
        "1 1 1 4 4 5 5 6 6 6",
        "1 1 1 4 4 5 5 6 6",
        "1 1 1 4",
        "1 1 1 4 4 5 5 6 6 6 6",
        "1 1 1 4 4 5 5 6 6 6 7 7",
        "1 1 1 4 4 4 4",
        "1 1 1 2 2 2 3 3 3 3 3",
    ]


def test_the_leader_of_figure_7_repairs_every_log():
    """It finds the last entry on which a follower agrees, and replaces all that follows."""
    run = play(figure_7(), *append(TOP))
    for follower, agreed in {A: 9, B: 4, C: 10, D: 10, E: 5, F: 3}.items():
        run = play(
            run,
            *back_off(TOP, 8, follower, start=10, to=agreed),
            *replicate(TOP, 8, follower, after=agreed, last=11),
        )
    assert logs(run) == ["1 1 1 4 4 5 5 6 6 6 8"] * 7


# --- Figure 8: why a leader does not count replicas of an old entry (section 5.4.2)

FIVE = Scope(node=5, term=5, index=3, value=1)
OWN_TERM = "commit only entries of the current term"


def figure_8_c(protocol):
    """The nodes n1 to n5 are the paper's S1 to S5."""
    run = play(
        protocol,
        *campaign("n2", 1, "n1", "n3"),
        *win("n2", 1, "n1", "n3"),
        *append("n2"),
        *replicate("n2", 1, "n1", "n3", "n4", "n5", after=0, last=1),
        # (a) S1 leads, and partly replicates the entry at index 2.
        *campaign("n1", 2, "n2", "n3", "n4", "n5"),
        *win("n1", 2, "n2", "n3"),
        *append("n1"),
        *replicate("n1", 2, "n2", after=1, last=2),
        # (b) S1 crashes. S5 wins with the votes of S3 and S4, and accepts another entry.
        "restart(n=n1)",
        *campaign("n5", 3, "n1", "n3", "n4"),
        *win("n5", 3, "n3", "n4"),
        *append("n5"),
        # (c) S5 crashes. S1 wins again, and continues to replicate its old entry.
        "restart(n=n5)",
        *campaign("n1", 4, "n2", "n3", "n4", "n5"),
        *win("n1", 4, "n2", "n3"),
        *append("n1"),
        *replicate("n1", 4, "n2", after=2, last=2),
        *back_off("n1", 4, "n3", start=2, to=1),
        *replicate("n1", 4, "n3", after=1, last=2),
    )
    assert logs(run) == ["1 2 4", "1 2", "1 2", "1", "1 3"]
    return run


S5_CAMPAIGNS = ("restart(n=n1)", *campaign("n5", 5, "n2", "n3", "n4"))


def test_figure_8_d_overwrites_an_entry_that_a_majority_has():
    """That is safe, because S1 may not commit the entry."""
    run = play(
        figure_8_c(Raft(FIVE)),
        refuses("advance_commit(n=n1, i=2)", rule=OWN_TERM),
        *S5_CAMPAIGNS,
        *win("n5", 5, "n2", "n3", "n4"),
    )
    for follower in ("n1", "n2", "n3", "n4"):
        run = play(
            run,
            *back_off("n5", 5, follower, start=2, to=1),
            *replicate("n5", 5, follower, after=1, last=2),
        )
    assert logs(run) == ["1 3"] * 5


def test_figure_8_d_loses_a_committed_entry_without_the_rule():
    """S1 counts the replicas of its old entry, and S5 wins all the same."""
    play(
        figure_8_c(Raft(FIVE, without=(OWN_TERM,))),
        *["advance_commit(n=n1, i=2)"] * 2,  # each step commits one entry
        expect("commit_index[n1] == 2"),
        *S5_CAMPAIGNS,
        *win("n5", 5, "n2", "n3", "n4"),
        violates("leader_completeness"),
    )


def test_figure_8_e_commits_the_old_entry_with_a_new_one():
    """Once a majority has an entry of term 4, S5 cannot win."""
    play(
        figure_8_c(Raft(FIVE)),
        *replicate("n1", 4, "n2", "n3", after=2, last=3),
        *["advance_commit(n=n1, i=3)"] * 3,
        expect("commit_index[n1] == 3"),
        *S5_CAMPAIGNS,
        expect("voted_for[n2] is None and voted_for[n3] is None"),
        "handle_vote_reply(n=n5, m.voter=n4, m.term=5)",
        refuses("become_leader(n=n5)", rule="leader needs a majority of votes"),
    )
