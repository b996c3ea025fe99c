"""An installed package without `py.typed` is `Any` to mypy, and so is all that `ionian` takes from
it.
"""

import tomllib
from pathlib import Path

ROOT = Path(__file__).parents[1]


def test_every_installed_package_says_that_it_is_typed():
    settings = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["tool"][
        "setuptools"
    ]
    packages = {name.partition(".")[0] for name in settings["packages"]["find"]["include"]}
    assert "impl" in packages
    assert {name for name in packages if not (ROOT / name / "py.typed").is_file()} == set()
    assert "py.typed" in settings["package-data"]["*"]
