"""Rewrites the syntax tree of a function, so that it asks `hooks.py` wherever Python would not.

Only listed syntax passes. All other syntax becomes a refusal, which counts if a path reaches it.

Operators such as `+` and `<` stay, because the models overload them. The rest becomes, roughly:

    a is b             hooks.is_(a, b)
    f(x)               hooks.callee(f)(x)
    node.term = t      hooks.changing(node, "term").term = t
    [g for x in xs]    hooks.collect("list", hooks.stream(xs, lambda x: g))

Conditions and `if` statements are wrapped in functions, so that a merge or a join can run them once
for each branch. Syntax that would mean something else within another function, such as `:=` or
`return`, *needs its frame*, and stays in place.

The tree arrives with a *mark* on each branch and each run of statements (`blocks.py`): a `Mark`
statement, or an entry of `MARKS` where no statement fits. Each becomes a call such as
`hooks.reach`, so that the proof notices code that no path runs. `CONDITIONS` likewise marks the
outcomes of conditions.

Below, `hook("f", x)` builds the syntax of `hooks.f(x)`, and `later(x)` that of `lambda: x`.

PROVED assumes that each rewrite keeps Python's meaning, including the order of evaluation. Tests
and the replays of paths in plain CPython check that on examples.
"""

import ast
import functools
from collections.abc import Callable

from ionian.model_check.prove_code.code.alternatives import instead_of
from ionian.model_check.prove_code.code.attributes import GUARDED
from ionian.model_check.prove_code.code.blocks import CONDITIONS, MARKS, Mark, copied, mark_of
from ionian.model_check.prove_code.code.node_loops import (
    Filling,
    after_a_match,
    with_growth_as_assignment,
    yielding,
)
from ionian.model_check.prove_code.code.syntax import (
    arguments,
    assign,
    assigned,
    bind,
    declarations_in,
    has,
    hook,
    later,
    load,
    names_in,
    needs_its_frame,
    pattern_hook,
    read_later,
    unpacking_hook,
    yields,
)

TEMPORARY = "_proof_"

_AS_THEY_ARE = (
    ast.Constant, ast.Starred, ast.Subscript, ast.Slice,
    ast.NamedExpr, ast.Lambda, ast.Yield, ast.Expr, ast.Return, ast.Pass, ast.Break, ast.Continue,
)  # fmt: skip
_ABOUT_CLASSES = {"__name__", "__qualname__", "__init__", "__post_init__", "__len__"}
_EXITS = (ast.Return, ast.Raise, ast.Break)
_KEEP_THEIR_FRAME = (
    *_EXITS, ast.Continue, ast.For, ast.While, ast.YieldFrom, ast.Await, ast.FunctionDef, ast.Match,
    ast.Import, ast.ImportFrom, ast.ClassDef, ast.With, ast.Try,
)  # fmt: skip


