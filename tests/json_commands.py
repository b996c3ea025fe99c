"""A quick command of each kind that writes JSON."""

import contextlib
import io
import json
import shlex
import tempfile
from pathlib import Path

from ionian.cli.main import run

STORED = Path(__file__).parent / "data" / "stored" / "c3b9b4f"
SMALL = "--acceptors 2 --ballots 2 --values 2"
BROKEN = f"paxos {SMALL} --without promises-from-a-quorum"
JSON_COMMANDS = (
    "check consensus --engine interpreter",
    "check consensus --workers 1",
    f"check {BROKEN} --engine interpreter",
    f"refine voting consensus {SMALL} --engine interpreter",
    f"refine paxos voting {SMALL} --without promises-from-a-quorum --engine interpreter",
    "simulate consensus --runs 2 --seed 1 --engine interpreter",
    "break paxos --rule promises-from-a-quorum --workers 1",
    "bmc consensus --max-depth 1",
    f"bmc {BROKEN} --max-depth 6",
    "induct consensus",
    f"induct paxos {SMALL}",
    "prove voting --workers 1",
    "refine impl paxos --seed 2 --nodes 3",
    "run raft --duration 1 --seed 1",
    "latency --topology local-cluster --nodes 3 --operations 1",
    "trace validate {stored}/trace.ndjson.gz",
    "trace validate {stored}/../../etcd/bad-commit-minority-line276.ndjson.gz",
    "linearize {stored}/history.ndjson --model register --format ionian",
)


def json_of(command):
    """What a command writes with `--json`."""
    words = [word.format(stored=STORED) for word in shlex.split(command)]
    with tempfile.TemporaryDirectory() as folder, contextlib.redirect_stdout(io.StringIO()):
        file = Path(folder, "result.json")
        run([*words, "--json", str(file)])
        return json.loads(file.read_text(encoding="utf-8"))
