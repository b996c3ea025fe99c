"""Finds code whose constants change outside of the paths, so that a caller may have other ones.

A proof makes sample nodes in plain Python, which may fill a global cache. It also imports more
modules than a caller must, and one of them may register something in the package.

The paths take each global as a constant. So they would then prove the code for values that a
caller's process does not have. Both checks compare digests of the package's globals, before and
after. That of the imports needs a fresh interpreter, and so runs this file as a program.
"""

import importlib
import json
import os
import subprocess
import sys
from collections.abc import Sequence

from ionian.model_check.prove_code.code.loaded_code import Program

_DIFFERS = 3
"""The status of the other process. Python itself ends with 1 or 2."""
_changed: set[str] = set()
"""The constants that such code has left. A second proof in this process would start from them."""


def has_changed(first: Program) -> bool:
    """Whether this process has changed the constants, since it first read them."""
    constants = Program(first.package).constants
    if constants != first.constants:
        _changed.add(constants)
    return constants in _changed


def place_changed_by(package: str, modules: Sequence[str]) -> str | None:
    """The line of a constant that importing these modules changes; empty if it has no line.

    None if the package stays the same. Raises OSError if that is unknown.
    """
    command = [sys.executable, "-P", "-m", __name__, package, *modules]
    env = os.environ | {"PYTHONPATH": os.pathsep.join(map(os.path.abspath, sys.path))}
    ended = subprocess.run(command, env=env, input=b"", capture_output=True, check=False)
    if ended.returncode not in (0, _DIFFERS):
        last_line = ended.stderr.decode(errors="replace").strip().rpartition("\n")[2]
        raise OSError(last_line or f"status {ended.returncode}")
    if ended.returncode == 0:
        return None
    return str(json.loads(ended.stdout.splitlines()[-1]))  # the code may print too


def _compare(package: str, *modules: str) -> int:
    """In a new process: import the package, then the modules, and return the exit status."""
    importlib.import_module(package)
    loaded = set(sys.modules)
    own = sorted(name for name in loaded if f"{name}.".startswith(f"{package}."))
    before = Program(package, own)
    for name in modules:
        importlib.import_module(name)
    for name in sys.modules.keys() - loaded:
        parent, _, child = name.rpartition(".")
        if parent in own:
            vars(sys.modules[parent]).pop(child, None)  # Python itself has added this name
    after = Program(package, own)
    if after.constants == before.constants:
        return 0
    sys.stdout.write(f"\n{json.dumps(before.place_of_a_difference(after))}\n")
    return _DIFFERS


if __name__ == "__main__":
    sys.exit(_compare(*sys.argv[1:]))
