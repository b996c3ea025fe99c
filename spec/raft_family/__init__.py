"""The specs related to `../raft.py`.

Each of these three specs has all steps of the one above it, and `ionian prove` proves each.

| spec | the question that it answers |
|---|---|
| `../raft.py` | What does Figure 2 say? |
| `deployed_raft.py` | What does `impl/raft` add? `members.py` and `reads.py` are parts of it. |
| `any_raft.py` | What else may a correct Raft do? |

Also in this folder:

- `durable_raft.py`: `deployed_raft` with writes in flight; proved.
- `etcd_raft/`: Raft as etcd's library runs it; checked, not proved.
- `pre_vote.py`: the switch of `raft` for PreVote and a new leader's no-op entry.
- `elections.py`: does Raft ever elect a leader that commits?
- `candidates.py`: who may start an election during membership changes; checked, not proved.
- `comparison.py`: how replicas compare the results of their commands; checked, not proved.
- `quarantine.py`: what a replica may do after it was stopped for its state; checked, not proved.
- `snapshot_wait.py`: adds a replica that starts with other code; checked, not proved.
- `client_sessions.py`: how a client's retries apply a command at most once; checked, not proved.
"""
