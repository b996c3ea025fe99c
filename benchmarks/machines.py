"""Describes each machine of a page once. The sections name their machine by a letter."""

import re

_HEADING = "\n## Machines\n\n"
_LIST = re.compile(rf"{_HEADING}(?:- .*\n)*")
_ENTRY = re.compile(r"^- \*\*([A-Z])\*\*: (.*)\.$", flags=re.MULTILINE)
_CONDITIONS = re.compile(
    r"Measured on \S+: (?P<machine>processor .*?, Python [^\s,]+)"
    r"(?:, (?P<programs>.*))?\.$",
    flags=re.MULTILINE,
)
"""The sentence that `page.conditions` writes."""


def with_named_machines(page: str) -> str:
    """The page with each description of a machine moved to its list "Machines", if it has one."""
    listed = _LIST.search(page)
    if listed is None:
        return page
    letters = {machine: letter for letter, machine in _ENTRY.findall(listed[0])}

    def named(found: re.Match[str]) -> str:
        unused = min(set("ABCDEFGHIJKLMNOPQRSTUVWXYZ") - set(letters.values()))
        letter = letters.setdefault(found["machine"], unused)
        programs = f", with {found['programs']}" if found["programs"] else ""
        return f"Machine {letter}{programs}."

    page = _CONDITIONS.sub(named, page)
    used = set(re.findall(r"\b[Mm]achine ([A-Z])\b", page))
    entries = sorted(
        f"- **{letter}**: {machine}.\n" for machine, letter in letters.items() if letter in used
    )
    return page.replace(listed[0], _HEADING + "".join(entries))
