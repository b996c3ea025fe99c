"""`ionian latency`: its tables, JSON and pictures, the same for the same seed; and what it refuses,
in one message.
"""

import json
import re
from pathlib import Path
from typing import Any

import pytest

from ionian.cli.main import run

QUICK = ("--operations", "5", "--crashes", "1")


def latency(*arguments: str) -> int:
    return run(["latency", *arguments])


def figures(file: Path, *arguments: str) -> dict[str, Any]:
    assert latency(*arguments, "--json", str(file)) == 0
    return json.loads(file.read_text(encoding="utf-8"))


@pytest.mark.slow
def test_the_answer_fits_a_terminal_and_begins_with_the_cost_of_a_write(
    capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("COLUMNS", "80")
    assert latency("--no-jitter", "--crashes", "3") == 0
    lines = [line.rstrip() for line in capsys.readouterr().out.splitlines()]
    assert (
        lines[0] == "A write takes 1.8 to 2.0 ms beside the leader, depending on which node leads."
    )
    assert lines[1] == "From another zone, it takes 2.6 to 3.2 ms. This includes 1 ms for fsync."
    assert re.fullmatch(
        r"After a leader crash, writes fail for \d\.\d s \(worst of 3 crashes: \d\.\d s\)\.",
        lines[2],
    )
    assert lines[4:13] == [
        "3 nodes, medians                   beside the leader   from another zone",
        "write, best place: zone-b                     1.8 ms       2.6 to 2.8 ms",
        "write, worst place: zone-c                    2.0 ms       3.0 to 3.2 ms",
        "read (ReadIndex)                       0.8 to 1.0 ms       1.6 to 2.2 ms",
        "read with a leader lease                        0 ms       0.8 to 1.2 ms",
        "Multi-Paxos read                       0.8 to 1.0 ms       0.8 to 1.0 ms",
        "Multi-Paxos read with a lease                   0 ms       0.8 to 1.0 ms",
        "read at any node, may be stale *                0 ms                0 ms",
        "* Calculated, not simulated. Clock drift can make lease reads stale.",
    ]
    assert lines[13] == "Simulated: Ionian's code, with assumed round trips and no processing time."
    assert (
        lines[14]
        == "The outage grows with --election-timeout (here 1000 ms). Your disk: --fsync MS."
    )
    assert len(lines) == 16


def test_a_region_that_all_writes_need_is_named(
    tmp_path: Path, capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("COLUMNS", "80")
    file = tmp_path / "t.toml"
    file.write_text(
        "regions = ['frankfurt', 'paris']\nround_trip_ms = [[0.5, 9.5], [9.5, 0.5]]\n",
        encoding="utf-8",
    )

    def answer(nodes: int) -> list[str]:
        assert latency("--topology", str(file), "--nodes", str(nodes), *QUICK) == 0
        return capsys.readouterr().out.splitlines()

    assert answer(3)[3] == "Writes stop if frankfurt is lost.", "two of three nodes are there"
    assert answer(4)[3] == "Writes stop if frankfurt or paris is lost.", (
        "two of four are no majority"
    )
    assert len(answer(3)) == 17


@pytest.mark.parametrize(
    ("arguments", "sentences"),
    [
        (
            ["--topology", "local-cluster"],
            ["A write takes 1.1 ms beside the leader.\nThis includes 1 ms for fsync.", "\nwrite  "],
        ),
        (
            ["--fsync", "0"],
            [
                "A write takes 0.8 to 1.0 ms beside the leader",
                "From another zone, it takes 1.6 to 2.2 ms. This includes no fsync.",
            ],
        ),
        (
            ["--topology", "three-continents"],
            [
                "From another region, it",
                "--election-timeout (here 2000 ms)",
                "best place: virginia",
                "worst place: tokyo",
            ],
        ),
        (["--election-timeout", "300"], ["--election-timeout (here 300 ms)"]),
        (
            ["--election-timeout", "11"],
            ["etcd recommends an --election-timeout of 10 round trips (12 ms) or more."],
        ),
        (["--nodes", "3", "--nodes", "5"], ["3 nodes, medians", "5 nodes, medians"]),
    ],
)
def test_the_answer_follows_the_options(
    arguments: list[str], sentences: list[str], capsys: pytest.CaptureFixture[str]
) -> None:
    assert latency("--no-jitter", *QUICK, *arguments) == 0
    shown = capsys.readouterr().out
    assert [sentence for sentence in sentences if sentence not in shown] == []


def test_the_tables_have_every_place_of_leader_and_client(
    capsys: pytest.CaptureFixture[str],
) -> None:
    assert (
        latency(
            "--topology",
            "three-continents",
            "--nodes",
            "5",
            "--no-jitter",
            "--fsync",
            "0",
            "--stats",
            "--operations",
            "1",
            "--crashes",
            "1",
        )
        == 0
    )
    lines = capsys.readouterr().out.splitlines()
    assert (
        "three-continents  milliseconds; no jitter, 1 operation, seed 1, an fsync takes 0 ms"
        in lines
    )
    assert "5 nodes  virginia 2, ireland 2, tokyo 1" in lines
    rows = [line.split() for line in lines]
    assert ["virginia", "virginia", *["70.0"] * 8] in rows
    assert ["tokyo", *["220.0"] * 8] in rows, "a client in tokyo of a leader in virginia"
    assert ["tokyo", "tokyo", *["150.0"] * 8] in rows
    assert ["tokyo", *["300.0"] * 3, *["150.0"] * 3] in rows, (
        "single-decree, and a read by a quorum"
    )


def test_json_has_all_figures(tmp_path: Path) -> None:
    found = figures(
        tmp_path / "f.json",
        "--topology",
        "three-zones",
        "--nodes",
        "3",
        "--nodes",
        "5",
        "--fsync",
        "0.5",
        *QUICK,
    )
    settings = {
        "topology": "three-zones",
        "jitter": True,
        "fsync_ms": 0.5,
        "operations": 5,
        "seed": 1,
    }
    assert {key: found[key] for key in settings} == settings
    assert len(found["figures"]) == 2 * 51
    first = found["figures"][0]
    assert first | {"p50_ms": 0, "p99_ms": 0} == {
        "nodes": 3,
        "placement": {"zone-a": 1, "zone-b": 1, "zone-c": 1},
        "operation": "write",
        "method": "raft",
        "leader": "zone-a",
        "client": "zone-a",
        "minimum_ms": 1.3,
        "bound_ms": 1.3,
        "p50_ms": 0,
        "p99_ms": 0,
    }
    assert 1.3 <= first["p50_ms"] <= first["p99_ms"]
    three, five = found["clusters"]
    assert (
        three["nodes"],
        five["nodes"],
        three["leader"],
        three["fsyncs_per_write"],
        three["election_timeout_ms"],
    ) == (3, 5, "zone-b", 1, 1000)
    assert three["writes_stop_without"] == []
    assert three["lease_read_computed_ms"] == {"beside_leader": 0, "elsewhere": [0.8, 1]}
    assert three["lease_read_ms"]["beside_leader"] == 0
    assert 0.8 < min(three["lease_read_ms"]["elsewhere"]) < min(three["read_index_ms"]["elsewhere"])
    assert 1.3 <= three["write_ms"]["beside_leader"] <= min(three["write_ms"]["elsewhere"])
    assert (
        0.8 <= three["read_index_ms"]["beside_leader"] <= min(three["read_index_ms"]["elsewhere"])
    )
    assert 900 <= three["outage_ms"]["p50"] <= three["outage_ms"]["worst"]
    methods = {(f["operation"], f["method"], f["leader"] is None) for f in found["figures"]}
    assert methods == {
        ("write", "raft", False),
        ("write", "multi-paxos", False),
        ("write", "paxos", True),
        ("read", "read-index", False),
        ("read", "quorum-read", True),
        ("read", "lease-read", False),
        ("read", "multi-paxos-lease-read", False),
    }


def test_the_same_seed_gives_the_same_bytes(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    files, printed = [], []
    for name, seed in (("a", "1"), ("b", "1"), ("c", "2")):
        assert (
            latency(
                "--topology",
                "three-zones",
                "--nodes",
                "3",
                "--seed",
                seed,
                *QUICK,
                "--json",
                str(tmp_path / name),
            )
            == 0
        )
        files.append((tmp_path / name).read_bytes())
        printed.append(capsys.readouterr().out)
    assert files[0] == files[1]
    assert printed[0] == printed[1]
    assert files[0] != files[2]


@pytest.mark.slow
@pytest.mark.parametrize(("name", "magic"), [("p.svg", b"<?xml"), ("p.png", b"\x89PNG")])
def test_a_picture_is_drawn_and_is_the_same_for_the_same_seed(
    name: str, magic: bytes, tmp_path: Path
) -> None:
    pytest.importorskip("matplotlib", reason="needs pip install -e '.[graph]'")
    drawn = []
    for folder in ("one", "two"):
        (tmp_path / folder).mkdir()
        file = tmp_path / folder / name
        assert (
            latency("--topology", "three-zones", "--nodes", "3", *QUICK, "--plot", str(file)) == 0
        )
        drawn.append(file.read_bytes())
    assert drawn[0].startswith(magic)
    assert drawn[0] == drawn[1]


def test_any_name_of_a_region_can_be_shown(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    name, file = "[bold]a region whose name is long and odd: $x_{$", tmp_path / "t.toml"
    file.write_text(
        f"regions = ['{name}', 'b']\nround_trip_ms = [[1, 2], [2, 1]]\n", encoding="utf-8"
    )
    arguments = ["--topology", str(file), "--nodes", "3", "--stats", *QUICK]
    if _has_matplotlib():
        arguments += ["--plot", str(tmp_path / "p.svg")]
    assert latency(*arguments) == 0
    assert capsys.readouterr().out.count(name) >= 6


def _has_matplotlib() -> bool:
    try:
        import matplotlib  # noqa: F401  # whether it is there
    except ImportError:
        return False
    return True


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (
            ["--topology", "nowhere"],
            "nowhere: no such file; give one, or local-cluster, three-continents, three-zones",
        ),
        (
            ["--topology", "three-zones", "--nodes", "2"],
            "three-zones: --nodes 2: choose 3 to 99; a smaller cluster survives no crash",
        ),
        (
            ["--topology", "three-zones", "--nodes", "3", "--nodes", "1"],
            "three-zones: --nodes 1: choose 3 to 99",
        ),
        (["--topology", "three-zones", "--fsync", "-1"], "--fsync"),
        (["--topology", "three-zones", "--fsync", "nan"], "--fsync"),
        (["--topology", "three-zones", "--operations", "0"], "--operations"),
        (
            ["--topology", "three-zones", "--plot", "picture.jpg"],
            "picture.jpg: the name of a plot file must end in .svg or .png",
        ),
        (
            ["--election-timeout", "4"],
            "--election-timeout: 4 ms is too short for three-zones; choose at least 4.4 ms",
        ),
        (["--election-timeout", "soon"], "--election-timeout"),
        (["--crashes", "0"], "--crashes"),
    ],
)
def test_a_bad_command_line_is_refused(
    arguments: list[str],
    message: str,
    tmp_path: Path,
    monkeypatch: Any,
    capsys: pytest.CaptureFixture[str],
) -> None:
    monkeypatch.chdir(tmp_path)
    assert latency(*QUICK, *arguments) == 2
    shown = capsys.readouterr()
    assert message in shown.err
    assert shown.err.count("\n") == 1
    assert not shown.out


def test_a_bad_file_is_refused_with_its_key(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    file = tmp_path / "t.toml"
    file.write_text('regions = ["a", "b"]\nround_trip_ms = [[1, 2], [2]]\n', encoding="utf-8")
    assert latency("--topology", str(file)) == 2
    assert capsys.readouterr().err == (
        f"error: {file}: round_trip_ms: not square: the row of b has 1 numbers; "
        "it must have 2, one for each region\n"
    )


def test_a_picture_without_matplotlib_is_refused_before_anything_is_measured(
    monkeypatch: Any, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setitem(__import__("sys").modules, "matplotlib", None)
    assert latency("--topology", "three-zones", "--plot", str(tmp_path / "p.svg")) == 2
    shown = capsys.readouterr()
    assert "drawing needs matplotlib: pip install matplotlib" in shown.err
    assert not shown.out
