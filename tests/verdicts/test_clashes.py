"""A name clash never silently drops an action or a property."""

import pytest

from ionian import assert_proved, prove
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.model_check.shared.verdicts.spec_caveats import spec_caveats
from tests.verdicts.locks import UNGUARDED, method, mixins, step

GIVES_UP, STEALS = step("timeout", "self.has[n] = False"), step("timeout", "self.has[n] = True")
TRUE, FALSE = (method("sound", f"return {value}", "invariant") for value in (True, False))
LEMMA = method("trivial", "return True", 'lemma("none")')


def guarded(name, allowed):
    body = f"require(self.allowed()); self.has[n] = {name == 'steal'}"
    return step(name, body) + method("allowed", f"return {allowed}")


def limited(name, limit):
    return f"\n    LIMIT = {limit}\n" + step(name, "require(self.LIMIT > 1); self.has[n] = True")


REFUSED = {
    "two actions": (
        mixins(A=GIVES_UP, B=STEALS),
        "",
        "`timeout` of A would hide the @action `timeout` of B",
    ),
    "two invariants": (mixins(A=TRUE, B=FALSE), "", "would hide the @invariant `sound` of B"),
    "a helper and an action": (
        mixins(A=step("timeout", "pass", ""), B=STEALS),
        "",
        "would hide the @action",
    ),
    "two helpers": (
        mixins(A=guarded("drop", False), B=guarded("steal", True)),
        "",
        "each have their own `allowed`",
    ),
    "two values": (
        mixins(A=limited("one", 1), B=limited("other", 2)),
        "",
        "each have their own `LIMIT`",
    ),
    "two protocols": (
        {},
        f"class A(Lock):{TRUE}\nclass B(Lock):{FALSE}\nclass Both(A, B): pass",
        "`sound` of A would hide the @invariant `sound` of B",
    ),
    "a mixin of a subclass": (
        {},
        f"class A:{method('exclusive', 'return True', 'invariant')}\nclass More(A, Lock): pass",
        "would hide the @invariant `exclusive` of Lock",
    ),
    "a subclass and the mixin of its base": (
        mixins(A=STEALS),
        f"class More(Lock):{GIVES_UP}",
        "would replace the method of the base class",
    ),
    **{
        f"{mark} and an invariant": (
            {},
            f"class More(Lock):{method('exclusive', 'return True', mark)}",
            "would hide the @invariant",
        )
        for mark in ('lemma("none")', "eventually", "witness", "may_end")
    },
    "a constraint and a witness": (
        {"    def free(": method("held", "return False", "witness") + "\n    def free("},
        f"class More(Lock):{method('held', 'return True', 'constraint')}",
        "would hide the @witness",
    ),
}


@pytest.mark.parametrize("command", ["check", "prove"])
@pytest.mark.parametrize("case", REFUSED)
def test_a_clash_is_refused_with_its_place(case, command, ionian, lock):
    change, more, says = REFUSED[case]
    status, text = ionian(f"{command} {lock(change, more=more)}")
    assert (status, says in text, "lock.py:" in text) == (2, True, True), text


def test_a_class_may_replace_what_it_extends_and_the_verdict_says_so(with_caveats, lock):
    status, _, caveats = with_caveats(f"check {lock(mixins(A=STEALS), more=GIVES_UP)}")
    assert (status, caveats["replaced by a method of the same name"]) == (0, ["timeout of A"])
    weaker = f"class More(Lock):{method('exclusive', 'return True')}"
    status, _, caveats = with_caveats(f"check {lock(UNGUARDED, more=weaker)}:More")
    assert (status, caveats["replaced by a method of the same name"]) == (0, ["exclusive of Lock"])


def test_a_clash_that_is_resolved_or_harmless_is_accepted(ionian, lock):
    assert ionian(f"check {lock(mixins(A=GIVES_UP, B=STEALS), more=GIVES_UP)}")[0] == 0
    assert (
        ionian(f"check {lock(mixins(A=guarded('drop', True), B=guarded('steal', True)))}")[0] == 1
    )
    both = step("timeout", "super().timeout(n)")
    assert ionian(f"check {lock(mixins(A=both, B=STEALS))}")[0] == 1
    variant = (
        f"class A:{step('acquire', 'self.has[n] = True')}\nclass More(A, Lock, variant=True): pass"
    )
    assert ionian(f"check {lock(more=variant)}:More")[0] == 1


