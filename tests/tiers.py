"""Keeps the tests that know the inside of a core out of the first tier.

A correct refactor of a core must pass a plain `pytest`. A test that plants a mistake cannot promise
that, because it names a function or quotes a line. Nor can a test of a page that shows the code.
"""

import re
from functools import cache
from pathlib import Path

ROOT = Path(__file__).parents[1]

_INSIDERS = (
    "tests/conformance/planting.py",
    "tests/conformance/quoting.py",
    "tests/conformance/test_paxos.py",
    "tests/conformance/test_raft_comparison.py",
    "tests/benchmarks/test_mutation.py",
    "tests/ionian/test_prove_impl.py",
    "tests/proofs/test_rule_cards.py",
)
_CORE = r"(?:raft|paxos|multi_paxos)\b"
_USES_A_CORE = re.compile(rf'^from impl(?:\.| import .*\b){_CORE}|"impl\.{_CORE}', re.MULTILINE)
_HELPERS = re.compile(r"^from (tests[\w.]*) import (.*)", re.MULTILINE)


@cache
def _text(file):
    return file.read_text(encoding="utf-8") if file.suffix == ".py" and file.is_file() else ""


def knows_the_inside(file, seen=()):
    """Whether a file is one of those, or imports one. After a refactor, its import may fail."""
    if file in seen or not _text(file):
        return False
    if file.as_posix().endswith(_INSIDERS):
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
