"""`replay`, the explorer and saved pages agree on what a run violates."""

import json
from pathlib import Path
from urllib.parse import urlencode

import pytest

from ionian.cli.main import run
from ionian.explorer.address import Address
from ionian.explorer.site import Site
from ionian.explorer.uploads import Upload
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.spec.language import Scope
from ionian.spec.raft import Raft
from tests.ionian.explorer.site_in_process import after, get, text_of

LOCK = Path("docs/lock_service.py").read_text("utf-8")
SEMAPHORE = Path("tests/model_check/semaphore.py").read_text("utf-8")
CHECK = ["check", "--engine", "interpreter", "--workers", "1", "--itf", "run.json"]
GUARD = "self.ticket[c] == self.serving"
STOPS = "the run cannot stop after step 1, because `grant(c=c1)` is possible and fair"
FLAG = '''
from ionian import *


class Flag(Protocol):
    """Only history shows that the work is done."""

    default_scope = Scope()
    weakly_fair = ("finish",)
    is_on: bool
    is_done: History[bool]

    def init(self) -> None:
        self.is_on = False
        self.is_done = False

    @action
    def finish(self) -> None:
        self.is_done = True

    @eventually
    def it_ends(self) -> bool:
        return self.is_done
'''
BUGS = {
    "a guard": (
        LOCK.replace(GUARD, f"{GUARD} and all(self.ticket[d] is not None for d in Client)"),
        LOCK,
        STOPS,
    ),
    "weak fairness": (LOCK.replace('"grant(c)", "release"', '"release",'), LOCK, STOPS),
    "strong fairness": (
        SEMAPHORE.partition("class Strong")[0],
        SEMAPHORE.partition("class Strong")[0]
        + '    weakly_fair = ("leave",)\n    strongly_fair = ("enter(c)",)\n',
        "cannot repeat forever, because `enter(c=c1)` is possible and fair",
    ),
    "a step of history": (FLAG.replace('("finish",)', "()"), FLAG, "`finish` is possible and fair"),
}


def write_spec(folder, monkeypatch, text):
    """Each version gets a folder, because a process loads a file only once."""
    folder.mkdir()
    (folder / "protocol.py").write_text(text, encoding="utf-8")
    monkeypatch.chdir(folder)


def opened(file):
    site = Site(find_protocol("protocol.py")())
    return site, site.open(Upload("run", Path(file).read_bytes()))


def saved(site, link, kind):
    """The run of a page as a file. The link may be that of an open file."""
    if link.startswith("/file/"):
        link = f"{site.home}?{site._file(link.rpartition('/')[2])[1].first.query()}"
    return get(site, link.replace("?", f"/run.{kind}?"))[1]


@pytest.mark.parametrize("bug", BUGS)
def test_a_fixed_liveness_bug_is_reported_nowhere(tmp_path, monkeypatch, capsys, bug):
    broken, fixed, reason = BUGS[bug]
    file = str(tmp_path / "old/run.json")
    write_spec(tmp_path / "old", monkeypatch, broken)
    assert run([*CHECK, "protocol.py"]) == 1
    assert run(["replay", file]) == 0
    site, link = opened(file)
    assert "False for this run" in text_of(site, link)
    assert '"reason":null' not in saved(site, link, "html")

    write_spec(tmp_path / "new", monkeypatch, fixed)
    capsys.readouterr()
    assert run(["replay", file]) == 1
    assert reason in " ".join(capsys.readouterr().out.split())
    site, file_link = opened(file)
    assert "The run does not violate it in the present spec" in text_of(site, file_link)
    for each in (link, file_link):
        assert reason.replace("`", "") in text_of(site, each)
        assert "False for this run" not in text_of(site, each)
        assert '"reason":null' in saved(site, each, "html")
        assert "loop" not in json.loads(saved(site, each, "itf.json"))


