"""Sorts tests into tiers, and keeps those that know the inside of a core out of the first.

A correct refactor of a core must pass a plain `pytest`. A test that plants a mistake cannot promise
that, because it names a function or quotes a line. Nor can a test of a page that shows the code,
or one that uses a name that the manual does not show. Such a test has the marker `inside`, and one
that merely takes seconds has `slow`. Either puts it into the second tier, which also has the tests
of the engines and the extras (`parts.py`).

The regular expressions here check that no such test lacks its marker. They never read a core, so
they find the same tests after a refactor.
"""

import inspect
import re
from functools import cache
from pathlib import Path

import pytest

from tests.parts import is_left_to_second_tier
from tests.released.manual import public_names

ROOT = Path(__file__).parents[1]
LEFT_OUT = (
    "not run: slow tests, those of a core's inside, and most tests of the engines, commands "
    "and extras (pytest FOLDER); long tests (.ci/long)"
)

_INSIDERS = (
    "tests/conformance/mutants/injection.py",
    "tests/conformance/mutants/quoting.py",
    "tests/conformance/paxos/test_paxos.py",
    "tests/conformance/raft/refinement/test_comparison.py",
    "tests/benchmarks/test_mutation.py",
    "tests/ionian/cli/proofs/test_prove_impl.py",
    "tests/ionian/shipped_proofs/test_rule_cards.py",
)
_CORE = r"(?:raft|paxos|multi_paxos)\b"
_USES_A_CORE = re.compile(
    rf'^from ionian\.impl(?:\.| import .*\b){_CORE}|"ionian\.impl\.{_CORE}', re.MULTILINE
)
_HELPERS = re.compile(r"^from (tests[\w.]*) import (.*)", re.MULTILINE)
_IMPORTS = re.compile(
    rf"^from ionian\.impl\.({_CORE})([\w.]*) import (\([^)]*|[^#\n]*)", re.MULTILINE
)
_LOOKS_INSIDE = re.compile(
    r"\._[A-Za-z]|\.progress\[|\.followers\b|\.read_lease\.|\.voters\.\w"
    r"|\.log\.(?!first_index|last_index|last_term|entries)"  # the checker needs these four
)
_PROOF = r"ionian\.proofs\.code"
_IMPORTS_LATE = re.compile(
    rf"^ +from (ionian\.impl\.{_CORE}\.|tests\.conformance|tests\.proofs\.code|{_PROOF})",
    re.MULTILINE,
)


@cache
def _public(core):
    modules = (f"ionian.impl.{core}", f"ionian.impl.{core}.messages")
    return {name for module in modules for name in public_names()[module]}


@cache
def _inner_imports(file):
    """A package exports only classes that users get, and messages are part of the formats."""
    found = re.findall(f"^from {_PROOF}", _text(file), re.MULTILINE)
    for core, module, names in _IMPORTS.findall(_text(file)):
        for name in re.findall(r"(\w+)(?: as \w+)?", names):
            is_exported = module in ("", ".messages") and re.match("[A-Z][a-z]|messages", name)
            if not is_exported and name not in _public(core):
                found.append(name)
    return found


@cache
def _text(file):
    return file.read_text(encoding="utf-8") if file.suffix == ".py" and file.is_file() else ""


def knows_the_inside(file, seen=()):
    """Whether a file is one of those, or imports one. After a refactor, its import may fail."""
    if file in seen or not _text(file):
        return False
    if file.as_posix().endswith(_INSIDERS) or _inner_imports(file):
        return True
    return any(knows_the_inside(helper, (*seen, file)) for helper in _helpers(file))


@cache
def _helpers(file):
    found = []
    for module, names in _HELPERS.findall(_text(file)):
        place = ROOT.joinpath(*module.split("."))
        found += [place.with_suffix(".py"), *(place / f"{n}.py" for n in re.findall(r"\w+", names))]
    return [helper for helper in found if _text(helper)]


@cache
def may_depend_on_the_inside(file, patches):
    """The same for one test of a file. One that patches something may patch a core."""
    return knows_the_inside(file) or (patches and _USES_A_CORE.search(_text(file)) is not None)


@cache
def looks_inside(file, test):
    """Whether the function of a test reads a private name, or a part of a node."""
    is_near = _USES_A_CORE.search(_text(file)) or re.search(f"impl/{_CORE}", file.as_posix())
    rules = [_IMPORTS_LATE, _LOOKS_INSIDE] if is_near else [_IMPORTS_LATE]
    return any(rule.search(_text(file)) and rule.search(inspect.getsource(test)) for rule in rules)


def missing_marker(item):
    """What to add to a test that seems to know the inside of a core. Empty if nothing."""
    if item.get_closest_marker("inside"):
        return ""
    if knows_the_inside(item.path):
        return "this file imports the inside of a core; add `pytestmark = pytest.mark.inside`"
    patches = "monkeypatch" in item.fixturenames
    if may_depend_on_the_inside(item.path, patches) or looks_inside(item.path, item.function):
        return "this test may read or patch the inside of a core; add `@pytest.mark.inside`"
    return ""


def is_in_second_tier(item):
    markers = {marker.name for marker in item.iter_markers()}
    if "long" in markers:
        return False
    return bool(markers & {"slow", "inside"}) or is_left_to_second_tier(item.path)


def is_all_in_later_tiers(file):
    """Whether a file marks all its tests so. The first tier does not risk importing it."""
    return bool(re.search(r"^pytestmark = .*mark\.(slow|inside|long)", _text(file), re.MULTILINE))


def long_except(quick, cases):
    """The cases of one parameter. Some stand for their kind, and the others are long tests."""
    cases = list(cases)
    assert set(quick) <= set(cases), "a quick case has another name now"
    return [pytest.param(case, marks=() if case in quick else pytest.mark.long) for case in cases]
