"""What Ionian needs from the operating system, and what differs between Linux, macOS and Windows.

Every layer may import these modules.

Files:

- `files.py`: output files. `syncing.py`: makes a file durable.
- `overwriting.py`: which existing files an output may replace.
- `own_files.py`: tells Ionian's files from a user's, before one is deleted or replaced.
- `cache.py`, `cache_folder.py`: machine code and tables on disk, and the place of the cache.
- `open_files.py`: the limit of open files.

Processes and threads:

- `children.py`: starts the process of any worker, as a fork where `forks.py` says that is safe.
- `workers.py`: shares the jobs of a proof, or the seeds of `refine impl`, among processes.
- `sandbox.py`: runs a student's code without the user's files, variables and network.
- `cores.py`: keeps the threads and workers of a job to the cores that its check grants it.
- `threads.py`: threads, and pools that continue if the system refuses one.
- `thread_state.py`: the thread-local state that those threads inherit.
- `engine_lock.py`: lets threads take turns in the engines, also across a fork.
- `z3_context.py`: lets any thread free a term of Z3.

Time and memory:

- `time_limit.py`, `deadline.py`: end the phases of a check at `--max-time`, and limit Z3.
- `resources.py`: the usable cores and memory, and the default number of workers.
- `reasons.py`: tells a lack of memory from other reasons to give up.
- `garbage.py`: makes garbage collections rare.

The terminal:

- `progress.py`, `interrupts.py`: the progress line, and Ctrl-C.
- `standard_output.py`: the errors of standard output, such as a closed pipe.
- `shell.py`: writes a command that the user's shell can run.
- `extras.py`: the command that installs an optional part of Ionian.

The memory of compiled code also differs between systems; see
`model_check/explore/native/compiling/pages.py`.
"""
