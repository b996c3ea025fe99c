"""Finds evidence that a passing check tests the rules of its spec.

The evidence for a rule is a run within the check's scope and bounds that violates a checked
property once the rule is removed. The `shows` of a scope list is no evidence: it may be wrong, and
a variant inherits it from a spec that needs smaller scopes. It only says where to look.

Stored runs are tried first, because they take milliseconds. They are Ionian's own, and those that
earlier searches have left in the cache. Each is taken again in this spec, so none is trusted. A
search with a counted effort follows for the remaining rules: first in the listed scope of each, and
then in the requested one. Its failures are cached too, for the same spec and request.
"""

import json
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cache as memoized

from ionian.folders import folder_of
from ionian.language.unedited import is_unedited
from ionian.language.values import rule_id
from ionian.model_check.checking.smaller_searches import (
    Memo,
    end_if_cut_short,
    in_scopes,
    only_for_a_run,
)
from ionian.model_check.checking.stored_runs import replay, texts_of, with_more_nodes
from ionian.model_check.explore.common import effort
from ionian.model_check.explore.common.contract import Stopped
from ionian.model_check.explore.common.method import Method
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.explore.common.stages import Request
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.explore.interpreted.checks import Checks
from ionian.model_check.liveness.with_safety import explore_with_liveness
from ionian.model_check.shared.running.trace import Trace
from ionian.model_check.shared.verdicts.verdict import Bounds
from ionian.platforms import cache
from ionian.platforms.progress import aside
from ionian.spec.language import IonianError, Protocol, SpecError

MAX_SECONDS = 1.5
"""The nominal seconds of one search. After failures of as many in the requested scope, only listed
scopes follow. A failure in a smaller one says nothing about it: a variant may need more terms."""
SCOPE_RUNS = folder_of("proofs") / "_records" / "scope-runs.json"
"""Runs for the listed scopes of the shipped specs, into which those of `runs.json` do not fit."""

_MAX_IN_VAIN = 4
"""No search follows once failures have taken the effort of this many."""
_PREPARATION = 0.3
"""The nominal seconds of a compiled search before its first state."""
_WITHOUT_TABLES = 0.2
"""A search of so few nominal seconds ends before its tables of dead messages would be ready."""
_FEW_STATES = 500
"""CPython explores this many states sooner than the compiler finishes."""
_MAX_CACHED = 4
_FOLDER = "rule-runs"


def with_rule_evidence(request: Request, result: Result) -> Result:
    """A result with its tested and untested rules.

    The result of a spec without a scope list is unchanged: it says nothing about rules.
    """
    protocol = request.protocol
    scope_list = ScopeList.of(type(protocol), protocol.scope)
    rules = tuple(rule for rule, _ in scope_list.spec.ir.rules)
    if not scope_list.speaks_of_rules or result.trace is not None:
        return result
    if not result:
        return replace(result, untested_rules=rules)
    expected = [r for r in scope_list.expected_in(protocol.scope) if r not in protocol.without]
    sought = [rule for rule in expected if _deserves_search(scope_list, request, rule)]
    # A failure says nothing about a search that an edit of the list has added or moved.
    listed = [repr(entry.scope) for rule in sought if (entry := scope_list.showing([rule]))]
    memo = Memo(request, "evidence", MAX_SECONDS, expected, sought, listed)
    failed, tested = memo.read() or [], set[str]()
    try:
        with aside("looking for runs that test the rules"), suppress(Stopped):
            hopeful = [rule for rule in expected if rule not in failed]
            tested.update(rule for rule in hopeful if _replays(request, result, rule))
            missing = [rule for rule in hopeful if rule not in tested]
            wanted = [rule for rule in missing if rule in sought]
            tested.update(_found_by_search(request, result, wanted))
            if not tested.issuperset(hopeful):
                memo.write([rule for rule in expected if rule not in tested])
    except KeyboardInterrupt:
        return replace(result, stopped="interrupted", untested_rules=rules)
    return replace(
        result,
        tested_rules=tuple(rule for rule in rules if rule in tested),
        untested_rules=tuple(rule for rule in rules if rule not in tested),
    )


def _replays(request: Request, result: Result, rule: str) -> bool:
    """Whether a stored run is evidence for a rule."""
    runs = (*_cached_runs(request.protocol, rule), *shipped_runs().get(rule, ()))
    return _shows(request, result, rule, runs)


def _shows(request: Request, result: Result, rule: str, runs: Sequence[Sequence[str]]) -> bool:
    """Whether one of some runs is evidence, as it is or with further nodes."""
    if request.start is not None or result.is_unaudited:
        return False  # no stored run begins there, or a single step takes CPython too long
    broken = _without(request.protocol, rule)
    if any(is_evidence(steps, broken, result.properties, result.bounds) for steps in runs):
        return True
    for steps in runs:
        with suppress(SpecError):
            for run in with_more_nodes(broken, steps):
                if _violates(run, broken, result.properties, result.bounds):
                    _cache_run(request.protocol, rule, run)
                    return True
    return False


