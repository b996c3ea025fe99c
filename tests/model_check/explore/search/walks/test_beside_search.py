"""Random walks get a share of a long search, and find what is too deep for it."""

import json
import time
from dataclasses import replace

import pytest

from ionian import Scope, check
from ionian.cli.main import run
from ionian.model_check.explore.common.contract import AuditError, Options, Save
from ionian.model_check.explore.common.effort import OVERTAKEN
from ionian.model_check.explore.search.walks import beside_search, time_share
from ionian.model_check.explore.search.walks.corpus import CorpusEngine, CorpusWalker
from ionian.spec.raft import Raft
from tests.model_check.explore.search.boxes import small_clusters as small
from tests.model_check.explore.search.boxes.random_clusters import action, claim, cluster

pytestmark = pytest.mark.slow

# The shared variable makes each step a level of its own, for boxes and diagrams too.
RISE = action("rise", "n: Node", [], ["self.round[n] += 1", "self.done = not self.done"])
LOW = "all(self.round[n] < 12 for n in Node)"


def climbing(*parts):
    return cluster(RISE, small.SWITCH, *parts, nodes=3, rounds=13)


@pytest.fixture
def turns_at_once(monkeypatch):
    monkeypatch.setattr(time_share, "FIRST_TURN", 1e-9)
    monkeypatch.setattr(beside_search, "seconds_for_walks", lambda _: 0.6)


def test_the_share_grows_and_costs_a_short_search_less_than_a_tenth(monkeypatch):
    monkeypatch.setattr(time_share, "FIRST_TURN", 4)
    shares = [round(time_share.seconds_for_walks(s) / s, 3) for s in (1, 10, 30, 60, 90, 9000)]
    assert shares == [0, 0.08, 0.08, 0.165, 0.25, 0.25]


@pytest.mark.usefixtures("turns_at_once")
@pytest.mark.parametrize("method", ["symmetry", "cover", "boxes", "diagrams", "save"])
def test_a_walk_ends_each_search_with_a_shortened_run(method, load_spec, tmp_path):
    spec = load_spec(climbing(small.safe(LOW))).Cluster
    options = {method: Save(tmp_path / "saved") if method == "save" else True}
    found = check(spec, walks=True, workers=2, **options)
    assert (found.property, found.found_by_walk, found.stopped) == ("safe", True, "")
    assert [step.action for step, _ in found.trace.steps] == ["rise"] * 12
    assert found.fallbacks[-1].reason == OVERTAKEN


@pytest.mark.parametrize("method", ["symmetry", "cover", "boxes", "diagrams"])
def test_the_speed_of_the_machine_changes_nothing(method, load_spec, monkeypatch):
    monkeypatch.setattr(time_share, "FIRST_TURN", 3e-4)
    monkeypatch.setattr(beside_search, "seconds_for_walks", lambda _: 0.6)
    spec, found = load_spec(climbing(small.safe(LOW))).Cluster, []
    for speed in (1e-3, 1e4):
        with monkeypatch.context() as patch:
            patch.setattr(time, "perf_counter", lambda k=speed: k * time.monotonic())
            result = check(spec, walks=True, **{method: True})
        assert result.found_by_walk
        found.append((result.trace.steps, result.distinct_states, result.depth))
    assert found[0] == found[1]
    assert found[0][1] > 1


def test_the_boxes_of_an_unfinished_first_round_are_counted(load_spec, monkeypatch):
    monkeypatch.setattr(time_share, "FIRST_TURN", 1e-9)
    monkeypatch.setattr(beside_search, "seconds_for_walks", lambda _: 0.6)
    found = check(load_spec(climbing(small.safe(LOW))).Cluster, walks=True, boxes=True)
    assert (found.found_by_walk, found.distinct_states) == (True, 1)
    assert "before the search had counted its states" in str(replace(found, distinct_states=0))


@pytest.mark.usefixtures("turns_at_once")
def test_the_command_says_that_the_run_may_not_be_the_shortest(load_spec, capsys, tmp_path):
    command = ["check", load_spec(climbing(small.safe(LOW))).__file__]
    assert run([*command, "--json", str(tmp_path / "out")]) == 1
    assert "it may not be the shortest" in " ".join(capsys.readouterr().out.split())
    assert json.loads((tmp_path / "out").read_text())["found_by_walk"] is True
    assert run([*command, "--no-walks"]) == 1
    assert "the fewest possible" in capsys.readouterr().out


@pytest.mark.usefixtures("turns_at_once")
def test_walks_that_find_nothing_change_nothing(load_spec):
    spec = load_spec(small.CASES["election"]).Cluster
    one, other = (check(spec, walks=walks) for walks in (True, False))
    assert (one.verdict, one.levels, one.coverage) == ("holds", other.levels, other.coverage)


def walked(protocol, walks=2000, **options):
    engine = CorpusEngine(protocol, Options(**options))
    found = CorpusWalker(engine, seed=0).walk(walks)
    return found and engine.counterexample(found)


def test_walks_keep_to_the_bounds_and_properties_of_the_search(load_spec):
    bound = claim("constraint", "early", LOW.replace("12", "11"))
    protocol = load_spec(climbing(small.safe(LOW), bound)).Cluster()
    whole = walked(protocol, max_depth=12)
    assert len(whole.steps) == 12
    assert len(walked(protocol, start=(whole.states[10],), max_depth=2).steps) == 2
    assert walked(protocol, max_depth=11) is None
    assert walked(protocol, constraints=("early",)) is None
    assert walked(protocol, properties=()) is None


def test_walks_check_steps_and_pass_over_undefined_ones(load_spec):
    back = action("back", "n: Node", [], ["self.round[n] -= 1"])
    text = climbing(back, small.safe(LOW.replace("self", "after")))
    assert len(walked(load_spec(text).Cluster()).steps) >= 12


def test_a_run_that_cpython_does_not_confirm_is_an_error(load_spec):
    engine = CorpusEngine(load_spec(climbing(small.safe(LOW))).Cluster(), Options())
    for words in ([0, 0], [0, 99 << 8]):
        with pytest.raises(AuditError, match="no violation under CPython"):
            engine.counterexample(words)


@pytest.mark.long
def test_walks_find_figure_8_with_five_nodes():
    protocol = Raft(Scope(node=5, term=4, index=2, value=1), without=("commit only",))
    assert walked(protocol, walks=100_000).violates == "leader_completeness"
