"""Run three Consul servers, kill or pause the leader, and record what clients see.

It needs `consul` on the PATH. The servers have no access control, so it runs only in a network
namespace that has nothing but loopback. On Linux, `unshare` makes one:

    unshare -rn --pid --kill-child sh -c 'ip link set lo up &&
        python examples/consul_history.py consistent history.ndjson --rounds 1'
    ionian linearize history.ndjson --model register

With Consul 1.7.3, the verdict is LINEARIZABLE. With `stale` instead of `consistent`, it is NOT
LINEARIZABLE, as that mode allows. Consul's compare-and-set compares indexes, so the clients never
write a value twice.
"""

import argparse
import base64
import http.client
import itertools
import json
import random
import shutil
import signal
import socket
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path

HOST, SERVERS, KEYS = "127.0.0.1", (1, 2, 3), ("a", "b", "c")
THINK = 0.03
"""The mean time between two requests of a client, in seconds."""
START = time.monotonic()


def now():
    return round(time.monotonic() - START, 6)


class Refused(Exception):
    """There was no connection, so the request was not sent."""


class Unanswered(Exception):
    """The request was sent, and may still take effect."""


def ask(server, method, path, body=None, timeout=1.0):
    """The JSON of the answer, or None for a key that does not exist."""
    connection = http.client.HTTPConnection(HOST, 8500 + server, timeout=timeout)
    try:
        connection.connect()
    except OSError as error:
        raise Refused(repr(error)) from None
    try:
        connection.request(method, f"/v1/{path}", body)
        answer = connection.getresponse()
        text = answer.read()
    except (OSError, http.client.HTTPException) as error:
        raise Unanswered(repr(error)) from None
    finally:
        connection.close()
    if answer.status not in (200, 404):
        raise Unanswered(text.decode())
    return json.loads(text) if answer.status == 200 else None


class Cluster:
    def __init__(self, folder, multiplier):
        self.folder, self.multiplier, self.processes = folder, multiplier, {}

    def start(self, n):
        config = {
            "server": True,
            "bootstrap_expect": len(SERVERS),
            "node_name": f"s{n}",
            "data_dir": str(self.folder / f"s{n}"),
            "bind_addr": HOST,
            "client_addr": HOST,
            "retry_join": [f"{HOST}:{8310 + other}" for other in SERVERS if other != n],
            "retry_interval": "1s",
            "ports": {"http": 8500 + n, "server": 8300 + n, "serf_lan": 8310 + n},
            "disable_update_check": True,
            "disable_anonymous_signature": True,
            "telemetry": {"prometheus_retention_time": "0s"},  # and no sink
            "autopilot": {"cleanup_dead_servers": False},  # the members stay the same
            "performance": {"raft_multiplier": self.multiplier},
        }
        config["ports"] |= dict.fromkeys(("dns", "https", "grpc", "serf_wan"), -1)
        path = self.folder / f"s{n}.json"
        path.write_text(json.dumps(config))
        with (self.folder / f"s{n}.log").open("a") as log:
            command = ["consul", "agent", f"-config-file={path}"]
            self.processes[n] = subprocess.Popen(command, stdout=log, stderr=log)

    def kill(self, n):
        self.processes[n].kill()
        self.processes[n].wait()

    def leader(self):
        """Wait until all servers name one leader."""
        for _ in range(600):
            try:
                named = {ask(n, "GET", "status/leader") for n in SERVERS}
                if len(named) == 1 and "" not in named:
                    return int(named.pop().rpartition(":")[2]) - 8300
            except Refused, Unanswered:
                pass
            time.sleep(0.1)
        sys.exit(
            f"The servers disagree on the leader:\n{(self.folder / 's1.log').read_text()[-999:]}"
        )


