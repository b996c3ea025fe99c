"""The checksum of the user's code changes with the files that the object may run, and only so."""

import importlib
import runpy
import sys
import zipfile
from contextlib import contextmanager
from itertools import count

import pytest

from ionian.objects import Objects
from ionian.service.replica.machine.code_checksum import NO_USER_CODE, checksum_of_code, rough_part

APP = """\
import os, uuid
import first, second as other  # a comment that says: see notes
from shop import (
    fees,  # with (brackets), too
    taxes as levies,
)
from shop.base import Base
try: import absent
except ImportError: import fallback
STARTED = uuid.uuid4(), os.getpid(), __file__, {"a", "b"}

class Machine(Base):
    def apply(self, command):
        from late import \\
            one, two
        x = 1; import spread.deep
"""
COUNTED = {
    "app.py": APP,
    "first.py": "def unused(): import levels",
    "levels.py": "raise SystemExit",
    "second.py": "FEE = 2",
    "fallback.py": "",
    "late.py": "lazy import later\nlazy from latest import fee\nraise SystemExit",
    "later.py": "import late",
    "latest.py": "fee = 1",
    "spread/deep.py": "from importlib import import_module\nimport_module(f'kinds.{1}')",
    "kinds/__init__.py": "",
    "kinds/more/__init__.py": "",
    "kinds/more/put.py": "PUT = 1",
    "shop/__init__.py": "",
    "shop/base.py": "from . import rates\nclass Base:\n    HANDLERS = {'put': []}",
    "shop/rates.py": "def rate(): from .tables.rows import ROWS",
    "shop/tables/rows.py": "from ..units import *",
    "shop/units.py": "CENT = 1",
    "shop/fees.py": "FEE = 1",
    "shop/taxes.py": "TAX = 1",
    "plugin.py": "from shop.base import Base\nBase.HANDLERS['put'].append(lambda: 1)",
    "strategy.py": "class Strategy: ...",
    "commands.py": "class Put: ...",
}
MAIN = """
import app, commands, plugin, shop.web, strategy
machine = app.Machine()
machine.strategy = strategy.Strategy()
declared = [commands.Put]
"""
IGNORED = {"main.py": MAIN, "notes.py": "", "shop/web.py": "import app", "shop/script.py": ""}
PROGRAM = COUNTED | IGNORED
_numbers = count()


def written(files, root):
    folder = root / f"release-{next(_numbers)}"
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(text.encode())
    return folder


@contextmanager
def importing_from(place):
    before = set(sys.modules)
    with pytest.MonkeyPatch.context() as patch:
        patch.syspath_prepend(place)
        yield
    for name in sys.modules.keys() - before:
        if str(place) in str(sys.modules[name].__spec__):
            del sys.modules[name]


def of_program(place, version=1):
    with importing_from(place):
        main = importlib.import_module("main")
        return checksum_of_code(main.machine, version, getattr(main, "declared", ()))


def edited(name):
    return PROGRAM | {name: PROGRAM[name] + "\n# edited"}


@pytest.mark.parametrize("name", PROGRAM)
def test_a_file_counts_if_the_object_may_run_it(tmp_path, name):
    original, later = (of_program(written(files, tmp_path)) for files in (PROGRAM, edited(name)))
    assert (later != original) == (name in COUNTED)


@pytest.mark.parametrize("ending", ["\n", "\r\n"])
def test_it_is_the_same_in_every_folder_process_and_release_of_python(tmp_path, ending):
    """Folders store it. With a new value, each killed node would wait after an upgrade."""
    files = {name: text.replace("\n", ending) for name, text in PROGRAM.items()}
    files["app.py"] = "\ufeff" * (ending != "\n") + files["app.py"]
    assert of_program(written(files, tmp_path)) == 6893212108571522355


def test_the_version_and_the_names_of_the_files_count(tmp_path):
    swapped = PROGRAM | {"shop/fees.py": "TAX = 1", "shop/taxes.py": "FEE = 1"}
    folder = written(PROGRAM, tmp_path)
    others = [of_program(folder, version=2), of_program(written(swapped, tmp_path))]
    assert of_program(folder) not in others


def test_an_archive_counts_like_its_files(tmp_path):
    def zipped(files):
        with zipfile.ZipFile(tmp_path / f"{next(_numbers)}.pyz", "w") as archive:
            for name, text in (files | {"spread/": "", "shop/tables/": ""}).items():
                archive.writestr(name, text)
        return of_program(archive.filename)

    files = {"late.py": "import later, latest"}  # the loader compiles what it finds
    assert zipped(PROGRAM | files) == of_program(written(PROGRAM | files, tmp_path))


