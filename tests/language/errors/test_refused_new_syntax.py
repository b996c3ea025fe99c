"""Patterns, aliases and generics that a spec cannot use are refused under their true names.

Each case has a part of a message, and a text in which `«wrong»right»` is the reader's change.
"""

import re

import pytest

from ionian import SpecError
from tests.language.errors.refusals import as_member, in_action, wrong_and_right
from tests.language.errors.test_advice import doing, spec


def matching(subject, pattern, below=""):
    return in_action(f"t = self.term[n]\nmatch {subject}:\n case {pattern}: pass\n{below}")


def of_message(pattern, below=""):
    return matching("self.log.head", pattern, below)


def variable(alias, use):
    return spec(f"more: {use}", above=alias, init="self.more = set()")


BOX = "@record\nclass Box«[T]»»:\n    item: «T»Node»"
CASES = [
    ("`{1: a}` is a mapping pattern", matching("«self.term»self.term[n]»", "«{1: a}»a»")),
    ("`*rest` captures a list; write `*_`", matching("n, t", "a, «*rest»*_»")),
    ("never matches a tuple of length 2", matching("n, t", "a, b«, c»»")),
    ("write a tuple of 2 patterns", matching("max((t, t), (t, t))", "a, b«, c»»")),
    ("the value has type Seq[Index, Message]", matching("self.log", "«[first]»_»")),
    ("write Message(sender=...)", of_message("«(a, b)»Message(sender=a)»")),
    ("`Group()` is not a pattern for a value of type Message", of_message("«Group»Message»()")),
    ("`Mesage` is not a class", of_message("«Mesage»Message»()")),
    ("names `trm`, which is not a field", of_message("Message(«trm»term»=_)")),
    ("has more fields by position", of_message("Message(a, b«, c»»)")),
    ("has the field `sender` twice", of_message("Message(a«, sender=b»»)")),
    ("takes `Term` apart", matching("t", "«Term(a)»a»")),
    ("capture the value with a name", matching("t", "«int()»a»")),
    ("binds `a`, which its", of_message("Message(«a»b») if any(a == n for a in Node)")),
    (
        "`t` would keep the captured value for later lines",
        of_message("Message(_, «t»u») if self.flag", "self.term[n] = t"),
    ),
    (
        "`t` would keep the captured value",
        in_action(
            "t = self.term[n]\nis_late = lambda: t > 1\n"
            "match self.log.head:\n case Message(_, «t»u») if is_late(): pass"
        ),
    ),
    (
        "`same` is a generic function",
        spec("def same«[T]»»(self, a: «T»Node») -> bool: return True"),
    ),
    (
        "`own` is a generic function",
        in_action("def own«[T]»»(a: «T»Node») -> «T»Node»: return a\nx = own(n)"),
    ),
    ("`Box` is a generic record", doing("x = Box(n)", above=BOX)),
    ("`Box` is a generic record;", spec("def f(self, b: Box«[Node]»») -> bool: return True", BOX)),
    ("`Example` is a generic class", as_member("").replace("class Example", "class Example«[T]»»")),
    (
        "`T` is a type variable",
        spec(
            "def f(self, a: «T»Node») -> bool: return True",
            "import typing; T = typing.TypeVar('T')",
        ),
    ),
    (
        "`Some` takes 1 type, got 0; write Some[T]",
        variable("type Some[T] = set[T]", "Some«»[Node]»"),
    ),
    ("`Some` takes 0 types, got 1; write Some", variable("type Some = set[Node]", "Some«[Node]»»")),
    ("`Some` has a parameter with `*`", variable("type Some[«*»»T] = set[«*»»T]", "Some[Node]")),
    ("`Some` contains itself", variable("type Some = set[«Some»Node»]", "Some")),
    (
        "`Some` is a type alias that is not at the top level",
        variable(
            "«def f():\n type A = set[Node]\n return A\nSome = f()»type Some = set[Node]»", "Some"
        ),
    ),
    ("the type alias `Id` is in the class body", spec("«type Id = Node»»")),
    ("move it to the top level of the file", in_action("«type Id = Node»pass»")),
    (
        "`Id` is a type alias; use it only in",
        doing("x = any(s for s in subsets(«Id»Node»))", above="type Id = Node"),
    ),
    (
        "`@functools.cache` is not allowed on `other`",
        spec("«@functools.cache»»\n@action\ndef other(self) -> None: pass", "import functools"),
    ),
]


@pytest.mark.parametrize(("advice", "text"), CASES, ids=[advice for advice, _ in CASES])
def test_the_advice_works(advice, text, load_spec):
    wrong, right = wrong_and_right(text)
    with pytest.raises(SpecError, match=re.escape(advice)):
        load_spec(wrong)
    assert load_spec(right).Example.ir.actions
