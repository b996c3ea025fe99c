"""Says in Raft's terms why a line in Ionian's format is invalid.

The line shows a forbidden step, or a wrong state.
"""

from collections.abc import Iterable
from typing import TYPE_CHECKING, Any

from ionian.model_check.shared.explaining.refusal import Refusal
from ionian.model_check.traces import raft_rules
from ionian.model_check.traces.ionian.lines import Line, Shown
from ionian.model_check.traces.raft_rules import NAMED
from ionian.model_check.traces.reasons import (
    Reason,
    accepts_stale,
    commit_falls,
    commits_otherwise,
    deletes_without_conflict,
    entries,
    forgets_vote,
    keeps_conflict,
    refused_by_guard,
    rule_of,
    short,
    term_falls,
    without_majority,
)
from ionian.model_check.traces.verdict import TraceMismatch
from ionian.spec.abstract.replicated_log import Index
from ionian.spec.raft import Node

if TYPE_CHECKING:
    from ionian.model_check.traces.ionian.steps import Steps

_LEADER_ACTIONS = {
    "client_request": "append an entry of its own",
    "append_entries": "send append_entries",
}


APPENDS = ("append_entries", "install_snapshot")
"""The kinds of messages that change a follower's log."""


def step_mismatch(steps: Steps, action: str, arguments: tuple[Any, ...]) -> TraceMismatch:
    """The reason why a node must not take a step of the spec now."""
    refusal = steps.run.refusal(action, *arguments)
    reason = _forbidden(steps, action, arguments, rule_of(refusal))
    if reason is None:
        return refused_by_guard(
            refusal, steps.name(arguments[0].number), f"take the step `{action}`", steps.words
        )
    # A missing vote shows as a term that nobody has started. That guard would mislead.
    return TraceMismatch(
        action,
        refusal.conjunct,
        reason.why,
        "" if reason.rule == raft_rules.CANDIDATE_VOTES else refusal.place,
        reason.rule,
    )


def _forbidden(steps: Steps, action: str, arguments: tuple[Any, ...], rule: str) -> Reason | None:
    """The sentence for a forbidden step; None if there is none."""
    run, n = steps.run, arguments[0]
    name, role = steps.name(n.number), run.peek("role", n).name.lower()
    term = run.peek("current_term", n)
    last, commit, log = arguments[-1], run.peek("commit_index", n), run.peek("log", n)
    if action in _LEADER_ACTIONS and role != "leader":
        return Reason(
            f"{name} must not {_LEADER_ACTIONS[action]}: it is a {role} in term {term}, "
            "not the leader",
            raft_rules.LEADER_SENDS,
        )
    match action:
        case "timeout":
            return Reason(
                f"{name} must not start an election: it is the leader of term {term}",
                raft_rules.LEADERS_START_NO_ELECTION,
            )
        case "become_leader" if role != "candidate":
            return Reason(
                f"{name} must not become leader: it is a {role} in term {term}, not a candidate",
                NAMED["leader needs a majority of votes"],
            )
        case "become_leader":
            ban = f"{name} must not become leader of term {term}"
            votes = run.peek("votes_granted", n)
            return _no_majority(steps, n, rule, ban, "has the votes of", votes)
        case "advance_commit":
            return _forbidden_commit(steps, n, last, rule)
        case "compact" if last > commit:
            why = (
                f"{name} must not take a snapshot up to entry {last}: its commit_index is {commit}"
            )
            return Reason(why, raft_rules.SNAPSHOT_IS_COMMITTED)
        case "adopt_term":
            return _unknown_term(steps, name, term)
        case "lose_unwritten" if rule:
            counted = run.peek("counted", n)
            return Reason(
                f"{name} comes up without {entries(last + 1, len(log))}, but it counted itself "
                f"when it committed entry {counted}",
                NAMED[rule],
            )
        case "handle_append_entries" if role == "leader":
            why = (
                f"{name} must not receive append_entries of term {term} from "
                f"{steps.name(last.leader.number)}: {name} itself leads that term"
            )
            return Reason(why, raft_rules.ONE_LEADER)
    return None


