"""Runs a Python program on an edited copy of `impl/`, without parsing the unchanged specs again.

Such a test needs a new process, which spends up to half of its time on importing the engines and
on parsing specs and proofs. So one *template* process does that once, and forks for each program.
The template imports nothing from `impl/`. A folder with other copies gets an ordinary process.
"""

import atexit
import gc
import json
import os
import runpy
import subprocess
import sys
import tempfile
from functools import cache
from importlib import import_module
from pathlib import Path

from ionian.folders import FOLDERS, folder_of

ROOT = Path(__file__).parents[1]
_MODULES = (
    "pytest",
    "ionian.model_check.prove.proof",
    "ionian.model_check.prove_code.proving.runner",
    "ionian.proofs.paxos.proof",
    "ionian.proofs.raft.durable.proof",
)


def run_python(words, folder, environment):
    """Like `subprocess.run`, for `-m MODULE ...` or `-c TEXT ...` in a folder with copies."""
    command = [sys.executable, *words]
    copies = [name for name in (*FOLDERS, "ionian") if (folder / name).exists()]
    if sys.platform != "linux" or copies != ["impl"]:
        return subprocess.run(
            command, cwd=folder, env=environment, capture_output=True, text=True, check=False
        )
    template = _template(_start_options(environment))
    with tempfile.TemporaryDirectory() as output:
        request = {"words": words, "folder": folder, "environment": environment, "output": output}
        template.stdin.write(json.dumps(request, default=str) + "\n")
        try:
            status = int(template.stdout.readline())
        except BaseException:
            _template.cache_clear()  # a late answer must not pass for that of the next program
            raise
        streams = [Path(output, name).read_text() for name in ("stdout", "stderr")]
    return subprocess.CompletedProcess(command, status, *streams)


def _start_options(environment):
    """Python reads these variables only when it starts, so each choice needs its own template."""
    names = [name for name in environment if name.startswith("PYTHON") and name != "PYTHONPATH"]
    return frozenset((name, environment[name]) for name in names)


@cache
def _template(start_options):
    """It ends with this process, which closes its input."""
    command = [sys.executable, "-m", "tests.preloaded"]
    environment = os.environ | dict(start_options) | {"OPENBLAS_NUM_THREADS": "1"}
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    return subprocess.Popen(command, cwd=ROOT, env=environment, text=True, bufsize=1, **pipes)


def _preload():
    gc.set_threshold(100_000)
    for module in _MODULES:
        import_module(module)
    assert "ionian.impl" not in sys.modules, "a fork would ignore its copy"
    gc.freeze()


def _serve():
    """Returns only in a fork, with its request."""
    for line in sys.stdin:
        child = os.fork()
        if not child:
            return json.loads(line)
        status = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
        os.write(1, f"{status}\n".encode())
    sys.exit()


def _become(words, folder, environment, output):
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    for number, name in enumerate(("stdout", "stderr"), 1):
        os.dup2(os.open(Path(output, name), os.O_WRONLY | os.O_CREAT), number)
    os.chdir(folder)
    os.environ.clear()
    os.environ.update(environment)
    sys.path[:1] = [folder, *environment["PYTHONPATH"].split(os.pathsep)]
    folder_of.cache_clear()
    atexit.register(gc.freeze)  # or Python searches all objects for cycles while it shuts down
    match words:
        case ["-m", module, *arguments]:
            sys.argv = [module, *arguments]
            runpy.run_module(module, run_name="__main__", alter_sys=True)
        case ["-c", text, *arguments]:
            sys.argv = ["-c", *arguments]
            exec(text, {"__name__": "__main__"})
        case _:
            raise ValueError(f"expected -m or -c: {words}")


if __name__ == "__main__":
    _preload()
    _become(**_serve())
