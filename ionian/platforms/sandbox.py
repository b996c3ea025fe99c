"""Runs a module of Ionian that executes untrusted code, inside bubblewrap (`bwrap`) on Linux.

The sandbox is an empty file system, into which only these are mounted:

- read-only: the system's programs and libraries, Python, its packages, and Ionian's own folders;
- writable: one folder of the caller's choice. Parts of it serve as `/tmp` and `/dev/shm`, which
  are therefore private, and take no memory.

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
_TEMPORARY = {"tmp": "/tmp", "shm": "/dev/shm"}
_HOW_TO_ALLOW = """\
Allow bwrap to create user namespaces. On Ubuntu, load its AppArmor profile:
  sudo apt install apparmor-profiles
  sudo apparmor_parser -r /usr/share/apparmor/extra-profiles/bwrap-userns-restrict
Elsewhere, the sysctls user.max_user_namespaces and kernel.unprivileged_userns_clone
must not be 0. Most containers forbid namespaces, so grade on their host."""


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
    # These come first, because the other folders may be below `/tmp`.
    for name, path in _TEMPORARY.items():
        (sandbox / name).mkdir(exist_ok=True)
        words += ["--bind", str(sandbox / name), path]
    for path in map(str, readable):
        words += ["--ro-bind-try", path, path]
    words += ["--bind", str(sandbox), str(sandbox), "--remount-ro", "/dev", "--remount-ro", "/"]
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


def limit_memory(size: int) -> None:
    """On Linux, limit the address space of this process, and of each that it starts, in bytes."""
    if sys.platform == "linux":
        import resource  # noqa: PLC0415  # Windows has none

        _, present = resource.getrlimit(resource.RLIMIT_AS)
        limit = size if present == resource.RLIM_INFINITY else min(size, present)
        resource.setrlimit(resource.RLIMIT_AS, (limit, limit))


def why_unavailable() -> str:
    """Why Python cannot run in a sandbox here, and how to allow it. Empty if it can."""
    if sys.platform != "linux":
        return "it needs Linux; grade on a Linux machine"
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
    return f"{said or f'bwrap has ended with status {trial.returncode}'}\n{_HOW_TO_ALLOW}"


def _own_folders() -> list[Path]:
    """Those of the protocols come first, because a copy of one may replace the installed one."""
    folders = map(folder_of, FOLDERS)
    return [*(folder for folder in folders if folder.parent != PACKAGE), PACKAGE]


def _package_folders() -> list[Path]:
    """The rest of `sys.path` is Python's own, or the user's."""
    entries = (Path(entry).absolute() for entry in sys.path)
    return [entry for entry in entries if entry.name in ("site-packages", "dist-packages")]
