"""Ionian deletes and replaces only its own files, and those that the user names as an output."""

import asyncio
import os
import re
import shutil
from contextlib import closing, contextmanager
from pathlib import Path

import pytest

from ionian import IonianError, Scope, check, play
from ionian.cli.main import run
from ionian.folders import FOLDERS
from ionian.model_check.explore.common.contract import Save
from ionian.model_check.explore.saved.folder import Checkpoints, Draft
from ionian.model_check.explore.search.breadth_first import on_disk
from ionian.model_check.prove_code.paths.hints import Example, Fork, UnsatCore
from ionian.model_check.prove_code.proving import hint_files
from ionian.platforms import cache
from ionian.spec.paxos import Paxos
from website.output import replace_site

ROOT = Path(__file__).parents[2]
MD5 = "d41d8cd98f00b204e9800998ecf8427e"
TEXT = "core ideas of Raft\n"


@contextmanager
def keeping(folder, *names):
    """The user has these old files, which the body must not change."""
    for name in names:
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(TEXT)
        os.utime(folder / name, (1e9, 1e9))
    yield
    assert {name: (folder / name).read_text() for name in names} == dict.fromkeys(names, TEXT)


@pytest.fixture
def cache_root(tmp_path, monkeypatch):
    monkeypatch.setenv("IONIAN_CACHE_DIR", str(tmp_path))
    return tmp_path


@pytest.mark.parametrize("folder", [*cache.MAX_BYTES, "obligations"])
def test_trimming_the_cache(folder, cache_root):
    with keeping(cache_root / folder, "notes.txt", MD5, f"old/{MD5}"):
        cache.write("a", b"code", folder)
        cache.trim(folder, 0)
        assert not cache.file_of("a", folder).exists()


@pytest.mark.parametrize("name", ["data.csv", MD5])
def test_a_large_file_displaces_no_entry(name, cache_root):
    cache.write("a", b"code")
    os.utime(cache.file_of("a"), (1e9, 1e9))
    (cache_root / "code" / name).write_bytes(bytes(100_000))
    cache.trim("code", 50_000)
    assert cache.read("a") == b"code"


@pytest.mark.parametrize(
    "hint", [Fork("0a", "1b"), UnsatCore("0a", frozenset()), Example("0a", frozenset({("b", -1)}))]
)
def test_caching_hints(hint, cache_root):
    with keeping(cache_root, "code-hints/mine.txt"):
        hint_files.cache_hints("mine", {hint})
    hint_files.cache_hints("other", {hint})
    hint_files.cache_hints("other", {Fork("c", "d")})
    assert hint_files.read_hints(hint_files.cached_file("other")) == [Fork("c", "d"), hint]


@pytest.mark.slow
def test_resuming_a_search(tmp_path, monkeypatch):
    monkeypatch.setattr(on_disk, "SECONDS", 0.0)
    paxos = Paxos(Scope(acceptor=2, ballot=2, value=1))
    check(paxos, save=Save(tmp_path), max_depth=1)
    (tmp_path / "spilled").mkdir()
    (tmp_path / "spilled" / MD5).touch()
    with keeping(tmp_path, "spilled/notes.txt", *(f"{n:04}/table.rows" for n in range(30))):
        assert check(paxos, save=Save(tmp_path, resume=True))
    assert not (tmp_path / "spilled" / MD5).exists()
    assert len(list(tmp_path.glob("*/seal"))) > 4
    assert len(list(tmp_path.glob("*/*.lengths"))) <= 2


def test_deleting_a_search(tmp_path):
    saved = Checkpoints(Save(tmp_path), {})
    saved.seal(Draft(saved.begin()).extended(rows=[[1]]).files, {})
    Draft(saved.begin()).extended(boxes=[[1]])
    with keeping(tmp_path, "notes.txt", "0001/notes.txt"):
        saved.delete()
    assert {file.name for file in tmp_path.rglob("*")} == {"0001", "notes.txt"}


def test_opening_a_search(tmp_path):
    with keeping(tmp_path, "a/lock", "b/search.new", "c/lock", "c/search.json"):
        Checkpoints(Save(tmp_path / "a"), {}).close()
        with pytest.raises(IonianError, match="is not empty"):
            Checkpoints(Save(tmp_path / "b"), {})
        with pytest.raises(IonianError, match="is damaged"):
            Checkpoints(Save(tmp_path / "c", resume=True), {})


@pytest.mark.parametrize("name", ["Paxos.tla", "Paxos.cfg", "Voting.tla"])
def test_an_export_stops_at_a_file_of_its_name(name, tmp_path, capsys):
    command = ["export", "tla", "paxos", "--refines", "voting", "-o", str(tmp_path)]
    with keeping(tmp_path, name):
        assert run(command) == 2
    assert "move that file" in " ".join(capsys.readouterr().err.split())
    assert os.listdir(tmp_path) == [name]
    (tmp_path / name).unlink()
    assert run(command) == 0
    with keeping(tmp_path, name):
        assert run(command) == 2


