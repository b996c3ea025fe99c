"""A saved search that ended early resumes, and gives what a search without an end gives:
statistics, verdict, counterexample.
"""

import errno
import itertools
import os
import random
import re
import shutil
import signal
import subprocess
import sys
from dataclasses import fields, replace
from pathlib import Path
from typing import Any

import numpy as np
import pytest

from ionian.cli import main
from ionian.model_check.checking.check import check
from ionian.model_check.explore.common.chunks import FINGERPRINT
from ionian.model_check.explore.common.contract import Options, Save
from ionian.model_check.explore.saved import folder as saved
from ionian.model_check.explore.search.breadth_first import explorer, on_disk
from ionian.model_check.explore.search.breadth_first.on_disk import SavedExplorer
from ionian.model_check.explore.search.program import engine
from ionian.model_check.explore.search.program.codegen import Program
from ionian.model_check.shared.loading.specs import SHIPPED, find_protocol
from ionian.platforms import syncing
from ionian.spec.language import IonianError, Scope
from ionian.spec.paxos import Paxos
from tests.most_memory import MOST
from tests.search_modes import answer, compiled_once, explore, in_parts, without_memory

ROOT = Path(__file__).parents[4]
SCOPE = Scope(acceptor=3, ballot=2, value=2)
PAXOS, WITHOUT = Paxos(SCOPE), Paxos(SCOPE, without=("keep the promise",))


@pytest.fixture(autouse=True)
def _small_steps(monkeypatch: pytest.MonkeyPatch) -> None:
    """Every level is sealed, and a level takes many slices."""
    monkeypatch.setattr(on_disk, "SECONDS", 0.0)
    monkeypatch.setattr(explorer, "PROGRESS_SECONDS", -1)
    monkeypatch.setattr(explorer, "SLICE", 500)
    monkeypatch.setattr(engine, "Compiled", compiled_once)


def ends_after(slices: int) -> Any:
    """Ctrl-C after some slices."""
    left = iter(range(slices))

    def progress(_: object) -> None:
        if next(left, None) is None:
            raise KeyboardInterrupt

    return progress


@pytest.mark.slow
@pytest.mark.parametrize("protocol", [PAXOS, WITHOUT], ids=["holds", "violated"])
@pytest.mark.parametrize("slices", [0, 3, 10, 17])
def test_it_continues_as_if_it_had_not_ended(protocol: Paxos, slices: int, tmp_path: Path) -> None:
    folder = tmp_path / "search"
    ended = explore(protocol, Options(save=Save(folder), progress=ends_after(slices)))
    assert ended.stopped == "interrupted"
    again = explore(
        protocol, Options(save=Save(folder, resume=True), progress=ends_after(2), workers=2)
    )
    assert again.stopped == "interrupted"
    whole = explore(protocol, Options(save=Save(folder, resume=True)))
    assert answer(whole) == answer(explore(protocol, Options()))
    assert (whole.violation is None) == (protocol is PAXOS)


@pytest.mark.slow
@pytest.mark.parametrize("protocol", [PAXOS, WITHOUT], ids=["holds", "violated"])
def test_without_memory_everything_is_on_disk(protocol: Paxos, tmp_path: Path) -> None:
    spilled: list[Path] = []
    search = SavedExplorer(
        protocol,
        Options(save=Save(tmp_path), progress=lambda _: spilled.extend(tmp_path.glob("spilled/*"))),
    )
    with without_memory():
        found = search.run()
    assert answer(found) == answer(explore(protocol, Options()))
    assert len(search.table.forgotten) > 5
    assert spilled
    assert not (tmp_path / "spilled").exists()


def test_each_of_96_bits_tells_states_apart() -> None:
    table = SavedExplorer(PAXOS, Options(workers=2)).table
    one = np.full(12, 0x55, np.uint8)
    others = (one ^ np.packbits(np.eye(96, dtype=np.uint8), axis=1)).ravel().view(FINGERPRINT)
    table.add(one.view(FINGERPRINT))
    assert not table.add(others).any()
    table.room_for(100_000)
    assert table.add(others).all()
    assert (
        table.among([others], 96, [one.view(FINGERPRINT), others[::2].copy()])
        .holds(others)
        .tolist()
        == [True, False] * 48
    )


