"""docs/how-to/simulate-a-cluster.md: its output is current, and its example topology works."""

import json
import re
from pathlib import Path

import pytest

from benchmarks.latency import PAGE, PICTURE, TRANSCRIPT, transcript
from ionian.cli.main import run
from ionian.impl.latency.topology import shipped
from tests.docs.pages import section

TEXT = PAGE.read_text(encoding="utf-8")
SHOWN = {found[1]: found[0] for found in TRANSCRIPT.finditer(TEXT)}


@pytest.mark.slow
@pytest.mark.parametrize("command", SHOWN)
def test_the_shown_output_is_current(command: str) -> None:
    assert transcript(TEXT, command) == SHOWN[command], "python -m benchmarks.latency --write"


def test_the_section_begins_with_the_plain_command_and_names_every_topology() -> None:
    assert list(SHOWN) == ["latency"]
    for name in shipped():
        assert f"`{name}`" in TEXT
        assert (
            run(["latency", "--topology", name, "--operations", "2", "--crashes", "1", "--stats"])
            == 0
        )


def test_the_command_for_json_and_a_picture_runs(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    pytest.importorskip("matplotlib", reason="needs pip install -e '.[graph]'")
    (block,) = re.findall(r"```sh\n(.*?)```", TEXT, flags=re.DOTALL)
    (own,) = re.findall(r"```toml\n(.*?)```", TEXT, flags=re.DOTALL)
    monkeypatch.chdir(tmp_path)
    Path("my-regions.toml").write_text(own, encoding="utf-8")
    (command,) = (line.split()[1:] for line in block.splitlines())
    assert run([*command, "--operations", "5", "--crashes", "1"]) == 0
    assert "Writes stop if frankfurt is lost." in capsys.readouterr().out
    assert Path("figures.svg").exists()
    found = json.loads(Path("figures.json").read_text(encoding="utf-8"))
    fields = {*found["clusters"][0], *found["figures"][0]}
    keys = section("reference/cli.md", "JSON")
    row = "".join(re.findall(r"^- `(?:clusters|figures)`: .*(?:\n  .*)*", keys, flags=re.MULTILINE))
    assert fields | {"clusters", "figures"} == set(re.findall(r"`(\w+)`", row))


def test_links_and_files_lead_somewhere() -> None:
    assert PICTURE.exists()
    root = PAGE.parents[2]
    for file in re.findall(r"`((?:impl|docs)/[\w/.]+)`", TEXT):
        assert (root / file).exists(), file
