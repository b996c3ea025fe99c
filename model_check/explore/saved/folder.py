"""The folder of a saved search.

It is the same for one machine and for many, so a search can move between them.

    DIR/search.json   the format, the spec, the scope and the options:
                      a search resumes only with the same ones
    DIR/lock          held while a search uses the folder
    DIR/spilled/      what does not fit into memory at present
    DIR/0003/         a checkpoint: what is new since the one before,
                      in one set of files for each writer
        *.fingerprints, *.children, *.positions    of the new states: 16 bytes each
        *.rows, *.lengths                          the states to expand next,
                                                   only in the two newest checkpoints
        seal                                       the statistics, and the files in order,
                                                   each with its length and CRC

A checkpoint is committed by its seal, which is written last and put in place by a rename. No file
is ever rewritten, and no name is reused, so an abandoned worker does no harm if it wakes up.
Checkpoints end between two levels. So a resumed search gives the same statistics, verdict and
counterexample as an uninterrupted one. Checkpoints are at least ten seconds apart. If the newest
is damaged, the search resumes from the one before.
"""

import json
import os
import socket
import sys
import uuid
import zlib
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, replace
from importlib import import_module
from pathlib import Path
from typing import Any, BinaryIO

import numpy as np
import numpy.typing as npt

from ionian.model_check.explore.common.chunks import (
    FINGERPRINT,
    SLICE,
    Chunk,
    OnDisk,
    Spilled,
)
from ionian.model_check.explore.common.contract import Save, Stopped
from ionian.model_check.explore.saved.options import (
    CORRECTED_WITNESSES,
    ORDERED_LISTS,
    PROPERTY_NAMES,
    read_checked,
)
from ionian.platforms.files import keep_permissions
from ionian.platforms.own_files import FileKind
from ionian.platforms.progress import doing
from ionian.platforms.shell import quoted
from ionian.platforms.syncing import sync_file, sync_folder
from ionian.spec.language import IonianError
from ionian.version import __version__

FORMAT = 3
"""Rises whenever files, rows, fingerprints or the digest of a spec change. `upgrade.py` opens older
folders.
"""
_KINDS: Mapping[str, npt.DTypeLike] = {
    "fingerprints": FINGERPRINT,
    "children": np.uint16,
    "positions": np.uint16,
    "rows": np.int64,
    "lengths": np.int32,
    # Of a search over boxes (`../boxes/journal.py`).
    "pages": np.int64,
    "tasks": np.int64,
    "boxes": np.int32,
}
_FRONTIER = ("rows", "lengths")

_UUID = "[0-9a-f]{32}"
_SPILLED = FileKind(name=_UUID)
_DATA = FileKind(name=rf"{_UUID}\.({'|'.join(_KINDS)})")
_OLD_FRONTIER = FileKind(name=rf"{_UUID}\.({'|'.join(_FRONTIER)})")
# A process that is killed may leave these three empty.
_SEAL = FileKind(name=r"seal(\.new)?", beginning=rb'\{"files": |\Z')
_DESCRIPTION = FileKind(name=r"search\.(json|new)", beginning=rb'\{"format": \d|\Z')
_LOCK = FileKind(name="lock", beginning=rb"(\d+ on \S*)?\Z")


@dataclass(frozen=True)
class File:
    """The first `count` items of a file, which worker `part` of `parts` has written.

    A worker writes the fingerprints that it owns.
    """

    path: Path
    part: int
    parts: int
    count: int = 0
    crc: int = 0

    @property
    def kind(self) -> str:
        """What the file holds."""
        return self.path.suffix[1:]

    def pieces(self) -> Iterator[OnDisk]:
        """The items, in pieces that fit into the processor's cache."""
        return (
            OnDisk(self.path, np.dtype(_KINDS[self.kind]), low, min(SLICE, self.count - low))
            for low in range(0, self.count, SLICE)
        )

    def extended(self, arrays: Iterable[npt.NDArray[Any]]) -> File:
        """Append arrays. `ndarray.tofile` would not say that the disk is full."""
        count, crc = self.count, self.crc
        with writing(self.path.parents[1]), self.path.open("ab") as file:
            for array in arrays:
                data = np.ascontiguousarray(array, _KINDS[self.kind]).view(np.uint8).data
                file.write(data)
                count, crc = count + len(array), zlib.crc32(data, crc)
        return replace(self, count=count, crc=crc)

    def intact(self) -> bool:
        """Whether the file is as it was written."""
        crc = 0
        try:
            for piece in self.pieces():
                crc = zlib.crc32(np.asarray(piece).view(np.uint8).data, crc)
        except IonianError:
            return False
        return crc == self.crc


