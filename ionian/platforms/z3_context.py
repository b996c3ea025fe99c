"""Z3's contexts: the main one in a process with several threads, and a new one for each query."""

import functools

import z3

_LARGE_BLOCK = 30 << 20
"""Half of what the allocator is to keep. glibc ignores a block of more than 32 MiB."""


def allow_frees_from_any_thread() -> None:
    """Let Z3 queue a term that is freed, for the thread that uses the context.

    The engines' lock cannot cover this: any thread may drop a result, or run the garbage collector,
    while another one is inside Z3.
    """
    z3.Z3_enable_concurrent_dec_ref(z3.main_ctx().ref())


def new_context() -> z3.Context:
    """A context without a history, so that an answer does not depend on earlier queries."""
    _keep_freed_memory()
    return z3.Context()


@functools.cache
def _keep_freed_memory() -> None:
    """Let the next context have the memory of the last one.

    A context fills 16 MB of tables. glibc would return them to the system after each query, and the
    page faults of the next one would take several times as long as a typical query. But it keeps up
    to twice the largest block that was ever freed (see M_MMAP_THRESHOLD in `man mallopt`).
    """
    bytes(_LARGE_BLOCK)
