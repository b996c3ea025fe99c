"""The files that readers have opened, as they were sent. They outlast an edit of the spec."""

from __future__ import annotations

import hashlib
from dataclasses import dataclass, replace

_KEPT = 8


@dataclass(frozen=True)
class Upload:
    """A file.

    Attributes:
        key: The field with the keys, if the file is a history that needs one.
        is_pinned: Whether the command line has named it. It then stays open.
    """

    name: str
    data: bytes
    key: str | None = None
    is_pinned: bool = False

    @property
    def digest(self) -> str:
        """Its name in an address. Others who open the same file get the same links."""
        return hashlib.sha256(self.data + (self.key or "").encode()).hexdigest()[:16]


Uploads = dict[str, Upload]
"""The files by their digests, the oldest first."""


def with_upload(uploads: Uploads, new: Upload) -> Uploads:
    """The files with one more. The oldest makes room, unless it is pinned."""
    others = dict(uploads)
    digest = new.digest
    if earlier := others.pop(digest, None):
        new = replace(new, is_pinned=earlier.is_pinned)
    unpinned = [each for each, upload in others.items() if not upload.is_pinned]
    if len(unpinned) >= _KEPT:
        del others[unpinned[0]]
    return others | {digest: new}