def _forbidden_commit(steps: Steps, n: Node, last: Index, rule: str) -> Reason | None:
    run, name = steps.run, steps.name(n.number)
    log, term = run.peek("log", n), run.peek("current_term", n)
    ban = f"{name} must not commit entry {last}"
    if last > len(log):
        return Reason(f"{ban}: its log ends at entry {len(log)}", NAMED["commit needs a majority"])
    if rule == "commit needs a majority":
        holders = {p for p in steps.nodes if p == n or run.peek("match_index", n, p) >= last}
        return _no_majority(steps, n, rule, ban, "is known to be on", holders)
    if rule:
        why = f"the entry is of term {log[last - 1].term}, and {name} leads term {term}"
        return Reason(f"{ban} yet: {why}", NAMED[rule])
    return None


def _no_majority(
    steps: Steps, n: Node, rule: str, ban: str, has: str, supporters: Iterable[Node]
) -> Reason:
    """The sentence that some nodes are not a majority in the configuration that node `n` uses."""
    _, configuration = steps.configuration(n)
    voters, old_voters = ([*map(str, group)] for group in configuration)
    of = "nodes" if len(voters) == len(steps.nodes) else "voters"
    names = {steps.shown_node(p.number) for p in supporters}
    if steps.header.commit_quorum is None:
        return without_majority(rule, ban, has, names, voters, old_voters, of)
    needs = f"with commit_quorum {steps.header.commit_quorum} it needs {len(steps.quorums(n)[0])}"
    return Reason(
        f"{ban}: it {has} only {len(names & {*voters})} of {len(voters)} {of}, and {needs}",
        NAMED[rule],
    )


def _unknown_term(steps: Steps, name: str, own: int) -> Reason:
    """The line shows a term that the node cannot have received or started."""
    shown = steps.line.shown
    if shown.role != "follower" and shown.voted_for != steps.line.node:
        return _votes_for_another(steps, name, shown)
    if shown.role == "follower":
        return Reason(
            f"{name} must not be in term {shown.term}: no node has started that term",
            raft_rules.BEGINS_AS_CANDIDATE,
        )
    latest = max(steps.run.peek("current_term", n) for n in steps.nodes)
    known = f", and the latest term so far is {latest}" if latest > own else ""
    return Reason(
        f"{name} must not go from term {own} to term {shown.term}: "
        f"a candidate's term goes up by one{known}",
        raft_rules.BEGINS_AS_CANDIDATE,
    )


def _votes_for_another(steps: Steps, name: str, shown: Shown) -> Reason:
    """A candidate or a leader has not voted for itself."""
    vote = steps.shown_node(shown.voted_for)
    why = f"{name} must not be {shown.role} of term {shown.term} with voted_for {vote}"
    line = steps.line
    if (line.event, shown.role, shown.voted_for, shown.term - 1) == (
        "step",
        "candidate",
        None,
        steps.last_shown[line.node].term,
    ):
        why += '. If it writes its vote in a later step, put "own_vote": "later" into the header'
    return Reason(why, raft_rules.CANDIDATE_VOTES)


def state_mismatch(
    steps: Steps, line: Line, field: str, by_spec: Shown, action: str, denial: Refusal | None
) -> TraceMismatch:
    """The reason why a node must not have the state that a line shows.

    The run returns to the state before the line.

    Args:
        steps: The run of the spec, after the steps that come nearest to the line.
        line: The line.
        field: The first wrong field.
        by_spec: The state that the line should show.
        action: The last of those steps.
        denial: The condition that forbids the node to handle the message as the line shows; None if
            there is none.
    """
    steps.run.back(steps.before)
    reason = _Wrong(steps, line, field, by_spec, denial is not None).reason()
    if denial is None:
        wanted = getattr(by_spec, field)
        conjunct = (
            f"{field} == {short(steps.shown_node(wanted) if field == 'voted_for' else wanted)}"
        )
        return TraceMismatch(action, conjunct, reason.why, rule=reason.rule)
    return TraceMismatch(action, denial.conjunct, reason.why, denial.place, reason.rule)


