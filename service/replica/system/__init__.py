"""A replica's interface to the operating system. The simulation replaces only this folder.

- `current.py`: clocks, randomness, and the system of the running task.
- `files.py`, `sockets.py`, `threads.py`: thin wrappers around the system calls.
- `deleted_files.py`: detects that an open file was deleted.
- `forks.py`: keeps the descriptors out of forked children.
"""
