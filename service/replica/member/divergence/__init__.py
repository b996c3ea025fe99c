"""Detects nodes whose state differs from the majority's.

- `comparison.py`: exchanges digests of results with the peers, and holds back unconfirmed states.
- `tally.py`: counts which nodes agree with this one.
- `audit.py`: compares whole states, where a different digest may be harmless.
- `state_check.py`: compares the whole states of all members, now and then.
- `state_hasher.py`: this node's hashes for that. `state_comparison.py`: the result.
- `marker_file.py`: stores the *verdict*, the majority's digest from which this node has diverged.
- `quarantine.py`: keeps a node out of service whose state differs.
- `handover.py`: such a node passes its log on if it is elected, and gives up leadership.
- `slow_marker.py`: remembers across restarts that the object is slow to return its state.
"""
