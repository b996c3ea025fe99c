"""Searches on two simulated machines. These tests need the extra `ray`; `.ci/ray` runs them."""

import os
import random
import re
import shutil
import signal
import subprocess
import sys
import threading
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import Any

import psutil
import pytest

from ionian import reach
from ionian.cli.main import run
from ionian.model_check.checking.check import check
from ionian.model_check.explore.common.contract import Save
from ionian.model_check.explore.search.distributed import search
from ionian.spec.language import IonianError, Scope
from ionian.spec.paxos import Paxos
from ionian.spec.raft import Raft
from tests.docs.pages import section
from tests.search_modes import answer

pytestmark = pytest.mark.long

SCOPE = Scope(acceptor=3, ballot=3, value=2)
PAXOS, WITHOUT = Paxos(SCOPE), Paxos(SCOPE, without=("keep the promise",))
MACHINE = {"num_cpus": 1, "object_store_memory": 100 << 20}


class Machines:
    """Two nodes of a Ray cluster on the loopback address, and the sizes of the worker groups that a
    test has used.
    """

    def __init__(self) -> None:
        try:
            from ionian.model_check.explore.search.distributed import on_ray
        except IonianError as missing:
            pytest.skip(str(missing))
        from ray.cluster_utils import Cluster

        self.ray, self.group, self.call = (
            on_ray.ray,
            on_ray.RayWorkerGroup,
            on_ray.RayWorkerGroup.call,
        )
        self.cluster = Cluster(
            initialize_head=True, head_node_args={**MACHINE, "include_dashboard": False}
        )
        self.second = self.cluster.add_node(**MACHINE)
        self.sizes: list[int] = []

    def disturb(
        self,
        monkeypatch: pytest.MonkeyPatch,
        calls: int,
        fault: Callable[[list[int]], object],
        patience: float | None = None,
    ) -> None:
        """After some calls of the worker group, hand the processes of its workers to `fault`.

        The next call waits `patience` seconds.
        """
        self.sizes = []

        def call(group: Any, methods: Sequence[str], arguments: Any, seconds: float) -> Any:
            nonlocal calls
            calls -= 1
            if methods == ["check"]:
                self.sizes.append(group.size)
            if calls == 0:
                places = dict(self.ray.get([worker.place.remote() for worker in group.workers]))
                assert len(places) == 2, "one worker on each machine"
                fault(list(places.values()))
                seconds = patience or seconds
            return self.call(group, methods, arguments, seconds)

        monkeypatch.setattr(self.group, "call", call)

    def replace_second(self) -> None:
        self.second = self.cluster.add_node(**MACHINE)


@pytest.fixture(scope="module")
def machines() -> Iterator[Machines]:
    found = Machines()
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("RAY_ADDRESS", found.cluster.address)
        yield found
    found.cluster.shutdown()


def kill(process: int) -> None:
    with suppress(ProcessLookupError):
        os.kill(process, signal.SIGKILL)


def test_two_machines_give_the_answer_of_one(machines: Machines) -> None:
    assert answer(check(WITHOUT, on="ray")) == answer(check(WITHOUT))


def test_the_workers_know_a_condition_that_is_in_no_file(machines: Machines) -> None:
    condition = "len(self.accepts) > 1"
    found = reach(PAXOS, condition, on="ray")
    assert len(found.trace.steps) == len(reach(PAXOS, condition).trace.steps) == 8


def test_boxes_survive_a_killed_worker(machines: Machines, monkeypatch) -> None:
    raft, call_one, calls = (
        Raft(Scope(node=3, term=2, index=1, value=1)),
        machines.group.call_one,
        [],
    )

    def call(group, number, *others):
        calls.append(number)
        if number == 1 and calls.count(1) == 2:
            kill(machines.ray.get(group.workers[1].place.remote())[1])
        return call_one(group, number, *others)

    monkeypatch.setattr(machines.group, "call_one", call)
    local = answer(check(raft, boxes=True, certify=False))
    reason = {"not_certified": "a search on ray makes no certificate"}
    assert answer(check(raft, boxes=True, on="ray")) == local | reason
    assert calls.count(1) == 2