def export(folder, values, *options):
    return run(
        ["export", "tla", "consensus", "--values", values, *(options or ("-o", str(folder)))]
    )


@pytest.mark.parametrize("earlier", ["exported-0.9.0", "stored/26ffad75/exported"])
def test_an_export_replaces_an_earlier_one(earlier, tmp_path):
    shutil.copytree(ROOT / "tests/data" / earlier, tmp_path, dirs_exist_ok=True)
    with (tmp_path / "Consensus.cfg").open("a") as file:
        file.write("INVARIANT Mine\n")
    for values in "45":
        assert export(tmp_path, values) == 0
        assert f"v{values}}}" in (tmp_path / "Consensus.cfg").read_text()
        (tmp_path / "Consensus.tla").unlink()
    # Without a checksum, an edit cannot be told from another scope.
    assert "INVARIANT Mine" in (tmp_path / "Consensus.cfg.old").read_text()
    assert len(list(tmp_path.glob("*.cfg*"))) == 2


def test_an_unedited_export_leaves_no_copy(tmp_path):
    shutil.copytree(ROOT / "tests/data/stored/26ffad75/exported", tmp_path, dirs_exist_ok=True)
    assert export(tmp_path, "2") == 0
    for file in tmp_path.iterdir():
        file.write_text(file.read_text().rstrip(), encoding="utf-8-sig", newline="\r\n")
    assert export(tmp_path, "3") == 0
    assert sorted(os.listdir(tmp_path)) == ["Consensus.cfg", "Consensus.tla"]


@pytest.mark.parametrize("name", ["Consensus.cfg", "Consensus.tla"])
def test_an_edited_export_is_kept(name, tmp_path):
    def texts():
        return {file.name: file.read_text() for file in tmp_path.iterdir()}

    assert export(tmp_path, "2") == 0
    (tmp_path / name).write_text(texts()[name].replace("agreement", "mine"))
    edited = texts()
    assert (export(tmp_path, "2"), texts()) == (0, edited)
    assert (export(tmp_path, "3"), texts()) == (2, edited)
    with keeping(tmp_path, f"{name}.old"):
        assert export(tmp_path, "3", f"--output={tmp_path}") == 0
    assert texts()[f"{name}.old-2"] == edited[name]
    assert "v3}" in texts()["Consensus.cfg"]


def test_a_configuration_is_not_recognized_by_its_layout_alone(tmp_path):
    command = ["export", "tla", "consensus", "-o", str(tmp_path)]
    assert run(command) == 0
    (tmp_path / "Consensus.cfg").write_text("SPECIFICATION Spec\n\nINVARIANT TypeOK\n")
    assert run(command) == 2


@pytest.mark.slow
def test_writing_queries(tmp_path, brief_cross_check, capsys):
    command = ["prove", "voting", "--workers", "1", "--smt", str(tmp_path)]
    assert run(command) == run(command) == 0
    whole = sorted(os.listdir(tmp_path))
    for part in (["--action", "vote_for"], ["--property", "agreement"]):
        assert run([*command, *part]) == 2
        assert "queries of a whole proof" in " ".join(capsys.readouterr().err.split())
        assert sorted(os.listdir(tmp_path)) == whole
    with keeping(tmp_path, min(os.listdir(tmp_path))):
        assert run(command) == 2


@pytest.mark.slow
def test_some_queries_replace_some_others(tmp_path, brief_cross_check):
    for action in ("vote_for", "init"):
        command = ["prove", "voting", "--workers", "1", "--smt", str(tmp_path), "--action", action]
        assert run(command) == 3
    assert {file.name.partition(".")[0] for file in tmp_path.glob("*.smt2")} == {"init"}


def test_saving_a_scenario(tmp_path):
    with keeping(tmp_path, "lock.py"), pytest.raises(IonianError, match="would overwrite"):
        play(Paxos, save=tmp_path / "lock.py")
    saved = Path(shutil.copy(ROOT / "tests/data/stored/b66f991/paxos.itf.json", tmp_path))
    play(Paxos, save=saved)
    assert "phase_1a" not in saved.read_text()


