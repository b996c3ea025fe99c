"""Durable changes of the files in one folder, and reading them."""

import errno
import os
from collections.abc import Callable
from contextlib import closing, suppress
from functools import partial
from pathlib import Path
from threading import get_ident

from ionian.service.replica.errors import DamagedFile, DiskError, NoDescriptor, NoSpace
from ionian.service.replica.system.current import system

UNFINISHED = ".ionian-unfinished"
_OUT_OF_SPACE = (errno.ENOSPC, errno.EDQUOT, errno.EFBIG)
_LEAST_MARGIN, _LARGEST_MARGIN = 128 << 10, 8 << 20


def _error(text: str, cause: OSError) -> DiskError:
    kind = NoDescriptor if cause.errno in (errno.EMFILE, errno.ENFILE) else DiskError
    return kind(f"{text}: {cause.strerror or cause}")


class Folder:
    """An open folder. After any error except NoDescriptor, all changes raise DiskError.

    It stays the same folder if it is renamed. `path` is then only its name in messages.
    """

    def __init__(self, path: Path, *, make: bool = True) -> None:
        self.path = path.absolute()
        self.system = system()
        self.calls = self.system.files
        self._failure = ""
        self._began_at: dict[int, float] = {}
        """The start time of the current call in each thread."""
        if make:
            self.attempt("make the folder", self.calls.make_folder, self.path)
        self.descriptor = self.attempt("open the folder", self.calls.open_folder, self.path)

    def attempt[**P, T](
        self, what: str, call: Callable[P, T], *args: P.args, **kwargs: P.kwargs
    ) -> T:
        """Call the operating system, unless an earlier call has failed."""
        if self._failure:
            raise DiskError(self._failure)
        thread = get_ident()
        self._began_at[thread] = self.system.monotonic()
        try:
            return call(*args, **kwargs)
        except OSError as cause:
            error = _error(f"{self.path}: cannot {what}", cause)
            if type(error) is not NoDescriptor:
                self._failure = str(error)
            raise error from cause
        finally:
            del self._began_at[thread]

    def busy_for(self) -> float:
        """The seconds for which the oldest unfinished call has lasted; 0 if there is none."""
        now = self.system.monotonic()
        return now - min(self._began_at.copy().values(), default=now)

    def lock(self, fix: str = "") -> None:
        """Keep other replicas out, until `close` or the end of the process.

        `fix` is the advice if the folder is in use. By default, it is for a replica that starts.
        """
        try:
            self.calls.lock(self.descriptor)
        except BlockingIOError:
            fix = fix or "stop that one, or give each replica its own folder"
            raise DiskError(f"{self.path} is locked by another replica or a tool; {fix}") from None
        except OSError as error:
            raise DiskError(f"{self.path}: cannot lock the folder; use a local disk") from error

    def names(self) -> list[str]:
        """The names of the files."""
        return self.attempt("list the folder", self.calls.names, self.descriptor)

    def read(self, name: str) -> bytes:
        """The whole content of a file."""
        with closing(Source(self.path / name, self)) as source:
            return source.read(source.size, 0)

    def remove(self, name: str) -> None:
        """Delete a file that is not needed. A crash may bring it back."""
        if not self._failure:
            with suppress(OSError):
                self.calls.remove(self.descriptor, name)

    def sync(self) -> None:
        """Make the names of the files durable."""
        self.attempt("sync the folder", self.calls.sync_folder, self.descriptor)

    def close(self) -> None:
        """Release the folder and its lock."""
        self._failure = f"{self.path} is closed"
        with suppress(OSError):
            self.calls.unlock(self.descriptor)
        self.calls.close(self.descriptor)


class File:
    """A file that is open for writing. A new one gets its name only by `publish`."""

    def __init__(self, folder: Folder, name: str, *, new: bool) -> None:
        self._folder = folder
        self._calls = folder.calls
        self._name = name
        self._present_name = f"{name}.{folder.system.token(4)}{UNFINISHED}" if new else name
        flags = os.O_WRONLY | (os.O_CREAT | os.O_EXCL if new else 0)
        opening = partial(self._calls.open, folder.descriptor, self._present_name, flags)
        self._descriptor = self._attempt("open", opening)

    def _attempt[**P, T](
        self, verb: str, call: Callable[P, T], *args: P.args, **kwargs: P.kwargs
    ) -> T:
        return self._folder.attempt(f"{verb} {self._name}", call, *args, **kwargs)

    def write(self, data: bytes, offset: int) -> None:
        """Write all of the data."""
        self._attempt("write", self._calls.write, self._descriptor, data, offset)

    def truncate(self, size: int) -> None:
        """Truncate the file."""
        self._attempt("truncate", self._calls.truncate, self._descriptor, size)

    def sync(self) -> None:
        """Make the content durable."""
        self._attempt("sync", self._calls.sync, self._descriptor)

    def publish(self) -> None:
        """Make a new file durable under its name. A crash leaves all of it, or the old file."""
        self.sync()
        names = (self._folder.descriptor, self._present_name, self._name)
        self._attempt("rename", self._calls.rename, *names)
        self._present_name = self._name
        self._folder.sync()

    def close(self) -> None:
        """Close the file. A new one that was not published is deleted."""
        with suppress(OSError):
            self._calls.close(self._descriptor)
            if self._present_name != self._name:
                self._calls.remove(self._folder.descriptor, self._present_name)


class OptionalFile(File):
    """A new file that the node can do without. If it raises NoSpace, the folder stays usable.

    It never uses the last free space, because the log's next write would then stop the node.
    """

    def __init__(self, folder: Folder, name: str) -> None:
        free = folder.calls.free_bytes(folder.descriptor)
        self._margin = min(max(free / 4, _LEAST_MARGIN), _LARGEST_MARGIN)
        super().__init__(folder, name, new=True)

    def write(self, data: bytes, offset: int) -> None:
        """Write all of the data."""
        if self._calls.free_bytes(self._folder.descriptor) < len(data) + self._margin:
            raise self._no_space(errno.ENOSPC)
        super().write(data, offset)

    def _attempt[**P, T](
        self, verb: str, call: Callable[P, T], *args: P.args, **kwargs: P.kwargs
    ) -> T:
        def guarded() -> T:
            try:
                return call(*args, **kwargs)
            except OSError as error:
                if error.errno in _OUT_OF_SPACE:
                    raise self._no_space(error.errno) from error
                raise

        return super()._attempt(verb, guarded)

    def _no_space(self, code: int) -> NoSpace:
        return NoSpace(f"{self._folder.path}: cannot write {self._name}: {os.strerror(code)}")


class Source:
    """A file that is open for reading. With a folder, only the last name of the path counts."""

    def __init__(self, path: Path, folder: Folder | None) -> None:
        self._path = path
        self._calls = system().files if folder is None else folder.calls
        try:
            if folder is None:
                self._descriptor = self._calls.open(None, str(path), os.O_RDONLY)
            else:
                self._descriptor = self._calls.open(folder.descriptor, path.name, os.O_RDONLY)
            self.size = self._calls.size(self._descriptor)
        except FileNotFoundError:
            raise DamagedFile(f"{path} is missing") from None
        except OSError as error:
            raise _error(f"cannot open {path}", error) from error

    def read(self, size: int, offset: int) -> bytes:
        """Read this many bytes, or fewer at the end of the file."""
        try:
            return self._calls.read(self._descriptor, min(size, self.size), offset)
        except OSError as error:
            raise _error(f"cannot read {self._path}", error) from error

    def close(self) -> None:
        """Close the file."""
        with suppress(OSError):
            self._calls.close(self._descriptor)
