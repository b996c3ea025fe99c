"""The terminal, JSON and Python give one verdict, with one list of caveats."""

import pytest

from ionian import Scope, assert_holds, check, prove, refine, simulate
from ionian.model_check.bounded.bmc import bmc
from ionian.model_check.bounded.induction import induct
from ionian.model_check.explore.native.compiling.kernel import UNDEFINED
from ionian.model_check.explore.search.program.codegen import Program
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.model_check.shared.verdicts.spec_caveats import spec_caveats
from ionian.spec.abstract.consensus import Consensus
from ionian.spec.abstract.voting import Voting
from ionian.spec.paxos import Paxos
from tests.verdicts.locks import ABOVE, COMMANDS, STUCK, UNGUARDED, method, mixins, step

FUNCTIONS = {
    "check": lambda spec: check(spec(), deadlock=False),
    "simulate": simulate,
    "bmc": lambda spec: bmc(spec(), 3),
    "induct": lambda spec: induct(spec()),
    "prove": prove,
}


@pytest.mark.slow
@pytest.mark.parametrize("name", FUNCTIONS)
def test_a_result_is_true_only_with_status_0(name, lock):
    results = [
        FUNCTIONS[name](find_protocol(str(lock(change)))) for change in ({}, UNGUARDED, STUCK)
    ]
    assert [bool(result) for result in results] == [True, False, False]
    assert [result.verdict for result in results[1:]] == ["violated", "inconclusive"]
    assert results[2].caveats[0].statement == "no step was taken"


def test_a_refinement_and_a_stopped_search_are_not_true():
    scope = Scope(acceptor=2, ballot=2, value=2)
    assert refine(Paxos(scope), Voting, engine="interpreter")
    assert not refine(
        Paxos(scope, without=("promises from a quorum",)), Voting, engine="interpreter"
    )
    stopped = check(Consensus, engine="interpreter", max_memory=1)
    assert (bool(stopped), stopped.caveats[0].effect) == (False, "not_green")


# --- No step was taken

BUSY = method("busy", "return not self.free()", "constraint")


@pytest.mark.parametrize("command", ["check", "check --engine interpreter", "bmc --max-depth 4"])
def test_a_constraint_that_is_false_at_the_start_does_not_pass(command, with_caveats, lock):
    path = lock(UNGUARDED, more=BUSY)
    status, text, caveats = with_caveats(f"{command} {path} --constraint busy")
    assert (status, "no step was taken" in caveats, "satisfies busy" in text) == (3, True, True)
    with pytest.raises(AssertionError, match="no step was taken"):
        assert_holds(find_protocol(str(path)), constraints=("busy",))


@pytest.mark.slow
@pytest.mark.parametrize("command", COMMANDS)
def test_a_spec_that_never_starts_does_not_pass(command, with_caveats, lock):
    status, _, caveats = with_caveats(
        f"{command} {lock(STUCK, more=method('anywhere', 'return True', 'may_end'))}"
    )
    assert (status, "no step was taken" in caveats) == (3, True)


def test_a_spec_whose_steps_change_nothing_is_named(with_caveats, lock):
    """Such a step counts as a step, but a walk does not take it."""
    path = lock({"self.has[n] = True": "self.has[n] = False"})
    checked, walked, bounded = (with_caveats(f"{command} {path}") for command in COMMANDS[:3])
    assert [status for status, _, _ in (checked, bounded, walked)] == [0, 0, 3]
    assert all(caveats["never taken"] == ["release"] for *_, caveats in (checked, bounded, walked))
    assert "no step changes the state" in bounded[2]
    assert "the possible steps change nothing" in walked[1]
    assert "no step changes the state" not in with_caveats(f"bmc --max-depth 3 {lock()}")[2]


def test_a_refinement_needs_a_step(with_caveats, lock):
    mapping = method("image", "return Lock.state_of(has=self.has)", "refines(Lock)", returns="Lock")
    path = lock(STUCK, more=f"class Same(Lock):{mapping}")
    assert with_caveats(f"refine {path}:Same {path}:Lock")[0] == 3


def test_a_depth_of_0_still_passes(with_caveats, lock):
    assert (
        with_caveats(f"check {lock()} --max-depth 0")[0]
        == with_caveats(f"bmc {lock()} --max-depth 0")[0]
        == 0
    )


