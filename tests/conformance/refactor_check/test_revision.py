"""Reading a revision, and what is said if there is none."""

import os
import shutil

import pytest

from ionian.cli.main import run
from ionian.conformance.refactor_check.source_diff.revision import read_revision, read_working_tree
from ionian.spec.language import IonianError
from tests.conformance.refactor_check.repositories import Repository

pytestmark = pytest.mark.inside


@pytest.fixture
def repository(tmp_path, monkeypatch):
    found = Repository(tmp_path / "clone")
    for name in [name for name in os.environ if name.startswith("GIT_")]:
        monkeypatch.delenv(name)
    monkeypatch.setenv("GIT_CEILING_DIRECTORIES", str(tmp_path))
    return found


def test_a_revision_has_its_own_files(repository):
    before = read_working_tree(repository.folder)
    repository.git("tag", "--annotate", "--message=A release", "v1")
    repository.edit("impl/raft/log.py", "4096", "2048")
    repository.commit()
    for name in ("HEAD^", "v1"):
        assert read_revision(repository.folder, name).files == before
    assert read_revision(repository.folder, ":/A change").files != before


def test_ionian_may_be_a_folder_of_another_repository(repository):
    inner = repository.folder / "vendor"
    inner.mkdir()
    repository.git("mv", "impl", "vendor")
    repository.commit()
    assert read_revision(inner, "HEAD").files == read_working_tree(inner)


@pytest.mark.parametrize(
    "name", ["mian", "", "HEAD~9", "HEAD..HEAD", "^HEAD", "HEAD:impl", "--all", "f" * 40, "\x1b[2J"]
)
def test_an_unknown_revision(repository, name):
    with pytest.raises(IonianError, match="has no such commit; name one commit") as caught:
        read_revision(repository.folder, name)
    assert repr(name) in str(caught.value)


def test_a_shallow_clone(repository, tmp_path):
    repository.commit()
    repository.git("clone", "--depth=1", repository.folder.as_uri(), str(tmp_path / "shallow"))
    with pytest.raises(IonianError, match="git fetch --unshallow"):
        read_revision(tmp_path / "shallow", "HEAD^")


def test_no_repository(repository):
    shutil.rmtree(repository.folder / ".git")
    with pytest.raises(IonianError, match=f"needs a git repository at {repository.folder}; run it"):
        read_revision(repository.folder, "HEAD")


def test_no_git(repository, monkeypatch):
    monkeypatch.setenv("PATH", "")
    with pytest.raises(IonianError, match="cannot start git"):
        read_revision(repository.folder, "HEAD")


@pytest.mark.parametrize(
    ("words", "expected"),
    [
        ("raft --same", "add one, as in --against HEAD"),
        ("examples.small_raft:Node --against HEAD", "checks only the code in impl/"),
    ],
)
def test_options_that_do_not_go_together(words, expected, capsys):
    assert run(["refine", "impl", *words.split()]) == 2
    assert expected in " ".join(capsys.readouterr().err.split())
