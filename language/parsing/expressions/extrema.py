"""Parses `min` and `max`, with a default or a key, and `next`, which is a `max` without a key."""

import ast
from dataclasses import replace
from operator import attrgetter, itemgetter

from ionian.language import ir
from ionian.language.execution.ties import FIRST_ENTRY, conversion_to_best
from ionian.language.parsing.context import Part, unwrap
from ionian.language.parsing.environment import is_known
from ionian.language.parsing.expressions.binders import Binders, set_of
from ionian.language.parsing.expressions.coercions import coerce, common_type
from ionian.language.parsing.expressions.comparisons import Comparisons, instead_of_order
from ionian.language.parsing.expressions.first_match import FirstMatch
from ionian.language.parsing.expressions.fixed_values import number
from ionian.language.parsing.expressions.iteration_order import keys_of
from ionian.language.parsing.expressions.ties import agreed, member_of
from ionian.language.parsing.orders import TIES_IN_LISTS
from ionian.language.parsing.sharing.notes import Listed, noted
from ionian.language.parsing.tuples import is_storable, parts, tuple_of
from ionian.language.rewriting.conversions import Site
from ionian.language.rewriting.desugaring import Parsed
from ionian.language.rewriting.origins import ORIGINS, origin_of
from ionian.language.rewriting.templates import expression, moved
from ionian.language.scope_bounds.conditions import (
    TRUE,
    BestKey,
    ByRank,
    choice,
    compare,
    defined_if,
    exists,
    where,
)
from ionian.language.scope_bounds.inlining import Inliner
from ionian.language.types import (
    BOOL,
    INT,
    EnumType,
    NoneType,
    OptionType,
    RecordType,
    SortType,
    TupleType,
    Type,
    content_of,
    is_ordered,
)


