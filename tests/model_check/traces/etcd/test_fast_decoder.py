"""The quick reader of etcd's lines never differs from the general one."""

import gzip
import json
import random
import re
from pathlib import Path

import pytest

from ionian.model_check.shared.inputs.file import as_file
from ionian.model_check.shared.inputs.input_lines import BadLine
from ionian.model_check.traces.etcd.fast_decoder import FastDecoder
from ionian.model_check.traces.etcd.lines import named_nodes, read_etcd_events

TRACE = Path(__file__).parents[3] / "data/etcd/rejectconf+learner-9100273.ndjson.gz"
LINES = gzip.decompress(TRACE.read_bytes()).decode().splitlines()
PIECES = [
    "",
    "0",
    "00",
    "9" * 19,
    "-1",
    "1.0",
    "null",
    '"',
    ",",
    "}",
    "]",
    "tag",
    "Ready",
    "MsgApp",
]


def read(lines, quickly=None):
    file = as_file(enumerate(lines, 1))
    try:
        return read_etcd_events(file, quickly), file.skipped
    except BadLine as bad:
        return bad.line, str(bad)


def test_nearly_all_lines_are_usual():
    usual = FastDecoder()
    assert sum(usual.event(1, line) is None for line in LINES) < len(LINES) / 50
    events, skipped = read(LINES, FastDecoder().event)
    assert (events, skipped) == read(LINES)
    assert named_nodes(events) == set().union(*(event.nodes for event in events))


@pytest.mark.parametrize("seed", range(3))
def test_a_changed_line_gets_the_same_event_or_error(seed):
    dice = random.Random(seed)
    by_name = {json.loads(line)["event"]["name"]: line for line in LINES[seed::3]}
    for _ in range(500):
        parts = re.findall(r"\w+|\W", dice.choice([*by_name.values()]))
        parts[dice.randrange(len(parts))] = dice.choice(
            [*PIECES, *by_name, *dice.sample(parts, 20)]
        )
        lines = [LINES[0], "".join(parts), LINES[1]]
        assert read(lines, FastDecoder().event) == read(lines), lines[1]
