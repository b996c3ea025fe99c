"""Files that no output may replace, and commands that write outputs."""

import gzip
import json
import lzma
from pathlib import Path

DATA = Path(__file__).parents[3] / "data"
WRITE = {"client": 1, "operation": "write", "arguments": [1], "invoked": 0, "returned": 1}
WRITE |= {"outcome": "ok"}
HISTORY = json.dumps(WRITE) + "\n"
INPUTS = {
    "one-operation.json": HISTORY.encode(),
    "array.json": json.dumps([WRITE | {"verdict": "valid", "version": 2}], indent=1).encode(),
    "from-powershell.txt": HISTORY.encode("utf-16"),
    "server.log": f"starting\nINFO {HISTORY}".encode(),
    "history.gz": gzip.compress(HISTORY.encode(), mtime=0),
    "history.xz": lzma.compress(HISTORY.encode()),
    "jepsen": b"{:process 0, :type :invoke, :f :read, :value nil}\n",
    "trace": b'{"format": "ionian", "version": 1, "nodes": [1]}\n',
    "etcd": (DATA / "etcd" / "plain-2.ndjson.gz").read_bytes(),
    "unknown-fields.jsonl": b'{"who": 1}\n',
    "quint.itf.json": b'{"#meta": {"format": "ITF"}, "vars": [], "states": []}',
    "MINE.PY": b"from ionian import Protocol\n",
    "Mine.tla": b"---- MODULE Mine ----\n====\n",
}
BROKEN = "paxos --acceptors 1 --ballots 1 --without one-value-per-ballot --engine interpreter"
SIMULATED = "run raft --seed 1 --duration 1 --clients 1"
