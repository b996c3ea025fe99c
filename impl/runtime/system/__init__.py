"""All that a replica asks of the operating system. The simulation replaces this, and nothing else.

- `present.py`: the clocks, chance, and the system of the running task.
- `files.py`, `sockets.py`, `threads.py`: the calls, without any decision.
- `links.py`: whether an open file was deleted.
- `forks.py`: keeps the descriptors out of forked children.
"""
