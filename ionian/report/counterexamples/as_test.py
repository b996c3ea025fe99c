"""Writes a run as the source of a test that plays it."""

import json
from collections.abc import Iterator
from pathlib import Path

from ionian.language.element_names import with_initials
from ionian.model_check.explain_proofs.stored_runs import initial_steps
from ionian.model_check.run_check import RunChecker
from ionian.model_check.shared.running.trace import Trace, base_suffix
from ionian.spec.language import IonianError, Protocol

_ADVICE = '''\
    """Passes while the bug is there.

    After your fix, end the script at the first line that fails: put `refuses(...)` around
    a step that is no longer possible, or replace `violates(...)` with an `expect(...)`.
    """'''


def as_test(protocol: Protocol, run: Trace) -> str:
    """A file for pytest. Raises IonianError for a run that no script can state."""
    spec = type(protocol)
    if run.loop is not None:
        raise IonianError("a test plays only a finite run, and this one loops; keep its file")
    if base_suffix(spec):
        raise IonianError(f"a test cannot import {run.origin.spec}; keep the run's file")
    script = list(_script(protocol, run))
    if not any(line.startswith("violates(") for line in script):
        raise IonianError(
            "a test would assert nothing: this run violates no property of the spec, and its file "
            "has no other condition; write yours as an `@invariant` of the spec, and try again"
        )
    lines = ["from ionian import Scope, play, violates"]
    arguments = [repr(protocol.scope)]
    if protocol.without:
        arguments.append(f"without=({_quoted(*run.origin.without)},)")
    if run.origin.quorums:
        lines.append("from ionian.spec.quorums import explicit")
        arguments.append(f"quorums={{{', '.join(_quorums(run))}}}")
    module = spec.__module__
    if not module.startswith(("ionian.spec.", "ionian.proofs.")):
        module = Path(spec.ir.place.file).stem
    lines += [f"from {module} import {spec.__name__}", "", ""]
    lines += [f"def test_{run.violates or 'run'}():", _ADVICE]
    lines += [f"    protocol = {spec.__name__}({', '.join(arguments)})", "    play("]
    lines += [f"        {line}" for line in ("protocol,", *script)]
    return "\n".join([*lines, "    )"])


def _script(protocol: Protocol, run: Trace) -> Iterator[str]:
    starts = {state: step for step, state in initial_steps(protocol).items()}
    if len(starts) > 1:
        yield f"{_quoted(with_initials(str(starts[run.initial])))},"
    checker, broken = RunChecker(protocol), list[str]()
    for number, (step, _) in enumerate([(None, None), *run.steps]):
        if step is not None:
            yield f"{_quoted(with_initials(str(step)))},"
        if names := checker.false_after(run.until(number), broken):
            broken += names
            yield f"violates({_quoted(*names)}),"
    if run.violates not in ("", *broken):  # such as a deadlock
        yield f"violates({_quoted(run.violates)}),"


def _quorums(run: Trace) -> Iterator[str]:
    for sort, text in run.origin.quorums:
        sets = (f"[{members}]" for members in text.removeprefix("explicit:").split("/"))
        yield f"{_quoted(sort)}: explicit({', '.join(sets)})"


def _quoted(*texts: str) -> str:
    return ", ".join(json.dumps(text, ensure_ascii=False) for text in texts)
