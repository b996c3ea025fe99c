"""The user's object, between the log and its callers.

- `values.py`: the bytes of commands, results and states. `chunking.py`: those of a large state.
  `declared_types.py`: the user's own classes in them, with `records.py` and `time_zones.py`.
  `class_schemas.py`: which of those another member can read.
- `defaults.py`: the value of a field that a stored value lacks. `lookahead.py` finds it in the log.
  `default_overrides.py`: the defaults within `apply` and `restore`. `constructors.py` puts them in place.
- `entries.py`: the bytes of the log's entries. `sessions.py`: applies each command once.
  `clients.py`: also those of clients. `single_use.py`: refuses an object that was used before.
- `outcomes.py`: what counts of a result or an exception. `digests.py`: their running digest.
  `named_outcomes.py`: the same in format 2. `log_format.py`: which format an entry has.
  `fingerprints.py`: a hash of the whole state.
- `applier.py`: gives commands, reads and snapshots their turns, and keeps the event loop free.
- `long_work.py`: a command or query that goes on in a thread, and a snapshot that does.
"""
