"""A process forks only where that is safe, and forgets the children that have ended."""

import subprocess
import sys

import pytest

pytestmark = [pytest.mark.inside, pytest.mark.needs("fork")]


def printed_by(program):
    command = [sys.executable, "-c", program]
    return subprocess.run(command, capture_output=True, text=True, check=True, timeout=60).stdout


UNLISTED = """
import _thread, os, time
from ionian.platforms.forks import may_fork

print(may_fork())
_thread.start_new_thread({waiting}, (os.pipe()[0], 1))
while not _thread._count():
    time.sleep(0.01)
print(may_fork())
"""


@pytest.mark.parametrize("waiting", ["os.read", "lambda *given: os.read(*given)"])
def test_a_thread_that_threading_does_not_list_forbids_a_fork(waiting):
    assert printed_by(UNLISTED.format(waiting=waiting)) == "True\nFalse\n"


WITHOUT_SIGCHLD = """
import multiprocessing, signal
from ionian.platforms.children import Child, StartMethod

signal.signal(signal.SIGCHLD, signal.SIG_IGN)
Child(lambda pipe: pipe.recv(), StartMethod.FORK).stop()
print(multiprocessing.active_children())
"""


def test_an_ended_worker_is_forgotten_if_sigchld_is_ignored():
    assert printed_by(WITHOUT_SIGCHLD) == "[]\n"
