"""The runs of the explored protocol in a file of `--itf` or `--json`. Each step is taken again."""

import json
import re
from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Any

from ionian.explorer.address import MAX_STEPS, Address, read_address
from ionian.explorer.behaviours import Behaviours
from ionian.language import ir
from ionian.model_check.recovery.result import STUCK
from ionian.model_check.shared.loading.specs import SHIPPED
from ionian.model_check.shared.running import itf
from ionian.model_check.shared.running.trace import Origin, quorum_texts
from ionian.platforms.shell import joined, quoted
from ionian.spec.language import IonianError, Protocol
from ionian.spec.rules import BY_SPEC, Rule

_REFERENCE = re.compile(r"(?:.*[/\\])?(?P<file>[^/\\]*\.py)(?::(?P<name>\w+))?(?P<base>@[\w-]+)?")
_LONGEST_QUORUMS = 2000
"""The most characters of a run's quorums. Each link of its pages repeats them."""


@dataclass(frozen=True)
class StoredRun:
    """A run of a file.

    Attributes:
        title: What tells it from the file's other runs.
        address: None if it cannot be shown. `problem` then has the reason.
        violates: The property that the file names.
        is_confirmed: Whether the explored spec has that property, and the run breaks it.
    """

    title: str
    address: Address | None
    violates: str = ""
    is_confirmed: bool = True
    problem: str = ""


@dataclass(frozen=True)
class Runs:
    """What a page must say about a file: it has several runs, or a verdict that is outdated."""

    runs: tuple[StoredRun, ...]

    @property
    def first(self) -> Address:
        """The address of the first run that can be shown."""
        return next(run.address for run in self.runs if run.address is not None)


def read_runs(behaviours: Behaviours, data: Any) -> Address | Runs:
    """The runs in the JSON of a file. Raises IonianError if none can be shown."""
    runs = []
    for title, document in _documents(behaviours.usual, data):
        try:
            runs.append(_run(behaviours, title, itf.parse(json.dumps(document))))
        except IonianError as error:
            runs.append(StoredRun(title, None, problem=str(error)))
    if not runs:
        raise IonianError(
            "the file has no counterexample"
            + "; write the run with `ionian refine impl --itf FILE`" * ("implementation" in data)
        )
    if all(run.address is None for run in runs):
        raise IonianError(runs[0].problem)
    found = Runs(tuple(runs))
    needs_no_words = len(runs) == 1 and runs[0].is_confirmed
    return found.first if needs_no_words else found


def _documents(usual: Protocol, data: Any) -> Iterator[tuple[str, Any]]:
    """Each run with its title, in the form of ITF. `ionian break` has a result for each rule."""
    if not isinstance(data, dict) or "#meta" in data:
        yield "", data
        return
    rules = data["rules"] if isinstance(data.get("rules"), list) else []
    for result in (data, data.get("with_all_rules"), *rules):
        if isinstance(result, dict) and _is_trace(result.get("trace")):
            title = f"without “{result['rule']}”" if "rule" in result else "with all rules"
            yield title if rules else "", _as_itf(usual, data, result)


def _is_trace(steps: Any) -> bool:
    return isinstance(steps, list) and all(
        isinstance(step, dict) and isinstance(step.get("state"), dict) for step in steps
    )


def _as_itf(usual: Protocol, whole: dict[str, Any], result: dict[str, Any]) -> dict[str, Any]:
    steps = result["trace"]
    header = {
        "spec": whole.get("spec"),
        "scope": result.get("trace_scope") or result.get("scope"),
        "without": [result["rule"]] if "rule" in result else result.get("without", []),
        "quorums": result.get("quorums", {}),
        "property": result.get("property") or "",
        "unfair": result.get("unfair") or (),
    }
    rules = BY_SPEC.get(usual.ir.name, ())
    if rule := next((each for each in rules if each.name == result.get("rule")), None):
        if rule.is_assumption:  # it has no guard, so `break` chooses other quorums instead
            header["without"] = []
        if "quorums" not in result:
            header["quorums"] = _recorded_quorums(usual, rule, result.get("scope"))
    states = [
        {
            **step["state"],
            "#meta": {"action": step.get("action"), "arguments": step.get("arguments")},
        }
        for step in steps
    ]
    loop = next((before for before, step in enumerate(steps[1:]) if step.get("repeats")), None)
    return {"#meta": {"ionian": header}, "states": states, "loop": loop}


