"""Which statements and branches count as changed, and which of them were not reached."""

from textwrap import dedent, indent

import pytest

from ionian.conformance.refactor_check.coverage.probes import Probes
from ionian.conformance.refactor_check.coverage.reach import reach_of
from ionian.conformance.refactor_check.differential.loading import Copy
from ionian.conformance.refactor_check.source_diff.changes import Changes
from ionian.conformance.refactor_check.source_diff.exemptions import INVALID_INPUT, TRACING
from ionian.conformance.refactor_check.source_diff.revision import read_working_tree
from ionian.conformance.refactor_check.source_diff.statements import Version
from ionian.conformance.scenarios.limits import limits_restored, set_limit
from tests.conformance.refactor_check.repositories import ROOT

pytestmark = pytest.mark.inside

FILE = "impl/raft/core.py"
ERRORS = """
class RaftError(Exception): ...
class UsageError(RaftError): ...
class MessageError(RaftError): ...
class ProposalRefused(RaftError): ...
class NotLeader(ProposalRefused): ...
"""


def version(source, **others):
    files = {"impl/__init__.py": "", "impl/raft/__init__.py": "", FILE: dedent(source) + ERRORS}
    files |= {f"impl/raft/{name}.py": dedent(text) for name, text in others.items()}
    return Version(
        {file: text.encode() for file, text in files.items()}, "ionian.impl.raft", "a test"
    )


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
        Copy(code.files, probes).module("ionian.impl.raft.core")
        module = Copy(code.files).module("ionian.impl.raft.core")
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
    new = function("if x < 0:\n    return 0\nreturn x")
    assert counted(IDENTITY, new, [1], proved=[2, 3, 4]) == []
    assert counted(IDENTITY, new, [1], proved=[2, 4]) == [("x < 0", True), ("return 0", None)]


def test_the_proof_reaches_a_branch_only_if_a_line_shows_it():
    assert counted(IDENTITY, function("return x < 0 or x"), [1], proved=[2]) == [("x < 0", True)]
    assert counted(IDENTITY, function("if x < 0: x = 0\nreturn x"), [1], proved=[2, 3]) == [
        ("x < 0", True),
        ("x = 0", None),
    ]
    both = function("if x and x < 0:\n    return 0\nreturn x")
    assert counted(IDENTITY, both, [0, 1], proved=[2, 3, 4]) == []
    either = both.replace("x and", "not x or")
    assert counted(IDENTITY, either, [0, 1], proved=[2, 3, 4]) == [("x < 0", True)]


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
        Copy(changes.new.files).module("ionian.impl.raft.core"),
    )
    code = module.f.__code__
    probes.prepare(FILE, module)
    probes.insert()
    assert module.f.__code__ is not code
    assert [module.f(0), module.f(2)] == [None, [2]]
    probes.remove()
    assert module.f.__code__ is code


def test_an_implementation_has_its_host_and_what_it_imports():
    files = Version(read_working_tree(ROOT), "ionian.impl.multi_paxos", "a test").trees.keys()
    assert {"impl/paxos/ballot.py", "impl/host/host.py", "impl/multi_paxos/node.py"} <= files
    assert not {"impl/host/raft_host.py", "impl/raft/core.py"} & files


# --- Thresholds


@pytest.mark.slow
@pytest.mark.parametrize(
    "body",
    [
        "return min(x, 40)",
        "return min([x, 40])",
        "return max(0, x - 40)",
        "return ([0] * x)[:40]",
        "return ([0] * x)[-40:]",
        "del ([0] * x)[:-40]",
        "return x % 40",
        "return x // 40",
        "return divmod(x, 40)",
        "return x >> 5",
        "return x & 31",
        "return [*range(0, x, 40)]",
        "return 0 < x < 40",
        "far = x > 4e1\nreturn x == 0 or far",
        "match x:\n    case int() if x < 40:\n        return x",
    ],
)
def test_a_threshold_without_an_if_must_be_crossed(body):
    assert len(counted(IDENTITY, function(body), [0, 1, 2])) == 1
    assert counted(IDENTITY, function(body), [0, 1, 2, 50]) == []


@pytest.mark.slow
@pytest.mark.parametrize("body", ["deque(maxlen={})", "islice([], {})", "range({})", "x %= {}"])
def test_a_size_whose_effect_no_probe_sees_must_have_been_small(body):
    new = f"from collections import deque\nfrom itertools import islice\n{function(body)}"
    assert counted(IDENTITY, new.format(40), [1]) == [("40", True)]
    assert counted(IDENTITY, new.format(3), [1]) == []


