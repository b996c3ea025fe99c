"""`@override` changes nothing, but fails for a method that overrides nothing."""

import pytest

from ionian import Scope, SpecError
from ionian.model_check.explore.saved.spec_digest import spec_digest
from tests.language.errors.refusals import as_member

BASE = as_member("""
@invariant
def safe(self) -> bool: return True
@lemma("flags")
def known(self) -> bool: return True
@property
def size(self) -> int: return 1
@inline
def part(self) -> None: pass
def best(self) -> Option[Message]: return None
""")
MEMBERS = {
    "act": ('@action("{n} acts")', "(self, n: Node) -> None: self.flag = self.size > 1"),
    "init": ("", "(self) -> None: super().init()"),
    "safe": ("@invariant", "(self) -> bool: return self.flag"),
    "known": ('@lemma("votes")', "(self) -> bool: return self.flag"),
    "size": ("@property", "(self) -> int: return 2"),
    "part": ("@inline", "(self) -> None: self.flag = True"),
    "best": ("", "(self) -> Option[Message]: return max(self.sent, key=lambda m: m.term)"),
}
SCOPE = Scope(node=1, term=1, index=1)
FORMS = {
    "variant": "class Mine(Example, variant=True):\n{}",
    "mixin": "class Part:\n{}\nclass Mine(Part, Example, variant=True): pass",
}


def text_of(form, name, decorators, rest):
    lines = [*filter(None, decorators), f"def {name}{rest}"]
    body = "\n".join(f"    {line}" for line in lines)
    return f"{BASE}import typing\nfrom typing import override\n{FORMS[form].format(body)}\n"


@pytest.mark.parametrize("form", FORMS)
@pytest.mark.parametrize("name", MEMBERS)
def test_above_or_below_another_decorator(name, form, load_spec):
    mark, rest = MEMBERS[name]
    orders = [mark], ["@override", mark], [mark, "@typing.override"]
    plain, *others = (load_spec(text_of(form, name, each, rest)).Mine(SCOPE) for each in orders)
    for other in others:
        assert spec_digest(other.ir) == spec_digest(plain.ir)
        assert other.ir.action("act").caption == plain.ir.action("act").caption


@pytest.mark.parametrize("form", FORMS)
@pytest.mark.parametrize("name", ["act", "safe", "best", "size"])
def test_a_misspelled_name(name, form, load_spec):
    mark, rest = MEMBERS[name]
    message = f"`{name}s` is marked @override, but overrides nothing; did you mean `{name}`"
    for decorators in (["@override", mark], [mark, "@override"]):
        with pytest.raises(SpecError, match=message):
            load_spec(text_of(form, f"{name}s", decorators, rest))


def test_only_an_inline_helper_overrides_one(load_spec):
    with pytest.raises(SpecError, match="overrides nothing; the inherited helper is @inline"):
        load_spec(text_of("variant", "part", ["@override"], MEMBERS["part"][1]))


def test_it_replaces_a_property_that_a_release_has_added(load_spec):
    text = """
from typing import override
from ionian.spec.raft import Raft
class Mine(Raft):
    @override
    def an_election_is_recorded(self) -> bool: return True
"""
    witnesses = {each.name: each for each in load_spec(text).Mine.ir.of_kind("witness")}
    assert witnesses["an_election_is_recorded"].body.value is True
