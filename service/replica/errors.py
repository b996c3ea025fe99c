"""The errors of a replica. The class tells a caller what has happened to its command."""


class ReplicaError(Exception):
    """The base of all errors of a replica."""


class NotApplied(ReplicaError):
    """The call had no effect, and never will. It is safe to repeat.

    A wait for a lock or an item is the exception, since it must end in time even if no member
    answers. Its claim may still be granted. Nobody uses that claim, and it is withdrawn or expires.
    """


class Overloaded(NotApplied):
    """Too many calls wait at this replica."""


class Stopped(NotApplied):
    """The replica is not running. If an error has stopped it, that error is the `__cause__`."""


class OutcomeUnknown(ReplicaError):
    """The call may have taken effect, or may do so later; but at most once."""


class CommandFailed(ReplicaError):
    """`apply` raised an exception. What it changed before that stays changed, on every node."""


class ResultLost(ReplicaError):
    """The command was applied, but its result was not kept, or cannot be copied or decoded."""


class ClaimLost(ReplicaError):
    """A lock or a taken item was not renewed in time, so another process may have it now."""


class Diverged(ReplicaError):
    """The node differs from other nodes, or would have to replay commands under other code."""


class Outdated(ReplicaError):
    """The cluster uses a version of `apply` that this node's object lacks, so it has stopped."""


class DiskError(ReplicaError):
    """The folder cannot be used: it is locked, or a read, a write or a sync has failed."""


class NoDescriptor(DiskError):
    """The process has no free file descriptor at the moment. Nothing was written."""


class NoSpace(DiskError):
    """The disk has no space for a file that the node can do without. That file is discarded."""


class DamagedFile(DiskError):
    """A file is missing, or is not what was written."""


class WrongFolder(DiskError):
    """The folder was wiped, or belongs to another node, another cluster or a later release."""


class MissingVersion(Exception):
    """The cause of a NotApplied: some member lacks the command's version of `apply`, or may."""


class Unreadable(Exception):
    """Bytes hold a value of a class that is not declared here, or is declared differently."""

    def __init__(self, found: str, fix: str = "") -> None:
        super().__init__(found)
        self.fix = fix
        """How to fix the error; empty if the fix is to change the declared classes."""


REPLACE_IT = "replace this member by one with a new id and an empty folder"
FIX_IT = f"start it with the same code as the others, or {REPLACE_IT}"


def described(error: BaseException) -> str:
    """Describe an error in one line. Unless it is a ReplicaError, add its type and notes."""
    if isinstance(error, ReplicaError):
        return str(error)
    text = f"{type(error).__name__}: {error}".removesuffix(": ")
    return "; ".join([text, *getattr(error, "__notes__", ())])
