"""Finds the messages in the source that may suggest an option or a command.

A message is a string with `*` for each variable part, and with single spaces.
"""

import ast
import re
from functools import cache
from pathlib import Path

from ionian.cli.main import COMMANDS
from ionian.folders import FOLDERS

ROOT = Path(__file__).parents[4]
PACKAGES = (*FOLDERS, "ionian")

_NAMES = "|".join(name for group in COMMANDS.values() for name in group)
OPTION = re.compile(r"(?<![\w-])--[a-z][a-z-]*")
_COMMAND = re.compile(rf"(?<![\w./])ionian (?:{_NAMES})\b")
_NEXT = re.compile(r"(?:^|\* ?|; )[nN]ext[:,]")
_COMPUTED = re.compile(r"`ionian \*|--\*|(?:\b[Aa]dd|raise|[Ll]eave|[;d] leave out|; give) \*")
"""The option or the command is a variable part of the message."""
_CULPRIT = re.compile(r"^(?:\*: )?--[\w-]+(?: \S+)?(?::| must be| cannot| needs (?!.*--))")
"""An error begins with the option that is wrong. That is no suggestion."""
_PROSE = re.compile(r"(?<![\w*-])[a-z]{2,}")
_WORTH_PARSING = re.compile(
    r"--[a-z{]|[\"` ]ionian [a-z{]|[\"n }][nN]ext[:,]|(?:dd|raise|eave|leave out|; give) \{"
)
_HELP = ("help", "help_text")


@cache
def all_messages():
    """Each message, with the name of its file. `tests/docs` has the generated pages."""
    files = (file for package in PACKAGES for file in (ROOT / package).rglob("*.py"))
    own = (file for file in files if file.parent != ROOT / "ionian/generate")
    return {(file.name, message) for file in own for message in messages_in(file)}


def messages_in(file):
    """The messages of a file that name an option or a command, or begin a `next:` line."""
    text = file.read_text(encoding="utf-8")
    strings = _strings(ast.parse(text)) if _WORTH_PARSING.search(text) else ()
    return set(filter(_may_suggest, (" ".join(string.split()) for string in strings)))


def suggested_by(message):
    """The options and commands that a message spells out."""
    return {*OPTION.findall(_CULPRIT.sub("", message)), *_COMMAND.findall(message)}


def _strings(tree):
    """All but docstrings and the help of options."""
    waiting = [tree]
    while waiting:
        node = waiting.pop()
        if isinstance(node, ast.JoinedStr):
            yield "".join(p.value if isinstance(p, ast.Constant) else "*" for p in node.values)
            waiting += [part for part in node.values if not isinstance(part, ast.Constant)]
        elif isinstance(node, ast.Constant):
            yield from [node.value] if isinstance(node.value, str) else []
        elif not _is_documentation(node):
            waiting += ast.iter_child_nodes(node)


def _is_documentation(node):
    if isinstance(node, ast.Expr):
        return isinstance(node.value, ast.Constant)
    if isinstance(node, ast.Assign):  # `test_short_help.py` tries the examples of the help
        return getattr(node.targets[0], "id", "") == "EXAMPLES"
    return isinstance(node, ast.keyword) and node.arg in _HELP


def _may_suggest(message):
    """A string of nothing but options is a name, or a part of another message."""
    names_one = suggested_by(message) or _COMPUTED.search(message)
    return bool(_NEXT.search(message) or (names_one and _PROSE.search(message)))
