"""Finds evidence that a passing check tests the rules of its spec.

The evidence for a rule is a run within the check's scope and bounds that violates a checked
property once the rule is removed. The `shows` of a scope list is no evidence: it may be wrong, and
a variant inherits it from a spec that needs smaller scopes. It only says where to look.

Stored runs are tried first, because they take milliseconds. They are Ionian's own, and those that
earlier searches have left in the cache. Each is taken again in this spec, so none is trusted. A
short search follows for the remaining rules.
"""

from __future__ import annotations

import json
import time
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import cache as memoized

from ionian.folders import folder_of
from ionian.model_check.checking.similar_runs import action_of, similar_run
from ionian.model_check.explore.common import cache
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.explore.common.stages import Request
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.explore.interpreted.checks import Checks
from ionian.model_check.liveness.with_safety import explore_with_liveness
from ionian.model_check.shared.process.progress import aside
from ionian.model_check.shared.running.trace import Trace
from ionian.model_check.shared.verdicts.verdict import Bounds
from ionian.spec.language import IonianError, Protocol, SpecError
from ionian.spec.language.errors import is_shipped
from ionian.spec.language.values import rule_id

MAX_SECONDS = 6.0
"""The time limit of all searches for evidence in one scope. One rule gets half of it at most."""
SCOPE_RUNS = folder_of("proofs") / "_records" / "scope-runs.json"
"""Runs for the listed scopes of the shipped specs, into which those of `runs.json` do not fit."""

_FEW_STATES = 500
"""CPython explores this many states sooner than the compiler finishes."""
_MAX_CACHED = 4
_FOLDER = "rule-runs"


def with_rule_evidence(request: Request, result: Result, elapsed: float) -> Result:
    """A result with its tested and untested rules. The check has taken `elapsed` seconds.

    The result of a spec without a scope list is unchanged: it says nothing about rules.
    """
    protocol = request.protocol
    scope_list = ScopeList.of(type(protocol))
    rules = tuple(rule for rule, _ in scope_list.spec.ir.rules)
    if not scope_list.entries or result.trace is not None:
        return result
    if not result:
        return replace(result, untested_rules=rules)
    expected = [r for r in scope_list.expected_in(protocol.scope) if r not in protocol.without]
    tested: set[str] = set()
    try:
        with aside("looking for runs that test the rules"):
            tested.update(rule for rule in expected if _replays(request, result, rule))
            missing = [rule for rule in expected if rule not in tested]
            wanted = [rule for rule in missing if _deserves_search(scope_list, request, rule)]
            tested.update(_found_by_search(request, result, wanted, elapsed))
    except KeyboardInterrupt:
        return replace(result, stopped="interrupted", untested_rules=rules)
    return replace(
        result,
        tested_rules=tuple(rule for rule in rules if rule in tested),
        untested_rules=tuple(rule for rule in rules if rule not in tested),
    )


def _replays(request: Request, result: Result, rule: str) -> bool:
    """Whether a stored run is evidence for a rule."""
    if request.start is not None or result.is_unaudited:
        return False  # no stored run begins there, or a single step takes CPython too long
    protocol = _without(request.protocol, rule)
    runs = (*_cached_runs(protocol, rule), *shipped_runs().get(rule, ()))
    return any(is_evidence(steps, protocol, result.properties, result.bounds) for steps in runs)


def is_evidence(
    steps: Sequence[str], broken: Protocol, properties: tuple[str, ...] | None, bounds: Bounds
) -> bool:
    """Whether a run like a stored one ends in a violation, within the bounds of a search."""
    checks = Checks(broken, properties, bounds.constraints)
    try:
        *earlier, last = similar_run(broken, steps, _shipped_actions()).states
        if not earlier or (bounds.max_depth is not None and len(earlier) > bounds.max_depth):
            return False
        violated = checks.state(last) or checks.step(earlier[-1], last)
        return bool(violated) and all(map(checks.expands, earlier))
    except SpecError:  # an undefined expression violates no property
        return False


@memoized
def shipped_runs() -> dict[str, list[list[str]]]:
    """The steps of Ionian's stored runs, by their removed rule."""
    found: dict[str, list[list[str]]] = {}
    for file in (SCOPE_RUNS.with_name("runs.json"), SCOPE_RUNS):
        for run in json.loads(file.read_text(encoding="utf-8")):
            found.setdefault(rule_id(run["rule"]), []).append(run["steps"])
    return found


@memoized
def _shipped_actions() -> set[str]:
    return {action_of(step) for runs in shipped_runs().values() for run in runs for step in run}


def _without(protocol: Protocol, rule: str) -> Protocol:
    removed = (*protocol.without, rule)
    return type(protocol)(protocol.scope, without=removed, quorums=protocol.quorum_systems)


def _deserves_search(scope_list: ScopeList, request: Request, rule: str) -> bool:
    """A shipped spec has a stored run wherever its list promises one, unless a user has edited it.

    With other sizes or options, every check would repeat the same searches.
    """
    protocol, options = request.protocol, request.options
    if not is_shipped(scope_list.spec.ir.place.file):
        return True
    if protocol.without or protocol.quorum_systems or request.start:
        return False
    if options.properties or options.constraints or options.max_depth is not None:
        return False
    entry = scope_list.showing([rule])
    return protocol.scope in (protocol.default_scope, entry and entry.scope)


def _found_by_search(
    request: Request, result: Result, rules: Sequence[str], elapsed: float
) -> Iterator[str]:
    limit = request.options.max_time
    budget = MAX_SECONDS if limit is None else min(MAX_SECONDS, limit - elapsed)
    deadline = time.monotonic() + budget
    for rule in rules:
        seconds = min(MAX_SECONDS / 2, deadline - time.monotonic())
        if seconds <= 0:
            return
        trace = _search(request, result, rule, seconds)
        if trace is not None:
            _cache_run(request.protocol, rule, trace)
            yield rule


def _search(request: Request, result: Result, rule: str, seconds: float) -> Trace | None:
    """Repeat a check without a rule. CPython confirms a violation, as always."""
    options = replace(
        request.options,
        certify=False,
        max_time=seconds,
        times_preparation=True,
        save=None,
        progress=None,
    )
    if result.distinct_states <= _FEW_STATES and not result.cover:
        options = replace(options, engine="interpreter", diagrams=False, workers=1)
    again = Request(_without(request.protocol, rule), options, None, request.start, request.prover)
    try:
        found = explore_with_liveness(again)
    except IonianError:
        return None  # the user has not asked for this search, so its error is not theirs
    if found.stopped == "interrupted":
        raise KeyboardInterrupt
    return found.trace


def _cache_key(protocol: Protocol, rule: str) -> str:
    """It ignores the spec's text, because most runs survive an edit."""
    spec = type(protocol).ir
    return f"{spec.place.file}:{spec.name} without {rule}"


def _cached_runs(protocol: Protocol, rule: str) -> list[list[str]]:
    runs: list[list[str]] = json.loads(cache.read(_cache_key(protocol, rule), _FOLDER) or "[]")
    return runs


def _cache_run(protocol: Protocol, rule: str, trace: Trace) -> None:
    steps = [str(step) for step, _ in trace.steps]
    others = [run for run in _cached_runs(protocol, rule) if run != steps]
    runs = [steps, *others][:_MAX_CACHED]
    cache.write(_cache_key(protocol, rule), json.dumps(runs).encode(), _FOLDER)
