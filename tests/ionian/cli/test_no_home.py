"""Every command works for a user without a home folder, as in a container with any user id."""

import re
import shlex
from pathlib import Path

import pytest

from ionian.cli.main import run
from ionian.folders import FOLDERS
from ionian.platforms import cache
from tests.json_commands import JSON_COMMANDS, STORED
from tests.tiers import ROOT

WITH_A_CACHE = [
    "check consensus --workers 1",
    "prove consensus.py --workers 1",
    "prove impl paxos --nodes 1 --call Prepare --workers 1",
]
OTHERS = [*JSON_COMMANDS, "list paxos", "why keep-the-promise", "export tla consensus -o tla"]


@pytest.fixture
def no_home(monkeypatch, tmp_path):
    for name in ("XDG_CACHE_HOME", "IONIAN_CACHE_DIR", "IONIAN_OBLIGATION_CACHE"):
        monkeypatch.delenv(name, raising=False)
    monkeypatch.setattr("os.path.expanduser", lambda path: path)  # as it does for such a user
    monkeypatch.chdir(tmp_path)
    with pytest.raises(RuntimeError, match="home directory"):
        Path.home()


@pytest.mark.usefixtures("no_home")
def test_nothing_is_kept(tmp_path):
    cache.write("a", b"code")
    assert (cache.read("a"), list(tmp_path.iterdir())) == (b"", [])


@pytest.mark.slow
@pytest.mark.usefixtures("no_home")
@pytest.mark.parametrize(
    "command", [*WITH_A_CACHE, *(pytest.param(c, marks=pytest.mark.long) for c in OTHERS)]
)
def test_a_command_gives_a_verdict(command, capsys):
    Path("consensus.py").write_bytes((ROOT / "spec/abstract/consensus.py").read_bytes())
    assert run([word.format(stored=STORED) for word in shlex.split(command)]) in (0, 1, 3)
    printed = "".join(capsys.readouterr())
    assert "home directory" not in printed
    assert ("INCONCLUSIVE" in printed) == command.startswith("induct paxos")


def test_only_the_cache_asks_for_the_user():
    asks = re.compile(r"\.home\(|expanduser|getuser|getpwuid|getlogin|\"HOME\"")
    files = (file for name in (*FOLDERS, "ionian") for file in (ROOT / name).rglob("*.py"))
    found = {f.name for f in files if asks.search(f.read_text("utf-8"))}
    assert found == {"cache_folder.py", "sandbox.py"}  # the sandbox only sets a temporary home
