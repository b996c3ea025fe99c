"""What all reports share: the console, wrapped text, the verdict and the next command."""

import io
import os
import re
import sys
import textwrap
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from typing import IO

from rich.console import Console
from rich.text import Text

from ionian.model_check.shared.running.python_advice import in_python
from ionian.model_check.shared.running.trace import Origin
from ionian.model_check.shared.verdicts.verdict import EXIT_STATUS, BaseResult, EngineResult
from ionian.model_check.shared.words.caveats import TO_SEE_IT, Caveat
from ionian.page_paths import names_a_page
from ionian.platforms.shell import joined, wrapped
from ionian.report.shared.caveats import (
    finding_lines,
    meaning,
    routine_lines,
    without_engine_options,
)
from ionian.report.shared.size_labels import scope_in_words
from ionian.report.shared.terminal import TextConsole, visible
from ionian.spec.language import Protocol

_COLOURS = {0: "green", 1: "red", 3: "yellow"}
"""The colour of a verdict, by its exit status."""
_NO_BREAK = "\N{NO-BREAK SPACE}"

_python_caller: ContextVar[Protocol | None] = ContextVar("checked from Python", default=None)


@contextmanager
def advice_in_python(protocol: Protocol | None) -> Iterator[None]:
    """Let the body's report about a protocol name arguments of `check` instead of options."""
    token = _python_caller.set(protocol)
    try:
        yield
    finally:
        _python_caller.reset(token)


def _for_caller(text: str) -> str:
    protocol = _python_caller.get()
    return _as_shown(text if protocol is None else in_python(text, protocol))


def console(
    file: IO[str] | None = None, *, stderr: bool = False, width: int | None = None
) -> Console:
    """A console that prints text unchanged. Without a terminal, it has 80 columns."""
    stream = file or (sys.stderr if stderr else sys.stdout)
    # On Windows, rich takes a pipe or a file for an old console, and would leave out a column.
    is_old_console = None if stream and stream.isatty() else False
    # In a notebook, rich would write into the cell instead of the file, and would force colours.
    return TextConsole(
        file=file,
        stderr=stderr,
        width=width,
        force_jupyter=False,
        legacy_windows=is_old_console,
        force_terminal=None if file is None else file.isatty(),
        highlight=False,
        markup=False,
        emoji=False,
        soft_wrap=False,
    )


def also_gets_stderr(out: Console) -> bool:
    """Whether both streams go to one terminal, pipe or file."""
    errors = console(stderr=True)
    if out.is_terminal and errors.is_terminal:
        return True
    try:
        return os.path.sameopenfile(out.file.fileno(), errors.file.fileno())
    except OSError, ValueError:  # a stream in memory has no descriptor
        return False


def put(out: Console, text: str, indent: int, *, first: int | None = None, style: str = "") -> None:
    """Print indented text.

    It is wrapped at the console's width, and the lines after the first are indented further. An
    option stays on one line with its number, so that it can be copied.
    """
    start = " " * (indent if first is None else first)
    wrapped = textwrap.wrap(
        re.sub(r"(--[a-z-]+) (?=\d)", rf"\1{_NO_BREAK}", _for_caller(text)),
        out.width,
        initial_indent=start,
        subsequent_indent=" " * (indent + 2),
        break_on_hyphens=False,
        break_long_words=not names_a_page(text),
        drop_whitespace=True,
    )
    for line in wrapped or [""]:
        plain = re.sub(rf"(--[a-z-]+){_NO_BREAK}", r"\1 ", line)
        out.print(Text(plain, style=style), soft_wrap=True)


def height_of(show: Callable[[Console], None], width: int) -> int:
    """How many lines a function prints at this width."""
    text = io.StringIO()
    trial = console(text)
    trial.width = width
    show(trial)
    return text.getvalue().count("\n")


def _as_shown(text: str) -> str:
    """The console would escape control characters only after wrapping, and so lengthen lines."""
    return visible(re.sub(r"[\v\f\r]", " ", text))


