"""Rewrites an idiom as simpler Python. The parser reads the result, and CPython runs it.

The idioms are calls such as `x.copy()` and `sorted(s)[k]`, operators such as `{*a, b}` and
`x or 0`, and changes in place such as `x[a][b] = v` and `x.pop()`.
"""

import ast
import builtins
import copy
import functools
import itertools
import math
from collections.abc import Collection

from ionian.language import ir
from ionian.language.parsing.context import Parser
from ionian.language.parsing.environment import is_known
from ionian.language.parsing.idioms import lists
from ionian.language.parsing.idioms.defaults import Default, at_call
from ionian.language.parsing.idioms.slice_changes import deletion
from ionian.language.rewriting.conversions import Site
from ionian.language.rewriting.desugaring import used_as, written_out
from ionian.language.rewriting.origins import ORIGINS, Origin, origin_of
from ionian.language.rewriting.templates import (
    assignment,
    expression,
    moved,
    names_in,
    union_of,
)
from ionian.language.types import MapType, OptionType, SeqType, SetType, content_of, is_ordered


def simplified(parser: Parser, node: ast.expr) -> ast.expr:
    """The simpler expression that an idiom means, which CPython then runs, too."""
    simpler = _with_builtin(parser, node) or meaning_of(parser, node)
    if simpler is not None:
        parser.replace(node, simpler)
    return simpler or node


def _with_builtin(parser: Parser, call: ast.expr) -> ast.expr | None:
    """A template's call of Python's `max` under another name, if the spec has its own `max`."""
    if not isinstance(call, ast.Call) or not origin_of(call.func).is_builtin:
        return None
    name = ast.unparse(call.func)
    parser.depend_on(name)
    if parser.called(call.func) is getattr(builtins, name):
        return None
    parser.source.names[f"__builtin_{name}__"] = getattr(builtins, name)
    renamed = expression(call, f"__builtin_{name}__()")
    assert isinstance(renamed, ast.Call)
    renamed.args, renamed.keywords = call.args, call.keywords
    return renamed


def meaning_of(parser: Parser, node: ast.expr) -> ast.expr | None:
    """A simpler expression of the same value. None if there is none."""
    called = parser.called(node.func) if isinstance(node, ast.Call) else None
    match node:
        case ast.Call(ast.Attribute(owner, "fromkeys"), [keys, *value], []) if (
            parser.called(owner) is dict and not value[1:]
        ):
            each = value[0] if value else expression(node, "None")
            return expression(node, "{key: V for key in K}", K=keys, V=each)
        case ast.Call(_, [given], []) if called in _COPYING:
            return _copy(parser, node, given)
        case ast.Call(_, [test, given], []) if called is filter:
            return expression(node, "(each for each in S if F(each))", S=given, F=test)
        case ast.Call(_, [test, given], []) if called is map:
            return expression(node, "(F(each) for each in S)", S=given, F=test)
        case ast.Call(_, [ast.GeneratorExp() as each], []) if called in (all, any):
            return _over_both_orders(parser, node, each)
        case ast.Call(ast.Attribute(owner, "copy" | "count" | "get" as name), _, []):
            is_helper = ast.unparse(owner).partition("(")[0] in (*parser.env.states, "super")
            return None if is_helper else _method(parser, node, owner, name)
        case ast.Call(_, [ast.BinOp(a, ast.Div(), b)], []) if called is math.floor:
            return expression(node, "A // B", A=a, B=b)
        case ast.Call(_, [ast.BinOp(a, ast.Div(), b)], []) if called is math.ceil:
            return expression(node, "(int(A) + B - 1) // B", A=a, B=b)
        case ast.Call(_, [ast.BinOp(a, ast.Sub(), b)], []) if called is abs:
            return expression(node, "max(int(A) - int(B), int(B) - int(A))", A=a, B=b)
        case ast.Call(_, [number], []) if called is abs:
            return expression(node, "max(int(A), -int(A))", A=number)
        case ast.Call() if called in (min, max):
            return _extremum(parser, node)
        case ast.Name() if parser.env.listing(node):
            return expression(node, "[each for each in S]", S=moved(node, node, "listed"))
        case ast.Subscript(owner, index) if not isinstance(index, ast.Slice):
            return _by_rank(parser, node, owner, index)
        case ast.Dict([None, ast.expr() as key], [old, new]):
            return with_entry(parser, old, key, new)
    return without_operator(node)


