"""Writes the reference of each core, such as docs/reference/raft-core.md, from its source.

A page has its own introductions, and asks for each generated part with a pair of comments:
`<!-- from the source: Config Ready -->` and `<!-- end -->`. A part is a name that the core exports,
or `loop`, `contract`, `messages`, `errors` or `others`. The last one has every class and function
that no other part shows, so a new one cannot be forgotten.
"""

import importlib
import inspect
import re
import textwrap
from pathlib import Path
from types import ModuleType
from typing import get_args

from ionian.generate.clone import require_clone
from ionian.generate.docstrings import code, describe_class, describe_function, fields_of, table
from ionian.impl import multi_paxos, paxos, raft

FOLDER = Path(__file__).parents[2] / "docs" / "reference"
CORES = {"raft-core.md": raft, "paxos-core.md": paxos, "multi-paxos-core.md": multi_paxos}

_BLOCK = re.compile(r"(<!-- from the source: ([\w ]+) -->).*?(<!-- end -->)", re.DOTALL)
_CONTRACT = "#the-callers-contract"
_IN_THE_PACKAGE_DOCSTRING = {"loop": "    while True:", "contract": "1. "}
"""How the paragraph of each of these parts begins."""
_LIKE: dict[type, type] = {
    raft.MemoryStorage: raft.Storage,
    paxos.Acceptor: paxos.Proposer,
    paxos.Learner: paxos.Proposer,
}
"""For a class, an earlier one on its page whose methods of the same name mean the same."""


def current(page: str, core: ModuleType) -> str:
    """The page, with each generated part as the source has it now."""
    named = {part for block in _BLOCK.finditer(page) for part in block[2].split()}

    def renewed(block: re.Match[str]) -> str:
        paragraphs = [text for part in block[2].split() for text in _part(part, core, named)]
        return _for_a_reader("\n\n".join(filter(None, [block[1], *paragraphs, block[3]])))

    return _BLOCK.sub(renewed, page)


def _part(part: str, core: ModuleType, named: set[str]) -> list[str]:
    if start := _IN_THE_PACKAGE_DOCSTRING.get(part):
        (text,) = (p for p in (inspect.getdoc(core) or "").split("\n\n") if p.startswith(start))
        return [f"```python\n{textwrap.dedent(text)}\n```" if part == "loop" else text]
    exported = {name: getattr(core, name) for name in core.__all__}
    if core is multi_paxos:  # its page links to the names that it takes from Paxos
        exported = {n: v for n, v in exported.items() if v is not getattr(paxos, n, None)}
    errors = [e for e in exported.values() if inspect.isclass(e) and issubclass(e, Exception)]
    messages = get_args(importlib.import_module(f"{core.__name__}.messages").Message)
    if part == "errors":
        rows = [[code(e.__name__), code(e.__mro__[1].__name__), e.__doc__ or ""] for e in errors]
        return [table(["error", "base class", "meaning"], rows)]
    if part == "messages":
        return [table(["message", "other fields", "meaning"], map(_message_row, messages))]
    if part == "others":
        left = [n for n, v in exported.items() if n not in named and v not in (*errors, *messages)]
        return [text for name in left for text in _section(name, exported[name])]
    return _section(part, exported[part])


def _section(name: str, value: object) -> list[str]:
    if inspect.isclass(value):
        # Raft's contract forbids the methods that a node inherits.
        paragraphs = describe_class(value, hidden_bases=raft.Raft.__bases__, like=_LIKE.get(value))
        return [f"### `{name}`", *paragraphs]
    if inspect.isfunction(value):
        return [f"### `{name}`", *describe_function(value)]
    return []  # the page's own text explains constants and type aliases


def _message_row(message: type) -> list[str]:
    names = [code(f.name) for f in fields_of(message) if f.name not in ("sender", "receiver")]
    # The rest of a docstring is about the protocol, which a caller need not know.
    summary = (inspect.getdoc(message) or "").partition("\n\n")[0]
    return [code(message.__name__), ", ".join(names), summary]


def _for_a_reader(text: str) -> str:
    """Link to the contract where a docstring cites it."""
    text = re.sub(r"The package's docstring [^.]*\.", f"See [the contract]({_CONTRACT}).", text)
    return re.sub(r"requirement \d+", rf"[\g<0>]({_CONTRACT})", text)


def pages() -> dict[Path, str]:
    """The text that each page should have."""
    return {
        FOLDER / name: current((FOLDER / name).read_text(encoding="utf-8"), core)
        for name, core in CORES.items()
    }


def main() -> None:
    """Write the pages."""
    require_clone()
    for page, text in pages().items():
        page.write_text(text, encoding="utf-8")