def test_a_run_remembers_the_fairness_that_its_check_has_dropped(tmp_path, monkeypatch):
    write_spec(tmp_path / "spec", monkeypatch, LOCK)
    assert run([*CHECK, "protocol.py", "--unfair", "grant", "--json", "result.json"]) == 1
    assert run(["replay", "run.json"]) == 0
    for file in ("run.json", "result.json"):
        site, link = opened(file)
        assert "Not assumed fair: grant. False for this run" in text_of(site, link)
        assert saved(site, link, "itf.json") == Path("run.json").read_text("utf-8")


def test_a_broken_property_stays_broken(tmp_path, capsys):
    scope = Scope(node=2, term=1, index=1, value=1)
    site = Site(Raft(scope, without=("votes and terms survive a restart",)))
    steps = ("n1 starts an election in term 1", "n1 restarts", "n2 starts an election in term 1")
    address = after(site, Address.of(site.protocol), *steps)
    link = f"/Raft?{address.query()}"
    text = text_of(site, link)
    assert "Broken: terms never decrease" in text
    assert "It was broken in step 2." in text
    assert "terms never decrease is broken" in text
    assert "Can you break a property now?" not in text
    assert "Broken:" not in text_of(site, f"/Raft?{address.go(1).query()}")
    assert '"blamed":2' in saved(site, link, "html")
    graph = text_of(site, f"/Raft/graph?{urlencode({'of': address.query()})}")
    assert "Already broken in state 0: terms never decrease" in graph

    file = tmp_path / "run.json"
    file.write_text(saved(site, link, "itf.json"), encoding="utf-8")
    assert run(["replay", str(file)]) == 0
    assert "step 2 violates terms_never_decrease" in capsys.readouterr().out


STEPS = '''
from ionian import *


class Count(Ordered):
    """A number."""


class Steps(Protocol):
    """Counts to three, and is stuck there."""

    default_scope = Scope(count=4)
    count: Count

    def init(self) -> None:
        self.count = Count(0)

    @action("up")
    def up(self) -> None:
        require(self.count < 3)
        self.count += 1

    @invariant
    def is_small(self) -> bool:
        return self.count < LIMIT
'''


def graph_after(site, steps):
    address = after(site, Address.of(site.protocol), *["up"] * steps)
    return text_of(site, f"/Steps/graph?{urlencode({'of': address.query()})}")


def test_the_graph_blames_only_a_step_that_breaks_something(load_spec):
    site = Site(load_spec(STEPS.replace("LIMIT", "1")).Steps())
    assert "to a violation: 1 step" in graph_after(site, 0)
    assert "Already broken in state 0: is small" in graph_after(site, 1)
    assert "to a violation" not in graph_after(site, 1)


def test_the_graph_marks_a_deadlock(load_spec):
    text = graph_after(Site(load_spec(STEPS.replace("LIMIT", "4")).Steps()), 0)
    assert "to a violation: 3 steps" in text
    assert "3 ✗ deadlock" in text


def test_the_run_of_a_file_is_cut_where_an_edit_forbids_it(tmp_path, monkeypatch):
    write_spec(tmp_path / "old", monkeypatch, STEPS.replace("LIMIT", "3"))
    assert run([*CHECK, "protocol.py"]) == 1
    renamed = Path("run.json").read_text("utf-8").replace("is_small", "is_tiny")
    Path("run.json").write_text(renamed, encoding="utf-8")
    old, link = opened("run.json")
    digest = link.rpartition("/")[2]
    assert "1 run" in text_of(old, link)
    write_spec(tmp_path / "new", monkeypatch, STEPS.replace("LIMIT", "3").replace("< 3)", "< 2)"))
    new = Site(find_protocol("protocol.py")(), old.uploads)
    link = f"/Steps?{old._file(digest)[1].first.query()}&of-file={digest}"
    assert "Step 3, “up()”, does not fit the present version of Steps." in text_of(new, link)
