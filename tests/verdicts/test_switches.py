"""A switch that is off equals the spec without that part, and every verdict names it."""

import pytest

from ionian import SpecError, assert_holds, assert_proved
from ionian.model_check.prove.preparation.optional_parts import provable_part, refuse_left_off
from ionian.model_check.shared.loading.specs import find_protocol
from tests.verdicts.locks import (
    ABOVE,
    COMMANDS,
    LEASES,
    ON_BY_DEFAULT,
    UNGUARDED,
    declaring,
    method,
    step,
)

YOUNG = method("young", "return all(not self.leases or not self.old[n] for n in Node)", "invariant")


@pytest.mark.parametrize("command", COMMANDS[:-1])
def test_every_verdict_names_the_switch_and_what_it_leaves_out(command, with_caveats, lock):
    sizes = "--nodes 2" * (command == "check")  # without them, it also searches with the switch on
    status, _, caveats = with_caveats(f"{command} {lock(LEASES, more=YOUNG)} {sizes}")
    assert (status, caveats["switched off"]) == (0, ["leases"])
    assert caveats["properties of parts that are off"] == ["young"]


def test_the_option_of_a_switch_has_no_plural_in_messages(ionian, lock):
    path = lock(LEASES, more=YOUNG)
    path.write_text(path.read_text().replace("leases", "strict"))
    for options in ("", "--property young", "--strict 1", "--stricts 1", "--strikt 1"):
        _, text = ionian(f"check {path} --engine interpreter {options}")
        assert ("--strict" in text, "--stricts" in text) == (True, False), text


def test_an_option_that_names_a_part_says_how_to_turn_it_on(ionian, lock):
    status, text = ionian(f"check {lock(LEASES, more=YOUNG)} --property young")
    assert (status, "switched off; add --leases 1" in text) == (2, True)


def test_fairness_and_liveness_of_the_part_go_with_it(lock):
    ages = method(
        "ages",
        "return self.leases and self.has[n], self.old[n]",
        "leads_to",
        ", n: Node",
        "tuple[bool, bool]",
    )
    spec = find_protocol(str(lock(LEASES, more=ages + '    weakly_fair = ("expire(n)",)')))
    assert_holds(spec, spec.default_scope)
    with pytest.raises(AssertionError, match=r"leases=1.*violated, ages"):
        assert_holds(spec)


READERS = {
    "a caption": (
        {"@action\n    def acquire": '@action("old: {self.old[n]}")\n    def acquire'},
        "",
        "old: False",
    ),
    "a column": (
        {},
        method("cell", 'return f"<{self.old[n]}>"', "column", ", n: Node", "str"),
        "<False>",
    ),
    "an explanation": (
        {"a == b for": "a == b or (self.leases and self.old[a]) for"},
        "",
        "a = n1, b = n2",
    ),
}


@pytest.mark.parametrize("reader", READERS)
def test_a_counterexample_may_read_a_variable_that_is_off(reader, ionian, lock, tmp_path):
    change, more, says = READERS[reader]
    status, text = ionian(
        f"check {lock(LEASES, UNGUARDED, change, more=more)} --html {tmp_path / 'run.html'}"
    )
    assert (status, says in text) == (1, True), text


def test_a_switch_that_is_on_by_default_stays_off_in_the_command_and_the_trace(
    ionian, lock, tmp_path
):
    trace = tmp_path / "run.itf.json"
    status, text = ionian(
        f"check {lock(LEASES, UNGUARDED, ON_BY_DEFAULT)} --leases 0 --itf {trace}"
    )
    assert (status, "--nodes 2 --leases 0" in text.replace("\\ ", "")) == (1, True)
    status, text = ionian(f"replay {trace}")
    assert (status, "VALID 2 steps" in text) == (0, True), text


def test_a_default_reduction_goes_with_the_messages(ionian, lock):
    eager = 'default_reductions = frozenset({"eager"})'
    messages = {
        ABOVE: "@record\nclass Note:\n    to: Node\n",
        **declaring("on: Switch", "notes: Set[Note]", eager, notes="Set()"),
    }
    path = lock(messages, more=step("notify", "require(self.on); self.notes |= {Note(n)}"))
    assert ionian(f"check {path}")[0] == ionian(f"check {path} --scope-on 1")[0] == 0


