"""The story, the task and the set-up of each level."""

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from ionian.explorer.game import dead_ends, goals, hints
from ionian.explorer.game.hints import Hint
from ionian.spec.language import Scope, State, Step


def _always(_: object) -> bool:
    return True


@dataclass(frozen=True)
class Finish:
    """The last part of a level, for which the spec has no property.

    Attributes:
        actions: The actions that are enough for it.
        has_begun: Whether only this part is left in a state.
        hides_story: Whether the page then needs the room of the story.
    """

    actions: tuple[str, ...]
    has_begun: Callable[[State], bool] = _always
    hides_story: bool = False


@dataclass(frozen=True)
class Level:
    """A task.

    Attributes:
        title: Its name.
        story: What the player needs to know, in one paragraph.
        task: What to achieve. It says exactly what `goal` checks.
        goal: Whether the task is done in a state.
        scope: The size of the cluster.
        learned: What the player has seen at the end. It must stay true if the player continues.
        hints: One way to do it; see `hints.py`.
        rule: The rule that makes the task impossible; empty if it is possible.
        breaks: A property of the spec that a win breaks. "Show me how" searches for that.
        witness: A condition in the spec language that is true in each state with the `goal`. If
            the checker finds no run to it, the task cannot be done. The default is `not breaks`.
        finish: What "Show me how" adds, and the player may have to do after that violation.
        start: The captions of the steps that have already happened.
        dead_end: See `dead_ends.py`.
        concerns: Whether the page points out what the rule does to a step.
    """

    title: str
    story: str
    task: str
    goal: Callable[[State], bool]
    scope: Scope
    learned: str
    hints: tuple[Hint, ...] = ()
    rule: str = ""
    breaks: str = ""
    witness: str = ""
    finish: Finish | None = None
    start: tuple[str, ...] = ()
    dead_end: Callable[[State], str] = dead_ends.never
    concerns: Callable[[Step], bool] = _always


def _is_of_term_2(step: Step) -> bool:
    """Whether a step delivers a message of term 2."""
    return any(getattr(value, "term", None) == 2 for _, value in step.arguments)


def _elected(node: str, voter: str, term: int) -> tuple[str, ...]:
    """The steps of an election that a node wins with one other vote."""
    return (
        f"{node} starts an election in term {term}",
        f"{node} → {voter} RequestVote, term {term}",
        f"{voter} → {node} vote granted, term {term}",
        f"{node} WINS the election of term {term}",
    )


_ONE_TERM = Scope(node=3, term=1, index=1, value=1)
_TWO_TERMS = Scope(node=3, term=2, index=1, value=2)
_FOUR_TERMS = Scope(node=3, term=4, index=1, value=2)

_TWO_LEADERS = (*_elected("n1", "n2", 1), *_elected("n2", "n3", 2))
"""n1 leads in term 1 and has not heard that n2 leads in term 2."""


def _saved(node: str, peer: str, value: str, term: int) -> tuple[str, ...]:
    """The steps by which a leader commits its first entry with one other node."""
    return (
        f"client → {node} {value} (term {term})",
        f"{node} sends AppendEntries: {value}",
        f"{node} → {peer} AppendEntries, term {term}: {value}",
        f"{peer} → {node} has entries up to 1",
        f"{node} COMMITS entry 1: {value} (term {term})",
    )


