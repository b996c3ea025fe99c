"""Runs as files: what the commands write can be opened, and what a page saves can be replayed."""

import gzip
import json
import re
import zlib
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from ionian.cli.main import run
from ionian.explorer.address import read_address
from ionian.explorer.behaviours import Behaviours
from ionian.explorer.files import open_file, save_run
from ionian.explorer.view import view
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.spec.abstract.voting import Voting
from ionian.spec.language import IonianError

BREAK = ["break", "voting", "--rule", "one value per ballot", "--engine", "interpreter"]
CHECK = ["check", "voting", "--without", "one value per ballot", "--engine", "interpreter"]


@pytest.mark.parametrize(
    ("command", "option"),
    [(CHECK, "--itf"), (CHECK, "--json"), (BREAK, "--json")],
    ids=["check --itf", "check --json", "break --json"],
)
def test_a_counterexample_is_opened(tmp_path: Path, command: list[str], option: str) -> None:
    file = tmp_path / "run.json"
    run([*command, option, str(file)])
    behaviours = Behaviours(Voting())
    address = open_file(behaviours, "run", file.read_bytes())
    assert address.at == address.length
    assert address.without == ("one-value-per-ballot",)
    assert len(address.path) >= 2
    saved = save_run(behaviours, address.go(len(address.path)), "itf.json")
    (tmp_path / "saved.json").write_text(saved, encoding="utf-8")
    assert json.loads(saved)["#meta"]["ionian"]["property"]
    assert run(["replay", str(tmp_path / "saved.json")]) == 0
    assert open_file(behaviours, "run", saved.encode()) == address


def test_what_is_no_run_of_this_protocol_is_refused(tmp_path: Path) -> None:
    run([*CHECK, "--itf", str(tmp_path / "run.json")])
    text = (tmp_path / "run.json").read_text(encoding="utf-8")
    behaviours = Behaviours(Voting())
    changed = json.loads(text)
    changed["states"][1], changed["states"][2] = changed["states"][2], changed["states"][1]
    changed["#meta"]["ionian"]["without"] = []
    for wrong, message in (
        ("{", "not JSON .*line 1 column 2"),
        ('{"rules": 1}', "no counterexample"),
        ('{"format": "ionian"}', "run:1: version is missing"),
        (
            text.replace('"quorums": {}', '"quorums": {"acceptor": "explicit:9"}'),
            "each quorum must name one or more of the members 1 to 3",
        ),
        ("[]", "not a trace"),
        ("{}", "no counterexample"),
        ('{"trace": [{"state": 1}]}', "no counterexample"),
        (text.replace('"spec": "voting"', '"spec": "../evil.py"'), "this server shows voting"),
        (
            re.sub(r'"ballot": \d+', '"ballot": 65', text, count=1),
            "`ballot` must be a whole number",
        ),
        (json.dumps(changed), "is not possible in voting"),
    ):
        with pytest.raises(IonianError, match=message):
            open_file(behaviours, "run", wrong.encode())
    for data, message in (
        (gzip.compress(bytes(1 << 20)) * 100, "run: the file is larger than 64 MiB"),
        (b"\x1f\x8b" * 9, "the file is damaged"),
    ):
        with pytest.raises(IonianError, match=message):
            open_file(behaviours, "run", data)


def test_a_truncated_archive_is_refused() -> None:
    """Else a trace gets a verdict although its last lines are missing."""
    lines = gzip.decompress(
        (Path(__file__).parents[2] / "data/consul/stale-commit.ndjson.gz").read_bytes()
    ).splitlines(keepends=True)
    archive = zlib.compressobj(wbits=31)
    truncated = archive.compress(b"".join(lines[:10])) + archive.flush(zlib.Z_SYNC_FLUSH)
    with pytest.raises(IonianError, match="the compressed file ends too early"):
        open_file(Behaviours(Voting()), "run", truncated)


@pytest.mark.slow
def test_another_file_can_be_chosen_after_a_wrong_one(raft: str, page: Any) -> None:
    answer = page.request.post(
        f"{raft}/open",
        multipart={"file": {"name": "<junk>", "mimeType": "text/plain", "buffer": b"junk"}},
        timeout=0,
    )
    assert answer.status == 400
    assert "&lt;junk&gt;: the file is not JSON" in answer.text()
    assert '<input type="file"' in answer.text()


def test_an_endless_run_keeps_its_loop(tmp_path: Path) -> None:
    files = [tmp_path / "run.itf.json", tmp_path / "run.json"]
    assert (
        run(
            [
                "check",
                "tests/model_check/semaphore.py:Weak",
                "--engine",
                "interpreter",
                "--itf",
                str(files[0]),
                "--json",
                str(files[1]),
            ]
        )
        == 1
    )
    behaviours = Behaviours(find_protocol("tests/model_check/semaphore.py:Weak")())
    for file in files:
        address = open_file(behaviours, "run", file.read_bytes())
        assert view(behaviours, address)["never"] == "nobody starves"
        assert save_run(behaviours, address, "itf.json") == files[0].read_text(encoding="utf-8")


def test_a_page_is_saved_with_its_reason() -> None:
    behaviours = Behaviours(Voting())
    address = read_address(behaviours.usual, {}, [])
    assert "A run of" in save_run(behaviours, address, "html")


@pytest.mark.slow
def test_a_file_is_opened_and_saved_in_the_browser(
    explore: Callable[..., str], page: Any, tmp_path: Path
) -> None:
    run([*CHECK, "--itf", str(tmp_path / "run.json")])
    page.goto(explore("explore", "voting", "--open", str(tmp_path / "run.json")))
    assert page.get_by_role("heading", name="Broken:").first.is_visible()
    with page.expect_download() as download:
        page.get_by_role("link", name="a page").click()
    assert "VIOLATED" in download.value.path().read_text(encoding="utf-8")
