"""The pages on replicas, clients and built-in objects, followed as a reader would."""

import dataclasses
import json
import os
import re
import select
import shutil
import subprocess
import sys
import time
from contextlib import ExitStack, contextmanager, suppress
from functools import partial
from pathlib import Path
from subprocess import PIPE
from urllib.request import ProxyHandler, build_opener

import pytest

import ionian
from ionian import objects
from ionian.service.replica.member.settings import Options, Settings
from ionian.service.replica.network.discovery import Discovery
from ionian.service.replica.testing.ports import reserve_address
from tests.docs.pages import outside, section, text_of
from tests.docs.test_references import table
from tests.service.replica.clusters import PATIENCE
from tests.service.replica.testing.test_mutants import BUGS

ROOT = Path(__file__).parents[2]
WITH_CLIENTS = "how-to/run-replicas.md", "Use clients, locks and queues"
REPAIR = "how-to/operate-replicas.md", "Repair a replica that differs"
PAGE = (
    outside(*WITH_CLIENTS)
    + outside(*REPAIR)
    + outside("reference/service.md", "etcd compatibility")
)
OBJECTS = section(*WITH_CLIENTS)


def blocks(language, page=PAGE):
    return re.findall(rf"```{language}\n(.*?)```", page, flags=re.DOTALL)


def on_free_ports(text):
    with ExitStack() as stack:
        free = {address: reserve_address(stack) for address in re.findall(r"127.0.0.1:\d+", text)}
    return re.sub(r"127.0.0.1:\d+", lambda found: free[found[0]], text)


def follow_the_terminals(python, folder, environment):
    """Beside a package `spec` of the user's, and without the checker's libraries."""
    (folder / "spec").mkdir()
    for name in ("spec/__init__", "z3", "llvmlite", "numpy"):
        (folder / f"{name}.py").write_text("raise SystemExit(f'{__name__} was imported')")
    program = folder / "counter.py"
    # For busy machines.
    program.write_text(program.read_text().replace("folder=folder", "folder=folder, timeout=120"))
    terminals = {}
    with ExitStack() as stack:
        ports = [reserve_address(stack).split(":")[1] for _ in range(4)]
        lines = iter("".join(blocks("text")).splitlines())
        for line in lines:
            terminal, words = line[0], line[3:].split()
            if words[0] == "python":
                pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
                process = subprocess.Popen(
                    [python, *words[1:], "--ports", *ports], cwd=folder, env=environment, **pipes
                )
                terminals[terminal] = stack.enter_context(process)
                stack.callback(process.kill)
                assert "runs" in process.stdout.readline()
            elif words[0] == "rm":
                shutil.rmtree(folder / words[-1])
            elif words == ["^\\"]:
                terminals[terminal].kill()
                terminals[terminal].wait()
            else:
                print(*words, file=terminals[terminal].stdin, flush=True)
                assert terminals[terminal].stdout.readline().strip() == next(lines)
    assert sorted(path.name for path in (folder / "data").iterdir()) == ["1", "2", "4"]


@pytest.mark.needs("replicas")
@pytest.mark.long
def test_the_counter_from_a_wheel_outside_the_checkout(tmp_path):
    """With msgspec alone. `tests/ionian/test_guest.py` installs all dependencies."""
    environment = {name: value for name, value in os.environ.items() if name != "PYTHONPATH"} | {
        "PIP_NO_COMPILE": "0"
    }
    checkout = shutil.copytree(
        ROOT, tmp_path / "checkout", ignore=shutil.ignore_patterns(".*", "tests", "build")
    )
    (small,) = re.findall(r"`(pip install --no-deps .*?)`", PAGE)
    command = blocks("sh")[0].replace("pip install .", small)
    subprocess.run(command, shell=True, cwd=checkout, env=environment, check=True)
    shutil.rmtree(checkout)
    programs = tmp_path / "demo/.venv/bin"
    run = partial(subprocess.run, cwd=tmp_path, env=environment, text=True, capture_output=True)
    installed = run([programs / "pip", "list", "--format=freeze"]).stdout
    names = set(re.findall(r"(.*)==", installed))
    assert names - {"pip", "setuptools"} == {"ionian", "msgspec"}
    everything = "\n".join([*blocks("python"), "test_counter()", *blocks("python", OBJECTS)])
    done = run([programs / "python", "-c", on_free_ports(everything)])
    assert done.stderr == (
        "node 1: data/restored is restored with from_backup; remove that option before the next "
        "start. To restore again, name a new folder\n"
    )
    assert done.returncode == 0
    refusal = run([programs / "ionian", "list"])
    assert (refusal.returncode, "without --no-deps" in refusal.stderr) == (2, True)
    follow_the_terminals(programs / "python", tmp_path / "demo", environment)


def count_on_after_a_kill(tmp_path):
    program = (ROOT / "examples/three_counters.py").read_text(encoding="utf-8")
    program = program.replace("id=n, ", 'id=n, record="traces", ')
    options = {
        "cwd": tmp_path,
        "env": os.environ | {"PYTHONPATH": str(ROOT)},
        "stdout": subprocess.PIPE,
    }
    with ExitStack() as stack:
        program = re.sub(r"127.0.0.1:\d+", lambda _: reserve_address(stack), program)
        nodes = [
            stack.enter_context(subprocess.Popen([sys.executable, "-uc", program, n], **options))
            for n in "123"
        ]
        for node in nodes:
            stack.callback(node.kill)
        seen = max(int(node.stdout.readline()) for node in nodes)
        nodes[0].kill()
        assert any(int(line) > seen + 3 for line in nodes[1].stdout)


