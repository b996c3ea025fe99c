"""The modules of earlier releases can still be imported, and are the present ones."""

import subprocess
import sys
from importlib import import_module
from importlib.util import find_spec
from pathlib import Path

import pytest

from ionian.folders import FOLDERS, PACKAGE
from ionian.former.names.modules import MOVED, RENAMED, present_module
from ionian.model_check.explore import native
from ionian.model_check.shared.loading.specs import find_protocol
from tests.released.test_surface import RECORDS

ROOT = Path(__file__).parents[2]
PUBLIC = {name.partition(":")[0] for record in RECORDS.values() for name in record["names"]}


def python(*words):
    done = subprocess.run(
        [sys.executable, *words], cwd=ROOT, capture_output=True, text=True, check=False
    )
    assert (done.returncode, done.stderr) == (0, "")
    return done.stdout


@pytest.mark.slow
def test_a_former_name_is_the_present_module():
    assert sum(name.startswith("model_check.explore.native.") for name in MOVED) == 63
    for former, home in MOVED.items():
        importable = former if former.partition(".")[0] in FOLDERS else f"ionian.{former}"
        package, _, name = importable.rpartition(".")
        present = import_module(f"ionian.{home}")
        assert getattr(__import__(package, fromlist=[name]), name) is present
        assert import_module(f"{package}.{name}") is present


@pytest.mark.slow
def test_a_star_gives_the_former_names_too():
    for module, names in {**RENAMED, "proofs.paxos": ["PaxosProof"]}.items():
        if module.endswith(".on_ray") and not find_spec("ray"):
            continue
        found = {}
        exec(f"from {module} import *", found)
        assert set(names) <= set(found)


@pytest.mark.parametrize(
    "module",
    [
        pytest.param(m, marks=() if m == "spec.quorums" else pytest.mark.long)
        for m in sorted(PUBLIC)
    ],
)
def test_a_public_module_can_be_the_first_import(module):
    shown = python("-c", f"import {module} as first; print(first.__name__)")
    assert shown.strip() == present_module(module)


def test_a_former_name_can_be_run():
    assert "Usage" in python("-m", "proofs.ledger", "--help")


def test_a_former_path_names_the_moved_file():
    assert find_protocol(f"{ROOT}/proofs/paxos.py:PaxosProof").__name__ == "PaxosProof"


def test_the_package_says_that_it_is_typed():
    assert (PACKAGE / "py.typed").is_file()


def test_names_that_left_their_module():
    from model_check.explore.native import cache, explorer
    from model_check.explore.native.engine import Table, source
    from model_check.explore.native.storing import table

    assert (source, explorer.explore, Table) == (native.source, native.explore, table.Table)
    assert cache.read("nothing has this description") == b""


def test_other_names_stay_unknown():
    with pytest.raises(ModuleNotFoundError):
        import_module("model_check.explore.native.table")


def test_a_moved_module_is_still_an_attribute_of_its_package():
    shown = python("-c", "import ionian.spec.language as package; print(package.parser.__name__)")
    assert shown.strip() == "ionian.spec.language.parsing.parser"
