"""A record's options and special methods have one meaning in all engines, or are refused."""

import dataclasses
import inspect

import pytest

from ionian import SpecError, check, prove
from ionian.language.introspection.record_classes import OPERATORS
from ionian.model_check.bounded.bmc import bmc
from ionian.model_check.shared.running import itf

SPEC = """
from dataclasses import InitVar, dataclass, field, replace
from ionian import *

class Node(Sort): ...
class Term(Ordered): ...

{above}
{decorator}
class Claim{bases}:
    term: Term
    round: Term{field}
    {member}

class Spec(Protocol):
    default_scope = Scope(node=2, term=3)
    claims: Set[Claim]
    last: Map[Node, Claim | None]

    def init(self{parameter}) -> None:
        self.claims = set()
        self.last = {{n: None for n in Node}}

    @action
    def claim(self, n: Node, t: Term) -> None:
        c = {call}
        {statement}
        self.claims.add(c)
        self.last[n] = c

    @invariant
    def safe(self) -> bool:
        return {safe}
"""
PLAIN = "@dataclass(frozen=True)"
both_kinds = pytest.mark.parametrize("decorator", ["@record", PLAIN])


def spec(**parts):
    usual = dict.fromkeys(["above", "bases", "field", "member", "parameter", "statement"], "")
    usual["decorator"] = "@record"
    usual["call"] = "Claim(term=t + 1, round=Term(0))"  # it leaves the scope for the last term
    usual["safe"] = "all(c.term > c.round for c in self.claims)"
    return SPEC.format(**usual | parts)


def assert_refused(load_spec, message, line, **parts):
    text = spec(**parts)
    with pytest.raises(SpecError, match=message) as caught:
        load_spec(text).Spec()
    assert line in text.splitlines()[caught.value.line - 1]


CLASS_OPTIONS = [
    *("order=True", "repr=False", "unsafe_hash=True", "match_args=False", "kw_only=True"),
    *("slots=True", "weakref_slot=True, slots=True"),
]
FIELD_OPTIONS = [
    *("default=Term(1)", "default_factory=int", "repr=False", "hash=False", "kw_only=True"),
    "metadata={'unit': 1}",
]
METHODS = [
    "def __repr__(self): return 'a claim'",
    "def __hash__(self): return hash((self.term, self.round))",
    "\n    ".join(f"def __{name}__(self, *_): raise SystemError" for name in OPERATORS),
]
ACCEPTED = [
    *({"decorator": f"@dataclass(frozen=True, {option})"} for option in CLASS_OPTIONS),
    *(
        {"decorator": decorator, "field": f" = field({option})"}
        for decorator in ("@record", PLAIN)
        for option in FIELD_OPTIONS
    ),
    *({"decorator": each, "member": method} for each in ("@record", PLAIN) for method in METHODS),
    {"field": " = field(default=Term(0), init=False)", "call": "replace(Claim(t), term=t + 1)"},
]


def test_each_option_of_python_has_a_case():
    tested = {option.partition("=")[0] for option in CLASS_OPTIONS + FIELD_OPTIONS}
    refused = {"init", "eq", "frozen", "compare"}
    for function in (dataclasses.dataclass, dataclasses.field):
        assert inspect.signature(function).parameters.keys() - {"cls", "doc"} <= tested | refused


@pytest.mark.slow
@pytest.mark.parametrize("parts", ACCEPTED)
def test_what_is_accepted_changes_no_result(parts, load_spec, brief_cross_check):
    right = load_spec(spec(**parts)).Spec()
    wrong = load_spec(spec(**parts, safe="len(self.claims) < 2")).Spec()
    for engine in ("interpreter", "native"):
        # No claim, one of two claims at 3 sets of nodes, or both with 8 choices for `last`.
        result = check(right, engine=engine)
        assert (result.verdict, result.distinct_states) == ("holds", 1 + 2 * 3 + 8)
        assert '"Claim"' in itf.write(check(wrong, engine=engine, symmetry=True).trace)
    assert bmc(wrong, 2).verdict == "violated"
    assert prove(type(right))


@both_kinds
@pytest.mark.parametrize("option", ["compare=False", "init=False"])
def test_an_option_with_another_meaning_is_refused(decorator, option, load_spec):
    assert_refused(load_spec, option, option, decorator=decorator, field=f" = field({option})")


