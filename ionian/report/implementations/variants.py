"""What the reports of the tests and of the proof say about a variant."""

from collections.abc import Iterable

from rich.console import Console
from rich.text import Text

from ionian.platforms.shell import quoted
from ionian.report.shared.printing import put


def variant_option(file: str) -> str:
    """The part of a command line that names a variant again; empty without one."""
    return f" --variant {quoted(file)}" if file else ""


def print_new_actions(out: Console, advice: Iterable[str]) -> None:
    """Print each advice: a sentence, and then any lines of Python, which must not be wrapped."""
    for sentence, *code in map(str.splitlines, advice):
        put(out, sentence, 0)
        for line in code:
            out.print(Text(f"    {line}"), soft_wrap=True)