WRONG = {"return not any(": "return not all("}
RIGHT = method("free", "return not any(self.has[n] for n in Node)")
OTHER_PROTOCOL = {
    "in the proof": ({}, f"class Proof(Lock):{RIGHT}{LEMMA}"),
    "in a mixin": ({}, f"class Helpers:{RIGHT}\nclass Proof(Helpers, Lock):{LEMMA}"),
    "of a spec with lemmas": (
        {"    def free(": LEMMA.replace("trivial", "own") + "\n    def free("},
        f"class Proof(Lock):{RIGHT}{LEMMA}",
    ),
    "of a spec with a lemma of the same name": (
        {"    def free(": LEMMA + "\n    def free("},
        f"class Proof(Lock):{RIGHT}{LEMMA}",
    ),
}


@pytest.mark.slow
@pytest.mark.parametrize("case", OTHER_PROTOCOL)
def test_a_proof_of_another_protocol_does_not_pass(case, with_caveats, lock):
    change, more = OTHER_PROTOCOL[case]
    spec = f"{lock(WRONG, change, more=more)}:Proof"
    status, _, caveats = with_caveats(f"prove {spec} --workers 1")
    assert (status, caveats["not a proof of Lock, whose members it replaces"]) == (3, ["free"])
    assert not prove(find_protocol(spec))
    with pytest.raises(AssertionError, match="free"):
        assert_proved(find_protocol(spec))


def test_a_variant_or_a_spec_of_its_own_is_proved(lock):
    variant = find_protocol(
        f"{lock(WRONG, more=f'class Proof(Lock, variant=True):{RIGHT}{LEMMA}')}:Proof"
    )
    assert "not a proof of Lock: this class changes free" in map(
        str, assert_proved(variant).caveats
    )
    assert prove(find_protocol(f"{lock(WRONG, more=f'class Fixed(Lock):{RIGHT}')}:Fixed"))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "more"),
    [
        ("check", f"class More(Lock):{RIGHT}"),
        ("induct", f"class More(Lock):{RIGHT}{TRUE}"),
        ("prove --workers 1", f"class Fixed(Lock):{RIGHT}\nclass More(Fixed):{LEMMA}"),
    ],
)
def test_a_helper_that_a_subclass_replaces_is_named(command, more, with_caveats, lock):
    status, _, caveats = with_caveats(f"{command} {lock(WRONG, more=more)}:More")
    assert (status, caveats["helpers that a subclass replaces"]) == (0, ["free of Lock"])


GUARDED_CLAIM = (
    "\n    STRICT = True\n"
    + method("inner", "return self.STRICT")
    + method("outer", "return self.inner()")
    + method("sound", "return self.outer()", "invariant")
    + guarded("drop", True)
)


@pytest.mark.parametrize(
    ("body", "names"),
    [
        (method("outer", "return True"), ["outer of Lock"]),
        (method("inner", "return super().inner() or True"), ["inner of Lock"]),
        (TRUE, ["sound of Lock"]),
        ("\n    STRICT = False\n", ["STRICT of Lock"]),
        (method("allowed", "return False"), []),
    ],
)
@pytest.mark.parametrize(
    "classes",
    [
        "class More(Lock, variant=True):{}",
        "class Mixin:{}\nclass More(Mixin, Lock, variant=True): pass",
        "class Variant(Lock, variant=True):{}\nclass More(Variant): pass",
    ],
)
def test_what_a_variant_replaces_in_a_property_is_named(body, names, classes, lock):
    more = f"{GUARDED_CLAIM}\n{classes.format(body)}"
    caveats = spec_caveats(find_protocol(f"{lock(more=more)}:More")())
    assert [name for c in caveats if c.kind == "replaced" for name in c.names] == names