@pytest.mark.parametrize(
    "new",
    [
        "BITS = 5\nMOST = 1 << BITS\ndef f(x): return min(x, MOST)",
        "class Config:\n most: int = 40\ndef f(x): return min(x, Config().most)",
        "def f(x, most=40): return min(x, most)",
        "def g(x, most): return min(x, most)\ndef f(x): return g(x, 40)",
        "def g(): return 40\ndef f(x):\n most = g()\n return min(x, most)",
    ],
    ids=["computed", "an option", "a default", "an argument", "a result"],
)
def test_a_threshold_is_followed_to_its_use(new):
    assert [gap.is_bound for gap in gaps(IDENTITY, new, [1])] == [True]


def test_a_bound_need_not_take_effect_if_it_has_no_threshold_or_has_only_moved():
    assert counted(IDENTITY, function("return max(x - 1, 0)"), [5]) == []
    old = function("return min(x, 40) + 1")
    assert counted(old, function("y = min(x, 40)\nreturn y + 1"), [5]) == []
    assert counted(old, function("return x + 1"), [5]) == [("40", True)]


@pytest.mark.parametrize(
    ("old", "swapped", "other"),
    [
        ("min(x, 40)", "min(40, x)", "min(40, x + 1)"),
        ("max(0, x - 40)", "max(x - 40, 0)", "max(x - 50, 0)"),
        ("x & 31", "31 & x", "15 & x"),
        ("x > 40", "40 < x", "40 > x"),
        ("x <= 40", "40 >= x", "40 > x"),
        ("x == 40", "40 == x", "40 <= x"),
    ],
)
def test_operands_may_change_places(old, swapped, other):
    old, swapped, other = (function(f"return {value}") for value in (old, swapped, other))
    assert counted(old, swapped, [5]) == []
    assert counted(old, other, [5]) != []


def test_a_new_value_of_a_constant_changes_its_uses():
    old = "LAST = 1 << 63\n" + function("if x >= LAST:\n    return 0\nreturn x")
    assert counted(old, old.replace("63", "32"), [1]) == [("x >= LAST", True)]


def test_the_proof_answers_for_an_old_threshold_but_not_for_a_new_one():
    old = function("if x >= 99:\n    return 1\nreturn x")
    new = function("if x > 99:\n    return 0\nreturn x")
    assert counted(old, new, [1], proved=[2, 3, 4]) == []
    assert counted(IDENTITY, new, [1], proved=[2, 3, 4]) == [("x > 99", True)]


def test_a_message_beyond_a_new_threshold_may_be_valid():
    new = function("if x > 99:\n    raise MessageError\nreturn x")
    assert counted(IDENTITY, new, [1]) == [("x > 99", True)]
    assert counted(new, new.replace("x > 99", "99 < x"), [1]) == []


def test_only_the_proof_shows_that_a_new_threshold_is_never_crossed():
    new = function("assert x < 99\nreturn x")
    assert counted(IDENTITY, new, [1]) == [("assert x < 99", False)]
    assert counted(IDENTITY, new, [1], proved=[2, 3]) == []


def test_a_function_keeps_its_probes_while_a_literal_in_it_is_small():
    changes = Changes(version(IDENTITY), version(function("return min(x, 500)")), ())
    probes = Probes(changes.new, changes.added)
    module = Copy(changes.new.files).module("ionian.impl.raft.core")
    probes.prepare(FILE, module)
    with limits_restored():
        set_limit(module.__package__, "500", 2)
        probes.insert()
        assert module.f(9) == 2
    probes.remove()
    assert module.f(9) == 9
    assert all(map(probes.has_reached, changes.added))


# --- Rare cases that a refactor keeps

GUARDED = function("known = x is not None\nif not known or x < 0:\n    return\nstr(x)")


@pytest.mark.parametrize(
    "body",
    [
        "if x is None:\n    return\nif x < 0:\n    return\nstr(x)",
        "if x is not None and x >= 0:\n    str(x)",
        "if x is not None:\n    if x >= 0:\n        str(x)",
    ],
    ids=["split", "inverted", "nested"],
)
def test_a_guard_that_does_the_same_as_before_need_not_fire(body):
    assert counted(GUARDED, function(body), [1]) == []
    assert counted(function(body), GUARDED, [1]) == []


