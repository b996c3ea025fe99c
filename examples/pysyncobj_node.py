"""An adapter for the library PySyncObj: ionian refine impl examples/pysyncobj_node.py:Node."""

from pysyncobj import SyncObj, SyncObjConf, syncobj
from pysyncobj.node import Node as Address
from pysyncobj.transport import Transport


class Node(Transport):
    """A node and its transport.

    PySyncObj's log begins with an entry of term 0, so its indexes are one greater than Raft's.
    """

    def __init__(self, name, nodes, disk):
        super().__init__(None, None, [])
        self.name, self.now, self.sent, self.addresses = (
            name,
            0.0,
            [],
            {n: Address(n) for n in nodes},
        )
        syncobj.monotonicTime = lambda: self.now
        settings = {
            "autoTick": False,
            "appendEntriesBatchSizeBytes": 64,
            "logCompactionMinEntries": 10**9,
            "logCompactionMinTime": 10**9,
        }
        conf = SyncObjConf(journalFile=str(disk.folder / "journal"), **settings)
        self.raft = SyncObj(
            self.addresses[name],
            [self.addresses[n] for n in nodes if n != name],
            conf,
            transport=self,
        )

    def run(self, event, *arguments):
        syncobj.monotonicTime = lambda: self.now  # each node has its own clock
        self.sent = []
        event(*arguments)
        return self.sent

    def tick(self):
        self.now += 0.1
        return self.run(self.raft.doTick)

    def propose(self, command):
        return self.run(self.raft._applyCommand, command.encode(), None, 1)

    def receive(self, message):
        return self.run(self._onMessageReceived, self.addresses[message["from"]], message["own"])

    def connected(self, peer):
        return self.run(self._onNodeConnected, self.addresses[peer])

    def disconnected(self, peer):
        return self.run(self._onNodeDisconnected, self.addresses[peer])

    def _(self, name):
        return getattr(self.raft, f"_SyncObj__{name}")

    term = property(lambda self: self._("raftCurrentTerm"))
    voted_for = property(lambda self: self._("votedForNodeId"))
    role = property(lambda self: ["follower", "candidate", "leader"][self._("raftState")])
    commit_index = property(lambda self: self._("raftCommitIndex") - 1)
    log = property(lambda self: entries(self._("raftLog")[1:]))

    def send(self, node, m):
        """Called by PySyncObj. Add the message in Raft's terms."""
        shown = {"from": self.name, "to": node.id, "own": m, "kind": "other"}
        match m["type"]:
            case "request_vote":
                shown |= {
                    "kind": "request_vote",
                    "last_log_index": m["last_log_index"] - 1,
                    "last_log_term": m["last_log_term"],
                }
            case "response_vote":
                shown |= {"kind": "vote_reply", "vote_granted": True}
            case "append_entries" if "entries" in m:
                shown |= {
                    "kind": "append_entries",
                    "prev_log_index": m["prevLogIdx"] - 1,
                    "prev_log_term": m["prevLogTerm"],
                }
                shown |= {"entries": entries(m["entries"]), "leader_commit": m["commit_index"] - 1}
            case "next_node_idx":
                shown |= {
                    "kind": "append_reply",
                    "success": m["success"],
                    "match_index": m["next_node_idx"] - 2 if m["success"] else 0,
                }
        self.sent.append(shown | {"term": m.get("term", self.term)})
        return True


def entries(log):
    return [(term, command[1:].decode()) for command, _, term in log]
