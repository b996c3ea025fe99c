"""pyraftlog 3.0.0 loses a committed command:
three nodes, its own in-memory transport, one shutdown.

pip install pip==24.0
pip install pyraftlog==3.0.0
python pyraftlog_loss.py
"""

import logging
import time

from pyraftlog import NODE_MODE_ACTIVE, Node
from pyraftlog.storage import Storage
from pyraftlog.transport import InMemoryTransport


def applied(nodes):
    """The commands that each node has applied."""
    return [
        [entry.value for entry in node.state.log.entries[: node.state.last_applied]]
        for node in nodes
    ]


def leader(nodes):
    """Wait until one of these nodes leads."""
    while not any(node.is_leader() for node in nodes):
        time.sleep(0.1)
    return next(node for node in nodes if node.is_leader())


def main():
    """Append a command, and shut the leader down."""
    logging.disable(logging.CRITICAL)
    names = ["a", "b", "c"]
    nodes = [Node(NODE_MODE_ACTIVE, name, names, Storage()) for name in names]
    for node in nodes:
        node.activate(InMemoryTransport())
    first = leader(nodes)
    others = [node for node in nodes if node is not first]
    time.sleep(1)  # some heartbeats
    first.append_entry("x")
    time.sleep(1)
    print("Applied by the leader:", *applied([first]), "and by the others:", *applied(others))
    first.shutdown()
    second = leader(others)
    second.append_entry("y")
    time.sleep(1)
    print("The leader is lost. Applied by the next one:", *applied([second]))


if __name__ == "__main__":
    main()
