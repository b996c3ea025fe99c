"""Raft as etcd's library (etcd-io/raft) runs it. Traces of the library are checked against this spec.

Sections are those of Ongaro's dissertation, "Consensus: Bridging Theory and Practice" (2014), chapters 3, 4 and 5. The spec adds to Figure 2:

- membership changes with simple and joint configurations and learners, which take effect when their entry is applied;
- snapshots, PreVote and CheckQuorum;
- replies that leave only when their promise is on disk, and a leader that acknowledges its own entries by a message to itself.

One event of the library is one step: receiving, changing the role, answering, writing and sending. Variables such as `handling` enforce
their order within a node. Time, flow control and the contents of commands are left out, because safety does not rest on them.
`docs/specs.md` compares the spec with the code.

| module | what it has |
|---|---|
| `records.py` | sorts and messages |
| `nodes.py` | the state, elections and disks |
| `replication.py` | logs, members and snapshots; extends `nodes.py` |
| `protocol.py` | `EtcdRaft`: properties, witnesses and bounds on a search; extends `replication.py` |

- A message is one record with a kind, as in the library and its traces. One record for each kind, as in `spec/raft.py`, would need
  twenty sets: seven kinds, each made, waiting or sent.
- A node's writes are numbered from what is on its disk, not from the beginning, so that equal states are equal.
- The invariants about logs repeat those of `spec/raft.py`, because a property of the language belongs to one protocol.
"""

from importlib import import_module

__all__ = ["EtcdRaft"]


def __getattr__(name: str) -> object:
    """The spec is parsed only when somebody asks for it."""
    if name not in __all__:
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    return getattr(import_module("spec.etcd_raft.protocol"), name)