def client(number, mode, history, stop):
    """Each client stays with one server. No value is written twice.

    Consul's compare-and-set compares ModifyIndex. With unique values, an index identifies a value.
    """
    server, chance = SERVERS[number % len(SERVERS)], random.Random(number)
    seen = dict.fromkeys(KEYS, (None, 0))
    for count in itertools.count():
        if stop.wait(chance.uniform(0, 2 * THINK)):
            return
        key, value = chance.choice(KEYS), f"{number}-{count}"
        operation = chance.choice(("read", "read", "write", "cas"))
        given = {"read": [], "write": [value], "cas": [seen[key][0], value]}[operation]
        line = {"client": number, "key": key, "operation": operation, "arguments": given}
        line |= {"note": f"s{server}", "invoked": now()}
        try:
            if operation == "read":
                found = ask(server, "GET", f"kv/{key}?{mode}")
                seen[key] = (None, 0)
                if found:
                    text = base64.b64decode(found[0]["Value"]).decode()
                    seen[key] = (text, found[0]["ModifyIndex"])
                line["result"] = seen[key][0]
            elif operation == "write":
                ask(server, "PUT", f"kv/{key}", value)
            else:
                line["result"] = ask(server, "PUT", f"kv/{key}?cas={seen[key][1]}", value)
            line |= {"returned": now(), "outcome": "ok"}
        except Refused:
            line["outcome"] = "fail"
        except Unanswered as error:
            line |= {"outcome": "unknown", "note": f"s{server}: {error}"}
        history.append(line)


def served_since(history, moment):
    """Wait for a write that began after a moment and succeeded. Returns when it ended."""
    for _ in range(600):
        ends = [
            line["returned"]
            for line in history[-500:]
            if line.get("operation") == "write"
            and line["outcome"] == "ok"
            and line["invoked"] > moment
        ]
        if ends:
            return min(ends)
        time.sleep(0.1)
    sys.exit("No write succeeded for a minute.")


def disturb(cluster, fault, history):
    """Kill or pause the leader until the others serve a write. Returns the outage."""
    leader = cluster.leader()
    time.sleep(1 + random.random())
    if fault == "kill":
        cluster.kill(leader)
    else:
        cluster.processes[leader].send_signal(signal.SIGSTOP)
    at = now()
    outage = served_since(history, at) - at
    time.sleep(0.5)
    if fault == "kill":
        cluster.start(leader)
    else:
        cluster.processes[leader].send_signal(signal.SIGCONT)
    history.append({"fault": f"{fault} s{leader}", "at": at, "until": now()})
    print(f"{fault} s{leader}: no write for {outage:.2f} s", flush=True)
    return outage


def main():
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("mode", choices=("consistent", "stale"), help="of reads")
    parser.add_argument("history", type=Path)
    parser.add_argument("--faults", nargs="*", choices=("kill", "pause"), default=["kill", "pause"])
    parser.add_argument("--rounds", type=int, default=3, help="repetitions of the faults")
    parser.add_argument("--multiplier", type=int, default=1, help="Consul's own default is 5")
    arguments = parser.parse_args()
    if [name for _, name in socket.if_nameindex()] != ["lo"]:
        parser.error("run this in a network namespace that has only loopback; --help shows how")
    if shutil.which("consul") is None:
        parser.error("`consul` is not on the PATH; install it, for example from conda-forge")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("Stopped."))

    history, outages, stop = [], {}, threading.Event()
    clients = [
        threading.Thread(target=client, args=(n, arguments.mode, history, stop)) for n in range(6)
    ]
    with tempfile.TemporaryDirectory() as folder:
        cluster = Cluster(Path(folder), arguments.multiplier)
        try:
            for n in SERVERS:
                cluster.start(n)
            cluster.leader()
            for thread in clients:
                thread.start()
            for fault in arguments.faults * arguments.rounds:
                outages.setdefault(fault, []).append(disturb(cluster, fault, history))
            cluster.leader()
            time.sleep(2)
        finally:
            stop.set()
            for thread in filter(threading.Thread.is_alive, clients):
                thread.join()
            for n in cluster.processes:
                cluster.kill(n)
            arguments.history.write_text("".join(json.dumps(line) + "\n" for line in history))
    for fault, times in outages.items():
        median, worst = statistics.median(times), max(times)
        print(f"{len(times)} x {fault}: median outage {median:.2f} s, worst {worst:.2f} s")


if __name__ == "__main__":
    main()
