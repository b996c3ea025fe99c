"""The levels of `ionian play`.

Each asks the player to do something, and most ask for what a rule of the protocol forbids.
"""

from __future__ import annotations

from collections.abc import Callable, Sized
from dataclasses import dataclass

from ionian.spec.abstract.voting import Acceptor
from ionian.spec.language import Scope, State
from ionian.spec.raft import Node, Role


@dataclass(frozen=True)
class Sequel:
    """The second part of a level, once its property is broken: the player sees the harm.

    Attributes:
        task: What to do next.
        is_over: Whether the level is done in a state.
        actions: The actions that are enough for it.
    """

    task: str
    is_over: Callable[[State], bool]
    actions: tuple[str, ...]


@dataclass(frozen=True)
class Level:
    """A task.

    Attributes:
        title: Its name.
        story: What the player needs to know, in one paragraph.
        task: What to do.
        goal: The witness to reach, or the property to break; empty if `is_done` decides.
        scope: The size of the cluster.
        learned: What the player has seen at the end.
        rule: The rule that makes the task impossible; empty if it is possible.
        start: The captions of the steps that have already happened.
        dead_end: Why the task cannot be done from a state any more. Empty if it can, or if only a
            search can tell.
        sequel: What remains to do after the goal.
        is_done: Whether the task is done in a state, if the spec has no property for it.
    """

    title: str
    story: str
    task: str
    goal: str
    scope: Scope
    learned: str
    rule: str = ""
    start: tuple[str, ...] = ()
    dead_end: Callable[[State], str] = lambda _: ""
    sequel: Sequel | None = None
    is_done: Callable[[State], bool] | None = None


def _contenders(state: State) -> tuple[set[Node], set[Node]]:
    """The nodes that have started or won an election, and those that can still start one.

    The level must have only one term.
    """
    candidates = {n for n, role in state.role.items() if role == Role.CANDIDATE} | {
        won.node for won in state.leaders
    }
    return candidates, {n for n, term in state.current_term.items() if term == 0}


def _no_majority(state: State) -> str:
    candidates, free = _contenders(state)
    possible = (free and len(candidates | free) > 1) or any(
        vote.candidate in candidates for vote in state.vote_replies
    )
    return (
        ""
        if possible
        else "No candidate can get a second vote. Real nodes would try again in term 2; "
        "this level has only one term."
    )


def _no_leader(state: State) -> str:
    return (
        ""
        if state.role[Node(0)] == Role.LEADER
        else "A node that restarts is a follower again, and only a leader can commit."
    )


def _no_rival(state: State) -> str:
    candidates, free = _contenders(state)
    return (
        ""
        if len(candidates | free) > 1
        else "You need two candidates. A node can start an election in term 1 "
        "only before it hears of term 1, "
        "and only once."
    )


