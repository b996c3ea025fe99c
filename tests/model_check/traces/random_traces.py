"""Changes valid traces at random. What a validator alone accepts must leave the monitor quiet.

    python -m tests.model_check.traces.random_traces 10000

Each seed gives one trace, of the kinds in KINDS by turns. A second number is the first seed.
"""

import json
import random
import sys
from collections import Counter
from functools import cache
from pathlib import Path

from ionian.model_check.shared.inputs.input_lines import BadLine
from ionian.model_check.traces.etcd import checker as etcd
from ionian.model_check.traces.etcd.lines import read_etcd_events
from ionian.model_check.traces.ionian.checker import TraceChecker
from ionian.model_check.traces.ionian.initial_disks import given_disks
from ionian.model_check.traces.ionian.lines import ROLES, read_header, read_lines
from ionian.model_check.traces.monitor.etcd_lines import monitor_events
from ionian.model_check.traces.monitor.ionian_lines import LineMonitor
from tests.model_check.traces.etcd import falsified_traces
from tests.model_check.traces.ionian.careless_raft import BUGS, careless_trace

ETCD = Path(__file__).parents[2] / "data" / "etcd"
KINDS = ("correct", *["bug"] * 5, *["changed"] * 3, "etcd")


def _decoded(lines):
    texts = list(enumerate(map(json.dumps, lines), 1))
    if "format" not in lines[0]:
        return None, read_etcd_events(texts)
    header = read_header(*texts[0])
    return header, list(read_lines(header, texts[1:]))


def monitor_alone(lines):
    """The monitor's report on JSON objects of either format."""
    header, events = _decoded(lines)
    if header is None:
        return monitor_events(events)
    monitor = LineMonitor(header)
    list(monitor.watching(events))
    return monitor.report()


def validator_alone(lines):
    """The first invalid line; None if there is none."""
    header, events = _decoded(lines)
    if header is None:
        return etcd.check(events)[2]
    return TraceChecker(header, given_disks(header, events)).check(events)[1][2]


def _other(value, draw):
    if isinstance(value, bool):
        return not value
    if isinstance(value, int):
        return abs(value + draw.choice((-2, -1, 1, 2)))
    if isinstance(value, list):
        return draw.choice((value[1:], [[term, "other"] for term, _ in value]))
    return draw.choice(ROLES if value in ROLES else "abc")


def changed(lines, draw):
    """Lines with one changed, dropped or repeated. A message changes in all its lines."""
    at = draw.randrange(1, draw.choice((4, min(12, len(lines)), len(lines))))
    part = draw.choice((lines[at], lines[at].get("message", lines[at])))
    name = draw.choice(sorted(part.keys() - {"message", "kind", "from", "to"}))
    if name == "event":
        del lines[at]
    elif name == "node":
        lines.insert(draw.randint(at, len(lines)), lines[at])
    else:
        part[name] = _other(part[name], draw)
    return lines


@cache
def _etcd_traces():
    paths = sorted(path for path in ETCD.glob("*.gz") if not path.name.startswith("bad-"))
    return [falsified_traces.read_lines(path)[:250] for path in paths]


def trace_of(seed):
    draw, kind = random.Random(seed), KINDS[seed % len(KINDS)]
    if kind == "etcd":
        return next(falsified_traces.falsifications(draw.choice(_etcd_traces()), draw, 99)).lines
    lines = careless_trace(draw, draw.choice(BUGS) if kind == "bug" else None)
    return changed(lines, draw) if kind == "changed" else lines


def outcome_of(seed):
    """The validator is asked only if its answer matters."""
    lines = trace_of(seed)
    try:
        is_unsafe = bool(monitor_alone(lines).findings)
    except BadLine:
        return "malformed"
    if KINDS[seed % len(KINDS)] == "correct":
        return "FALSE ALARM" if is_unsafe else "REFUSED" if validator_alone(lines) else "valid"
    if not is_unsafe:
        return "monitor quiet"
    return "both object" if validator_alone(lines) else "MISSED"


def main(count, first=0):
    totals = Counter()
    for seed in range(first, first + count):
        outcome = outcome_of(seed)
        totals[KINDS[seed % len(KINDS)], outcome] += 1
        if outcome.isupper():
            lines = trace_of(seed)
            found = monitor_alone(lines).findings or [validator_alone(lines).reason]
            sys.stdout.write(f"seed {seed}: {outcome}: {found[0].why}\n")
    for (kind, outcome), times in sorted(totals.items()):
        sys.stdout.write(f"{times:6} {kind}: {outcome}\n")
    return any(outcome.isupper() for _, outcome in totals)


if __name__ == "__main__":
    sys.exit(main(*map(int, sys.argv[1:])))
