"""Python may find Ionian through a symbolic link."""

import shutil
from pathlib import Path

import pytest

from ionian.language import errors

pytestmark = pytest.mark.needs("links")


def test_a_shipped_file_is_known_through_a_link_but_not_as_a_copy(tmp_path):
    original = Path(errors.__file__).parents[1] / "spec" / "raft.py"
    (tmp_path / "spec").symlink_to(original.parent)
    assert errors.is_shipped(str(tmp_path / "spec" / "raft.py"))
    assert not errors.is_shipped(shutil.copy(original, tmp_path))