_COPYING = (list, tuple, dict, copy.copy, copy.deepcopy)


def _extremum(parser: Parser, call: ast.Call) -> ast.expr | None:
    """`max(x, *s)` or `max([x] + s)`."""
    match call:
        case ast.Call(_, [one, ast.Starred(others)], []):
            if not _is_never_empty(parser, others):
                # Without any others, Python calls `max(x)`, which raises an error.
                return expression(call, "F(A, F(S))", F=call.func, A=one, S=others)
        case ast.Call(_, [ast.BinOp(ast.List([one]), ast.Add(), others)], []) | ast.Call(
            _, [ast.BinOp(others, ast.Add(), ast.List([one]))], []
        ):
            if not _adds_to_list(parser, others):
                instead = f"write list({ast.unparse(others)})"
                parser.source.refuse(others, "cannot be added to a list", instead)
        case _:
            return None
    same = moved(one, one, "default")
    return expression(call, "F(A, F(S, default=B))", F=call.func, A=one, B=same, S=others)


def sorted_values(parser: Parser, node: ast.expr) -> ast.expr | None:
    """The s of `sorted(s)` or `sorted(s, reverse=True)`. None for any other expression."""
    match node:
        case ast.Call(function, [given], [] | [ast.keyword("reverse", ast.Constant(True))]):
            return given if parser.called(function) is sorted else None
    return None


def _by_rank(parser: Parser, node: ast.expr, owner: ast.expr, index: ast.expr) -> ast.expr | None:
    """`sorted(s)[k]` is the least value that more than k values do not exceed."""
    listing = parser.env.listing(owner)
    call = listing.written if listing else owner
    if not isinstance(call, ast.Call) or not (given := sorted_values(parser, call)):
        return None
    best, order = ("max", ">=") if call.keywords else ("min", "<=")
    rank = "int(K) + sum(1 for other in S) if int(K) < 0 else int(K)"
    text = f"{best}(each for each in S if 0 <= ({rank}) < sum(other {order} each for other in S))"
    ranked = expression(node, text, S=owner if listing else given, K=index)
    ORIGINS[ranked] = origin_of(ranked)._replace(is_by_rank=True)
    return ranked


def _is_never_empty(parser: Parser, values: ast.expr) -> bool:
    """Whether there is a value for each element of a sort."""
    if isinstance(values, ast.GeneratorExp | ast.ListComp):
        loops = values.generators
        return all(_is_never_empty(parser, loop.iter) and not loop.ifs for loop in loops)
    is_of_map = parser.called_on_value(values) in ("values", "items")
    return is_of_map or isinstance(parser.called(values), type)


def _adds_to_list(parser: Parser, node: ast.expr) -> bool:
    """Whether Python can compute `[x] + node`."""
    called = parser.called(node.func) if isinstance(node, ast.Call) else None
    method = parser.called_on_value(node)
    if isinstance(node, ast.List | ast.ListComp) or called in (list, sorted) or method == "indices":
        return True
    if parser.env.listing(node):
        return True
    if isinstance(node, ast.GeneratorExp) or called in (tuple, map, filter) or method == "values":
        return False
    if fixed := parser.find_fixed(node):
        return fixed.has(list)
    value = parser.trial(node)
    kinds = lists.listed_as(parser, value)
    if isinstance(content_of(value.type), SeqType):
        return lists.Kind.TUPLE not in kinds
    return kinds == {lists.Kind.LIST}


def _may_be_none(parser: Parser, value: ir.Expr) -> bool:
    return isinstance(value.type, OptionType) and not is_known(value, parser.env.known)