@dataclass(frozen=True)
class Draft:
    """One writer's files of a checkpoint that has no seal yet.

    It never changes, so an interrupt cannot leave half a level in it.
    """

    checkpoint: Path
    part: int = 0
    parts: int = 1
    files: tuple[File, ...] = ()

    def extended(self, **arrays: Iterable[npt.NDArray[Any]]) -> Draft:
        """Append arrays to the file of each kind."""
        files = {file.kind: file for file in self.files}
        for kind, more in arrays.items():
            file = files.get(kind) or File(
                self.checkpoint / f"{uuid.uuid4().hex}.{kind}", self.part, self.parts
            )
            files[kind] = file.extended(more)
        return replace(self, files=tuple(files.values()))

    def finished(self, frontier: Iterable[Chunk | Spilled]) -> tuple[File, ...]:
        """Add the states to expand next, and wait until the disk has all files."""
        draft = self
        for stored in frontier:
            chunk = stored.load()
            draft = draft.extended(rows=[chunk.rows], lengths=[np.diff(chunk.offsets)])
        for file in draft.files:
            with writing(self.checkpoint.parent), file.path.open("ab") as opened:
                sync_file(opened.fileno())
        return draft.files


class Checkpoints:
    """The folder of a search, locked until `close`. `asked` is what decides the answer.

    Raises IonianError if the folder is in use, is damaged, or holds another search.
    """

    def __init__(self, save: Save, asked: Mapping[str, Any]) -> None:
        self.folder = save.folder
        self.sealed: list[list[File]] = []
        self.figures: dict[str, Any] = {}
        """The statistics at the newest checkpoint."""
        about, asked = save.about, {"format": FORMAT, **asked}
        if save.resume and not about.exists():
            raise IonianError(
                f"{self.folder} has no saved search; start one with --save {quoted(self.folder)}"
            )
        if not save.resume and not _is_unused(save):
            raise IonianError(
                f"{self.folder} is not empty; if it has this search, continue with --resume "
                f"{quoted(self.folder)}, or else name another folder"
            )
        _require_locks()
        self.folder.mkdir(parents=True, exist_ok=True)
        self.lock = _locked(self.folder / "lock")
        try:
            if save.resume:
                self._compare(read_checked(about), asked)
                self._load()
            else:
                marks = dict.fromkeys(
                    ("respelled", "with counts", "all forms", ORDERED_LISTS, CORRECTED_WITNESSES),
                    True,
                )
                _write(about, {**asked, "version": __version__, **marks})
        except BaseException:
            self.lock.close()
            raise
        self.tidy()

    def _checkpoint(self, number: int) -> Path:
        return self.folder.absolute() / f"{number:04}"

    def begin(self) -> Path:
        """The folder of the next checkpoint."""
        checkpoint = self._checkpoint(len(self.sealed) + 1)
        with writing(self.folder):
            checkpoint.mkdir(exist_ok=True)
        return checkpoint

    def seal(self, files: Iterable[File], figures: dict[str, Any]) -> None:
        """Commit the next checkpoint, and delete the rows that it replaces.

        `files` are in breadth-first order.
        """
        files = list(files)
        with writing(self.folder):
            _write(
                self.begin() / "seal",
                {
                    "files": [{**vars(file), "path": file.path.name} for file in files],
                    "figures": figures,
                },
            )
            sync_folder(self.folder)
            self.sealed.append(files)
            self.figures = figures
            if len(self.sealed) > 2:
                _OLD_FRONTIER.delete_from(self._checkpoint(len(self.sealed) - 2))

    def files(self, kind: str) -> list[File]:
        """All sealed files of a kind, in order."""
        return [
            file
            for files in (self.sealed[-1:] if kind in _FRONTIER else self.sealed)
            for file in files
            if file.kind == kind
        ]

    def frontier(self) -> Iterator[Spilled]:
        """The states to expand next."""
        for rows, lengths in zip(*map(self.files, _FRONTIER), strict=True):
            start = 0
            for piece in lengths.pieces():
                words = int(np.asarray(piece).sum(dtype=np.int64))
                yield Spilled(OnDisk(rows.path, np.dtype(np.int64), start, words), piece)
                start += words

    def tidy(self) -> None:
        """Delete uncommitted files."""
        _SPILLED.delete_from(self.folder / "spilled")
        unfinished = self._checkpoint(len(self.sealed) + 1)
        if not (unfinished / "seal").exists():
            _delete_checkpoint(unfinished)

    def delete(self) -> None:
        """Delete the whole search, in place of `close`."""
        self.close()
        for number in range(len(self.sealed), 0, -1):
            _delete_checkpoint(self._checkpoint(number))
        _DESCRIPTION.delete_from(self.folder)
        _LOCK.delete_from(self.folder)

    def close(self) -> None:
        """Let other searches use the folder."""
        self.tidy()
        self.lock.close()

    def _compare(self, before: Mapping[str, Any] | None, asked: Mapping[str, Any]) -> None:
        """Raise IonianError if the saved search is not the one that is asked for."""
        if before is None:
            raise IonianError(
                f"{self.folder / 'search.json'} is damaged, or from another version of Ionian; "
                "start again with --save and another folder"
            )
        for name, now in json.loads(json.dumps(asked)).items():
            # The digest covers the properties.
            if name != PROPERTY_NAMES and before.get(name) != now:
                fix = (
                    "resume with the command that started it, the same spec and the same "
                    "version of Ionian"
                )
                raise IonianError(
                    f"{self.folder} has a search with {name} {before.get(name)}, not {now}; {fix}"
                )

    def _load(self) -> None:
        """Read the seals. Raises IonianError if a file is not as it was written."""
        newest = max(
            (
                int(seal.parent.name)
                for seal in self.folder.glob("*/seal")
                if seal.parent.name.isdigit()
            ),
            default=0,
        )
        for number in range(1, newest + 1):
            checkpoint = self._checkpoint(number)
            seal = read_checked(checkpoint / "seal")
            if seal is None:
                raise self._damaged(checkpoint / "seal")
            files = [File(**{**file, "path": checkpoint / file["path"]}) for file in seal["files"]]
            for file in files:
                if (number == newest or file.kind not in _FRONTIER) and not file.intact():
                    raise self._damaged(file.path)
            self.sealed.append(files)
            self.figures = seal["figures"]

    def _damaged(self, path: Path) -> IonianError:
        """The error for a file of the checkpoint after those that are loaded."""
        checkpoint, fix = (
            self.folder / path.parent.name,
            "restore the file, or start again with --save and another folder",
        )
        if self.sealed and all(file.intact() for file in self.sealed[-1]):
            fix = f"delete {checkpoint}, and --resume continues from depth {self.figures['depth']}"
        return IonianError(f"{checkpoint / path.name} is damaged; {fix}")