class _Wrong:
    """A line with a wrong state, the state before it, and the state that it should show."""

    def __init__(self, steps: Steps, line: Line, field: str, by_spec: Shown, denied: bool) -> None:
        self.steps, self.line, self.field, self.by_spec, self.denied = (
            steps,
            line,
            field,
            by_spec,
            denied,
        )
        self.shown = line.shown
        self.before = steps.last_state(line.node)
        self.name = steps.name(line.node)

    def reason(self) -> Reason:
        """What is wrong, and the rule."""
        m = self.line.message
        if m is not None and m.kind in APPENDS and self.field != "term":
            if m.term < self.by_spec.term:
                return self._accepted(
                    accepts_stale(self.name, f"this {m.kind}", m.term, self.by_spec.term)
                )
            kept = min(self.before.last_log_index, m.said[0] - 1)
            if self.denied and self.shown.last_log_index < kept:
                return deletes_without_conflict(
                    self.name, self.shown.last_log_index + 1, kept, f"this {m.kind}"
                )
            if self.denied:
                why = (
                    f"{self.name} must reject this {m.kind}: "
                    f"{self._does_not_follow_on(*m.said[:2])}"
                )
                return self._accepted(Reason(why, NAMED["AppendEntries consistency check"]))
        match self.field:
            case "term":
                return self._term()
            case "voted_for":
                return self._vote()
            case "last_log_index" | "last_log_term":
                return self._log()
            case "commit_index":
                return self._commit()
            case "snapshot_index" if (
                m is not None
                and m.kind == "install_snapshot"
                and m.said[0] == self.shown.snapshot_index
            ):
                why = (
                    f"{self.name} must not install this snapshot: it ends at entry {m.said[0]}, "
                    f"and {self.name}'s own at entry {self.before.snapshot_index}"
                )
                return Reason(why, raft_rules.NEWEST_SNAPSHOT)
        return self._must_be("")

    def _must_be(self, rule: str) -> Reason:
        right, shown = (
            short(getattr(self.by_spec, self.field)),
            short(getattr(self.shown, self.field)),
        )
        return Reason(f"{self.name}'s {self.field} must be {right} in this line, not {shown}", rule)

    def _term(self) -> Reason:
        if self.shown.term < self.before.term:
            return term_falls(self.name, self.before.term, self.shown.term)
        if self.shown.role != "follower" and self.shown.voted_for != self.line.node:
            return _votes_for_another(self.steps, self.name, self.shown)
        if (
            self.shown.term == self.before.term
            and "candidate" == self.shown.role == self.by_spec.role
        ):
            why = (
                f"{self.name} must start a new term to become candidate: "
                f"it is in term {self.shown.term} already"
            )
            return Reason(why, raft_rules.BEGINS_AS_CANDIDATE)
        return self._must_be(raft_rules.TERM_RISES)

    def _vote(self) -> Reason:
        m, name, term = self.line.message, self.name, self.shown.term
        old, new = self.by_spec.voted_for, self.shown.voted_for
        if self.shown.role != "follower":
            return _votes_for_another(self.steps, self.name, self.shown)
        if new is None:
            return forgets_vote(name, str(self.steps.shown_node(old)), term)
        ban = f"{name} must not vote for {self.steps.name(new)}"
        asked = m is not None and m.kind == "request_vote" and m.source == new
        if term > self.before.term and new == self.before.voted_for and not asked:
            why = (
                f"{name} must clear voted_for in term {term}: "
                f"its vote for {self.steps.name(new)} is of term {self.before.term}"
            )
            return Reason(why, raft_rules.VOTE_OF_TERM)
        if new == self.line.node:
            return Reason(
                f"{name} must not vote for itself as a follower", raft_rules.CANDIDATE_VOTES
            )
        if m is None or not asked:
            return Reason(
                f"{ban} here: this line does not receive a request_vote from "
                f"{self.steps.name(new)}",
                NAMED["vote once per term"],
            )
        if m.term < self.by_spec.term:
            return Reason(
                f"{ban}: the request is of term {m.term}, and {name} is in term "
                f"{self.by_spec.term}",
                NAMED["ignore stale-term messages"],
            )
        if old is not None:
            return Reason(
                f"{ban} in term {term}: it already voted for {self.steps.name(old)} in this term",
                NAMED["vote once per term"],
            )
        last_index, last_term = m.said
        own = f"(last term {self.before.last_log_term}, index {self.before.last_log_index})"
        why = (
            f"{ban}: {self.steps.name(new)}'s log (last term {last_term}, index {last_index}) is "
            f"behind {name}'s {own}"
        )
        return Reason(why, NAMED["candidate's log must be up to date"])

    def _accepted(self, reason: Reason) -> Reason:
        """The reason if the line shows that the node accepted a message that it must reject."""
        shows = (
            f"The line shows {self.field} {short(getattr(self.shown, self.field))} instead of "
            f"{short(getattr(self.by_spec, self.field))}"
        )
        return Reason(f"{reason.why}. {shows}", reason.rule)

    def _does_not_follow_on(self, prev: int, prev_term: int) -> str:
        log = self.steps.run.peek("log", self.steps.nodes[self.line.node])
        if prev > len(log):
            return f"its prev_log_index is {prev}, but {self.name}'s log ends at entry {len(log)}"
        return (
            f"its prev_log_term is {prev_term}, but {self.name}'s entry {prev} is of term "
            f"{log[prev - 1].term}"
        )

    def _log(self) -> Reason:
        m, name = self.line.message, self.name
        shown, before, right = (
            state.last_log_index for state in (self.shown, self.before, self.by_spec)
        )
        if self.shown.role == "leader" and not self.line.entries and shown > before:
            return Reason(
                f"{name} appended {entries(before + 1, shown)} as leader, "
                "but the line has no `entries`",
                "",
            )
        if shown < min(before, right):
            message = f"this {m.kind}" if m is not None and m.kind in APPENDS else ""
            reason = deletes_without_conflict(name, shown + 1, min(before, right), message)
            return (
                reason._replace(rule=raft_rules.LEADER_APPENDS_ONLY)
                if self.shown.role == "leader"
                else reason
            )
        if right < before and m is not None and m.kind == "install_snapshot":
            own = self.steps.run.peek("log", self.steps.nodes[self.line.node])[m.said[0] - 1].term
            why = (
                f"{name} must delete {entries(right + 1, before)}: "
                f"its entry {m.said[0]} is of term {own}, the snapshot's is of term {m.said[1]}"
            )
            return Reason(why, raft_rules.SNAPSHOT_REPLACES)
        if right < min(before, shown):
            return keeps_conflict(name, right + 1, before, "this append_entries")
        return self._must_be("" if self.shown.role == "leader" else raft_rules.LOG_FROM_LEADER)

    def _commit(self) -> Reason:
        m, name = self.line.message, self.name
        shown, before, right = (
            state.commit_index for state in (self.shown, self.before, self.by_spec)
        )
        if shown < before:
            return commit_falls(name, before, shown)
        if m is None or m.kind != "append_entries":
            why = (
                f"{name} must not set commit_index to {shown}: "
                f"it has learned of commits only up to entry {right}"
            )
            return Reason(why, "" if self.shown.role == "leader" else raft_rules.COMMIT_FROM_LEADER)
        prev, _, carried, leader_commit = m.said
        return commits_otherwise(
            name, shown, right, "this append_entries", leader_commit, prev + len(carried)
        )
