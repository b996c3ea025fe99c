"""The cores and the memory that this process may use, and the number of workers that fit them.

`os.cpu_count()` and the size of the RAM describe the host. `taskset` and Slurm give a process only
some of its cores, and a container also has quotas, which are those of its control groups.
A quota of 1.5 cores gives two workers, however large the host is.
"""

import math
import os
import sys
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

SEARCH_WORKER_BYTES = 150_000_000
"""The memory of one worker that searches states or tests runs."""
SOLVER_BYTES = 500_000_000
"""The memory of one process with a solver. It suffices for every shipped proof."""

_MEMBERSHIPS = Path("/proc/self/cgroup")
_MOUNTS = Path("/sys/fs/cgroup")


def default_workers(bytes_each: int = SEARCH_WORKER_BYTES, max_memory: int | None = None) -> int:
    """One worker for each usable core, but no more than fit into the memory, and at least one."""
    memory = usable_memory()
    if max_memory is not None:
        memory = min(memory, max_memory)
    return max(1, min(usable_cores(), memory // bytes_each))


def usable_cores() -> int:
    """The number of cores in the affinity mask, or the container's quota if that is less."""
    if hasattr(os, "sched_getaffinity"):
        cores = len(os.sched_getaffinity(0))
    else:
        cores = os.cpu_count() or 1
    return min([cores, *_core_quotas()])


def usable_memory() -> int:
    """The memory of the machine, or the container's limit if that is less, in bytes."""
    import psutil  # noqa: PLC0415  # the command line and the refinement tests load without it

    return min([int(psutil.virtual_memory().total), *_memory_limits()])


def address_limit() -> int | None:
    """The bytes of addresses that `ulimit -v` allows this process; None if it has no such limit."""
    if sys.platform == "win32":
        return None
    import resource  # noqa: PLC0415  # Windows lacks it

    limit, _ = resource.getrlimit(resource.RLIMIT_AS)
    return None if limit == resource.RLIM_INFINITY else limit


def share_of_addresses() -> int:
    """The bytes that one heap may reserve. The rest is for later heaps, threads and Python."""
    limit = address_limit()
    import psutil  # noqa: PLC0415  # the command line and the refinement tests load without it

    return sys.maxsize if limit is None else (limit - psutil.Process().memory_info().vms) // 3


def _memory_limits() -> Iterator[int]:
    for group in _control_groups("memory"):
        yield from _numbers(group / "memory.max") or _numbers(group / "memory.limit_in_bytes")
        # Above this one, the kernel kills nothing, but slows the group to a crawl.
        yield from _numbers(group / "memory.high")


def _core_quotas() -> Iterator[int]:
    """A quota is processor time per period. A fraction of a core still keeps a worker busy."""
    for group in _control_groups("cpu"):
        version_1 = _numbers(group / "cpu.cfs_quota_us") + _numbers(group / "cpu.cfs_period_us")
        match _numbers(group / "cpu.max") or version_1:
            case [quota, period]:
                yield math.ceil(quota / period)


def _control_groups(controller: str) -> Iterator[Path]:
    """The folders of the groups around this process, on Linux. The limits of all of them apply."""
    for line in _text(_MEMBERSHIPS).splitlines():
        _, controllers, path = line.split(":", 2)
        if controllers and controller not in controllers.split(","):
            continue
        # Version 1 has a mount for each controller, and version 2 names no controllers.
        top = _MOUNTS / controller if controllers else _MOUNTS
        # Within a container the path may be the host's. Its folders are then missing, and the
        # container's own limit is at the top.
        inner = Path(path.lstrip("/"))
        for group in (inner, *inner.parents):
            yield top / group


def _numbers(file: Path) -> list[int]:
    """The positive numbers in a file. "max" and "-1", which mean no limit, are left out."""
    return [int(word) for word in _text(file).split() if word.isdecimal() and int(word)]


def _text(file: Path) -> str:
    with suppress(OSError):
        return file.read_text(errors="surrogateescape")
    return ""