def _method(parser: Parser, call: ast.Call, owner: ast.expr, name: str) -> ast.expr | None:
    if fixed := parser.find_fixed(owner):
        is_copy = name == "copy" and not call.args and fixed.has(set, frozenset)
        return expression(call, "set(S)", S=owner) if is_copy else None
    is_listed = isinstance(meaning_of(parser, owner) or owner, ast.ListComp)
    match name, call.args, None if is_listed else parser.type_of(owner):
        case "copy", [], MapType() | SetType() | SeqType():
            return _copy(parser, call, owner)
        case "count", [value], None | SeqType():
            return _count(parser, call, owner, value)
        # With a default, `get` suggests that a map of Options lacks the keys whose value is None.
        case "get", [key], MapType():
            return expression(call, "M[K]", M=owner, K=key)
        case "get", [key, ast.Constant()], MapType(value=of) if not isinstance(of, OptionType):
            return expression(call, "M[K]", M=owner, K=key)
    return None


def _count(parser: Parser, call: ast.Call, owner: ast.expr, value: ast.expr) -> ast.expr | None:
    listed = meaning_of(parser, owner) or owner
    if not isinstance(listed, ast.ListComp):
        total = expression(call, "sum(each == V for each in S)", S=owner, V=value)
    elif names_in(value).isdisjoint(names_in(*(loop.target for loop in listed.generators))):
        same = expression(call, "E == V", E=listed.elt, V=value)
        each = ast.copy_location(ast.GeneratorExp(same, listed.generators), call)
        total = expression(call, "sum(G)", G=each)
    else:
        return None
    # Python evaluates the argument even if there is no entry to compare it with.
    for part in value.elts if isinstance(value, ast.List) else [value]:
        parsed = parser.trial(part)
        lookups = (e for e in ir.walk(parsed) if isinstance(e, ir.Read | ir.Entry | ir.Call))
        if ir.may_lack_value(parsed) or any(map(ir.may_leave_scope, lookups)):
            total = expression(total, "(V, T)[1]", V=moved(part, part, "counted"), T=total)
    return total


def _copy(parser: Parser, call: ast.Call, given: ast.expr) -> ast.expr | None:
    function = parser.called(call.func)
    is_list = function in (list, tuple)
    # The result has `given` as it is written, because only that says which objects it shares.
    match meaning_of(parser, given) or given:
        case ast.GeneratorExp(entry, loops) | ast.ListComp(entry, loops):
            return ast.copy_location(ast.ListComp(entry, loops), call) if is_list else None
        case ast.Call(ast.Attribute(attr="values"), []) if is_list:
            return expression(call, "[each for each in S]", S=given)
    if isinstance(parser.called(given), type) or parser.find_fixed(given):
        return None
    value = parser.trial(given)
    if function is None and lists.Kind.TUPLE in lists.listed_as(parser, value):
        parser.source.refuse(given, "is a tuple, which has no `.copy()`", "remove the call")
    fails_for_none = _may_be_none(parser, value)
    if fails_for_none and function in (copy.copy, copy.deepcopy):
        return given  # only these take None
    match content_of(value.type):
        case MapType(keys=keys) if not is_list:
            key = ", ".join(f"key{'s' * i}" for i in range(len(keys)))
            return expression(call, f"{{({key}): each for ({key}), each in M.items()}}", M=given)
        case SetType() if function is not dict:
            return expression(call, "{each for each in S}", S=given) if fails_for_none else given
        case SeqType() if function is not dict:
            return expression(call, "S[:]", S=given) if fails_for_none else given
    return given if function in (copy.copy, copy.deepcopy) else None


def _over_both_orders(parser: Parser, call: ast.Call, each: ast.GeneratorExp) -> ast.expr | None:
    """`all(... for a, b in combinations(s, 2))`, if a and b can be swapped."""
    match each.generators:
        case [
            ast.comprehension(
                ast.Tuple([ast.Name(a), ast.Name(b)]),
                ast.Call(function, [members, ast.Constant(2)], []),
                tests,
            )
        ] if parser.called(function) is itertools.combinations and not {a, b} & names_in(members):
            is_set = isinstance(parser.called(members), type)
            is_set = is_set or isinstance(parser.type_of(members), SetType)
            if is_set and _can_swap(a, b, [each.elt, *tests], ()):
                pairs = ast.parse(f"(0 for {a} in 0 for {b} in 0 if {a} != {b})", mode="eval").body
                assert isinstance(pairs, ast.GeneratorExp)
                pairs = moved(pairs, each, "pairs")
                first, second = pairs.generators
                pairs.elt, first.iter, second.iter = each.elt, members, members
                second.ifs += tests
                whole = expression(call, "F(G)", F=call.func, G=pairs)
                parser.trial(whole)  # only the types show whether an `a or b` gives a bool
                choices = [s for s in parser.source.edits if s.kind is ast.BoolOp and s.local]
                return whole if _can_swap(a, b, [each.elt, *tests], choices) else None
    return None


