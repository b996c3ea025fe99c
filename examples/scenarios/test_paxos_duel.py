"""Two Paxos leaders preempt each other, as a scenario. Run it with `pytest`.

Lamport, "Paxos Made Simple" (2001), section 2.4. The paper's proposer p leads the even ballots,
and q the odd ones. Only a2 hears from both, and each needs it for a quorum.
"""

from ionian import Scope, expect, play, refuses, violates
from ionian.spec.paxos import Paxos

SCOPE = Scope(acceptor=3, ballot=4, value=2)
PROMISE = "keep the promise"


def phase_1(ballot, *acceptors):
    """A leader asks for promises, and gets these."""
    yield f"phase_1a(b={ballot})"
    for acceptor in acceptors:
        yield f"phase_1b(a={acceptor}, m.ballot={ballot})"


FIRST_ROUND = (
    # p completes phase 1. Then q completes phase 1 for a higher ballot.
    *phase_1(0, "a1", "a2"),
    *phase_1(1, "a2", "a3"),
    "phase_2a(b=0, v=v1)",
    "phase_2b(a=a1, m.ballot=0)",
)


def test_no_value_is_chosen_until_one_leader_gives_way():
    """Each leader's phase 1 makes a2 ignore the other one's phase 2."""
    play(
        Paxos(SCOPE),
        *FIRST_ROUND,
        refuses("phase_2b(a=a2, m.ballot=0)", rule=PROMISE),
        # p tries again with a higher ballot, so q's proposal is ignored.
        *phase_1(2, "a1", "a2"),
        "phase_2a(b=1, v=v2)",
        "phase_2b(a=a3, m.ballot=1)",
        refuses("phase_2b(a=a2, m.ballot=1)", rule=PROMISE),
        # q does the same to p. They could continue like this forever.
        *phase_1(3, "a2", "a3"),
        "phase_2a(b=2, v=v1)",
        "phase_2b(a=a1, m.ballot=2)",
        refuses("phase_2b(a=a2, m.ballot=2)", rule=PROMISE),
        expect("not a_value_is_chosen"),
        # p gives way. q must propose the value that a3 has reported, and it is chosen.
        refuses("phase_2a(b=3, v=v1)", rule="adopt the value of the highest vote"),
        "phase_2a(b=3, v=v2)",
        "phase_2b(a=a2, m.ballot=3)",
        "phase_2b(a=a3, m.ballot=3)",
        expect("chosen_in(3, v2)"),
    )


def test_both_leaders_win_if_an_acceptor_breaks_its_promise():
    """The duel is the price of safety."""
    play(
        Paxos(SCOPE, without=(PROMISE,)),
        *FIRST_ROUND,
        "phase_2b(a=a2, m.ballot=0)",
        expect("chosen_in(0, v1)"),
        "phase_2a(b=1, v=v2)",
        "phase_2b(a=a2, m.ballot=1)",
        "phase_2b(a=a3, m.ballot=1)",
        violates("agreement"),
    )
