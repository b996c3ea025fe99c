"""The implementations: Raft, Paxos and Multi-Paxos, simulated clusters of them, and their latency.

This folder imports no spec and no engine. So the implementations can be read, used and replaced
alone. `conformance` checks them against the specs.

`raft`, `paxos` and `multi_paxos` are state machines without input or output. They have no clock,
thread, disk or network; the caller brings these. So the same code runs in a server, in a simulation
and in a test that decides the order of events.

Also in this folder:

- `host/`: a node with its disk and its state machine, driven by events.
- `runtime/`: `Replica`, which runs a host of Raft on real disks and sockets.
- `simulation/`: simulated clusters with faults and clients.
- `liveness_oracle/`: what a cluster promises about progress, and its judge.
- `latency/`: how long writes and reads take there.
"""

from ionian.former.names import yield_name

yield_name(__name__)
