"""A process does not fork where its child could start no thread."""

import subprocess
import sys

import pytest

pytestmark = [pytest.mark.inside, pytest.mark.needs("fork")]

PROGRAM = """
import os, threading
from ionian.platforms.forks import allow_forks_beside, may_fork

allow_forks_beside(threading.Thread(target=threading.Event().wait, daemon=True)).start()
threading.Thread.start = lambda _: os.write(2, b"aborts") and os._exit({status})
print(may_fork())
"""


@pytest.mark.parametrize("status", [0, 127])
def test_a_trial_decides_and_prints_nothing(status):
    command = [sys.executable, "-c", PROGRAM.format(status=status)]
    ended = subprocess.run(command, capture_output=True, text=True, check=True)
    assert (ended.stdout, ended.stderr) == (f"{status == 0}\n", "")
