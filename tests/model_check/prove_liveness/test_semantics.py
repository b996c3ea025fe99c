"""CPython's fair runs agree with the checker of liveness, and no proof contradicts them."""

import json
import random
import textwrap

import pytest

from ionian import assert_liveness, check
from ionian.cli.main import run
from ionian.model_check.prove_liveness.model_checking import check_theorems
from ionian.model_check.prove_liveness.parsing import theorems_of
from ionian.shipped_proofs.liveness import find_liveness_proof
from tests.model_check.prove_liveness import fair_locks
from tests.model_check.prove_liveness.fair_locks import Lock, OldestFirst, StrongLock, first_open


@pytest.mark.parametrize("spec", [Lock, StrongLock, OldestFirst])
def test_both_checkers_give_one_verdict(spec):
    expected = "violated" if spec is Lock else "holds"
    assert check_theorems(spec()).verdict == check(spec(), engine="interpreter").verdict == expected


@pytest.mark.slow
@pytest.mark.parametrize("spec", [StrongLock, OldestFirst])
def test_a_fair_lock_is_proved(spec):
    assert_liveness(spec)


def test_a_starving_waiter_is_shown_before_any_query():
    with pytest.raises(AssertionError, match="VIOLATED  served: this run meets all assumptions"):
        assert_liveness(Lock)


def test_a_sample_refutes_but_never_confirms():
    assert check_theorems(Lock(), max_states=2).verdict == "violated"
    assert check_theorems(StrongLock(), max_states=2).verdict == "inconclusive"


def test_plain_check_names_the_theorems_that_it_leaves_out():
    result = check(find_liveness_proof("paxos")(), engine="interpreter", max_depth=1)
    assert any(caveat.names == ("choice",) for caveat in result.caveats)


@pytest.mark.parametrize("command", ["check", "prove"])
def test_the_run_is_written_as_json(command, tmp_path):
    file = tmp_path / "result.json"
    assert run([command, f"{fair_locks.__file__}:Lock", "--liveness", "--json", str(file)]) == 1
    found = json.loads(file.read_text())
    assert found["theorems"][0]["weakly_fair"] == ["grant(c)", "release(c)"]
    assert found["fair_runs"]["served"]["lasso"]["trace"][-1]["repeats"]


@pytest.mark.parametrize(
    ("words", "message"),
    [
        ("prove voting", "has no liveness proof"),
        ("prove paxos --suggest", "leave out --suggest"),
        ("prove paxos --property choise", "did you mean `choice`"),
        ("why has_votd --spec paxos", "did you mean `has_voted`"),
        ("check voting", "has no liveness theorem"),
    ],
)
def test_bad_input_gets_one_message(words, message, capsys):
    assert run([*words.split(), "--liveness"]) == 2
    assert message in " ".join(capsys.readouterr().err.split())


def random_proof(dice):
    """Three truth values, three actions, and a guess at a proof."""

    def literal():
        return f"{dice.choice(['', 'not '])}self.{dice.choice('abc')}"

    def condition():
        return dice.choice(["True", literal(), f"{literal()} or {literal()}"])

    lines = ["a: bool", "b: bool", "c: bool", "def init(self, a: bool, b: bool, c: bool) -> None:"]
    lines += [f"    self.{name} = {name}" for name in "abc"]
    for name, variable in zip("fgh", ["a", "b", dice.choice("bc")], strict=True):
        lines += ["@action", f"def {name}(self) -> None:", f"    require({condition()})"]
        lines += [f"    self.{variable} = {dice.choice(['True', 'True', literal()])}"]
        lines += [f"def when_{name}(self) -> bool: return {condition()}"]
    is_strong = dice.random() < 0.4
    weak = ("g", "h") if is_strong else dice.choice([("f", "g", "h"), ("f", "g or h")])
    lines += [f"weakly_fair = {weak}", f"strongly_fair = {('f',) * is_strong}"]
    lines += ["@leads_to", f"def t(self) -> tuple[bool, bool]: return {condition()}, self.a"]
    first = "unless=f" if is_strong else dice.choice(["by=g", "by={g: when_g, h: when_h}"])
    last = dice.choice(["by=f", "by=g", "by={f: when_f, g: when_g}, rank=when_g"])
    lines += [f"@stage(t, {first})", f"def one(self) -> bool: return {condition()}"]
    lines += [f"@stage(t, {last})", "def two(self) -> bool: return self.a"]
    return "from ionian import *\nclass P(Protocol):\n" + textwrap.indent("\n".join(lines), "    ")


@pytest.mark.long
def test_no_random_proof_passes_for_a_false_theorem(load_spec):
    seen = set()
    for seed in range(250):
        spec = load_spec(random_proof(random.Random(seed))).P
        is_false = check(spec(), engine="interpreter", deadlock=False).verdict == "violated"
        assert (check_theorems(spec()).verdict == "violated") == is_false, seed
        is_proved = first_open(spec, theorems_of(spec)["t"]) is None
        assert not (is_proved and is_false), seed
        seen.add((is_proved, is_false))
    assert len(seen) == 3
