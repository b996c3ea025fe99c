"""What does not fit compiled code still gets the verdict of CPython."""

import pytest

from ionian.model_check.explore.native.generating.expressions import Translator

CAPPED = "return int(self.coins) * UNIT <= 9 * UNIT"
GUARD = "any(m.term == 2 for m in self.sent)"


@pytest.mark.parametrize(
    "body",
    [
        "return sum(UNIT for c in Count if c < self.coins) <= 9 * UNIT",
        "return 0 - int(self.coins) * UNIT >= 0 - 9 * UNIT",
        "half = int(self.coins) * (UNIT // 2)\n        return half + half <= 9 * UNIT",
        "return max(int(c) * UNIT for c in Count if c <= self.coins) <= 9 * UNIT",
        "return (UNIT if self.coins > 9 else 1) * 10 <= 9 * UNIT",
    ],
)
def test_no_number_overflows(body, ionian, changed):
    status, text = ionian(f"check {changed('overflow.py', {CAPPED: body})}")
    assert (status, "capped after 10 steps" in text, "64 bits" in text) == (1, True, True)


@pytest.mark.parametrize("body", [CAPPED, "return self.coins < 100"])
def test_numbers_that_fit_are_compiled(body, ionian, changed):
    status, text = ionian(f"check {changed('overflow.py', {CAPPED: body})} --counts 10")
    assert (status, "interpreter" in text) == (0, False)


@pytest.mark.parametrize(
    "guard", [GUARD.replace("2", "70"), GUARD.replace("m.term == 2", "2 == m.term")]
)
def test_an_element_beyond_the_scope_is_in_no_set(guard, ionian, changed):
    status, text = ionian(f"check {changed('beyond_table.py', {GUARD: guard})}")
    assert (status, "audit" in text) == (1, False)


def test_more_properties_rules_and_constraints_than_bits(ionian, changed):
    method = "\n    @{}\n    def {}(self) -> bool:\n        return {}\n".format
    more = "".join(
        method("invariant", f"p{i}", "True" if i < 69 else "self.coins < 2")
        + method("constraint", f"c{i}", "True" if i < 69 else "self.coins < 1")
        for i in range(70)
    )
    rules = "".join(
        f'require(self.coins < {9 if i < 69 else 1}, rule="r{i}")\n        ' for i in range(70)
    )
    edits = {CAPPED: "return True", "self.coins += 1": f"{rules}self.coins += 1"}
    path = changed(
        "overflow.py", edits | {"invariant\n\n": "constraint, invariant, require\n\n"}, more
    )
    assert "VIOLATED deadlock after 1 step" in ionian(f"check {path}")[1]
    status, text = ionian(f"check {path} --without r69")
    assert (status, "p69 after 2 steps" in text, "warning" in text) == (1, True, False)
    assert ionian(f"check {path} --without r69 --property p68")[0] == 0
    assert ionian(f"check {path} --without r69 --constraint c69")[0] == 0


@pytest.mark.parametrize("fault", [lambda *_: 1 / 0, lambda *_: "(", lambda *_: "1.5"])
@pytest.mark.parametrize("command", ["check", "simulate"])
def test_the_interpreter_answers_if_no_code_can_be_made(command, fault, monkeypatch, ionian):
    monkeypatch.setattr(Translator, "_Compare", fault)
    status, text = ionian(f"{command} sort_worker.py --worker 3")
    assert (status, "using the interpreter" in text) == (1, True)
