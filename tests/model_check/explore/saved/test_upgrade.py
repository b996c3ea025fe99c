"""A saved search belongs to its spec, not to the generated code. Folders of format 2 resume."""

import shutil
from pathlib import Path

import pytest

from ionian.cli.main import run
from ionian.model_check.explore.common.contract import Options, Save
from ionian.spec.language import IonianError
from tests.search_modes import answer, explore, in_parts

OLD = Path(__file__).parents[3] / "data" / "format_2"
TEXT = (OLD / "counter.py").read_text(encoding="utf-8")
CHANGES = {"guard": ("[n] >= 0", "[n] != 2"), "invariant": ("<= 3", "<= 2")}


def options(folder=None, resume=True, **more):
    return Options(symmetry=True, deadlock=True, save=folder and Save(folder, resume), **more)


@pytest.mark.slow
@pytest.mark.parametrize(("name", "search"), [("halfway", in_parts), ("finished", explore)])
def test_an_old_folder_continues_with_its_spec_only(name, search, load_spec, tmp_path):
    folder = shutil.copytree(OLD / name, tmp_path / name)
    for change in CHANGES.values():
        changed = load_spec(TEXT.replace(*change)).Counter()
        with pytest.raises(IonianError, match="at depth 3.*; resume with the spec that started it"):
            search(changed, options(folder))
    protocol = load_spec(TEXT).Counter()
    with pytest.raises(IonianError, match="steps deep already"):
        search(protocol, options(folder, max_depth=2))
    assert "recomputed" in search(protocol, options(folder, max_time=1e-9)).warnings[0]
    for _ in range(2):
        assert answer(search(protocol, options(folder))) == answer(explore(protocol, options()))


def test_comments_may_change_and_meanings_may_not(load_spec, tmp_path):
    folder = tmp_path / "search"
    explore(load_spec(TEXT).Counter(), options(folder, resume=False, max_depth=1))
    for change in CHANGES.values():
        with pytest.raises(IonianError, match="has a search with spec digest"):
            explore(load_spec(TEXT.replace(*change)).Counter(), options(folder))
    reworded = load_spec("# moved\n" + TEXT.replace("Node n counts", "One more")).Counter()
    assert explore(reworded, options(folder)).distinct_states == 20


def test_an_old_folder_keeps_the_defaults_of_its_time(tmp_path, capsys):
    spec, folder = tmp_path / "wider_counter.py", shutil.copytree(OLD / "halfway", tmp_path / "old")
    spec.write_text(TEXT.replace("node=3", "node=4"), encoding="utf-8")
    assert run(["check", str(spec), "--resume", str(folder), "--nodes", "4"]) == 2
    assert run(["check", str(spec), "--resume", str(folder)]) == 0
    assert "20 states" in capsys.readouterr().out
