"""The hints of the levels. Each says when it is true, and the page shows the first one that is.

A hint names a step only through `step`, so it names none that the page does not offer. And its
condition must rule out the dead ends that only the checker finds, since that answers after the page
is shown.
"""

import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial

from ionian.explorer.game import dead_ends, goals
from ionian.explorer.game.goals import N1, N2
from ionian.spec.language import State
from ionian.spec.raft import Role


def _always(_: State) -> bool:
    return True


@dataclass(frozen=True)
class Hint:
    """Advice for some states.

    Attributes:
        text: It has `{}` in the place of the step's caption.
        step: A pattern for that caption. Empty if the hint names no step.
        when: No lambda, because a level is sent to the checker's process.
    """

    text: str
    step: str = ""
    when: Callable[[State], bool] = _always


def first_true(hints: Sequence[Hint], state: State, captions: Sequence[str]) -> str:
    """The text of the first hint that fits a state and its steps. Empty if none does."""
    for hint in hints:
        if not hint.when(state):
            continue
        if not hint.step:
            return hint.text
        for caption in captions:
            if re.search(hint.step, caption):
                return hint.text.format(f"“{caption}”")
    return ""


# --- Raft. The last step of a solution comes first, since earlier ones often remain possible.

ELECTION = (
    Hint("A candidate has enough votes. Choose {} below.", "WINS"),
    Hint("An answer is on its way. Deliver it: {}.", "vote granted"),
    Hint("Deliver the request for a vote: {}.", "RequestVote"),
    Hint("Choose {} below.", "starts an election"),
)
COMMIT = (
    Hint("n1 knows that two nodes have v1. Choose {}.", "COMMITS entry 1: v1"),
    Hint("n1 must hear that v1 has arrived: {}.", "→ n1 has entries up to 1"),
    Hint("Deliver v1 to another node: {}.", "AppendEntries, term 1: v1"),
    Hint("Another node needs a copy of v1: {}.", "n1 sends AppendEntries: v1"),
    Hint("First, the client sends its value: {}.", "client → n1 v1"),
)


def _candidates(state: State) -> int:
    return sum(role == Role.CANDIDATE for _, role in state.role.items())


def _needs_a_rival(state: State) -> bool:
    return _candidates(state) < 2 and not state.leaders


def _two_compete(state: State) -> bool:
    """With an entry in a log, another rule may deny the votes."""
    has_entries = any(log.entries for _, log in state.log.items())
    return _candidates(state) + len(state.leaders) > 1 and not has_entries


TWO_CANDIDATES = (
    Hint("You need two candidates. Choose {}.", "starts an election", _needs_a_rival),
    Hint("To win, each candidate needs a second vote.", when=_two_compete),
)


def _n2_remembers(state: State) -> bool:
    return bool(state.voted_for[N2] == N1)


FORGOTTEN_VOTE = (Hint("n2 has voted for n1. What if it forgets that?", when=_n2_remembers),)


def _old_answer_helps(state: State) -> bool:
    lacks_votes = state.role[N1] == Role.CANDIDATE and len(state.votes_granted[N1]) < 2
    others = (node for node, _ in state.role.items() if node != N1)
    return lacks_votes and any(dead_ends.may_win(state, node, 2) for node in others)


OLD_ANSWER = (Hint("The old answer may help.", when=_old_answer_helps),)


def _before_the_commit(state: State) -> bool:
    is_in_time = all(term < 4 for _, term in state.current_term.items())
    return is_in_time and not goals.v1_was_committed(state)


def _after_the_commit(state: State) -> bool:
    return goals.v1_was_committed(state) and not goals.n2_won_after_the_commit(state)


def _n2_leads(state: State) -> bool:
    return goals.n2_won_after_the_commit(state) and state.role[N2] == Role.LEADER


_PLAY_ON = "v1 is committed, and the new leader lacks it. Play on until no node has v1. "
_V2_ARRIVES = "AppendEntries, term 4: v2"
FIGURE_8 = (
    Hint(
        "One way: v1 gets committed. Then n2, which does not have v1, gets elected in term 4.",
        when=_before_the_commit,
    ),
    Hint(
        "v1 is committed. Now n2, which does not have it, must get elected in term 4.",
        when=_after_the_commit,
    ),
    Hint(_PLAY_ON + "Deliver v2: {}.", _V2_ARRIVES, _n2_leads),
    Hint(_PLAY_ON + "n2 can send v2 now: {}.", "n2 sends AppendEntries: v2", _n2_leads),
    Hint(_PLAY_ON + "n2 tries an earlier entry after this: {}.", "→ n2 refuses", _n2_leads),
    Hint(_PLAY_ON + "Deliver its request: {}.", "AppendEntries, term 4: no entries", _n2_leads),
    Hint(_PLAY_ON + "Begin with {}.", "n2 sends AppendEntries: no entries", _n2_leads),
    Hint(
        "v1 is committed. n2 no longer leads, but its v2 is still on its way: {}.",
        _V2_ARRIVES,
        goals.n2_won_after_the_commit,
    ),
)

# --- Paxos


def _b1_has_not_proposed(state: State) -> bool:
    return all(m.ballot != 1 for m in state.accepts)


def _b1_lacks_promises(state: State) -> bool:
    promised = {m.acceptor for m in state.promises if m.ballot == 1}
    return _b1_has_not_proposed(state) and not goals.is_majority(state, promised)


def _chosen_are(*values: str) -> Callable[[State], bool]:
    return partial(_are_all_that_is_chosen, values)


def _are_all_that_is_chosen(values: tuple[str, ...], state: State) -> bool:
    return {value for _, value in goals.chosen(state)} == set(values)


FIRST_VALUE = (
    Hint("Begin with {}, and get one value chosen first.", "ballot 0 asks"),
    Hint("Get one value chosen first.", when=_chosen_are()),
)
NO_WAITING = (Hint("What if b1 does not wait for promises?", when=_b1_lacks_promises),)
READ_THE_REPORTS = (
    Hint(
        "b1 needs two promises, such as {}. Read what they report.",
        "promises ballot 1",
        _b1_lacks_promises,
    ),
)
WATCH_THE_REPORTS = (Hint("Watch the promises that b1 gets.", when=_b1_has_not_proposed),)


LATE_VOTE = (
    Hint("v2 needs two votes in ballot 1, and v1 a second one in ballot 0.", when=_chosen_are()),
    Hint("v2 is chosen. v1 still needs a second vote in ballot 0.", when=_chosen_are("v2")),
    Hint("v1 is chosen. v2 still needs two votes in ballot 1.", when=_chosen_are("v1")),
)
DUEL = (Hint("One way: after each proposal, the next ballot gets two promises."),)
