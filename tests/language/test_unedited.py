"""Only its text, and that of its imports, makes a spec the shipped one."""

import json
import shutil
from pathlib import Path

import click
import pytest

from ionian.folders import folder_of
from ionian.generate import unedited as generator
from ionian.language import unedited
from ionian.language.introspection import own_code
from ionian.language.unedited import RECORD, is_unedited

SPECS = folder_of("spec")


def test_the_record_is_up_to_date():
    recorded = json.loads(RECORD.read_bytes())
    assert recorded == generator.digests(), "run `python -m ionian.generate`"
    recorded = json.loads(own_code.FUNCTIONS.read_bytes())
    assert recorded == generator.function_digests(), "run `python -m ionian.generate`"


def test_of_a_shipped_file_only_the_edited_functions_are_the_users(load_spec, monkeypatch):
    text = (SPECS / "paxos.py").read_text().replace("or promised <= b", "or b >= promised")
    spec = load_spec(text).Paxos
    assert len(own_code.own_functions(spec)) > 15
    monkeypatch.setattr(own_code, "is_shipped", lambda _: True)
    own = own_code.own_functions(spec)
    assert [each.tree.name for each in own] == ["at_most"]
    assert [a.name for a in spec.ir.actions if own_code.has_part_of(a, own)] == ["phase_2b"]


@pytest.mark.parametrize("line_end", ["\n", "\r\n"])
def test_a_copy_is_unedited_until_it_changes(tmp_path, line_end):
    copy = tmp_path / "mine.py"
    text = (SPECS / "paxos.py").read_text()
    copy.write_text(text, newline=line_end)
    assert is_unedited(str(copy))
    copy.write_text(text.replace("require(", "require(not ", 1), newline=line_end)
    assert not is_unedited(str(copy))


def test_a_spec_without_a_file_is_not_a_shipped_one():
    assert not is_unedited("<stdin>")


def test_an_edit_reaches_the_specs_that_import_it(tmp_path, monkeypatch):
    specs = Path(shutil.copytree(SPECS, tmp_path / "spec"))
    monkeypatch.setattr(unedited, "folder_of", tmp_path.joinpath)
    uncached = unedited._has_unedited_imports.__wrapped__
    monkeypatch.setattr(unedited, "_has_unedited_imports", uncached)
    assert is_unedited(str(specs / "raft_family/durable_raft.py"))
    with (specs / "abstract/replicated_log.py").open("a") as file:
        file.write("LIMIT = 1\n")
    assert not is_unedited(str(specs / "raft_family/durable_raft.py"))
    assert is_unedited(str(specs / "paxos.py"))


@pytest.mark.slow
def test_an_unsafe_edit_is_not_recorded(load_spec, tmp_path, monkeypatch):
    text = (SPECS / "paxos.py").read_text()
    unsafe = load_spec(text.replace("require(self.below(self.max_bal[a], m.ballot))", "pass"))
    monkeypatch.setattr(generator, "find_protocol", lambda _: unsafe.Paxos)
    monkeypatch.setattr(generator, "RECORD", tmp_path / "record.json")
    with pytest.raises(click.ClickException, match="correct the spec first"):
        generator.renew_if_safe()
    assert not generator.RECORD.exists()
