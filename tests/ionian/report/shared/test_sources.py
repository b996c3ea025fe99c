"""A command checks the files around it, or says which others it checks."""

from pathlib import Path

import pytest

from ionian import IonianError, prove_impl
from ionian.cli.main import run
from ionian.report.shared.sources import elsewhere

ROOT = Path(__file__).parents[4]


@pytest.mark.parametrize(
    "package", ["spec/raft_family/deployed_raft.py", "impl/simulation/nemesis.py"]
)
@pytest.mark.parametrize("below", [".", "docs"])
@pytest.mark.parametrize("command", [["list"], ["refine", "impl", "raft"], ["check", "my_raft.py"]])
def test_another_checkout_is_not_passed_over(
    tmp_path, monkeypatch, capsys, package: str, below: str, command: list[str]
) -> None:
    """Whoever changes a file here would be told that all is well, for the file was never read."""
    assert (ROOT / package).is_file(), "a real checkout has this file"
    (tmp_path / package).parent.mkdir(parents=True)
    (tmp_path / package).touch()
    (tmp_path / below).mkdir(exist_ok=True)
    monkeypatch.chdir(tmp_path / below)
    with pytest.raises(IonianError, match="checks the files in"):
        prove_impl("paxos", nodes=1)
    assert run(command) == 2
    out, err = capsys.readouterr()
    assert out == ""
    assert (
        f"checks the files in {ROOT}, not the {package.split('/', maxsplit=1)[0]}/ of {tmp_path}; "
        "install the latter with `pip install -e " in err
    )


@pytest.mark.parametrize(
    ("command", "checked"),
    [
        (["check", "raft"], f"spec/ in {ROOT}"),
        (["trace", "validate", "run.ndjson"], f"spec/ in {ROOT}"),
        (["refine", "raft", "voting"], f"spec/ in {ROOT}"),
        (["refine", "impl", "raft"], f"spec/ and impl/ in {ROOT}"),
        (["run", "raft"], f"impl/ in {ROOT}"),
        (["latency"], f"impl/ in {ROOT}"),
        (["linearize", "history.ndjson"], ""),
        (["check", "--help"], ""),
        (["check", "none.py"], ""),
        (["list"], ""),
        (["export", "tla", "raft"], ""),
        (["why", "log_matching"], ""),
        (["prove", "raft"], f"spec/ in {ROOT}"),
    ],
    ids=lambda v: " ".join(v) if isinstance(v, list) else "",
)
def test_elsewhere_the_checked_packages_are_named(
    tmp_path, monkeypatch, command: list[str], checked: str
) -> None:
    """Only those that the command checks; none for a spec of the user's, whose path is in the
    command.
    """
    monkeypatch.chdir(tmp_path)
    assert elsewhere(command) == checked


def test_the_last_line_names_them(tmp_path, monkeypatch, capsys) -> None:
    monkeypatch.chdir(tmp_path)
    assert run(["check", "consensus", "--engine", "interpreter"]) == 0
    assert capsys.readouterr().err.endswith(f"checked: spec/ in {ROOT}\n")


def test_it_goes_without_saying_in_the_checkout(monkeypatch, capsys) -> None:
    monkeypatch.chdir(ROOT)
    assert run(["list", "raft"]) == 0
    assert capsys.readouterr().err == ""


def test_a_project_may_have_a_folder_named_spec_and_a_raft_of_its_own(
    tmp_path, monkeypatch
) -> None:
    (tmp_path / "spec").mkdir()
    (tmp_path / "impl" / "raft").mkdir(parents=True)
    (tmp_path / "impl" / "raft" / "__init__.py").touch()
    monkeypatch.chdir(tmp_path)
    assert run(["list", "raft"]) == 0
