"""A spec and the files that it imports are read from their current text, and each only once."""

import importlib
import os
import py_compile
import subprocess
import sys
from pathlib import Path

import pytest

from ionian import SpecError, check, refine
from ionian.cli.shared.watch import _sources
from ionian.language.source import tree_of_text
from ionian.model_check.checking.refine import mapping_to
from ionian.model_check.infer_lemmas.candidates.filtering import with_templates
from ionian.model_check.shared.loading import spec_modules
from ionian.model_check.shared.loading.specs import file_of, find_protocol

COUNTER = """
from ionian import *
{head}

class Count(Ordered):
    pass

class Counter(Protocol):
    default_scope = Scope(count=8)
    x: Count

    def init(self) -> None:
        self.x = Count(0)

    @action
    def count(self) -> None:
        self.x = self.x + 1 if self.x < LIMIT else Count(0)

    @invariant
    def small(self) -> bool:
        return self.x < 5
"""
SAME = """
from ionian import *
from {module} import Counter

class Same(Counter):
    @refines(Counter)
    def same(self) -> Counter:
        return Counter.state_of(x=self.x)
"""
EDITS = [
    ("LIMIT = 3", "counter.py", "= 3", "= 6"),
    ("LIMIT = 3", "counter.py", "< 5", "< 2"),
    ("from counter_limit import LIMIT", "counter_limit.py", "= 3", "= 6"),
]


def write(folder, head, limit=3):
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "counter_limit.py").write_text(f"LIMIT = {limit}\n")
    (folder / "counter.py").write_text(COUNTER.format(head=head))
    return folder / "counter.py"


def edit_behind_bytecode(path, old, new):
    """Change a file so that Python still trusts its bytecode."""
    py_compile.compile(str(path), invalidation_mode=py_compile.PycInvalidationMode.TIMESTAMP)
    before = path.stat()
    path.write_text(path.read_text().replace(old, new))
    os.utime(path, ns=(before.st_atime_ns, before.st_mtime_ns))


def verdict(path):
    return check(find_protocol(str(path))(), engine="interpreter").verdict


@pytest.mark.parametrize(("head", "file", "old", "new"), EDITS)
def test_an_edit_that_keeps_size_and_time(head, file, old, new, tmp_path):
    path = write(tmp_path, head)
    assert verdict(path) == "holds"
    edit_behind_bytecode(tmp_path / file, old, new)
    assert verdict(path) == "violated"


@pytest.mark.parametrize(("head", "file", "old", "new"), EDITS)
def test_the_witness_alone_catches_stale_bytecode(head, file, old, new, tmp_path, monkeypatch):
    write(tmp_path, head)
    edit_behind_bytecode(tmp_path / file, old, new)
    monkeypatch.syspath_prepend(tmp_path)
    for name in ("counter", "counter_limit"):
        monkeypatch.setitem(sys.modules, name, None)  # so that the test's module goes with it
        del sys.modules[name]
    with pytest.raises(
        SpecError, match=rf"{file}:1:1: Python runs an older version of this file; delete .*\.pyc"
    ) as caught:
        importlib.import_module("counter").Counter()
    Path(caught.value.message.partition("delete ")[2]).unlink()
    for name in ("counter", "counter_limit"):
        sys.modules.pop(name, None)
    assert importlib.import_module("counter").Counter().initial_states()


def test_two_folders_with_files_of_the_same_names(tmp_path):
    low, high = (
        write(tmp_path / str(limit), "from counter_limit import LIMIT", limit) for limit in (3, 6)
    )
    assert [verdict(path) for path in (low, high, low)] == ["holds", "violated", "holds"]


@pytest.mark.parametrize("module", ["counter", ".counter"])
@pytest.mark.parametrize("order", [("same.py", "counter.py"), ("counter.py", "same.py")])
def test_a_refinement_in_two_files(module, order, tmp_path, monkeypatch):
    # Other tests put `examples` on the path, which has a `counter.py`, too.
    monkeypatch.setattr("sys.path", [p for p in sys.path if not p.endswith("examples")])
    write(tmp_path, "LIMIT = 3")
    (tmp_path / "same.py").write_text(SAME.format(module=module))
    found = {name: find_protocol(str(tmp_path / name)) for name in order}
    assert refine(found["same.py"](), found["counter.py"], engine="interpreter").verdict == "holds"
    assert issubclass(with_templates(found["same.py"])[0], found["counter.py"]), (
        "--suggest derives a class from them"
    )


@pytest.mark.parametrize("folder", ["my_specs", "spec", "my-specs.d"])
@pytest.mark.parametrize("is_package", [False, True])
@pytest.mark.parametrize(
    "head",
    ["from ..counter_limit import LIMIT", "from .. import counter_limit as c\nLIMIT = c.LIMIT"],
)
def test_relative_imports(folder, is_package, head, tmp_path):
    root = tmp_path / folder
    write(root, "")
    path = write(root / "inner", head)
    for package in (root, root / "inner") if is_package else ():
        (package / "__init__.py").touch()
    assert verdict(path) == "holds"
    edit_behind_bytecode(root / "counter_limit.py", "3", "6")
    assert verdict(path) == "violated"
    assert root / "counter_limit.py" in _sources(path), "--watch must see it"


def test_a_shipped_spec_by_its_path_is_the_target_of_a_mapping():
    find_protocol("voting")
    tree_of_text.cache_clear()  # as after many other specs
    by_path = find_protocol(str(file_of("consensus")))
    assert mapping_to(find_protocol("voting"), by_path).target is find_protocol("consensus")


def test_the_first_spec_of_a_process_may_import_from_the_standard_library(tmp_path):
    """The finder is asked about that module, and must not import anything to answer."""
    file = tmp_path / "colours.py"
    file.write_text("import colorsys\n", encoding="utf-8")
    program = (
        f"import importlib, pathlib, sys, {spec_modules.__name__} as modules\n"
        "importlib.invalidate_caches()\n"  # later Pythons import modules for this
        "importlib.util.decode_source(b'')\n"  # and for this, which precedes the finder
        "before = set(sys.modules)\n"
        "own = modules.import_file(pathlib.Path(sys.argv[1]))\n"
        "print(*(name for name in sys.modules.keys() - before if sys.modules[name] is not own))"
    )
    assert subprocess.check_output([sys.executable, "-c", program, file], text=True) == "colorsys\n"
