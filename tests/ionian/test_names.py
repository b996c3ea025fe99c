"""What users import: one package, and one clear message where a package of theirs hides a part of
it.
"""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest

import ionian
import ionian.spec.language

ROOT = Path(__file__).parents[2]


def test_every_public_name_is_there() -> None:
    assert set(ionian.spec.language.__all__) < set(ionian.__all__)
    assert all(getattr(ionian, name) is not None for name in ionian.__all__)


def test_an_unknown_name_is_an_attribute_error() -> None:
    with pytest.raises(AttributeError, match="ionian has no `chekc`"):
        _ = ionian.chekc


@pytest.mark.parametrize(
    ("program", "status"),
    [(["-m", "ionian", "list"], 2), (["-c", "from ionian import check"], 1)],
    ids=["command line", "from ionian import check"],
)
def test_a_package_of_the_users_named_spec_is_named(
    tmp_path: Path, program: list[str], status: int
) -> None:
    """Python would say that `ionian.spec.language` does not exist, which helps nobody."""
    (tmp_path / "spec").mkdir()
    (tmp_path / "spec" / "__init__.py").touch()
    environment = {**os.environ, "PYTHONPATH": os.pathsep.join([str(tmp_path), str(ROOT)])}
    done = subprocess.run(
        [sys.executable, *program],
        cwd=tmp_path,
        env=environment,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == status
    last = done.stderr.splitlines()[-1]
    assert (
        f"Ionian needs its package `spec`, and Python finds {tmp_path / 'spec'}; "
        "rename yours, or run from another folder" in last
    )
    assert status == 1 or "Traceback" not in done.stderr
