"""Translates a small subset of Python to LLVM IR, in one pass over the syntax tree.

A compiled function may use:

- numbers: 64 bits, signed or (`Hash`) unsigned. Truth values are 0 and 1. Signed and unsigned
  do not mix, except with constants.
- arrays: NumPy's, of integers or truth values: `a[i]` with 0 <= i < `a.size` (not checked);
  `np.empty` and `np.zeros` of a constant size.
- records and lists: those of `records.py`. Annotations give the kinds of parameters and results.
- names: Locals keep the type of their first value. Numbers and arrays of the module are constants;
  such an array may have rows. So are those of its classes, such as `Box.SIZE`.
- statements: assignments, `if`, `while`, `break`, `continue`, `return`, and `for` over a `range`,
  a list, a slice or the call of a generator. A generator has no `return`.
  A method of a `RaisingHeap` may `raise MemoryError`; see `exceptions.py`.
- calls: `min`, `max`, `int`, `Word`, `Hash`, and other such functions or methods, which may return
  several numbers. A recursive function returns one signed number.
- annotations: those of `kernel_types.py`. They are checked.

Within this subset, a function behaves as under CPython with NumPy's integers. One exception:
a shift counts modulo 64. Everything else is refused. The text has no names of locals and no line
numbers, so an edit of a spec changes only the text that it concerns.
"""

import ast
import inspect
from collections.abc import Callable, Sequence
from typing import Any

from ionian.model_check.explore.native.compiling.addresses import INLINE, is_kind, passed
from ionian.model_check.explore.native.compiling.exceptions import Definition, lines_of
from ionian.model_check.explore.native.compiling.expressions import (
    INTRINSICS,
    Expressions,
    signature_of,
)
from ionian.model_check.explore.native.compiling.instructions import (
    ELEMENTS,
    ZERO,
    Value,
    operands_of,
    result_type,
)
from ionian.model_check.explore.native.compiling.signatures import Annotations, Signature
from ionian.model_check.explore.native.records import Heap, RaisingHeap

ENTRY = "entry"
_CALLERS_HEAP = "%heap"
_MAX_INLINED = 150
"""Functions with more instructions are not inlined. LLVM would optimize them again in each caller:
twice the time, and the code is no faster.
"""
_MAX_ALWAYS_INLINED = 80
"""Functions with at most this many instructions are inlined even at the cheap level. What they
inline themselves counts, or nested helpers could grow exponentially.
"""


def lower(function: Callable[..., Any], signature: Signature) -> tuple[str, tuple[str, ...]]:
    """A module of LLVM that has the function under the name `ENTRY`, and the types of its results.

    An array is two arguments: address and size.
    """
    module = Module()
    results = _Function(module, function).define(f"@{ENTRY}", signature, "")
    return "\n".join([*module.lines, *lines_of(module.definitions)]), results


class Module:
    """The functions and constant arrays that one entry needs."""

    def __init__(self) -> None:
        self.lines = ["declare void @llvm.memset.p0.i64(ptr, i8, i64, i1)", *INTRINSICS]
        self.definitions: list[Definition] = []
        self._functions: dict[tuple[object, Signature], tuple[str, tuple[str, ...]]] = {}
        self._unfinished: dict[tuple[object, Signature], str] = {}
        self._recursive: set[str] = set()
        self._tables: dict[int, Value] = {}
        self.annotations = Annotations()
        self.inlined_sizes: dict[str, int] = {}

    def function(
        self, function: Callable[..., Any], signature: Signature
    ) -> tuple[str, tuple[str, ...]]:
        """The name of a function for arguments of some types, and the types of its results."""
        if name := self._unfinished.get((function, signature)):
            self._recursive.add(name)
            return name, ("int64",)
        if (function, signature) not in self._functions:
            name = f'@"{function.__name__}.{len(self._functions) + len(self._unfinished)}"'
            self._unfinished[function, signature] = name
            results = _Function(self, function).define(name, signature, "internal")
            del self._unfinished[function, signature]
            if name in self._recursive and results != ("int64",):
                raise TypeError(f"the recursive `{function.__name__}` must return a signed number")
            self._functions[function, signature] = name, results
        return self._functions[function, signature]

    def table(self, array: Any) -> Value:
        """A constant array."""
        if id(array) not in self._tables:
            name, element = f"@table.{len(self._tables)}", ELEMENTS[array.dtype.name]
            values = ", ".join(f"{element} {int(x)}" for x in array.ravel().tolist())
            self.lines.append(f"{name} = internal constant [{array.size} x {element}] [{values}]")
            width = array.shape[1] if array.ndim == 2 else 0
            self._tables[id(array)] = Value(name, array.dtype.name, str(array.size), width)
        return self._tables[id(array)]


