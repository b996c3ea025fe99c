"""Prepares Z3's main context for a process with several threads."""

import z3


def allow_frees_from_any_thread() -> None:
    """Let Z3 queue a term that is freed, for the thread that uses the context.

    The engines' lock cannot cover this: any thread may drop a result, or run the garbage collector,
    while another one is inside Z3.
    """
    z3.Z3_enable_concurrent_dec_ref(z3.main_ctx().ref())
