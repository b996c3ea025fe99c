"""On each supported system, the README's lines install wheels, so they need no compiler.

The long tests ask the package index. As a program, this prints the requirements of one system.
"""

import re
import shutil
import subprocess
import sys
import tomllib
from dataclasses import dataclass

import pytest
from packaging.requirements import Requirement

from tests.tiers import ROOT

PURE_PYTHON = {"tla"}
"""Only the tests use it. It has no wheel, but its source needs no compiler."""


@dataclass(frozen=True)
class System:
    name: str
    platform: str
    machine: str
    tags: tuple[str, ...]
    pythons: tuple[str, ...] = ("3.14", "3.15")
    """The oldest version and the newest."""


def _glibc(minor, machine):
    older = (f"manylinux_2_{n}_{machine}" for n in range(minor, 16, -1))
    return (*older, f"manylinux2014_{machine}")


SYSTEMS = [
    System("Linux on x86-64", "linux", "x86_64", _glibc(28, "x86_64")),
    System("Linux on ARM", "linux", "aarch64", _glibc(34, "aarch64")),
    System("macOS on ARM", "darwin", "arm64", ("macosx_14_0_arm64",)),
    System("Windows on x86-64", "win32", "AMD64", ("win_amd64",)),
]


def requirements_on(system):
    """Those of the second line. pip would evaluate their markers for the machine that it is on."""
    project = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["project"]
    extras = project["optional-dependencies"]
    texts = [*project["dependencies"], *extras["explorer"], *extras["serve"], *extras["test"]]
    environment = {"sys_platform": system.platform, "platform_machine": system.machine}
    return [
        f"{each.name}{each.specifier}"
        for each in map(Requirement, texts)
        if each.name not in {"ionian", *PURE_PYTHON}
        and (each.marker is None or each.marker.evaluate(environment))
    ]


def options_of_the_readme():
    pages = (ROOT / "README.md", ROOT / "docs/how-to/install.md")
    text = "".join(page.read_text(encoding="utf-8") for page in pages)
    lines = re.findall(r"^py.* -m venv .*pip install (.*) -e ", text, re.MULTILINE)
    assert len(lines) == 4
    (options,) = set(lines)
    return options.split()


def chosen_files(system, python, options, folder):
    tags = [f"--platform={tag}" for tag in system.tags]
    # An older `pip install --dry-run` compares `Requires-Python` with the Python that runs it.
    command = [sys.executable, "-m", "pip", "download", "-q", f"--dest={folder}"]
    command.append(f"--python-version={python}")
    subprocess.run([*command, *tags, *options, *requirements_on(system)], check=True)
    files = [file.name for file in folder.iterdir()]
    shutil.rmtree(folder)
    return files


def test_the_manual_lists_these_systems():
    page = (ROOT / "docs/how-to/install.md").read_text(encoding="utf-8")
    rows = re.findall(r"^\| (\w+ on [\w-]+) \|.* \| (3\.\d+) to (3\.\d+) \|$", page, re.MULTILINE)
    assert rows == [(system.name, *system.pythons) for system in SYSTEMS]


def test_each_line_of_the_readme_prefers_an_older_wheel_to_a_newer_source():
    assert "--prefer-binary" in options_of_the_readme()


@pytest.mark.long
@pytest.mark.parametrize(
    ("system", "python"),
    [pytest.param(s, python, id=f"{s.name}, {python}") for s in SYSTEMS for python in s.pythons],
)
def test_pip_chooses_wheels(system, python, tmp_path):
    # This comes first: if a wheel is missing, it fails at once, and the next call would compile.
    with_indirect = chosen_files(system, python, ["--only-binary=:all:"], tmp_path)
    # For another system, pip considers sources only if it follows no dependencies.
    direct = chosen_files(system, python, [*options_of_the_readme(), "--no-deps"], tmp_path)
    assert [file for file in direct if not file.endswith(".whl")] == []
    assert len(with_indirect) > len(direct)


if __name__ == "__main__":
    (named,) = (system for system in SYSTEMS if system.name == sys.argv[1])
    sys.stdout.writelines(f"{line}\n" for line in requirements_on(named))
