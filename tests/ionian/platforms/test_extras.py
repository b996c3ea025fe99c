"""Advice and places in messages hold wherever Ionian is installed."""

import shlex
import sys

import pytest

from ionian.language import errors
from ionian.platforms import extras, shell

CLONE = extras._ROOT


@pytest.fixture
def activated(tmp_path, monkeypatch):
    """An environment whose `pip` is on the PATH. Commands are quoted as in the manual."""
    monkeypatch.setattr(shell, "_is_windows", lambda: False)
    for name in ("pip", "pip.exe"):
        (tmp_path / name).touch(mode=0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setattr(sys, "executable", str(tmp_path / "python"))


def test_in_the_clone_the_command_is_that_of_the_manual(activated, monkeypatch):
    monkeypatch.chdir(CLONE)
    assert extras.install_command("explorer") == "pip install -e '.[explorer]'"


def test_in_another_folder_the_command_names_the_clone(activated, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path.parent)
    assert shlex.split(extras.install_command("ray")) == ["pip", "install", "-e", f"{CLONE}[ray]"]


def test_a_wheel_has_no_clone(activated, tmp_path, monkeypatch):
    monkeypatch.setattr(extras, "_ROOT", tmp_path)
    assert extras.install_command("serve") == "pip install 'ionian[serve]'"


@pytest.mark.parametrize("has_pip", [True, False])
def test_the_pip_of_another_python_is_not_used(activated, monkeypatch, has_pip):
    python = "/tools/ionian/bin/python"
    monkeypatch.setattr(sys, "executable", python)
    monkeypatch.setattr(extras.importlib.util, "find_spec", lambda name: has_pip or None)
    installer = f"{python} -m pip install" if has_pip else f"uv pip install --python {python}"
    assert extras.install_command("serve").startswith(f"{installer} -e ")


def test_a_place_in_an_environment_below_the_current_folder_is_short(tmp_path, monkeypatch):
    packages = tmp_path / ".venv" / "lib" / "site-packages" / "ionian"
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(errors, "_INSTALLED", packages)
    assert errors.short_path(str(packages / "spec" / "raft.py")) == "spec/raft.py"
    assert errors.short_path(str(tmp_path / "specs" / "lock.py")) == "specs/lock.py"