def _recorded_quorums(usual: Protocol, rule: Rule, scope: Any) -> dict[str, str]:
    """The quorums of a rule's recorded search. Up to 0.12.0, `break --json` left them out."""
    search = rule.breaks_at
    if search is None or not search.quorums or scope != dict(search.scope.sizes):
        return {}
    return dict(quorum_texts(type(usual)(search.scope, quorums=search.quorums)))


def _run(behaviours: Behaviours, title: str, document: itf.Document) -> StoredRun:
    own = Origin.of(behaviours.usual).spec
    root = _root(behaviours, document.origin)
    protocol = behaviours.protocol(root)
    if len(document.states) > MAX_STEPS + 1:
        raise IonianError(
            f"the run has more than {MAX_STEPS:,} steps; see it with: "
            "ionian replay FILE --html run.html"
        )
    trace = itf.read(document, protocol)
    found = behaviours.address_of(root, trace.initial, (step for step, _ in trace.steps))
    if found.at < len(trace.steps):
        raise IonianError(
            f"step {found.at + 1} of the file, {trace.steps[found.at][0]}, is not possible in {own}"
        )
    if behaviours.trace(found).states != trace.states:
        raise IonianError(
            f"the states of the file do not follow from its steps in {own}; "
            "`ionian replay FILE` shows where"
        )
    temporal = [p.name for p in protocol.ir.properties if p.kind in ir.TEMPORAL]
    if trace.loop is None and trace.violates in temporal:
        # `--json` marks the steps that repeat. If the run stays in its last state, there are none.
        trace = replace(trace, loop=len(trace.steps))
    if trace.violates == STUCK:
        # The page checks it, and says so if the present spec can recover.
        return StoredRun(title, replace(found, stuck_after=found.length), STUCK)
    broken = behaviours.checker(root).violation(trace, trace.violates) if trace.violates else None
    is_confirmed = not trace.violates or broken is not None
    found = replace(found, loop=trace.loop, unfair=trace.unfair)
    return StoredRun(title, found, trace.violates, is_confirmed)


def _root(behaviours: Behaviours, origin: Origin) -> Address:
    """The address with the settings of a run. Raises IonianError if the server has others."""
    usual = behaviours.usual
    own = Origin.of(usual).spec
    if not _may_be_the_same(origin.spec, own):
        where = "" if origin.spec in SHIPPED else " (seen from the folder in which it was checked)"
        raise IonianError(
            f"the file has a run of {origin.spec}{where}, and this server shows {own}; "
            f"start another one: ionian explore {quoted(origin.spec)}"
        )
    off = {name: 0 for name, _ in usual.ir.switches if name in usual.scope.sizes}
    sizes = {name: str(size) for name, size in (off | dict(origin.scope.sizes)).items()}
    quorums = " ".join(f"{sort}={system}" for sort, system in origin.quorums)
    if not usual.quorum_systems and len(quorums) <= _LONGEST_QUORUMS:
        return read_address(usual, {**sizes, "with-quorums": quorums}, origin.without)
    root = read_address(usual, sizes, origin.without)
    try:
        has_its_quorums = origin.quorums == quorum_texts(behaviours.protocol(root))
    except IonianError:
        if not usual.quorum_systems:
            raise
        has_its_quorums = False  # they are for a cluster of another size
    if not has_its_quorums:
        raise IonianError(
            "the run has other quorums than this server; start another one: "
            f"ionian explore {joined(replace(origin, spec=own, protocol=usual).arguments())}"
        )
    return root


def _may_be_the_same(given: str, own: str) -> bool:
    """Whether two references have the same file name and class.

    A path is relative to where the command ran, so its folders say nothing. The replay decides.
    """
    theirs = _REFERENCE.fullmatch(given)
    ours = _REFERENCE.fullmatch(own)
    if theirs is None or ours is None:
        return given.replace("_", "-") == own
    is_same_file = theirs["file"] == ours["file"] and theirs["base"] == ours["base"]
    return is_same_file and theirs["name"] in (None, ours["name"])
