"""The rule that a student's code has broken, and the chapter that explains it."""

import re
from dataclasses import replace

from ionian.conformance.counterexamples.reason import decisive_refusal, reason_of
from ionian.conformance.labs.paxos_runs import LEARNS, MEANS_PROMISED, cited
from ionian.conformance.labs.raft_node import KINDS
from ionian.conformance.labs.raft_reasons import STEPS_DOWN
from ionian.conformance.labs.raft_runs import APPLIES, COMMITS, ELECTS, KEEPS_ITS_LEADER
from ionian.conformance.labs.stages import ELECTIONS, PAGES, Stage
from ionian.conformance.labs.value_types import WrongValue
from ionian.conformance.oracles.liveness import Stuck
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.conformance.own_raft.applied import IN_ORDER, ONLY_COMMITTED
from ionian.model_check.traces import raft_rules
from ionian.model_check.traces.reasons import Reason, rule_of
from ionian.spec.rules import paxos, raft

KEEPS_TYPES = "Fields and messages keep the types that the skeleton declares."
RAISES_NOTHING = "A handler raises no error, however late or often a message arrives."
FOLLOWS_THE_PAPER = "A node changes its state and sends messages only as the paper describes."
REMEMBERS_ITS_BALLOT = (
    "An acceptor promises no ballot below `promised` (Paxos Made Simple, section 2.2). The "
    "skeleton demands that each promise and each vote raises this field to its ballot."
)
REMEMBERS_ITS_VOTE = (
    "An acceptor remembers the highest proposal that it has accepted (Paxos Made Simple, "
    "section 2.2)."
)
_OF_VARIABLES = {
    "max_bal": REMEMBERS_ITS_BALLOT,
    "max_vote": REMEMBERS_ITS_VOTE,
    "promises": paxos.REPORT_THE_VOTE.cited,
}
_IN_THE_SKELETON = {
    r"max_bal\[(\w+)\] on disk": r"\1's `promised`",
    r"max_vote\[(\w+)\] on disk": r"\1's `accepted`",
    **{rf"\b{kind}\b": name for name, kind in KINDS.items()},
    r"\bnull\b": "None",
    r"\. If it writes its vote in a later step.*": "",  # an option of traces
    r"\. The message is .*": "",  # the run shows it
}
_OF_DISKS = [
    raft_rules.NAMED[name]
    for name in ("leader counts what it has written", "promises wait for the disk")
]
"""These come from the dissertation. Figure 2 has one rule for all of them."""
_ELECTIONS = "proofs/chapters/1-inductive-invariants.md"
_CHAPTERS = {
    _ELECTIONS: (
        raft.VOTE_ONCE.cited,
        raft.MAJORITY_OF_VOTES.cited,
        raft.VOTES_SURVIVE.cited,
        raft.IGNORE_STALE_TERMS.cited,
        STEPS_DOWN,
        raft_rules.TERM_RISES,
        raft_rules.CANDIDATE_VOTES,
        raft_rules.VOTE_OF_TERM,
        raft_rules.BEGINS_AS_CANDIDATE,
        raft_rules.STARTS_AS_FOLLOWER,
    ),
    "proofs/chapters/3-leader-completeness.md": (
        raft.UP_TO_DATE.cited,
        raft.MAJORITY_OF_COPIES.cited,
        raft.COMMIT_OWN_TERM.cited,
        raft_rules.STATES_ITS_LOG,
    ),
    "proofs/chapters/4-with-messages.md": (
        raft.CLAMP_COMMIT.cited,
        raft_rules.COMMIT_RISES,
        raft_rules.COMMIT_FROM_LEADER,
        raft_rules.ONLY_CONFLICTS_GO,
        raft_rules.ACKNOWLEDGES_ITS_LOG,
        IN_ORDER,
        ONLY_COMMITTED,
        APPLIES,
    ),
    "proofs/chapters/8-progress.md": (ELECTS, KEEPS_ITS_LEADER, COMMITS),
}


def reason_for(error: Exception) -> Reason:
    """What is wrong, and the rule."""
    if isinstance(error, Stuck):
        return Reason(str(error), error.rule)
    if isinstance(error, WrongValue):
        return Reason(f"after the last event, {error}", KEEPS_TYPES)
    if not isinstance(error, RefinementViolation):
        return Reason(f"{type(error).__name__}: {error}", RAISES_NOTHING)
    # A vote below a promise also lowers that promise, but the vote is the cause.
    error = replace(error, refusals=sorted(error.refusals, key=lambda each: not rule_of(each)))
    why = reason_of(error)
    for pattern, words in _IN_THE_SKELETON.items():
        why = re.sub(pattern, words, why)
    return Reason(why, _rule_of(error))


def _rule_of(violation: RefinementViolation) -> str:
    if rule := violation.reason and violation.reason.rule:
        return raft.VOTES_SURVIVE.cited if rule in _OF_DISKS else rule
    if refusal := decisive_refusal(violation):
        named = {rule.name: cited(rule) for rule in paxos.RULES}
        return named.get(rule_of(refusal), REMEMBERS_ITS_BALLOT)  # that of phase 1b has no name
    if violation.differences:
        return _OF_VARIABLES.get(violation.differences[0].variable, FOLLOWS_THE_PAPER)
    return FOLLOWS_THE_PAPER


def page_for(error: Exception, stage: Stage) -> str:
    """The chapter of the course; for a mistake in Python, the page of the lab."""
    if not isinstance(error, Stuck | RefinementViolation):
        return PAGES[stage.lab]
    rule = reason_for(error).rule
    if stage.lab == "paxos":
        is_of_the_lab = rule in (MEANS_PROMISED, LEARNS)  # the spec has no learner
        return PAGES["paxos"] if is_of_the_lab else "proofs/chapters/5-paxos.md"
    usual = _ELECTIONS if stage is ELECTIONS else "proofs/chapters/2-log-matching.md"
    return next((page for page, rules in _CHAPTERS.items() if rule in rules), usual)
