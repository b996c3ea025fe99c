"""The verdict on a stuck run in words, for the explorer and for a saved page."""

from dataclasses import dataclass, replace

from ionian.language import ir
from ionian.language.parsing.recovery import parse_recovery
from ionian.model_check.recovery.result import Alarm, BlockedStep, Finding, RecoveryResult
from ionian.model_check.recovery.scopes import enlarged
from ionian.model_check.shared.explaining.refusal import refusal
from ionian.model_check.shared.running.history import without_history
from ionian.model_check.shared.running.itf import Json
from ionian.model_check.shared.words.wording import listed, summary_of
from ionian.report.counterexamples.guard_sentences import Reason, in_words
from ionian.report.counterexamples.plain_words import words
from ionian.report.counterexamples.stuck_run import assumptions, causes, headline
from ionian.spec.language import Protocol

_MAX_GUARDS = 3


@dataclass(frozen=True)
class RefusedAction:
    """A sentence about an action, and the guard that refuses it."""

    what: str
    reason: Reason


@dataclass(frozen=True)
class StuckWords:
    """Why a cluster is stuck.

    Attributes:
        assumed: Who is down, and what is lost.
        goal: What it would mean to recover.
        rest: The blocked actions whose guards tell little, or else that none is blocked. Then the
            edits that may be the cause.
    """

    headline: str
    assumed: str
    goal: str
    refused: tuple[RefusedAction, ...]
    rest: str


def stuck_in_words(protocol: Protocol, result: RecoveryResult, when: str) -> StuckWords:
    """The words for a result with an alarm. `when` is such as "After step 3,"."""
    alarm = result.alarm
    assert alarm is not None
    is_final = result.finding is Finding.NEVER
    never = "can never happen again" if is_final else "cannot happen within the bounds"
    guarded = [each for each in alarm.blocked if each.refusal is not None]
    telling = [each for each in guarded if each.is_new or not each.is_first_guard]
    explained = (telling or guarded)[:_MAX_GUARDS]
    hindered = () if any(each.is_new for each in explained) else alarm.hindered[:_MAX_GUARDS]
    rest = ""
    if others := [_named(each) for each in alarm.blocked if each not in explained]:
        rest = f"{listed(others)} {never}{', either' if explained else ''}."
    elif alarm.following_states and not explained:
        rest = "Each action remains possible, but no run reaches the goal."
    further = causes(replace(alarm, blocked=(), hindered=()))  # the guards have their own words
    rest = " ".join([rest, *(f"{each[0].upper()}{each[1:]}." for each in further)]).strip()
    assumed = assumptions(alarm, when=when)
    if result.kept:
        kept = listed(f"`{name}`" for name in result.kept)
        assumed += f" Not declared as messages, and so not lost: {kept}."
    return StuckWords(
        headline=headline(result),
        assumed=assumed,
        goal=_goal(protocol),
        refused=(
            *(_refused(protocol, alarm, each, never) for each in explained),
            *(_refused(protocol, alarm, each, "is refused in some states") for each in hindered),
        ),
        rest=rest,
    )


def _named(blocked: BlockedStep) -> str:
    return f"“{words(blocked.action)}”"


def _refused(protocol: Protocol, alarm: Alarm, blocked: BlockedStep, fate: str) -> RefusedAction:
    assert blocked.refusal is not None
    assert blocked.state is not None
    larger = enlarged(protocol, dict(alarm.spare))
    values = dict(blocked.state.items())
    history = tuple(each.name for each in larger.ir.variables if each.name not in values)
    refused = refusal(without_history(larger, history), blocked.state, blocked.refusal.step)
    parameters = protocol.ir.action(blocked.action).parameters
    quorums = [each.name for each in parameters if isinstance(each.domain, ir.QuorumDomain)]
    reason = in_words(larger, refused, any_quorum=quorums)
    return RefusedAction(f"{_named(blocked)} {fate}.", reason)


def _goal(protocol: Protocol) -> str:
    """The docstring of the goal, as the definition of "recover"."""
    recovery = parse_recovery(type(protocol), Protocol)
    request = recovery.declared.request
    after = f", after one “{words(request)}”," if request else ""
    doc = summary_of(recovery.goal.doc)
    if doc.startswith("Whether "):
        return f"To recover means that{after} {doc.removeprefix('Whether ')}"
    return f"To recover means that{after} “{words(recovery.goal.name)}” is true. {doc}".rstrip()


def reason_for_page(protocol: Protocol, result: RecoveryResult) -> Json:
    """The verdict, as the script of a saved page reads it."""
    found = stuck_in_words(protocol, result, "After this run,")
    refused: list[Json] = [
        {
            "what": each.what,
            "why": each.reason.why,
            "values": each.reason.values,
            "place": each.reason.place,
        }
        for each in found.refused
    ]
    return {
        "verdict": result.verdict.upper(),
        "name": "recovery",
        "doc": f"{found.headline}. {found.assumed}",
        "values": [],
        "stuck": {"goal": found.goal, "refused": refused, "rest": found.rest},
    }
