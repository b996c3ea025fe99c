"""Tests the log of one Raft node against a plain list. `scenarios/log_driver.py` says why.

The driver plays the rest of the cluster. It keeps a list for the leader of each term, and sends
node 1 any part of the present one. Node 1 also wins elections, writes, compacts and restarts.

A node may ignore a message, so the driver does not predict which entries it stores. It uses Log
Matching instead: a log that ends with entry 5 of term 2 is the first five entries of that leader's
list. Each read, each Ready and the node's members must agree with these entries. Terms are read as
a leader does it: the node must accept an AppendEntries exactly if the entry before it matches.

The log changes only through the node. But the driver calls each of its reading methods directly,
and `plain_log.py` has the answers. Only those of `RaftLog` must exist, so the driver survives any
refactor of the log. The report lists each other method that is gone.

- `driver.py` draws the operations.
- `leaders.py` has the operations that change the log, with the messages of `peer_messages.py`.
- `reads.py` has those that read it.
- `following.py` finds the list that the log must equal, and checks the node's output against it.
"""

from ionian.conformance.raft.log_driver.driver import RaftLogDriver

__all__ = ["RaftLogDriver"]