# --- Declarations without an effect

STEAL = step("steal", "self.has[n] = True", mark="")


@pytest.mark.slow
@pytest.mark.parametrize("command", COMMANDS)
def test_a_method_that_nothing_calls_is_named(command, with_caveats, lock):
    status, _, caveats = with_caveats(f"{command} {lock(more=STEAL)}")
    assert (status, caveats["nothing calls"]) == (0, ["steal"])


def test_a_mixin_is_searched_for_steps_and_properties_but_may_hold_other_python(with_caveats, lock):
    others = method("describe", "return str(self.has)", returns="str") + method(
        "nobody", "return self.free()"
    )
    assert with_caveats(f"check {lock(mixins(A=STEAL + others))}")[2]["nothing calls"] == [
        "steal",
        "nobody",
    ]


def test_a_caption_counts_as_a_call(with_caveats, lock):
    caption = {"@action\n    def release": '@action("{self.idle()}")\n    def release'}
    path = lock(caption, more=method("idle", "return self.free()") + STEAL)
    assert with_caveats(f"check {path}")[2]["nothing calls"] == ["steal"]


VOLATILE = {
    "    has: Map[Node, bool]\n": """    has: Map[Node, bool]
    voted: Volatile[Map[Node, Option[Node]]]
    seen: Volatile[Set[Node]]
    saved: Map[Node, Option[Node]]
""",
    "    def init(self) -> None:\n": """    def init(self) -> None:
        self.voted = Map({n: None for n in Node})
        self.saved = Map({n: None for n in Node})
        self.seen = Set()
""",
    "self.has[n] = True": "self.has[n] = True; self.voted[n] = n; self.seen |= {n}",
}


@pytest.mark.parametrize(
    ("crash", "named"),
    [
        ("pass", ["voted", "seen"]),
        ("self.voted[n] = None", ["seen"]),
        ("self.seen = Set(); self.voted[n] = n", ["voted"]),
        ("self.seen -= {n}; self.voted[n] = self.saved[n]", None),
    ],
)
def test_a_volatile_variable_that_nothing_clears_is_named(crash, named, with_caveats, lock):
    status, _, caveats = with_caveats(
        f"check {lock(VOLATILE, more=step('crash', crash))} --engine interpreter"
    )
    assert (status, caveats.get("no action clears the Volatile")) == (0, named)


HELD = method("held", "return not self.free()", "eventually")
UNFAIR = "no action is fair, so a run may stop anywhere"


def test_liveness_that_fails_without_fairness_gets_a_hint(with_caveats, lock):
    status, text, caveats = with_caveats(f"check {lock(more=HELD)}")
    assert (status, UNFAIR in caveats, 'weakly_fair = ("acquire",)' in text) == (1, True, True)
    status, text, caveats = with_caveats(f"check {lock(more=HELD + '    weak_fair = (0,)')}")
    assert (caveats["not a setting of Ionian"], "write `weakly_fair`" in text) == (
        ["weak_fair"],
        True,
    )


def test_a_scope_list_under_another_name_is_not_ignored_silently(with_caveats, lock):
    listed = "    scope_ladder = (ThoroughScope(Scope(node=3), by_default=True),)"
    path = lock({ABOVE: "from ionian import ThoroughScope"}, more=listed)
    _, text, caveats = with_caveats(f"check {path}")
    assert caveats["not a setting of Ionian"] == ["scope_ladder"]
    assert "write `thorough_scopes`" in text


def test_fairness_is_named_as_an_assumption_and_needs_no_hint(with_caveats, lock):
    fair = lock(more=HELD + '    weakly_fair = ("acquire",)')
    status, _, caveats = with_caveats(f"check {fair}")
    assert (status, caveats["assumed fair"]) == (0, ["acquire"])
    status, _, caveats = with_caveats(f"check {fair} --unfair acquire")
    assert (status, caveats) == (1, {})


@pytest.mark.parametrize("command", ["check", "simulate", "bmc --max-depth 2"])
def test_properties_that_were_not_asked_for_are_named(command, with_caveats, lock):
    path = lock(UNGUARDED, more=method("sound", "return True", "invariant"))
    status, _, caveats = with_caveats(f"{command} {path} --property sound")
    assert (status, caveats["other properties, not checked"]) == (0, ["exclusive"])


