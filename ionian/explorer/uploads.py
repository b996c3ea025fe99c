"""The files that readers have opened, as they were sent. They outlast an edit of the spec."""

import hashlib
from dataclasses import dataclass, replace

_KEPT = 8


@dataclass(frozen=True)
class Keys:
    """Where the keys of a history are: the values of `--key` and `--missing-key`."""

    field: str | None = None
    missing: str | None = None


@dataclass(frozen=True)
class Upload:
    """A file.

    Attributes:
        keys: How to read the file, if it is a history.
        is_pinned: Whether the command line has named it. It then stays open.
    """

    name: str
    data: bytes
    keys: Keys = Keys()
    is_pinned: bool = False

    @property
    def digest(self) -> str:
        """Its name in an address. Others who open the same file get the same links."""
        options = filter(None, (self.keys.field, self.keys.missing))
        return hashlib.sha256(self.data + " ".join(options).encode()).hexdigest()[:16]


type Uploads = dict[str, Upload]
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