@pytest.mark.parametrize("options", ["frozen=True, init=False", "frozen=True, eq=False", ""])
def test_so_is_an_option_of_the_class(options, load_spec):
    assert_refused(load_spec, "@record alone", "class Claim", decorator=f"@dataclass({options})")


@both_kinds
@pytest.mark.parametrize(
    "member",
    [
        "def __new__(cls, term, round): return object.__new__(cls)",
        "def __ne__(self, other): return False",
        "__eq__ = object.__eq__",
        "def __getattr__(self, name): return 0",
        "def __reduce__(self): return Claim, (0, 0)",
        "def __post_init__(self): object.__setattr__(self, 'round', self.term)",
        "def __post_init__(self): self.normalize()",
    ],
)
def test_any_other_special_method_is_refused(decorator, member, load_spec):
    assert_refused(load_spec, "would not run", member, decorator=decorator, member=member)


@pytest.mark.parametrize("member", ["__hash__ = object.__hash__", "def __hash__(s): return id(s)"])
def test_a_hash_by_identity_is_refused(member, load_spec):
    assert_refused(load_spec, "`__hash__`", member, decorator=PLAIN, member=member)


@pytest.mark.parametrize(
    ("option", "parts", "line"),
    [
        ("kw_only=True", {"call": "Claim(t, t)"}, "c = "),
        ("default_factory=lambda: 1", {"call": "Claim(t)"}, "c = "),
        ("default=Term(0), init=False", {"call": "Claim(t, t)"}, "c = "),
        ("default=Term(0), init=False", {"call": "Claim(t, round=t)"}, "c = "),
        ("default=Term(0), init=False", {"call": "replace(Claim(t), round=t)"}, "c = "),
        ("default=Term(0), init=False", {"call": "Claim(t)", "parameter": ", c: Claim"}, "init("),
    ],
)
def test_a_use_that_an_option_would_change_is_refused(option, parts, line, load_spec):
    assert_refused(load_spec, "Claim", line, field=f" = field({option})", **parts)


USES = [
    *(f"c {sign} c" for sign in ("<", "<=", ">", ">=")),
    *(f"(c {sign} c) == c" for sign in ("+", "-", "*", "/", "//", "%", "&", "|", "^")),
    *(f"{name}(c) == 1" for name in ("int", "float", "abs", "len", "-", "~", "c", "1 + ")),
    *(f"any(x == t for x in {each})" for each in ("c", "reversed(c)", "range(c)", "[*c]")),
    *("c", "bool(c)", "not self.last[n]", "(self.last[n] or c) == c", "any(self.claims)"),
    *("t in c", "c[0] == t", "max(c, c) == c", "min(self.claims) == c", "(c, t) < (c, t)"),
    *("first(x for x in sorted(self.claims)) == c", "f'{c}' == ''", "str(c) == ''"),
]


@pytest.mark.parametrize(
    "statement",
    [
        *(f"require({use})" for use in USES),
        "c += c",
        "a, b = c",
        "for x in sorted(self.claims): self.last[n] = x",
        "for x in sorted(self.claims): c = x",
        "for x in sorted([c, Claim(t, t)]): self.last[n] = x",
    ],
)
def test_no_spec_runs_an_accepted_operator(statement, load_spec):
    assert_refused(load_spec, ";", statement, member=METHODS[-1], statement=statement)


VALIDATION = "def __post_init__(self): assert self.term < 2"


@pytest.mark.parametrize(
    "parts",
    [
        {"member": VALIDATION},
        {"above": f"class Checked:\n    __slots__ = ()\n    {VALIDATION}", "bases": "(Checked)"},
        {
            "above": f"@record\nclass Limit:\n    term: Term\n    {VALIDATION}\nL = Limit(Term(2))",
            "statement": "require(t < L.term)",
        },
    ],
)
def test_a_validation_that_would_not_run_is_refused(parts, load_spec):
    text = spec(**parts)
    line = text.splitlines().index(f"    {VALIDATION}") + 1
    with pytest.raises(SpecError, match=rf"\.py:{line}:.*state its conditions in an invariant"):
        load_spec(text)
