"""The files of `etcdctl snapshot save`.

Such a file is a backup of the replica, zeros up to a multiple of 512 bytes, and the SHA-256 of
both. etcdctl requires that length, and does not look further.
"""

import asyncio
import hashlib
import os
from collections.abc import AsyncIterator, Awaitable, Callable, Collection, Iterator
from pathlib import Path
from typing import BinaryIO

from ionian.platforms.own_files import FileKind
from ionian.platforms.syncing import sync_file
from ionian.service.etcd.api import messages as pb
from ionian.service.etcd.api.errors import CallError, Code
from ionian.service.etcd.services.member import Member
from ionian.service.etcd.store.store import Store
from ionian.service.replica.errors import DiskError
from ionian.service.replica.member.offline import salvaging

_BLOCK_BYTES = 512
_DIGEST_BYTES = 32
_BLOB_BYTES = 512 << 10
_MAGIC = b"IONIAN"
_IN_TRANSIT = FileKind(name=r"backup(\.\w+\.ionian-unfinished)?")


class Backups:
    """Sends one backup at a time, through a dedicated folder."""

    def __init__(self, member: Member, folder: Path) -> None:
        self._member = member
        self._folder = folder
        self._turn = asyncio.Lock()

    async def send(
        self, requests: AsyncIterator[pb.Empty], send: Callable[[bytes], Awaitable[None]]
    ) -> None:
        """Snapshot. A member without a leader sends what it has, to rescue a lost cluster."""
        await anext(requests, None)
        async with self._turn:
            try:
                with (await self._write()).open("rb") as file:
                    responses = _responses(file)
                    while response := await asyncio.to_thread(lambda: next(responses, b"")):
                        await send(response)
            except (OSError, DiskError) as error:
                raise CallError(Code.INTERNAL, f"ionian: no snapshot was made: {error}") from None
            finally:
                await self.tidy()

    async def _write(self) -> Path:
        member = self._member
        self._folder.mkdir(exist_ok=True)
        file = self._folder / "backup"
        writing = asyncio.create_task(member.replica.backup(file, stale=member.leader is None))
        try:
            await asyncio.wait([writing])  # on Python 3.14, `shield` would log a later error
            writing.result()
        finally:  # the replica keeps writing if the client leaves, so the next backup must wait
            await asyncio.gather(writing, return_exceptions=True)
        return file

    async def tidy(self) -> None:
        """Delete the backup and its folder. A member that was killed may have left them."""
        delete = asyncio.to_thread(_IN_TRANSIT.delete_from, self._folder)
        deleting = asyncio.create_task(delete)
        try:
            await asyncio.shield(deleting)
        finally:  # the thread keeps deleting if the client leaves, so the next backup must wait
            await deleting


def _responses(file: BinaryIO) -> Iterator[bytes]:
    size = os.fstat(file.fileno()).st_size
    remaining = size + -size % _BLOCK_BYTES
    digest = hashlib.sha256()
    while blob := file.read(_BLOB_BYTES):
        blob += bytes(-len(blob) % _BLOCK_BYTES)
        remaining -= len(blob)
        digest.update(blob)
        yield pb.SnapshotResponse(remaining_bytes=remaining, blob=blob).SerializeToString()
    yield pb.SnapshotResponse(blob=digest.digest()).SerializeToString()


def salvage(folder: Path, saved: Path, skip: Collection[str]) -> None:
    """Write such a file from the folder of a stopped replica. Raises ReplicaError or OSError."""
    salvaging.salvage(Store(), folder, saved, skip=skip)
    with saved.open("a+b") as file:
        file.write(bytes(-file.tell() % _BLOCK_BYTES))
        file.seek(0)
        file.write(hashlib.file_digest(file, "sha256").digest())
        file.flush()
        sync_file(file.fileno())


def unpack(saved: Path, backup: Path) -> None:
    """Write the replica's backup that a saved file holds. Raises ValueError or OSError."""
    with saved.open("rb") as source:
        if source.read(len(_MAGIC)) != _MAGIC:
            foreign = "it was not saved from ionian serve, which cannot read etcd's files"
            raise ValueError(f"it is damaged, or {foreign}")
        source.seek(0)
        remaining = max(saved.stat().st_size - _DIGEST_BYTES, 0)
        digest = hashlib.sha256()
        with backup.open("wb") as target:
            while blob := source.read(min(remaining, _BLOB_BYTES)):
                remaining -= len(blob)
                digest.update(blob)
                target.write(blob)
        if source.read() != digest.digest():
            raise ValueError("it is damaged or cut off; take another copy")
