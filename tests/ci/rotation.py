"""The plugin of pytest that chooses the cases for CI and for a release.

Each case has a period, which follows from its markers, and is due in one turn of each period. The
cases of a function are due one after the other, so each turn has an even share of each family.
`--turn` runs the cases that are due. `--sample` adds those that are due next, until each function
has some.
"""

import tomllib
import zlib
from collections import Counter, defaultdict
from enum import IntEnum
from functools import cache
from pathlib import Path

import pytest


class Period(IntEnum):
    ALWAYS = 1
    SLOW = 12
    LONG = 180


ESSENTIAL = (
    "tests/verdicts/",
    "tests/ionian/checks/",
    "tests/model_check/explore/certify/",
    "tests/stored_data/",
    "tests/ci/",
)
"""Of verdicts, certificates and stored data, only the long cases rotate."""
ERRATA = Path(__file__).with_name("errata.toml")
MISSING = pytest.StashKey[set[str]]()
"""The regression tests of errata that the collected files should have, but lack."""


@cache
def regression_tests():
    """The functions and the single cases that show that an erratum stays fixed."""
    releases = tomllib.loads(ERRATA.read_text(encoding="utf-8")).values()
    return {f"tests/{name}" for errata in releases for names in errata.values() for name in names}


def function_of(test):
    return test.partition("[")[0]


def period_of(test, markers):
    if test in regression_tests():
        return Period.ALWAYS
    if "long" in markers:
        return Period.LONG
    is_essential = test.startswith(ESSENTIAL) or function_of(test) in regression_tests()
    is_slow = not markers.isdisjoint(("slow", "inside"))  # `inside` need not add `slow`
    return Period.SLOW if is_slow and not is_essential else Period.ALWAYS


def waits(periods, turn):
    """For each case, the number of turns until it is due. Other functions do not change that."""
    positions = Counter()
    found = {}
    for test, period in periods.items():
        function = function_of(test)
        slot = zlib.crc32(function.encode()) + positions[function, period]
        positions[function, period] += 1
        found[test] = (slot - turn) % period
    return found


def selection(periods, turn, sample=0):
    """The cases that are due, and further ones until each function has `sample` of them."""
    wait = waits(periods, turn)
    families = defaultdict(list)
    for test in sorted(periods, key=lambda test: (periods[test], wait[test])):
        families[function_of(test)].append(test)
    due = {test for test in periods if wait[test] == 0}
    return due.union(*(cases[:sample] for cases in families.values()))


def missing_from(periods):
    files = {test.partition("::")[0] for test in periods}
    expected = {test for test in regression_tests() if test.partition("::")[0] in files}
    always = [test for test, period in periods.items() if period is Period.ALWAYS]
    return expected.difference(always, map(function_of, always))


def pytest_addoption(parser):
    parser.addoption("--turn", type=int, metavar="N", help="the cases that CI runs in this turn")
    parser.addoption("--sample", type=int, default=0, metavar="N", help="N cases of each function")


def pytest_configure(config):
    """A turn includes long cases, which the default of `-m` would omit."""
    names_markers = any(word.startswith("-m") for word in config.invocation_params.args)
    if config.option.turn is not None and not names_markers:
        config.option.markexpr = ""
    if config.option.turn is not None or config.option.sample:
        # syrupy would take the snapshots of a function's other cases for unused, and fail.
        config.option.disable_unused_snapshots = True


@pytest.hookimpl(wrapper=True)
def pytest_collection_modifyitems(config, items):
    """The turn is chosen before `-m` and `-k` apply, so they only narrow it."""
    periods = {i.nodeid: period_of(i.nodeid, {m.name for m in i.iter_markers()}) for i in items}
    config.stash[MISSING] = missing_from(periods)
    if config.option.turn is not None or config.option.sample:
        chosen = selection(periods, config.option.turn or 0, config.option.sample)
        config.hook.pytest_deselected(items=[i for i in items if i.nodeid not in chosen])
        items[:] = [i for i in items if i.nodeid in chosen]
    return (yield)
