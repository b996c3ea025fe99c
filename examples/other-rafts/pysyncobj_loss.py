"""PySyncObj 0.3.17 loses acknowledged commands:
three nodes, default settings, a leader that crashes.

pip install pysyncobj==0.3.17
python pysyncobj_loss.py

Messages wait in LINKS until `deliver` hands them over, in order, as TCP does.
"""

import logging
import pickle
import time

from pysyncobj import SyncObj, SyncObjConf, replicated
from pysyncobj.node import Node
from pysyncobj.transport import Transport

A, B, C = (Node(name) for name in "abc")
LINKS = {(sender, receiver): [] for sender in (A, B, C) for receiver in (A, B, C)}


class Wire(Transport):
    """Connections in this process."""

    ready = True

    def __init__(self, _, me, others):
        super().__init__(None, me, others)
        self.me = me

    def send(self, node, message):
        """Queue a message."""
        LINKS[self.me, node].append(pickle.dumps(message))
        return True

    def receive(self, sender):
        """Deliver the next message of a connection."""
        self._onMessageReceived(sender, pickle.loads(LINKS[sender, self.me].pop(0)))

    def connect(self, node):
        """Tell the library that this connection is up."""
        self._onNodeConnected(node)


class Store(SyncObj):
    """A replicated list."""

    def __init__(self, me):
        self.items = []
        self.wire = Wire(None, me, [])
        others = [node for node in (A, B, C) if node is not me]
        super().__init__(me, others, SyncObjConf(autoTick=False), transport=self.wire)
        for node in others:
            self.wire.connect(node)

    @replicated
    def add(self, item):
        """Add an item."""
        self.items.append(item)


STORES = {node: Store(node) for node in (A, B, C)}


def deliver(sender, receiver, count=None):
    """Deliver the next few messages, or all of them."""
    for _ in range(len(LINKS[sender, receiver]) if count is None else count):
        STORES[receiver].wire.receive(sender)


def tick(node):
    """Let a node work, a heartbeat later."""
    time.sleep(0.11)
    STORES[node].doTick()


def elect(node, voter):
    """Let a node's election timeout pass, and a second node vote for it."""
    time.sleep(1.5)
    tick(node)
    deliver(node, voter)
    deliver(voter, node)


def exchange(leader, follower, rounds=4):
    """Let a leader and a follower talk without disturbance."""
    for _ in range(rounds):
        tick(leader)
        deliver(leader, follower)
        STORES[follower].doTick()
        deliver(follower, leader)


def main():
    """Let b receive entries that it already has, and then become leader."""
    logging.disable(logging.CRITICAL)
    acknowledged = []
    elect(A, B)
    exchange(A, B)

    for number in range(12):
        STORES[A].add(
            f"{number}" + " " * 20_000,
            callback=lambda _, error, number=number: error or acknowledged.append(number),
        )
    tick(A)  # a sends a heartbeat, and appends the commands to its log
    tick(A)  # a sends them, in three messages of 4 entries
    deliver(A, B)  # b stores and acknowledges all
    deliver(B, A, 2)  # the first acknowledgement of entries arrives: a goes back to the next entry,
    tick(A)  # and sends the last 8 again, in two messages
    deliver(B, A)  # the other acknowledgements arrive:
    tick(A)  # a commits all 12, and answers its clients
    print("acknowledged:", acknowledged)
    deliver(A, B, 1)  # b receives commands 4 to 7 again, and deletes 8 to 11
    for link in LINKS.values():
        link.clear()  # a crashes

    elect(B, C)
    exchange(B, C)
    for node in (B, C):
        print(f"node {node.id} has:  ", [int(item) for item in STORES[node].items])


if __name__ == "__main__":
    main()