_RAFT = (
    Level(
        "Elect a leader",
        "Three computers, the nodes n1, n2 and n3, keep copies of the same data. "
        "One of them must lead. A node that hears of no leader starts an election "
        "and asks the others for their votes (RequestVote). Two votes of three are enough, "
        "and its own vote counts. "
        "This candidate collects votes under “votes granted” until it wins. "
        "Elections are numbered: term 1, 2, …",
        "Make one node the leader.",
        goals.a_node_leads,
        _ONE_TERM,
        "A leader has the votes of a majority. Nothing happened by itself: "
        "each message had to arrive.",
        hints=hints.ELECTION,
        witness="any(self.role[n] == Role.LEADER for n in Node)",
        dead_end=dead_ends.no_majority,
    ),
    Level(
        "Save a value",
        "n1 leads. A client sends it a value, and n1 writes it into its log, a list of entries. "
        "The message AppendEntries copies entries to other nodes. "
        "The leader commits the value only after two of three nodes have it. "
        "That is enough here, because the entry is of the leader's own term. "
        "A committed value is final, and its entry gets a solid frame. "
        "The commit index counts these entries.",
        "Let n1 commit v1.",
        goals.n1_commits_v1,
        _ONE_TERM,
        "A committed entry is on a majority of the nodes. If any one node is lost, "
        "another one still has the entry.",
        hints=hints.COMMIT,
        start=_elected("n1", "n2", 1),
        witness="any(self.commit_index[won.node] > 0 for won in self.leaders)",
        dead_end=dead_ends.no_leader,
    ),
    Level(
        "Two leaders at once",
        "Two leaders in the same term would both accept values, and the copies would differ. "
        "You are the network: you may deliver messages late, twice or "
        "never.",
        "Try to let two nodes win the election of term 1.",
        goals.two_win_term_1,
        _ONE_TERM,
        "Two majorities always share a node. That node must not vote for both candidates.",
        hints=hints.TWO_CANDIDATES,
        rule="vote once per term",
        breaks="election_safety",
        dead_end=dead_ends.no_rival_in_term_1,
    ),
    Level(
        "A node forgets",
        "n1 leads in term 1. A node that crashes starts again with what is on its disk: "
        "its term, its vote and its log.",
        "Try to let a second node win the election of term 1.",
        goals.two_win_term_1,
        _ONE_TERM,
        "A node that forgets its vote can vote again. So the vote must be on the disk before the "
        "answer leaves.",
        hints=hints.FORGOTTEN_VOTE,
        rule="votes and terms survive a restart",
        breaks="election_safety",
        start=_elected("n1", "n2", 1),
    ),
    Level(
        "Why a majority?",
        "An election takes time. Why can a candidate not lead at once, with the votes that it has?",
        "Try to let two nodes win the election of term 1.",
        goals.two_win_term_1,
        _ONE_TERM,
        "Without a majority, two candidates need no common voter. "
        "So nobody notices that there are two leaders.",
        rule="leader needs a majority of votes",
        breaks="election_safety",
        dead_end=dead_ends.no_rival_in_term_1,
    ),
    Level(
        "An old message",
        "n1 started an election in term 1, and n2 voted for it. The answer is still on its way. "
        "Meanwhile, n1 has begun a new election, in term 2.",
        "Try to let two nodes win the election of term 2.",
        goals.two_win_term_2,
        _TWO_TERMS,
        "A vote counts only for the election in which it was cast. "
        "So each message carries its term, and nodes ignore those of earlier terms.",
        hints=hints.OLD_ANSWER,
        rule="ignore stale-term messages",
        breaks="election_safety",
        dead_end=dead_ends.no_rival_in_term_2,
        start=(
            "n1 starts an election in term 1",
            "n1 → n2 RequestVote, term 1",
            "n1 starts an election in term 2",
        ),
    ),
    Level(
        "Too soon",
        "n2 leads in term 2. n1 has not heard of it, and still believes that it leads in term 1. "
        "Clients may reach either of them.",
        "Try to let n1 commit a value that n2 does not have.",
        goals.n1_commits_what_n2_lacks,
        _TWO_TERMS,
        "A leader of an earlier term finds no majority any more. If it committed alone, "
        "its clients would lose the value.",
        rule="commit needs a majority",
        witness="""any(
            old.term < new.term
            and self.commit_index[old.node] > 0
            and all(self.log[new.node][i].value != self.log[old.node][1].value
                    for i in self.log[new.node].indices())
            for old in self.leaders for new in self.leaders
        )""",
        finish=Finish(("client_request", "advance_commit")),
        start=_TWO_LEADERS,
        dead_end=dead_ends.nothing_of_its_own,
    ),
    Level(
        "The wrong leader",
        "n1 has committed v1 together with n3. n2 does not have v1.",
        "Try to make n2 the leader of term 2 while it does not have v1.",
        goals.n2_leads_without_v1,
        _TWO_TERMS,
        "A new leader makes the other logs equal to its own. "
        "So a node votes only for a candidate whose log is at least as complete as its own.",
        rule="candidate's log must be up to date",
        breaks="leader_completeness",
        start=(*_elected("n1", "n2", 1), *_saved("n1", "n3", "v1", 1)),
        dead_end=dead_ends.n2_cannot_win_without_v1,
        concerns=_is_of_term_2,  # n3 would also deny n1's old request, which decides nothing
    ),
    Level(
        "The same place, another value",
        "n1 wrote v1 into its log, but nobody else has it. "
        "n2 leads in term 2 and has committed v2, at the same place in the log. "
        "Each message of a leader "
        "also says how much it has committed, even a message without entries.",
        "Try to make n1 believe that its own v1 is committed.",
        goals.n1_commits_v1,
        _TWO_TERMS,
        "“One entry is committed” is true for n2's log, not for n1's. "
        "So a follower commits only as far as the message shows that both logs are equal.",
        rule="clamp the leader's commit index",
        breaks="state_machine_safety",
        start=(*_TWO_LEADERS, "client → n1 v1 (term 1)", *_saved("n2", "n3", "v2", 2)),
        dead_end=dead_ends.no_heartbeat_for_v1,
    ),
    Level(
        "Figure 8",
        "This is the famous one, Figure 8 of the Raft paper. n1 wrote v1 in term 1, "
        "n2 wrote v2 in term 2, each alone. Now n1 leads again, in term 3, and can "
        "copy its old v1 to n3. Then two of three nodes have v1.",
        "Try to get v1 committed, and then removed from every log.",
        goals.committed_v1_is_lost,
        _FOUR_TERMS,
        "A majority had v1, and now no node has it: n2's entry is of a later term than v1, "
        "so n2 could still win. That is why a leader counts copies "
        "only for entries of its own term. Earlier entries are committed together with "
        "the next one.",
        hints=hints.FIGURE_8,
        rule="commit only entries of the current term",
        breaks="leader_completeness",
        # The property may never break: n2 can restart before n1 commits.
        witness="""any(
            all(self.log[n][k].value != self.committed[i].value
                for n in Node for k in self.log[n].indices())
            for i in self.committed.indices()
        )""",
        dead_end=dead_ends.no_figure_8,
        start=(
            *_elected("n1", "n2", 1),
            "client → n1 v1 (term 1)",
            *_elected("n2", "n3", 2),
            "n2 → n1 RequestVote, term 2",
            "client → n2 v2 (term 2)",
            *_elected("n1", "n3", 3),
            "n1 sends AppendEntries: no entries",
            "n1 → n3 AppendEntries, term 3: no entries",
            "n3 → n1 refuses AppendEntries",
        ),
        finish=Finish(
            ("append_entries", "handle_append_entries", "handle_append_reply"),
            goals.n2_won_after_the_commit,
            hides_story=True,
        ),
    ),
)