def test_of_installed_packages_only_the_objects_own_counts(tmp_path):
    files = {
        "main.py": "from shop.app import Machine\nmachine = Machine()",
        "shop/app.py": "import library, shop.fees\nclass Machine:\n    def apply(self): ...",
        "shop/fees.py": "",
        "library.py": "",
    }
    root = tmp_path / "site-packages"
    original = of_program(written(files, root))
    edits = {name: of_program(written(files | {name: f"{files[name]}\n"}, root)) for name in files}
    assert [name for name in files if edits[name] != original] == ["shop/app.py", "shop/fees.py"]


ONE_FILE = """
FEE = 1
def fee(): return FEE + 2
def unrelated(): return 3

class Machine:
    def apply(self, amount): return amount - fee()
machine = Machine()

def main(): Replica(Machine(), id=1, folder="data/1")
"""


def of_script(source, root):
    names = runpy.run_path(str(written({"node.py": source}, root) / "node.py"), run_name="node")
    return checksum_of_code(names["machine"], 1, ())


def test_a_script_counts_like_the_module_that_another_script_imports(tmp_path):
    files = {"main.py": "from counter import machine", "counter.py": ONE_FILE}
    assert of_program(written(files, tmp_path)) == of_script(ONE_FILE, tmp_path)


@pytest.mark.parametrize(
    "option",
    [
        ', accept_replay=["1-0123abcd"]',
        ",\n    accept_replay=['1-0123abcd', '1-ffffffff']",
        ', skip=["137-5d2e09af"], on_difference="report"',
    ],
)
def test_the_options_that_errors_ask_for_are_no_change(tmp_path, option):
    advised = ONE_FILE.replace('"data/1"', f'"data/1"{option}')
    assert of_script(advised, tmp_path) == of_script(ONE_FILE, tmp_path)


@pytest.mark.parametrize(
    ("old", "new", "stays"),
    [
        ('id=1, folder="data/1"', 'id=2, folder="data/2"', True),
        ("(Machine(), ", '(\n    Machine(),\n    accept_replay = ("1-0123abcd",),  # once\n', True),
        ("FEE = 1", "FEE = 2", False),
        ("amount - ", "amount + ", False),
    ],
)
def test_a_part_stays_with_another_id_or_layout(tmp_path, old, new, stays):
    before, after = (of_script(text, tmp_path) for text in (ONE_FILE, ONE_FILE.replace(old, new)))
    assert before != after
    assert (rough_part(before) == rough_part(after)) == stays


def test_without_a_file_the_methods_and_the_functions_that_they_name_count():
    def of_cells(source):
        names = {"__name__": "notebook"}
        exec(source, names)
        return checksum_of_code(names["machine"], 1, ())

    edits = [("amount - ", "amount + "), ("+ 2", "+ 9"), ("return 3", "return 9"), ("= 1", "= 9")]
    original = of_cells(ONE_FILE)
    assert [edit for edit in edits if of_cells(ONE_FILE.replace(*edit)) != original] == edits[:2]


@pytest.mark.parametrize("later", [ONE_FILE.replace("+ 2", "+ 9"), "half of a file ("])
def test_a_file_that_has_changed_since_its_import_does_not_pass_for_the_loaded_code(
    tmp_path, later
):
    folder = written({"main.py": ONE_FILE}, tmp_path)
    with importing_from(folder):
        machine = importlib.import_module("main").machine
        (folder / "main.py").write_text(later, encoding="utf-8")
        loaded = checksum_of_code(machine, 1, ())
    assert loaded not in [of_script(ONE_FILE.replace("+ 2", x), tmp_path) for x in ("+ 2", "+ 9")]


@pytest.mark.skipif(sys.version_info < (3, 15), reason="needs lazy imports")
def test_a_lazy_import_counts_before_it_has_run_and_does_not_run(tmp_path):
    files = {"main.py": f"lazy from rules import rate\n{ONE_FILE}", "rules.py": "rate = 1"}
    folder = written(files, tmp_path)
    with importing_from(folder):
        main = importlib.import_module("main")
        before = checksum_of_code(main.machine, 1, ())
        assert "rules" not in sys.modules
        assert main.rate == 1
        assert checksum_of_code(main.machine, 1, ()) == before
    assert of_program(written(files | {"rules.py": "rate = 2"}, tmp_path)) != before


def test_only_a_subclass_of_ionians_objects_has_one():
    class Own(Objects):
        pass

    assert checksum_of_code(Objects(), 2, ()) == NO_USER_CODE != checksum_of_code(Own(), 1, ())
