"""Applies the log to the user's object, and encodes its commands, results and state.

Applying:

- `state_machine.py`: what the user's object must provide.
- `applier.py`: schedules commands, reads and snapshots without blocking the event loop.
- `long_work.py`: commands, queries and snapshots that continue in a thread.
- `sessions.py`, `clients.py`: apply each command of a replica or a client exactly once.
- `results.py`: what a caller gets, and what a session keeps of it.
- `copies.py`: copies results and answers for their callers.
- `counters.py`: raises fencing tokens and revisions after a restore.
- `single_use.py`: rejects an object that a replica has already used.

Encoding:

- `entries.py`: log entries. `log_format.py`: tracks which format the log uses.
- `values.py`: commands, results and states. `chunking.py`: splits a large state into parts.
- `snapshot_format.py`: the contents of a snapshot.
- `columns.py`: encodes many dataclasses at once.
- `declared_types.py`: the user's classes. `records.py`: dataclasses. `time_zones.py`: times.

Classes that change between versions of the user's code:

- `class_schemas.py`: which classes and fields another member can read.
- `defaults.py`: the value of a field that a stored value lacks. `lookahead.py` finds it in the log.
- `default_overrides.py`: the defaults inside `apply` and `restore`. `constructors.py` sets them.

Detecting divergence:

- `outcomes.py`, `named_outcomes.py`: the canonical form of a result, in formats 1 and 2.
- `digests.py`: the running digest of those forms. `fingerprints.py`: the state's hash in an audit.
- `state_hash.py`: its hash for all other comparisons. `compared_state.py`: what these hash.
- `state_summary.py`: tells a real difference from one that may be harmless.
- `snapshot_code.py`: keeps a change of `snapshot` from stopping a node.
- `code_checksum.py`: notices a change of the user's code. `user_files.py`: finds that code.
"""