def print_verdict_and_caveats(
    out: Console,
    result: BaseResult,
    found: str,
    *,
    what_holds: Callable[[], None] | None = None,
    stats: bool = True,
    scopes: Sequence[Origin] | None = None,
) -> None:
    """Print a verdict with all its caveats. `found` is its meaning, unless one rules it out.

    Only the first line of `found` follows the verdict's word. The others qualify it.
    `what_holds` prints what was checked, below HOLDS. Without `stats`, no routine caveat names an
    option of the engine. `scopes` replaces the result's own scope.
    """
    caveats = result.caveats if stats else without_engine_options(result.caveats)
    headline, *remarks = meaning(found, caveats).split("\n")
    print_verdict(out, result.verdict, headline)
    for line in remarks:
        put(out, line, 0, style="dim")
    for origin in _own_scope(result) if scopes is None else scopes:
        print_scope(out, origin)
    if what_holds is not None and result.verdict == "holds":
        what_holds()
    print_caveats(out, caveats)


def _own_scope(result: BaseResult) -> list[Origin]:
    if not isinstance(result, EngineResult):
        return []
    return [result.origin if result.trace is None else result.trace.origin]


def print_scope(out: Console, origin: Origin) -> None:
    """Print the sizes that a verdict is about. A spec without sorts has none."""
    if words := scope_in_words(origin):
        put(out, f"scope: {words}", 0)


def print_caveats(out: Console, caveats: Sequence[Caveat]) -> None:
    """Print the findings, and then the routine limits."""
    print_findings(out, caveats)
    for line in routine_lines(caveats):
        put(out, line, 0, style="dim")


def print_findings(out: Console, caveats: Iterable[Caveat]) -> None:
    """Print the caveats that deserve attention, each on a line of its own."""
    for line in finding_lines(caveats):
        print_finding(out, line)


def print_finding(out: Console, line: str, style: str = "yellow") -> None:
    """Print a caveat. If its fix is a command, that gets a line of its own."""
    statement, has_command, command = line.partition(f" ({TO_SEE_IT}")
    put(out, statement, 0, style=style)
    if has_command:
        _print_command(out, TO_SEE_IT + command.removesuffix(")"), style)


def print_verdict(out: Console, verdict: str, where: str) -> None:
    """Print a verdict with its meaning, wrapped between words."""
    for line in verdict_line(verdict, _for_caller(where)).wrap(out, out.width):
        line.rstrip()
        out.print(line)


def print_origin(out: Console, origin: Origin) -> None:
    """Print what was checked, as arguments for a command."""
    _print_command(out, joined(origin.arguments()), "bold")


def _print_command(out: Console, command: str, style: str) -> None:
    """Print a command so that it can be copied, even if it is long."""
    out.print(Text(wrapped(_as_shown(command), out.width), style=style), soft_wrap=True)


def print_next(out: Console, text: str, *, style: str = "dim") -> None:
    """Print the next useful command, if there is one."""
    for line in text.splitlines():
        if ": ionian " in line:
            _print_command(out, line, style)
        else:
            put(out, line, 0, style=style)


def verdict_line(verdict: str, where: str) -> Text:
    """The line that begins the end of a report."""
    colour = "red" if verdict == "not_proved" else _COLOURS[EXIT_STATUS[verdict]]
    return Text(verdict.replace("_", " ").upper(), style=f"bold {colour}") + Text(
        f"  {where}", style="not bold default"
    )


def print_verdict_on_file(out: Console, verdict: str, where: str) -> None:
    """Print a verdict that names a file.

    In a terminal it is wrapped between words; elsewhere it stays one line, for `grep`.
    """
    out.print(verdict_line(verdict, where), soft_wrap=not out.is_terminal)


def next_why(spec: str, name: str, *flags: str) -> str:
    """The command that explains a name. `why` looks in Raft's proof first."""
    options = [] if spec == "raft" else ["--spec", spec]
    return f"next: {joined(['ionian', 'why', name, *options, *flags])}"


def print_next_why(out: Console, spec: str, name: str, *flags: str) -> None:
    """Print that command."""
    print_next(out, next_why(spec, name, *flags))
