"""Records a trace: one file for each incarnation of a node, with hashes in place of commands."""

import os
from contextlib import suppress
from hashlib import blake2b
from pathlib import Path

from msgspec import json

from ionian.impl.raft import TraceLines
from ionian.service.replica.errors import DiskError
from ionian.service.replica.roster import Roster
from ionian.service.replica.tasks import logger

_HEADER_SIZE = 1023
"""The header must name all nodes. It has room for those that join later."""


class Recording:
    """A node's tracer and its file. An error of the file ends the recording, but not the node."""

    def __init__(self, folder: Path, roster: Roster) -> None:
        self.tracer = TraceLines(self._add)
        self._founders = roster.founders
        self._nodes = {roster.node, *roster.founders}
        self._named = 0
        self._lines: list[bytes] = []
        self._path = folder / f"node-{roster.node}-{roster.life:020}.ndjson"
        try:
            folder.mkdir(parents=True, exist_ok=True)
            self._file = self._path.open("xb")
        except OSError as error:
            raise DiskError(f"record: cannot write {self._path}: {error.strerror}") from error
        self._file.seek(_HEADER_SIZE + 1)

    def _add(self, text: str) -> None:
        line = json.decode(text)
        if "format" in line or self._file.closed:
            return
        message = line.get("message", {})
        if message:
            self._nodes.update((message["from"], message["to"]))
        if line.get("voted_for"):
            self._nodes.add(line["voted_for"])
        for entry in (*line.get("entries", ()), *message.get("entries", ())):
            if isinstance(entry, int):
                continue
            if isinstance(entry[1], str):
                entry[1] = blake2b(entry[1].encode("latin-1"), digest_size=8).hexdigest()
            else:
                self._nodes.update(*entry[1].values())
        self._lines.append(json.encode(line) + b"\n")

    def flush(self) -> None:
        """Write the new lines. Call this before their effects reach the network or the log."""
        if not self._lines:
            return
        try:
            if len(self._nodes) > self._named:
                self._write_header()
            self._file.write(b"".join(self._lines))
            self._file.flush()
        except OSError as error:
            logger.error("%s: the recording ends here: %s", self._path, error)
            self.close()
        self._lines = []

    def _write_header(self) -> None:
        self._named = len(self._nodes)
        members = {"nodes": sorted(self._nodes), "voters": self._founders}
        header = json.encode({"format": "ionian", "version": 1, **members, "writes": "logged"})
        if len(header) > _HEADER_SIZE:
            raise OSError("too many nodes for one trace")
        self._file.seek(0)
        self._file.write(header.ljust(_HEADER_SIZE) + b"\n")
        self._file.seek(0, os.SEEK_END)

    def close(self) -> None:
        """Close the file."""
        with suppress(OSError):
            self._file.close()
