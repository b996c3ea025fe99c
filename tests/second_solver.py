"""cvc5 for tests. Wherever the extra `test` installs it, as in CI, a test fails without it."""

import importlib
import tomllib
from pathlib import Path

import pytest
from packaging.requirements import Requirement


def require_cvc5():
    project = tomllib.loads((Path(__file__).parents[1] / "pyproject.toml").read_text("utf-8"))
    required = map(Requirement, project["project"]["optional-dependencies"]["test"])
    (wanted,) = (each for each in required if each.name == "cvc5")
    if wanted.marker.evaluate():
        importlib.import_module("cvc5")
    pytest.importorskip("cvc5", reason="needs pip install -e '.[second-solver]'")
