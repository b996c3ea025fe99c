"""The page on compiling the core: its commands do what it says."""

import os
import re
import shutil
import subprocess
import sys
import zipfile
from pathlib import Path

import pytest

from benchmarks import compiled
from ionian.folders import FOLDERS
from tests.docs.pages import section

ROOT = Path(__file__).parents[2]
TEXT = section("how-to/embed-the-raft-core.md", "Compile the Raft core")


def test_the_module_says_whether_it_is_compiled() -> None:
    (command,) = re.findall(
        r'^python -c "(import ionian\.impl\.raft[^"]*)"$', TEXT, flags=re.MULTILINE
    )
    done = subprocess.run(
        [sys.executable, "-c", command], cwd=ROOT, capture_output=True, text=True, check=True
    )
    assert done.stdout.strip().endswith(("core.py", ".so"))


def test_the_link_leads_to_the_rates() -> None:
    assert "performance.md#cores" in TEXT
    assert "\n### Cores\n" in (ROOT / "docs" / "reference" / "performance.md").read_text(
        encoding="utf-8"
    )


@pytest.mark.long
@pytest.mark.skipif(bool(compiled.missing()), reason=compiled.missing())
def test_the_wheel_has_the_core_compiled_only_where_it_is_asked_for(tmp_path: Path) -> None:
    (command,) = re.findall(r"`IONIAN_COMPILE=1 (pip wheel [^`]*)`", TEXT)
    for name in (*FOLDERS, "ionian"):
        shutil.copytree(
            ROOT / name, tmp_path / name, ignore=shutil.ignore_patterns("__pycache__", "*.so")
        )
    for name in ("pyproject.toml", "setup.py", "README.md", "LICENSE"):
        shutil.copy(ROOT / name, tmp_path)
    for variables, extensions in (({}, False), ({"IONIAN_COMPILE": "1"}, True)):
        subprocess.run(
            [sys.executable, "-m", *command.split()],
            cwd=tmp_path,
            env=os.environ | variables,
            check=True,
        )
        (wheel,) = tmp_path.glob("*.whl")
        names = zipfile.ZipFile(wheel).namelist()
        assert (
            any(n.startswith("ionian/impl/raft/core.") and n.endswith(".so") for n in names)
            is extensions
        )
        assert {
            "ionian/impl/raft/core.py",
            "ionian/impl/latency/topologies/three-zones.toml",
        } <= set(names)
        wheel.unlink()