class Extrema(Part):
    """Turns the calls of `min` and `max` into IR."""

    binders: Binders
    comparisons: Comparisons

    def extremum(self, node: ast.Call, operator: str) -> ir.Expr:
        """A call of `min` or `max`, as `operator` says."""
        options = {keyword.arg: keyword.value for keyword in node.keywords}
        default = options.pop("default", None) if len(node.args) == 1 else None
        if list(options) == ["key"] and node.args:
            among = ast.Tuple(node.args) if node.args[1:] else node.args[0]
            if isinstance(among, ast.List | ast.Tuple) and among.elts[1:] and not default:
                return self._of_values_by_key(node, operator, among.elts, options["key"])
            return self._by_key(node, operator, among, options["key"], default)
        if options or not node.args:
            instead = f"write {operator}(a, b), or {operator}(self.term[n] for n in Node)"
            self.source.refuse(node, "is not allowed in a spec", instead)
        match node.args:
            case [ast.List(elts=given) | ast.Tuple(elts=given)] if given and not default:
                return self._of_values(node, operator, given)
            case [_]:
                return self._of_generator(node, operator, default)
        return self._of_values(node, operator, node.args)

    def next_member(self, node: ast.Call) -> ir.Expr:
        """`next(x for ...)` or `next(iter(s))`, with or without a default."""
        default = node.args[1] if len(node.args) == 2 else None
        match node.args[:1] if default else node.args, node.keywords:
            case [ast.GeneratorExp() as members], []:
                return self._by_key(node, "max", members, None, default)
            case [ast.Call(function, [given], [])], [] if self.parser.called(function) is iter:
                return self._by_key(node, "max", given, None, default)
        self.source.refuse(node, "is not allowed in a spec", "write next(x for x in s if ...)")

    def _by_key(
        self,
        node: ast.Call,
        operator: str,
        given: ast.expr,
        key: ast.expr | None,
        default: ast.expr | None,
    ) -> ir.Expr:
        """The member with the best key. In a list, the first wins a tie; else see `ties.py`."""
        self._refuse_unsupported_list(given)
        pairs = expression(node, "[(each, K) for each in S]", S=given, K=key or ast.Constant(0))
        assert isinstance(pairs, ast.ListComp)
        assert isinstance(pairs.elt, ast.Tuple)
        each = pairs.elt.elts[0]
        with self.env.inner():
            binders = self.binders.bind(pairs.generators, may_descend=True)
            member, rank = self.parser.parse(each), None
            member = unwrap(member) if is_known(member, self.env.known) else member
            if key:
                pairs.elt.elts[1] = self._key_of(key, each)
                rank = self._rank(node, operator, self.parser.parse(pairs.elt.elts[1]))
        if isinstance(member, ir.Ordinal) and default and ast.unparse(default) == "None":
            member = member.of  # `enumerate` gives a plain number, which no Option holds
            self.parser.convert(node, member.type)
        keys = keys_of(self.env, *binders)
        has_order = all(each.is_known for each in keys) and not TIES_IN_LISTS.get()
        if has_order and not key:
            return self._first_entry(node, given, binders, member, default)
        is_sorted = has_order and any(each.is_sorted for each in keys)
        first_wins = is_sorted or self._ascends(given, binders)
        run = expression(node, "(P, D)" if default else "(P,)", P=pairs, D=default or pairs)
        self.parser.replace(node, run)
        self.source.edits[Site.of(run)] = conversion_to_best(operator, first_wins)
        place, has_members = self.source.place(node), exists(binders, TRUE)
        lets: list[ir.Let] = []
        if rank is None:
            lets, _ = self.parser.evaluated_once(
                "found", defined_if(has_members, TRUE, place), place
            )
        for part in rank or ():
            top = Inliner((), self.env.taken).copy(self._over(operator, binders, part))
            top = replace(top, place=place, notes=(BestKey(),))
            naming, name = self.parser.evaluated_once(operator, top, place)
            lets += naming
            binders = where(binders, compare(part, "==", name, place))
        best = ir.below(lets, self._one_of(binders, member, first_wins, place))
        return self._with_default(node, has_members, best, default) if default else best

    def _refuse_unsupported_list(self, given: ast.expr) -> None:
        """No `for` takes these lists. Its usual advice would lose their order."""
        match _outermost_iterable(given):
            case ast.List([_, _, *_]) | ast.Tuple([_, _, *_]) as entries:
                instead = f"declare `entries: Seq[Index, T] = {ast.unparse(entries)}`, and use that"
                self.source.refuse(entries, "needs a declared type here", instead)
            case ast.Call(function) as call if self.parser.called(function) is reversed:
                instead = "iterate over the positions: for i in sorted(log.indices(), reverse=True)"
                self.source.error(call, "a spec cannot call `reversed`", instead)

    def _first_entry(
        self,
        node: ast.Call,
        given: ast.expr,
        binders: tuple[ir.Binder, ...],
        member: ir.Expr,
        default: ast.expr | None,
    ) -> ir.Expr:
        """`next` of iterations that have an order."""
        run = expression(node, "(S, D)" if default else "(S,)", S=given, D=default or given)
        self.parser.replace(node, run)
        self.source.edits[Site.of(run)] = FIRST_ENTRY
        place = self.source.place(node)
        match = FirstMatch(self.parser, binders, place, is_lazy=True)
        found = defined_if(match.is_found, TRUE, place)
        lets, _ = self.parser.evaluated_once("found", found, place)
        first = ir.below(lets, match.value(member))
        return self._with_default(node, match.is_found, first, default) if default else first

    def _one_of(
        self, binders: tuple[ir.Binder, ...], member: ir.Expr, first_wins: bool, place: ir.Place
    ) -> ir.Expr:
        if first_wins:
            return FirstMatch(self.parser, binders, place, is_lazy=False).value(member)
        is_member = isinstance(member.type, RecordType | SortType | EnumType)
        if not is_member or not is_storable(member.type):
            return agreed(self.parser, binders, member, place)
        ties = noted(set_of(member, binders), Listed())
        lets, members = self.parser.evaluated_once("ties", ties, place)
        return ir.below(lets, member_of(self.parser, members, place))

    def _with_default(
        self, node: ast.Call, has_members: ir.Expr, best: ir.Expr, default: ast.expr
    ) -> ir.Expr:
        type_ = best.type
        is_plain = type_ == INT or isinstance(default, ast.List | ast.Tuple | ast.Set)
        if not is_plain and isinstance(self.parser.trial(default).type, OptionType | NoneType):
            type_ = OptionType(content_of(type_))
        otherwise = self.parser.kept(default, type_)
        chosen = choice(has_members, coerce(self.parser, node, best, type_), otherwise)
        return self.parser.after_evaluating([otherwise], chosen)

    def _ascends(self, given: ast.expr, binders: tuple[ir.Binder, ...]) -> bool:
        """Whether there is one loop, directly over a sequence, a range or an ordered sort."""
        given = _outermost_iterable(given)
        inner = (part for part in ast.walk(given) if isinstance(part, ast.expr))
        if binders[1:] or any(
            self.env.listing(e) or self.parser.called(e) is sorted for e in inner
        ):
            return False
        called = self.parser.called(given.func if isinstance(given, ast.Call) else given)
        sort = binders[0].type
        is_whole = isinstance(sort, SortType) and sort.ordered and called in (range, sort.cls)
        return is_whole or isinstance(binders[0].domain, ir.IndexDomain)

    def _key_of(self, key: ast.expr, member: ast.expr) -> ast.expr:
        """The expression that a `key` computes for a member."""
        text = "F(X)"
        match key:
            case ast.Call(function, [_, *_] as given, []):
                names = [self.source.value_of(each) for each in given]
                if self.parser.called(function) is itemgetter:
                    text = ", ".join(f"X[{ast.unparse(each)}]" for each in given)
                elif self.parser.called(function) is attrgetter and all(map(_is_path, names)):
                    text = ", ".join(f"X.{name}" for name in names)
        return expression(key, text, F=key, X=member)

    def _rank(self, node: ast.Call, operator: str, key: ir.Expr) -> list[ir.Expr]:
        """The values of a key, most significant first. The first is undefined if any is."""
        key = unwrap(key)
        if key.type == BOOL:
            return [choice(key, number(1), number(0))]
        if not isinstance(key.type, TupleType):
            self._check_order(node, operator, key.type)
            return [key]
        first, *others = (each for part in parts(key) for each in self._rank(node, operator, part))
        return [self.parser.after_evaluating(others, first), *others]

    def _of_values_by_key(
        self, node: ast.Call, operator: str, given: list[ast.expr], key: ast.expr
    ) -> ir.Expr:
        """`max(a, b, key=f)`, in which the first value wins a tie."""
        best, wins = given[0], ">" if operator == "max" else "<"
        for other in given[1:]:
            old, new = (self._key_of(moved(key, x, "key"), x) for x in (best, other))
            best = expression(other, f"B if L {wins} K else A", A=best, B=other, K=old, L=new)
            assert isinstance(best, ast.IfExp)
            ORIGINS[best.test] = origin_of(best.test)._replace(compares_keys=True)
        self.parser.replace(node, best)
        return self.parser.kept(best)

    def _of_values(self, node: ast.Call, operator: str, given: list[ast.expr]) -> ir.Expr:
        best, *others = (self.parser.value(each) for each in given)
        for other in others:
            best, other = self._of_one_type(node, best, other)
            self._check_order(node, operator, best.type)
            if isinstance(best.type, TupleType):
                wins = ast.GtE() if operator == "max" else ast.LtE()
                left, right = Parsed(best, node), Parsed(other, node)
                best = choice(self.comparisons.comparison(node, left, wins, right), best, other)
            else:
                best = ir.Extremum(type=best.type, operator=operator, left=best, right=other)
        return best

    def _of_one_type(self, node: ast.Call, a: ir.Expr, b: ir.Expr) -> tuple[ir.Expr, ir.Expr]:
        """Two values, either of which a call may return."""
        type_ = common_type(a, b)
        if a.type != b.type:
            self.parser.convert(node, type_)
        first, last = Parsed(a, node.args[0]), Parsed(b, node.args[-1])
        return coerce(self.parser, first, a, type_), coerce(self.parser, last, b, type_)

    def _of_generator(self, node: ast.Call, operator: str, default: ast.expr | None) -> ir.Expr:
        generator = self.binders.generator_over(node.args[0])
        with self.env.inner():
            binders = self.binders.bind(generator.generators)
            body = self.parser.parse(generator.elt)
            # Python returns a single None without comparing it.
            body = coerce(self.parser, generator.elt, body, content_of(body.type))
        self._check_order(node, operator, body.type)
        best = self._over(operator, binders, body)
        if origin_of(node).is_by_rank:
            best = noted(best, ByRank())
        if default is None:
            return best
        best, otherwise = self._of_one_type(node, best, self.parser.parse(default))
        chosen = choice(exists(binders, ir.Const(type=BOOL, value=True)), best, otherwise)
        return self.parser.after_evaluating([otherwise], chosen)

    def _over(self, operator: str, binders: tuple[ir.Binder, ...], body: ir.Expr) -> ir.Expr:
        """The extremum of all iterations. For tuples: of the first values, then among the ties."""
        if not isinstance(body.type, TupleType):
            return ir.ExtremumOver(type=body.type, operator=operator, binders=binders, body=body)
        lets: list[ir.Let] = []
        ties: list[ir.Expr] = []

        def extreme(part: ir.Expr) -> ir.Expr:
            if isinstance(part.type, TupleType):
                return tuple_of(map(extreme, parts(part)))
            defined = self.parser.after_evaluating([] if ties else [body], part)
            value = self._over(operator, where(binders, *ties), defined)
            name = ir.Name(type=part.type, name=self.env.unique(operator))
            lets.append(ir.Let(name=name.name, value=replace(value, place=body.place)))
            ties.append(compare(part, "==", name))
            return name

        names = extreme(body)
        return ir.below(lets, names)

    def _check_order(self, node: ast.Call, operator: str, type_: Type) -> None:
        if isinstance(type_, TupleType):
            for part in type_.parts:
                self._check_order(node, operator, part)
        elif type_ != INT and not is_ordered(type_):
            problem = f"`{operator}` cannot compare values of type {type_}"
            instead = instead_of_order(type_)
            if type_ == BOOL:
                instead = "a key may have bools, so add key=lambda each: each"
            self.source.error(node, problem, instead)


def _outermost_iterable(given: ast.expr) -> ast.expr:
    while isinstance(given, ast.GeneratorExp | ast.ListComp):
        given = given.generators[0].iter
    return given


def _is_path(name: object) -> bool:
    return isinstance(name, str) and all(part.isidentifier() for part in name.split("."))
