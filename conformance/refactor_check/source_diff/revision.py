"""Reads the Python files of a git revision, and those of the working tree. It changes neither."""

import io
import subprocess
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from ionian.spec.language import IonianError

type Files = Mapping[str, bytes]
"""The content of each file, by a path such as `impl/raft/log.py`."""

_FOLDERS = ("impl", "conformance", "spec", "language", "proofs/code")
"""The code, its checker, its specs with their language, and its proofs."""


@dataclass(frozen=True)
class Revision:
    """A commit, under the name that the user has given."""

    name: str
    commit: str
    files: Files

    def __str__(self) -> str:
        short = self.commit[:8]
        return short if self.commit.startswith(self.name) else f"{self.name} ({short})"


def read_revision(root: Path, name: str) -> Revision:
    """A revision of the repository that holds Ionian's folder `root`. Raises IonianError."""
    found = _git(root, "rev-parse", "--git-dir")
    if found.returncode:
        fix = "run it in a clone of Ionian, installed with `pip install -e .`"
        raise IonianError(f"--against needs a git repository at {root}; {fix}. {_says(found)}")
    commit = _commit(root, name)
    blobs = {f: blob for f, blob in _blobs(root, commit, _FOLDERS).items() if f.endswith(".py")}
    contents = _contents(root, list(blobs.values()))
    return Revision(name, commit, dict(zip(blobs, contents, strict=True)))


def copy_files(root: Path, revision: Revision, folders: Sequence[str], target: Path) -> None:
    """Write some folders of a revision to another place. Raises IonianError."""
    blobs = _blobs(root, revision.commit, folders)
    for file, content in zip(blobs, _contents(root, list(blobs.values())), strict=True):
        (target / file).parent.mkdir(parents=True, exist_ok=True)
        (target / file).write_bytes(content)


def read_files(root: Path, revision: Revision, files: Collection[str]) -> Files:
    """Those of some files that a revision has, in any folder. Raises IonianError."""
    blobs = {f: blob for f, blob in _blobs(root, revision.commit, ()).items() if f in files}
    return dict(zip(blobs, _contents(root, list(blobs.values())), strict=True))


def read_working_tree(root: Path, folders: Sequence[str] = _FOLDERS) -> Files:
    """The files as Python finds them, also those that git does not know yet."""
    paths = [path for folder in folders for path in sorted((root / folder).rglob("*.py"))]
    # An editor's lock file may be a link that leads nowhere.
    files = [path for path in paths if path.is_file() and path.stem.isidentifier()]
    return {file.relative_to(root).as_posix(): with_lf(file.read_bytes()) for file in files}


def with_lf(source: bytes) -> bytes:
    """Python reads both line ends alike. On Windows, git checks out CRLF where it stores LF."""
    return source.replace(b"\r\n", b"\n")


def _commit(root: Path, name: str) -> str:
    # A name must not be read as an option. A range gives no line, and `^main` no plain hash.
    found = _git(root, "rev-parse", "--verify", "--quiet", "--end-of-options", name)
    first = found.stdout.decode(errors="replace").strip()
    if not found.returncode and first.isalnum():
        found = _git(root, "rev-parse", "--verify", "--quiet", f"{first}^{{commit}}")
        if not found.returncode:
            return found.stdout.decode().strip()
    fix = "name one commit, branch or tag, such as HEAD or main"
    if _output(root, "rev-parse", "--is-shallow-repository").strip() == b"true":
        fix = "this clone is shallow, so try `git fetch --unshallow`"
    raise IonianError(f"--against {name!r}: the repository at {root} has no such commit; {fix}")


def _blobs(root: Path, commit: str, folders: Sequence[str]) -> dict[str, bytes]:
    """Git's name for the content of each file."""
    found = {}
    for entry in _output(root, "ls-tree", "-r", "-z", commit, "--", *folders).split(b"\0")[:-1]:
        head, _, path = entry.partition(b"\t")
        _, kind, blob = head.split()
        if kind == b"blob":
            found[path.decode(errors="surrogateescape")] = blob
    return found


def _contents(root: Path, blobs: list[bytes]) -> list[bytes]:
    names = b"".join(blob + b"\n" for blob in blobs)
    stream = io.BytesIO(_output(root, "cat-file", "--batch", given=names))
    contents = []
    for blob in blobs:
        size = stream.readline().split()[-1]
        if not size.isdigit():
            raise IonianError(f"the repository at {root} lacks {blob.decode()}; run `git fsck`")
        contents.append(with_lf(stream.read(int(size))))
        stream.readline()
    return contents


def _output(root: Path, *words: str, given: bytes = b"") -> bytes:
    found = _git(root, *words, given=given)
    if found.returncode:
        raise IonianError(f"--against cannot read the repository at {root}. {_says(found)}")
    return found.stdout


def _git(root: Path, *words: str, given: bytes = b"") -> subprocess.CompletedProcess[bytes]:
    command = ["git", *words]
    try:
        return subprocess.run(command, cwd=root, input=given, capture_output=True, check=False)
    except OSError as error:
        raise IonianError(f"--against cannot start git ({error.strerror}); install it") from None


def _says(failed: subprocess.CompletedProcess[bytes]) -> str:
    first = failed.stderr.decode(errors="replace").strip().partition("\n")[0]
    return f"git says: {first.removeprefix('fatal: ')}"
