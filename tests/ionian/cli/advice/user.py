"""A user in an empty folder: the files and situations that the cases need."""

import json
import multiprocessing
import re
import shlex
import shutil
import subprocess
import sys
import time
from dataclasses import replace
from functools import partial
from importlib import import_module
from pathlib import Path
from pkgutil import resolve_name

from ionian.cli.main import run
from tests import needs
from tests.ionian.cli.advice.messages import ROOT

FILES = {
    "my commit.py": "docs/two_phase_commit.py",
    "service.py": "docs/lock_service.py",
    "lock.py": "tests/verdicts/cases/lock.py",
    "net.py": "tests/verdicts/cases/induct_slots.py",
    "counter.py": "tests/data/format_2/counter.py",
    "flexible.py": "examples/variants/flexible_paxos.py",
    "desk.py": "tests/ionian/cli/advice/desk.py",
    "node.py": "examples/small_raft.py",
    "stale.gz": "tests/data/consul/stale-commit.ndjson.gz",
    "minority.gz": "tests/data/etcd/bad-commit-minority-line276.ndjson.gz",
}
"""Every case starts with copies of these."""


class User:
    """Types commands. The other methods set up a situation, or act on advice."""

    def __init__(self, patch, capsys, opened):
        self.patch, self.capsys, self.opened = patch, capsys, opened
        self.values = {}
        self.last_command = ""
        self.runner = self._in_this_process
        for name, source in FILES.items():
            shutil.copy(ROOT / source, name)

    def ionian(self, command):
        """The status and the output."""
        self.last_command = command
        return self.runner(command)

    def call(self, line):
        """A method of this class, or a function of `servers.py`."""
        name, *words = shlex.split(line.replace("\\n", "\n"))
        servers = "tests.ionian.cli.advice.servers"
        if not hasattr(self, name):
            needs.require("replicas")
        method = getattr(self, name, None) or partial(getattr(import_module(servers), name), self)
        method(*words)

    def _in_this_process(self, command):
        status = run(shlex.split(command))
        return status, "".join(self.capsys.readouterr())

    # --- Files

    def has_run(self, command):
        status, report = self.ionian(command.format(**self.values))
        assert status != 2, report

    def write(self, name, *lines):
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        with Path(name).open("a", encoding="utf-8") as file:
            file.writelines(f"{line}\n" for line in lines)

    def edit(self, name, old, new):
        text = Path(name).read_text(encoding="utf-8")
        assert old in text
        Path(name).write_text(text.replace(old, new), encoding="utf-8")

    def copy(self, source, name):
        shutil.copytree(ROOT / source, name)

    def damage(self, pattern):
        file = min(Path().glob(pattern))
        file.write_bytes(file.read_bytes()[:-2])

    def remove(self, file):
        Path(file).unlink()

    def delete(self, folder):
        shutil.rmtree(folder)

    def lost_proof(self, name="paxos_leader_remembers"):
        shutil.copy(ROOT / f"tests/model_check/infer_lemmas/edits/{name}.py", "edit.py")

    def paste_the_repair(self):
        _, report = self.ionian(self.last_command)
        self.write("edit.py", re.search(r"(?s)edit.py:\n(.*?)\n(EditProof|NOT PROVED)", report)[1])

    def long_chain(self):
        branches = "        elif self.has[n]:\n            return False\n" * 400
        helper = "    def is_idle(self, n: Node) -> bool:\n" + branches.replace("elif", "if", 1)
        self.write("lock.py", helper, "        return True")
        self.edit("lock.py", "require(self.free()", "require(self.is_idle(n) and self.free()")

    def six_epochs(self, claim):
        self.write(
            "marks.py",
            "from ionian import *",
            "class E(Ordered): pass",
            "class Marks(Protocol):",
            "    default_scope = Scope(e=2)",
            "    safe: bool",
            "    def init(self) -> None: self.safe = True",
            "    @action",
            "    def wait(self) -> None: pass",
            "    @action",
            "    def skip(self, a: E, b: E, c: E, d: E, e: E) -> None:",
            "        require(0 < a < b < c < d < e); self.safe = False",
            "    @invariant",
            f"    def claim(self) -> bool: return {claim}",
        )

    def far_beyond_the_scope(self):
        self.edit(
            "counter.py", "[n] >= 0", "[n] + 5000 not in {self.count[m] + 4000 for m in Node}"
        )

    def history(self, *operations):
        """Operations like `write:1:ok:table=a`, one after the other."""
        for operation in operations:
            function, value, outcome, *others = operation.split(":")
            fields = {"process": 0, "f": function} | dict(o.split("=") for o in others)
            asked = None if function == "read" else json.loads(value)
            for kind, seen in (("invoke", asked), (outcome, json.loads(value))):
                self.write("history", json.dumps(fields | {"type": kind, "value": seen}))

    def without_programs(self):
        self.patch.setenv("PATH", str(Path.cwd()))

    def own_history(self):
        """A read returns a value before the write of that value begins."""
        read = {"operation": "read", "arguments": [], "result": 7, "invoked": 0, "returned": 1}
        write = {"operation": "write", "arguments": [7], "invoked": 2, "returned": 3}
        lines = (json.dumps({"client": 1, "outcome": "ok"} | each) for each in (read, write))
        self.write("history", *lines)

    def trace_of_each_node(self):
        self.has_run("run raft --nodes 2 --duration 1 --clients 1 --faults none --trace all")
        header, *lines = Path("all").read_text(encoding="utf-8").splitlines()
        for name, node in zip("ab", json.loads(header)["nodes"], strict=True):
            self.write(name, header, *(x for x in lines if json.loads(x).get("node") == node))

    def merge(self, *names):
        status, merged = self.ionian(f"trace merge {' '.join(names)}")
        assert status == 0
        Path("merged").write_text(merged, encoding="utf-8")

    # --- Changes to the implementations

    def clone(self, *edits):
        """Commands run on a copy of `impl`. Each change is a file, the old text and the new."""
        from tests.conformance.refactor_check.repositories import Repository

        repository = Repository(Path.cwd() / "clone")
        for at in range(0, len(edits), 3):
            repository.edit(f"impl/{edits[at]}", *edits[at + 1 : at + 3])
        repository.environment["COLUMNS"] = "1000"

        def in_the_clone(command):
            printed = repository.ionian(command)
            return printed.status, printed.screen + printed.errors

        self.runner = in_the_clone

    def paxos_lab(self, mistake, folder="."):
        from tests.conformance.labs.lab_edits import MISTAKES
        from tests.conformance.labs.lab_files import write

        Path(folder).mkdir(exist_ok=True)
        write(Path(folder), "paxos", MISTAKES[mistake].edits)

    def wrong_paxos(self):
        from tests.docs.test_check_a_refactor import WRONG_PAXOS

        file, old, new = WRONG_PAXOS
        self.clone(file.removeprefix("impl/"), old, new)

    def change(self, module, old, new):
        from tests.proofs.code.editing import Edit, edited

        self.opened.enter_context(edited(Edit(module, old, new)))

    def with_cache(self):
        """Other tests prove each obligation anew."""
        self.patch.delenv("IONIAN_OBLIGATION_CACHE")
        self.patch.setenv("IONIAN_CACHE_DIR", str(Path.cwd() / "cache"))

    def large_obligations(self):
        """The long search of a really large one takes minutes."""
        prover = import_module("ionian.model_check.prove_code.proving.prover")
        self.patch.setattr(prover, "paths_without_joins", lambda _: 1_000)

    def proving_only(self, call):
        """The whole proof of a core takes minutes, so `prove impl` keeps the calls of one name."""
        code_proofs = import_module("ionian.checks.code_proofs")
        runner = import_module("ionian.model_check.prove_code.proving.runner")

        def part(load):
            subject = load()
            kept = [each for each in subject.obligations if each.name.startswith(call)]
            assert kept, [each.name for each in subject.obligations]
            return replace(subject, obligations=kept)

        def prove_part(load, settings, progress):
            return runner.prove_all(partial(part, load), replace(settings, jobs=0), progress)

        self.patch.setenv("IONIAN_CACHE_DIR", str(Path.cwd() / "cache"))
        self.patch.setattr(code_proofs, "prove_all", prove_part)

    # --- Limits and failures of the machine

    def constant(self, name, value):
        """Lower a limit that a test cannot afford to reach."""
        self.patch.setattr(f"ionian.{name}", json.loads(value))

    def unless(self, words, name, behaviour):
        """A function misbehaves, unless the command has these words."""
        real = resolve_name(f"ionian.{name}")

        def instead(*arguments, **named):
            if words not in self.last_command:
                return _misbehave(behaviour)
            return real(*arguments, **named)

        self.patch.setattr(f"ionian.{name}", instead)

    def once(self, name, behaviour, call="1"):
        """A function misbehaves at one call."""
        real, calls = resolve_name(f"ionian.{name}"), []

        def instead(*arguments, **named):
            calls.append(None)
            if len(calls) == int(call):
                _misbehave(behaviour)
            return real(*arguments, **named)

        self.patch.setattr(f"ionian.{name}", instead)

    def lost_file(self, how):
        """Something removes or cuts a file of a saved search, after the search has checked it."""
        checkpoints = resolve_name("ionian.model_check.explore.saved.folder.Checkpoints")
        frontier = checkpoints.frontier

        def too_late(saved):
            for file in saved.files("rows"):
                file.path.unlink() if how == "delete" else file.path.write_bytes(b"")
            return frontier(saved)

        self.patch.setattr(checkpoints, "frontier", too_late)

    def interrupted_at_seed(self, seed):
        simulation = resolve_name("ionian.impl.simulation.simulation.Simulation")
        simulate = simulation.run

        def run_until_interrupted(one, until):
            if one.seed == int(seed) and "--seed" not in self.last_command:
                raise KeyboardInterrupt
            simulate(one, until)

        self.patch.setattr(simulation, "run", run_until_interrupted)

    def own_process(self):
        """A limit on memory counts the whole process."""

        def in_a_process(command):
            words = [sys.executable, "-m", "ionian", *shlex.split(command)]
            done = subprocess.run(words, capture_output=True, text=True, check=False)
            return done.returncode, done.stdout + done.stderr

        self.runner = in_a_process

    def one_worker_only(self):
        """The system refuses a second worker."""
        start = multiprocessing.process.BaseProcess.start
        others = len(multiprocessing.active_children())

        def start_one(process):
            if len(multiprocessing.active_children()) > others:
                raise BlockingIOError("Resource temporarily unavailable")
            start(process)

        self.patch.setattr(multiprocessing.process.BaseProcess, "start", start_one)

    def without_module(self, name):
        self.patch.setitem(sys.modules, name, None)

    def explorer(self):
        """`explore` listens at a free port, and ends once it has printed its address."""
        self.patch.setattr("ionian.cli.model_checking.explore._PORT", 0)
        self.patch.setattr("ionian.explorer.server.serve", lambda _, listening: listening.close())


def _misbehave(behaviour):
    """Find nothing, hang until a time limit ends the call, or raise the exception of this name."""
    if behaviour in ("nothing", "none"):
        return [] if behaviour == "nothing" else None
    while behaviour == "hang":
        time.sleep(0.01)
    raise resolve_name(f"ionian.{behaviour}" if "." in behaviour else f"builtins.{behaviour}")
