"""What all tests share: specs loaded from text, and reproducible random tests."""

import ctypes
import faulthandler
import gc
import math
import os
import platform
import signal
import sys
import threading
from collections.abc import Callable, Iterator
from pathlib import Path
from pkgutil import resolve_name
from types import ModuleType

import pytest
from hypothesis import given, settings, strategies

from ionian.model_check.explore.search.walks import time_share
from ionian.model_check.shared.loading import spec_modules
from ionian.platforms import forks, progress, shell
from tests import needs
from tests.parts import PARTS, is_left_to_second_tier, part_of
from tests.seeds import SEED
from tests.spec_files import load
from tests.tiers import (
    LEFT_OUT,
    is_all_in_later_tiers,
    is_in_second_tier,
    missing_marker,
)

pytest_plugins = ["tests.renewal", "tests.ci.rotation"]

# A worker holds a million objects that stay: compilers, formulas, specs. Looking through them all
# for garbage every few hundred new ones is a tenth of the tests' time.
gc.set_threshold(100_000)

# Each Z3 query has its own context, and each search its own tables. By default, glibc returns their
# memory to the system, and faults it in again for the next one.
if platform.libc_ver()[0] == "glibc":
    M_TRIM_THRESHOLD, M_MMAP_THRESHOLD = -1, -3
    ctypes.CDLL(None).mallopt(M_TRIM_THRESHOLD, 64 << 20)
    ctypes.CDLL(None).mallopt(M_MMAP_THRESHOLD, 32 << 20)

# A script's background job ignores Ctrl-C, and so would the servers that tests stop with it.
if signal.getsignal(signal.SIGINT) is signal.SIG_IGN:
    signal.signal(signal.SIGINT, signal.default_int_handler)

# Some tests leave a worker so little memory that Z3 crashes. A fork would print pytest's stack.
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=faulthandler.disable)

# pytest-xdist has an unlisted thread, which only reads its own pipe.
_unlisted_threads, _of_xdist = forks._unlisted_threads, forks._unlisted_threads()
forks._unlisted_threads = lambda: _unlisted_threads() - _of_xdist

# Tests pin counterexamples, which must not depend on the load. Those of the walks turn them on.
time_share.FIRST_TURN = math.inf

# Nor must a check's output. The tests of the notice about a long check turn it on.
progress.LONG = math.inf

# No test may take an answer from another one, or leave a mutant's answer in the user's cache.
os.environ["IONIAN_OBLIGATION_CACHE"] = "off"
# A report must not depend on the developer's uncommitted changes.
os.environ["IONIAN_NO_GIT"] = "1"

settings.register_profile("reproducible", derandomize=not SEED, database=None, deadline=None)
settings.load_profile("reproducible")


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--part", choices=list(PARTS), help="only the tests of this part of Ionian")
    parser.addoption(
        "--refinement-budget",
        type=int,
        default=60,
        metavar="N",
        help="runs that each refinement test draws (default: 60)",
    )


@pytest.hookimpl(tryfirst=True)  # before the plugin of Hypothesis reads its option
def pytest_configure(config):
    if SEED and config.option.hypothesis_seed is None:
        config.option.hypothesis_seed = str(SEED)


def _is_plain(config):
    names_no_file = config.args_source is pytest.Config.ArgsSource.TESTPATHS
    chooses = config.option.keyword or config.option.sample or config.option.markexpr != "not long"
    return names_no_file and not chooses


def pytest_ignore_collect(collection_path, config):
    if not collection_path.match("test_*.py"):
        return None
    if config.option.part and config.option.part != part_of(collection_path):
        return True
    if not _is_plain(config):
        return None
    return is_left_to_second_tier(collection_path) or is_all_in_later_tiers(collection_path) or None


@pytest.hookimpl(tryfirst=True)
def pytest_make_collect_report(collector):
    """A file or a folder that needs more than the system has is not even imported."""
    is_whole = isinstance(collector, pytest.Module | pytest.Directory)
    if is_whole and (reason := needs.why_skipped(needs.of_path(collector.path))):
        place = str(collector.path), 1, f"Skipped: {reason}"
        return pytest.CollectReport(collector.nodeid, "skipped", place, [])
    return None


