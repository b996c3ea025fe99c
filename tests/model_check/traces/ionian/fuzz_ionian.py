"""Fuzz target for traces in Ionian's own format.

`python -m tests.model_check.traces.ionian.fuzz_ionian
FOLDER [libFuzzer options]`, with atheris installed.

Whatever a file holds, there is a verdict, or an error that names the line. FOLDER collects inputs
and begins with a few traces.
"""

import json
import sys
import tempfile
from pathlib import Path

import atheris

with atheris.instrument_imports(include=["ionian.model_check.traces"]):
    from ionian.model_check.shared.inputs.input_lines import InputError
    from ionian.model_check.traces.validate import check_trace

from tests.model_check.traces.ionian.ionian_traces import ELECTION, HEADER, LOGGED, REPLICATION


def one_input(data: bytes) -> None:
    """TraceChecker it."""
    FILE.write_bytes(data)
    try:
        result = check_trace(FILE)
    except InputError:
        return
    if result.verdict not in ("valid", "invalid", "undecided"):
        raise AssertionError(result)


if __name__ == "__main__":
    corpus = Path(sys.argv[1])
    corpus.mkdir(exist_ok=True)
    for number, trace in enumerate(([HEADER, *REPLICATION], [LOGGED, *ELECTION])):
        (corpus / f"trace-{number}").write_text("".join(f"{json.dumps(line)}\n" for line in trace))
    with tempfile.TemporaryDirectory() as folder:
        FILE = Path(folder) / "input.ndjson"
        atheris.Setup(sys.argv, one_input)
        atheris.Fuzz()
