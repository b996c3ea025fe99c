"""The cache and `--against` know all that a proof reads, and lose no failure."""

import json
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from ionian.checks.code_proofs import prove_code
from ionian.conformance.proof_sources import sources_of
from ionian.model_check.prove_code.proving.obligations import Settings
from ionian.model_check.prove_code.proving.trusted_files import trusted_files
from tests.conformance.refactor_check.repositories import ROOT
from tests.tiers import long_except

pytestmark = [pytest.mark.inside, pytest.mark.slow]
AGAINST = "refine impl paxos --against HEAD --seeds 1 --workers 1"


def json_of(copy, command):
    file = copy.folder.parent / "result.json"
    copy.ionian(f"{command} --json {file}")
    return json.loads(file.read_text())


@pytest.mark.parametrize(
    ("name", "calls"),
    [
        ("paxos", ("acceptor, Accept", "first start")),
        pytest.param("paxos", ("step", "ready", "tick", "config"), marks=pytest.mark.long),
        pytest.param("raft", ("start", "RequestVote", "propose"), marks=pytest.mark.long),
    ],
)
def test_each_function_that_a_proof_runs_is_in_a_trusted_file(name, calls):
    settings, package, seen = Settings(calls=calls, fresh=True), f"ionian.impl.{name}", set()
    prove_code(name, 2, settings)  # the imports run much else
    before = sys.getprofile()
    sys.setprofile(lambda frame, *_: seen.add(frame.f_globals.get("__name__", "")))
    try:
        assert prove_code(name, 2, settings).verdict == "partly_proved"
    finally:
        sys.setprofile(before)
    used = {each for each in seen if each.startswith("ionian.") and not each.startswith(package)}
    assert f"ionian.proofs.code.{name}.invariant" in used
    assert used <= trusted_files(sources_of(name), package).keys()


@pytest.mark.parametrize("name", ["raft", "paxos"])
def test_of_impl_a_proof_reads_only_its_core_and_the_options(name):
    found = trusted_files(sources_of(name), f"ionian.impl.{name}")
    assert [each for each in found if each.startswith("ionian.impl")] == ["ionian.impl.options"]
    # The key covers the code that makes it, so no entry of another release is ever found.
    assert "ionian.model_check.prove_code.proving.cache" in found


@pytest.mark.long
def test_the_range_of_an_option_is_in_the_key(copy):
    def is_reused():
        found = json_of(copy, "prove impl paxos --call has_ready --workers 1")
        assert found["verdict"] == "partly_proved"
        return found["obligations"][0]["reused"]

    copy.edit("impl/paxos/config.py", ": _TICKS", ": {'least': 10}")
    assert (is_reused(), is_reused()) == (False, True)
    copy.edit("impl/paxos/config.py", "{'least': 10}", "{'least': 1}")
    assert not is_reused()


MIXINS = """
class A: pass
class B: pick = max
class C(A, B): pass
_ROLE = C
del A, B, C
"""
RECORDS = """
from dataclasses import dataclass
from typing import NamedTuple
First = bool
Second = bool
class _Pair(NamedTuple):
    first: First
@dataclass
class _Box:
    second: tuple["Second", int]
"""


@pytest.mark.parametrize(
    ("code", "old", "new"),
    [
        (RECORDS, "First = bool", "First = int"),
        (RECORDS, "Second = bool", "Second = int"),
        (MIXINS, "pass\nclass B: pick = max", "pick = max\nclass B: pass"),
    ],
    ids=["a named tuple", "quotes", "a mixin"],
)
def test_the_cache_knows_the_meaning_and_the_owner_of_an_alias(copy, code, old, new):
    def digests():
        script = (
            "from ionian.model_check.prove_code.code import loaded_code\n"
            "loaded_code.digest_of_top_level = str\n"
            "found = loaded_code.Program('ionian.impl.paxos')\n"
            "print(found.outline, found.digest('.pick'))"
        )
        command = [sys.executable, "-B", "-c", script]
        return subprocess.check_output(command, cwd=copy.folder, env=copy.environment)

    copy.edit("impl/paxos/quorums.py", "def majority", f"{code}def majority")
    before = digests()
    assert digests() == before
    copy.edit("impl/paxos/quorums.py", old, new)
    assert digests() != before


