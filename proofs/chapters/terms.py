"""The terms that `ionian why` defines: those in italics in a chapter, and the features of Raft."""

import re
from dataclasses import dataclass

INDUCTION = "proofs/chapters/1-inductive-invariants.md"
LOG_MATCHING = "proofs/chapters/2-log-matching.md"
ON_ONE_PAGE = "proofs/chapters/3-leader-completeness.md"
WITH_MESSAGES = "proofs/chapters/4-with-messages.md"
PAXOS = "proofs/chapters/5-paxos.md"
MEMBERSHIP = "proofs/chapters/6-membership.md"
READS = "proofs/chapters/7-reads.md"
PROGRESS = "proofs/chapters/8-progress.md"
IMPLEMENTATION = "docs/explanation/implementation.md"


@dataclass(frozen=True)
class Term:
    """A term, its meaning, and the chapter or page that introduces it."""

    name: str
    says: str
    chapter: str
    other_names: tuple[str, ...] = ()
    spec: str = "raft"
    """The proof in which `why` also looks for the name."""
    actions: tuple[str, ...] = ()
    """Of a feature: the actions of that spec which model it."""
    rules: tuple[str, ...] = ()
    """Of a feature: the rules that make it safe."""
    properties: tuple[str, ...] = ()
    """The properties of that spec which the chapter explains, beside those of the papers."""


