"""`--watch`: runs a command again whenever its spec or its code is saved.

Each run is a process of its own, so no class or module of an earlier version survives. A save ends
a run that is still busy.
"""

import importlib.util
import re
import subprocess
import sys
import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import partial
from pathlib import Path

import click

from ionian.cli.shared.command_kinds import SpecCommand
from ionian.language.errors import short_path
from ionian.model_check.shared.loading.specs import file_of
from ionian.model_check.shared.verdicts.verdict import EXIT_STATUS

_PAUSE = 0.1
"""The polling interval, in seconds."""
_PAUSE_FOR_A_FOLDER = 0.5
"""Polling a hundred files takes milliseconds, and the command may wait all day."""


class WatchableCommand(SpecCommand):
    """A command with `--watch`.

    It acts on the option before it reads SPEC, because the spec may have errors.
    """

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        """Watch if the arguments say so; else parse them as usual."""
        reference, options = self._reference(ctx, args), {word.partition("=")[0] for word in args}
        if "--watch" not in args or reference is None or options & set(ctx.help_option_names):
            return super().parse_args(ctx, args)
        if options & {"--save", "--resume"}:
            ctx.fail("a saved search belongs to one version of the spec; leave --watch out")
        ctx.exit(
            watch(
                file_of(reference), [str(self.name), *(word for word in args if word != "--watch")]
            )
        )


def watch(file: Path, arguments: list[str]) -> int:
    """Run `ionian` now and after each change, until Ctrl-C.

    Returns the exit status of the last run.
    """
    return _repeat(partial(_sources, file), arguments)


def watch_folder(folder: Path, arguments: list[str], others: Sequence[Path] = ()) -> int:
    """The same for all Python files in a folder, and for some other files."""

    def stamps() -> dict[Path, str]:
        found = {}
        for path in (*folder.rglob("*.py"), *others):
            with suppress(OSError):
                status = path.stat()
                found[path] = f"{status.st_mtime_ns} {status.st_size}"
        return found

    return _repeat(stamps, arguments, f"{folder.name}/", _PAUSE_FOR_A_FOLDER)


def _repeat(
    read: Callable[[], dict[Path, str]],
    arguments: list[str],
    title: str = "",
    pause: float = _PAUSE,
) -> int:
    status = EXIT_STATUS["inconclusive"]
    with suppress(KeyboardInterrupt):
        while True:
            contents, status = _read_when_stable(read), EXIT_STATUS["inconclusive"]
            names = title or ", ".join(short_path(str(path)) for path in contents)
            for path in contents:
                # Python would use old bytecode after two saves of equal length within one second.
                with suppress(OSError):
                    Path(importlib.util.cache_from_source(str(path))).unlink()
            click.secho(f"--- {time.strftime('%H:%M:%S')} ---", dim=True, err=True)
            # With -P, the run imports the same Ionian as the installed command, whatever is in the
            # current folder.
            with subprocess.Popen(
                [
                    sys.executable,
                    *([] if sys.path[0] == str(Path.cwd()) else ["-P"]),
                    "-m",
                    "ionian",
                    *arguments,
                ]
            ) as run:
                try:
                    while read() == contents:
                        if run.returncode is None and (ended := run.poll()) is not None:
                            status = ended
                            click.secho(f"watching {names}; Ctrl-C stops\n", dim=True, err=True)
                        time.sleep(pause)
                finally:
                    run.terminate()
                    run.wait()
    return status


def _read_when_stable(read: Callable[[], dict[Path, str]]) -> dict[Path, str]:
    """The files' contents, once they stop changing. An editor may save in several steps."""
    before = None
    while (now := read()) != before:
        before = now
        time.sleep(_PAUSE / 2)
    return now


def _sources(file: Path) -> dict[Path, str]:
    """The text of a spec, and of all that it imports from nearby.

    Imports are looked up in its folder and in the two folders above. The files need not be valid
    Python.
    """
    found: dict[Path, str] = {}
    waiting = [file]
    while waiting:
        path = waiting.pop()
        with suppress(OSError):
            if path not in found:
                found[path] = path.read_text(encoding="utf-8", errors="replace")
                modules = re.findall(r"^(?:from|import) +(\w[\w.]*)", found[path], re.MULTILINE)
                waiting += [
                    folder / f"{module.replace('.', '/')}.py"
                    for module in modules
                    for folder in file.parents[:3]
                ]
                waiting += _relative_imports(path, found[path])
    return found


def _relative_imports(path: Path, text: str) -> list[Path]:
    """The files that `from .a import b` may mean."""
    found = []
    for dots, module, names in re.findall(
        r"^from +(\.+)([\w.]*) +import +(.*)", text, re.MULTILINE
    ):
        for folder in path.parents[len(dots) - 1 : len(dots)]:
            package = folder.joinpath(*module.split("."))
            found += [Path(f"{package}.py"), package / "__init__.py"]
            found += [package / f"{name}.py" for name in re.findall(r"\w+", names)]
    return found
