"""Applies commands in a new process, where sets of strings have a different order.

Pickle only passes the name of the user's class from a test to its own child process.
"""

import os
import pickle
import subprocess
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path

from ionian.service.replica.machine import values
from ionian.service.replica.machine.state_machine import StateMachine
from ionian.service.replica.testing.comparing import Seen, View, step

_IS_CHILD = "IONIAN_OTHER_PROCESS"


def replay(
    make: Callable[[], StateMachine], view: View | None, commands: list[bytes], hash_seed: int
) -> list[Seen] | None:
    """What is seen after each command; None if another process cannot import `make` or `view`."""
    if _IS_CHILD in os.environ:  # importing the user's module has started the test again
        return None
    try:
        job = pickle.dumps((make, view, commands))
    except pickle.PicklingError, AttributeError, TypeError:
        return None
    paths = os.pathsep.join(sys.path)
    environment = {_IS_CHILD: "1", "PYTHONHASHSEED": str(hash_seed), "PYTHONPATH": paths}
    with tempfile.TemporaryDirectory() as folder:
        answer = Path(folder, "seen")
        command = [sys.executable, "-m", __name__, str(answer)]
        subprocess.run(
            command, input=job, env=os.environ | environment, capture_output=True, check=False
        )
        seen: list[Seen] | None = values.decode(answer.read_bytes()) if answer.exists() else None
        return seen


def _main() -> None:
    make, view, commands = pickle.load(sys.stdin.buffer)
    machine = make()
    seen = [step(machine, command, view) for command in commands]
    Path(sys.argv[1]).write_bytes(values.encode(seen))


if __name__ == "__main__":
    _main()
