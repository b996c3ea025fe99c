"""The limit of files that a process may have open. Each socket counts as one.

Many shells set it to 1,024, and macOS to 256, but a process may raise it up to a hard limit. On
macOS that one is infinite by default, yet a request beyond a limit of the kernel is refused.
"""

from __future__ import annotations

import resource


def available(wanted: int) -> int:
    """How many files may be open now, up to a number."""
    soft, _ = resource.getrlimit(resource.RLIMIT_NOFILE)
    return wanted if soft == resource.RLIM_INFINITY else min(soft, wanted)


def request(wanted: int) -> int:
    """Raise the limit as near to a number as the system allows. Returns `available(wanted)`."""
    _, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    granted = available(wanted)
    most = attempt = wanted if hard == resource.RLIM_INFINITY else min(hard, wanted)
    while granted < most:  # a binary search, since a refusal does not say what is possible
        try:
            resource.setrlimit(resource.RLIMIT_NOFILE, (attempt, hard))
            granted = attempt
        except (ValueError, OSError):
            most = attempt - 1
        attempt = (granted + most + 1) // 2
    return available(wanted)
