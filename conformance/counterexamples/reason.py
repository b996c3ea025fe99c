"""Why an implementation diverges from its spec, in one sentence."""

import re
from collections.abc import Mapping
from functools import reduce
from typing import Final

from ionian.conformance.oracles.checker import REFINEMENT
from ionian.conformance.oracles.checks import Check
from ionian.conformance.oracles.describe import name_nodes
from ionian.conformance.oracles.failed_check import check_of
from ionian.conformance.oracles.liveness import Stuck
from ionian.conformance.oracles.violation import NOT_SENT, RefinementViolation
from ionian.language.values import show
from ionian.model_check.shared.explaining.refusal import Refusal
from ionian.model_check.traces.reasons import rule_of
from ionian.spec.abstract.voting import Ballot
from ionian.spec.rules import BY_SPEC

SENTENCES: Final[Mapping[str, str]] = {
    **{
        f"{action}: {rule.name}": sentence
        for rules in BY_SPEC.values()
        for rule in rules
        for action, sentence in rule.violations.items()
    },
    "adopt_term: any(t <= self.current_term[p] for p in Node)": (
        "{n} adopted term {t}, but no election of that term has started"
    ),
    "phase_1b: self.below(self.max_bal[a], m.ballot)": (
        "{a} promised ballot {m.ballot}, but had already promised that ballot or a higher one"
    ),
}
"""What the implementation did wrong.
The key is an action, and its rule or guard that forbids it.
"""

_ABOUT: Final[Mapping[str, tuple[str, ...]]] = {
    "become_leader": ("role",),
    "handle_request_vote": ("voted_for", "vote_replies"),
    "handle_vote_reply": ("votes_granted", "role"),
    "adopt_term": ("current_term",),
    "handle_append_entries": ("log", "append_replies", "commit_index"),
    "handle_append_reply": ("match_index", "next_index", "commit_index"),
    "advance_commit": ("commit_index",),
    "change_members": ("log",),
    "lose_unwritten": ("log",),
    "phase_1b": ("promises", "max_bal"),
    "vote_for_lease": ("lease_grants", "bound_to", "bound_until"),
    "phase_2a": ("accepts",),
    "phase_2b": ("accepteds", "max_vote", "max_bal"),
}
"""The variables that the sentences for an action are about.
A sentence holds only if the implementation differs in one of them.
"""


def reason_of(d: RefinementViolation) -> str:
    """Why the implementation diverges."""
    if d.note:
        return name_nodes(d.note, d.words)
    if refusal := d.mapped_refusal:
        forbidden = f"the mapping chooses {refusal.step}, but the spec forbids that step"
        return name_nodes(f"{d.reason.why}: {forbidden}" if d.reason else forbidden, d.words)
    if refusal := decisive_refusal(d):
        return _sentence(refusal, d.words)
    if d.reason is not None:
        return name_nodes(_in_words(d.reason.why, d.words), d.words)
    return (
        name_nodes(_in_words(d.differences[0].sentence(d.words), d.words), d.words)
        if d.differences
        else "no step of the spec matches the event"
    )


def finding_of(error: Exception) -> str:
    """The check that has failed and the reason, in two lines. They need no shorter run."""
    check = check_of(error)
    if isinstance(error, RefinementViolation):
        reason = reason_of(error)
    elif isinstance(error, Stuck):
        reason = name_nodes(str(error))
    else:
        reason = f"the implementation raised {type(error).__name__}: {name_nodes(str(error))}"
    return f"{check_line(check)}\nBefore shortening: {reason}."


def check_line(check: Check) -> str:
    """The name, the kind and the place of a check. That of `refinement` would explain nothing."""
    place = "" if check is REFINEMENT else f", {check.place}"
    return f"Check: {check.name} ({check.kind}){place}"


def decisive_refusal(d: RefinementViolation) -> Refusal | None:
    """The guard that forbids what the implementation did, if there is one."""
    if d.note:
        return None
    if d.mapped_refusal is not None:
        return d.mapped_refusal
    done = {
        difference.variable for difference in d.differences if difference.implementation != NOT_SENT
    }
    return next(
        (
            r
            for r in (*d.refusals, *d.false_helpers)
            if done & {*_ABOUT.get(r.step.action, ())} and _sentence(r, d.words)
        ),
        None,
    )


def _in_words(text: str, words: Mapping[str, str]) -> str:
    """Replace the spec's ballots and values in a string by those of the implementation."""
    text = re.sub(
        r"\bballot=\d+\b",
        lambda found: f"ballot={words.get(found[0], found[0].removeprefix('ballot='))}",
        text,
    )
    return re.sub(r"\bv\d+\b", lambda found: words.get(found[0], found[0]), text)


def _sentence(r: Refusal, words: Mapping[str, str]) -> str:
    """The sentence for a guard, with its values; empty if there is none."""
    key = f"{r.step.action}: {rule_of(r) or r.conjunct}"
    arguments = dict(r.step.arguments)
    read = {name.removeprefix("self.").partition("[")[0]: value for name, value in r.values}

    def value_of(match: re.Match[str]) -> str:
        name, *attributes = match[1].split(".")
        if name not in arguments:
            return read[name].strip("{}")
        value = reduce(getattr, attributes, arguments[name])
        return words.get(
            f"ballot={value}" if isinstance(value, Ballot) else show(value), show(value)
        )

    try:
        return name_nodes(re.sub(r"\{([\w.]+)\}", value_of, SENTENCES.get(key, "")), words)
    except KeyError, AttributeError:  # the guard is that of another action
        return ""
