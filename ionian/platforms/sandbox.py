"""Runs a module of Ionian that executes untrusted code, inside bubblewrap (`bwrap`) on Linux.

The sandbox is an empty file system, into which only these are mounted:

- read-only: the system's programs and libraries, Python, its packages, and Ionian's own folders;
- writable: one folder of the caller's choice.

It has its own network and process ids, so it reaches no socket and no process outside. Landlock
would need no further program, but it does not stop `chmod`, nor UDP on most kernels in use.
"""

import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from ionian.folders import FOLDERS, PACKAGE, folder_of

_OF_THE_SYSTEM = (
    *("/bin", "/lib", "/lib64", "/usr/bin", "/usr/lib", "/usr/lib64", "/usr/local/lib"),
    "/etc/ld.so.cache",
)
_TO_START_PYTHON = ("LD_LIBRARY_PATH", "SYSTEMROOT")
"""The only variables that are inherited."""


def python_command(*arguments: str, sandbox: Path | None) -> list[str]:
    """Python with some arguments. With `sandbox`, it can write only to that folder."""
    python = os.path.realpath(sys.executable)
    command = [python, "-P", *arguments]
    if sandbox is None:
        return command
    # A whole prefix, or the root of a clone, may also hold the user's own files.
    base = Path(sys.base_prefix).resolve()
    of_python = [python, base / "lib", base / "lib64", Path(sys.prefix, "pyvenv.cfg")]
    readable = [*_OF_THE_SYSTEM, *of_python, *_package_folders(), *_own_folders()]
    words = [shutil.which("bwrap") or "bwrap", "--unshare-all", "--cap-drop", "ALL"]
    words += ["--die-with-parent", "--new-session", "--proc", "/proc", "--dev", "/dev"]
    for path in map(str, readable):
        words += ["--ro-bind-try", path, path]
    words += ["--bind", str(sandbox), str(sandbox), "--remount-ro", "/"]
    return [*words, "--", *command]


def minimal_environment(home: Path) -> dict[str, str]:
    """The variables with which Python finds Ionian, and keeps its files in a folder."""
    search_path = [*(folder.parent for folder in _own_folders()), *_package_folders()]
    return {
        **{name: os.environ[name] for name in _TO_START_PYTHON if name in os.environ},
        **dict.fromkeys(("HOME", "USERPROFILE", "TMPDIR"), str(home)),
        "LOGNAME": "nobody",  # `getpass` finds no list of users in the sandbox
        "PATH": os.defpath,
        "PYTHONHASHSEED": "0",  # the order of a set of strings must not change a result
        "PYTHONPATH": os.pathsep.join(map(str, dict.fromkeys(search_path))),
        "PYTHONUTF8": "1",
        "OPENBLAS_NUM_THREADS": "1",  # NumPy's threads would count as the code's processor time
    }


def why_unavailable() -> str:
    """Why Python cannot run in a sandbox here. Empty if it can."""
    if sys.platform != "linux":
        return "it needs Linux"
    if shutil.which("bwrap") is None:
        return "bwrap is missing; install the package bubblewrap"
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        trial = subprocess.run(
            python_command("-c", "import ionian.spec, psutil", sandbox=folder),
            cwd=folder,
            env=minimal_environment(folder),
            stdin=subprocess.DEVNULL,
            capture_output=True,
            check=False,
        )
    if trial.returncode == 0:
        return ""
    said = trial.stderr.decode(errors="replace").strip().rpartition("\n")[2]
    return said or f"bwrap has ended with status {trial.returncode}"


def _own_folders() -> list[Path]:
    """Those of the protocols come first, because a copy of one may replace the installed one."""
    folders = map(folder_of, FOLDERS)
    return [*(folder for folder in folders if folder.parent != PACKAGE), PACKAGE]


def _package_folders() -> list[Path]:
    """The rest of `sys.path` is Python's own, or the user's."""
    entries = (Path(entry).absolute() for entry in sys.path)
    return [entry for entry in entries if entry.name in ("site-packages", "dist-packages")]