@pytest.mark.long
def test_against_repeats_the_proof_if_the_core_imports_a_setting(copy):
    (copy.folder / "impl/settings.py").write_text("MOST = int(open('most.txt').read())")
    (copy.folder / "most.txt").write_text("6")
    imported = "from ionian.impl.settings import MOST as _MAX_DOUBLINGS"
    copy.edit("impl/paxos/proposer.py", "_MAX_DOUBLINGS = 6", imported)
    copy.commit()
    (copy.folder / "most.txt").write_text("5")
    assert json_of(copy, f"{AGAINST} --nodes 1")["against"]["proof"]["status"] == "proved"


ALIAS = "def _which(): return max\nstricter = _which()\n"
BUILDS_WITH_AN_ALIAS = """
from ionian.impl.paxos.quorums import stricter as pick
@builds("Acceptor._limit")
def limit(a):
    return pick(1, 1)
"""


@pytest.mark.long
def test_an_obligation_depends_on_the_names_that_its_view_uses(copy):
    def is_reused():
        found = json_of(copy, "prove impl paxos --call Prepare --nodes 1 --workers 1")
        assert found["verdict"] == "partly_proved"
        return found["obligations"][0]["reused"]

    shutil.copytree(ROOT / "proofs", copy.folder / "proofs")
    (copy.folder / "proofs/code/paxos/view.py").write_text(BUILDS_WITH_AN_ALIAS)
    copy.edit("impl/paxos/acceptor.py", "super().__init__", "self._limit = 1; super().__init__")
    copy.edit("impl/paxos/quorums.py", "def majority", f"{ALIAS}def majority")
    assert (is_reused(), is_reused()) == (False, True)
    copy.edit("impl/paxos/quorums.py", "return max", "return min")
    assert not is_reused()


@pytest.mark.long
@pytest.mark.parametrize("new", ["self, m: Nack | Accepted", "self: Nack, m"])
def test_against_repeats_the_proof_for_a_type_which_the_import_may_read(copy, new):
    copy.edit("impl/paxos/proposer.py", "self, m: Nack", new)
    assert json_of(copy, f"{AGAINST} --nodes 1")["against"]["proof"]["status"] == "proved"


@pytest.mark.long
@pytest.mark.parametrize(
    ("file", "variant", "status"),
    [
        ("impl/options.py", "", "proved"),
        ("proofs/paxos/proof.py", "", "proved"),
        ("proofs/code/real_runs/paxos.py", "", "proved"),
        ("own.py", "--variant own.py", "proved"),
        ("settings.toml", "--variant own.py", "proved"),
        ("impl/raft/log.py", "", "not needed"),
    ],
)
def test_against_repeats_the_proof_for_each_file_that_it_reads(copy, file, variant, status):
    shutil.copytree(ROOT / "proofs", copy.folder / "proofs")
    shutil.copy(ROOT / "examples/first_ballot/variant.py", copy.folder / "own.py")
    copy.commit()
    with Path(copy.folder, file).open("a") as opened:
        opened.write("\nUNUSED = 1\n")
    found = json_of(copy, f"{AGAINST} {variant} --nodes 1")
    assert found["against"]["proof"]["status"] == status


DISGUISES = {
    "a rename": ("self._accepted", "self._acks"),
    "a wrong annotation": ("self._value = b", "self._value: int = b"),
    "a new field": ("self._refusals += 1", "self._refusals += 1; self._rare = 0"),
}


SUMMARY = """
from ionian.checks.refactors.proof import summary_of
from tests.proofs.code.editing import prove_calls
found = summary_of(prove_calls("paxos", "proposer, Promise", nodes=1))
print(found.status, found.failed_claim, sep=": ")
"""


@pytest.mark.parametrize("disguise", long_except(["a rename"], DISGUISES))
def test_a_claim_that_fails_in_cpython_leaves_the_proof_open(copy, disguise):
    file = "impl/paxos/proposer.py"
    copy.edit(file, "self._refusals = 0", "self._refusals = 0; self._rare = 0")
    copy.edit(file, "if votes else", "if votes and self._wait != self._rare else")
    copy.edit(file, *DISGUISES[disguise])
    found = copy.python(SUMMARY)
    assert found.startswith("open: The spec's step `phase_2a` is possible")