def pytest_itemcollected(item):
    if is_in_second_tier(item):
        item.add_marker("second_tier")
    if reason := needs.why_skipped(n for mark in item.iter_markers("needs") for n in mark.args):
        item.add_marker(pytest.mark.skip(reason=reason))


def pytest_runtest_setup(item):
    if message := missing_marker(item):
        pytest.fail(message, pytrace=False)
    # Earlier tests leave idle threads, which must not decide how this one starts its workers.
    for thread in threading.enumerate():
        if thread is not threading.current_thread():
            forks.allow_forks_beside(thread)


def pytest_collection_modifyitems(config, items):
    """A plain `pytest` leaves the second tier out. Any choice of tests includes it."""
    if _is_plain(config):
        config.hook.pytest_deselected(items=[i for i in items if is_in_second_tier(i)])
        items[:] = [i for i in items if not is_in_second_tier(i)]


def pytest_terminal_summary(terminalreporter, config):
    """Most omitted files are never collected, so pytest's own count does not include them."""
    if _is_plain(config):
        terminalreporter.write_line(LEFT_OUT)


def pytest_collection_finish():
    """Each check of a user's Raft ends with a search for garbage. It need not visit the modules."""
    # Hypothesis warns if it finds no holder of its generator, and no search finds a frozen one.
    given(strategies.none())(lambda _: None)()
    gc.freeze()


@pytest.fixture(scope="session", autouse=True)
def _options_not_inherited():
    """A pytest that a test starts must not write the report of `.ci/run`."""
    with pytest.MonkeyPatch.context() as patch:
        patch.delenv("PYTEST_ADDOPTS", raising=False)
        yield


@pytest.fixture(scope="module", autouse=True)
def _survivors_frozen():
    """Nor need it visit what earlier tests have cached, which would take seconds each time."""
    gc.collect()
    gc.freeze()


@pytest.fixture(scope="module", autouse=True)
def _temporary_modules_forgotten(tmp_path_factory):
    """Each spec that is loaded searches the path for all that earlier ones have imported."""
    yield
    folder, imported = str(tmp_path_factory.getbasetemp()), spec_modules._imported
    for name, module in list(imported.items()):
        if str(vars(module).get("__file__")).startswith(folder):
            del imported[name]
            if sys.modules.get(name) is module:
                del sys.modules[name]


@pytest.fixture(scope="module", autouse=True)
def long_commands_wrapped():
    """Tests compare reports with the manual, and with a width. Only Windows would not wrap them."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(shell, "_can_continue_lines", lambda: True)
        yield


@pytest.fixture
def brief_cross_check(request, monkeypatch):
    """For a test of what the solver says. CPython's search takes half the time of a small proof.

    A long test keeps the whole search.
    """
    if not request.node.get_closest_marker("long"):
        monkeypatch.setattr("ionian.model_check.prove.proof.EFFORT", 2_000)
        defaults = resolve_name("ionian.model_check.cross_check:cross_check").__kwdefaults__
        monkeypatch.setitem(defaults, "effort", 2_000)  # that of a proof that stays open
        monkeypatch.setattr(
            "ionian.model_check.prove.counterexamples.false_lemmas._MAX_EFFORT", 2_000
        )


@pytest.fixture
def brief_cross_check_of_rounds(request, monkeypatch):
    """For a test of what comes before or after a HOLDS by rounds."""
    if not request.node.get_closest_marker("long"):
        for part in ("WORK_FOR_RUNS", "WORK_FOR_DRAWS"):
            name = f"ionian.model_check.explore.certify.cross_check.rounds.{part}"
            monkeypatch.setattr(name, 20_000)


@pytest.fixture
def load_spec(tmp_path: Path) -> Iterator[Callable[[str], ModuleType]]:
    """Write a spec to a file of its own and import it; its module goes with the test."""
    loaded: list[ModuleType] = []

    def load_here(text: str) -> ModuleType:
        loaded.append(load(text, tmp_path))
        return loaded[-1]

    yield load_here
    for module in loaded:
        del sys.modules[module.__name__]
