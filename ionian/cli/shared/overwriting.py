"""Applies the rule of `ionian/platforms/overwriting.py` to options, and lets the user insist.

`--option=FILE` also replaces a file that Ionian did not write, because no slip gives that form. In
`ionian linearize --json *.ndjson`, by contrast, the shell makes the first history the value of
`--json`. But some people write every option with `=`, so a history, a trace or a spec always stays.
"""

from pathlib import Path

import click

from ionian.errors import IonianError
from ionian.model_check.shared.inputs.detection import detect
from ionian.model_check.shared.inputs.file import InputFile
from ionian.model_check.shared.inputs.input_lines import InputError, at_its_place
from ionian.platforms.overwriting import OutputKind
from ionian.platforms.shell import quoted
from ionian.report.shared import output_kinds

_REPORTS = (output_kinds.PAGE, output_kinds.RESULT, output_kinds.GRADES_AS_JSON)
_SOURCES = {".py": "a Python file", ".tla": "a TLA+ spec", ".toml": "a TOML file"}
_SUFFIXES_OF_RECORDINGS = (".ndjson", ".jsonl", ".edn")


def insists(option: str, path: Path) -> bool:
    """Whether the running command has `--option=PATH`."""
    words: list[str] = click.get_current_context().meta["words"]
    values = (word.removeprefix(f"{option}=") for word in words if word.startswith(f"{option}="))
    return path in map(Path, values)


def check_option(option: str, path: Path, kind: OutputKind) -> None:
    """Raise IonianError if an option of the running command must not replace its file."""
    if kind.may_replace(path):
        return
    fix = f"name a new file after {option}"
    if reason := _why_it_always_stays(path):
        if option == "--json":
            fix += ", or write `--json -` to print the result"
        raise IonianError(f"{option} would overwrite {path}, which {reason}; {fix}")
    if not insists(option, path):
        fix += f", or write {quoted(f'{option}={path}')} to replace this one"
        kind.check(path, option, fix)


def say_kept(path: Path, reason: str) -> None:
    """Tell the user that a file stays, because the new output would be only a part of it."""
    click.echo(f"{path} is kept: {reason}", err=True)


def _why_it_always_stays(path: Path) -> str | None:
    """Such as "may be a history or a trace". None if the user may insist."""
    # This comes first, because a report may quote the lines of a trace.
    if any(kind.includes(path) for kind in _REPORTS):
        return None
    # Through a link, the target is replaced, so its name counts too.
    suffixes = (path.suffix.lower(), path.resolve().suffix.lower())
    for suffix in suffixes:
        if suffix in _SOURCES:
            return f"is {_SOURCES[suffix]}"
    try:
        with at_its_place(path):
            recording = detect(InputFile(path))
    except InputError:  # such as an archive, which may hold a history
        return "has contents that Ionian cannot identify"
    if recording is not None:
        return f"is {recording.value}, but no output of this option"
    if any(suffix in _SUFFIXES_OF_RECORDINGS for suffix in suffixes):
        return "may be a history or a trace"
    return None