@pytest.mark.parametrize(
    "body",
    [
        "if x is None:\n    return\nstr(x)\nif x < 0:\n    return",
        "if x is None:\n    return\nif x < 0:\n    return 0\nstr(x)",
        "if x is None:\n    return\nif x <= 0:\n    return\nstr(x)",
        "if x is None and x < 0:\n    return\nstr(x)",
        "if x is None:\n    return\nstr(x)",
    ],
    ids=["too late", "another result", "another condition", "and for or", "half of it"],
)
def test_a_guard_that_does_something_else_must_fire(body):
    assert counted(GUARDED, function(body), [1]) != []


def test_a_returned_condition_may_become_guards():
    old = function("return bool(x < 0 or x == 1)")
    assert counted(old, function("if x < 0:\n    return True\nreturn x == 1"), [0, 1]) == []


def test_a_guard_that_is_lost_when_its_function_is_inlined_counts():
    old = "def g(x):\n if x < 0:\n  return 0\n return x\ndef f(x): return g(x)"
    assert counted(old, IDENTITY, [1]) == [("x < 0", True), ("return 0", None)]


def test_an_exhaustive_choice_has_no_further_branch():
    enum = "from enum import Enum\nclass Flow(Enum):\n    A = 0\n    B = 1\n"
    new = function("if Flow(x) is Flow.A:\n    return 0\nelif Flow(x) is Flow.B:\n    return 1")
    assert counted(IDENTITY, enum + new, [0, 1]) == []
    assert counted(IDENTITY, f"{enum}    C = 2\n{new}", [0, 1]) == [("Flow(x) is Flow.B", False)]
    new = function("match x:\n    case 0:\n        return 0\n    case _:\n        assert_never(x)")
    assert counted(IDENTITY, new, [0]) == []


def test_a_message_of_a_non_member_is_invalid_input():
    new = function("sender = x\nif sender not in (1, 2):\n    f.ignored += 1\n    return\nreturn x")
    assert counted(IDENTITY, new, [1]) == []
    assert counted(IDENTITY, new.replace("(1, 2)", "(1, 2) or x < 0"), [1]) != []


# --- Guards that accept more

REJECTING = "if x < 0:\n    raise MessageError"
DROPPING = "sender = x\nif sender < 0:\n    f.ignored += 1\n    return\nstr(x)"


@pytest.mark.parametrize(
    ("old", "new", "gap"),
    [
        (REJECTING, REJECTING.replace("0:", "0 and x != -1:"), ("x != -1", False)),
        (REJECTING, REJECTING.replace("x < 0", "not (x >= 0 or x == -1)"), ("x == -1", True)),
        (REJECTING, "if x >= 0 or x == -1:\n    return x\nraise MessageError", ("x == -1", True)),
        (REJECTING, f"if x == -1:\n    return\n{REJECTING}", ("x == -1", True)),
        (REJECTING, "if x < 0:\n    if x != -1:\n        raise MessageError", ("x != -1", False)),
        (DROPPING, DROPPING.replace("0:", "0 and sender != -1:"), ("sender != -1", False)),
    ],
)
def test_a_new_way_to_pass_a_guard_needs_a_run_or_the_proof(old, new, gap):
    old, new = function(old), function(new)
    assert counted(old, new, [1]) == [gap]
    assert counted(old, new, [1], proved=range(9)) == []


@pytest.mark.parametrize(
    "new",
    [
        REJECTING.replace("x < 0", "x <= -1"),
        REJECTING.replace("0:", "0 or x is None:"),
        "if x < 0:\n    if x == -1:\n        raise UsageError\n    raise MessageError",
    ],
)
def test_a_new_way_to_be_rejected_needs_neither(new):
    assert counted(function(REJECTING), function(new), [1]) == []


@pytest.mark.parametrize(
    "line",
    [b"import ionian.impl.host.sums", b"from ..host.sums import f", b"from ..host import sums"],
)
def test_each_file_that_the_core_imports_belongs_to_it(line):
    core = {"impl/paxos/__init__.py": line, "impl/host/sums.py": b"def f(): ..."}
    version = Version(core | {"impl/host/paxos_host.py": b""}, "ionian.impl.paxos", "")
    assert version.files_of_the_core == {*core}
