"""The commands in the example for Consul give the verdicts that it names."""

import os
import re
import shlex
import shutil
import socket
import subprocess
import sys
from pathlib import Path

import pytest

from examples import consul_history
from ionian.cli.main import run

ROOT = Path(__file__).parents[2]
RECORD, CHECK = re.findall(r"^    (unshare .*\n.*|ionian .*)", consul_history.__doc__, re.MULTILINE)


@pytest.mark.parametrize(
    ("interfaces", "message"),
    [(["lo", "eth0"], "only loopback"), (["lo"], "`consul` is not on the PATH")],
)
def test_the_example_says_what_it_needs(interfaces, message, tmp_path, monkeypatch, capsys):
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setattr(socket, "if_nameindex", lambda: list(enumerate(interfaces)))
    monkeypatch.setattr(sys, "argv", ["consul_history.py", "stale", str(tmp_path / "history")])
    with pytest.raises(SystemExit, match="2"):
        consul_history.main()
    assert message in capsys.readouterr().err


@pytest.mark.long
@pytest.mark.parametrize(
    ("mode", "verdict"), [("consistent", "LINEARIZABLE"), ("stale", "NOT LINEARIZABLE")]
)
def test_consul_has_the_verdict(mode, verdict, tmp_path, monkeypatch, capsys):
    if not all(map(shutil.which, ("consul", "unshare", "ip"))):
        pytest.skip("needs Linux with `unshare` and `ip`, and `consul` on the PATH")
    if subprocess.run(["unshare", "-rn", "true"], check=False).returncode:
        pytest.skip("needs the right to make user namespaces")
    (tmp_path / "examples").symlink_to(ROOT / "examples")
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("PATH", str(Path(sys.executable).parent), prepend=os.pathsep)
    command = shlex.split(RECORD.replace("consistent", mode))
    printed = subprocess.run(command, capture_output=True, text=True, check=False, timeout=300)
    assert printed.returncode == 0, printed.stderr
    assert re.search(r"1 x kill: median outage .*\n1 x pause: median outage", printed.stdout)
    run(CHECK.split()[1:])
    assert re.search(f"^{verdict} ", capsys.readouterr().out, flags=re.MULTILINE)