class Rewriter(ast.NodeTransformer):
    """Rewrites one function.

    `if node.role is LEADER: node.reads.append(r)` becomes calls of `hooks.py` for the `is`, the
    `if` and the method. The method `_If` handles `ast.If`, and so on. Unknown syntax is refused,
    and not passed through: it might do something to a symbolic value that it does not do to a real
    one.
    """

    def __init__(self) -> None:
        self._count = 0
        self._has_outer_names = False
        self._in_closures: set[str] = set()
        self._locals: list[str] = []
        self._yielding: dict[ast.stmt, Filling | None] = {}

    def _temporary(self) -> str:
        self._count += 1
        return f"{TEMPORARY}{self._count}"

    def visit(self, node: ast.AST) -> ast.AST | list[ast.stmt]:
        """The rewritten node, at the place of the old one."""
        found: ast.AST | list[ast.stmt]
        if isinstance(node, ast.expr) and mark_of(node):
            return self._branch(node, self._expr)
        if isinstance(node, ast.expr) and node in CONDITIONS:
            return self._condition(node, self._expr)
        method = getattr(self, f"_{type(node).__name__}", None)
        if method is not None:
            found = method(node)
        elif isinstance(node, _AS_THEY_ARE) or not isinstance(node, ast.expr | ast.stmt):
            found = self.generic_visit(node)
        else:
            found = self._refusal(node, f"`{ast.unparse(node).splitlines()[0].rstrip(':')}`")
        for made in found if isinstance(found, list) else [found]:
            if hasattr(node, "lineno") and not hasattr(made, "lineno"):
                ast.copy_location(made, node)
        return found

    def _branch(self, node: ast.expr, rewrite: Callable[[ast.expr], ast.expr]) -> ast.expr:
        """`reach(...) or node`."""
        reach = hook("reach", *_name_of(MARKS.pop(node)))
        return ast.copy_location(ast.BoolOp(ast.Or(), [reach, rewrite(node)]), node)

    def _condition(self, node: ast.expr, rewrite: Callable[[ast.expr], ast.expr]) -> ast.expr:
        """`condition(node, ...)`, which lets a test record the outcome."""
        name = _name_of(CONDITIONS.pop(node))
        return ast.copy_location(hook("condition", rewrite(node), *name), node)

    @staticmethod
    def _refusal(node: ast.AST, what: str) -> ast.stmt | ast.expr:
        call = hook("refuse", f"{what} is not modelled", instead_of(node))
        if not isinstance(node, ast.stmt):
            return call
        # The statement stays, unreachable, so that names keep their scopes.
        return ast.If(call, [node], [])

    def _expr(self, node: ast.expr) -> ast.expr:
        found = self.visit(node)
        assert isinstance(found, ast.expr), "an expression stays one"
        return found

    def _block(self, body: list[ast.stmt]) -> list[ast.stmt]:
        module = ast.Module(body, [])
        self.generic_visit(module)
        return module.body

    # --- Conditions

    def _unmerged(self, node: ast.expr) -> ast.expr:
        """An expression whose operands are asked for their truth by the hook."""
        if mark_of(node):
            return self._branch(node, self._unmerged)
        if node in CONDITIONS:
            return self._condition(node, self._unmerged)
        if isinstance(node, ast.BoolOp):
            operands = [self._unmerged(value) for value in node.values]
            return ast.copy_location(ast.BoolOp(node.op, operands), node)
        if isinstance(node, ast.UnaryOp) and isinstance(node.op, ast.Not):
            return hook("negation", self._unmerged(node.operand))
        if isinstance(node, ast.Compare):
            return self._comparison(node)
        return hook("truth", self._expr(node))

    def _test(self, node: ast.expr) -> ast.expr:
        """A condition. If it has several parts, it forks once, not once for each part."""
        stays = needs_its_frame(node)
        is_simple = not has((ast.BoolOp, ast.Call), node) and not (
            isinstance(node, ast.Compare) and not isinstance(node.ops[0], ast.Is | ast.IsNot)
        )
        rewritten = ast.copy_location(self._unmerged(node), node)
        return rewritten if stays or is_simple else hook("merged", later(rewritten))

    def _value(self, original: ast.expr, stays: bool, rewritten: ast.expr) -> ast.expr:
        ast.copy_location(rewritten, original)
        return rewritten if stays else hook("merged", later(rewritten))

    def _BoolOp(self, node: ast.BoolOp) -> ast.expr:
        stays = needs_its_frame(node)
        values = [self._expr(value) for value in node.values]
        if stays:
            return ast.BoolOp(node.op, values)
        is_or = ast.Constant(isinstance(node.op, ast.Or))
        return self._value(node, stays, hook("junction", is_or, *map(later, values)))

    def _IfExp(self, node: ast.IfExp) -> ast.expr:
        stays = needs_its_frame(node)
        parts = self._test(node.test), self._expr(node.body), self._expr(node.orelse)
        return self._value(node, stays, ast.IfExp(*parts))

    def _UnaryOp(self, node: ast.UnaryOp) -> ast.AST:
        if isinstance(node.op, ast.Not):
            return hook("negation", self._expr(node.operand))
        return self.generic_visit(node)

    def _Compare(self, node: ast.Compare) -> ast.expr:
        is_plain = len(node.ops) == 1 and not isinstance(node.left, ast.Tuple)
        stays = is_plain or needs_its_frame(node)
        return self._value(node, stays, self._comparison(node))

    def _comparison(self, node: ast.Compare) -> ast.expr:
        operators = [type(op).__name__ for op in node.ops]
        is_special = any(name in ("Is", "IsNot", "In", "NotIn") for name in operators)
        if is_special and len(operators) > 1 and needs_its_frame(*node.comparators):
            return hook("refuse", "`:=` in a chain of `is` or `in` is not modelled")
        left, *others = map(self._expr, [node.left, *node.comparators])
        if {"Eq", "NotEq", "In", "NotIn"} & {*operators}:
            left, *others[:-1] = [hook("compared", each) for each in (left, *others[:-1])]
        if not is_special:
            return ast.copy_location(ast.Compare(left, node.ops, others), node)
        if len(others) == 1:
            return ast.copy_location(hook(operators[0].lower() + "_", left, others[0]), node)
        return ast.copy_location(
            hook("chain", " ".join(operators), left, *map(later, others)), node
        )

    def _Name(self, node: ast.Name) -> ast.AST:
        return self._refusal(node, "`__debug__`") if node.id == "__debug__" else node

    def _Assert(self, node: ast.Assert) -> ast.AST:
        if needs_its_frame(node):
            return self._refusal(node, "`:=`, `yield` or `super` in an `assert`")
        test = hook("asserted", later(self._test(node.test)))
        return ast.Assert(test, node.msg and hook("within_assert", later(self._expr(node.msg))))

    def _If(self, node: ast.If) -> ast.stmt | list[ast.stmt]:
        """If it can, it becomes a function, which a join calls once for each branch."""
        if self._has_outer_names or has(_KEEP_THEIR_FRAME, node) or needs_its_frame(node):
            return self._plain_if(node)
        name = self._temporary()
        names = assigned(node)
        body: list[ast.stmt] = [ast.Nonlocal(names)] if names else []
        body.append(ast.copy_location(self._plain_if(node), node))
        never = [ast.Pass(), *[assign(each, ast.Constant(None)) for each in names]]
        return [
            ast.If(ast.Constant(False), never, []),  # so the names stay local to the function
            ast.FunctionDef(name, arguments(()), body, []),
            ast.Expr(hook("branches", load(name))),
        ]

    def _plain_if(self, node: ast.If) -> ast.stmt:
        """An `if` in place. `do_if` tries to run a single call or assignment without a fork."""
        test = _noting_else(self._test(node.test), node)
        mark, *others = node.body
        if isinstance(mark, Mark) and len(others) == 1 and not node.orelse:
            action = self._as_expression(copied(others[0]))
            if action is not None:
                test = hook("do_if", test, later(action), *_name_of(mark))
        return ast.If(test, self._block(node.body), self._block(node.orelse))

    def _as_expression(self, statement: ast.stmt) -> ast.expr | None:
        """A call or an assignment to a field, rewritten. None for any other statement."""
        if needs_its_frame(statement):
            return None
        match statement:
            case ast.Expr(ast.Call() as call):
                return self._expr(call)
            case ast.Assign([ast.Attribute(owner, name)], value):
                found = hook("set_field", self._expr(value), self._expr(owner), name)
                return ast.copy_location(found, statement)
        return None

    # --- Calls, containers and strings

    def _Call(self, node: ast.Call) -> ast.AST:
        match node.func:
            case ast.Attribute(owner, name):
                node.func = ast.copy_location(hook("method", self._expr(owner), name), node)
            case function:
                node.func = ast.copy_location(hook("callee", self._expr(function)), node)
        node.args = [self._expr(argument) for argument in node.args]
        for argument in node.args:
            if isinstance(argument, ast.Starred):
                argument.value = hook("unpacked", argument.value)
        for keyword in node.keywords:
            keyword.value = self._expr(keyword.value)
        return node

    def _List(self, node: ast.List) -> ast.AST:
        self.generic_visit(node)
        if not isinstance(node.ctx, ast.Load):
            return node
        if not any(isinstance(item, ast.Starred) for item in node.elts):
            return hook("container", node)
        return self._joined("list", ast.Add(), node.elts)

    def _Tuple(self, node: ast.Tuple) -> ast.expr:
        self.generic_visit(node)
        is_joined = isinstance(node.ctx, ast.Load) and ast.Starred in map(type, node.elts)
        return self._joined("tuple", ast.Add(), node.elts) if is_joined else node

    def _Set(self, node: ast.Set) -> ast.expr:
        self.generic_visit(node)
        return self._joined("set", ast.BitOr(), node.elts)

    @staticmethod
    def _joined(kind: str, join: ast.operator, items: list[ast.expr]) -> ast.expr:
        """`[a, *b]` as `list((a,)) + list(b)`."""
        groups = [
            i.value if isinstance(i, ast.Starred) else ast.Tuple([i], ast.Load()) for i in items
        ]
        parts = [hook("collect", kind, group) for group in groups]
        return functools.reduce(lambda left, right: ast.BinOp(left, join, right), parts)

    def _Dict(self, node: ast.Dict) -> ast.expr:
        """`{a: b, **c}` as `dict(((a, b),)) | c`. Python's own dict would fork on each key."""
        self.generic_visit(node)
        pairs: list[ast.expr] = []
        found = hook("collect", "dict", ast.Tuple(pairs, ast.Load()))
        for key, value in zip(node.keys, node.values, strict=True):
            if key is None:
                pairs = []
                later_pairs = hook("collect", "dict", ast.Tuple(pairs, ast.Load()))
                found = ast.BinOp(ast.BinOp(found, ast.BitOr(), value), ast.BitOr(), later_pairs)
            else:
                pairs.append(ast.Tuple([key, value], ast.Load()))
        return found

    def _GeneratorExp(self, node: ast.GeneratorExp | ast.ListComp | ast.SetComp) -> ast.expr:
        if isinstance(node.elt, ast.Starred):  # since Python 3.15
            return hook("refuse", "`*` in a comprehension is not modelled")
        if any(each.is_async for each in node.generators):
            return hook("refuse", "`async for` is not modelled")
        source, *more = node.generators
        names = names_in(source.target)
        # All closures share the variable. A lambda for each item would give each its own.
        is_shared = read_later(node.elt, *source.ifs) & {*(names or ())}
        if more or names is None or is_shared or needs_its_frame(node):
            stream = ast.GeneratorExp(node.elt, node.generators)
            self.generic_visit(ast.copy_location(stream, node))
            source.iter = hook("stream", source.iter)
            for inner in more:
                inner.iter = hook("unpacked", inner.iter)
            for each in node.generators:
                each.iter = unpacking_hook("each_unpacked", each.iter, each.target)
            return hook("stream", stream)
        tests = [self._test(test) for test in source.ifs]
        keep = ast.BoolOp(ast.And(), tests) if len(tests) > 1 else tests[0] if tests else None
        parts = [later(part, *names) if part else None for part in (self._expr(node.elt), keep)]
        if isinstance(source.target, ast.Tuple):
            form = ast.Constant(len(names)), ast.Constant(keep is not None)
            parts = [hook("unpacking", part, *form) if part else None for part in parts]
        return hook("stream", self._expr(source.iter), *parts)

    def _ListComp(self, node: ast.ListComp) -> ast.expr:
        return hook("collect", "list", self._GeneratorExp(node))

    def _SetComp(self, node: ast.SetComp) -> ast.expr:
        return hook("collect", "set", self._GeneratorExp(node))

    def _DictComp(self, node: ast.DictComp) -> ast.expr:
        if not node.value:  # since Python 3.15
            return hook("refuse", "`**` in a dict is not modelled")
        pair = ast.copy_location(ast.Tuple([node.key, node.value], ast.Load()), node)
        pairs = ast.copy_location(ast.GeneratorExp(pair, node.generators), node)
        return hook("collect", "dict", self._GeneratorExp(pairs))

    def _BinOp(self, node: ast.BinOp) -> ast.expr:
        self.generic_visit(node)
        return hook("modulo", node.left, node.right) if isinstance(node.op, ast.Mod) else node

    def _JoinedStr(self, node: ast.JoinedStr) -> ast.expr:
        return hook("text", *map(self._expr, node.values))

    def _FormattedValue(self, node: ast.FormattedValue) -> ast.expr:
        form = "" if node.format_spec is None else self._expr(node.format_spec)
        conversion = "" if node.conversion < 0 else chr(node.conversion)
        return hook("formatted", self._expr(node.value), conversion, form)

    # --- Changes

    def _Attribute(self, node: ast.Attribute) -> ast.expr:
        owner = self._expr(node.value)
        if not isinstance(node.ctx, ast.Load):
            return ast.Attribute(hook("changing", owner, node.attr), node.attr, node.ctx)
        if (
            node.attr.startswith("__")
            and node.attr.endswith("__")
            and node.attr not in _ABOUT_CLASSES
        ):
            return hook("refuse", f"`.{node.attr}` is not modelled")
        if node.attr in GUARDED:  # a model may have this name, and must hide its internals
            return hook("attribute", owner, node.attr)
        return ast.Attribute(owner, node.attr, node.ctx)

    def _Subscript(self, node: ast.Subscript) -> ast.AST:
        self.generic_visit(node)
        if not isinstance(node.ctx, ast.Load):
            node.value = hook("changeable", node.value)
        return node

    def _Assign(self, node: ast.Assign) -> list[ast.stmt]:
        starred = [n.value for t in node.targets for n in ast.walk(t) if isinstance(n, ast.Starred)]
        names = [target.id for target in starred if isinstance(target, ast.Name)]
        self.generic_visit(node)
        node.value = unpacking_hook("unpacked", node.value, *node.targets)
        return [node, *[assign(name, hook("container", load(name))) for name in names]]

    def _AnnAssign(self, node: ast.AnnAssign) -> list[ast.stmt]:
        if node.value is None and has((ast.Call, ast.Subscript, ast.NamedExpr), node.target):
            return [ast.Expr(hook("refuse", "this annotation is not modelled"))]
        if node.value is None:
            never = ast.Assign([node.target], ast.Constant(None))
            return [ast.If(ast.Constant(False), [never], [])]  # it still makes the name local
        return self._Assign(ast.Assign([node.target], node.value))

    def _AugAssign(self, node: ast.AugAssign) -> list[ast.stmt]:
        """The parts of the target get names, because each is evaluated once."""
        found = []
        target = node.target
        for part in ("value", "slice") if not isinstance(target, ast.Name) else ():
            if hasattr(target, part):
                if has(ast.Slice, getattr(target, part)):
                    return [ast.Expr(hook("refuse", "an update of a slice is not modelled"))]
                name = self._temporary()
                found.append(assign(name, self._expr(getattr(target, part))))
                setattr(target, part, load(name))
        present = copied(target)
        present.ctx = ast.Load()
        value = hook("update", type(node.op).__name__, present, self._expr(node.value))
        return [*found, ast.Assign([self._expr(target)], value)]

    def _Delete(self, node: ast.Delete) -> ast.AST:
        if any(isinstance(n, ast.Attribute) and type(n.ctx) is ast.Del for n in ast.walk(node)):
            return self._refusal(node, "`del` of a field")  # a join may have copied a default there
        return self.generic_visit(node)

    # --- Statements

    def _Mark(self, node: Mark) -> ast.stmt:
        return ast.Expr(hook("reach", *_name_of(node)))

    def _Raise(self, node: ast.Raise) -> ast.stmt:
        self.generic_visit(node)
        return ast.Raise(node.exc and hook("raised", node.exc), node.cause)

    def _FunctionDef(self, node: ast.FunctionDef) -> ast.stmt:
        if node.decorator_list:
            return ast.If(
                hook("refuse", "a decorator within a function is not modelled"), [node], []
            )
        head: list[ast.stmt] = [
            ast.copy_location(ast.Expr(hook("refuse", reason, instead_of(n))), n)
            for n in declarations_in(node.body)
            for reason in [f"`{ast.unparse(n)}` is not modelled"]
        ]
        if yields(node.body):  # a refusal may replace each `yield`, but it must stay a generator
            head.append(ast.If(ast.Constant(False), [ast.Expr(ast.Yield(None))], []))
        self._has_outer_names |= has((ast.Global, ast.Nonlocal), node)
        self._in_closures |= read_later(*node.body)
        self._yielding[node.body[-1]] = yielding(node)
        self.generic_visit(node.args)
        outer = self._locals
        self._locals = assigned(*node.body)
        own = () if self._has_outer_names else {*self._locals} - self._in_closures
        node.body = [*head, *self._block(with_growth_as_assignment(node.body, own))]
        given = [load(each.arg) for each in (*node.args.posonlyargs, *node.args.args)]
        if node.name == "__eq__":
            node.body.insert(0, ast.Expr(hook("before_equals", *given)))
        self._locals = outer
        return node

    def _arg(self, node: ast.arg) -> ast.arg:
        return ast.arg(node.arg)

    def _Try(self, node: ast.Try) -> ast.AST | list[ast.stmt]:
        """A `try` that cannot swallow a refusal or a failed claim, which are exceptions too.

        Each handler begins with `caught`, which raises these again. They also skip `finally`, where
        a `return` would drop them.
        """
        if has(ast.Yield, node):  # the garbage collector would run its handlers
            return self._refusal(node, "`yield` within `try`")
        if has((ast.Call, ast.NamedExpr), *[each.type for each in node.handlers if each.type]):
            return self._refusal(node, "a computed class after `except`")
        drops_errors = has((*_EXITS, ast.Continue), *node.finalbody)
        self.generic_visit(node)
        kinds = [each.type for each in node.handlers]
        node.body = [ast.With([ast.withitem(hook("handling", *kinds))], node.body)]
        for handler in node.handlers:
            caught = hook("caught", handler.name)
            handler.body.insert(0, ast.copy_location(ast.Expr(caught), handler))
        if not node.finalbody:
            return node
        skips = self._temporary()
        final = node.finalbody
        node.finalbody = []
        note = ast.ExceptHandler(None, None, [assign(skips, hook("skips_finally")), ast.Raise()])
        guarded = ast.If(load(skips), [ast.Pass()], final)
        body: list[ast.stmt] = [node] if node.handlers else node.body
        if drops_errors:  # also those of a handler, or of `else`
            body = [ast.With([ast.withitem(hook("handling", None))], body)]
        return [assign(skips, ast.Constant(False)), ast.Try(body, [note], [], [guarded])]

    def _With(self, node: ast.With) -> ast.AST | list[ast.stmt]:
        """`with suppress(Error):` as `try: ... except Error: pass`."""
        match node.items:
            case [ast.withitem(ast.Call(manager, errors, []), None)] if not yields(node.body):
                kinds = self._temporary()
                found = hook("suppressed", *map(self._expr, [manager, *errors]))
                handler = ast.copy_location(ast.ExceptHandler(load(kinds), None, []), node)
                attempt = ast.copy_location(ast.Try(node.body, [handler], [], []), node)
                return [assign(kinds, found), *self._block([attempt])]
        return self._refusal(node, "this `with`")

    def _Match(self, node: ast.Match) -> ast.AST | list[ast.stmt]:
        """A chain of `if`. Each test matches, binds the captured names, then asks the guard."""
        if has(ast.MatchMapping, *[case.pattern for case in node.cases]):
            return self._refusal(node, "a pattern for a mapping")
        subject = self._temporary()
        found = self._temporary()
        chain: list[ast.stmt] = []
        for case in reversed(node.cases):
            names = assigned(case.pattern)
            captures = pattern_hook("captures", load(subject), self._pattern(case.pattern))
            tests: list[ast.expr] = [
                ast.Compare(bind(found, captures), [ast.IsNot()], [ast.Constant(None)])
            ]
            for name in names:
                value = ast.Subscript(load(found), ast.Constant(name), ast.Load())
                tests.append(ast.List([bind(name, value)], ast.Load()))  # it is always true
            tests.append(self._test(case.guard) if case.guard else ast.Constant(True))
            step = ast.If(ast.BoolOp(ast.And(), tests), self._block(case.body), chain)
            chain = [ast.copy_location(step, case.pattern)]
        return [assign(subject, self._expr(node.subject)), *chain]

    def _pattern(self, node: ast.pattern | None) -> ast.expr:
        inner = [*getattr(node, "patterns", ()), *getattr(node, "kwd_patterns", ())]
        parts = [self._pattern(part) for part in inner]
        value = self._temporary()
        test: ast.expr = ast.Constant(True)
        match node:
            case ast.MatchOr():
                return pattern_hook("either", *parts)
            case ast.MatchSequence():
                star = next((i for i, p in enumerate(inner) if type(p) is ast.MatchStar), None)
                return pattern_hook("sequence", ast.Constant(star), *parts)
            case ast.MatchClass(cls=cls, kwd_attrs=names):
                keywords = ast.Constant(" ".join(names))
                return pattern_hook("instance", later(self._expr(cls)), keywords, *parts)
            case ast.MatchAs(name=str(name)) | ast.MatchStar(name=str(name)):
                whole = self._pattern(getattr(node, "pattern", None))
                return pattern_hook("named", ast.Constant(name), whole)
            case ast.MatchValue(value=wanted):
                test = ast.Compare(load(value), [ast.Eq()], [self._expr(wanted)])
            case ast.MatchSingleton(value=constant):
                test = hook("is_", load(value), ast.Constant(constant))
        return pattern_hook("test", later(test, value))

    def _take_new_values(self, loop: str, names: list[str]) -> list[ast.stmt]:
        """Statements that give local names the arbitrary values that a loop's rule has chosen."""
        text = "".join(f"if {n!r} in {loop}.values: {n} = {loop}.values[{n!r}]\n" for n in names)
        statements = ast.parse(text).body
        for node in (inner for statement in statements for inner in ast.walk(statement)):
            for place in ("lineno", "col_offset", "end_lineno", "end_col_offset"):
                vars(node).pop(place, None)
        return statements

    def _For(self, node: ast.For) -> list[ast.stmt]:
        source = self._temporary()
        first = [assign(source, self._expr(node.iter)), *self._handing_over(node, source)]
        over_nodes = self._filling(node, source) or self._searching(node, source)
        loop = self._rounds(node, load(source))
        if over_nodes is None:
            return [*first, *loop]
        over_nodes.orelse = loop
        return [*first, over_nodes]

    def _handing_over(self, node: ast.For, source: str) -> list[ast.stmt]:
        """The last loop of a generator, as a generator expression (`node_generators.py`)."""
        filling = self._yielding.get(node)
        if filling is None or self._has_outer_names or self._in_closures & {*assigned(node)}:
            return []
        make = self._round(node, filling)
        hands_over = ast.Yield(hook("as_expression", load(source), load(make.name)))
        return [ast.If(hook("is_asked_for_an_expression"), [make, ast.Expr(hands_over)], [])]

    def _round(self, node: ast.For, filling: Filling) -> ast.FunctionDef:
        """One iteration, as a function of its item."""
        name = self._temporary()
        item = self._temporary()
        unpack = ast.copy_location(ast.Assign([copied(node.target)], load(item)), node)
        return ast.FunctionDef(name, arguments([item]), self._block([unpack, *filling.body]), [])

    def _filling(self, node: ast.For, source: str) -> ast.If | None:
        """A loop that only fills local containers, as a comprehension for each."""
        targets = Filling(node).targets
        filled = {into.name for into in targets}
        if not targets or not filled <= {*self._locals} or self._has_outer_names:
            return None
        names = assigned(node.target, *Filling(node).body)
        if names_in(node.target) is None or {*names} & (filled | self._in_closures):
            return None
        if any(into.kind == "int" and into.name in self._in_closures for into in targets):
            return None  # the closure would see the first count in each iteration
        tests: list[ast.expr] = [ast.Constant(True)]
        body: list[ast.stmt] = []
        for into in targets:
            filling = Filling(node, into)
            make = self._round(node, filling)
            given = load(into.name), load(source)
            found = hook("collected", *given, load(make.name), ast.Constant(filling.may_skip))
            body += [make, assign(into.name, found)]
            tests.append(hook("fills", *given, into.kind, ast.Constant(len(targets) == 1)))
        return ast.If(ast.BoolOp(ast.And(), tests), body + _forgetting(names), [])

    def _searching(self, node: ast.For, source: str) -> ast.If | None:
        """A loop that only asks whether some item passes a test, as `any`."""
        probe = self._probe(node)
        if probe is None or not (at_a_match := after_a_match(node)):
            return None
        finds = hook("collect", "any", hook("stream", load(source), load(probe.name)))
        ends = ast.If(finds, self._block(at_a_match), self._block([*map(copied, node.orelse)]))
        forgets = _forgetting(assigned(node.target, *node.body[:-1]))
        return ast.If(hook("is_per_node", load(source)), [probe, *forgets, ends], [])

    def _rounds(self, node: ast.For, source: ast.expr) -> list[ast.stmt]:
        """The general form of a `for`, whose items come from a `ForLoop` of `loops.py`."""
        loop = self._temporary()
        probe = self._probe(node)
        names = assigned(node.target, *(node.body[:-1] if probe else node.body))
        exits = [s for s in node.body if isinstance(s, ast.If) and isinstance(s.body[-1], _EXITS)]
        start = hook("for_loop", source, " ".join(names), load(probe.name) if probe else None)
        items = unpacking_hook("each_unpacked", load(loop), node.target)
        rounds = ast.For(
            self._expr(node.target), items, self._block(node.body), self._block(node.orelse)
        )
        before: list[ast.stmt] = [*([probe] if probe else []), assign(loop, start)]
        if len(exits) > 1:
            note = ast.Expr(hook("several_exits", load(loop)))
            before.append(ast.copy_location(note, node.target))
        return [*before, *self._take_new_values(loop, names), _noting_the_exit(loop, rounds)]

    def _probe(self, node: ast.For) -> ast.FunctionDef | None:
        """For a loop that only searches: a function that says whether it stops at an item."""
        *before, last = [statement for statement in node.body if not isinstance(statement, Mark)]
        named = [s for s in before if isinstance(s, ast.Assign) and names_in(s.targets[0])]
        if not isinstance(last, ast.If) or last.orelse or not isinstance(last.body[-1], _EXITS):
            return None
        if has(ast.Continue, last):  # the loop may then go on, with what the match has assigned
            return None
        if named != before or any(len(s.targets) > 1 for s in named):
            return None
        if needs_its_frame(last.test, *before) or names_in(node.target) is None:
            return None
        if self._in_closures & {*assigned(node.target, *before)}:  # the probe has its own names
            return None
        item = self._temporary()
        body = [ast.Assign([node.target], load(item)), *node.body[:-1]]
        probe = ast.parse(f"def {self._temporary()}({item}): pass").body[0]
        assert isinstance(probe, ast.FunctionDef), "it was just written"
        probe.body = self._block([ast.copy_location(s, last) for s in map(copied, body)])
        test = _noting_else(self._expr(copied(last.test)), last)
        probe.body.append(ast.copy_location(ast.Return(test), last))
        return ast.copy_location(probe, node)

    def _While(self, node: ast.While) -> list[ast.stmt] | ast.AST:
        """`while True`, which asks a `WhileLoop` of `loops.py` before each test.

        An unbounded loop is proved by induction. If `cuts` is true, the path has jumped to an
        arbitrary iteration, so the local names that the loop assigns take arbitrary values.
        """
        if node.orelse:
            return self._refusal(node, "`else` after `while`")
        loop = self._temporary()
        names = assigned(node.test, *node.body)
        is_open = isinstance(node.test, ast.Constant) or needs_its_frame(node.test)
        test = self._test(node.test)
        look = None if is_open else later(copied(test))
        cuts = ast.Call(
            ast.Attribute(load(loop), "cuts", ast.Load()), [look or ast.Constant(None)], []
        )
        body = [
            ast.If(cuts, [*self._take_new_values(loop, names), ast.Pass()], []),
            ast.If(test, [ast.Pass()], [ast.Break()]),
            *self._block(node.body),
        ]
        start = assign(loop, hook("while_loop", " ".join(names)))
        return [start, _noting_the_exit(loop, ast.While(ast.Constant(True), body, []))]


def _noting_the_exit(loop: str, statement: ast.For | ast.While) -> ast.Try:
    leaves = ast.Call(ast.Attribute(load(loop), "leaves", ast.Load()), [], [])
    return ast.Try([statement], [], [], [ast.Expr(leaves)])


def _forgetting(names: list[str]) -> list[ast.stmt]:
    return [assign(name, hook("unknown")) for name in names]


def _noting_else(test: ast.expr, statement: ast.If) -> ast.expr:
    mark = mark_of(statement)
    return hook("reach_unless", test, *_name_of(mark)) if mark else test


def _name_of(mark: Mark) -> tuple[ast.expr, ast.expr]:
    return ast.Constant(mark.block.function), ast.Constant(mark.block.number)
