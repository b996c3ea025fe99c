"""Hosts: a node with its disk and state machine. A host fulfils the node's caller contract.

Whoever runs a cluster turns timers, messages and finished writes into events, and passes them to
`Host.handle`. The simulator does so in virtual time, and `conformance` in any order. So the host
that is checked is the host that runs. It has no clock, thread or network of its own.

    host = RaftHost(config, random, machine, disk=disk, observer=observer)
    host.handle(Deliver(host.id, message))        # or Tick, Propose, Read, ...
    while host.has_work():
        send(host.handle(BeginWrite(host.id)))
        ...                                       # the disk writes; other events may happen
        send(host.handle(FinishWrite(host.id)))
    ...                                           # empty host.completed and host.answered

- `events.py`: the events, as records. `clock.py`: their time, for leases.
- `host.py`: `handle`, and what all protocols share.
- `raft_host.py`, `multi_paxos_host.py`, `paxos_host.py`: the host of each protocol.
- `early_batches.py`: holds Raft's batches that arrive too early. It also works without a host.
- `disk.py`: the disk interface, and an in-memory disk whose writes a crash can tear.
"""

from ionian.impl.host.disk import Disk, MemoryDisk
from ionian.impl.host.early_batches import EarlyBatches
from ionian.impl.host.host import CommandLog, Host, HostDown, LogHost, StateMachine
from ionian.impl.host.multi_paxos_host import MultiPaxosHost
from ionian.impl.host.paxos_host import PaxosHost
from ionian.impl.host.raft_host import RaftHost

__all__ = [
    "CommandLog",
    "Disk",
    "EarlyBatches",
    "Host",
    "HostDown",
    "LogHost",
    "MemoryDisk",
    "MultiPaxosHost",
    "PaxosHost",
    "RaftHost",
    "StateMachine",
]