@pytest.mark.needs("replicas")
def test_writing_a_backup(tmp_path):
    from ionian import BlockingReplica, salvage
    from tests.service.replica.clusters import Journal

    stored = ROOT / "tests/data/stored/178ef6a1"
    folder = tmp_path / "node"
    earlier = Path(shutil.copy(stored / "notes.backup", tmp_path))
    snapshot = shutil.copy(next(stored.glob("notes/snapshot-*")), tmp_path)
    with keeping(tmp_path, "app.py"):
        with BlockingReplica(Journal(), folder=folder) as replica:
            for file in (tmp_path / "app.py", snapshot):
                with pytest.raises(ValueError, match="would overwrite"):
                    replica.backup(file)
            replica.backup(earlier)
        with pytest.raises(ValueError, match="would overwrite"):
            salvage(Journal(), folder, tmp_path / "app.py")
    assert earlier.read_bytes() != (stored / "notes.backup").read_bytes()


@pytest.mark.needs("replicas")
def test_the_folder_of_a_replica(tmp_path):
    from ionian import BlockingReplica, DamagedFile
    from tests.service.replica.clusters import Journal

    with keeping(tmp_path, "snapshot-1", "snapshot-1-0123456789abcdef.copy", "raft-log.new"):
        for command in range(3):
            with BlockingReplica(Journal(), folder=tmp_path) as replica:
                replica.submit(command)
                replica.snapshot()
    for marker in ("diverged", "quarantined"):
        with keeping(tmp_path, marker), pytest.raises(DamagedFile, match=marker):
            BlockingReplica(Journal(), folder=tmp_path).__enter__()
        (tmp_path / marker).unlink()


@pytest.mark.needs("replicas")
@pytest.mark.parametrize("slow", [{}, {"snapshot": 2.0}])
def test_the_mark_of_slowness(slow, tmp_path):
    from ionian.service.replica.disk.files import Folder
    from ionian.service.replica.member.divergence.slow_marker import SlowMarker, read_slow_methods

    with closing(Folder(tmp_path)) as folder:
        marker = SlowMarker(folder, {}, None)
        marker.store({"comparable_state": 1.0})
        marker.store(slow)
        assert read_slow_methods(folder) == slow
        with keeping(tmp_path, "slow"):
            marker.store({"comparable_state": 1.0})
            marker.store(slow)


@pytest.mark.needs("replicas")
def test_the_data_folder_of_serve(tmp_path):
    from ionian.service.etcd.services.backups import Backups
    from ionian.service.etcd.start import identity
    from ionian.service.replica.disk.files import UNFINISHED

    transit = tmp_path / identity.TRANSIT
    with keeping(tmp_path, "member.json.new"), keeping(transit, "backup.copy"):
        (transit / "backup").touch()
        (transit / f"backup.0123abcd{UNFINISHED}").touch()
        identity.store(identity.Identity(1, "c", {}), tmp_path)
        asyncio.run(Backups(None, transit).tidy())
    assert os.listdir(transit) == ["backup.copy"]


def test_building_the_site(tmp_path):
    def build(page):
        (tmp_path / page).mkdir()
        (tmp_path / page / page).touch()
        replace_site(tmp_path / page, tmp_path / "site")

    with keeping(tmp_path / "site", "CNAME", ".git/HEAD", "mine.html"):
        build("old.html")
        build("new.html")
        with pytest.raises(FileExistsError, match="mine.html"):
            build("mine.html")
    assert {page.name for page in tmp_path.glob("site/*.html")} == {"mine.html", "new.html"}


DELETING = {
    "conformance/own_raft/node.py": "a temporary folder",
    "conformance/raft/storage_tests/random_writes.py": "a temporary folder",
    "conformance/refactor_check/differential/loading.py": "a temporary folder",
    "service/replica/system/files.py": "test_the_folder_of_a_replica",
    "ionian/cli/implementations/run_real.py": "a temporary folder",
    "ionian/cli/operations/serve.py": "the new file that the same call has begun",
    "ionian/cli/shared/watch.py": "Python's bytecode of a watched file",
    "ionian/platforms/own_files.py": "the tests above",
    "service/etcd/start/server.py": "two files that a start writes",
    "ionian/platforms/cache.py": "test_trimming_the_cache",
    "model_check/explore/common/chunks.py": "the file that the same call writes",
    "model_check/prove/smt_lib/folder.py": "tests/model_check/prove/smt_lib/test_query_files.py",
    "website/output.py": "test_building_the_site",
}


def test_each_module_that_deletes_files_has_a_reason():
    deletion = re.compile(r"\.unlink\b|\brmtree\b|\.rmdir\b|\bos\.remove")
    sources = (
        file for top in ("ionian", "website", *FOLDERS) for file in (ROOT / top).rglob("*.py")
    )
    found = (file for file in sources if deletion.search(file.read_text(encoding="utf-8")))
    names = {file.relative_to(ROOT).as_posix() for file in found}
    assert names == set(DELETING), "use ionian/platforms/own_files.py, and add a test here"
