"""Which statements and branches count as changed, and which of them were not reached."""

from __future__ import annotations

from textwrap import dedent, indent

import pytest

from conformance.against.changes import Changes
from conformance.against.exemptions import INVALID_INPUT, TRACING
from conformance.against.loading import Copy
from conformance.against.probes import Probes
from conformance.against.reach import reach_of
from conformance.against.revision import read_working_tree
from conformance.against.statements import Version
from tests.conformance.against.repositories import ROOT

FILE = "impl/raft/core.py"
ERRORS = """
class RaftError(Exception): ...
class UsageError(RaftError): ...
class ProposalRefused(RaftError): ...
class NotLeader(ProposalRefused): ...
"""


def version(source, **others):
    files = {"impl/__init__.py": "", "impl/raft/__init__.py": "", FILE: dedent(source) + ERRORS}
    files |= {f"impl/raft/{name}.py": dedent(text) for name, text in others.items()}
    return Version({file: text.encode() for file, text in files.items()}, "impl.raft", "a test")


def function(body):
    return "def f(x, tracer=None):\n" + indent(dedent(body).strip("\n"), "    ")


def changed(old, new):
    added = Changes(version(old), version(new), ()).added
    return [target.text for target in added if target.node is target.statement.node]


def gaps(old, new, plain, featured=(), proved=()):
    """Call `f` of both versions with some values. Returns what was not reached."""
    changes = Changes(version(old), version(new), ["ProposalRefused"])
    both = Probes(changes.new, changes.added), Probes(changes.old, changes.removed)
    for probes, code in zip(both, (changes.new, changes.old), strict=True):
        Copy(code.files, probes).module("impl.raft.core")
        module = Copy(code.files).module("impl.raft.core")
        probes.prepare(FILE, module)
        for has_features, values in ((False, plain), (True, featured)):
            probes.begin_run(has_features)
            for value in values:
                module.f(value)
    return reach_of(changes, *both, lambda _: proved).gaps


def counted(*arguments, **named):
    return [(gap.text, gap.outcome) for gap in gaps(*arguments, **named) if not gap.exemption]


IDENTITY = function("return x")
NODE = """
class Node:
    def tick(self, step):
        total = self.elapsed + step
        if total > self.timeout:
            self.elapsed = 0
        self.timeout = min(total, 9)
"""


@pytest.mark.parametrize(
    "new",
    [
        NODE.replace("step):", 'step: int) -> None:\n        """A tick."""  # of the clock'),
        NODE.replace("self.elapsed + step", "(\n self.elapsed\n + step)"),
        NODE.replace("total =", "total: int ="),
        NODE.replace("elapsed", "waited").replace("timeout", "patience").replace("tick", "beat"),
        NODE.replace("total", "tick"),
    ],
    ids=["comments", "layout", "types", "new names", "a local name that is in use elsewhere"],
)
def test_no_change(new):
    assert changed(NODE, new) == []


def test_a_built_in_is_never_renamed():
    old = function("x.min = min(x.values)")
    assert changed(old, old.replace("min", "max")) == ["x.max = max(x.values)"]


def test_a_function_that_moves_to_another_file_is_no_change():
    assert Changes(version(NODE), version("", clock=NODE), ()).added[0].text == "class Node:"
    assert len(Changes(version(NODE), version("", clock=NODE), ()).added) == 1


@pytest.mark.parametrize(
    ("new", "expected"),
    [
        (NODE.replace("min", "max"), "self.timeout = max(total, 9)"),
        (
            NODE.replace("        self.timeout =", "            self.timeout ="),
            "self.timeout = min(total, 9)",
        ),
        (NODE.replace("step):", "step=1):"), "total = self.elapsed + step"),
        (
            NODE.replace("self.elapsed = 0", "self.timeout = 0")
            .replace("elapsed", "waited")
            .replace("timeout", "patience"),
            "self.patience = 0",
        ),
    ],
    ids=["another built-in", "another block", "another signature", "a slip within a rename"],
)
def test_a_change(new, expected):
    assert expected in changed(NODE, new)
    assert "if total > self.timeout:" not in changed(NODE, new)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("body", "expected"),
    [
        ("if x > 99:\n    return 0\nreturn x", [("x > 99", True), ("return 0", None)]),
        ("if x < 99:\n    x += 0\nreturn x", [("x < 99", False)]),
        ("return x > 99 or x", [("x > 99", True)]),
        ("return x or x > 99", [("x > 99", True)]),
        ("return 0 if x > 99 else x", [("x > 99", True)]),
        ("if x and x < 99:\n    return x\nreturn 0", [("x < 99", False)]),
        ("return [y for y in [x] if y < 99]", [("y < 99", False)]),
        ("return max([], key=lambda y: -y, default=x)", [("lambda y: -y", None)]),
        ("for y in range(99, x):\n    x = y\nreturn x", [("x = y", None)]),
        ("try:\n    return x\nexcept KeyError:\n    return 0", [("return 0", None)]),
        ("match x:\n    case 99:\n        return 0\nreturn x", [("return 0", None)]),
        ("while True:\n    return x or 0", []),
    ],
)
def test_each_kind_of_branch_must_be_taken(body, expected):
    assert counted(IDENTITY, function(body), [0, 1]) == expected


