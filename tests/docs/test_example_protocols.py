"""The protocols in examples/protocols: what their index says is what Ionian finds, and TLC."""

import os
import re
from pathlib import Path

import pytest

from ionian import Scope, check
from ionian.language import ir
from ionian.model_check.rule_removal.experiments import Experiment, run_experiment
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.model_check.shared.running.fairness import Fairness
from ionian.spec.language import Protocol
from tests.model_check.tlc import JAR, check_with_tlc

FOLDER = Path(__file__).parents[2] / "examples" / "protocols"
INDEX = (FOLDER / "README.md").read_text(encoding="utf-8")
ROWS = re.findall(r"^\| `(\w+\.py)` \| ([\d,]+) \| (.*) \|$", INDEX, flags=re.MULTILINE)
STATES = {name: int(states.replace(",", "")) for name, states, _ in ROWS}
REMOVALS = [
    (name, *removal)
    for name, _, rules in ROWS
    for removal in re.findall(r'"(.*?)": `(\w+)`', rules)
]
CLASSICS = set(FOLDER.glob("*.py")) - set(FOLDER.glob("leader_leases*.py"))
SPECS = sorted(CLASSICS - set(FOLDER.glob("*_proof.py")))
CHOOSING = ("lamport_mutex.py", "paxos_commit.py", "register.py")
"""These compare a chosen element with their state, so a larger scope may have longer runs."""
QUICK = 500
"""Up to so many states, an example belongs to the default tests."""

needs_tlc = pytest.mark.skipif(
    JAR not in os.environ, reason=f"set {JAR} to the path of tla2tools.jar to run TLC"
)


def example(name: str) -> type[Protocol]:
    return find_protocol(str(FOLDER / name))


def engine(name: str) -> str:
    return "native" if STATES[name] > QUICK else "interpreter"


def case(name: str, *more: str):
    return pytest.param(name, *more, marks=pytest.mark.long if STATES[name] > QUICK else ())


@pytest.mark.parametrize("path", SPECS, ids=lambda path: path.name)
def test_each_is_short_and_complete(path):
    text, found = path.read_text(encoding="utf-8"), example(path.name).ir
    assert len(text.splitlines()) <= 100
    assert "\nSource: " in text
    assert f"[{path.name}]({path.name})" in INDEX
    assert found.of_kind("invariant")
    assert any(map(found.of_kind, ir.TEMPORAL))
    assert (
        {rule for name, rule, _ in REMOVALS if name == path.name}
        == {rule for _, rule in found.rules}
        != set()
    )


@pytest.mark.slow
@pytest.mark.parametrize("name", [case(name) for name in STATES])
def test_it_holds_and_needs_its_fairness(name):
    protocol = example(name)()
    result = check(protocol, engine=engine(name))
    beyond = [caveat for caveat in result.caveats if "runs that leave the scope" in caveat.what]
    assert bool(beyond) == (bool(result.left_scope) or name in CHOOSING)
    findings = [caveat for caveat in result.caveats if not caveat.routine and caveat not in beyond]
    assert (result.verdict, result.distinct_states, findings) == ("holds", STATES[name], [])
    fair = tuple(Fairness(protocol).declared)
    assert check(protocol, engine=engine(name), unfair=fair).verdict == "violated"


@pytest.mark.parametrize(("name", "rule", "violated"), [case(*removal) for removal in REMOVALS])
def test_each_rule_is_necessary(name, rule, violated):
    assert (
        run_experiment(
            example(name), Experiment(rule, example(name).default_scope), engine=engine(name)
        ).result.property
        == violated
    )


@pytest.mark.parametrize(
    ("fault", "violated"),
    [
        ("Reordering", "once_and_in_order"),
        pytest.param("Duplicating", "every_value_arrives", marks=pytest.mark.long),
    ],
)
def test_the_alternating_bit_fails_with_other_faults(load_spec, fault, violated):
    text = re.sub(
        r"net: (.*)",
        rf"net: {fault}[\1]",
        (FOLDER / "alternating_bit.py").read_text(encoding="utf-8"),
    )
    assert (
        check(
            load_spec(f"from ionian import {fault}\n{text}").AlternatingBit(), engine="interpreter"
        ).property
        == violated
    )


@pytest.mark.slow
def test_the_token_ring_stabilizes_from_each_of_its_states():
    result = check(example("token_ring.py"))
    assert (result.verdict, list(result.levels), result.temporal) == (
        "holds",
        [6**6],
        ("stabilizes",),
    )


@pytest.mark.parametrize(("values", "violated"), [(3, ""), (2, "stabilizes")])
def test_the_token_ring_needs_a_value_for_each_node_but_the_first(values, violated):
    result = check(example("token_ring.py")(Scope(node=4, value=values)), engine="interpreter")
    assert (result.distinct_states, result.property) == (values**4, violated)


@pytest.mark.long
def test_lamports_mutex_has_the_published_count():
    """The figure of MCLamportMutex in the TLA+ examples.

    TLC's depth of 61 counts states, not steps.
    """
    cls = example("lamport_mutex.py")
    result = check(cls(cls.default_scope.replace(node=3)), properties=("mutual_exclusion",))
    assert (result.verdict, result.distinct_states, result.depth) == ("holds", 724_274, 60)


@needs_tlc
@pytest.mark.long
@pytest.mark.parametrize("name", STATES)
def test_tlc_confirms_the_verdict_and_the_count(name):
    found = check_with_tlc(example(name)())
    assert (found.verdict, found.distinct_states) == ("holds", STATES[name])


@needs_tlc
@pytest.mark.long
@pytest.mark.parametrize(("name", "rule", "violated"), REMOVALS)
def test_tlc_confirms_the_violation(name, rule, violated):
    assert check_with_tlc(example(name)(without=(rule,)), counted=False).property == violated
