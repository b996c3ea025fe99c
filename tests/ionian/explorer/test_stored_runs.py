"""A file opens as the command line has reported it."""

import json
import shutil
from pathlib import Path

import pytest

from ionian.cli.main import run
from ionian.explorer.behaviours import Behaviours
from ionian.explorer.files import open_file
from ionian.explorer.uploads import Upload, with_upload
from ionian.explorer.view import view
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.spec.language import IonianError
from tests.ionian.explorer.browser import follow, look, rows

LOCK = Path("docs/lock_service.py").absolute()
QUICK = ["--engine", "interpreter", "--workers", "1"]
TWO_TABLES = "".join(
    f'{{:process 0, :type :{kind}, :f :{f}, :value {value}, :table "{table}"}}\n'
    for f in ("write", "read")
    for table, value in (("a", 1), ("b", 2))
    for kind in ("invoke", "ok")
)
"""A history that is linearizable only with the key `table`."""


@pytest.mark.parametrize("option", ["--json", "--itf"])
def test_a_run_that_stays_in_its_last_state_from_another_folder(tmp_path, monkeypatch, option):
    """Its twelve tickets are more than the pages once allowed."""
    (tmp_path / "specs").mkdir()
    unfair = LOCK.read_text("utf-8").replace('("grant(c)", "release")', '("release",)')
    (tmp_path / "specs/lock.py").write_text(unfair, encoding="utf-8")
    monkeypatch.chdir(tmp_path / "specs")
    assert run(["check", "lock.py", "--tickets", "12", *QUICK, option, "run"]) == 1
    monkeypatch.chdir(tmp_path)
    behaviours = Behaviours(find_protocol("specs/lock.py")())
    address = open_file(behaviours, "run", Path("specs/run").read_bytes())
    assert ("ticket", 12) in address.sizes
    page = view(behaviours, address)
    assert page["for_ever"] == "nothing happens any more"
    assert page["never"] == "every waiter gets the lock"
    shutil.copy("specs/lock.py", "other.py")
    with pytest.raises(IonianError, match="seen from the folder in which it was checked"):
        open_file(Behaviours(find_protocol("other.py")()), "run", Path("specs/run").read_bytes())


@pytest.mark.slow
def test_each_run_of_break_can_be_chosen(explore, page, tmp_path):
    file = tmp_path / "rules.json"
    run(["break", "voting", *QUICK, "--json", str(file)])
    results = json.loads(file.read_text("utf-8"))["rules"]
    # The page must not pass over a violation that it cannot see, such as that of a refinement.
    results[1]["property"] = "its_own_question"
    file.write_text(json.dumps({"spec": "voting", "rules": results}), encoding="utf-8")
    page.goto(explore("explore", "voting", "--open", str(file)))
    assert page.locator(".of-file li").count() == len(results) > 1
    follow(page.locator(".of-file").get_by_role("link", name=results[1]["rule"]))
    assert len(rows(page)) == results[1]["length"]
    assert (
        "violates its_own_question" in page.locator(".of-file li:has([aria-current])").inner_text()
    )
    look(page)


@pytest.mark.slow
def test_a_history_that_needs_a_key(raft, page, tmp_path):
    file = tmp_path / "history.edn"
    file.write_text(TWO_TABLES, encoding="utf-8")
    page.expects_refusals = True
    page.goto(f"{raft}/open")
    for key in ("", "table"):
        page.get_by_label("File").set_input_files(file)
        page.get_by_label("--key").fill(key)
        follow(page.get_by_role("button", name="Open"))
        assert ("Add --key table" in page.inner_text("main")) is not bool(key)
        look(page)
    assert page.inner_text("main h2").startswith("LINEARIZABLE")
    file.write_text(TWO_TABLES.replace(', :table "a"', ""), encoding="utf-8")
    page.goto(f"{raft}/open")
    page.get_by_label("File").set_input_files(file)
    page.get_by_label("--key").fill("table")
    page.get_by_label("--missing-key").fill("a")
    follow(page.get_by_role("button", name="Open"))
    assert page.inner_text("main h2").startswith("LINEARIZABLE")


def test_the_file_of_the_command_line_stays_open():
    first = Upload("first", b"first", is_pinned=True)
    uploads = {}
    for upload in (first, Upload("again", b"first"), *(Upload("", bytes(n)) for n in range(20))):
        uploads = with_upload(uploads, upload)
    assert (len(uploads), first.digest in uploads) == (9, True)
