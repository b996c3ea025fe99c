"""PySyncObj 0.3.17 has two leaders after two nodes are added at once:
both acknowledge commands, and one of them will be lost.

pip install pysyncobj==0.3.17
python pysyncobj_members_loss.py

The messages of a connection wait in LINKS until `talk` delivers them, in order. Connections between
the two groups are cut.
"""

import collections
import logging
import pickle
import time

from pysyncobj import SyncObj, SyncObjConf, replicated
from pysyncobj.node import Node
from pysyncobj.transport import Transport

NODES = {name: Node(name) for name in "abcde"}
LINKS = collections.defaultdict(list)


class Wire(Transport):
    """Connections in this process."""

    ready = True

    def __init__(self, name):
        super().__init__(None, None, [])
        self.name, self.new = name, []

    def send(self, node, message):
        """Queue a message."""
        LINKS[self.name, node.id].append(pickle.dumps(message))
        return True

    def addNode(self, node):  # noqa: N802 - the library's name
        """Connect to a node as soon as this step is over."""
        self.new.append(node)

    def work(self, store):
        """Let the library take a step."""
        while self.new:
            self._onNodeConnected(self.new.pop())
        store.doTick()

    def receive(self, sender):
        """Deliver all messages of a connection."""
        while LINKS[sender, self.name]:
            self._onMessageReceived(NODES[sender], pickle.loads(LINKS[sender, self.name].pop(0)))


class Store(SyncObj):
    """A replicated list."""

    def __init__(self, name):
        self.items, self.wire = [], Wire(name)
        others = [NODES[other] for other in "abc" if other != name]
        self.wire.new += others
        super().__init__(
            NODES[name],
            others,
            SyncObjConf(autoTick=False, dynamicMembershipChange=True),
            transport=self.wire,
        )

    @replicated
    def add(self, item):
        """Add an item."""
        self.items.append(item)


STORES = {name: Store(name) for name in "abcde"}


def talk(leader, *followers, rounds=6):
    """Let a leader, or a candidate, exchange messages with some nodes. All others are cut off."""
    for _ in range(rounds):
        time.sleep(0.11)
        STORES[leader].wire.work(STORES[leader])
        for follower in followers:
            STORES[follower].wire.receive(leader)
            STORES[follower].wire.work(STORES[follower])
            STORES[leader].wire.receive(follower)


def main():
    """Add d and e while b and c are cut off."""
    logging.disable(logging.CRITICAL)
    time.sleep(1.5)
    talk("a", "b", "c")
    print("a leads a, b and c:", STORES["a"]._isLeader())
    STORES["a"].addNodeToCluster(NODES["d"])
    STORES["a"].addNodeToCluster(NODES["e"])
    STORES["a"].add("x", callback=lambda _, error: print("a acknowledges x:", not error))
    talk("a", "d", "e")
    time.sleep(1.5)
    talk("b", "c")
    STORES["b"].add("y", callback=lambda _, error: print("b acknowledges y:", not error))
    talk("b", "c")
    for name in "abcde":
        print(f"node {name} has:", STORES[name].items)


if __name__ == "__main__":
    main()
