"""The three rules of the safety monitor, and its report."""

from bisect import bisect_left, bisect_right, insort
from collections.abc import Hashable
from dataclasses import dataclass
from operator import attrgetter
from typing import NamedTuple

from ionian.model_check.shared.words.wording import counted
from ionian.model_check.traces.monitor.logs import Logs, Prefix
from ionian.model_check.traces.raft_rules import LEADER_IS_COMPLETE, ONE_COMMITTED_ENTRY, ONE_LEADER

PROPERTIES = {
    ONE_LEADER: "election_safety",
    ONE_COMMITTED_ENTRY: "state_machine_safety",
    LEADER_IS_COMPLETE: "leader_completeness",
}
"""The name of each rule in Figure 3 of the Raft paper."""

_term = attrgetter("term")


class Claim(NamedTuple):
    """What a line says of a node in a term: it leads with a log, or has committed one.

    The log is the first `length` entries of the leader of `log_term`; None if no line tells whose.
    """

    line: int
    node: str
    term: int
    length: int
    log_term: int | None


@dataclass(frozen=True)
class Finding:
    """The line at which a rule is broken."""

    line: int
    node: str
    why: str
    rule: str


@dataclass(frozen=True)
class MonitorReport:
    """What the monitor saw.

    Attributes:
        leaders: The number of terms with a leader.
        commit_index: The highest commit index.
        not_seen: What the lines did not show.
        findings: The first violation of each rule, in the order of the lines.
    """

    leaders: int
    commit_index: int
    not_seen: tuple[str, ...]
    findings: tuple[Finding, ...]

    def to_json(self) -> dict[str, object]:
        """The report as a part of a command's JSON output."""
        findings = [
            {"line": f.line, "node": f.node, "property": PROPERTIES[f.rule], "reason": f.why}
            for f in self.findings
        ]
        return {
            "checked": list(PROPERTIES.values()),
            "leaders": self.leaders,
            "commit_index": self.commit_index,
            "not_seen": list(self.not_seen),
            "findings": findings,
        }


class _Comparison(NamedTuple):
    """Two logs that must be equal up to an index, by their terms, with the claims and the rule."""

    length: int
    term: int
    committed_term: int
    claim: Claim
    commit: Claim
    rule: str


