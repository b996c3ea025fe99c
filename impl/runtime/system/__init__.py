"""All that a replica asks of the operating system. The simulation replaces this, and nothing else.

- `current.py`: the clocks, chance, and the system of the running task.
- `files.py`, `sockets.py`, `threads.py`: the calls, without any decision.
- `deleted_files.py`: whether an open file was deleted.
- `forks.py`: keeps the descriptors out of forked children.
"""