@pytest.mark.parametrize("symmetry", [False, pytest.param(True, marks=pytest.mark.long)])
def test_the_extra_bits_find_what_a_collision_hides(
    symmetry: bool, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Only 8 of the first 64 bits are left, so most states collide in them."""
    options, text = Options(symmetry=symmetry), Program._text
    expected = answer(explore(PAXOS, options))

    def weakened(program: Program) -> str:
        source, places = re.subn(
            r"(def fingerprint_of\(.*\n +return .*)",
            r"\1 | np.uint64(0x00FFFFFFFFFFFFFF)",
            text(program),
        )
        assert places == 1
        return source

    monkeypatch.setattr(Program, "_text", weakened)
    assert expected["distinct_states"] > 256
    for workers in (1, 2):
        assert (
            answer(
                explore(
                    PAXOS, replace(options, workers=workers, save=Save(tmp_path / str(workers)))
                )
            )
            == expected
        )


@pytest.mark.slow
@pytest.mark.parametrize("search", [explore, in_parts])
@pytest.mark.parametrize(
    "fault",
    [KeyboardInterrupt(), OSError(errno.ENOSPC, "No space left on device")],
    ids=["Ctrl-C", "full disk"],
)
def test_a_fault_at_each_step_of_a_seal(
    search: Any, fault: BaseException, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    calls, failing = itertools.count(), -1

    def fsync(_: int) -> None:
        if next(calls) == failing:
            raise fault

    monkeypatch.setattr(os, "fsync", fsync)
    monkeypatch.setattr(syncing, "fcntl", None)  # so that macOS calls `fsync`, too
    expected = answer(explore(WITHOUT, Options()))
    for failing in range(16, 29):
        folder, calls = tmp_path / str(failing), itertools.count()
        assert search(WITHOUT, Options(save=Save(folder))).stopped in (
            "interrupted",
            f"cannot write to {folder}: No space left on device",
        )
        assert answer(explore(WITHOUT, Options(save=Save(folder, resume=True)))) == expected


@pytest.mark.slow
def test_a_space_larger_than_memory(tmp_path: Path) -> None:
    """These 8 million states take 330 MB in memory."""
    scope = ["--acceptors", "3", "--ballots", "4", "--values", "2"]
    assert (
        main.run(["check", "paxos", *scope, "--max-depth", "0", "--save", str(tmp_path / "first")])
        == 0
    )  # the compiler needs memory too
    limited = (
        f"{MOST}\nfrom ionian.cli.main import run\nstatus = run(sys.argv[1:])\nprint(most())\n"
        "sys.exit(status)"
    )
    command = [sys.executable, "-c", limited, "check", "paxos", *scope, "--workers", "1"]
    found = subprocess.run(
        [*command, "--max-memory", "270MB", "--save", str(tmp_path / "s")],
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=False,
    )
    assert found.returncode == 0, found.stdout + found.stderr
    assert "8,220,065 states, up to 32 steps" in found.stdout
    assert int(found.stdout.splitlines()[-1]) <= 1.1 * 270_000_000


def test_a_state_takes_16_bytes(tmp_path: Path) -> None:
    found = explore(PAXOS, Options(save=Save(tmp_path)))
    kept = sum(
        f.stat().st_size
        for name in ("fingerprints", "children", "positions")
        for f in tmp_path.glob(f"*/*.{name}")
    )
    assert 15 * found.distinct_states < kept <= 16 * found.distinct_states


def test_what_changes_the_answer_is_refused_by_name(tmp_path: Path) -> None:
    """Every option either is part of a search's identity, or cannot change what the
    search finds.
    """
    explore(PAXOS, Options(save=Save(tmp_path), max_depth=3))
    # A saved search goes without covering, diagrams and rounds, to which `max_boxes` gives way.
    limits = {
        "engine",
        "workers",
        "max_depth",
        "max_memory",
        "max_time",
        "times_preparation",
        "progress",
        "save",
        "unfair",
        "audit",
        "certify",
        "keeps_dead_messages",
        "cover",
        "diagrams",
        "rounds",
        "max_boxes",
        "only_violations",
    }
    # A search over boxes has a format of its own: see `boxes/test_division.py`.
    assert {f.name for f in fields(Options)} == {
        *on_disk.DECIDING,
        "start",
        "boxes",
        "as_written",
        "with_counts",
        "all_forms",
        "reducible",  # only the check of recovery sets it, and saves nothing
        *limits,
    }
    later = tuple(after for _, after in PAXOS.successors(PAXOS.initial_states()[0]))
    for name, options in {
        "deadlock": Options(deadlock=True),
        "properties": Options(properties=("agreement",)),
        "first states": Options(start=later),
    }.items():
        with pytest.raises(IonianError, match=f"has a search with {name} "):
            in_parts(PAXOS, replace(options, save=Save(tmp_path, resume=True)))
    for protocol in (WITHOUT, Paxos(Scope(acceptor=3, ballot=2, value=1))):
        with pytest.raises(
            IonianError,
            match=(
                r"has a search with (scope|rules removed) .* not .*; "
                r"resume with the command that started it"
            ),
        ):
            explore(protocol, Options(save=Save(tmp_path, resume=True)))
    with pytest.raises(IonianError, match="is 3 steps deep already"):
        explore(PAXOS, Options(save=Save(tmp_path, resume=True), max_depth=2))


@pytest.mark.parametrize(
    "damage",
    [lambda data: data[:-2], lambda data: data[2:] + data[:2], None],
    ids=["short", "out of order", "missing"],
)
def test_a_damaged_file_is_named(damage: Any, tmp_path: Path) -> None:
    explore(PAXOS, Options(save=Save(tmp_path), max_depth=5))
    resumed = Options(save=Save(tmp_path, resume=True))
    fixes = {
        "0003/*": "restore the file",
        "0005/*.rows": "delete .*0005, and --resume continues from depth 4",
    }
    for pattern, fix in fixes.items():
        files = list(tmp_path.glob(pattern))
        assert files
        for file in files:
            data = file.read_bytes()
            file.write_bytes(damage(data)) if damage else file.unlink()
            with pytest.raises(IonianError, match=f"{file.name} is damaged; {fix}"):
                explore(PAXOS, resumed)
            file.write_bytes(data)
    shutil.rmtree(tmp_path / "0005")
    assert answer(explore(PAXOS, resumed)) == answer(explore(PAXOS, Options()))


@pytest.mark.long
@pytest.mark.parametrize("name", SHIPPED)
def test_every_shipped_spec(name: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("IONIAN_PROGRAM", "")
    spec = find_protocol(name)
    protocol, options = spec(spec.default_scope), Options(max_depth=4)
    expected = answer(explore(protocol, options))
    for size in (1, 2, 3, 7):
        assert answer(in_parts(protocol, options, size)) == expected
    with without_memory():
        assert answer(explore(protocol, replace(options, save=Save(tmp_path)))) == expected


@pytest.mark.long
def test_liveness_follows_a_saved_search(tmp_path: Path) -> None:
    spec = find_protocol("elections")
    protocol = spec(spec.default_scope)
    unfair = ("wait_longer",)
    found, expected = (
        check(protocol, unfair=unfair, save=Save(tmp_path)),
        check(protocol, unfair=unfair),
    )
    assert (found.verdict, found.trace) == ("violated", expected.trace)
    assert found.warnings == [
        "--save covers safety only; liveness is checked afterwards, in the memory of this machine"
    ]


def test_a_folder_that_cannot_be_made(tmp_path: Path) -> None:
    (tmp_path / "file").touch()
    with pytest.raises(IonianError, match="cannot use .*; name a folder that you can write to"):
        explore(PAXOS, Options(save=Save(tmp_path / "file" / "search")))


def test_one_search_at_a_time(tmp_path: Path) -> None:
    first = saved.Checkpoints(Save(tmp_path), {})
    # On Windows, nobody else can read a locked file.
    holder = "; stop" if sys.platform == "win32" else r", process \d+ on \S+"
    with pytest.raises(IonianError, match=f"in use by another search{holder}"):
        saved.Checkpoints(Save(tmp_path, resume=True), {})
    first.close()
    saved.Checkpoints(Save(tmp_path, resume=True), {}).close()
    with pytest.raises(
        IonianError, match="is not empty; if it has this search, continue with --resume"
    ):
        saved.Checkpoints(Save(tmp_path), {})


COMMAND = [
    sys.executable,
    "-m",
    "ionian",
    "check",
    "paxos",
    "--acceptors",
    "3",
    "--ballots",
    "3",
    "--values",
    "2",
]


@pytest.mark.slow
@pytest.mark.needs("limits")
def test_a_full_disk_ends_the_search_with_its_figures(tmp_path: Path) -> None:
    """A limit for files represents the disk: the system's own error, in the middle of a write."""
    limited = (
        "import resource, sys; resource.setrlimit(resource.RLIMIT_FSIZE, (300_000,) * 2); "
        "from ionian.cli.main import run; sys.exit(run(sys.argv[1:]))"
    )
    command = [sys.executable, "-c", limited, *COMMAND[3:], "--save", str(tmp_path / "search")]
    assert (
        main.run([*COMMAND[3:], "--max-depth", "0", "--save", str(tmp_path / "first")]) == 0
    )  # the cache is on the disk too
    ended = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert (ended.returncode, ended.stderr) == (3, "")
    assert "INCONCLUSIVE  stopped: cannot write to" in ended.stdout
    going_on = ended.stdout.partition("next: ionian ")[2].replace("\\\n", "").split()
    whole = subprocess.run(
        [*COMMAND[:3], *going_on], cwd=ROOT, capture_output=True, text=True, check=False
    )
    assert whole.returncode == 0, whole.stderr
    assert "185,369 states, up to 24 steps" in whole.stdout


KILLED = """
import os, sys
from ionian.cli.main import run
from ionian.model_check.explore.search.breadth_first import on_disk

def count(frame, event, argument):
    global left
    left -= frame.f_code.co_filename.endswith(("folder.py", "on_disk.py", "late.py"))
    if left == 0:
        os.kill(os.getpid(), 9)

def levels(self, levels=on_disk.SavedExplorer._levels):
    sys.setprofile(count)
    levels(self)

left, on_disk.SECONDS, on_disk.SavedExplorer._levels = int(sys.argv[1]), 0.0, levels
run(sys.argv[2:])
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    "seed", [0, *(pytest.param(seed, marks=pytest.mark.long) for seed in range(1, 8))]
)
def test_killed_at_a_random_moment(seed: int, tmp_path: Path) -> None:
    """The moment is a call or a return in the code that saves, so that it does not depend on a
    clock.
    """
    without = ("keep the promise",) * (seed % 2)
    protocol, moment = (
        Paxos(Scope(acceptor=3, ballot=3, value=2), without=without),
        random.Random(seed).randint(1, 2500 if without else 5500),
    )
    command = [
        sys.executable,
        "-c",
        KILLED,
        str(moment),
        *COMMAND[3:],
        *(f"--without={rule}" for rule in without),
        "--save",
        str(tmp_path),
    ]
    assert (
        subprocess.run(command, cwd=ROOT, capture_output=True, check=False).returncode
        == -signal.SIGKILL
    )
    assert answer(check(protocol, save=Save(tmp_path, resume=True))) == answer(check(protocol))
