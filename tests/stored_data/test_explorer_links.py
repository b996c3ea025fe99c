"""People keep the explorer's links, and the files that it opens, in notes and handouts."""

import json
from pathlib import Path
from urllib.parse import parse_qsl

import pytest

from ionian.explorer.address import read_address
from ionian.explorer.behaviours import Behaviours
from ionian.explorer.files import open_file
from ionian.explorer.game.play import Game
from ionian.explorer.view import view
from ionian.spec.paxos import Paxos
from ionian.spec.raft import Raft

FILE = Path(__file__).parents[1] / "data/stored/020426a6/explorer-links.json"
TAGGED = "a0PXQXIb1SFUUIc0YZWHCd0BXTOE"


def opened(spec, query):
    fields = parse_qsl(query)
    without = [value for name, value in fields if name == "without"]
    show = [value for name, value in fields if name == "show"]
    behaviours = Behaviours(spec())
    address = behaviours.fitted(read_address(spec(), dict(fields), without, show))
    return address, [str(step) for step, _ in behaviours.trace(address).steps]


@pytest.mark.parametrize(
    "stored", json.loads(FILE.read_text("utf-8")), ids=["raft", "paxos", "level"]
)
def test_a_link_of_0_12_0_shows_the_same_steps(stored):
    page, _, query = stored["link"].partition("?")
    address, steps = opened(Paxos if page == "/Paxos" else Raft, query)
    assert (steps, address.at) == (stored["steps"], len(steps) - 1)
    assert bool(address.show) == ("show=" in query)
    if "/play/" in page:
        assert Game(Raft()).task(8).includes(address)


def test_a_run_of_break_from_0_12_0_opens_although_it_lacks_its_quorums():
    behaviours = Behaviours(Paxos())
    address = open_file(behaviours, "run", FILE.with_name("break-quorums.json.gz").read_bytes())
    assert (address.quorums, address.length) == (("acceptor=explicit:1/2,3",), 9)
    assert view(behaviours, address)["ends"].name == "agreement"


def test_the_tags_of_steps_do_not_change():
    address, steps = opened(Raft, f"path={TAGGED}")
    assert (steps[-1], address.left_out) == ("become_leader(n=n1)", ())
