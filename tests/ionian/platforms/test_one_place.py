"""Each difference between systems is handled in one module."""

import re

import pytest

from ionian.folders import FOLDERS
from tests.tiers import ROOT

SHIPPED = (*FOLDERS, "ionian", "examples")
PLACES = {
    r"^\s*(import|from) shlex\b|list2cmdline": "shell.py",
    r"\bos\.f(data)?sync\(|import .*\bf(data)?sync\b|fcntl\.F_FULLFSYNC": "syncing.py",
    r"RLIMIT_NOFILE": "open_files.py",
    r"dup2\(.*stdout|dup2\(nowhere": "standard_output.py",
}


@pytest.fixture(scope="module")
def sources():
    files = (file for folder in SHIPPED for file in (ROOT / folder).rglob("*.py"))
    return {file.relative_to(ROOT).as_posix(): file.read_text(encoding="utf-8") for file in files}


@pytest.mark.parametrize(("pattern", "place"), PLACES.items(), ids=PLACES.values())
def test_only_one_module_has_the_call(sources, pattern, place):
    found = [name for name, text in sources.items() if re.search(pattern, text, re.MULTILINE)]
    assert found == [f"ionian/platforms/{place}"]
