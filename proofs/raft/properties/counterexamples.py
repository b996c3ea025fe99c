"""Runs of three nodes that break the properties of Raft."""

from ionian.model_check.explain_proofs.property_record import Phase, Scenario
from ionian.spec.rules import raft as rules
from ionian.spec.rules.raft import ONE_TERM, TWO_TERMS

type Steps = tuple[str, ...]


def _times_out(node: str) -> Steps:
    return (f"timeout(n={node})",)


def _votes(voter: str, node: str, term: int) -> Steps:
    return (f"handle_request_vote(n={voter}, m.term={term}, m.candidate={node})",)


def _wins(node: str, term: int) -> Steps:
    return (f"handle_vote_reply(n={node}, m.term={term})", f"become_leader(n={node})")


def _elected(node: str, term: int, voter: str = "n3") -> Steps:
    return _times_out(node) + _votes(voter, node, term) + _wins(node, term)


def _appends(node: str, value: str) -> Steps:
    return (f"client_request(n={node}, v={value})",)


def _sends(node: str, peer: str, term: int, *, after: int, last: int) -> Steps:
    return (f"append_entries(n={node}, peer={peer}, last={last})", *_gets(peer, node, term, after))


def _gets(node: str, leader: str, term: int, after: int, rest: str = "") -> Steps:
    message = f"AppendEntries(term={term}, leader={leader}, prev_log_index={after}{rest})"
    return (f"handle_append_entries(n={node}, m={message})",)


def _hears(node: str, term: int, *, success: bool = True) -> Steps:
    reply = f"AppendReply(term={term}, follower=n3, success={success})"
    return (f"handle_append_reply(n={node}, m={reply})",)


def _commits(node: str, term: int) -> Steps:
    return (*_hears(node, term), f"advance_commit(n={node}, i=1)")


def _repairs_n3(node: str, term: int) -> Steps:
    """A new leader's first AppendEntries is refused, so it goes one entry back."""
    refused = _sends(node, "n3", term, after=1, last=1) + _hears(node, term, success=False)
    return refused + _sends(node, "n3", term, after=0, last=1)


_N1_LEADS = Phase("n1 wins, appends an entry", _elected("n1", 1, "n2") + _appends("n1", "v1"))
_N2_LEADS = Phase("n2 wins, appends another", _elected("n2", 2) + _appends("n2", "v2"))

SECOND_VOTE = Scenario(
    ONE_TERM,
    (
        Phase("n1 and n2 campaign in term 1", _times_out("n1") + _times_out("n2")),
        Phase("n1 wins with n3's vote", _votes("n3", "n1", 1) + _wins("n1", 1)),
        Phase("n3 votes again, for n2", _votes("n3", "n2", 1)),
        Phase("n2 wins the same term", _wins("n2", 1)),
    ),
    without=rules.VOTE_ONCE.name,
)

CANCELLED_REQUEST = Scenario(
    ONE_TERM,
    (
        _N1_LEADS,
        Phase("n3 stores the entry", _sends("n1", "n3", 1, after=0, last=1)),
        Phase("n1 deletes the entry", ("cancel_request(n=n1)",)),
    ),
    mutant="ionian.proofs.raft.properties.mutant:Cancelling",
    comment="n1's next entry would have the same index and term as n3's, but a different command.",
)

UNCHECKED_APPEND = Scenario(
    TWO_TERMS.replace(index=2, value=2),
    (
        _N1_LEADS,
        _N2_LEADS,
        Phase("n3 stores n2's entry", _sends("n2", "n3", 2, after=0, last=1) + _hears("n2", 2)),
        Phase("n2 appends entry 2", _appends("n2", "v2")),
        Phase(
            "n1 accepts only entry 2",
            ("append_entries(n=n2, peer=n3, last=2)", *_gets("n1", "n2", 2, after=1)),
        ),
    ),
    without=rules.CONSISTENCY_CHECK.name,
    comment="n1 and n2 have the same entry at index 2, but different entries before it.",
    explains_rule=True,
)

KEPT_CONFLICT = Scenario(
    TWO_TERMS.replace(index=2, value=2),
    (
        _N1_LEADS,
        _N2_LEADS,
        Phase("n2 appends entry 2", _appends("n2", "v2")),
        Phase("n1 gets both, keeps its own entry 1", _sends("n2", "n1", 2, after=0, last=2)),
    ),
    without=rules.TRUNCATE.name,
    explains_rule=True,
)

STALE_WINNER = Scenario(
    TWO_TERMS,
    (
        _N1_LEADS,
        Phase("n3 stores the entry", _sends("n1", "n3", 1, after=0, last=1)),
        Phase("n3 votes for n2", _times_out("n2") + _votes("n3", "n2", 2)),
        Phase("n2 wins without the entry", _wins("n2", 2)),
        Phase("n1 commits the entry", _commits("n1", 1)),
    ),
    without=rules.UP_TO_DATE.name,
)

FIGURE_8 = Scenario(
    ONE_TERM.replace(term=4, value=2),
    (
        Phase("(a) n1 wins term 1, and appends an entry", _N1_LEADS.steps),
        Phase(
            "(b) n1 crashes; n2 wins term 2, appends another",
            ("restart(n=n1)", *_N2_LEADS.steps),
        ),
        Phase(
            "(c) n2 crashes; n1 wins term 3, and copies its old entry to n3",
            ("restart(n=n2)", *_times_out("n1"), *_elected("n1", 3), *_repairs_n3("n1", 3)),
        ),
        Phase("n1 commits that entry: a majority has it", _commits("n1", 3)),
        Phase(
            "(d) n1 crashes; n2 gets n3's vote, because its last term is later",
            ("restart(n=n1)", *_times_out("n2"), *_elected("n2", 4)[:-1]),
        ),
        Phase("n2 wins term 4 without the entry", ("become_leader(n=n2)",)),
        Phase(
            "n2 overwrites the committed entry",
            _repairs_n3("n2", 4) + _gets("n1", "n2", 4, after=0),
        ),
    ),
    without=rules.COMMIT_OWN_TERM.name,
    title="Figure 8",
    comment=(
        "n1 is the paper's S1, n2 is S5, and n3 represents the others. The entry of term 1 stops "
        "being choosable in (b), when n2 and n3 enter term 2 without it. With the rule, n1 first "
        "copies an entry of term 3 to a majority, as in (e). Then n2 cannot win."
    ),
    explains_rule=True,
)

BLIND_COMMIT = Scenario(
    TWO_TERMS.replace(value=2),
    (
        _N1_LEADS,
        _N2_LEADS,
        Phase("n2 commits its entry", _sends("n2", "n3", 2, after=0, last=1) + _commits("n2", 2)),
        Phase(
            "n2's heartbeat makes n1 commit its old entry",
            (
                "append_entries(n=n2, peer=n1, last=0)",
                *_gets("n1", "n2", 2, after=0, rest=", entries.last=0"),
            ),
        ),
    ),
    without=rules.CLAMP_COMMIT.name,
)
