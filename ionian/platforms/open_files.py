"""The limit of files that a process may have open. Each socket counts as one.

Many shells set it to 1,024, and macOS to 256, but a process may raise it up to a hard limit. On
macOS that one is infinite by default, yet a request beyond a limit of the kernel is refused.
"""

import resource
from contextlib import suppress


def request(wanted: int) -> int:
    """Try to raise the limit to a number. Returns how many files may be open, up to that number."""
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    if soft == resource.RLIM_INFINITY or soft >= wanted:
        return wanted
    granted = wanted if hard == resource.RLIM_INFINITY else min(hard, wanted)
    with suppress(ValueError, OSError):
        resource.setrlimit(resource.RLIMIT_NOFILE, (granted, hard))
        return granted
    return soft
