"""An edit of a shipped spec gets the same answers in `spec/` as in a copy elsewhere."""

import json
import os
import re
import subprocess
import sys
from dataclasses import dataclass

import pytest

from benchmarks.edit_loop import copy_packages
from ionian import Scope, check
from ionian.language import errors
from ionian.model_check.rule_removal.experiments import experiments_for
from tests.tiers import ROOT, long_except

pytestmark = pytest.mark.slow

PROGRAM = """
import json, sys
from contextlib import redirect_stderr, redirect_stdout
from io import StringIO
from ionian import assert_holds
from ionian.cli.main import run
from ionian.model_check.shared.loading.specs import find_protocol

def command(name, options):
    with redirect_stdout(StringIO()), redirect_stderr(StringIO()) as errors:
        status = run([name, spec, *options.split(), "--workers", "1", "--json", "result.json"])
    with open("result.json") as file:
        found = json.load(file)
    return {
        "status": status,
        **{key: found.get(key) for key in ("verdict", "property", "warnings", "caveats")},
        "rules": [(each["rule"], each["verdict"]) for each in found.get("rules", ())],
        "at once": [line for line in errors.getvalue().splitlines() if "warning:" in line],
    }

def assertion():
    protocol = find_protocol(spec)
    scope = protocol.default_scope.replace(**json.loads(sizes))
    # One term is too few for some witnesses. The caveats name them, and are compared.
    witnesses = [each.name for each in protocol.ir.of_kind("witness")]
    try:
        result = assert_holds(protocol(scope), unreached=witnesses)
    except AssertionError:
        return {"status": 1}
    return {"status": 0, "warnings": result.warnings, "caveats": list(map(str, result.caveats))}

spec, of_check, of_break, sizes = sys.argv[1:]
checked = command("check", of_check + " --no-proof")  # a copy has no proof
print(json.dumps([checked, command("break", of_break), assertion()]))
"""


@dataclass(frozen=True)
class Edit:
    spec: str
    old: str
    new: str
    statuses: tuple[int, int, int]
    """Those of `check`, `break` and `assert_holds`."""
    says: str
    of_check: str = ""
    of_break: str = ""
    sizes: str = "{}"


RECEIVES = "require(m in self.prepares)"
SECTION = "    # --- Monotonicity\n"
OF_THREE_NODES = """
    @invariant
    def few_leaders(self) -> bool:
        return len({n for n in Node if self.role[n] == Role.LEADER}) <= 3
"""
OF_TWO_NODES = """
    @action
    def both_restart(self, n: Node, p: Node) -> None:
        self.step_down(n)
        self.step_down(p)
"""
SMALL_RAFT = {"of_break": "--rule vote-once", "sizes": '{"term": 1, "index": 1}'}
EDITS = {
    "an acceptor answers old Prepares": Edit(
        "paxos", "require(self.below(self.max_bal[a], m.ballot))", "pass", (1, 1, 1), "violated"
    ),
    "a needless rule": Edit(
        "paxos",
        RECEIVES,
        f'{RECEIVES}\n        require(Prepare(m.ballot) in self.prepares, rule="needless")',
        (0, 1, 0),
        '["needless", "holds"]',
    ),
    "a comment": Edit("paxos", RECEIVES, f"{RECEIVES}  # again", (0, 0, 0), "quorums intersect"),
    "a restart forgets the vote": Edit(
        "raft",
        "self.commit_index[n] = Index(0)",
        "self.commit_index[n] = Index(0); self.voted_for[n] = None",
        (1, 1, 1),
        "election_safety",
        of_break="--rule vote-once",
    ),
    "an invariant rules out rounds": Edit(
        "raft",
        SECTION,
        OF_THREE_NODES,
        (0, 0, 0),
        "`few_leaders` relates more than two nodes",
        "--terms 1 --index 3",
        **SMALL_RAFT,
    ),
    "an action rules out boxes": Edit(
        "raft",
        SECTION,
        OF_TWO_NODES,
        (0, 0, 0),
        "boxes cannot be used",
        "--terms 1 --index 1",
        **SMALL_RAFT,
    ),
}


def answers(spec, edit, code, folder):
    done = subprocess.run(
        [sys.executable, "-c", PROGRAM, spec, edit.of_check, edit.of_break, edit.sizes],
        cwd=folder,
        env={**os.environ, "PYTHONPATH": str(code), "COLUMNS": "1000"},
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    return json.loads(re.sub(rf"(spec/{edit.spec}|mine)\.py", "FILE", done.stdout))


@pytest.mark.parametrize("name", long_except(["an acceptor answers old Prepares"], EDITS))
def test_the_place_of_an_edit_decides_nothing(name, tmp_path):
    edit = EDITS[name]
    clone = copy_packages(ROOT, tmp_path / "clone")
    file = clone / "spec" / f"{edit.spec}.py"
    original = file.read_text()
    assert original.count(edit.old) == 1
    for each in (file, tmp_path / "mine.py"):
        each.write_text(original.replace(edit.old, edit.new))

    in_place = answers(edit.spec, edit, clone, clone)
    assert in_place == answers("mine.py", edit, ROOT, tmp_path)
    assert tuple(answer["status"] for answer in in_place) == edit.statuses
    assert edit.says in json.dumps(in_place)


@pytest.fixture
def load_in_place(load_spec, monkeypatch):
    """Loads an edited spec whose file counts as one in `spec/`. That needs no clone."""
    monkeypatch.setattr(errors, "_is_among_the_shipped", lambda _: True)

    def load(edit):
        original = (ROOT / "spec" / f"{edit.spec}.py").read_text(encoding="utf-8")
        return load_spec(original.replace(edit.old, edit.new))

    return load


def test_break_removes_an_added_rule(load_in_place):
    spec = load_in_place(EDITS["a needless rule"]).Paxos
    assert "needless" in [each.rule for each in experiments_for(spec)]


@pytest.mark.filterwarnings("ignore:overflow")
def test_a_check_warns_of_an_added_action(load_in_place, monkeypatch):
    monkeypatch.setenv("IONIAN_PROGRAM", "python")
    edit = EDITS["an action rules out boxes"]
    protocol = load_in_place(edit).Raft(Scope(node=2, term=1, index=1, value=1))
    result = check(protocol, boxes=True, certify=False, rule_evidence=False)
    assert edit.says in " ".join(result.warnings)
