"""Quorums and other settings in links. These pages need neither a server nor a browser."""

import html
import json
import re

import pytest

from ionian.cli.main import run
from ionian.explorer.site import Site
from ionian.explorer.uploads import Upload
from ionian.spec.paxos import Paxos
from ionian.spec.quorums import weighted
from tests.ionian.explorer.site_in_process import get
from tests.ionian.explorer.test_steps import GATE


def visit(site, link):
    """The status and the text of the page to which a link leads."""
    status, body = get(site, link)
    return status, html.unescape(body)


def link_in(text, name):
    return re.search(rf'href="([^"]*)"[^>]*>(<b>)?{re.escape(name)}', text)[1]


def test_the_pages_show_the_quorums_and_the_levels_ignore_them():
    site = Site(Paxos(quorums={"acceptor": weighted([1, 1, 3])}))
    assert "Quorums of acceptor: {3}." in visit(site, "/")[1]
    assert "keep it at 3" in visit(site, "/Paxos/change?acceptor=5")[1]
    assert visit(site, "/Paxos/play/2")[0] == 200
    assert visit(site, "/Paxos/rules")[0] == 200


def test_a_run_opens_with_its_own_quorums_and_keeps_them(tmp_path):
    file = tmp_path / "run.json"
    quick = ["--engine", "interpreter", "--workers", "1"]
    assert run(["break", "paxos", "--rule", "quorums-intersect", *quick, "--json", str(file)]) == 0
    (row,) = json.loads(file.read_text("utf-8"))["rules"]
    assert row["quorums"] == {"acceptor": "explicit:1/2,3"}
    site = Site(Paxos())
    _, text = visit(site, site.open(Upload("run.json", file.read_bytes())))
    assert "Broken: agreement" in text
    of = link_in(text, "Graph").partition("?")[2]
    for link in (
        link_in(text, "← Back"),
        link_in(visit(site, link_in(text, "Start"))[1], "ballot 0 asks all"),
        f"/Paxos/change?{of}&toggle=keep-the-promise",
    ):
        assert "Quorums of acceptor: {1}, {2,3}." in visit(site, link)[1]
    saved = visit(site, link_in(text, "a file (ITF)"))[1]
    assert visit(site, site.open(Upload("run.itf.json", saved.encode())))[1] == text
    assert "Quorums of" not in visit(site, link_in(text, "Start again with the usual"))[1]


def test_the_quorums_of_a_link_are_checked_and_no_level_has_them():
    site = Site(Paxos())
    for wrong in ("acceptor=weighted:1,1,3", "acceptor=explicit:4", "ballot=explicit:1"):
        assert visit(site, f"/Paxos?with-quorums={wrong}")[0] == 400
    links = ("/Paxos/play/1", "/Paxos/play/1?with-quorums=acceptor=explicit:1")
    assert ["Level 1" in visit(site, link)[1] for link in links] == [True, False]


@pytest.mark.parametrize(
    ("old", "new", "status"),
    [("ask first", "ask before", 400), ("Node", "Guest", 400), ("Gate", "Door", 404)],
    ids=["rule", "sort", "class"],
)
def test_the_steps_of_a_link_are_offered_after_a_name_has_changed(load_spec, old, new, status):
    def site_of(text):
        sort = "guest" if "Guest" in text else "node"
        module = load_spec(f"{text}\n    default_scope = Scope({sort}=2)\n")
        return Site((getattr(module, "Gate", None) or module.Door)())

    _, text = visit(site_of(GATE), "/Gate?without=ask-first")
    link = link_in(text, "wake(n=n2)")
    site = site_of(GATE.replace(old, new))
    refused, text = visit(site, link)
    assert refused == status
    _, text = visit(site, link_in(text, "Try the same steps"))
    # The members of a renamed sort have other names, so these are other steps.
    assert ("does not fit" if new == "Guest" else "Step 1: wake(n=n2)") in text
    assert "Try the same" not in visit(site, re.sub("[A-Z]{5}", "", link))[1]
