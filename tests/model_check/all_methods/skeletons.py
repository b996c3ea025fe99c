"""Small protocols, to which `drafts.py` adds variables, fields and parameters of random types.

Each skeleton has the form that some methods need. A tuple in place of a line gives alternatives:
the first is the usual one, and most others break a condition of boxes or rounds, which must notice.
"""

from dataclasses import dataclass, field

from ionian.language.types import BOOL, OptionType, SetType, Type
from tests.model_check.all_methods.kinds import NODE, TERM


@dataclass(frozen=True)
class Message:
    name: str
    fields: dict[str, Type]

    @property
    def variable(self) -> str:
        return f"{self.name.lower()}s"


@dataclass(frozen=True)
class Action:
    """An action of the node `n`. It calls the message that it receives `m`."""

    name: str
    lines: tuple[str | tuple[str, ...], ...]
    receives: Message | None = None
    sends: Message | None = None
    fields: tuple[str, ...] = ()
    """Those of the message that it sends."""
    peer: bool = False
    """Whether it has a second node, `p`."""
    shares: bool = False
    """Whether it may change shared variables."""


@dataclass(frozen=True)
class Local:
    """A map from nodes."""

    type: Type
    initial: str


@dataclass(frozen=True)
class Skeleton:
    name: str
    variables: dict[str, Local]
    actions: tuple[Action, ...]
    terms: dict[int, int] = field(default_factory=dict)
    """The highest term for a number of nodes, if it is more than 1."""
    has_channels: bool = False

    @property
    def has_rank(self) -> bool:
        return "term" in self.variables

    @property
    def messages(self) -> list[Message]:
        return [action.sends for action in self.actions if action.sends]


RANK, FLAG = Local(TERM, "Term(0)"), Local(BOOL, "False")
BEAT = Message("Beat", {"term": TERM, "src": NODE})
ASK = Message("Ask", {"term": TERM, "src": NODE})
GRANT = Message("Grant", {"term": TERM, "src": NODE, "dst": NODE})
CALL = Message("Call", {"src": NODE})
VOTE = Message("Vote", {"src": NODE, "dst": NODE})
OWN_TERM = "self.term[n]"

FOLLOWERS = Skeleton(
    "followers",
    {"term": RANK, "leads": FLAG},
    (
        Action(
            "lead",
            (
                (
                    "pass",
                    "require(not self.leads[n])",
                    "require(not any(self.leads[k] for k in Node))",
                    "require(all(self.term[k] <= self.term[n] for k in Node))",
                ),
                "self.term[n] = self.term[n] + 1",
                "self.leads[n] = True",
            ),
            sends=BEAT,
            fields=(OWN_TERM, "n"),
            shares=True,
        ),
        Action(
            "follow",
            (
                (
                    "require(m.term > self.term[n])",
                    "require(m.term >= self.term[n] and m.src != n)",
                    "require(m.term != self.term[n])",
                ),
                ("self.term[n] = m.term", "self.term[n] = max(self.term[n], m.term)"),
                "self.leads[n] = False",
            ),
            receives=BEAT,
            shares=True,
        ),
    ),
    terms={2: 3, 3: 2, 4: 2},
)

_ENTER = (
    "if m.term > self.term[n]: "
    "self.term[n] = m.term; self.vote[n] = None; self.votes[n] = Set(); self.leads[n] = False"
)
ELECTION = Skeleton(
    "election",
    {
        "term": RANK,
        "vote": Local(OptionType(NODE), "None"),
        "votes": Local(SetType(NODE), "Set()"),
        "leads": FLAG,
    },
    (
        Action(
            "start",
            (
                ("require(not self.leads[n])", "require(not any(self.leads[k] for k in Node))"),
                "self.term[n] = self.term[n] + 1",
                "self.vote[n] = n",
                "self.votes[n] = {n}",
            ),
            sends=ASK,
            fields=(OWN_TERM, "n"),
        ),
        Action(
            "grant",
            (
                "require(m.src != n and m.term >= self.term[n])",
                (
                    "require(m.term > self.term[n] or self.vote[n] is None)",
                    "require(self.vote[n] != n)",
                ),
                _ENTER,
                "self.vote[n] = m.src",
            ),
            receives=ASK,
            sends=GRANT,
            fields=("m.term", "n", "m.src"),
        ),
        Action(
            "count",
            (
                "require(m.dst == n and n in self.votes[n] and m.src not in self.votes[n])",
                ("require(m.term == self.term[n])", "require(m.term <= self.term[n])"),
                "self.votes[n] |= {m.src}",
            ),
            receives=GRANT,
        ),
        Action(
            "win",
            (
                ("require(is_quorum(self.votes[n], Node))", "require(n in self.votes[n])"),
                "self.votes[n] = Set()",
                "self.leads[n] = True",
            ),
            shares=True,
        ),
        Action(
            "resign",
            (
                "require(self.leads[n])",
                "self.leads[n] = False",
                ("pass", "self.vote[n] = None", "self.term[n] = Term(0)"),
            ),
        ),
    ),
    terms={2: 3, 3: 2},
)

VOTES = Skeleton(
    "votes",
    {"busy": FLAG, "won": FLAG},
    (
        Action(
            "call", ("require(not self.busy[n])", "self.busy[n] = True"), sends=CALL, fields=("n",)
        ),
        Action(
            "vote",
            ("require(not self.busy[n])", "self.busy[n] = True"),
            receives=CALL,
            sends=VOTE,
            fields=("n", "m.src"),
            shares=True,
        ),
        Action(
            "win",
            (
                ("require(not self.won[n])", "require(not any(self.won[k] for k in Node))"),
                "require(is_quorum({m.src for m in self.votes if m.dst == n} | {n}, Node))",
                "self.won[n] = True",
            ),
        ),
    ),
)

PEERS = Skeleton(
    "peers",
    {"awake": FLAG, "done": FLAG},
    (
        Action(
            "wake",
            ("require(not self.awake[n])", "self.awake[n] = True"),
            sends=CALL,
            fields=("n",),
        ),
        Action("hear", ("require(not self.awake[n])", "self.awake[n] = True"), receives=CALL),
        Action(
            "copy",
            (
                "require(self.awake[n] and self.awake[p] and not self.done[n] and p != n)",
                ("pass", "require(any(all(self.awake[k] for k in q) for q in quorums(Node)))"),
                "self.done[n] = True",
            ),
            peer=True,
            shares=True,
        ),
    ),
)

CHANNELS = Skeleton(
    "channels",
    {"spoke": FLAG, "heard": FLAG},
    (
        Action(
            "speak",
            ("require(not self.spoke[n] and p != n)", "self.spoke[n] = True"),
            sends=CALL,
            fields=("n",),
            peer=True,
        ),
        Action(
            "hear",
            ("require(not self.heard[n])", "self.heard[n] = True"),
            receives=CALL,
            shares=True,
        ),
    ),
    has_channels=True,
)

SKELETONS = (FOLLOWERS, VOTES, ELECTION, PEERS, FOLLOWERS, CHANNELS, ELECTION, VOTES, FOLLOWERS)
"""Seeds take these in turn. Those for rounds and boxes, the most intricate methods, come often."""
