"""The commands that the report of `check` suggests, if it has no run to show."""

from collections.abc import Sequence
from dataclasses import replace

from ionian.checks.questions import Answer
from ionian.checks.result import CheckResult
from ionian.cli.model_checking.long_check import quicker_commands
from ionian.cli.model_checking.thorough import thorough_suggestion
from ionian.cli.shared.long_search import resume_command
from ionian.cli.shared.next_commands import is_proved_as_shipped, next_proof, spec_for_prove
from ionian.model_check.checking.default_check import DefaultCheckResult
from ionian.model_check.explore.common.contract import Save
from ionian.model_check.explore.common.method import Method
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.shared.loading.conditions import Claim
from ionian.model_check.shared.running.trace import spec_reference
from ionian.platforms.reasons import MemoryLimit
from ionian.platforms.shell import joined, quoted
from ionian.proofs import SHIPPED
from ionian.report.model_checking.search_progress import expectation
from ionian.report.shared.printing import next_why
from ionian.report.shared.property_names import in_order
from ionian.shipped_proofs.of_a_spec import proof_in_file, shipped_original

_OVER_SETS = (Method.DIAGRAMS, Method.BOXES, Method.ROUNDS)
_WORTH_SAVING = 100_000
"""Fewer states take a few megabytes, so moving them to disk would free nothing."""


def after_a_check(found: CheckResult) -> str:
    """The next useful commands or options."""
    if found.trace is not None:
        return ""
    to_prove = _after_an_open_proof(found) if found.is_about_its_proof else ""
    if stopped := _stopped_search(found):
        to_finish = _after_a_limit(stopped[0], found.request.settings["save"])
        return "\n".join(filter(None, [to_finish, to_prove]))
    if to_prove or found.objection:
        return to_prove
    if isinstance(found.searched, Result):
        return _after_one_scope(found.searched, has_sizes=found.request.has_sizes)
    return _after_several_scopes(found) if found else ""


def after_no_run(answer: Answer) -> str:
    """The further search to try after a question. Each command repeats that question."""
    found = answer.checked
    request = found.request
    if stopped := _stopped_search(found):
        return _after_a_limit(stopped[0], request.settings["save"], answer.claims)
    if not found or answer.is_proved or request.thorough or request.has_sizes:
        return ""
    return thorough_suggestion(answer.origin, ScopeList.of(type(request.protocol)), answer.claims)


def _stopped_search(found: CheckResult) -> list[Result]:
    searched = found.searched
    if isinstance(searched, Result):
        return [searched] if searched.stopped else []
    return searched.cut_short if isinstance(searched, DefaultCheckResult) else []


def _after_a_limit(result: Result, saved: Save | None, claims: Sequence[Claim] = ()) -> str:
    assert result.origin.protocol is not None
    if result.stopped_in_audit and not (saved or claims):
        return ""
    quicker = [] if saved else quicker_commands(result.origin.protocol, claims)
    to_finish = [_how_to_finish(result, saved)] if saved or not claims else []
    return "\n".join([expectation(result), *quicker, *to_finish])


def _after_one_scope(result: Result, *, has_sizes: bool) -> str:
    origin = result.origin
    assert origin.protocol is not None
    spec = type(origin.protocol)
    scope_list = ScopeList.of(spec)
    if result.untested_rules:
        return thorough_suggestion(origin, scope_list)
    if origin.without and origin.spec in SHIPPED and scope_list.showing(origin.without) is None:
        return f"next: ionian break {origin.spec} --rule {origin.without[0]}"
    if not has_sizes:
        return "\n".join([thorough_suggestion(origin, scope_list), next_proof(origin)]).lstrip()
    if spec.default_scope is None or is_proved_as_shipped(spec):
        return next_proof(origin)
    # That command finds out whether the prover takes the spec, which would slow down this one.
    return f"next: ionian check {quoted(origin.spec)}"


def _after_several_scopes(found: CheckResult) -> str:
    proof, spec = found.proof, found.request.spec
    if proof is not None and proof.is_proved:
        lemmas = proof_in_file(spec)
        first = in_order(lemmas, proof.properties)[:1]
        return "".join(next_why(spec_reference(lemmas), each.name) for each in first)
    thorough = (
        "" if found.request.thorough else thorough_suggestion(found.origin, ScopeList.of(spec))
    )
    if proof is None:
        return "\n".join([thorough, next_proof(found.origin)]).strip()
    return "\n".join([_after_an_open_proof(found), thorough]).strip()


def _after_an_open_proof(found: CheckResult) -> str:
    """Empty after a refusal, which the report already explains.

    A lost inherited proof may be repaired. Otherwise, the command selects the obligation that the
    report names. A whole proof may explain another.
    """
    if not found.open:
        return ""
    action, _, lemma = found.open.partition("/")
    lemmas = proof_in_file(found.request.spec)
    reference = spec_for_prove(replace(found.origin, spec=spec_reference(lemmas)))
    removed = [word for rule in found.origin.without for word in ("--without", rule)]
    if found.proof is not None and found.proof.is_stopped:
        return f"next, to finish the proof: ionian prove {joined([reference, *removed])}"
    if found.lost and not removed and shipped_original(lemmas):
        return f"next, to repair the proof: ionian prove {quoted(reference)} --suggest"
    words = joined([reference, *removed, "--action", action, "--property", lemma])
    return f"next, to see why the proof breaks: ionian prove {words}"


def _how_to_finish(result: Result, saved: Save | None) -> str:
    """The advice after a search has stopped at a limit."""
    lacks_memory = isinstance(result.stopped, MemoryLimit)
    if saved:
        more = "the same limit probably would stop it again, so raise --max-memory\n"
        return more * lacks_memory + resume_command(saved)
    is_native_by_states = result.engine == "native" and result.method not in _OVER_SETS
    if not (lacks_memory and is_native_by_states):
        larger = f"sample long runs: ionian simulate {joined(result.origin.arguments())}"
    elif result.distinct_states < _WORTH_SAVING:
        return "next: raise --max-memory; it also counts Python and the compiler"
    else:
        larger = "keep older states on disk: --save DIR"
    return f"next: choose a smaller scope, or {larger}"
