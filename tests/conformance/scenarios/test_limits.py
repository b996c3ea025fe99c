"""Limits in the code become small for one run, and only for this run."""

import importlib
import sys
from textwrap import dedent

import pytest

from ionian.conformance.campaign import IMPLEMENTATIONS
from ionian.conformance.raft.cluster import RaftCluster
from ionian.conformance.scenarios.limits import fixed_numbers, limits_of, limits_restored, set_limit
from ionian.conformance.scenarios.replay import Play
from ionian.impl.raft import log

pytestmark = pytest.mark.inside


def test_a_limit_holds_until_the_end_of_the_run():
    before = log.MAX_BATCH_ENTRIES
    with limits_restored():
        c = RaftCluster(1)
        c.limit("MAX_BATCH_ENTRIES", 2)
        assert log.MAX_BATCH_ENTRIES == 2
        assert c.moves == [("limit", "MAX_BATCH_ENTRIES", 2)]
    assert before == log.MAX_BATCH_ENTRIES


def test_a_limit_that_a_refactor_has_removed_is_skipped():
    with limits_restored():
        RaftCluster(1).limit("MAX_OF_SOMETHING_ELSE", 2)
    assert "MAX_OF_SOMETHING_ELSE" not in limits_of("ionian.impl.raft")


def test_the_limits_of_the_implementations_are_all_made_small():
    assert limits_of("ionian.impl.raft") == ["_MAX_PAGE_ENTRIES", "MAX_BATCH_ENTRIES"]
    # _MAX_COMMITTED and _PAGE_SLOTS are equal to the second.
    assert limits_of("ionian.impl.multi_paxos") == ["_MAX_BATCHES", "_MAX_CAUGHT_UP"]
    assert not any(fixed_numbers(runs.cluster.package()) for runs in IMPLEMENTATIONS.values())


@pytest.fixture
def package(tmp_path, monkeypatch):
    """Imports a source as a new package, beside a module `sizes` if that is given."""
    name = tmp_path.name

    def load(source, sizes=""):
        (tmp_path / name).mkdir()
        (tmp_path / name / "__init__.py").write_text(dedent(source))
        (tmp_path / name / "sizes.py").write_text(sizes)
        monkeypatch.syspath_prepend(tmp_path)
        return importlib.import_module(name)

    yield load
    for module in (name, f"{name}.sizes"):
        sys.modules.pop(module, None)


LIMITS = {
    "a constant of any name": """
        page = 500
        def take(items): return items[:page]
    """,
    "an expression": """
        _N: int = 5 * 10**2
        def take(items): return [items[i] for i in range(min(len(items), _N))]
    """,
    "a literal": """
        def take(items): return [item for item in items if item < 500]
    """,
    "a local variable": """
        def take(items):
            n = 500
            return items if len(items) <= n else items[: 0 + n]
    """,
    "a page that is counted": """
        N = 500
        def take(items): return [item for item in items[: 2 * N] if item // N == 0]
    """,
    "a default": """
        def take(items, n=500): return items[:n]
    """,
    "a constant as a default": """
        N = 500
        def take(items, *, n=N): return items[:n]
    """,
    "an argument": """
        N = 500
        class Pages:
            def first(self, items, size): return items[:size]
        def take(items): return Pages().first(Pages().first(items, N), size=N)
    """,
    "a constant of a class": """
        class Pages:
            size = 500
        def take(items): return items[: Pages.size]
    """,
    "an attribute": """
        class Pages:
            def __init__(self): self.size = 500
        def take(items): return items[: Pages().size]
    """,
    "a field": """
        from dataclasses import dataclass
        @dataclass(slots=True)
        class Pages:
            size: int = 500
        def take(items): return items[: Pages().size]
    """,
    "a literal in a static method": """
        class Pages:
            @staticmethod
            def first(items): return items[:500]
        take = Pages.first
    """,
    "a literal in a property": """
        class Pages(list):
            @property
            def first(self): return self[:500]
        def take(items): return Pages(items).first
    """,
    "an import under another name": """
        from .sizes import PAGE as N
        def take(items): return items[:N]
    """,
}


@pytest.mark.parametrize("kind", LIMITS)
def test_a_limit_is_found_by_its_use(package, kind):
    module = package(LIMITS[kind], "PAGE = 500")
    items = list(range(600))
    (limit,) = limits_of(module.__name__)
    with limits_restored():
        for small in (3, 2):
            set_limit(module.__name__, limit, small)
            assert module.take(items) == items[:small]
    assert module.take(items) == items[:500]
    assert fixed_numbers(module.__name__) == []


def test_two_limits_of_one_function_change_independently(package):
    module = package("def take(items): return items[:500], items[:100]")
    items = list(range(600))
    with limits_restored():
        set_limit(module.__name__, "500", 2)
        assert [*map(len, module.take(items))] == [2, 100]
        set_limit(module.__name__, "100", 3)
        assert [*map(len, module.take(items))] == [2, 3]
    assert [*map(len, module.take(items))] == [500, 100]


OTHERS = {
    "a mask": ("MAX_BYTE = 255\ndef f(x): return x & MAX_BYTE", ["MAX_BYTE"]),
    "a tag": ("TAG = 200\ndef f(x): return x == TAG", ["TAG"]),
    "a unit": ("def f(x): return x * 1000", ["1000 at {}/__init__.py:1"]),
    "a mere divisor": ("N = 100\ndef f(x): return x // N", ["N"]),
    "a mask in a helper": ("N = 255\ndef g(x, m): return x & m\ndef f(x): return g(x, N)", ["N"]),
    "a mask by an alias": ("from .sizes import N as M\ndef f(x): return x & M", ["N"]),
    "a bound on input": ("MAX = 500\ndef f(x):\n if len(x) > MAX: raise ValueError", ["MAX"]),
    "a pair": ("A = 500\nB = 499\ndef f(x): return x[:A], x[:B]", ["B", "A"]),
    "a derived constant": ("A = 500\nB = 2 * A\ndef f(x): return x[:A], x[:B]", ["A", "B"]),
    "a computed constant": ("BITS = 9\nN = 1 << BITS\ndef f(x): return x[:N]", ["N"]),
    "a setting": ("class Config:\n n = 500\ndef f(x, c): return x[: c.n]", []),
}


@pytest.mark.parametrize("kind", OTHERS)
def test_another_number_keeps_its_value_and_is_listed(package, kind):
    source, listed = OTHERS[kind]
    name = package(source, "N = 255").__name__
    assert limits_of(name) == []
    assert fixed_numbers(name) == [number.format(name) for number in listed]


def test_a_report_names_all_constants_that_a_run_makes_small(package, monkeypatch):
    module = package("""
        PAGE = 500
        BATCH = 500
        def take(items): return items[:PAGE], items[:BATCH], items[:700]
    """)
    play = Play(RaftCluster, 1, 0, {}, [("limit", "PAGE", 2), ("tick", 1), ("limit", "700", 3)])
    monkeypatch.setattr(RaftCluster, "package", lambda: module.__name__)
    assert play.limits == [("PAGE=BATCH", 2), ("700", 3)]
