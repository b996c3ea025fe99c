"""No digit of a time is lost, and a history without a response gets no passing verdict."""

import json

import pytest

from ionian.cli.main import run
from ionian.model_check.histories import Register, read_history
from ionian.model_check.histories.times import read_time
from ionian.model_check.shared.inputs.input_lines import BadLine
from tests.model_check.histories.commands import check_from_empty

CLOCKS = [
    '"2026-12-01T09:30:00.00000000#Z"',
    '"2026-12-01 09:30:00,000000000000000000000#+05:30"',
    '"2026-12-01 09:30:00.00000000# +0000 UTC"',
    '"2026-12-01 09:30:00.00000000# -0300 -03 m=+0.00000000#"',
    '"2026/12/01 09:30:00.00000#"',
    '"2026-12-01T09:30:00.00000000#+01:00[Europe/Berlin]"',
    '"20261201T093000.00000000#"',
    '"1969-12-31T23:59:59.99999999#Z"',
    '"9999-12-01T09:30:00.00000#Z"',
    "1796117400.00000000#",
    "179611740000000000#.0",
    "1.79611740000000000#e18",
    '"179610120123#"',
    '"1796117400.00000000#"',
    "#e-400",
]


@pytest.mark.parametrize("clock", CLOCKS)
@pytest.mark.parametrize(("read_at", "verdict"), [(4, "not_linearizable"), (3, "linearizable")])
def test_the_last_digit_decides(clock, read_at, verdict, tmp_path):
    lines = []
    for name, arguments, at in (("write", [1], 0), ("write", [2], 2), ("read", [], read_at)):
        invoked, returned = (clock.replace("#", str(time)) for time in (at, at + 1))
        line = {
            "client": at,
            "operation": name,
            "arguments": arguments,
            "outcome": "ok",
            "result": 1,
        }
        lines.append(f'{json.dumps(line)[:-1]}, "invoked": {invoked}, "returned": {returned}}}\n')
    (path := tmp_path / "history").write_text("".join(lines))
    assert check_from_empty(read_history(path, "ionian", Register()), Register()).verdict == verdict


def test_short_and_long_times_keep_their_order_and_are_floats():
    times = [
        read_time(1, "at", f"2026-12-01T09:30:00.{digits}Z")
        for digits in ("099999999", "1", "100000001")
    ]
    assert times[0] < times[1] < times[2]
    assert json.dumps(times[2]) == "1796117400.1"


def test_gos_text_for_a_time_counts_its_zone():
    assert read_time(1, "at", "2026-12-01 10:30:00.5 +0100 CET m=+12.000000001") == 1796117400.5


@pytest.mark.parametrize(
    "value", [10**400, "1e999", "1e-" + "9" * 30, "9" * 5000, True, "soon"], ids=range(6)
)
def test_what_is_no_time(value):
    with pytest.raises(BadLine, match="at must be a time"):
        read_time(1, "at", value)


@pytest.mark.parametrize("outcome", ["fail", "unknown"])
def test_a_history_without_a_response_is_undecided(outcome, tmp_path, capsys):
    line = {"client": 1, "operation": "write", "arguments": [1], "invoked": 0, "outcome": outcome}
    (path := tmp_path / "history").write_text(json.dumps(line))
    assert (
        run(["linearize", str(path), "--model", "register", "--json", str(tmp_path / "json")]) == 3
    )
    assert "no response was checked\neach operation failed" in capsys.readouterr().out
    assert json.loads((tmp_path / "json").read_text())[0]["objection"] == "no response was checked"