def test_an_operand_that_is_only_negated_need_not_decide():
    old = function("if x and x < 99:\n    return 1\nreturn 0")
    new = function("if not x or x >= 99:\n    return 0\nreturn 1")
    assert counted(old, new, [0, 1]) == []


def test_code_that_runs_only_at_the_import_is_reached():
    new = f"def table():\n    return 2\nSIZE = table()\ndef unused():\n    return 3\n{IDENTITY}"
    assert counted(IDENTITY, new, [0]) == [("return 3", None)]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("body", "exemption"),
    [
        ("if tracer is not None and x:\n    tracer(x)", TRACING),
        ("if tracer is None:\n    return x\ntracer(x)", TRACING),
        ("if x > 99:\n    text = str(x)\n    raise UsageError(text)", INVALID_INPUT),
        ("if x < 99:\n    return x\nraise ValueError", INVALID_INPUT),
        ("if tracer is None and x > 99:\n    return 0", ""),
        ("if x > 99:\n    raise NotLeader", ""),
        ("if x > 99:\n    raise KeyError", ""),
    ],
)
def test_only_tracing_and_invalid_input_do_not_count(body, exemption):
    found = gaps(IDENTITY, function(f"x += 0\n{body}"), [0, 1])
    assert {gap.exemption for gap in found} == {exemption}


def test_a_check_is_known_by_what_it_does_and_not_by_its_name():
    new = """
    def _fault(x) -> str:
        return f"{x} is large" if x > 99 else ""
    def _is_odd(x):
        return x % 2
    def inspect(x):
        if x > 99:
            fault = _is_odd(x) and _fault(x)
            if fault:
                raise UsageError(fault)
    def check_quorum(x):
        if x > 98:
            x.role = "follower"
    def f(x):
        inspect(x)
        check_quorum(x)
    """
    assert counted(IDENTITY, new, [1]) == [("x > 98", True), ("x.role = 'follower'", None)]


def test_a_rare_way_past_an_error_counts():
    new = function("if x > 99:\n    if x > 999:\n        return 0\n    raise UsageError\nreturn x")
    assert ("return 0", None) in counted(IDENTITY, new, [1])


def test_the_proof_reaches_a_line_that_no_run_does():
    new = function("if x > 99:\n    return 0\nreturn x")
    assert counted(IDENTITY, new, [1], proved=[2, 3, 4]) == []
    assert counted(IDENTITY, new, [1], proved=[2, 4]) == [("x > 99", True), ("return 0", None)]


def test_the_proof_reaches_a_branch_only_if_a_line_shows_it():
    assert counted(IDENTITY, function("return x > 99 or x"), [1], proved=[2]) == [("x > 99", True)]
    assert counted(IDENTITY, function("if x > 99: x = 0\nreturn x"), [1], proved=[2, 3]) == [
        ("x > 99", True),
        ("x = 0", None),
    ]
    both = function("if x and x > 99:\n    return 0\nreturn x")
    assert counted(IDENTITY, both, [0, 1], proved=[2, 3, 4]) == []
    either = both.replace("x and", "not x or")
    assert counted(IDENTITY, either, [0, 1], proved=[2, 3, 4]) == [("x > 99", True)]


def test_a_removed_guard_counts_if_no_run_needed_it():
    old = function("if x > 99:\n    return 99\nreturn x")
    assert [gap.is_removed for gap in gaps(old, IDENTITY, [1])] == [True, True]
    assert counted(old, IDENTITY, [1, 100]) == []
    assert counted(old, IDENTITY, [1], proved=[2]) == []
    assert counted(old, IDENTITY, [], featured=[1], proved=[2]) == [("x > 99", True)]


def test_a_removed_operand_counts_if_it_never_decided():
    old, new = (function(f"if {test}:\n    return 1\nreturn 0") for test in ("x and x < 99", "x"))
    assert counted(old, new, [0, 1]) == [("x < 99", False)]


def test_probes_leave_the_results_and_the_code_as_they_were():
    changes = Changes(version(IDENTITY), version(function("return x and [x] or None")), ())
    probes, module = (
        Probes(changes.new, changes.added),
        Copy(changes.new.files).module("impl.raft.core"),
    )
    code = module.f.__code__
    probes.prepare(FILE, module)
    probes.insert()
    assert module.f.__code__ is not code
    assert [module.f(0), module.f(2)] == [None, [2]]
    probes.remove()
    assert module.f.__code__ is code


def test_an_implementation_has_its_host_and_what_it_imports():
    files = Version(read_working_tree(ROOT), "impl.multi_paxos", "a test").trees.keys()
    assert {"impl/paxos/ballot.py", "impl/host/host.py", "impl/multi_paxos/node.py"} <= files
    assert not {"impl/host/raft_host.py", "impl/raft/core.py"} & files