def _is_unused(save: Save) -> bool:
    """A search that was killed before it wrote `search.json` has left nothing of value."""
    files = save.folder.iterdir() if save.folder.exists() else ()
    are_leftovers = all(_LOCK.has_name(file) or _DESCRIPTION.includes(file) for file in files)
    return are_leftovers and not save.about.exists()


def _delete_checkpoint(checkpoint: Path) -> None:
    _SEAL.delete_from(checkpoint)
    _DATA.delete_from(checkpoint)


@contextmanager
def opening(save: Save) -> Iterator[None]:
    """A context for opening a folder. It turns an OSError into an IonianError."""
    try:
        with doing(f"reading {save.folder}"):
            yield
    except OSError as error:
        raise IonianError(
            f"cannot use {save.folder}: {error.strerror}; name a folder that you can write to"
        ) from None


@contextmanager
def writing(folder: Path) -> Iterator[None]:
    """End the search with its statistics if the body cannot write, as on a full disk."""
    try:
        yield
    except OSError as error:
        raise Stopped(f"cannot write to {folder}: {error.strerror}") from error


def _write(path: Path, value: Mapping[str, Any]) -> None:
    """Write a JSON file atomically and durably."""
    new = path.with_suffix(".new")
    with new.open("w", encoding="utf-8") as file:
        file.write(json.dumps({**value, "crc": zlib.crc32(json.dumps(value).encode())}))
        file.flush()
        keep_permissions(path, new)
        sync_file(file.fileno())
    new.rename(path)
    sync_folder(path.parent)


def _require_locks() -> None:
    try:
        import_module("msvcrt" if sys.platform == "win32" else "fcntl")
    except ImportError:
        raise IonianError(
            "this Python has no `fcntl` to lock a saved search; search without --save and --resume"
        ) from None


def _locked(path: Path) -> BinaryIO:
    """The lock of a folder.

    It ends with the process. Raises IonianError if another search holds it.
    """
    is_own = _LOCK.may_replace(path)  # Windows cannot read it once it is locked
    lock = path.open("ab")
    if sys.platform == "win32":
        import msvcrt  # noqa: PLC0415  # only Windows has it

        try:
            lock.seek(0)
            msvcrt.locking(lock.fileno(), msvcrt.LK_NBLCK, 1)
        except OSError:
            lock.close()
            raise IonianError(
                f"{path.parent} is in use by another search; stop that one first"
            ) from None
    else:
        import fcntl  # noqa: PLC0415  # Windows has none

        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            lock.close()
            raise IonianError(
                f"{path.parent} is in use by another search, "
                f"process {path.read_text('utf-8') if is_own else 'unknown'}; stop that one first"
            ) from None
    if is_own:  # any other file serves as a lock too, and keeps its content
        lock.truncate(0)
        lock.write(f"{os.getpid()} on {socket.gethostname()}".encode())
        lock.flush()
    return lock
