"""Each upload of a class is reported, and the right file of it is graded."""

import csv
import json
import shutil
from pathlib import Path

import pytest

from ionian.checks.grading.submissions import submissions_in
from ionian.cli.main import run
from tests.conformance.labs.lab_files import SKELETONS

NODE = b"class Node:\n    pass\n"
SKELETON = (SKELETONS / "my_raft.py").read_bytes()


def uploaded(folder, files):
    for name, content in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content)
    (submission,) = submissions_in(folder, "raft")
    return submission


@pytest.mark.parametrize(
    ("files", "passed_over"),
    [
        ({"a.PY": b"def"}, ""),
        ({"a.py.txt": NODE}, ""),
        ({"__a.py": NODE, ".DS_Store": b"", "__MACOSX/a.py": NODE}, ""),
        ({"a/my_raft (1).py": b"def", "a/notes.pdf": b"\xff"}, ""),
        ({"a/src/raft.py": NODE + b"def", "a/test.py": b"from raft import Node"}, ""),
        ({"a/raft.py": NODE.decode().encode("utf-8-sig"), "a/my_raft.py": b""}, ""),
        ({"a/raft.py": NODE.decode().encode("utf-16"), "a/util.py": b""}, ""),
        ({"a/raft.py": NODE, "a/env/lib/site-packages/my_raft.py": NODE}, ""),
        ({"a/final.py": NODE, "a/my_raft.py": SKELETON}, "my_raft.py"),
        ({"a/raft.py": NODE, "a/raft.py~": NODE}, "raft.py~"),
        ({"a/raft.py": NODE, "a/later.zip": b""}, "later.zip"),
        ({"a/my_raft.py": b"from node import *", "a/node.py": NODE}, "node.py"),
        ({"a/my_raft.py": b"class Nod: pass", "a/old/first.py": NODE}, "old/first.py"),
        ({"a/my_raft.py": SKELETON, "a/README.md": b"```\n" + NODE + b"```"}, "README.md"),
        ({"a/solution.txt": NODE, "a/my_raft.py": SKELETON}, "my_raft.py"),
    ],
)
def test_the_first_file_is_the_solution(files, passed_over, tmp_path):
    submission = uploaded(tmp_path, files)
    assert submission.file == tmp_path / next(iter(files))
    assert submission.first_failure is None
    assert submission.note.partition(", but not ")[2] == passed_over


@pytest.mark.parametrize(
    ("files", "reason"),
    [
        ({"a.ZIP": NODE}, "a.ZIP is an archive; unpack it"),
        ({"a/lab.tar.gz": b"", "a/run.py": b""}, "lab.tar.gz is an archive; unpack it"),
        ({"a/lab.zip": b"", "a/my_raft.py": SKELETON}, "lab.zip is an archive; unpack it"),
        ({"a/b.py": b"", "a/c.py": b""}, "no file in this folder defines the class Node"),
        ({"a/b.py": NODE, "a/new/c.py": NODE}, "b.py and new/c.py each have the class Node"),
    ],
)
def test_an_upload_without_a_single_solution_gets_the_reason(files, reason, tmp_path):
    submission = uploaded(tmp_path, files)
    assert not submission.remaining
    assert submission.first_failure.message.startswith(reason)


@pytest.fixture
def grade(tmp_path, monkeypatch, capsys):
    """Grades the folder `class`, in which `a.py` passes. Returns the status and the JSON."""

    def pass_all(submissions, **_):
        for each in submissions:
            each.end("conforms", "")

    def graded():
        status = run(["lab", "grade-all", "raft", "class", "--json", "json", "--csv", "csv"])
        result = json.loads(Path("json").read_text())
        rows = [row[0] for row in csv.reader(Path("csv").read_text("utf-8").splitlines())]
        assert rows[1:] == [each["name"] for each in result["submissions"]]
        report = " ".join(capsys.readouterr().out.split())
        for each in result["other_files"]:
            assert f"not graded: {each['name']}: {each['reason']}" in report
        return status, result

    monkeypatch.setattr("ionian.cli.implementations.lab.grade_all", pass_all)
    monkeypatch.chdir(tmp_path)
    Path("class").mkdir()
    Path("class/a.py").write_bytes(NODE)
    return graded