class Monitor:
    """Collects claims, and notes the first violation of each rule. Reasons may name lines."""

    def __init__(self, names_lines: bool = True) -> None:
        self.logs = Logs()
        self.findings: dict[str, Finding] = {}
        self._names_lines = names_lines
        self._elected: dict[int, Claim] = {}
        self._leaders: list[Claim] = []
        """The first log of each leader, in the order of terms."""
        self._records: list[Claim] = []
        """The commits that go further than all of earlier terms, in the order of terms."""
        self._longest: list[Claim] = []
        """The commits that no other is known to include: one, if the trace shows all entries."""
        self._inherited: dict[int, Claim] = {}
        """By term: the longest commit of older entries. The leader was elected with them."""
        self._open: dict[tuple[int, int], _Comparison] = {}
        self._commands: dict[int, dict[int, tuple[Hashable, int]]] = {}
        """By term and index: an entry's command, and the line that first showed it."""
        self._conflicting_commands: dict[Prefix, Finding] = {}
        """Entries with two commands. This breaks a rule if the entry is committed."""

    def is_elected(self, claim: Claim) -> None:
        """A node acts as the leader of its term."""
        first = self._elected.setdefault(claim.term, claim)
        if first.node != claim.node:
            why = f"term {claim.term} has two leaders: {self._who(first)} and {self._who(claim)}"
            self._found(ONE_LEADER, why, first, claim)

    def leads(self, claim: Claim) -> None:
        """A leader shows its whole log."""
        self.is_elected(claim)
        place = bisect_left(self._leaders, claim.term, key=_term)
        if place == len(self._leaders) or self._leaders[place].term != claim.term:
            insort(self._leaders, claim, key=_term)
        for commit in self._committed_before(claim.term):
            self._check_length(claim, commit)
        self.holds(claim)

    def holds(self, claim: Claim) -> None:
        """A leader shows a prefix of its log."""
        for commit in self._committed_before(claim.term):
            self._compare(claim, commit, LEADER_IS_COMPLETE)
        if claim.log_term is not None:
            self.logs.note_prefix(claim.term, Prefix(claim.length, claim.log_term))

    def commits(self, claim: Claim) -> None:
        """A node shows that a log was committed, in the node's term or before."""
        if claim.length == 0:
            return
        is_older = claim.log_term is not None and claim.log_term < claim.term
        if is_older and self._inherited.setdefault(claim.term, claim).length < claim.length:
            self._inherited[claim.term] = claim
        for known in self._longest:
            if (
                known.log_term == claim.log_term
                and known.length >= claim.length
                and known.term <= claim.term
            ):
                return
        is_new = self._add_to_longest(claim)
        if self._add_to_records(claim) or is_new:
            for leader in self._leaders[bisect_right(self._leaders, claim.term, key=_term) :]:
                self._check_length(leader, claim)
                self._compare(leader, claim, LEADER_IS_COMPLETE)

    def shows_command(self, line: int, node: str, entry: Prefix, command: Hashable) -> None:
        """A line shows the command of the last entry of a prefix."""
        of_term = self._commands.setdefault(entry.term, {})
        first, first_line = of_term.setdefault(entry.length, (command, line))
        if first != command:
            why = f"the committed entry {entry.length} of term {entry.term} has two commands"
            if self._names_lines:
                why += f": one in line {first_line}, another in line {line}"
            self._conflicting_commands.setdefault(
                entry, Finding(line, node, why, ONE_COMMITTED_ENTRY)
            )

    def loses_term(self, node: str, term: int) -> None:
        """A node restarts before a term. A single voter may then lead it again, with a new log."""
        is_its_own = term in self._elected and self._elected[term].node == node
        if is_its_own and all(commit.term < term for commit in self._records[-1:]):
            self.logs.forget(term)
            self._commands.pop(term, None)

    def check_commands(self) -> None:
        """Note a violation if an entry with two commands is committed by now."""
        for entry, finding in self._conflicting_commands.items():
            for commit in self._longest:
                if commit.log_term is None or commit.length < entry.length:
                    continue
                if self.logs.origin(entry.length, commit.log_term) == entry.term:
                    self.findings.setdefault(finding.rule, finding)

    def report(self, *not_seen: str) -> MonitorReport:
        """Repeat the open comparisons with all that later lines have shown, and sum up."""
        self.check_commands()
        borders = self.logs.borders() if self._open else []
        unknown = 0
        for pair in self._open.values():
            origins = {self.logs.origin(pair.length, t) for t in (pair.term, pair.committed_term)}
            indexes = [pair.length, *borders[: bisect_left(borders, pair.length)]]
            if len(origins) > 1 and not any(self._differs(pair, index) for index in indexes):
                unknown += 1
        if unknown:
            not_seen += (f"where {counted(unknown, 'pair')} of logs must agree",)
        self._check_inherited()
        findings = sorted(self.findings.values(), key=attrgetter("line"))
        commit_index = self._records[-1].length if self._records else 0
        return MonitorReport(len(self._elected), commit_index, not_seen, tuple(findings))

    def _check_inherited(self) -> None:
        """Compare each leader with the older entries that are committed in its own term."""
        for leader in self._leaders:
            commit = self._inherited.get(leader.term)
            if commit is None or self.findings:
                continue
            self._check_length(leader, commit)
            self._compare(leader, commit, LEADER_IS_COMPLETE)

    def _add_to_longest(self, claim: Claim) -> bool:
        """Compare a commit with the earlier ones. Returns whether none of them includes it."""
        if claim.log_term is None or ONE_COMMITTED_ENTRY in self.findings:
            return False
        alike = [c for c in self._longest if self._compare(claim, c, ONE_COMMITTED_ENTRY)]
        if any(commit.length >= claim.length for commit in alike):
            return False
        self._longest = [*(commit for commit in self._longest if commit not in alike), claim]
        return True

    def _add_to_records(self, claim: Claim) -> bool:
        """Returns whether a commit goes further than all others up to its term."""
        records = self._records
        after = bisect_right(records, claim.term, key=_term)
        if after and records[after - 1].length >= claim.length:
            return False
        first = bisect_left(records, claim.term, key=_term)
        records[first : bisect_right(records, claim.length, key=attrgetter("length"))] = [claim]
        return True

    def _committed_before(self, term: int) -> list[Claim]:
        place = bisect_left(self._records, term, key=_term)
        return self._records[place - 1 : place] + [c for c in self._longest if c.term < term]

    def _check_length(self, leader: Claim, commit: Claim) -> None:
        if leader.length < commit.length:
            why = (
                f"{self._who(leader)} leads term {leader.term} without entry {commit.length}: "
                f"{self._who(commit)} has committed it in term {commit.term}"
            )
            self._found(LEADER_IS_COMPLETE, why, leader, commit)

    def _compare(self, claim: Claim, commit: Claim, rule: str) -> bool:
        """Check that one log is a prefix of the other. Returns whether that is certain."""
        length = min(claim.length, commit.length)
        if claim.log_term is None or commit.log_term is None:
            return False
        if claim.log_term == commit.log_term or length == 0:
            return True
        key = self.logs.origin(length, claim.log_term), self.logs.origin(length, commit.log_term)
        if key[0] == key[1]:
            return True
        pair = _Comparison(length, claim.log_term, commit.log_term, claim, commit, rule)
        if not self._differs(pair, length) and self._open.setdefault(key, pair).length < length:
            self._open[key] = pair
        return False

    def _differs(self, pair: _Comparison, index: int) -> bool:
        """Whether two logs differ at an index. If so, this notes the violation."""
        if not self.logs.differ_at(index, pair.term, pair.committed_term):
            return False
        own = _terms(self.logs.terms_at(index, pair.term))
        right = _terms(self.logs.terms_at(index, pair.committed_term))
        action_text = (
            f"leads term {pair.claim.term} with" if pair.rule == LEADER_IS_COMPLETE else "commits"
        )
        why = (
            f"{self._who(pair.claim)} {action_text} an entry {index} of {own}: "
            f"{self._who(pair.commit)} has committed one of {right}"
        )
        self._found(pair.rule, why, pair.claim, pair.commit)
        return True

    def _found(self, rule: str, why: str, *claims: Claim) -> None:
        latest = max(claims, key=attrgetter("line"))
        if rule not in self.findings or latest.line < self.findings[rule].line:
            self.findings[rule] = Finding(latest.line, latest.node, why, rule)

    def _who(self, claim: Claim) -> str:
        return f"{claim.node} (line {claim.line})" if self._names_lines else claim.node


def _terms(terms: range) -> str:
    least, most = max(terms[0], 1), terms[-1]
    return f"term {most}" if least >= most else f"a term from {least} to {most}"
