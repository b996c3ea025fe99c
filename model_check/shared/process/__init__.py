"""What a command needs from the operating system.

- `children.py`: starts the process of any worker, as a fork where that is safe.
- `workers.py`: shares the jobs of a proof among processes.
- `reasons.py`: tells a lack of memory from other reasons to give up.
- `worker_pool.py`: runs each seed of `refine impl` in a fork, and keeps their order.
- `threads.py`: threads, and pools that continue if the system refuses one.
- `resources.py`: the usable cores and memory, and the default number of workers.
- `progress.py`, `interrupts.py`, `deadline.py`: the progress line, Ctrl-C, and time limits for Z3.
- `time_limit.py`: ends the phases of a check at `--max-time`.
- `files.py`, `cache_folder.py`: output files, and the place of the cache.
- `z3_context.py`: lets any thread free a term of Z3.
- `garbage.py`: makes garbage collections rare.
- `extras.py`: the command that installs an optional part of Ionian.
"""
