"""`ionian list` is quick because it loads no spec, so its copy of their sizes needs a test."""

import subprocess
import sys

import pytest

from ionian.cli.model_checking.list_specs import DEFAULT_SIZES
from ionian.language.types import closure
from ionian.model_check.shared.loading.specs import SHIPPED, find_protocol
from ionian.model_check.shared.running.trace import scope_option


@pytest.mark.parametrize("name", SHIPPED)
def test_the_listed_sizes_are_the_default_scope(name):
    spec = find_protocol(name)
    whole, default = ({*closure(v.type for v in each.ir.variables)} for each in (spec, spec()))
    switched_off = [sort for sort, kind in spec.sort_names().items() if kind in whole - default]
    options = " ".join(
        f"{scope_option(sort, spec)} {size}"
        for sort, size in spec.default_scope.sizes.items()
        if (size != 1 or sort == "node") and sort not in switched_off
    )
    assert DEFAULT_SIZES.get(name) == options, "update ionian/cli/model_checking/list_specs.py"


def test_the_list_loads_no_spec_and_no_engine():
    program = "import sys; from ionian.cli.main import run; run(['list']); print(*sys.modules)"
    loaded = subprocess.check_output([sys.executable, "-c", program], text=True).split()
    assert "ionian.cli.model_checking.list_specs" in loaded
    assert not {"ionian.spec.raft", "ionian.spec.paxos", "z3", "llvmlite"} & set(loaded)
