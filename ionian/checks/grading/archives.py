"""Finds out whether an archive has been unpacked beside itself, as the download of a class is."""

import lzma
import os
import tarfile
import zipfile
import zlib
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial
from pathlib import Path, PurePosixPath

from ionian.checks.grading.uploads import is_visible

_UNREADABLE = (
    *(OSError, EOFError, ValueError, zipfile.BadZipFile, tarfile.TarError),
    *(zlib.error, lzma.LZMAError),
    RuntimeError,  # a password, or an unknown compression
)


@dataclass(frozen=True)
class _Member:
    """A file in an archive."""

    name: PurePosixPath
    size: int
    read: Callable[[], bytes]


def is_unpacked(archive: Path) -> bool:
    """Whether each file of a zip or tar archive has an equal copy beside that archive.

    Depending on the tool, the copies are in the archive's folder, or in a subfolder of its name.
    The teacher may also have moved them out of the archive's top folder.
    """
    if not os.path.isfile(archive):  # reading a pipe would block
        return False
    subfolder = archive.with_name(archive.stem.removesuffix(".tar"))
    try:
        return any(
            _is_unpacked_in(folder, archive, skipped_levels)
            for folder in (archive.parent, subfolder)
            for skipped_levels in (0, 1)
        )
    except _UNREADABLE:
        return False


def _is_unpacked_in(folder: Path, archive: Path, skipped_levels: int) -> bool:
    has_a_file = False
    for member in _members(archive):
        if member.name.is_absolute() or ".." in member.name.parts:
            return False
        if not all(map(is_visible, member.name.parts)):
            continue
        copy = folder.joinpath(*member.name.parts[skipped_levels:])
        # The sizes come first, so that no more is decompressed than the folder already holds.
        if not copy.is_file() or copy.stat().st_size != member.size:
            return False
        if copy.read_bytes() != member.read():
            return False
        has_a_file = True
    return has_a_file


def _members(archive: Path) -> Iterator[_Member]:
    if zipfile.is_zipfile(archive):
        with zipfile.ZipFile(archive) as zipped:
            for entry in zipped.infolist():
                if not entry.is_dir():
                    read = partial(zipped.read, entry)
                    yield _Member(PurePosixPath(entry.filename), entry.file_size, read)
        return
    with tarfile.open(archive) as tar:
        for item in tar:
            if item.isfile() and (contents := tar.extractfile(item)):
                yield _Member(PurePosixPath(item.name), item.size, contents.read)
