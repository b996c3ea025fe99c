"""Parses function and method calls in a spec into IR: `max(a, b)`, `all(...)`, `log.append(x)`."""

import ast
import builtins
import copy
import dataclasses
import inspect
from types import FunctionType
from typing import Any, NoReturn

from ionian.language import ir, values
from ionian.language.declarations.annotations import type_of_class
from ionian.language.errors import nearest_or
from ionian.language.execution.action_arguments import enabled
from ionian.language.parsing.context import SET_METHODS, Fixed, Part
from ionian.language.parsing.expressions.arithmetic import Arithmetic
from ionian.language.parsing.expressions.binders import Binders, set_of
from ionian.language.parsing.expressions.coercions import element_for
from ionian.language.parsing.expressions.enabled_actions import Enabling
from ionian.language.parsing.expressions.extrema import Extrema
from ionian.language.parsing.expressions.fixed_values import NAMED_ELEMENTS, FixedValues
from ionian.language.parsing.expressions.helper_calls import helper_call
from ionian.language.parsing.expressions.maps import Maps
from ionian.language.parsing.expressions.names import refuse_unknown
from ionian.language.parsing.expressions.operators import size_of
from ionian.language.parsing.expressions.sequences import Sequences
from ionian.language.parsing.expressions.usage import (
    METHODS,
    has_method,
    other_form,
    usage_of,
    usage_of_method,
)
from ionian.language.parsing.idioms.defaults import Default, of_factory
from ionian.language.parsing.idioms.lists import may_be_listed
from ionian.language.parsing.idioms.position_advice import refuse_index_call
from ionian.language.parsing.idioms.rewrites import simplified, with_defaults
from ionian.language.parsing.signatures import arguments_given
from ionian.language.rewriting.conversions import Site
from ionian.language.rewriting.desugaring import Parsed
from ionian.language.rewriting.origins import ORIGINS, copy_node, origin_of
from ionian.language.rewriting.templates import names_in
from ionian.language.scope_bounds.conditions import choice, compare, where
from ionian.language.source import Source, class_text, count, text_as_owner
from ionian.language.types import (
    BOOL,
    INT,
    EnumType,
    MapType,
    NoneType,
    OptionType,
    RecordType,
    SeqType,
    SetType,
    SortType,
    TupleType,
    Type,
    WindowType,
    are_channels,
    is_ordered,
)

_FIRST = "write first(i for i in log.indices() if condition)"
_OF_PYTHON = ("all", "any", "min", "max", "len", "sum")
_CALLABLE = (*_OF_PYTHON, "first", "is_quorum", "is_majority", "in_force", "enabled")
_Generator = ast.GeneratorExp | ast.ListComp


