"""The modules that releases had directly in `explore/native/` can still be imported."""

from importlib import import_module

import pytest

from model_check.explore import native
from model_check.explore.native.former_names import HOMES


def test_a_former_name_is_the_present_module():
    assert len(HOMES) == 34
    for former, home in HOMES.items():
        assert import_module(former) is import_module(home, native.__name__)


def test_names_that_left_their_module():
    from model_check.explore.native.engine import Table, source

    from model_check.explore.native import cache, explorer
    from model_check.explore.native.storing import table

    assert (source, explorer.explore, Table) == (native.source, native.explore, table.Table)
    assert cache.read("nothing has this description") == b""


def test_other_names_stay_unknown():
    with pytest.raises(ModuleNotFoundError):
        import_module("model_check.explore.native.table")
