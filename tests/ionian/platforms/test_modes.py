"""A replaced file keeps its permissions."""

import os
import stat

import pytest

from ionian.platforms.files import write_file

pytestmark = pytest.mark.needs("unix files")


@pytest.mark.parametrize("mode", [0o600, 0o640, 0o444, 0o666])
@pytest.mark.parametrize("name", ["file", "link"])
def test_the_mode_stays_and_the_time_is_new(mode, name, tmp_path):
    file = tmp_path / "file"
    file.write_text("old")
    file.chmod(mode)
    os.utime(file, (0, 0))
    (tmp_path / "link").symlink_to(file)
    write_file(tmp_path / name, "new")
    assert (file.read_text(), stat.S_IMODE(file.stat().st_mode)) == ("new", mode)
    assert file.stat().st_mtime > 0


def test_a_new_file_gets_the_usual_mode(tmp_path):
    (tmp_path / "usual").touch()
    write_file(tmp_path / "new", "text")
    assert (tmp_path / "new").stat().st_mode == (tmp_path / "usual").stat().st_mode


def test_the_owner_and_the_group_stay(tmp_path):
    file = tmp_path / "file"
    file.touch()
    owner = (12345, 12346) if os.geteuid() == 0 else (os.geteuid(), max(os.getgroups() or [-1]))
    os.chown(file, *owner)
    before = file.stat()
    write_file(file, "new")
    assert (file.stat().st_uid, file.stat().st_gid) == (before.st_uid, before.st_gid)
