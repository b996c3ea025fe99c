"""A small correct file of each format, and the forms in which such files reach Ionian."""

import gzip
import json
import re
from pathlib import Path

from ionian.model_check.histories import Register, read_history
from ionian.model_check.traces.validate import check_trace
from tests.model_check.histories.commands import check_from_empty
from tests.model_check.traces.etcd.falsified_traces import read_lines
from tests.model_check.traces.ionian.ionian_traces import HEADER, REPLICATION

ROOT = Path(__file__).parents[4]
WRITE = {
    "client": 1,
    "operation": "write",
    "arguments": [1],
    "invoked": 1,
    "returned": 2,
    "outcome": "ok",
}
READ = WRITE | {"operation": "read", "arguments": [], "invoked": 5, "returned": 6, "result": 2}
CAS = WRITE | {"operation": "cas", "arguments": [1, 2], "invoked": 3, "returned": 4, "result": True}
ETCD = [
    {"tag": "trace", "event": line["event"]}
    for line in read_lines(ROOT / "tests/data/etcd/crash-1.ndjson.gz")[:42]
]
OBJECTS = {"trace": [HEADER, *REPLICATION], "etcd": ETCD, "history": [WRITE, CAS, READ]}
EVENTS = [
    *(
        ("invoke", "write", "1"),
        ("ok", "write", "1"),
        ("invoke", "cas", "[1 2]"),
        ("ok", "cas", "[1 2]"),
    ),
    *(("invoke", "read", "nil"), ("ok", "read", "2")),
]
_IN_JSON = {"nil": "null", "[1 2]": "[1, 2]"}
LINES = {
    **{name: [*map(json.dumps, objects)] for name, objects in OBJECTS.items()},
    "edn": [f"{{:process 0, :type :{kind}, :f :{f}, :value {value}}}" for kind, f, value in EVENTS],
    "jepsen in JSON": [
        f'{{"process": 0, "type": "{kind}", "f": "{f}", "value": {_IN_JSON.get(value, value)}}}'
        for kind, f, value in EVENTS
    ],
    "log": [f"INFO  jepsen.util - 0\t:{kind}\t:{f}\t{value}" for kind, f, value in EVENTS],
}

STORED = {
    "gzip": lambda text: gzip.compress(text.encode()),
    "byte order mark": lambda text: text.encode("utf-8-sig"),
    "PowerShell": lambda text: text.replace("\n", "\r\n").encode("utf-16"),
    "UTF-16 without a mark": lambda text: text.encode("utf-16-be"),
    "UTF-16 in gzip": lambda text: gzip.compress(text.encode("utf-16")),
    "carriage returns": lambda text: text.replace("\n", "\r").encode(),
}
LOGGED = {
    "go test": (lambda text: f"    raft_test.go:41: {text}", []),
    "logback": (lambda text: f"09:30:00.120 [main] INFO  c.e.Raft {{id=1}} - {text}\x1b[0m", []),
    "zap": (lambda text: f'{{"level": "info", "ts": 1.5, {text[1:]}', ["level", "ts"]),
    "slog group": (lambda text: f'{{"time": "now", "raft": {text}}}', ["time"]),
    "slog text": (lambda text: f"level=INFO msg={json.dumps(text)} app=raft", []),
    "logstash": (lambda text: json.dumps({"@version": "1", "message": text}), ["@version"]),
    "go test -json": (
        lambda text: json.dumps({"Action": "output", "Output": f"x.go:4: {text}\n"}),
        ["Action"],
    ),
}
"""How a logger writes an object, and the fields that it adds."""


def joined(lines):
    return "".join(f"{line}\n" for line in lines)


def result_of(name, data, folder):
    """The JSON result on the contents of a file, without name and time."""
    path = folder / "input"
    path.write_bytes(data if isinstance(data, bytes) else data.encode(errors="surrogateescape"))
    if name in ("trace", "etcd"):
        found = check_trace(path).to_json()
    else:
        history = read_history(path, None, Register())
        found = check_from_empty(history, Register()).to_json()
    # The caveats must say the same as the keys `skipped` and `cut_off_line`, which tests compare.
    said = [caveat["what"] for caveat in found["caveats"]]
    of_reading = [
        what for what in said if re.match(r"\d+ other line|the field|line \d+ is cut off", what)
    ]
    assert len(of_reading) == ("skipped" in found) + bool(found.get("cut_off_line"))
    found["caveats"] = [what for what in said if what not in of_reading]
    return {key: value for key, value in found.items() if key not in ("file", "seconds")}
