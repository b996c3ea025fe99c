"""An example of the tracer: three nodes of PySyncObj in one process,
and a network that breaks connections.

pip install pysyncobj==0.3.17
python pysyncobj_cluster.py SEED run.ndjson [BYTES IN A COMMAND]

The library's log begins with an entry of its own, at index 1 and term 0. The trace leaves it out,
so each index is one less here.
"""

import hashlib
import logging
import pickle
import random
import sys

import pysyncobj.syncobj
from ionian_tracer import Tracer
from pysyncobj import SyncObj, SyncObjConf, replicated
from pysyncobj.node import Node
from pysyncobj.transport import Transport

NODES = {name: Node(name) for name in "abc"}
ROLES = ("follower", "candidate", "leader")


class Clock:
    """The time that the library sees."""

    now = 1000.0


class Wire(Transport):
    """Collect the messages of a step: they are sent once the step has been logged."""

    ready = True

    def __init__(self):
        super().__init__(None, None, [])
        self.outbox = []

    def send(self, node, message):
        """Take a message from the library."""
        self.outbox.append((node.id, pickle.dumps(message)))
        return True

    def receive(self, sender, message):
        """Hand a message to the library."""
        self._onMessageReceived(NODES[sender], pickle.loads(message))

    def connect(self, node):
        """Tell the library that it is connected."""
        self._onNodeConnected(node)


class Server(SyncObj):
    """A node that logs each of its steps."""

    def __init__(self, name, tracer, links):
        self.name, self.tracer, self.links, self.wire, self.covered = name, tracer, links, Wire(), 0
        others = [node for node in NODES.values() if node.id != name]
        super().__init__(NODES[name], others, SyncObjConf(autoTick=False), transport=self.wire)
        for node in others:
            self.wire.connect(node)
        self.last = 1
        tracer.start(name, self.trace_state())

    @replicated
    def put(self, command):
        """Do nothing: only the log matters here."""

    def private(self, name):
        """A private field of the library."""
        return getattr(self, f"_SyncObj__{name}")

    def trace_state(self):
        """The state of Figure 2."""
        _, last, last_term = self.private("raftLog")[-1]
        return {
            "term": self.private("raftCurrentTerm"),
            "voted_for": self.private("votedForNodeId"),
            "role": ROLES[self.private("raftState")],
            "last_log_index": last - 1,
            "last_log_term": last_term,
            "commit_index": self.private("raftCommitIndex") - 1,
        }

    def tick(self):
        """Let the node work, and log what it did."""
        self.doTick()
        self.tracer.step(self.name, self.trace_state(), self.appended())
        self.send_all()

    def receive(self, sender, message, logged):
        """Deliver a message, and log what the node did."""
        if logged and logged["kind"] == "append_entries":
            self.covered = logged["prev_log_index"] + len(logged["entries"])
        self.wire.receive(sender, message)
        if logged:
            self.tracer.receive(self.name, self.trace_state(), logged, self.appended())
        else:
            self.tracer.step(self.name, self.trace_state(), self.appended())
        self.send_all()

    def appended(self):
        """The entries that the node appended as leader since its last line."""
        log, last = self.private("raftLog"), self.last
        self.last = log[-1][1]
        return (
            [translate_entry(entry) for entry in log[:] if entry[1] > last]
            if self._isLeader()
            else []
        )

    def send_all(self):
        """Log the messages of a step, and send them."""
        for receiver, message in self.wire.outbox:
            logged = self.translate(receiver, pickle.loads(message))
            if logged:
                self.tracer.send(logged)
            self.links[self.name, receiver].append((message, logged))
        self.wire.outbox.clear()

    def translate(self, receiver, message):
        """A message in Ionian's format; None if it is not part of Raft."""
        common = {
            "from": self.name,
            "to": receiver,
            "term": message.get("term", self.private("raftCurrentTerm")),
        }
        match message["type"]:
            case "request_vote":
                return {
                    "kind": "request_vote",
                    **common,
                    "last_log_index": message["last_log_index"] - 1,
                    "last_log_term": message["last_log_term"],
                }
            case "response_vote":
                return {"kind": "vote_reply", **common, "vote_granted": True}
            case "append_entries":
                place = {
                    "prev_log_index": message["prevLogIdx"] - 1,
                    "prev_log_term": message["prevLogTerm"],
                }
                entries = [translate_entry(entry) for entry in message["entries"]]
                return {
                    "kind": "append_entries",
                    **common,
                    **place,
                    "entries": entries,
                    "leader_commit": message["commit_index"] - 1,
                }
            case "next_node_idx":
                success = message["success"]
                return {
                    "kind": "append_reply",
                    **common,
                    "success": success,
                    "match_index": self.covered if success else 0,
                }
        return None


def translate_entry(entry):
    """Term and command; a hash is enough to tell the commands apart."""
    command, _, term = entry
    return [term, hashlib.sha256(command).hexdigest()[:8]]


def main(seed, path, size=0):
    """Make a random run."""
    logging.disable(logging.CRITICAL)
    pysyncobj.syncobj.monotonicTime = lambda: Clock.now
    chance = random.Random(seed)
    random.seed(seed)
    links = {(sender, receiver): [] for sender in NODES for receiver in NODES}
    tracer = Tracer(path, NODES)
    servers = {name: Server(name, tracer, links) for name in NODES}
    for number in range(3000):
        Clock.now += 0.01
        server, event = servers[chance.choice("abc")], chance.random()
        waiting = [link for link, messages in links.items() if messages]
        if event < 0.7 and waiting:
            sender, receiver = chance.choice(waiting)
            servers[receiver].receive(sender, *links[sender, receiver].pop(0))
        elif event < 0.8 and server._isLeader():
            server.put(f"{number:9}" + " " * size)
        elif event < 0.995:
            server.tick()
        else:
            links[
                chance.choice(list(links))
            ].clear()  # a connection breaks: messages in flight are lost


if __name__ == "__main__":
    main(int(sys.argv[1]), sys.argv[2], *map(int, sys.argv[3:]))