def test_break_finds_a_rule_that_needs_a_switch_off(with_caveats, lock):
    rule = {"require(self.free())": 'require(not self.leases); require(self.free(), rule="wait")'}
    assert with_caveats(f"break {lock(LEASES, ON_BY_DEFAULT, rule)} --rule wait")[0] == 0


def refining(has="self.has", old="self.old"):
    image = f"return Lock.state_of(has={has}, old={old})"
    return method("image", image, "refines(Lock)", returns="Lock")


PLAIN = f"""
class Impl(Protocol):
    default_scope = Scope(node=2)
    has: Map[Node, bool]
{method("init", "self.has = Map({n: False for n in Node})", returns="None")}
{step("take", "self.has[n] = True")}
"""
NEVER_OLD = "Map({n: False for n in Node})"
STRICT = {"require(self.free())": "require(not self.leases or self.free())"}


@pytest.mark.parametrize("engine", ["native", "interpreter"])
@pytest.mark.parametrize(
    ("changes", "impl", "status"),
    [
        pytest.param([], f"class Impl(Lock):{refining()}", 0, id="off in both"),
        pytest.param([STRICT], PLAIN + refining(old=NEVER_OLD), 0, id="off in the abstract spec"),
        pytest.param(
            [STRICT, ON_BY_DEFAULT],
            PLAIN + refining(old=NEVER_OLD),
            1,
            id="on in the abstract spec",
        ),
        pytest.param(
            [STRICT],
            PLAIN + refining(old="self.has"),
            1,
            id="a variable that is off must not change",
        ),
    ],
)
def test_a_refinement_sets_the_switches_of_both_specs(
    changes, impl, status, engine, with_caveats, lock
):
    path = lock(LEASES, *changes, more=impl)
    found, text, caveats = with_caveats(f"refine {path}:Impl {path}:Lock --engine {engine}")
    assert (found, "warning" in text) == (status, False), text
    assert ("switched off in Lock" in caveats) == (ON_BY_DEFAULT not in changes)


def with_members(guard="self.free()", change="pass"):
    switches = ("fast: Switch", "members: Switch")
    return {
        ABOVE: """@configuration
class Members:
    voters: Set[Node]

def decides(some: Set[Node], members: Members) -> bool:
    return is_majority(some, members.voters)
""",
        **declaring(*switches, "group: Members", group="Members(Set(Node))"),
        "require(self.free())": f"require({guard})",
        "    def free(": f"""    @action
    def change(self, some: Set[Node], n: Node) -> None:
        require(self.members)
        require(decides(some, self.group))
        self.group = Members(some)
        {change}

    def free(""",
    }


@pytest.mark.slow
def test_a_proof_turns_off_only_the_switches_of_configurations(with_caveats, lock):
    assert (
        with_caveats(f"prove {lock(with_members('self.fast or self.free()'))} --workers 1")[0] == 1
    )
    path = lock(with_members(), {"Scope(node=2)": "Scope(node=2, members=1, fast=1)"})
    status, text, caveats = with_caveats(f"prove {path} --workers 1")
    assert (status, caveats["switched off"], "with and without: fast" in text) == (
        0,
        ["members"],
        True,
    )
    assert assert_proved(find_protocol(str(path))).caveats[0].names == ("members",)


def test_a_violation_behind_a_switch_that_the_proof_leaves_off_is_shown(with_caveats, lock):
    status, text, _ = with_caveats(
        f"prove {lock(with_members(change='self.has[n] = True'))} --workers 1"
    )
    assert (status, "needs a switch that the proof leaves off" in text) == (1, True)


@pytest.mark.slow
def test_a_counting_fact_lets_a_proof_select_an_action_behind_a_switch(lock):
    def select(changes):
        path = str(lock(with_members(), changes))
        refuse_left_off(provable_part(lambda: find_protocol(path)), ["change"])

    with pytest.raises(SpecError, match="list facts about the configurations in `counting_facts`"):
        select({})
    fact = """    counting_facts = ("someone",)
    def someone(self, some: Set[Node], members: Members) -> bool:
        return not decides(some, members) or some != Set()
"""
    select({"    def init(": f"{fact}    def init("})