class Calls(Part):
    """Turns calls into IR, or hands them to the part for their function."""

    fixed: FixedValues
    sequences: Sequences
    binders: Binders
    arithmetic: Arithmetic
    maps: Maps
    extrema: Extrema

    def call(self, node: ast.Call, expected: Type | None) -> ir.Expr:
        """A call of a function, a class or a method."""
        if self.parser.called(node.func) in (dataclasses.replace, copy.replace):
            return self._changed_record(node)
        if isinstance(node.func, ast.Attribute) and not self.parser.called(node.func):
            owner, name = node.func.value, node.func.attr
            if name == "filled" and self.parser.global_value(owner) is values.Map:
                return self.maps.filled(node, expected)
            return self._method(node, node.func)
        function = self.parser.global_value(node.func)
        if value := self._of_language(node, function, expected):
            return value
        if isinstance(function, type):
            if function is not range and function.__module__ not in ("itertools", "collections"):
                return self._construct(node, function)
        elif inspect.isfunction(function) and not _belongs_to_language(function):
            return helper_call(self.parser, node, self.definitions.function(function), primed=False)
        is_list = self.parser.called(node.func) in (list, sorted)
        if is_list and node.args and isinstance(expected, SeqType):
            self.binders.refuse_as_sequence(node)
        self._refuse_function(node)

    def _of_language(self, node: ast.Call, function: Any, expected: Type | None) -> ir.Expr | None:
        """A call of a function that the language defines. None for any other function."""
        match function:
            case builtins.all | builtins.any:
                return self._quantifier(node, function.__name__)
            case builtins.min | builtins.max:
                extreme = self.extrema.extremum(node, function.__name__)
                self.parser.note_choice(node, Site.of(node), extreme.type)
                return extreme
            case None if self.parser.called(node.func) is next:
                return self.extrema.next_member(node)
            case builtins.len:
                return self.arithmetic.length(node)
            case builtins.sum:
                return self.arithmetic.total(self._generator(node))
            case builtins.int:
                what = "an element of an ordered sort"
                return self.arithmetic.integer(*self.arguments(node, 1, what, "int(self.term[n])"))
            case builtins.bool:
                (tested,) = self.arguments(node, 1, "a set or a sequence", "bool(self.votes)")
                return self.parser.condition(tested)
            case builtins.set | builtins.frozenset:
                return self._set_call(node, expected)
            case values.Map:
                return self.maps.map_call(node, expected)
            case values.next_in_ring:
                return self.arithmetic.in_ring(node, "+")
            case values.previous_in_ring:
                return self.arithmetic.in_ring(node, "-")
            case values.first:
                return self._first(node)
            case values.is_quorum:
                return self._is_quorum(node)
            case values.is_majority:
                return self._is_majority(node)
            case values.in_force:
                (rule,) = self.arguments(node, 1, "one rule", 'in_force("vote once per term")')
                return ir.InForce(type=BOOL, rule=self.definitions.rule(self.source, rule))
        return self._enabled(node) if function is enabled else None

    def _refuse_function(self, node: ast.Call) -> NoReturn:
        name = ast.unparse(node.func)
        if name in (*values.__all__, "enabled") and self.parser.global_value(node.func) is None:
            self.source.error(
                node, f"`{name}` is not imported", f"write: from ionian import {name}"
            )
        if usage := usage_of(node):
            self.source.error(node, other_form(node), usage)
        by_position = "iterate over the positions, which count from 1: for i in log.indices()"
        fixes = {
            "Counter": (
                "count one value with sum(x == v for x in values), "
                "and find the highest count with max(sum(x == w for x in values) for w in Value)"
            ),
            "defaultdict": "a map has every key: write {k: value for k in Node}",
            "deque": "declare a Seq[Index, T], which has .append(entry) and .pop(0)",
            "dict": "write {k: value for k in Node}",
            "isinstance": "a set holds one kind of record: write an action for each kind",
            "pairwise": by_position,
            "reversed": by_position,
        }
        called, known = ast.unparse(node.func), ", ".join(_CALLABLE)
        instead = nearest_or(called, _CALLABLE, f"call a method of the protocol, or {known}")
        instead = fixes.get(called.rpartition(".")[2], instead)
        instead = self.definitions.property_advice(called, self.env.method) or instead
        self.source.error(node, f"a spec cannot call `{called}`", instead)

    def _is_quorum(self, node: ast.Call) -> ir.Expr:
        members, of = self.arguments(node, 2, "a set and its sort", "is_quorum(members, Node)")
        if names_in(of) & {*self.env.locals, *self.env.states}:
            instead = f"write is_majority({ast.unparse(members)}, {ast.unparse(of)})"
            self.source.refuse(node, "needs a sort, not a set", instead)
        quorums = self.definitions.quorums.domain(self.source, of)
        tested = self.parser.parse(members, SetType(quorums.sort))
        if quorums.sort.ordered:
            # A sum may have put a member beyond the scope into the set.
            each = self.parser.new_binder("each", quorums.sort)
            is_member = ir.Member(type=BOOL, element=each.as_name, set=tested)
            tested = set_of(each.as_name, where((each,), is_member))
        return ir.IsQuorum(type=BOOL, members=tested, sort=quorums.sort, kind=quorums.kind)

    def _is_majority(self, node: ast.Call) -> ir.Expr:
        members, whole = self.arguments(node, 2, "two sets", "is_majority(members, of)")
        if isinstance(self.parser.global_value(whole), type):
            instead = f"write is_quorum({ast.unparse(members)}, {ast.unparse(whole)})"
            self.source.refuse(node, "needs a set, not a sort", instead)
        of = self.parser.parse(whole)
        if not isinstance(of.type, SetType) or not isinstance(of.type.of, SortType):
            instead = "`is_majority` needs a set of a sort's elements here"
            self.source.refuse(whole, f"has type {of.type}", instead)
        tested, place = self.parser.parse(members, of.type), self.source.place(node)
        if not of.type.of.ordered:
            return ir.IsMajority(type=BOOL, members=tested, of=of)
        both = ir.SetOperation(type=of.type, operator="&", left=tested, right=of)
        two, size = ir.Const(type=INT, value=2), size_of(both, place)
        twice = ir.Arithmetic(type=INT, operator="*", left=two, right=size, place=place)
        return compare(twice, ">", size_of(of, place))

    def _generator(self, node: ast.Call) -> _Generator:
        """The `for` inside a call of `all`, `any`, `sum` or `first`."""
        name, is_first = ast.unparse(node.func), self.parser.global_value(node.func) is values.first
        match node:
            case ast.Call(args=[ast.GeneratorExp() as generator], keywords=[]):
                return generator
            case ast.Call(args=[given], keywords=[]) if not is_first:
                has_values = name == "sum" or self.parser.called_on_value(given) == "values"
                if has_values or isinstance(simplified(self.parser, given), _Generator):
                    return self.binders.generator_over(given)
        inside = "value" if name == "sum" else "condition"
        instead = _FIRST if name == "first" else f"write {name}({inside} for x in some_set)"
        self.source.error(node, f"`{name}` needs a `for` inside", instead)

    def _quantifier(self, node: ast.Call, operator: str) -> ir.Expr:
        generator = self._generator(node)
        with self.env.inner():
            binders = self.binders.bind(generator.generators)
            body = self.parser.condition(generator.elt)
        test = ir.Quantifier(type=BOOL, operator=operator, binders=binders, body=body)
        if isinstance(generator, ast.ListComp):
            # Python builds the whole list, even if its first entry decides.
            each = self.parser.after_evaluating([body], ir.Const(type=BOOL, value=True))
            whole = dataclasses.replace(test, operator="all", body=each)
            return self.parser.after_evaluating([whole], test)
        return test

    def _enabled(self, node: ast.Call) -> ir.Expr:
        match node:
            case ast.Call(
                args=[ast.Attribute(value=ast.Name(id=owner)) as method, *given], keywords=[]
            ) if owner in self.env.states and owner not in self.env.locals:
                action = self.definitions.asked_action(self.source, method)
            case _:
                instead = "write enabled(self.vote) or enabled(self.vote, n)"
                problem = "`enabled` takes an action, and then its arguments"
                self.source.error(node, problem, instead)
        if action is None:
            never = ir.Const(type=BOOL, value=False)
            return self.parser.after_evaluating([*map(self.parser.parse, given)], never)
        if len(given) > len(action.parameters):
            problem = f"`{action.name}` has {count(len(action.parameters), 'parameter')}"
            problem += f", got {count(len(given), 'argument')}"
            self.source.error(node, problem, "remove the extra ones")
        variables, place = self.definitions.variables, self.source.place(node)
        helper = Enabling(action, variables, self.definitions.generated, place).helper(len(given))
        self.definitions.enabling.add(helper.name)
        typed = zip(given, helper.parameters, strict=True)
        arguments = tuple(self.parser.kept(argument, type_) for argument, (_, type_) in typed)
        return ir.Call(type=BOOL, helper=helper, arguments=arguments, primed=self.env.states[owner])

    def _first(self, node: ast.Call) -> ir.Expr:
        generator = self._generator(node)
        with self.env.inner():
            (binder, *more) = self.binders.bind(generator.generators)
            name = generator.elt.id if isinstance(generator.elt, ast.Name) else ""
            same = self.env.locals.get(name, ("",))[0] == binder.name
            for loop in generator.generators:
                if (fixed := self.fixed.find(loop.iter)) and fixed.has(list):
                    test = f"{ast.unparse(loop.target)} in {ast.unparse(loop.iter)}"
                    problem = f"the result may depend on the order of `{fixed.name}`"
                    problem += ", because `first` does not sort a list"
                    instead = f"iterate over the sort, with `if {test}`"
                    self.source.error(loop.iter, problem, instead)
        has_order = is_ordered(binder.type) or isinstance(binder.type, EnumType)
        if more or not same or not has_order or binder.name in self.env.entries:
            problem = "`first` finds the least element of an ordered sort or an enumeration"
            self.source.error(node, f"{problem}, and nothing else", _FIRST)
        if isinstance(binder.type, EnumType):
            return _first_member(binder, binder.type)
        return ir.First(type=OptionType(binder.type), binder=binder)

    def _set_call(self, node: ast.Call, expected: Type | None) -> ir.Expr:
        if len(node.args) > 1 or node.keywords:
            instead = "write Set({a, b}), or Set() for the empty set"
            self.source.error(node, f"`Set` takes one set, got {arguments_given(node)}", instead)
        if not node.args:
            type_ = expected if isinstance(expected, SetType) else SetType(NoneType())
            return ir.SetExpr(type=type_, elements=())
        if isinstance(self.parser.global_value(node.args[0]), type):
            domain, of = self.binders.domain(node.args[0])
            each = ir.Binder(self.env.unique("each"), of, domain)
            return set_of(each.as_name, (each,))
        if fixed := self.fixed.collection(node.args[0]):
            return self.fixed.as_set(fixed, expected)
        given = simplified(self.parser, node.args[0])
        if isinstance(given, _Generator):
            return self.binders.set_comprehension(given, expected)
        if isinstance(given, ast.List | ast.Tuple) and given.elts:
            return self.binders.set_literal(ast.Set(given.elts), expected)
        if self.parser.called_on_value(given) in ("values", "indices"):
            return self.binders.set_comprehension(self.binders.generator_over(given), None)
        is_read = isinstance(given, ast.Name | ast.Attribute | ast.Subscript)
        if is_read and not self.fixed.find(given):
            members = self.parser.value(given)
        else:
            members = self.parser.parse(given, expected if isinstance(expected, SetType) else None)
        if isinstance(members.type, SeqType | WindowType):
            return self.binders.set_comprehension(self.binders.generator_over(given), None)
        if not isinstance(members.type, SetType):
            text = ast.unparse(node.args[0])
            problem = f"`Set` takes a set, got `{text}` of type {members.type}"
            self.source.error(node, problem, f"write {_as_set(node.args[0], members.type)}")
        return members

    def _construct(self, node: ast.Call, cls: type) -> ir.Expr:
        type_ = type_of_class(self.source, node, cls)
        place = self.source.place(node)
        if isinstance(type_, RecordType):
            self._check_field_options(node, cls, len(node.args))
            return self._record(with_defaults(self.parser, node, _defaults_of(cls)), type_)
        if isinstance(type_, EnumType):
            problem = f"does not name a member of {type_}"
            self.source.refuse(node, problem, f"write {type_}.{type_.members[0]}")
        if not (isinstance(type_, SortType) and type_.ordered):
            problem = f"a spec cannot name the element `{ast.unparse(node)}`"
            instead = f"the elements of {type_} are interchangeable: use a parameter or a variable"
            self.source.error(node, problem, f"{instead}; {NAMED_ELEMENTS.format(type_)}")
        (argument,) = self.arguments(node, 1, "one number", f"{type_}(0)")
        number = self.parser.written_number(argument)
        given = self.parser.parse(argument) if number is None else None
        if isinstance(given, ir.Constant) and given.type == INT:
            element = ir.Constant(type=type_, name=given.name, place=place)
            self.definitions.named_elements.append(element)
            return element
        if number is None or number < 0:
            self.parser.convert(node, type_)
            return element_for(self.parser, argument, self.arithmetic.integer(argument), type_)
        return self.definitions.element(type_, number, place)

    def _check_field_options(self, node: ast.Call, cls: type, by_position: int) -> None:
        """Python would give such an argument to another field, or reject it."""
        by_name = {keyword.arg for keyword in node.keywords}
        for position, field in enumerate(dataclasses.fields(cls)):
            named = f"the field `{field.name}` of `{cls.__name__}`"
            if not field.init and (position < by_position or field.name in by_name):
                instead = "remove that option, or pass only the other fields, by name"
                self.source.error(node, f"{named} has `init=False`", instead)
            if field.kw_only and position < by_position:
                self.source.error(node, f"{named} is keyword-only", "pass the fields by name")

    def _record(self, node: ast.Call, type_: RecordType) -> ir.Expr:
        names = [name for name, _ in type_.fields]
        given = dict(zip(names, node.args, strict=False))
        given.update({k.arg: k.value for k in node.keywords if k.arg})
        for unknown in (name for name in given if name not in names):
            refuse_unknown(self.source, node, type_, unknown)
        if len(given) != len(names) or len(node.args) + len(node.keywords) != len(names):
            problem = f"{type_} has {count(len(names), 'field')}, got {arguments_given(node)}"
            self.source.error(node, problem, f"write {type_}({', '.join(names)})")
        fields = tuple(self.parser.kept(given[n], t) for n, t in type_.fields)
        return ir.RecordExpr(type=type_, fields=fields)

    def _changed_record(self, node: ast.Call) -> ir.Expr:
        """`replace(record, field=value)`, of `copy` or of `dataclasses`."""
        old = self.parser.value(node.args[0]) if len(node.args) == 1 else None
        if old is None or type(old.type) is not RecordType:
            self.source.error(node, "`replace` takes one record", "write replace(m, field=value)")
        self._check_field_options(node, old.type.cls, by_position=0)
        changed = {keyword.arg for keyword in node.keywords}
        kept = [
            ast.keyword(name, Parsed(ir.Field(type=type_, record=old, name=name), node))
            for name, type_ in old.type.fields
            if name not in changed
        ]
        call = ast.copy_location(ast.Call(node.func, [], [*kept, *node.keywords]), node)
        return self.parser.after_evaluating([] if kept else [old], self._record(call, old.type))

    def _method(self, node: ast.Call, func: ast.Attribute) -> ir.Expr:
        owner = func.value
        if isinstance(owner, ast.Name) and owner.id not in self.env.locals:
            if owner.id in self.env.states:
                member = inspect.getattr_static(self.definitions.members.cls, func.attr, None)
                if type(member) is staticmethod and inspect.isfunction(member.__func__):
                    helper = self.definitions.function(member.__func__)
                    return helper_call(self.parser, node, helper, primed=False)
                helper = self.definitions.method(self.source, node, func.attr, self.env.method)
                return helper_call(self.parser, node, helper, primed=self.env.states[owner.id])
            if self.source.names.get(owner.id) is values.Seq and func.attr == "empty":
                instead = "assign it to a variable or a record's field, whose type is declared"
                self.source.error(node, "the entry type of this empty sequence is unknown", instead)
        if func.attr in ("send", "receive") and isinstance(owner, ast.Subscript):
            owner = owner.value if are_channels(self.parser.parse(owner.value).type) else owner
        if fixed := self.fixed.find(owner):
            self._refuse_method_of_table(node, func.attr, fixed)
        receiver = self.parser.value(owner)
        if type(receiver.type) is RecordType:
            member = vars(receiver.type.cls).get(func.attr)
            if inspect.isfunction(member):
                helper = self.definitions.function(member, receiver.type)
                return helper_call(self.parser, node, helper, False, receiver)
        if isinstance(receiver.type, SeqType):
            return self._sequence_operation(node, func.attr, receiver, receiver.type)
        if isinstance(receiver.type, SetType) and (written := _with_operators(node, func)):
            return self.parser.parse(written)
        if are_channels(receiver.type):
            refuse_use_of_channels(self.source, node, owner, receiver.type)
        instead = "write a method of the protocol that takes the value as a parameter"
        if isinstance(receiver.type, SetType):
            instead = "combine sets with |, &, - and ^"
        if isinstance(receiver.type, MapType):
            key = ast.unparse(node.args[0]) if node.args else "key"
            instead = f"a map has an entry for every key: write {text_as_owner(owner)}[{key}]"
            if func.attr in ("keys", "values", "items"):
                instead = f"iterate over the keys: for k in {receiver.type.keys[0]}"
        problem = f"a value of type {receiver.type} has no `.{func.attr}(...)`"
        if has_method(receiver.type, func.attr):
            problem = other_form(node)
        self.source.error(node, problem, instead)

    def _refuse_method_of_table(self, node: ast.Call, name: str, fixed: Fixed) -> None:
        if fixed.has(dict, values.Map):
            problem = f"a spec cannot call `.{name}(...)` of a table"
            instead = "a dictionary also has `in`, `for` and .get(key, default)"
            problem = other_form(node) if name in METHODS[MapType] else problem
            self.source.error(node, problem, f"write {fixed.name}[key]; {instead}")
        if fixed.has(tuple, list) and name in METHODS[SeqType]:
            self.source.error(node, other_form(node), "use it with `in`, `for` or [key]")

    def _sequence_operation(
        self, node: ast.Call, name: str, sequence: ir.Expr, type_: SeqType
    ) -> ir.Expr:
        parse, index = self.parser.parse, type_.index
        window = WindowType(index, type_.of)
        match name, node.args:
            case "append", [entry]:
                added = self.parser.kept(entry, type_.of)
                return ir.Append(type=type_, sequence=sequence, entry=added)
            case "window", [after, last]:
                start, end = parse(after, index), parse(last, index)
                return ir.Slice(type=window, sequence=sequence, after=start, last=end)
            case "part", [first, last]:
                start = self.sequences.position(first, index)
                end = self.sequences.position(last, index, least=0)
                return ir.Part(type=type_, sequence=sequence, first=start, last=end)
            case "splice", [at, other]:
                start, entries = parse(at, index), parse(other, window)
                return ir.Splice(type=type_, sequence=sequence, at=start, window=entries)
            case "extend", [other]:
                return ir.Extend(type=type_, sequence=sequence, window=parse(other, window))
            case "pop", [] | [ast.Constant(0)]:
                instead = f"write entry = {ast.unparse(node)} on a line of its own"
                if isinstance(node.func, ast.Attribute) and isinstance(node.func.value, ast.Name):
                    own = node.func.value.id
                    instead = f"write entry, {own} = {own}[-1], {own}[:-1]"
                    instead = f"write entry, *{own} = {own}" if node.args else instead
                    problem = f"only a variable can change in place, not `{own}`"
                    self.source.error(node, problem, instead)
                self.source.error(node, "an expression cannot change a sequence", instead)
            case "index", [_]:
                is_list = may_be_listed(self.parser, sequence)
                refuse_index_call(self.parser, node, is_list=is_list, as_position=False)
        if has_method(type_, name):
            self.source.error(node, other_form(node), usage_of_method(name))
        problem = f"a sequence has no `.{name}(...)` with {arguments_given(node)}"
        methods = "append(entry), part(first, last), window(after, last), splice(at, window)"
        self.source.error(node, problem, f"it has {methods}, extend(window), indices()")


