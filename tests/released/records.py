"""What each release offered to programs. An entry is stored once, with the releases that had it.

A line of a file in `records/` is `FIRST..LAST ENTRY`. To record a release, append it to `RELEASES`,
and run this command once, with a checkout of that release. Never edit a record by hand.

    python -m tests.released.records CHECKOUT
"""

import json
import os
import subprocess
import sys
from dataclasses import dataclass
from functools import cache
from pathlib import Path

HERE = Path(__file__).parent
RELEASES = (
    "preview",
    "0.1.0",
    "0.2.0",
    "0.3.0",
    "0.4.0",
    "0.5.0",
    "0.6.0",
    "0.7.0",
    "0.8.0",
    "0.9.0",
    "0.10.0",
    "0.11.0",
)
RECORDERS = ("surface", "returned", "spec_members")
"""Each of these scripts prints the entries of the record that has its name."""


@dataclass
class Entry:
    text: str
    first: str
    last: str

    @property
    def releases(self):
        return RELEASES[RELEASES.index(self.first) : RELEASES.index(self.last) + 1]


def entries_of(record):
    entries = []
    for line in _file_of(record).read_text("utf-8").splitlines():
        releases, text = line.split(" ", 1)
        entries.append(Entry(text, *releases.split("..")))
    return entries


@cache
def surfaces():
    """For each release, what `surface.record` returned in its checkout."""
    found = {release: {"commands": {}, "names": {}, "json": {}} for release in RELEASES}
    for entry in entries_of("surface"):
        kind, key, value = json.loads(entry.text)
        for release in entry.releases:
            found[release][kind][key] = value
    return found


def add(record, release, texts):
    """Extend the entries that the release has kept, and append its new ones."""
    entries = entries_of(record)
    assert all(release not in entry.releases for entry in entries), f"{release} is recorded"
    previous = RELEASES[RELEASES.index(release) - 1]
    current = {entry.text: entry for entry in entries if entry.last == previous}
    for text in texts:
        if text in current:
            current[text].last = release
        else:
            entries.append(Entry(text, release, release))
    lines = [f"{entry.first}..{entry.last} {entry.text}\n" for entry in entries]
    _file_of(record).write_text("".join(lines), "utf-8")


def _file_of(record):
    return HERE / "records" / f"{record}.txt"


def main(checkout):
    environment = os.environ | {"PYTHONPATH": "."}
    for record in RECORDERS:
        command = [sys.executable, HERE / f"{record}.py"]
        printed = subprocess.check_output(command, cwd=checkout, env=environment, text=True)
        add(record, RELEASES[-1], printed.splitlines())


if __name__ == "__main__":
    main(sys.argv[1])