def _can_swap(a: str, b: str, parts: list[ast.expr], choices: Collection[Site]) -> bool:
    """Whether swapping two names changes only the order of operands of commutative operators.

    An `or` among the `choices` gives its first true operand, so it is not commutative.
    """

    def is_choice(node: ast.BoolOp) -> bool:
        # A rewrite may have moved it to the place of an expression around it.
        own = Site.of(node)
        return any(site.start <= own.start and own.end <= site.end for site in choices)

    def form(node: object, renamed: dict[str, str]) -> str:
        match node:
            case ast.Name(id=name):
                return renamed.get(name, name)
            case ast.Compare(left, [ast.Eq() | ast.NotEq() as how], [right]):
                return f"{form(how, {})}{sorted((form(left, renamed), form(right, renamed)))}"
            case ast.BoolOp(junction, operands) if not is_choice(node):
                return f"{form(junction, {})}{sorted(form(e, renamed) for e in operands)}"
            case ast.AST():
                return type(node).__name__ + form([v for _, v in ast.iter_fields(node)], renamed)
            case list():
                return f"({', '.join(form(part, renamed) for part in node)})"
        return repr(node)

    return form(parts, {}) == form(parts, {a: b, b: a})


def with_defaults(parser: Parser, call: ast.Call, defaults: dict[str, Default | None]) -> ast.Call:
    """A call that names the default of each argument that it leaves out, for its conversion."""
    given = {*list(defaults)[: len(call.args)], *(keyword.arg for keyword in call.keywords)}
    added = [
        ast.keyword(name, moved(at_call(parser, call, name, default), call, name))
        for name, default in defaults.items()
        if default and name not in given
    ]
    if not added:
        return call
    for keyword in added:
        text = ast.unparse(ast.copy_location(keyword, call))
        for part in ast.walk(keyword.value):
            if isinstance(part, ast.expr):
                ORIGINS[part] = origin_of(part)._replace(default=text)
    whole = moved(call, call, "with defaults")
    whole.func, whole.args, whole.keywords = call.func, call.args, [*call.keywords, *added]
    parser.replace(call, whole)
    return whole


# --- operators


def without_operator(node: ast.expr) -> ast.expr | None:
    """An expression of the same value without `*` or `/`. None if there is none."""
    match node:
        case ast.Compare(left, [order], [ast.BinOp(whole, ast.Div(), ast.Constant(int(n)))]) if n:
            product = expression(left, f"{n} * int(A)", A=left)
            return moved(ast.Compare(product, [order], [whole]), node, "without /")
        case ast.Compare(ast.BinOp(whole, ast.Div(), ast.Constant(int(n))), [order], [right]) if n:
            product = expression(right, f"{n} * int(A)", A=right)
            return moved(ast.Compare(whole, [order], [product]), node, "without /")
        case ast.Set(members) if any(isinstance(member, ast.Starred) for member in members):
            return _joined(members, "set(X)", "{X}", "A | B")
        case ast.List(entries) if any(isinstance(entry, ast.Starred) for entry in entries):
            return _joined(entries, "X[:]", "[X]", "A + B")
        case ast.Call(ast.Attribute(some, "union"), [ast.Starred(sets)], []):
            if isinstance(sets, ast.GeneratorExp | ast.ListComp):
                more = union_of(sets.elt, sets.generators)
            else:
                more = expression(sets, "{each for some in S for each in some}", S=sets)
            return expression(node, "A | B", A=some, B=more)
    return None


def _joined(parts: list[ast.expr], starred: str, single: str, both: str) -> ast.expr:
    operands = (
        expression(part, starred, X=part.value)
        if isinstance(part, ast.Starred)
        else expression(part, single, X=part)
        for part in parts
    )
    return functools.reduce(lambda a, b: expression(b, both, A=a, B=b), operands)


