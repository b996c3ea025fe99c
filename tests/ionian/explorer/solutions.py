"""The steps that solve each level of the game.

Those of levels with a rule are possible only without it.
"""

from dataclasses import replace

from ionian.explorer.game.play import Game, take_captions
from ionian.spec.paxos import Paxos
from ionian.spec.raft import Raft

GAMES = {Raft: Game(Raft()), Paxos: Game(Paxos())}


def played(spec, number, captions, *, has_rule=False):
    """A level, and its address after some steps."""
    game = GAMES[spec]
    task = game.task(number)
    without = (task.rule,) if task.rule and not has_rule else ()
    return task, take_captions(game.behaviours, replace(task.start, without=without), captions)


def election(node: str, voter: str, term: int) -> list[str]:
    """A whole election, from the first message on."""
    return [
        f"{node} → {voter} RequestVote, term {term}",
        f"{voter} → {node} vote granted, term {term}",
        f"{node} WINS the election of term {term}",
    ]


SOLUTIONS = [
    ["n1 starts an election in term 1", *election("n1", "n2", 1)],
    [
        "client → n1 v1 (term 1)",
        "n1 sends AppendEntries: v1",
        "n1 → n2 AppendEntries, term 1: v1",
        "n2 → n1 has entries up to 1",
        "n1 COMMITS entry 1: v1 (term 1)",
    ],
    [
        "n1 starts an election in term 1",
        "n2 starts an election in term 1",
        *election("n1", "n3", 1),
        *election("n2", "n3", 1),
    ],
    ["n2 restarts", "n2 starts an election in term 1", *election("n2", "n3", 1)],
    [
        "n1 starts an election in term 1",
        "n2 starts an election in term 1",
        "n1 WINS the election of term 1",
        "n2 WINS the election of term 1",
    ],
    [
        "n2 → n1 vote granted, term 1",
        "n1 WINS the election of term 2",
        "n2 starts an election in term 2",
        *election("n2", "n3", 2),
    ],
    ["client → n1 v1 (term 1)", "n1 COMMITS entry 1: v1 (term 1)"],
    ["n2 starts an election in term 2", *election("n2", "n3", 2)],
    [
        "n2 sends AppendEntries: no entries (peer n1, last 0)",
        "n2 → n1 AppendEntries, term 2: no entries",
    ],
    [
        "n1 sends AppendEntries: v1",
        "n1 → n3 AppendEntries, term 3: v1",
        "n3 → n1 has entries up to 1",
        "n1 COMMITS entry 1: v1 (term 1)",
        "n1 → n2 RequestVote, term 3",
        "n2 starts an election in term 4",
        *election("n2", "n3", 4),
        "n2 sends AppendEntries: no entries",
        "n2 → n1 AppendEntries, term 4: no entries",
        "n1 → n2 refuses AppendEntries",
        "n2 sends AppendEntries: v2",
        "n2 → n1 AppendEntries, term 4: v2",
        "n2 → n3 AppendEntries, term 4: v2",
    ],
]


def promises(ballot: int, *acceptors: str) -> list[str]:
    return [f"{acceptor} promises ballot {ballot}" for acceptor in acceptors]


def asks(ballot: int, *acceptors: str) -> list[str]:
    """A ballot's first phase."""
    return [f"ballot {ballot} asks all for promises", *promises(ballot, *acceptors)]


def votes(ballot: int, value: str, *voters: str) -> list[str]:
    return [f"{voter} votes for {value} in ballot {ballot}" for voter in voters]


def proposes(ballot: int, value: str, *voters: str) -> list[str]:
    """A ballot's second phase."""
    return [f"ballot {ballot} proposes {value}", *votes(ballot, value, *voters)]


PAXOS_SOLUTIONS = [
    [*asks(0, "a2", "a3"), *proposes(0, "v1", "a1", "a2"), *proposes(0, "v2", "a2", "a3")],
    proposes(1, "v2", "a2", "a3"),
    [*promises(1, "a2", "a3"), *proposes(1, "v2", "a2", "a3")],
    [*promises(1, "a2", "a3"), *proposes(1, "v2", "a2", "a3")],
    [*votes(1, "v2", "a2", "a3"), *votes(0, "v1", "a2")],
    [
        *asks(1, "a2", "a3"),
        *proposes(1, "v2"),
        *asks(2, "a1", "a2"),
        *proposes(2, "v1"),
        *asks(3, "a2", "a3"),
    ],
]
