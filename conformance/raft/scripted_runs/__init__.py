"""The scripted runs that only Raft has.

- `contract.py`: guarantees beyond safety. `first_attempt.py`: timing.
- `resource_use.py`: traffic and memory.
- `membership_changes.py`, `stale_state.py`: orders of events that random runs miss.
- `failing_calls.py`: errors of the storage and the clock. `stopping_nodes.py`: removed nodes stop.
- `operator_calls.py`: `campaign`, `applied` and `max_inflight_bytes`.
- `needed_candidates.py`: states in which a quorum depends on the election of a non-voter.
"""