def is_evidence(
    steps: Sequence[str], broken: Protocol, properties: tuple[str, ...] | None, bounds: Bounds
) -> bool:
    """Whether a stored run ends in a violation, within the bounds of a search."""
    try:
        return _violates(replay(broken, steps), broken, properties, bounds)
    except SpecError:  # an undefined expression violates no property
        return False


def _violates(
    run: Trace, broken: Protocol, properties: tuple[str, ...] | None, bounds: Bounds
) -> bool:
    checks, (*earlier, last) = Checks(broken, properties, bounds.constraints), run.states
    if not earlier or (bounds.max_depth is not None and len(earlier) > bounds.max_depth):
        return False
    violated = checks.state(last) or checks.step(earlier[-1], last)
    return bool(violated) and all(map(checks.expands, earlier))


@memoized
def shipped_runs() -> dict[str, list[list[str]]]:
    """The steps of Ionian's stored runs, by their removed rule."""
    found: dict[str, list[list[str]]] = {}
    for file in (SCOPE_RUNS.with_name("runs.json"), SCOPE_RUNS):
        for run in json.loads(file.read_text(encoding="utf-8")):
            found.setdefault(rule_id(run["rule"]), []).append(run["steps"])
    return found


def _without(protocol: Protocol, rule: str) -> Protocol:
    removed = (*protocol.without, rule)
    return type(protocol)(protocol.scope, without=removed, quorums=protocol.quorum_systems)


def _deserves_search(scope_list: ScopeList, request: Request, rule: str) -> bool:
    """An unedited text, in whichever file, has a stored run wherever its list promises one.

    Other sizes or options are not worth the wait: the verdict then names the rule as untested.
    """
    protocol, options = request.protocol, request.options
    if not is_unedited(scope_list.spec.ir.place.file):
        return True
    if protocol.without or protocol.quorum_systems or request.start:
        return False
    if options.properties or options.constraints or options.max_depth is not None:
        return False
    entry = scope_list.showing([rule])
    return protocol.scope in (protocol.default_scope, entry and entry.scope)


def _found_by_search(request: Request, result: Result, rules: Sequence[str]) -> Iterator[str]:
    """Raises Stopped at a limit of the user."""
    protocol, found = request.protocol, set[str]()
    in_vain = in_vain_as_requested = 0.0
    options = replace(only_for_a_run(request.options), rounds=False)
    if result.distinct_states <= _FEW_STATES and result.method < Method.COVERING:
        options = replace(options, engine="interpreter", diagrams=False, workers=1)
    listed = {rule: _in_listed_scope(request, rule) for rule in rules}
    later = ((rule, protocol) for rule in rules if listed[rule] is not protocol)
    for rule, searched in (*listed.items(), *later):
        if rule in found or in_vain >= MAX_SECONDS * _MAX_IN_VAIN:
            continue
        if searched is not listed[rule] and in_vain_as_requested >= MAX_SECONDS:
            continue
        broken = replace(request, protocol=_without(searched, rule), options=options)
        with effort.only((limit := effort.limit(MAX_SECONDS),)):
            trace = _search(broken, is_new_scope=searched is not protocol)
        if trace is None:
            spent = min(limit.spent / effort.SECOND, MAX_SECONDS)
            spent += _PREPARATION if options.engine == "native" else 0
            in_vain += spent
            in_vain_as_requested += spent if searched is protocol else 0
            continue
        _cache_run(protocol, rule, trace)
        if searched is protocol or _shows(request, result, rule, [texts_of(trace)]):
            found.add(rule)
            yield rule


def _in_listed_scope(request: Request, rule: str) -> Protocol:
    """The spec in the smallest scope in which its author expects a rule to matter."""
    entry = ScopeList.of(type(request.protocol), request.protocol.scope).showing([rule])
    limits = [entry.scope.sizes] if entry and request.start is None else []
    return next(in_scopes(request.protocol, limits), request.protocol)


def _search(request: Request, is_new_scope: bool) -> Trace | None:
    """The run to a violation. CPython confirms it, as always."""
    request, found = replace(request, on=None, walks=False), None
    try:
        if is_new_scope and request.options.eager:
            with effort.only((effort.limit(_WITHOUT_TABLES),)):
                options = replace(request.options, keeps_dead_messages=True)
                found = explore_with_liveness(replace(request, options=options))
        if found is None or found.stopped == effort.EFFORT_SPENT:
            found = explore_with_liveness(request)
    except IonianError:
        return None  # the user has not asked for this search, so its error is not theirs
    end_if_cut_short(found)
    return found.trace


def _cache_key(protocol: Protocol, rule: str) -> str:
    """It ignores the spec's text, because most runs survive an edit."""
    spec = type(protocol).ir
    return f"{spec.place.file}:{spec.name} without {rule}"


def _cached_runs(protocol: Protocol, rule: str) -> list[list[str]]:
    runs: list[list[str]] = json.loads(cache.read(_cache_key(protocol, rule), _FOLDER) or "[]")
    return runs


def _cache_run(protocol: Protocol, rule: str, trace: Trace) -> None:
    steps = texts_of(trace)
    others = [run for run in _cached_runs(protocol, rule) if run != steps]
    runs = [steps, *others][:_MAX_CACHED]
    cache.write(_cache_key(protocol, rule), json.dumps(runs).encode(), _FOLDER)
