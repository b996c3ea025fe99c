"""consensual 0.2.3 loses a committed command:
three nodes, and a network that cuts off one of them at a time.

pip install consensual==0.2.3
python consensual_loss.py
"""

import asyncio
import json
import logging

from consensual.raft import Node, ReceiverUnavailable, Sender
from yarl import URL

CUT_OFF = set()  # the node that no message reaches or leaves


class Network(Sender):
    """Hand each message to its receiver, in this process."""

    def __init__(self, sender, nodes):
        self.sender, self.nodes, self.urls = sender, nodes, ()

    async def send(self, *, kind, message, url):
        """Deliver a request and return the reply."""
        await asyncio.sleep(0.001)
        if CUT_OFF & {self.sender, url}:
            raise ReceiverUnavailable
        return json.loads(
            json.dumps(
                await self.nodes[url].receive(kind=kind, message=json.loads(json.dumps(message)))
            )
        )


async def leader(nodes):
    """Wait until one of these nodes leads."""
    while not (leaders := [node for node in nodes if node._role.kind.name == "LEADER"]):
        await asyncio.sleep(0.01)
    return leaders[0]


async def applied_on(count, command, applied):
    """Wait until this many nodes have applied the command."""
    while sum(command in commands for commands in applied.values()) < count:
        await asyncio.sleep(0.01)


async def main():
    """Let two leaders each append a command while they are cut off."""
    logging.disable(logging.CRITICAL)
    applied, nodes = {}, {}
    for port in (1, 2, 3):
        url = URL(f"http://127.0.0.1:{port}")
        applied[url] = []
        nodes[url] = Node.from_url(
            url, heartbeat=0.5, processors={"put": applied[url].append}, sender=Network(url, nodes)
        )
    first, *others = nodes.values()
    await first.solo()
    await first.attach_nodes([node.url for node in others])
    while not all(node._cluster.stable for node in nodes.values()):
        await asyncio.sleep(0.01)

    CUT_OFF.add(first.url)
    await first.enqueue("put", "x")  # reaches no other node
    second = await leader(others)
    CUT_OFF.clear()
    CUT_OFF.add(second.url)
    await second.enqueue("put", "y")  # reaches no other node
    await applied_on(2, "x", applied)
    print("The first leader leads again, and commits x with the third node.")
    CUT_OFF.clear()
    CUT_OFF.add(first.url)
    await applied_on(1, "y", applied)
    print("It is cut off. The second leader leads again, and commits y in the place of x.")
    print("Applied by the first leader:", applied[first.url])
    print("Applied by the second:      ", applied[second.url])


if __name__ == "__main__":
    asyncio.run(main())
