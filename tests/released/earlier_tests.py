"""Runs the tests of an earlier commit against the present package.

    python -m tests.released.earlier_tests COMMIT [--list] [PATH ...] [-- OPTIONS OF PYTEST]

The record of names cannot see a change of behaviour, but a release's own tests can. This script
unpacks the commit, and replaces its package with the present one. It then runs:

- the tests of that commit's manual and examples, which run their commands and programs;
- each of its other tests that uses only public names (`public_tests.py`).

Tests that know the inside of a core are left out, and so are long ones. Paths narrow the choice.
Each failure is a corrected wrong result, a changed wording, or a break. Someone has to read it.
"""

import argparse
import io
import os
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
from pathlib import Path

from ionian.folders import FOLDERS, source_of
from tests.released import only_chosen
from tests.released.moved_modules import moves_in, with_present_imports
from tests.released.public_tests import public_tests

ROOT = Path(__file__).parents[2]
PACKAGES = ("ionian", *FOLDERS)

_NAMES_THE_EXAMPLES = re.compile(r"""["']examples["'/]|^from examples\b""", re.MULTILINE)


def git(*arguments, repository=ROOT):
    return subprocess.run(["git", *arguments], cwd=repository, capture_output=True, check=True)


def lay_out(commit, folder, repository=ROOT):
    """The commit's tree with the present package. The pages in `proofs/` stay the earlier ones."""
    packed = git("archive", commit, repository=repository).stdout
    with tarfile.open(fileobj=io.BytesIO(packed)) as archive:
        archive.extractall(folder, filter="data")
    for package in PACKAGES:
        for file in list((folder / package).rglob("*")):
            if file.is_file() and file.suffix != ".md":
                file.unlink()
    choice = ("--cached", "--others", "--exclude-standard", "-z", "--", *PACKAGES)
    names = git("ls-files", *choice, repository=repository).stdout.decode().split("\0")
    for name in filter(None, names):
        if (repository / name).is_file() and not (folder / name).exists():
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(repository / name, folder / name)


def follow_moves(commit, folder):
    """Update the imports in the commit's tests and benchmarks. Git says which files have moved."""
    options = ("-M", "-l0", "--name-status", "--diff-filter=R")
    listed = git("diff", *options, commit, "--", *PACKAGES).stdout.decode().splitlines()
    moves = moves_in([line.split("\t")[1:] for line in listed], source_of)
    for file in [*folder.glob("tests/**/*.py"), *folder.glob("benchmarks/**/*.py")]:
        if not file.is_relative_to(folder / "tests" / "data"):
            text = with_present_imports(file.read_text(encoding="utf-8"), moves)
            file.write_text(text, encoding="utf-8")


def chosen_tests(folder):
    """The tests to run, as pytest names them."""
    chosen = []
    for file in sorted((folder / "tests").rglob("test_*.py")):
        name = file.relative_to(folder).as_posix()
        text = file.read_text(encoding="utf-8")
        if name.startswith("tests/docs/") or _NAMES_THE_EXAMPLES.search(text):
            chosen.append(name)
        else:
            chosen += [f"{name}::{test}" for test in public_tests(file, folder)]
    return chosen


def run_tests(folder, tests, options):
    """The status of pytest. `PYTHONPATH` gives the same package to the processes of the tests."""
    command = [sys.executable, "-m", "pytest", "-m", "not long and not inside"]
    (folder / only_chosen.LISTING).write_text("\n".join(tests), encoding="utf-8")
    shutil.copy(only_chosen.__file__, folder)
    files = dict.fromkeys(test.partition("::")[0] for test in tests)
    command += ["-p", "only_chosen", f"--rootdir={folder}", "--continue-on-collection-errors"]
    command += ["--tb=short", *options, *files]
    environment = os.environ | {"PYTHONPATH": str(folder)}
    return subprocess.run(command, cwd=folder, env=environment, check=False).returncode


def main(words):
    split = words.index("--") if "--" in words else len(words)
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("commit")
    parser.add_argument("paths", nargs="*", help="only the tests below these paths")
    parser.add_argument("--list", action="store_true", help="print the tests, and run nothing")
    asked = parser.parse_intermixed_args(words[:split])
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name).resolve()
        try:
            lay_out(asked.commit, folder)
        except subprocess.CalledProcessError as error:
            parser.error(f"git cannot read {asked.commit}: {error.stderr.decode().strip()}")
        tests = chosen_tests(folder)
        if asked.paths:
            tests = [test for test in tests if test.startswith(tuple(asked.paths))]
        if not tests:
            parser.error("no chosen test is below these paths; --list without a path shows all")
        if asked.list:
            sys.stdout.writelines(f"{test}\n" for test in tests)
            return 0
        follow_moves(asked.commit, folder)
        return run_tests(folder, tests, words[split + 1 :])


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