def _promised(ballot: int, *acceptors: str) -> tuple[str, ...]:
    """The steps of a ballot's first phase."""
    promises = (f"{acceptor} promises ballot {ballot}" for acceptor in acceptors)
    return (f"ballot {ballot} asks all for promises", *promises)


_TWO_BALLOTS = Scope(acceptor=3, ballot=2, value=2)
_V1_IS_PROPOSED = (*_promised(0, "a1", "a2"), "ballot 0 proposes v1")
_V1_HAS_A_VOTE = (*_V1_IS_PROPOSED, "a1 votes for v1 in ballot 0")
_V1_IS_CHOSEN = (*_V1_HAS_A_VOTE, "a2 votes for v1 in ballot 0")

_overrule_v1 = partial(
    Level,
    task="Try to get v2 chosen in ballot 1.",
    goal=goals.ballot_1_chooses_v2,
    scope=_TWO_BALLOTS,
    breaks="agreement",
    start=(*_V1_IS_CHOSEN, *_promised(1)),
    dead_end=dead_ends.proposes_v1_again,
)
"""Three levels have this task, because three rules keep a later ballot from changing the value."""

_PAXOS = (
    Level(
        "One ballot, two values",
        "Three acceptors, a1, a2 and a3, must choose one value, v1 or v2. Each attempt is a "
        "numbered ballot, and b0 leads ballot 0. It asks the acceptors (Prepare), and they answer "
        "(Promise). With two promises it proposes a value (Accept), and they vote (Accepted). "
        "Two votes in one ballot choose the value (✓). You decide which messages arrive.",
        "Try to get both v1 and v2 chosen.",
        goals.both_are_chosen,
        Scope(acceptor=3, ballot=1, value=2),
        "An acceptor votes for every proposal of its current ballot. "
        "So a ballot has one leader, and that leader proposes one value.",
        hints=hints.FIRST_VALUE,
        rule="one value per ballot",
        breaks="agreement",
    ),
    _overrule_v1(
        "Why ask first?",
        "a1 and a2 have voted for v1, so v1 is chosen. But b0 may have crashed, so b1 takes over "
        "with ballot 1. It knows nothing of v1, and it is in a hurry.",
        learned="Two majorities always share an acceptor. So a leader that waits for the promises "
        "of a majority hears from one that has voted for the chosen value.",
        hints=hints.NO_WAITING,
        rule="promises from a quorum",
        start=_V1_IS_CHOSEN,
        dead_end=dead_ends.knows_of_v1,
    ),
    _overrule_v1(
        "A stubborn leader",
        "v1 is chosen. This time, b1 has asked for promises. Each promise reports the acceptor's "
        "highest vote (“max vote”). b1 would still prefer v2.",
        learned="A leader cannot tell whether a reported value is chosen. It may be, so the "
        "leader proposes the value of the highest reported vote instead of its own.",
        hints=hints.READ_THE_REPORTS,
        rule="adopt the value of the highest vote",
    ),
    _overrule_v1(
        "A silent acceptor",
        "v1 is chosen, and b1 has asked for promises. It will adopt any vote that it hears of. "
        "But it knows only what the promises say.",
        learned="The promises are a leader's only way to learn of earlier ballots. "
        "If they report no vote, the leader believes that nothing can be chosen yet.",
        hints=hints.WATCH_THE_REPORTS,
        rule="report the highest vote",
    ),
    Level(
        "A broken promise",
        "b0 has proposed v1, but only a1 has voted for it. The proposal is still on its way to the "
        "others. Meanwhile, a2 and a3 have promised ballot 1 (“max bal”). They have reported no "
        "vote, so b1 was free to propose v2.",
        "Try to get both v1 and v2 chosen.",
        goals.both_are_chosen,
        _TWO_BALLOTS,
        "A report is worth something only if it stays true. "
        "So an acceptor that has promised a ballot never votes in a lower one.",
        hints=hints.LATE_VOTE,
        rule="keep the promise",
        breaks="agreement",
        start=(*_V1_HAS_A_VOTE, *_promised(1, "a2", "a3"), "ballot 1 proposes v2"),
    ),
    Level(
        "The duel",
        "All rules hold now. Two computers both want to lead: one owns ballots 0 and 2, the other "
        "1 and 3. The first has proposed v1. But if two acceptors promise a higher ballot before "
        "they vote, that proposal fails, and its owner tries again with its next ballot.",
        "Let b0, b1 and b2 each propose in vain: for each proposal, two acceptors move on to a "
        "higher ballot without a vote for it. No value may be chosen.",
        goals.all_are_outbid,
        Scope(acceptor=3, ballot=4, value=2),
        "No computer crashed and no rule was broken, yet three proposals have failed. With more "
        "ballots, that could go on forever. Paxos is always safe, but it makes progress only while "
        "one leader is left alone. So real leaders wait for a random time before they try again.",
        hints=hints.DUEL,
        start=_V1_IS_PROPOSED,
        witness="""not any(self.chosen_in(b, v) for b in Ballot for v in Value) and all(
            any(m.ballot == b for m in self.accepts) and any(
                all(not self.below(self.max_bal[a], b) and self.max_bal[a] != b
                    and not any(m.acceptor == a and m.ballot == b for m in self.accepteds)
                    for a in q)
                for q in quorums(Acceptor))
            for b in Ballot if b < 3
        )""",
        dead_end=dead_ends.duel_is_over,
    ),
)

LEVELS = {"Raft": _RAFT, "Paxos": _PAXOS}
"""The levels by the name of the protocol."""