TERMS = (
    Term("action", "One kind of step of a spec, such as `timeout`. It is atomic.", INDUCTION),
    Term(
        "quorum",
        "Usually a majority. The proofs assume only that any two quorums share a node.",
        INDUCTION,
    ),
    Term(
        "guard",
        "A condition that must hold for an action to happen. A spec writes it as `require(...)`.",
        INDUCTION,
    ),
    Term("reachable", "A state is reachable if some run gets there from the start.", INDUCTION),
    Term("invariant", "A condition that is true in every reachable state.", INDUCTION),
    Term(
        "inductive invariant",
        "A condition that is true in the initial state, and that every step preserves, from any "
        "state in which it is true, reachable or not. It then holds in runs of any length. Most "
        "safety properties are not inductive by themselves, so a proof adds lemmas until all of "
        "them together are.",
        INDUCTION,
        ("inductive", "induction"),
    ),
    Term(
        "induction hypothesis",
        "The assumption that all lemmas hold before a step. A proof uses it to show that each "
        "holds after the step. So two lemmas may rely on each other without circular reasoning.",
        INDUCTION,
    ),
    Term(
        "counterexample to induction",
        "A step that breaks a lemma, from a state in which all lemmas hold. If that state is "
        "reachable, the lemma is false. Otherwise the proof lacks a lemma that excludes it.",
        INDUCTION,
        ("CTI", "counterexamples to induction"),
    ),
    Term(
        "lemma",
        "An invariant that a proof adds to make a property inductive. It is a fact about the "
        "protocol, and no rule of it: removing a lemma changes no run.",
        INDUCTION,
    ),
    Term(
        "obligation",
        "One question to the solver, such as whether one action preserves one lemma.",
        INDUCTION,
    ),
    Term(
        "query",
        "The formulas that the solver gets for one path of an obligation. They describe a "
        "counterexample. The answer `unsat` means that there is none, and `sat` that there is one.",
        INDUCTION,
        ("queries", "sat", "unsat", "SMT-LIB"),
    ),
    Term(
        "Z3",
        "The solver that checks the proofs: a program that finds values which satisfy some "
        "formulas, or shows that there are none. docs/how-to/prove-a-spec.md shows how to read "
        "its queries, and how to check them with another solver.",
        INDUCTION,
        ("solver", "SMT", "SMT solver"),
    ),
    Term(
        "PROVED",
        "The verdict that Z3 has found every query of a proof unsatisfiable: the lemmas are true "
        "initially, and no step breaks one. No query fixes the number of nodes, so the properties "
        "hold for any cluster size, under the assumptions that the report lists.",
        INDUCTION,
    ),
    Term(
        "trusted base",
        "All that must be correct for PROVED to be true: the solver, the axioms, the argument by "
        "induction, and the translation of the spec into formulas. proofs/trusted-base.md lists "
        "it.",
        INDUCTION,
        ("trusted computing base", "TCB"),
    ),
    Term(
        "history variable",
        "A variable that records what has happened, so that lemmas can speak of the past. No "
        "guard reads it, so it changes no run.",
        INDUCTION,
    ),
    Term(
        "log of a term",
        "The log of that term's leader, `leader_log[t]`. The proof keeps it after the leader has "
        "lost its role. It only grows, and every node's log is a prefix of such a log.",
        LOG_MATCHING,
    ),
    Term(
        "acknowledged",
        "A node has acknowledged an entry in term t if it has stored the log of term t up to that "
        "entry, while it was in term t. `acked` records this forever.",
        ON_ONE_PAGE,
        ("acknowledge", "acknowledgement"),
    ),
    Term(
        "choosable",
        "An entry is choosable if a majority has acknowledged it in the entry's own term, or "
        "still can. An entry can stop being choosable, but never starts again. Once a majority "
        "has acknowledged it in its term, it stays choosable. Every later leader has every "
        "choosable entry.",
        ON_ONE_PAGE,
        ("choosable entry", "choosable entries"),
    ),
    Term(
        "commit point",
        "For each term: the highest commit index that a leader has reached in that term or before, "
        "with the entry for which that leader counted a majority.",
        WITH_MESSAGES,
    ),
    Term(
        "acceptor",
        "A node of Paxos that votes, and that remembers its votes and promises.",
        PAXOS,
        spec="paxos",
    ),
    Term(
        "ballot",
        "A numbered attempt to choose a value, like a term in Raft. It has one leader, which "
        "proposes at most one value.",
        PAXOS,
        spec="paxos",
    ),
    Term(
        "chosen",
        "A value is chosen if a quorum has voted for it in one ballot. Nobody needs to know that.",
        PAXOS,
        spec="paxos",
    ),
    Term(
        "learner",
        "In Paxos, a node that finds out the chosen value. It collects the acceptors' votes, until "
        "a quorum has voted for one value in the same ballot.",
        PAXOS,
        spec="paxos",
    ),
    Term(
        "promise",
        "An acceptor that promises a ballot will never again vote in a lower one.",
        PAXOS,
        spec="paxos",
    ),
    Term(
        "safe value",
        "A value is safe at a ballot if no lower ballot has chosen another value, or still can.",
        PAXOS,
        spec="paxos",
    ),
    Term(
        "refinement",
        "One spec refines another if each of its steps is a step of the other, or changes nothing "
        "that the other can see. It then has the other's safety properties.",
        PAXOS,
        ("refine",),
        spec="paxos",
    ),
    Term(
        "slot",
        "A position in the log of Multi-Paxos. Each slot chooses its value by a Paxos of its own.",
        PAXOS,
        spec="multi-paxos",
    ),
    Term(
        "configuration",
        "The nodes that vote. A node uses the latest configuration in its own log, even if that "
        "is not committed.",
        MEMBERSHIP,
        spec="deployed-raft",
    ),
    Term(
        "single-server change",
        "A membership change that adds or removes one voter. Two such changes from the same "
        "voters can have disjoint quorums, so a leader must first commit an entry of its own "
        "term.",
        MEMBERSHIP,
    ),
    Term(
        "joint consensus",
        "A membership change in two steps. In between, a quorum needs a majority of the old "
        "voters and a majority of the new ones.",
        MEMBERSHIP,
        spec="deployed-raft",
        actions=("change_members",),
        rules=("end the joint configuration first", "a joint configuration needs both majorities"),
    ),
    Term(
        "current log",
        "A log that is at least as up to date as the entry of the latest commit. No other log can "
        "win an election.",
        MEMBERSHIP,
    ),
    Term(
        "stale read",
        "A read that misses an entry which was committed before the read arrived.",
        READS,
        spec="deployed-raft",
        properties=("no_stale_read",),
    ),
    Term(
        "ReadIndex",
        "A leader notes its commit index when a read arrives, and answers only after a quorum has "
        "confirmed that it is in no later term. A new leader must also commit an entry of its own "
        "term first. This needs no clocks.",
        READS,
        spec="deployed-raft",
        actions=("begin_read", "confirm_read", "answer_read"),
        rules=(
            "a read needs a majority",
            "confirm no earlier term",
            "read at an entry of the term",
            "read at the commit index or later",
        ),
    ),
    Term(
        "lease",
        "A period in which a leader knows that no later leader commits anything, so that it can "
        "answer reads alone. It needs a bound on clock drift.",
        READS,
        ("lease read",),
        spec="deployed-raft",
        actions=("read_by_lease",),
        rules=(
            "wait for old leases",
            "read only within the lease",
            "a lease needs an entry of the term",
        ),
    ),
    Term(
        "clock drift",
        "How far the rate of a clock may differ from the true rate. Without a bound on it, no "
        "wait is sure to outlast another node's lease.",
        READS,
    ),
    Term(
        "liveness",
        "A property which says that something good happens eventually, such as an election. It "
        "needs assumptions about fairness, faults and timers.",
        PROGRESS,
    ),
    Term(
        "weakly fair",
        "An action is weakly fair if it cannot stay possible forever without happening.",
        PROGRESS,
    ),
    Term(
        "FLP",
        "The result of Fischer, Lynch and Paterson: if messages may take any time and one node "
        "may crash, every safe, deterministic consensus protocol has a run that never decides.",
        PROGRESS,
    ),
    Term(
        "PreVote",
        "Before a node starts an election, it asks whether a quorum would vote for it. The "
        "question changes no term, so a node that cannot win disturbs nobody. This needs no new "
        "rule, because the spec sees only a timeout that comes later, or not at all.",
        PROGRESS,
        actions=("timeout",),
    ),
    Term(
        "rank",
        "In a proof of liveness: a quantity that cannot decrease forever. Each helpful step "
        "lowers it, and no step raises it.",
        PROGRESS,
    ),
)