def names(rows):
    return [row["name"] for row in rows]


@pytest.mark.parametrize("name", ["README.md", "b.pdf"])
def test_a_document_is_listed_apart_and_does_not_decide_the_status(name, grade):
    Path("class", name).write_bytes(b"\xff")
    status, result = grade()
    assert (status, names(result["submissions"])) == (0, ["a.py"])
    (other,) = result["other_files"]
    assert other["name"] == name
    assert "this file does not define the class Node" in other["reason"]


@pytest.mark.parametrize("name", ["b.py.txt", "b"])
def test_a_misnamed_solution_with_a_typo_keeps_its_row(name, grade):
    Path("class", name).write_bytes(b"clas Node:\n    def on_timeout(self): pass\n")
    status, result = grade()
    assert (status, names(result["submissions"])) == (1, ["a.py", name])


def packed(form, files):
    for name, content in files.items():
        Path("packed", name).parent.mkdir(parents=True, exist_ok=True)
        Path("packed", name).write_bytes(content)
    return Path(shutil.make_archive("class/download", form, "packed"))


@pytest.mark.parametrize("form", ["zip", "gztar"])
@pytest.mark.parametrize("place", ["class", "class/download"])
def test_an_unpacked_archive_is_listed_apart(form, place, grade):
    archive = packed(form, {"b/my_raft.py": NODE, "__MACOSX/b": b"deleted"})
    shutil.unpack_archive(archive, place)
    shutil.rmtree(Path(place, "__MACOSX"))
    status, result = grade()
    assert (status, len(result["submissions"])) == (0, 2)
    assert names(result["other_files"]) == [archive.name]


def test_the_files_may_have_left_the_top_folder_of_their_archive(grade):
    archive = packed("zip", {"week 5/a.py": NODE})
    status, result = grade()
    assert (status, names(result["other_files"])) == (0, [archive.name])


@pytest.mark.parametrize(
    "files",
    [
        {"a.py": NODE, "b.py": NODE},
        {"a.py": NODE.replace(b"pass", b"x=12")},
        {".hidden": b""},
        None,
    ],
    ids=["partly unpacked", "another version", "empty", "damaged"],
)
def test_any_other_archive_is_a_submission_that_fails(files, grade):
    if files is None:
        Path("class/download.zip").write_bytes(b"\xff")
    else:
        packed("zip", files)
    status, result = grade()
    assert (status, names(result["submissions"])) == (1, ["a.py", "download.zip"])
    assert "download.zip is an archive" in result["submissions"][1]["stages"][0]["message"]


@pytest.mark.parametrize("text", [b"from bob import Node", b"import os\nimport bob\n" + NODE])
def test_a_file_that_imports_another_submission_gets_a_note(text, tmp_path):
    (tmp_path / "ann.py").write_bytes(text)
    (tmp_path / "bob.py").write_bytes(NODE)
    ann, bob = submissions_in(tmp_path, "raft")
    assert ann.note == (
        "cannot import bob.py; if that is the same student's work, move the files into a subfolder"
    )
    assert not bob.note


def test_documents_alone_are_no_class(tmp_path, capsys):
    (tmp_path / "notes.md").touch()
    assert run(["lab", "grade-all", "raft", str(tmp_path)]) == 2
    assert "has no submission" in " ".join(capsys.readouterr().err.split())


def test_the_table_is_printed_and_an_earlier_output_is_no_student(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    uploaded(tmp_path, {"a.zip": b""})
    command = ["lab", "grade-all", "raft", ".", "--csv", "-", "--json"]
    for _ in range(2):
        assert run([*command, "grades.json"]) == 1
        out, err = capsys.readouterr()
        assert [row[0] for row in csv.reader(out.splitlines())] == ["submission", "a.zip"]
        assert "unpack it" in err
    assert run([*command, "-"]) == 2
