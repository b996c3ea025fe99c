"""Writes the commands that Ionian prints, so that the user's shell can run them.

A program cannot tell whether a Windows user types into PowerShell or into cmd. So a command is
written in a form that both accept. If a word has a `"`, a `$`, a backtick or two `%`, there is no
such form, and the command is for PowerShell.
"""

import re
import shlex
import sys
import textwrap
from collections.abc import Iterable

_PLAIN_ON_WINDOWS = re.compile(r"[\w+=:./\\-]+")
_ONLY_FOR_POWERSHELL = re.compile('["$`\u201c-\u201e]|%.*%')
"""PowerShell also takes typographic quotes for quotes, and cmd expands `%NAME%` within quotes."""
_QUOTED = re.compile(r"""(?<!\S)(?:'[^']*'|"[^"]*")+""")
_KEPT_SPACE = "\0"


def _is_windows() -> bool:
    return sys.platform == "win32"


def _can_continue_lines() -> bool:
    """PowerShell and cmd continue a line in different ways."""
    return not _is_windows()


def quoted(word: object) -> str:
    """One argument of a command, such as a path."""
    text = str(word)
    if not _is_windows():
        return shlex.quote(text)
    if _PLAIN_ON_WINDOWS.fullmatch(text):
        return text
    if _ONLY_FOR_POWERSHELL.search(text):
        return _for_powershell(text)
    # Before a quote, two backslashes mean one.
    backslashes = len(text) - len(text.rstrip("\\"))
    return '"' + text + "\\" * backslashes + '"'


def _for_powershell(text: str) -> str:
    return "'" + re.sub("['\u2018-\u201b]", r"\g<0>\g<0>", text) + "'"


def joined(words: Iterable[object]) -> str:
    """Some arguments, or a command whose program is a plain name such as `ionian`."""
    return " ".join(map(quoted, words))


def command_line(program: str, *arguments: object) -> str:
    """A command whose program may be a path."""
    line, text = joined([program, *arguments]), "".join([program, *map(str, arguments)])
    if not _is_windows() or line.startswith(program):
        return line
    # To PowerShell, a quoted program is only a string unless `&` precedes it, which cmd rejects.
    return f"& {line}" if _ONLY_FOR_POWERSHELL.search(text) else f"cmd /c call {line}"


def in_folder(folder: object, command: str) -> list[str]:
    """The lines that run a command in another folder."""
    if _is_windows():  # unlike `cd`, this also changes the drive in cmd, which knows no `;`
        return [f"pushd {quoted(folder)}", command]
    return [f"cd {quoted(folder)}; {command}"]


def wrapped(command: str, width: int) -> str:
    """A command that continues on further lines if it is long, except on Windows."""
    if not _can_continue_lines():
        return command
    whole = _QUOTED.sub(lambda found: found[0].replace(" ", _KEPT_SPACE), command)
    lines = textwrap.wrap(
        whole, width - 2, subsequent_indent="  ", break_on_hyphens=False, break_long_words=False
    )
    return " \\\n".join(lines).replace(_KEPT_SPACE, " ")


def line_of(file: str, number: int) -> str | None:
    """The command that shows one line of a file, or of standard input for `-`, if there is one."""
    if _is_windows():
        return _lines_in_powershell(file, number, "select -Last 1")
    return _reading(file, f"sed -n {number}p")


def last_lines_with(text: str, count: int, file: str, up_to: int) -> str | None:
    """The command that shows the last lines with some text, up to a line, if there is one."""
    if _is_windows():
        found = f"sls -SimpleMatch -CaseSensitive {_for_powershell(text)} | " if text else ""
        return _lines_in_powershell(file, up_to, f"{found}select -Last {count}")
    return f"{_reading(file, f'head -n {up_to}')} | grep -F {quoted(text)} | tail -n {count}"


def _reading(file: str, command: str) -> str:
    if file == "-":
        return f"... | {command}"
    if file.endswith(".gz"):
        return f"gzip -dc {quoted(file)} | {command}"
    return f"{command} {quoted(file)}"


def _lines_in_powershell(file: str, count: int, command: str) -> str | None:
    """Windows has no gzip, and cmd has nothing like `head`."""
    if file.endswith(".gz"):
        return None
    lines = "..." if file == "-" else f"gc -LiteralPath {_for_powershell(file)}"
    return f"{lines} | select -First {count} | {command}  # in PowerShell"
