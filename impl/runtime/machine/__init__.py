"""The user's object, between the log and its callers.

- `values.py`: the bytes of commands, results and states. `parts.py`: those of a large state.
  `declared.py`: the user's own classes in them, with `records.py` and `zones.py`.
  `shapes.py`: which of those another member can read.
- `defaults.py`: the value of a field that a stored value lacks. `lookahead.py` finds it in the log.
  `overrides.py`: the defaults within `apply` and `restore`. `constructors.py` puts them in place.
- `entries.py`: the bytes of the log's entries. `sessions.py`: applies each command once.
  `clients.py`: also those of clients. `claims.py`: refuses an object that was used before.
- `outcomes.py`: what counts of a result or an exception. `digests.py`: their running digest.
  `named_outcomes.py`: the same in format 2. `reading.py`: which format an entry has.
  `fingerprints.py`: a hash of the whole state.
- `applier.py`: gives commands, reads and snapshots their turns, and keeps the event loop free.
- `long_work.py`: a command or query that goes on in a thread, and a snapshot that does.
"""
