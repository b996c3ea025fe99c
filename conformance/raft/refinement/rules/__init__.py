"""Rules on what the mapping does not see: a node's memory and its clock. Every run checks them.

- `peer_state.py`: a node believes no more about the others than the spec lets it know.
- `members.py`: a node uses the latest configuration in its log.
- `queries.py`: what a caller may read from a node agrees with its log and its messages.
- `status.py`: so does its `status()`.
- `timers.py`: when an election timer may and must restart, and when a leader steps down.
- `candidates.py`: which candidates a node ignores. `transfers.py`: who may be a successor.
- `votes.py`: when a node may refuse its vote.
- `leases.py`: when a lease ends, and how long a new leader waits.
- `reads.py`: the steps of the spec for reads, and the answers that these allow.
- `options.py`, `flow_control.py`: what the other options of `Config` promise.
- `replies.py`: each reply goes to the requester.
- `removal_contexts.py`: the reads that only ask about membership.
- `monitor.py`: passes each event to all of these.
"""