def test_a_search_moves_to_ray_and_back(
    machines: Machines, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    command = ["refine", "paxos", "voting"]
    assert run([*command, "--save", str(tmp_path), "--max-depth", "8"]) == 0
    assert run([*command, "--resume", str(tmp_path), "--max-depth", "16", "--on", "ray"]) == 0
    assert run([*command, "--resume", str(tmp_path)]) == 0
    assert "185,369 states, 1,350,915 steps compared" in capsys.readouterr().out


def test_an_error_of_a_worker_is_shown_as_it_is(
    machines: Machines, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(search, "versions", lambda _: {"Python": "2.7"})
    with pytest.raises(
        IonianError, match=r"^the worker on \S+ has another version of Python: 3.\d+, not 2.7"
    ):
        check(PAXOS, on="ray")


def test_a_killed_worker(
    machines: Machines, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    machines.disturb(monkeypatch, 30, lambda workers: kill(workers[1]))
    assert answer(check(WITHOUT, on="ray", save=Save(tmp_path))) == answer(check(WITHOUT))
    assert len(machines.sizes) > 1


@pytest.mark.parametrize("seed", range(20))
def test_timing_a_worker_is_killed_at_a_random_moment(
    seed: int, machines: Machines, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    chance = random.Random(seed)
    protocol, calls = (PAXOS, 65) if seed % 2 else (WITHOUT, 30)
    machines.disturb(
        monkeypatch,
        chance.randint(1, calls),
        lambda workers: threading.Timer(
            chance.uniform(0, 0.01), kill, [chance.choice(workers)]
        ).start(),
    )
    assert answer(check(protocol, on="ray", save=Save(tmp_path))) == answer(check(protocol))
    assert len(machines.sizes) > 1


def test_timing_a_worker_hangs(
    machines: Machines, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    stopped: list[int] = []
    machines.disturb(
        monkeypatch,
        40,
        lambda workers: (stopped.append(workers[0]), os.kill(workers[0], signal.SIGSTOP)),
        patience=2,
    )
    try:
        assert answer(check(PAXOS, on="ray", save=Save(tmp_path))) == answer(check(PAXOS))
    finally:
        kill(*stopped)
    assert len(machines.sizes) > 1


@pytest.mark.parametrize("fault", ["kill", "suspend"], ids=["dies", "falls silent"])
def test_timing_a_machine(
    fault: str, machines: Machines, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    raylet = psutil.Process(machines.second.all_processes["raylet"][0].process.pid)
    processes = [raylet]

    def fail(_: list[int]) -> None:
        processes.extend(raylet.children(recursive=True))
        for process in processes:
            with suppress(psutil.NoSuchProcess):
                getattr(process, fault)()

    machines.disturb(monkeypatch, 40, fail)
    try:
        assert answer(check(PAXOS, on="ray", save=Save(tmp_path))) == answer(check(PAXOS))
    finally:
        for process in processes:
            kill(process.pid)
        machines.cluster.remove_node(machines.second, allow_graceful=False)
        machines.replace_second()
    assert machines.sizes == [2, 1]


HEAD_DIES = """
import contextlib, itertools, psutil
from ionian import __main__ as ionian
from ionian.model_check.explore.search.distributed.on_ray import RayWorkerGroup

def call(*arguments, calls=itertools.count(), call=RayWorkerGroup.call):
    if next(calls) == 40:
        for process in psutil.Process().children(recursive=True):
            with contextlib.suppress(psutil.NoSuchProcess):
                process.kill()
    return call(*arguments)

RayWorkerGroup.call = call
ionian.main()
"""


def test_timing_the_head_dies(tmp_path: Path) -> None:
    """Ray itself ends the command, after a minute. The folder has what is needed to resume."""
    pytest.importorskip("ray", reason="needs pip install -e '.[ray]'")
    command = [
        sys.executable,
        "-c",
        HEAD_DIES,
        "check",
        "paxos",
        "--on",
        "ray",
        "--save",
        str(tmp_path),
    ]
    done = subprocess.run(
        command,
        env=os.environ | {"RAY_ADDRESS": ""},
        capture_output=True,
        text=True,
        check=False,
        timeout=300,
    )
    assert (done.returncode, done.stdout) == (1, "")
    assert answer(check(PAXOS, save=Save(tmp_path, resume=True))) == answer(check(PAXOS))


def ionian(command: str, address: str, folder: Path) -> str:
    """Run a command of the manual, in a process of its own."""
    words = [sys.executable, "-m", *command.split()]
    settings = os.environ | {"RAY_ADDRESS": address}
    return subprocess.check_output(
        words, cwd=folder, env=settings, stderr=subprocess.STDOUT, text=True, timeout=900
    )


def test_timing_a_command_of_the_manual_starts_ray(tmp_path: Path) -> None:
    pytest.importorskip("ray", reason="needs pip install -e '.[ray]'")
    (command,) = re.findall(
        r"ionian check .* --on ray", section("how-to/check-a-large-scope.md", "Many machines")
    )
    assert "\nHOLDS" in ionian(command, "", tmp_path)


def test_timing_the_cluster_of_the_manual(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Each machine has a home of its own. With `--block`, each `ray start` stays a child."""
    pytest.importorskip("ray", reason="needs pip install -e '.[ray]'")
    # An earlier search in this process has set some of these, to keep its own Ray on one machine.
    for name in ("ENABLE_WINDOWS_OR_OSX_CLUSTER", "AUTH_MODE", "AUTH_TOKEN", "AUTH_TOKEN_PATH"):
        monkeypatch.delenv(f"RAY_{name}", raising=False)
    text = section("how-to/check-a-large-scope.md", "Many machines").replace("FIRST", "127.0.0.2")
    (address,) = re.findall(r"`RAY_ADDRESS=([\d.:]+)`", text)
    (token,) = re.findall(r"Copy its `~/(\S+)`", text)
    generate, head, other = re.findall(r"`ray ([^`]*)`", text)
    first, second, laptop = (tmp_path / name for name in ("first", "second", "laptop"))

    def on(home: Path, words: str) -> subprocess.Popen[str]:
        home.mkdir(exist_ok=True)
        ray = Path(sys.executable).with_name("ray")
        settings = os.environ | {"HOME": str(home), "PYTHONUNBUFFERED": "1"}
        command = ["timeout", "1200", ray, *words.split()]
        return subprocess.Popen(command, env=settings, stdout=subprocess.PIPE, text=True)

    def copy_token(home: Path) -> None:
        (home / token).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(first / token, home / token)

    on(first, generate).communicate()
    copy_token(second)
    small = f"--block --num-cpus=1 --object-store-memory={100 << 20}"
    with ExitStack() as running:
        # Ray would replace 127.0.0.1 by the address of the machine's default route.
        for home, words in (
            (first, f"{head} --node-ip-address=127.0.0.2 --include-dashboard=false"),
            (second, f"{other} --node-ip-address=127.0.0.3"),
        ):
            node = running.enter_context(on(home, f"{words} {small}"))
            running.callback(node.terminate)
            assert any("Ray runtime started" in line for line in node.stdout)
        monkeypatch.setenv("HOME", str(laptop))
        with pytest.raises(subprocess.CalledProcessError) as refused:
            ionian("ionian check paxos --on ray", address, tmp_path)
        assert f"needs its token; copy ~/{token}" in " ".join(refused.value.output.split())
        copy_token(laptop)
        assert "185,369 states" in ionian("ionian check paxos --on ray", address, tmp_path)