def _as_set(given: ast.expr, type_: Type) -> str:
    """What Python's `set` makes of a value that is no set. It refuses a single value."""
    if isinstance(type_, TupleType):
        values = (f"{text_as_owner(given)}[{number}]" for number in range(len(type_.fields)))
        return f"{{{', '.join(values)}}}"
    if isinstance(type_, MapType) and len(type_.keys) == 1:
        return f"set({type_.keys[0]})"
    if isinstance(type_, MapType):
        return "a comprehension over the sorts of its keys"
    return f"Set({{{ast.unparse(given)}}})"


def _defaults_of(record: type) -> dict[str, Default | None]:
    lines = (line for line in class_text(record).tree.body if isinstance(line, ast.AnnAssign))
    written = {ast.unparse(line.target): line.value for line in lines}
    defaults: dict[str, Default | None] = dict.fromkeys(written)
    for field in dataclasses.fields(record):
        if (text := written.get(field.name)) and field.default is not dataclasses.MISSING:
            defaults[field.name] = Default(text, field.default)
        elif text and field.default_factory is not dataclasses.MISSING:
            defaults[field.name] = of_factory(text, field.default_factory)
    return defaults


def _belongs_to_language(function: FunctionType) -> bool:
    return str(function.__globals__.get("__name__")).startswith("ionian.language.")