FEATURES = (
    Term(
        "batching",
        "Many commands share one write and one AppendEntries. This needs no new rule, because "
        "Figure 2 already lets a request carry any number of entries.",
        f"{IMPLEMENTATION}#batching",
        ("batch", "batches"),
        spec="deployed-raft",
        actions=("client_request", "append_entries"),
    ),
    Term(
        "pipelining",
        "A leader sends further entries before the earlier ones are acknowledged. This needs no "
        "new rule, because a follower makes the consistency check on every request.",
        f"{IMPLEMENTATION}#pipelining",
        ("pipeline",),
        spec="deployed-raft",
        actions=("choose_next_index",),
        rules=("AppendEntries consistency check",),
    ),
    Term(
        "fast back-off",
        "A follower's refusal carries a hint, with which the leader skips whole terms of "
        "conflicting entries. A wrong hint only costs time, because the next request gets the "
        "consistency check too.",
        f"{IMPLEMENTATION}#fast-back-off",
        ("back-off", "backoff", "fast backoff"),
        spec="deployed-raft",
        actions=("choose_next_index",),
        rules=("AppendEntries consistency check",),
    ),
    Term(
        "asynchronous writes",
        "A node handles further events while its disk writes. A message that promises something "
        "leaves only when the write is done, so that no crash takes the promise back.",
        f"{IMPLEMENTATION}#asynchronous-writes",
        ("async writes", "asynchronous disk writes"),
        spec="durable-raft",
        actions=("begin_write", "write_hard_state", "write_log", "finish_write"),
        rules=(
            "a vote waits for the write",
            "a request for votes waits for the write",
            "an acknowledgement waits for the write",
        ),
    ),
    Term(
        "parallel disk writes",
        "A leader sends an entry while it still writes that entry itself. It counts its own copy "
        "only once that is written, because a crash could otherwise lose a committed entry.",
        f"{IMPLEMENTATION}#parallel-disk-writes",
        ("parallel writes",),
        spec="deployed-raft",
        actions=("advance_commit", "lose_unwritten"),
        rules=("leader counts what it has written",),
    ),
    Term(
        "CheckQuorum",
        "A leader that hears from no majority steps down, so that its clients look elsewhere. "
        "This needs no new rule, because giving up leadership is always safe.",
        f"{IMPLEMENTATION}#fewer-elections",
        spec="deployed-raft",
        actions=("abdicate",),
    ),
    Term(
        "leadership transfer",
        "A leader brings a successor up to date, and tells it to start an election. This needs no "
        "new rule, because the spec sees only a timeout that comes early.",
        f"{IMPLEMENTATION}#fewer-elections",
        ("leader transfer",),
        spec="deployed-raft",
        actions=("timeout",),
    ),
    Term(
        "snapshot",
        "A copy of the state machine that replaces the applied entries of a log. This is safe "
        "because only committed entries are compacted, and every later leader has them too.",
        f"{IMPLEMENTATION}#snapshots",
        ("log compaction",),
        spec="deployed-raft",
        actions=("compact", "send_snapshot"),
        properties=("snapshots_are_committed", "snapshots_stay"),
    ),
    Term(
        "membership change",
        "An entry of the log that changes which nodes vote. Its rules make the quorums before and "
        "after it overlap, so that two groups never decide apart.",
        f"{IMPLEMENTATION}#membership-changes",
        ("reconfiguration",),
        spec="deployed-raft",
        actions=("change_members",),
        rules=(
            "commit before a change",
            "one change at a time",
            "a simple change concerns one voter",
            "end the joint configuration first",
            "a joint configuration needs both majorities",
        ),
    ),
    Term(
        "learner",
        "In Raft, a node that receives the log, but does not vote. A new node starts as one, so "
        "that it delays no commit while it catches up.",
        f"{IMPLEMENTATION}#membership-changes",
        spec="deployed-raft",
    ),
)
"""The features of `impl/raft` that no chapter defines."""


def find_terms(text: str) -> list[Term]:
    """All meanings of a name. Case, punctuation, an article and a plural do not matter."""
    return [t for t in (*TERMS, *FEATURES) if _key(text) in map(_key, (t.name, *t.other_names))]


def find_term(text: str, spec: str = "") -> Term | None:
    """The meaning of a name in a spec. If that spec has none, a feature of Raft comes first."""
    meanings = find_terms(text)
    preferred = [term for term in meanings if term.spec == spec]
    preferred += [term for term in meanings if term in FEATURES]
    return next(iter(preferred + meanings), None)


def term_with_property(name: str) -> Term | None:
    """The term whose chapter or page explains a property."""
    return next((term for term in (*TERMS, *FEATURES) if name in term.properties), None)


def _key(text: str) -> str:
    words = re.findall(r"[^\W_]+", text.casefold())
    return "".join(word.removesuffix("s") for word in words if word not in ("a", "an", "the"))