class _Function(Expressions):
    """Translates statements."""

    module: Module

    def __init__(self, module: Module, function: Callable[..., Any]) -> None:
        super().__init__(module, function)
        self.function = function
        self.on_yield: Callable[[Value], None] | None = None
        """For a generator: writes the body of the loop that calls it."""
        self.results: tuple[str, ...] | None = None
        self.raises = False
        self.loops: list[tuple[str, str]] = []
        """The blocks that `continue` and `break` go to, for each enclosing loop."""

    def define(self, name: str, signature: Signature, linkage: str) -> tuple[str, ...]:
        """Add the function to the module; returns the types of its results."""
        self.module.annotations.check_arguments(self.function, signature)
        parameters = self._parameters(signature)
        if self.heap and not linkage:
            self.refuse("Python cannot pass a record; pass the array of the heap")
        self._block(self.tree.body)
        results = self.results or ()
        self.module.annotations.check_results(self.function, tuple((t, False) for t in results))
        result, inline = result_type(len(results)), self._inlining(name)
        head = f"define {linkage} {result} {name}({parameters}) nounwind {inline} {{"
        end = f"ret {result} zeroinitializer" if results else "ret void"
        heap = self.heap or next((local.code for local in self.locals.values() if local.size), "")
        body = [*self.slots, *self.lines]
        definition = Definition(name, head, body, end, heap, self.callees, self.raises)
        self.module.definitions.append(definition)
        return results

    def _parameters(self, signature: Signature) -> str:
        """Make the parameters locals; returns them as LLVM declares them."""
        values = []
        for parameter, (type_, array) in zip(self.tree.args.args, signature, strict=True):
            (kind,) = self.module.annotations.kinds(self.function, parameter.arg)
            code = "0" if is_kind(kind, Heap) else self.name()
            values.append(Value(code, type_, self.name() if array else "", kind=kind))
            self._assign(ast.Name(parameter.arg), values[-1])
            if isinstance(kind, type):
                self.heap = _CALLERS_HEAP
        return operands_of(passed(values), self.heap)

    def _inlining(self, name: str) -> str:
        """The attribute that tells LLVM whether to inline this function."""
        inlined = self.module.inlined_sizes
        size = len(self.lines) + sum(inlined.get(callee, 0) for callee in self.callees)
        if size <= _MAX_ALWAYS_INLINED:
            inlined[name] = size
            return "alwaysinline"
        return "noinline" if len(self.lines) > _MAX_INLINED else ""

    def _block(self, statements: Sequence[ast.stmt]) -> None:
        for statement in statements:
            self.at = statement
            self._statement(statement)

    def _statement(self, s: ast.stmt) -> None:
        match s:
            case ast.Assign(targets=targets, value=value):
                values = self.values(value)
                for target in targets:
                    parts = target.elts if isinstance(target, ast.Tuple) else [target]
                    for part, number in zip(parts, values, strict=True):
                        self._assign(part, number)
            case ast.AugAssign(target=ast.Subscript() | ast.Attribute() as target, value=value):
                place = self.element(target)
                self.write(place, self.operate(s.op, self.read(place), self.value(value)))
            case ast.AugAssign(target=target, op=operator, value=value):
                self._assign(target, self.operate(operator, self.value(target), self.value(value)))
            case ast.If():
                self._if(s)
            case ast.While(test=test, body=body, orelse=[]):
                start, inside, end = self.name(), self.name(), self.name()
                self.end_block(f"br label {start}", start)
                self.branch(test, inside, end, inside)
                self._loop_body(body, end)
                self.end_block(f"br label {start}", end)
            case ast.For(orelse=[]):
                self._for(s)
            case ast.Continue() | ast.Break():
                self.end_block(f"br label {self.loops[-1][isinstance(s, ast.Break)]}")
            case ast.Return(value=result) if not self.on_yield:
                self._return([] if result is None else self.values(result))
            case ast.Expr(value=ast.Yield(value=ast.expr() as element)) if self.on_yield:
                self.on_yield(self.value(element))
            case ast.Raise(exc=ast.Name(id="MemoryError"), cause=None) if not self.on_yield:
                self._raise()
            case ast.Expr(value=ast.Call() as call):
                self.values(call)
            case ast.Pass() | ast.Expr(value=ast.Constant()):
                pass
            case _:
                self.refuse("unknown statement")

    def _raise(self) -> None:
        heap = self.locals.get("self")
        if heap is None or not is_kind(heap.kind, RaisingHeap):
            self.refuse("only a method of a RaisingHeap can raise")
        self.write(self.field(self.read(heap), "has_raised"), Value("1"))
        self.end_block("br label %raised")
        self.raises = True

    def _assign(self, target: ast.expr, value: Value) -> None:
        match target:
            case ast.Subscript() | ast.Attribute():
                self.write(self.element(target), value)
            case ast.Name(id=name) if is_kind(value.kind, Heap) and name not in self.locals:
                self.locals[name] = value._replace(type=INLINE)
            case ast.Name(id=name) if value.size and name not in self.locals:
                self.locals[name] = value
            case ast.Name(id=name):
                if name not in self.locals:
                    self.locals[name] = Value(self.slot(), value.type, kind=value.kind)
                self.common(self.locals[name], value)
                self.write(self.locals[name], value)
            case _:
                self.refuse("only names, fields and elements can be assigned to")

    def _if(self, s: ast.If) -> None:
        if isinstance(s.test, ast.Name) and s.test.id not in self.locals:
            self._block(s.body if self.known(s.test) else s.orelse)
            return
        yes, no = self.name(), self.name()
        end = self.name() if s.orelse else no
        self.branch(s.test, yes, no, yes)
        self._block(s.body)
        self.end_block(f"br label {end}", no)
        if s.orelse:
            self._block(s.orelse)
            self.end_block(f"br label {end}", end)

    def _loop_body(self, body: Sequence[ast.stmt], end: str) -> None:
        again = self.name()
        self.loops.append((again, end))
        self._block(body)
        self.loops.pop()
        self.end_block(f"br label {again}", again)

    def _for(self, s: ast.For) -> None:
        lower: ast.expr | None = None
        upper: ast.expr | None = None
        match s.iter:
            case ast.Call(func=ast.Name(id="range"), args=bounds):
                low, high = [ZERO, *map(self.value, bounds[:2])][-2:]
                return self._count(s, low, high, self.known(bounds[2]) if bounds[2:] else 1)
            case ast.Call(args=arguments) as call:
                function, given = self.callee(call)
                given += map(self.value, arguments)
                if inspect.isgeneratorfunction(function):
                    return self._inline_generator(s, function, given)
                (items,) = self.call(function, given)
            case ast.Subscript(value=whole, slice=ast.Slice(lower=lower, upper=upper, step=None)):
                items = self.value(whole)
            case _:
                items = self.value(s.iter)
        low = self.item_address(items, self.index(lower))
        high = self.item_address(items, self.index(upper)) if upper else self.end_of(items)
        return self._count(s, low, high, items.kind.stride(), items)

    def _count(
        self, s: ast.For, low: Value, high: Value, step: int, items: Value | None = None
    ) -> None:
        """A loop over some numbers, or over the `items` at these addresses."""
        counter, start, inside, end = Value(self.slot()), self.name(), self.name(), self.name()
        self.store(counter, low)
        self.end_block(f"br label {start}", start)
        now = self.load(counter)
        has_more = self.compare(ast.Lt() if step > 0 else ast.Gt(), now, high)
        self.end_block(f"br i1 {has_more}, label {inside}, label {end}", inside)
        self._assign(s.target, self.read(self.item_at(items, now)) if items else now)
        self._loop_body(s.body, end)
        self.store(counter, Value(self.emit(f"add nsw i64 {now.code}, {step}")))
        self.end_block(f"br label {start}", end)

    def _inline_generator(
        self, s: ast.For, function: Callable[..., Any], given: list[Value]
    ) -> None:
        """Write the body of a generator in place, with the loop's body at each `yield`."""
        self.module.annotations.check_arguments(function, signature_of(given))
        inner, end = _Function(self.module, function), self.name()
        inner.lines, inner.slots, inner.numbers = self.lines, self.slots, self.numbers
        inner.heap, inner.callees = self.heap, self.callees

        def on_yield(element: Value) -> None:
            self._assign(s.target, element)
            self._loop_body(s.body, end)

        inner.on_yield = on_yield
        for parameter, value in zip(inner.tree.args.args, given, strict=True):
            inner._assign(ast.Name(parameter.arg), value)
        inner._block(inner.tree.body)
        if inner.heap != self.heap:
            inner.refuse("a generator must get its heap from the caller")
        self.end_block(f"br label {end}", end)

    def _return(self, values: Sequence[Value]) -> None:
        types = tuple(v.type for v in values)
        kinds = self.module.annotations.kinds(self.function, "return")
        for kind, value in zip(kinds, values, strict=False):
            self.expect(kind, value)
            if kind and self.heap not in ("", _CALLERS_HEAP):
                self.refuse("a record can be returned only if the caller has given its heap")
        if self.results not in (None, types):
            self.refuse(f"an earlier `return` has the types {self.results}")
        self.results, type_ = types, result_type(len(values))
        result = "".join(v.code for v in values)
        if len(values) > 1:
            result = "poison"
            for i, value in enumerate(values):
                result = self.emit(f"insertvalue {type_} {result}, i64 {value.code}, {i}")
        self.end_block(f"ret {type_} {result}")
