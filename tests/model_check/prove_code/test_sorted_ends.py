"""For any size, the ends of a list that is sorted by a key are those of CPython."""

import random

import pytest

from ionian.model_check.prove_code.code.loaded_code import Program
from ionian.model_check.prove_code.values.clusters import Cluster
from ionian.model_check.prove_code.values.signals import Undecided
from tests.model_check.prove_code.programs import imported, in_cpython
from tests.model_check.prove_code.test_per_node_containers import _allows

pytestmark = pytest.mark.slow
PROGRAM = """
def run(ids, a, b, s, d):
    items, shift = [(v, n) for n, v in d.items()], 1
    {}
"""
KEYS = ["None", "lambda x: x[0]", "lambda x: (x[0] + shift) % 3", "lambda x: (-x[0], x[1])"]
SORTS = ["items = sorted(items, key={}, reverse={})", "items.sort(key={}, reverse={})"]


@pytest.fixture(autouse=True)
def spare(monkeypatch):
    monkeypatch.setattr(Cluster, "has_a_spare", True)


def allows(body, folder, d, wanted=None):
    """The spare node holds the result. Each other node is the arbitrary one in turn."""
    ids = (1, 2, 3, 4)
    with imported(PROGRAM.format(body), folder) as module:
        wanted = wanted or in_cpython(module.run, (ids, 1, 2, set(), d)).value
        holder = max(2, wanted[1]) if d else 2
        wanted = tuple(wanted) if d else wanted
        with Program(module.__name__).rewritten():
            watched = [(1, holder, last) for last in ids[1:] if last != holder]
            return all(_allows(module.run, wanted, ids, each, set(), d) for each in watched)


def test_an_end_allows_the_result_of_cpython(tmp_path):
    chance = random.Random(0)
    for _ in range(30):
        sort = chance.choice(SORTS).format(chance.choice(KEYS), chance.random() < 0.5)
        place = chance.choice(["0", "-1", "len(items) - 1"])
        d = {n: chance.randrange(3) for n in chance.sample(range(1, 5), chance.randrange(5))}
        body = f"{sort}; shift = 2; return items[{place}]"
        assert allows(body, tmp_path, d), (body, d)


def test_an_end_allows_no_other_item(tmp_path):
    assert not allows("return sorted(items)[-1]", tmp_path, {1: 0, 2: 1, 3: 2}, wanted=(1, 2))


@pytest.mark.parametrize(
    "body",
    [
        "return sorted(items)[1]",
        "return sorted(items)[:2][0]",
        "items.sort(); return items[0] and items[-1]",
        "items.sort(); items.append((0, 1)); return items[-1]",
        "items.sort(key=lambda x: x[0] if items else 0); return items[0]",
    ],
)
def test_another_use_is_refused(body, tmp_path):
    with pytest.raises(Undecided):
        allows(body, tmp_path, {1: 0, 2: 1, 3: 2})