def _is_overwritten(state: State) -> bool:
    """Whether a committed entry is in no log any more."""
    stored = {entry for _, log in state.log.items() for entry in log.entries}
    return not stored.issuperset(state.committed.entries)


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
        "Make one node the leader. Choose “n1 starts an election” below. "
        "Deliver its message to another node, deliver the answer, and let n1 win.",
        "a_leader_is_elected",
        _ONE_TERM,
        "A leader has the votes of a majority. Nothing happened by itself: "
        "each message had to arrive.",
        dead_end=_no_majority,
    ),
    Level(
        "Save a value",
        "n1 leads. A client sends it a value, and n1 writes it into its log, a list of entries. "
        "The message AppendEntries copies entries to other nodes. "
        "The leader commits the value only after two of three nodes have it. "
        "That is enough here, because the entry is of the leader's own term. "
        "A committed value is final, and its entry gets a solid frame. "
        "The commit index counts these entries.",
        "Let the client send v1 to n1. Then n1 sends v1 to another node, hears that it has "
        "arrived, and commits it.",
        "an_entry_is_committed",
        _ONE_TERM,
        "A committed entry is on a majority of the nodes. If any one node is lost, "
        "another one still has the entry.",
        start=_elected("n1", "n2", 1),
        dead_end=_no_leader,
    ),
    Level(
        "Two leaders at once",
        "Two leaders in the same term would both accept values, and the copies would differ. "
        "You are the network: you may deliver messages late, twice or "
        "never.",
        "Try to make two nodes leaders of term 1. Let both start an election first, "
        "then get each a second vote.",
        "election_safety",
        _ONE_TERM,
        "Two majorities always share a node. That node must not vote for both candidates.",
        "vote once per term",
        dead_end=_no_rival,
    ),
    Level(
        "A node forgets",
        "n1 leads in term 1. A node that crashes starts again with what is on its disk: "
        "its term, its vote and its log.",
        "Try to make a second node the leader of term 1. You may restart nodes.",
        "election_safety",
        _ONE_TERM,
        "A node that forgets its vote can vote again. So the vote must be on the disk before the "
        "answer leaves.",
        "votes and terms survive a restart",
        _elected("n1", "n2", 1),
    ),
    Level(
        "Why a majority?",
        "An election takes time. Why can a candidate not lead at once, with the votes that it has?",
        "Try to make two nodes leaders of term 1.",
        "election_safety",
        _ONE_TERM,
        "Without a majority, two candidates need no common voter. "
        "So nobody notices that there are two leaders.",
        "leader needs a majority of votes",
        dead_end=_no_rival,
    ),
    Level(
        "An old message",
        "n1 started an election in term 1, and n2 voted for it. The answer is still on its way. "
        "Meanwhile, n1 has begun a new election, in term 2.",
        "Try to make two nodes leaders of term 2. The old answer may help.",
        "election_safety",
        _TWO_TERMS,
        "A vote counts only for the election in which it was cast. "
        "So each message carries its term, and nodes ignore those of earlier terms.",
        "ignore stale-term messages",
        (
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
        "leader_completeness",
        _TWO_TERMS,
        "A leader of an earlier term finds no majority any more. If it committed alone, "
        "its clients would lose the value.",
        "commit needs a majority",
        _TWO_LEADERS,
    ),
    Level(
        "The wrong leader",
        "n1 has committed v1 together with n3. n2 does not have v1.",
        "Try to make n2 the leader of term 2.",
        "leader_completeness",
        _TWO_TERMS,
        "A new leader makes the other logs equal to its own. "
        "So a node votes only for a candidate whose log is at least as complete as its own.",
        "candidate's log must be up to date",
        (*_elected("n1", "n2", 1), *_saved("n1", "n3", "v1", 1)),
    ),
    Level(
        "The same place, another value",
        "n1 wrote v1 into its log, but nobody else has it. "
        "n2 leads in term 2 and has committed v2, at the same place in the log. "
        "Each message of a leader "
        "also says how much it has committed, even a message without entries.",
        "Try to make n1 believe that its own v1 is committed.",
        "state_machine_safety",
        _TWO_TERMS,
        "“One entry is committed” is true for n2's log, not for n1's. "
        "So a follower commits only as far as the message shows that both logs are equal.",
        "clamp the leader's commit index",
        (*_TWO_LEADERS, "client → n1 v1 (term 1)", *_saved("n2", "n3", "v2", 2)),
    ),
    Level(
        "Figure 8",
        "This is the famous one, Figure 8 of the Raft paper. n1 wrote v1 in term 1, "
        "n2 wrote v2 in term 2, each alone. Now n1 leads again, in term 3, and can "
        "copy its old v1 to n3. Then two of three nodes have v1.",
        "Try to let n1 commit v1. Then make n2, which does not have v1, the leader of term 4, "
        "and let it overwrite v1.",
        "leader_completeness",
        _FOUR_TERMS,
        "A majority had v1, and now no node has it: n2's entry is of a later term than v1, "
        "so n2 could still win. That is why a leader counts copies "
        "only for entries of its own term. Earlier entries are committed together with "
        "the next one.",
        "commit only entries of the current term",
        (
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
        sequel=Sequel(
            "v1 is committed, and the new leader lacks it. Play on until no node has v1: "
            "let n2 send AppendEntries. A node refuses the first one; "
            "deliver its answer, and n2 can send v2 to both.",
            _is_overwritten,
            ("append_entries", "handle_append_entries", "handle_append_reply"),
        ),
    ),
)


def _proposes_v1_again(state: State) -> str:
    is_repeated = any(m.ballot == 1 and str(m.value) == "v1" for m in state.accepts)
    return "b1 has proposed v1, and a ballot has only one value." if is_repeated else ""


def _knows_of_v1(state: State) -> str:
    voters = {m.acceptor for m in state.promises if m.ballot == 1 and m.highest_vote is not None}
    is_bound = _is_majority(state, voters) and all(m.ballot != 1 for m in state.accepts)
    reason = "Every majority now reports a vote for v1, so b1 must adopt v1."
    return reason if is_bound else _proposes_v1_again(state)


def _is_majority(state: State, acceptors: Sized) -> bool:
    return 2 * len(acceptors) > len(state.max_bal.items())


_OUTBID = range(3)
"""The ballots that must fail in the duel. One more outbids the last of them."""


def _voters(state: State, ballot: int) -> set[Acceptor]:
    return {m.acceptor for m in state.accepteds if m.ballot == ballot}


def _beyond(state: State, ballot: int) -> set[Acceptor]:
    """The acceptors that have promised a higher ballot."""
    return {a for a, highest in state.max_bal.items() if highest is not None and highest > ballot}


def _all_are_outbid(state: State) -> bool:
    """Whether each ballot has a proposal, for which a majority will never vote."""
    return not _duel_is_over(state) and all(
        any(m.ballot == ballot for m in state.accepts)
        and _is_majority(state, _beyond(state, ballot) - _voters(state, ballot))
        for ballot in _OUTBID
    )


def _duel_is_over(state: State) -> str:
    if any(_is_majority(state, _voters(state, m.ballot)) for m in state.accepts):
        return "A value is chosen, so the duel is over."
    for ballot in _OUTBID:
        promised = {m.acceptor for m in state.promises if m.ballot == ballot}
        if _is_majority(state, _beyond(state, ballot) - promised):
            return f"b{ballot} was outbid too early: it cannot get two promises any more."
    return ""


def _promised(ballot: int, *acceptors: str) -> tuple[str, ...]:
    """The steps of a ballot's first phase."""
    promises = (f"{acceptor} promises ballot {ballot}" for acceptor in acceptors)
    return (f"ballot {ballot} asks all for promises", *promises)


_TWO_BALLOTS = Scope(acceptor=3, ballot=2, value=2)
_V1_IS_PROPOSED = (*_promised(0, "a1", "a2"), "ballot 0 proposes v1")
_V1_HAS_A_VOTE = (*_V1_IS_PROPOSED, "a1 votes for v1 in ballot 0")
_V1_IS_CHOSEN = (*_V1_HAS_A_VOTE, "a2 votes for v1 in ballot 0")

_PAXOS = (
    Level(
        "One ballot, two values",
        "Three acceptors, a1, a2 and a3, must choose one value, v1 or v2. Each attempt is a "
        "numbered ballot, and b0 leads ballot 0. It asks the acceptors (Prepare), and they answer "
        "(Promise). With two promises it proposes a value (Accept), and they vote (Accepted). "
        "Two votes in one ballot choose the value (✓). You decide which messages arrive.",
        "Get v1 chosen: begin with “ballot 0 asks all for promises”. "
        "Then try to get v2 chosen, too.",
        "agreement",
        Scope(acceptor=3, ballot=1, value=2),
        "An acceptor votes for every proposal of its current ballot. "
        "So a ballot has one leader, and that leader proposes one value.",
        "one value per ballot",
    ),
    Level(
        "Why ask first?",
        "a1 and a2 have voted for v1, so v1 is chosen. But b0 may have crashed, so b1 takes over "
        "with ballot 1. It knows nothing of v1, and it is in a hurry.",
        "Try to get v2 chosen in ballot 1, without asking for promises.",
        "agreement",
        _TWO_BALLOTS,
        "Two majorities always share an acceptor. So a leader that waits for the promises of a "
        "majority hears from one that has voted for the chosen value.",
        "promises from a quorum",
        _V1_IS_CHOSEN,
        _knows_of_v1,
    ),
    Level(
        "A stubborn leader",
        "v1 is chosen. This time, b1 has asked for promises. Each promise reports the acceptor's "
        "highest vote (“max vote”). b1 would still prefer v2.",
        "Deliver two promises, and read what they report to b1. Then try to get v2 chosen.",
        "agreement",
        _TWO_BALLOTS,
        "A leader cannot tell whether a reported value is chosen. It may be, so the leader "
        "proposes the value of the highest reported vote instead of its own.",
        "adopt the value of the highest vote",
        (*_V1_IS_CHOSEN, *_promised(1)),
        _proposes_v1_again,
    ),
    Level(
        "A silent acceptor",
        "v1 is chosen, and b1 has asked for promises. It will adopt any vote that it hears of. "
        "But it knows only what the promises say.",
        "Try to get v2 chosen in ballot 1. Watch the promises that b1 gets.",
        "agreement",
        _TWO_BALLOTS,
        "The promises are a leader's only way to learn of earlier ballots. "
        "If they report no vote, the leader believes that nothing can be chosen yet.",
        "report the highest vote",
        (*_V1_IS_CHOSEN, *_promised(1)),
        _proposes_v1_again,
    ),
    Level(
        "A broken promise",
        "b0 has proposed v1, but only a1 has voted for it. The proposal is still on its way to the "
        "others. Meanwhile, a2 and a3 have promised ballot 1 (“max bal”). They have reported no "
        "vote, so b1 was free to propose v2.",
        "Get v2 chosen in ballot 1. Then try to get v1 a second vote in ballot 0.",
        "agreement",
        _TWO_BALLOTS,
        "A report is worth something only if it stays true. "
        "So an acceptor that has promised a ballot never votes in a lower one.",
        "keep the promise",
        (*_V1_HAS_A_VOTE, *_promised(1, "a2", "a3"), "ballot 1 proposes v2"),
    ),
    Level(
        "The duel",
        "All rules hold now. Two computers both want to lead: one owns ballots 0 and 2, the other "
        "1 and 3. The first has proposed v1. But if two acceptors promise a higher ballot before "
        "they vote, that proposal fails, and its owner tries again with its next ballot.",
        "Let the two outbid each other: b0, b1 and b2 each propose, and each time the next ballot "
        "gets two promises first. No value may be chosen.",
        "",
        Scope(acceptor=3, ballot=4, value=2),
        "No computer crashed and no rule was broken, yet nothing is chosen, and with more ballots "
        "this could continue forever. Paxos is always safe, but it makes progress only while one "
        "leader is left alone. So real leaders wait for a random time before they try again.",
        start=_V1_IS_PROPOSED,
        dead_end=_duel_is_over,
        is_done=_all_are_outbid,
    ),
)

LEVELS = {"Raft": _RAFT, "Paxos": _PAXOS}
"""The levels by the name of the protocol."""
