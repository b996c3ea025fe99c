"""The default number of workers follows the affinity mask, the quota and the memory limit."""

import os
import re
import sys
from pathlib import Path

import click
import pytest

from ionian.cli.main import run
from ionian.cli.shared.search_options import search_options
from ionian.platforms import resources, workers
from ionian.platforms.resources import default_workers

MB = 1_000_000


@pytest.fixture
def machine(tmp_path, monkeypatch):
    """Sixteen cores of a host with 64, within the given control groups."""
    monkeypatch.setattr(os, "cpu_count", lambda: 64)
    monkeypatch.setattr(os, "sched_getaffinity", lambda _: set(range(16)), raising=False)
    monkeypatch.setattr(resources, "_MEMBERSHIPS", tmp_path / "cgroup")
    monkeypatch.setattr(resources, "_MOUNTS", tmp_path / "fs")

    def within(groups, files):
        (tmp_path / "cgroup").write_text(groups)
        for name, text in files.items():
            (tmp_path / "fs" / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / "fs" / name).write_text(text)

    return within


@pytest.mark.parametrize(
    ("groups", "files", "limits"),
    [
        ("0::/\n", {"memory.max": "2000000000\n"}, [2_000 * MB]),
        ("0::/\n", {"memory.max": "max\n"}, []),
        ("0::/\n", {"memory.max": "max\n", "memory.high": "800\n"}, [800]),
        ("0::/job\n", {"job/memory.max": "700", "memory.high": "600"}, [700, 600]),
        (
            "0::/batch/job\n",
            {"batch/job/memory.max": "max", "batch/memory.max": "700", "memory.max": "900"},
            [700, 900],
        ),
        ("5:cpu:/a\n4:memory:/docker/4f\n0::/\n", {"memory/memory.limit_in_bytes": "800"}, [800]),
    ],
    ids=[
        "container",
        "no limit",
        "throttled",
        "throttled above",
        "batch system",
        "version 1, path of the host",
    ],
)
def test_the_memory_limit_of_a_container_counts(groups, files, limits, machine):
    machine(groups, files)
    assert list(resources._memory_limits()) == limits


def version_1(quota):
    return {"cpu/cpu.cfs_quota_us": f"{quota}\n", "cpu/cpu.cfs_period_us": "100000\n"}


@pytest.mark.parametrize(
    ("groups", "files", "workers"),
    [
        ("", {}, 16),
        ("0::/\n", {"cpu.max": "max 100000\n"}, 16),
        ("0::/\n", {"cpu.max": "250000 100000\n"}, 3),
        ("0::/\n", {"cpu.max": "10000 100000\n"}, 1),
        ("0::/\n", {"cpu.max": "3200000 100000\n"}, 16),
        ("0::/pod/one\n", {"pod/one/cpu.max": "max 100000", "pod/cpu.max": "200000 100000"}, 2),
        ("3:cpu,cpuacct:/docker/4f\n", version_1(400000), 4),
        ("3:cpu,cpuacct:/\n", version_1(-1), 16),
        ("0::/\n", {"memory.max": str(5 * MB)}, 5),
        ("0::/\n", {"memory.max": "1"}, 1),
    ],
)
def test_the_default_number_of_workers(groups, files, workers, machine):
    machine(groups, files)
    assert default_workers(MB) == workers


@pytest.mark.parametrize(
    ("words", "workers"), [("--max-memory 320MB", 2), ("--workers 7 --max-memory 320MB", 7)]
)
def test_a_search_starts_the_workers_that_its_limit_holds(words, workers, machine):
    command = click.command()(search_options(lambda **asked: asked["workers"]))
    assert command.main(words.split(), standalone_mode=False) == workers


def test_no_command_counts_cores_by_itself():
    root = Path(__file__).parents[3]
    folders = ("cli", "explorer", "platforms", "../model_check", "../conformance", "../proofs")
    counting = [
        file.name
        for folder in folders
        for file in (root / "ionian" / folder).rglob("*.py")
        if re.search(r"cpu_count|sched_getaffinity", file.read_text(encoding="utf-8"))
    ]
    assert counting == ["resources.py"]


@pytest.mark.slow
def test_the_advice_after_a_lack_of_memory_is_about_memory(capsys):
    assert run(["prove", "voting", "--max-memory", "1MB", "--action", "init"]) == 3
    report = " ".join(capsys.readouterr().out.split())
    assert report.endswith("allow more memory (--max-memory), or use fewer --workers")
    assert "lemma" not in report
    assert "--suggest" not in report


@pytest.mark.parametrize("crash", ["access violation reading 0x0", "stack overflow"])
def test_a_crash_that_ctypes_reports_on_windows_ends_the_worker(crash, monkeypatch):
    def begin():
        raise OSError(f"exception: {crash}")

    monkeypatch.setattr(workers.os, "_exit", sys.exit)
    with pytest.raises(SystemExit):
        workers._serve(begin, None)
