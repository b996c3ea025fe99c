"""Writes a run as the source of a test that plays it.

A saved run may come from anybody. So the source is made from the spec's own names and values, and
never from the text of that file. The script is played once before it is written.
"""

import json
import keyword
import re
from collections.abc import Iterator

from ionian.language.element_names import with_initials
from ionian.model_check.explain_proofs.stored_runs import initial_steps
from ionian.model_check.run_check import RunChecker, RunViolation
from ionian.model_check.shared.running.trace import Origin, Trace, base_suffix, spec_reference
from ionian.report.assertions.scenarios import play, violates
from ionian.spec.language import IonianError, Protocol, Scope

type _Line = str | list[str]
"""A step, or the properties that the step before it violates."""

_ADVICE = '''\
    """Passes while the bug is there.

    After your fix, end the script at the first line that fails: put `refuses(...)` around
    a step that is no longer possible, or replace `violates(...)` with an `expect(...)`.
    """'''


def as_test(protocol: Protocol, run: Trace, found: RunViolation | None) -> str:
    """A file for pytest. Raises IonianError for a run that no script can state.

    `found` is how the run violates the property that it names, if it names one.
    """
    if run.loop is not None:
        raise IonianError("a test plays only a finite run, and this one loops; keep its file")
    script = list(_script(protocol, run, found))
    _confirm(protocol, script)
    spec = type(protocol)
    origin = Origin.of(protocol)
    arguments = [_scope(protocol.scope)]
    if origin.without:
        arguments.append(f"without=({_quoted(*origin.without)},)")
    if origin.quorums:
        arguments.append(f"quorums={{{', '.join(_quorums(origin))}}}")
    if spec.__module__.startswith(("ionian.spec.", "ionian.proofs.")) and not base_suffix(spec):
        lines = ["from ionian import Scope, play, violates"]
        lines += [f"from {spec.__module__} import {spec.__name__}"]
        body = [f"protocol = {spec.__name__}({', '.join(arguments)})"]
    else:  # no import finds `my-lock.py` or `token.py`
        lines = ["from ionian import Scope, load_spec, play, violates"]
        body = [f"spec = load_spec({_quoted(spec_reference(spec))}, near=__file__)"]
        body += [f"protocol = spec({', '.join(arguments)})"]
    if origin.quorums:
        lines.append("from ionian.spec.quorums import explicit")
    name = re.sub(r"\W", "_", found.property) if found else "run"
    body += ["play(", "    protocol,", *(f"    {_source_of(line)}," for line in script), ")"]
    lines += ["", "", f"def test_{name}():", _ADVICE]
    return "\n".join([*lines, *(f"    {line}" for line in body)])


def _script(protocol: Protocol, run: Trace, found: RunViolation | None) -> Iterator[_Line]:
    starts = {state: step for step, state in initial_steps(protocol).items()}
    if len(starts) > 1:
        yield with_initials(str(starts[run.initial]))
    checker = RunChecker(protocol)
    broken: list[str] = []
    for number, (step, _) in enumerate([(None, None), *run.steps]):
        if step is not None:
            yield with_initials(str(step))
        names = checker.false_after(run.until(number), broken)
        if found and found.is_at(number) and found.property not in (*broken, *names):
            names.append(found.property)  # such as a deadlock
        if names:
            broken += names
            yield names


def _confirm(protocol: Protocol, script: list[_Line]) -> None:
    if all(isinstance(line, str) for line in script):
        raise IonianError(
            "a test would assert nothing: this run violates no property of the spec, and its file "
            "has no other condition; write yours as an `@invariant` of the spec, and try again"
        )
    try:
        play(protocol, *(line if isinstance(line, str) else violates(*line) for line in script))
    except (AssertionError, IonianError) as error:
        reason = str(error).partition("\n")[0]
        raise IonianError(f"a test of this run would fail: {reason}; keep its file") from None


def _source_of(line: _Line) -> str:
    return _quoted(line) if isinstance(line, str) else f"violates({_quoted(*line)})"


def _scope(scope: Scope) -> str:
    """The size of a sort such as `Pass` cannot be written as a keyword argument."""
    if not any(map(keyword.iskeyword, scope.sizes)):
        return repr(scope)
    sizes = (f"{_quoted(name)}: {size}" for name, size in scope.sizes.items())
    return f"Scope(**{{{', '.join(sizes)}}})"


def _quorums(origin: Origin) -> Iterator[str]:
    for sort, text in origin.quorums:
        sets = (f"[{members}]" for members in text.removeprefix("explicit:").split("/"))
        yield f"{_quoted(sort)}: explicit({', '.join(sets)})"


def _quoted(*texts: str) -> str:
    """String literals. JSON gives the usual double quotes, but only Python escapes all controls."""
    return ", ".join(
        json.dumps(text, ensure_ascii=False) if text.isprintable() else repr(text) for text in texts
    )
