"""Lets every option and call of a core meet every family of runs.

Each family draws what it was written for, so a rare call would hardly ever meet a snapshot, a
pending change or a backlog. A third of the runs therefore have *extras*: further settings, and
calls of the node in between the family's own events.

Extras have their own random numbers. The other runs stay as they are, and so do those of the short
test that have found recorded mutants.

- `settings.py` draws the options that a family leaves open, large ids and large terms.
- `calls.py` makes the calls, and repeats messages. These are ordinary moves, which can be shrunk.
- `short_reads.py` has a storage of Raft that returns fewer entries than it is asked for.

`tests/conformance/scenarios/test_extras.py` takes the options and the methods from the public
classes, and fails if a family never draws one.
"""
