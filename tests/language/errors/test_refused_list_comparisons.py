"""Lists that are sets in the IR are compared only if equal members make them equal."""

import pytest

from tests.language.errors.refusals import check_case, in_action, wrong_and_right

LISTS = """terms = {m.term for m in self.sent}
xs = sorted(terms)
ys = sorted(terms, reverse=True)
"""
ADVICE = "put set(...) around each list to compare the members"
UNLIKE_ORDERS = [
    "self.flag = «(n, XS) != (n, YS)»",
    "self.flag = «{k: XS for k in Node} == {k: YS for k in Node}»",
    "same = lambda a, b: «(a, n) == (b, n)»\nself.flag = same(XS, YS)",
    "zs = XS if self.flag else YS\nself.flag = «zs == XS»",
    "ys = list([y for y in ys if y > 0])\nself.flag = «(XS,) == (YS,)»",
    "xs, ys = tuple(xs), tuple(ys)\nself.flag = len(«{XS, YS}») == 1",
]


@pytest.mark.parametrize("case", UNLIKE_ORDERS)
def test_lists_in_different_orders_are_refused(case, load_spec):
    wrong = case.replace("XS", "xs").replace("YS", "ys")
    right = case.replace("XS", "Set(xs)").replace("YS", "Set(ys)")
    right = right.replace("«", "").replace("»", "")
    found = wrong.partition("«")[2].partition("»")[0]
    message = f"`{found}` compares lists that may differ although they have the same members"
    marked = LISTS + wrong.replace("»", "")
    check_case(load_spec, in_action, marked, f"{message}; {ADVICE}", LISTS + right)


def test_a_list_is_not_looked_up_among_lists_in_another_order(load_spec):
    message = "`xs` is compared with a list that may differ although it has the same members"
    wrong = f"{LISTS}x = «xs in (ys,)"
    right = f"{LISTS}x = set(xs) in (set(ys),)"
    check_case(load_spec, in_action, wrong, f"{message}; {ADVICE}", right)


@pytest.mark.parametrize("right", ["zs = sorted(ys)\nx = xs == zs", "x = set(xs) == set(ys)"])
def test_a_sorted_list_needs_a_name(right, load_spec):
    message = (
        "`sorted(ys)` is not a form of `sorted` that a spec can use here; "
        "write sorted(x.term for x in s)[k], or max(s, key=...)"
    )
    check_case(load_spec, in_action, f"{LISTS}x = xs == «sorted(ys)", message, LISTS + right)


def test_a_list_within_a_map_equals_no_set(load_spec):
    wrong, right = wrong_and_right("{k: «xs»set(xs)» for k in Node} == {k: terms for k in Node}")
    message = f"`{wrong}` compares a list with a set or a tuple; {ADVICE}"
    check_case(load_spec, in_action, f"{LISTS}x = «{wrong}", message, f"{LISTS}x = {right}")
