"""Runs on links with a capacity: after one disturbance, the backlog must go.

Elsewhere a link carries any number of bytes at once, and reading the storage is free. That hides a
leader that repeats what is merely slow, until its copies fill the link for good.

Here clients use a third of each link. After the disturbance, the cluster has three promises:

- `backlog-time`: all nodes that are up soon apply new commands without delay again. With slow
  disks and commands of mixed sizes, each node applies within a few syncs what it has committed.
- `no-resend-loop`: no node is sent more than a few copies of the commands, or a needless snapshot.
- `storage-reads`: what a node reads from its storage, it sends or applies. This is only for Raft,
  because Multi-Paxos reads its storage once, at the start.

docs/explanation/refinement-tests.md#recovery-under-load has the bounds.

Only ratios matter, so a batch has 1,000 bytes, and the seed draws the other sizes around it. Even
so, a run has thousands of events. It therefore uses a second cluster, which is not compared with
the spec.

- `disturbances.py` has the runs.
- `load.py` has the clients, and applies the bounds. `oracles/timed_network.py` has the links.
- `storage_reads.py` counts what is read, and `bounded_calls.py` bounds it for each call.
"""
