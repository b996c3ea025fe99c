"""Variants that commit in a new way inherit the history and the lemmas of a commit."""

import pytest

from ionian.cli.main import run
from tests.tiers import ROOT

FOLLOWER_COMMIT = ROOT / "examples/follower_commit/variant.py"
EVERYONE_LEARNS = ROOT / "tests/data/variants/everyone_learns.py"
STALE_READ = ("--reads", "1", "--index", "2", "--terms", "1")


def says(capsys, status, *words):
    assert run([*map(str, words), "--workers", "1"]) == status
    return " ".join(capsys.readouterr().out.split())


def edited(tmp_path, old, new):
    text = FOLLOWER_COMMIT.read_text(encoding="utf-8")
    assert text.count(old) == 1
    (tmp_path / "variant.py").write_text(text.replace(old, new), encoding="utf-8")
    return tmp_path / "variant.py"


@pytest.mark.long
@pytest.mark.parametrize("base", ["durable-raft", "deployed-raft"])
@pytest.mark.parametrize("file", [FOLLOWER_COMMIT, EVERYONE_LEARNS], ids=["follower", "everyone"])
def test_the_variant_is_proved_with_all_switches(capsys, file, base):
    text = says(capsys, 0, "prove", f"{file}@{base}")
    assert "PROVED the properties hold for any cluster size" in text
    assert "with and without: members, reads, leases" in text
    assert "replaced" not in text


@pytest.mark.slow
def test_an_unwritten_copy_loses_an_entry_and_the_files_lemma_blames_the_leader(capsys):
    text = says(capsys, 1, "check", FOLLOWER_COMMIT, "--without", "announce only written entries")
    assert "VIOLATED leader_completeness" in text
    assert "(announce_write) It breaks notices_are_true" in text
    assert "commit_next_entry" not in text


@pytest.mark.long
def test_a_read_at_the_leaders_commit_index_is_stale(capsys):
    rule = "read at the announced index"
    text = says(capsys, 1, "check", FOLLOWER_COMMIT, *STALE_READ, "--without", rule)
    assert "VIOLATED no_stale_read" in text


@pytest.mark.slow
def test_a_commit_without_its_history_is_told_so(capsys, tmp_path):
    file = edited(tmp_path, "self.commit_next_entry(n, i)", "self.commit_index[n] += 1")
    text = says(capsys, 1, "check", file, "--terms", "1", "--no-broken-lemmas")
    assert "follower_commit sets commit_index, but not the history that commit_next_entry" in text
    assert "call self.commit_next_entry(n, i) instead" in text


@pytest.mark.long
def test_a_followers_unwritten_copy_is_not_proved_with_disks(capsys, tmp_path):
    file = edited(tmp_path, "self.rely_on_disk(n, i)\n        self.commit_next", "self.commit_next")
    selection = ("--action", "follower_commit", "--property", "counts_have_quorums")
    text = says(capsys, 3, "prove", f"{file}@durable-raft", *selection, "--timeout", "2")
    assert "0 of 1 obligation" in text