@pytest.mark.parametrize(
    "spec", ["paxos", "raft", "deployed-raft", "durable-raft", "etcd-raft", "elections"]
)
def test_a_shipped_spec_declares_nothing_unused(spec):
    assert [caveat for caveat in spec_caveats(find_protocol(spec)()) if not caveat.routine] == []


# --- break

NEEDLESS = {"require(self.has[n])": 'require(self.has[n], rule="release your own")'}
NECESSARY = {"require(self.free())": 'require(self.free(), rule="wait")'}


def test_break_says_that_a_spec_is_violated_as_it_is(with_caveats, lock):
    path = lock(UNGUARDED, NEEDLESS)
    for options in ("", "--rule release-your-own"):
        status, text, _ = with_caveats(f"break {path} {options}")
        assert (status, "the spec as it is violates exclusive" in text, "necessary" in text) == (
            1,
            True,
            False,
        )


def test_break_sees_a_violation_that_is_longer_than_the_one_without_the_rule(with_caveats, lock):
    late = {
        "    has: Map[Node, bool]\n": "    has: Map[Node, bool]\n    used: bool\n",
        "    def init(self) -> None:\n": "    def init(self) -> None:\n        self.used = False\n",
        "self.has[n] = False": "self.has[n] = False; self.used = True",
    }
    steal = step("steal", "require(self.used); self.has[n] = True")
    status, text, _ = with_caveats(f"break {lock(NECESSARY, late, more=steal)}")
    assert (status, "the spec as it is violates exclusive" in text) == (1, True)


def test_break_sees_that_liveness_fails_with_the_rule(with_caveats, lock):
    status, text, _ = with_caveats(f"break {lock(NEEDLESS, more=HELD)}")
    assert (status, "the spec as it is violates held" in text) == (1, True)


def test_break_still_finds_a_rule_necessary(with_caveats, lock):
    status, text, caveats = with_caveats(f"break {lock(NECESSARY)}")
    assert (status, "This rule is necessary" in text, caveats) == (0, True, {})


# --- --eager and steps that change nothing


@pytest.mark.parametrize(
    "options", ["--eager", "--eager --no-cover", "--eager --workers 2 --save {}"]
)
def test_a_stutter_is_checked_in_every_state(options, ionian, tmp_path):
    status, text = ionian(f"check rare_stutter.py {options.format(tmp_path / 'saved')}")
    assert (status, "VIOLATED moves_on after 22 steps" in text) == (1, True)


@pytest.mark.parametrize("options", ["--eager", "--eager --no-cover"])
@pytest.mark.parametrize("where", ["True", "self.y == 2"], ids=["at the start", "later"])
def test_a_property_may_be_undefined_for_a_stutter_that_never_happens(
    options, where, ionian, changed
):
    edits = {
        "Set({Echo(True)})": "Set()",
        "self.x == 9 and self.y == 5 and self.z == 7": where,
        "after.z != self.z": "after.z != self.z or self.x - 1 < self.x",
    }
    status, text = ionian(f"check {changed('rare_stutter.py', edits)} --counts 3 {options}")
    assert (status, "native engine" in text) == (0, False)


def test_an_initial_state_is_not_lost_if_only_machine_code_finds_it_undefined(ionian, monkeypatch):
    def undefined(program, _, p):
        program.writer.line(f"notes[{UNDEFINED}] = {program.writer.number(p.place)}")

    monkeypatch.setattr(Program, "_check_stutter", undefined)
    status, text = ionian("check rare_stutter.py --counts 3 --eager --no-cover")
    assert (status, "but not in CPython" in " ".join(text.split())) == (0, True)


@pytest.mark.slow
def test_the_interpreter_checks_it_too_and_a_stutter_that_never_happens_is_no_violation(
    ionian, changed
):
    assert ionian("check rare_stutter.py --eager --engine interpreter --counts 12")[0] == 1
    never = changed("rare_stutter.py", {"Set({Echo(True)})": "Set()"})
    assert ionian(f"check {never} --eager")[0] == 0