@pytest.mark.needs("replicas")
@pytest.mark.slow
def test_a_recorded_cluster_is_checked_as_the_page_says(tmp_path):
    count_on_after_a_kill(tmp_path)
    (shown,) = (block for block in blocks("sh") if block.startswith("ionian trace merge"))
    command = shown.replace("ionian ", f"{sys.executable} -m ionian ")
    environment = os.environ | {"PYTHONPATH": str(ROOT)}
    printed = subprocess.check_output(command, shell=True, cwd=tmp_path, env=environment, text=True)
    assert re.search("^VALID", printed, flags=re.MULTILINE)


@pytest.mark.needs("replicas")
def test_the_programs(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    names = {"__name__": "page"}
    exec("\n".join(blocks("python")), names)
    names["test_counter"]()
    exec(on_free_ports("\n".join(blocks("python", OBJECTS))), names)


@pytest.mark.slow
def test_the_comparison_of_states(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    program = "\n".join(blocks("python", section(*REPAIR)))
    exec(on_free_ports(program), {"__name__": "page"})
    assert re.search(r"node 1 versus node 2\n.*-\{'report'", capsys.readouterr().out, re.DOTALL)


@contextmanager
def three_processes(example, most_lines, folder):
    program = on_free_ports((ROOT / "examples" / example).read_text(encoding="utf-8"))
    assert len([line for line in program.splitlines() if line]) <= most_lines
    environment = os.environ | {"PYTHONPATH": str(ROOT)}
    start = partial(subprocess.Popen, cwd=folder, env=environment, stdout=PIPE, text=True)
    with ExitStack() as stack:
        nodes = [stack.enter_context(start([sys.executable, "-c", program, n])) for n in "123"]
        for node in nodes:
            stack.callback(node.kill)
        yield nodes, re.findall(r"127.0.0.1:\d+", program)


@pytest.mark.slow
def test_the_scheduled_job_survives_the_kill_of_its_holder(tmp_path):
    with three_processes("scheduled_job.py", 18, tmp_path) as (nodes, _):
        tokens = []
        for is_first in (True, False):
            (ready, *_), _, _ = select.select([node.stdout for node in nodes], [], [], PATIENCE)
            tokens.append(int(ready.readline().split()[-1]))
            if is_first:
                nodes.pop([node.stdout for node in nodes].index(ready)).kill()
        assert tokens[0] < tokens[1]


def ask(url, data=None):
    end = time.monotonic() + PATIENCE
    while True:
        with suppress(OSError), build_opener(ProxyHandler({})).open(url, data, PATIENCE) as answer:
            if (value := json.load(answer).popitem()[1]) is not None:
                return value
        assert time.monotonic() < end
        time.sleep(0.1)


@pytest.mark.slow
def test_the_job_queue_loses_no_job_in_a_kill(tmp_path):
    with three_processes("job_queue.py", 56, tmp_path) as (nodes, addresses):
        urls = [f"http://{address}/jobs" for address in addresses[3:6]]
        for url in urls:
            ask(f"{url}/{ask(url, b'all run')}")
        ids = {ask(urls[0], word.encode()): word for word in ("a", "b", "c", "d")}
        time.sleep(0.2)  # each worker has a job now
        nodes[0].kill()
        assert [ask(f"{urls[1]}/{job}") for job in ids] == ["A", "B", "C", "D"]


CLOSING = """
import sys, ionian
close = ionian.Replica.close
async def closing(replica):
    await close(replica)
    print("closed", replica.status().error, flush=True)
async def starting(replica, start=ionian.Replica.start):
    await start(replica)
    print("started", flush=True)
ionian.Replica.close, ionian.Replica.start = closing, starting
"""


@pytest.mark.slow
@pytest.mark.needs("replicas")
@pytest.mark.parametrize(
    "example", ["counter", "three_counters", "sqlite_database", "scheduled_job", "job_queue"]
)
def test_an_example_closes_its_replica_on_sigterm(example, tmp_path):
    program = (ROOT / "examples" / f"{example}.py").read_text(encoding="utf-8")
    command = [sys.executable, "-c", CLOSING + on_free_ports(program), "1"]
    with ExitStack() as stack:
        if example == "counter":
            command += ["--ports", *(reserve_address(stack).split(":")[1] for _ in range(3))]
        pipes = {"stdin": PIPE, "stdout": PIPE, "stderr": PIPE}
        node = stack.enter_context(subprocess.Popen(command, cwd=tmp_path, text=True, **pipes))
        stack.callback(node.kill)
        assert node.stdout.readline() == "started\n"
        time.sleep(0.5)
        node.terminate()
        assert node.wait(PATIENCE) == 0
        assert node.stdout.read().endswith("closed None\n")
        assert "Traceback" not in node.stderr.read()


def test_the_fields_that_discover_returns_are_described():
    rows = table(section("reference/service.md", "Discovery"), "field")
    described = [name for names, _ in rows for name in names]
    assert described == [field.name for field in dataclasses.fields(Discovery)]


def test_all_options_methods_and_names_are_described():
    defaults = {field.name: field.default for field in dataclasses.fields(Settings)}
    for option in Options.__optional_keys__:
        assert f"| `{option}` | `{defaults[option]!r}` |".replace("'", '"') in PAGE
    public = [name for name, home in ionian._modules().items() if home.startswith("ionian.impl.")]
    names = {name for name in (*vars(ionian.Replica), *public) if name[0] != "_"}
    for kind in (ionian.BlockingClient, objects.Dict, objects.Queue, objects.Lock):
        names |= {name for name in vars(kind) if name[0] != "_"}
    assert {*names, *objects.__all__} - set(re.findall(r"\w+", PAGE + OBJECTS)) == set()
    assert f"[{len(BUGS)} injected bugs]" in text_of("../tests/README.md")
