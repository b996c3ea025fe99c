"""Raft as etcd's library (etcd-io/raft) runs it.

Traces of the library are checked against this spec.

Sections are those of Ongaro's dissertation, "Consensus: Bridging Theory and Practice" (2014),
chapters 3, 4 and 5. The spec adds to Figure 2:

- membership changes with simple and joint configurations and learners, which take effect when their
  entry is applied;
- snapshots, PreVote and CheckQuorum;
- replies that are sent only when the state that they promise is on disk, and a leader that
  acknowledges its own entries by a message to itself.

One event of the library is one step: receiving, changing the role, answering, writing and sending.
Variables such as `handling` enforce their order within a node.

What the spec leaves out, and why every trace can still be checked:

- timers and leases: a node may start an election, step down, or ignore a candidate while it has a
  leader, at any time.
- flow control: it only keeps a leader from sending.
- PreVote messages, leadership transfer, reads: they change only a term (`hear_of_term`) or a
  pre-candidate's role (`stand`, `lose_pre_vote`).
- commands: two entries with the same term and index are the same entry.
- the order of the parts of one membership change: the last part about a node counts.
- why an application rejects a change: all nodes reject it, or none (`reject_change`,
  `ignore_change`).

**Writes** may be synchronous or asynchronous. `Ready` queues a write when the node's term, vote or
log has changed. Votes and acknowledgements wait for that write; other messages are sent at once. A
write may finish at any time (`persist`), and a crash (`restart`) loses the queue. After a crash
during a write, its entries may be on disk without the term and the vote (`restart_torn`). No
message waits for a commit index, so after a crash the disk may have any of those in the last write.

**A configuration** takes effect when its entry is applied; in the dissertation (4.1, 4.3), when it
is appended. Four rules make the later moment safe:

1. A leader proposes a change only after it has applied the one before.
2. A node applies only committed changes.
3. A node that knows of a committed change applies it before it starts an election.
4. When a leader sends a commit index with an entry, the follower writes both together.

Each module from `nodes.py` on has a class, which the next one extends:

- `records.py`: sorts and messages.
- `nodes.py`: the state, elections and terms.
- `disks.py`: writes and restarts.
- `replication.py`: logs and commits.
- `members.py`: membership changes and snapshots.
- `protocol.py`: `EtcdRaft`: properties, witnesses and constraints.

- A message is one record with a kind, as in the library and its traces. One record for each kind,
  as in `spec/raft.py`, would need twenty sets: seven kinds, each created, waiting or sent.
- A node's writes are numbered from what is on its disk, not from the beginning, so that equal
  states are equal.
- The invariants about logs repeat those of `spec/raft.py`, because a property of the language
  belongs to one protocol.
"""