def as_choice(parser: Parser, node: ast.BoolOp) -> ast.expr | None:
    """`x if x else y` for `x or y`, where x is an Option, a set or a sequence."""
    option, other, *more = node.values
    is_read = isinstance(option, ast.Name | ast.Attribute | ast.Subscript | ast.SetComp)
    if more or isinstance(node.op, ast.And) or not is_read:
        return None
    type_ = parser.trial(option).type
    if isinstance(type_, SetType | SeqType):
        return expression(node, "V if X else Y", X=moved(option, option, "or"), V=option, Y=other)
    if not isinstance(type_, OptionType):
        return None
    test = "X is not None and X != 0" if is_ordered(type_.of) else "X is not None and X"
    return expression(node, f"V if {test} else Y", X=option, V=moved(option, option, "or"), Y=other)


def with_entry(parser: Parser, old: ast.expr, key: ast.expr, value: ast.expr) -> ast.expr | None:
    """A map with one entry changed. The old entry is read, so the key must exist."""
    type_ = None if parser.find_fixed(old) else parser.type_of(old)
    if not isinstance(type_, MapType) or type_.keys[1:]:
        return None
    text = "{key: V if M[K] == each and key == L else each for key, each in M.items()}"
    changed = expression(value, text, M=old, K=key, L=moved(key, key, "compared"), V=value)
    ORIGINS[changed] = origin_of(changed)._replace(has_one_new_entry=True)
    return changed


# --- changes in place


def as_assignment(parser: Parser, line: ast.stmt) -> ast.Assign | None:
    """The assignment that a statement means. None if it is no such change."""
    match line:
        case ast.AugAssign(target=ast.Subscript(ast.Subscript())):
            return as_assignment(parser, written_out(line))
        case ast.Assign([ast.Subscript(ast.Subscript() as owner, key)], value):
            row = with_entry(parser, owner, key, value)
            meant = assignment(used_as(owner, ast.Store()), row) if row else None
        case ast.Expr(ast.Call(ast.Attribute(owner, "clear" | "pop" | "extend")) as call):
            meant = _after_call(parser, call, owner, None)
        case ast.Assign([ast.Name() as name], ast.Call(ast.Attribute(owner, "pop")) as call):
            meant = _after_call(parser, call, owner, name)
        case ast.Delete([ast.Subscript() as target]):
            meant = deletion(parser, target)
            meant = meant and (as_assignment(parser, meant) or meant)  # as in `del x[a][b][n:]`
        case _:
            return None
    if meant is not None:
        ast.copy_location(meant, line)
        ORIGINS[meant] = Origin(made=("assignment",))
    return meant


def _after_call(
    parser: Parser, call: ast.Call, owner: ast.expr, result: ast.Name | None
) -> ast.Assign | None:
    assert isinstance(call.func, ast.Attribute)
    if call.keywords or not isinstance(owner, ast.Attribute | ast.Subscript):
        return None
    if parser.find_fixed(owner) or (result and result.id in names_in(owner)):
        return None
    target = used_as(owner, ast.Store())
    old = parser.trial(owner)
    match content_of(old.type), call.func.attr, call.args:
        # None has no such method, so an Option must be read.
        case SetType(), "clear", []:
            empty = "S & set()" if _may_be_none(parser, old) else "set()"
            return assignment(target, expression(call, empty, S=owner))
        case SeqType(), "clear", []:
            empty = "S.part(1, 0)" if _may_be_none(parser, old) else "[]"
            return assignment(target, expression(call, empty, S=owner))
        case SeqType(), "extend", [more]:
            if isinstance(more, ast.List) or isinstance(parser.type_of(more), SeqType):
                return assignment(target, expression(call, "S + T", S=owner, T=more))
        case SeqType(), "pop", [] | [ast.Constant(0)]:
            entry, rest = ("S.head", "S.tail") if call.args else ("S[-1]", "S.part(1, S.last - 1)")
            if result is None:
                return assignment(target, expression(call, rest, S=owner))
            both = ast.copy_location(ast.Tuple([result, target], ast.Store()), result)
            return assignment(both, expression(call, f"{entry}, {rest}", S=owner))
    return None
