"""What differs between Linux, macOS and Windows. Every layer may import these modules.

- `syncing.py`: makes a file durable.
- `own_files.py`: tells Ionian's files from a user's, before one is deleted or replaced.
- `shell.py`: writes a command that the user's shell can run.
- `standard_output.py`: the errors of standard output, such as a closed pipe.
- `open_files.py`: the limit of open files.
- `forks.py`: whether this process may fork, given its threads.
- `engine_lock.py`: lets threads take turns in the engines, also across a fork.

They need only the standard library. The memory of compiled code also differs; see
`model_check/explore/native/compiling/pages.py`.
"""
