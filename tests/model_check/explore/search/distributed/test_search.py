"""A distributed search agrees with a local one: statistics, coverage, witnesses, counterexample."""

import functools
import itertools
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from ionian.model_check.explore.common.contract import Options, Save, Violation
from ionian.model_check.explore.search import interpreter
from ionian.model_check.explore.search.distributed import part, search
from ionian.model_check.explore.search.distributed.search import PartsSearch, WorkerLost
from ionian.spec.language import IonianError, Scope
from ionian.spec.paxos import Paxos
from ionian.spec.raft import Raft
from tests import search_modes
from tests.search_modes import Here, answer, in_parts, without_memory

PAXOS = Scope(acceptor=3, ballot=2, value=2)
SEARCHES = {
    "holds": (Paxos(PAXOS), Options()),
    "violated": (Paxos(PAXOS, without=("keep the promise",)), Options()),
    "reduced": (Raft(Scope(node=3, term=2, index=1, value=1)), Options(symmetry=True, eager=True)),
    "a limit of depth": (Raft(Scope(node=3, term=2, index=1, value=1)), Options(max_depth=9)),
    "from a state": (
        Paxos(PAXOS),
        Options(
            start=tuple(
                after for _, after in Paxos(PAXOS).successors(Paxos(PAXOS).initial_states()[0])
            )
        ),
    ),
    "deadlock": (Paxos(PAXOS), Options(deadlock=True)),
}


AT_ONCE = """
from ionian import Protocol, action, invariant

class Lamp(Protocol):
    on: bool

    def init(self):
        self.on = False

    @action
    def switch(self):
        self.on = not self.on

    @invariant
    def it_shines(self):
        return self.on
"""


@functools.cache
def expected(name: str) -> dict[str, Any]:
    return answer(search_modes.explore(*SEARCHES[name]))


@pytest.mark.slow
@pytest.mark.parametrize("name", SEARCHES)
def test_any_number_of_parts_gives_the_same_answer(
    name: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(part, "_TURN", -1)  # a level takes several turns
    for size in (3,) if name == "reduced" else (1, 2, 3, 7):
        assert answer(in_parts(*SEARCHES[name], size)) == expected(name)


def test_a_limit_ends_it_with_the_figures_so_far() -> None:
    protocol, options = Paxos(PAXOS), Options(max_memory=1)
    found = in_parts(protocol, options, 2)
    assert found.stopped.startswith("memory limit")
    assert found.distinct_states > 0


def test_a_first_state_may_violate_a_property(load_spec) -> None:
    protocol = load_spec(AT_ONCE).Lamp(Scope())
    found = in_parts(protocol, Options(), 2)
    assert answer(found) == answer(search_modes.explore(protocol, Options()))
    assert found.violation == Violation("it_shines", (0,))


@pytest.mark.slow
@pytest.mark.parametrize("name", ["holds", "violated", "a limit of depth"])
def test_a_lost_worker_costs_one_level(
    name: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The answer to each kind of call is lost at some time.

    Each new worker group has another size.
    """
    protocol, options = SEARCHES[name]
    monkeypatch.setattr(part, "_TURN", 10_000)
    sizes, lives, expanded = (
        itertools.cycle([3, 1, 4, 2]),
        itertools.cycle([1, 11, 12, 2, 13, 14, 15]),
        [],
    )

    class Mortal(Here):
        def call(self, methods: list[str], arguments: Any, seconds: float) -> list[Any]:
            self.left = getattr(self, "left", 0) or next(lives)
            self.left -= 1
            expanded.extend(arguments[0] if methods == ["expand"] else ())
            answers = super().call(methods, arguments, seconds)
            if not self.left:
                raise WorkerLost("a worker was lost")
            return answers

    found = PartsSearch(
        protocol,
        replace(options, save=Save(tmp_path)),
        lambda of_parts: Mortal(protocol, of_parts, next(sizes)),
    ).run()
    assert answer(found) == expected(name)
    assert expanded == sorted(expanded) != sorted(set(expanded))


@pytest.mark.slow
@pytest.mark.parametrize("name", ["violated", "a limit of depth", "from a state"])
def test_a_search_without_memory_moves_between_one_machine_and_many(
    name: str, tmp_path: Path
) -> None:
    """Raft comes back to states of earlier levels, and Paxos never does."""
    protocol, options = SEARCHES[name]
    resumed = replace(options, save=Save(tmp_path, resume=True))
    with without_memory():
        in_parts(protocol, replace(options, save=Save(tmp_path), max_depth=4), 2)
        search_modes.explore(protocol, replace(resumed, max_depth=7, workers=2))
        in_parts(protocol, replace(resumed, max_depth=8), 2)
        assert answer(in_parts(protocol, resumed, 3)) == expected(name)
    assert answer(search_modes.explore(protocol, resumed)) == expected(name)


def test_a_worker_that_hangs_again_and_again_ends_the_search(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(search, "LEAST_TIMEOUT", 10_000)
    waited = []

    class Hanging(Here):
        def call(self, methods: list[str], arguments: Any, seconds: float) -> list[Any]:
            if methods == ["expand"] and arguments[0] == (3,):
                waited.append(seconds)
                raise WorkerLost("no answer")
            return super().call(methods, arguments, seconds)

    found = in_parts(Paxos(PAXOS), Options(save=Save(tmp_path)), group=Hanging)
    assert found.stopped.startswith("no answer, 3 times at depth 3; the largest worker held ")
    assert waited == [10_000, 40_000, 160_000]
    unsaved = in_parts(Paxos(PAXOS), Options(), group=Hanging)
    assert unsaved.stopped == "no answer; with --save DIR, the others could have continued"
    assert unsaved.distinct_states == found.distinct_states == sum(expected("holds")["levels"][:4])


@pytest.mark.parametrize("name", ["Python", "Ionian"])
def test_a_worker_of_another_version_is_refused(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(search, "versions", lambda explorer: {**part.versions(explorer), name: "0"})
    with pytest.raises(IonianError, match=f"has another version of {name}: .*, not 0; install"):
        in_parts(Paxos(PAXOS), Options())


def test_a_worker_with_another_spec_or_without_the_folder_is_refused(tmp_path: Path) -> None:
    protocol = Paxos(PAXOS)
    with pytest.raises(IonianError, match="has another version of the spec"):
        PartsSearch(
            protocol, Options(), lambda options: Here(SEARCHES["violated"][0], options, 1)
        ).run()
    with pytest.raises(
        IonianError, match="does not see .*elsewhere; name a folder that all machines share"
    ):
        PartsSearch(
            protocol,
            Options(save=Save(tmp_path)),
            lambda _: Here(protocol, Options(save=Save(tmp_path / "elsewhere")), 1),
        ).run()


UNDEFINED = """
from ionian import Option, Protocol, Sort, action, record, require

class Node(Sort):
    pass

@record
class Vote:
    node: Node

class Careless(Protocol):
    chosen: Option[Node]
    vote: Option[Vote]

    def init(self):
        self.chosen = None
        self.vote = None

    @action
    def choose(self, n: Node):
        self.chosen = n

    @action
    def read(self):
        require(self.chosen is not None)
        self.chosen = self.vote.node
"""


def test_the_first_undefined_expression_is_reported(load_spec) -> None:
    protocol = load_spec(UNDEFINED).Careless(Scope(node=3))
    with pytest.raises(IonianError) as alone:
        interpreter.explore(protocol, Options())
    with pytest.raises(IonianError) as parts:
        in_parts(protocol, Options(), 3)
    assert str(parts.value) == str(alone.value)