def _with_operators(call: ast.Call, method: ast.Attribute) -> ast.expr | None:
    """`a | b` for `a.union(b)`, and so on. None for another method of a set."""
    if len(call.args) != 1 or call.keywords:
        return None
    a, b = method.value, copy_node(call.args[0])
    ORIGINS[b] = origin_of(b)._replace(may_be_list=True)
    forms: dict[str, ast.expr] = {name: ast.BinOp(a, op, b) for name, op in SET_METHODS.items()}
    forms["issubset"] = ast.Compare(a, [ast.LtE()], [b])
    forms["issuperset"] = ast.Compare(a, [ast.GtE()], [b])
    forms["isdisjoint"] = ast.UnaryOp(ast.Not(), ast.copy_location(forms["intersection"], call))
    return ast.copy_location(forms[method.attr], call) if method.attr in forms else None


def _first_member(binder: ir.Binder, type_: EnumType) -> ir.Expr:
    """`first` of an enumeration tries its members in turn. They have no order in an export."""
    option, name = OptionType(type_), binder.as_name
    tests = list(binder.filters) or [ir.Const(type=BOOL, value=True)]
    if isinstance(binder.domain, ir.SetDomain):
        tests.insert(0, ir.Member(type=BOOL, element=name, set=binder.domain.set))
    passes = ir.Junction(type=BOOL, operator="and", operands=tuple(tests))
    least: ir.Expr = ir.Const(type=option, value=None)
    for number in reversed(range(len(type_.members))):
        member = ir.Const(type=type_, value=number)
        test = ir.LetIn(type=BOOL, name=binder.name, value=member, body=passes)
        least = choice(test, ir.Some(type=option, value=member), least)
    return least


def refuse_use_of_channels(
    source: Source, node: ast.Call, owner: ast.expr, type_: Type
) -> NoReturn:
    """Refuse a call on channels, and say which methods they have."""
    assert isinstance(type_, MapType)
    name, keys = ast.unparse(owner), "sender, receiver" if len(type_.keys) > 1 else "receiver"
    forms = f"{name}.send({keys}, message) or m = {name}.receive({keys})"
    source.refuse(node, "is not allowed here", f"in an action, write {forms} on a line of its own")
