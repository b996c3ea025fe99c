"""A counter on three processes that survives the loss of any one of them.

Start `python counter.py 1`, `... 2` and `... 3` in three terminals, and type into any of them.
"""

import argparse
import signal
import sys

from ionian import BlockingReplica, ReplicaError

COMMANDS = "type: add N | read | status | replace OLD NEW | quit"


class Counter:
    value = 0

    def apply(self, amount):
        self.value += amount
        return self.value

    def snapshot(self):
        return self.value

    def restore(self, value):
        self.value = value

    comparable_state = snapshot


def answer(replica, words, addresses):
    match words:
        case ["add", amount]:
            return replica.submit(int(amount))
        case ["read"]:
            return replica.read(lambda counter: counter.value)
        case ["status"]:
            status = replica.status()
            return f"{status.role}; leader {status.leader}; voters {status.voters}"
        case ["replace", old, new] if int(new) in addresses:
            replica.replace_member(int(old), int(new), addresses[int(new)])
            return f"voters {replica.status().voters}"
    return COMMANDS


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("id", type=int, help="1, 2 or 3; a higher id joins the running cluster")
    parser.add_argument(
        "--ports", type=int, nargs="+", default=range(7001, 7010), help="of node 1, 2, ..."
    )
    asked = parser.parse_args()
    addresses = {n: f"127.0.0.1:{port}" for n, port in enumerate(asked.ports, 1)}
    members = {n: address for n, address in addresses.items() if n <= max(3, asked.id)}

    signal.signal(signal.SIGTERM, lambda *_: sys.exit())  # so that `with` closes the replica
    folder = f"data/{asked.id}"
    with BlockingReplica(
        Counter(), id=asked.id, members=members, folder=folder, join=asked.id > 3
    ) as replica:
        print(f"node {asked.id} runs; {COMMANDS}", flush=True)
        for line in sys.stdin:
            if line.strip() == "quit":
                return
            try:
                print(answer(replica, line.split(), addresses), flush=True)
            except (ReplicaError, ValueError) as error:
                print(f"{type(error).__name__}: {error}", flush=True)
        replica.wait_stopped()  # without a terminal, it still serves the other nodes


if __name__ == "__main__":
    try:
        main()
    except (ReplicaError, ValueError) as error:
        sys.exit(f"{type(error).__name__}: {error}")
    except KeyboardInterrupt:
        pass
