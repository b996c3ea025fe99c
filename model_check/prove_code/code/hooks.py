"""What rewritten code calls. Outside of a path, each hook does what Python does.

Python lets no object decide `node.role is LEADER` or `m.context in CONTEXTS`, so `rewriting.py`
replaces such syntax by calls of these functions. Without them, `is` would compare the proof's own
objects, always answer no, and leave the other branch unexamined.

The hooks have three jobs. They route each call to rewritten code or to a model (`callee`). They
report each change of an object, and each block that is reached. And they keep the code's `except`
and `finally` from swallowing an error that comes from the engine.
"""

import ast
import builtins
import dataclasses
import enum
import inspect
import itertools
import logging
import operator
import sys
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, suppress
from functools import cache, partial
from types import BuiltinFunctionType, FunctionType, GenericAlias, MethodType, MethodWrapperType
from typing import Any, NoReturn, cast

import z3

from ionian.model_check.prove_code.code import calls, library, merging, patterns
from ionian.model_check.prove_code.code.allowed_classes import FACTORIES, is_own
from ionian.model_check.prove_code.code.alternatives import instead_of
from ionian.model_check.prove_code.code.attributes import Trusted, attribute
from ionian.model_check.prove_code.code.blocks import Block
from ionian.model_check.prove_code.code.cached_properties import before_forced_change, constructing
from ionian.model_check.prove_code.code.calls import changing
from ionian.model_check.prove_code.code.comparisons import (
    before_equals,
    chain,
    compared,
    in_,
    is_,
    isnot_,
    notin_,
)
from ionian.model_check.prove_code.code.joins import join
from ionian.model_check.prove_code.code.loops import ForLoop, WhileLoop
from ionian.model_check.prove_code.code.merging import merged
from ionian.model_check.prove_code.code.node_generators import (
    as_expression,
    is_asked_for_an_expression,
)
from ionian.model_check.prove_code.code.per_node_calls import (
    collected,
    fills,
    grown,
    listed_for,
    sort,
)
from ionian.model_check.prove_code.code.strings import (
    LOGGING,
    formatted,
    logger_method,
    modulo,
    text,
)
from ionian.model_check.prove_code.code.syntax import Form
from ionian.model_check.prove_code.values.choices import (
    resolve,
    truth,
    type_of,
)
from ionian.model_check.prove_code.values.containers import (
    in_one_order,
    iterated,
    taken_for,
)
from ionian.model_check.prove_code.values.lists import List, content_of, is_open
from ionian.model_check.prove_code.values.outboxes import Outbox
from ionian.model_check.prove_code.values.per_node_containers import (
    PerNodeContainer,
    PerNodeList,
)
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import PLAINER, Signal, Unanswered, Undecided
from ionian.model_check.prove_code.values.streams import Stream
from ionian.model_check.prove_code.values.terms import (
    Opaque,
    Symbolic,
    any_of,
    not_,
)

__all__ = [
    "Trusted",
    "as_expression",
    "attribute",
    "before_equals",
    "chain",
    "changing",
    "collected",
    "compared",
    "fills",
    "formatted",
    "in_",
    "is_",
    "is_asked_for_an_expression",
    "isnot_",
    "merged",
    "modulo",
    "notin_",
    "patterns",
    "text",
    "truth",
]


_OF_THE_PROOF = (Signal, KeyboardInterrupt, MemoryError, RecursionError, z3.Z3Exception)
_OF_A_MODEL = (TypeError, AttributeError, NameError)
_NO_REFUSALS = (*_OF_THE_PROOF, *_OF_A_MODEL, AssertionError)
"""The code may catch none of these."""
_SEARCHES = {"count", "countOf", "index", "remove"}
"""These apply `==` to their argument."""


class Program:
    """What the hooks need of the code under proof. `loaded_code.py` implements it.

    Each function that the code calls is rewritten first. One that ran as it is could change a field
    or test `is` without the proof's knowledge.
    """

    def __init__(self) -> None:
        self.executed: set[str] = set()
        """The functions that have run."""
        self.tested: set[tuple[str, int]] | None = None
        """While a test on plain values runs: the blocks that it reaches."""

    def prepare(self, function: FunctionType) -> None:
        """Rewrite a function, unless that is done."""
        raise AssertionError("a proof has a program")

    def has_class(self, cls: type) -> bool:
        """Whether a class is part of the code."""
        return False

    def is_imported(self, thing: object) -> bool:
        """Whether an object exists since the import, so that the code can name it."""
        return False

    def prepare_class(self, cls: type) -> None:
        """Rewrite the methods of a class, unless that is done."""


program = Program()


def refuse(reason: str, advice: str = PLAINER) -> NoReturn:
    """Leave the obligation open, because a path has reached syntax without a model."""
    raise Undecided(reason, advice)


def enter(function: str) -> None:
    """Record that a function runs, so that an edit of it invalidates the cached outcome."""
    program.executed.add(function)


def reach(function: str, number: int) -> None:
    """Record that a block of statements is reached (`blocks.py`)."""
    if now.is_symbolic:
        now.path.reach((function, number))
    elif program.tested is not None:
        program.tested.add((function, number))


def condition(value: object, function: str, number: int) -> object:
    """Return a condition's value. In a test on plain values, also record which outcome it had."""
    if program.tested is not None:
        program.tested.add((function, number + bool(value)))
    return value


def reach_unless(test: object, function: str, number: int) -> bool:
    """The truth of the test of an `if` without `else`. If false, the omitted `else` is reached."""
    holds = truth(test)
    if now.is_symbolic:
        now.path.reach((function, number), not_(holds))
    elif not holds:
        reach(function, number)
    return holds


def raised(given: object) -> object:
    """The operand of `raise`. Any but an ordinary error would end a join, and lose its branches."""
    error = resolve(given)
    kind = error if isinstance(error, type) else type(error)
    if now.is_symbolic and (not issubclass(kind, Exception) or issubclass(kind, _OF_THE_PROOF)):
        advice = "raise one of the package's errors instead"
        raise Unanswered(f"raising a {kind.__name__} is not modelled", advice)
    return error


@contextmanager
def handling(*handlers: Any) -> Iterator[None]:
    """Encloses the body of a `try`. Each handler has its classes, or None if it takes any error.

    No model raises an OverflowError, as for `len(range(2**63))`. Uncaught, that is only a crash.
    """
    if not now.is_symbolic:
        yield
        return
    for kinds in filter(None, handlers):
        if issubclass(MemoryError, kinds) and not issubclass(Exception, kinds):
            raise Undecided("a handler for a MemoryError is not modelled")
    path = now.path
    outer = path.catches_overflow
    path.catches_overflow |= any(issubclass(OverflowError, each or Exception) for each in handlers)
    try:
        yield
    finally:
        path.catches_overflow = outer


def suppressed(manager: object, *errors: object) -> tuple[object, ...]:
    """The errors that `with manager(*errors)` ignores."""
    if manager is not suppress:
        raise Undecided("`with` is modelled only for `suppress`", instead_of(ast.With))
    return errors


def caught(name: str | None) -> None:
    """A handler begins. It must not mistake a gap in a model for an error of the code."""
    error = sys.exception()
    if isinstance(error, _OF_THE_PROOF):
        raise error
    if now.is_symbolic and isinstance(error, _OF_A_MODEL):
        raise Undecided(f"the code catches a {type(error).__name__}, which a model may have caused")
    if now.is_symbolic and name and isinstance(error, StopIteration):
        raise Undecided("the value of a StopIteration is not modelled")
    cause = error.__cause__ if type(error) is RuntimeError else None
    if now.is_symbolic and isinstance(cause, StopIteration):  # the generator may be a model's
        raise Undecided("a StopIteration within an iterator is not modelled")
    if now.is_symbolic and isinstance(error, AssertionError):
        raise Undecided("the code catches an `assert`, which `python -O` drops", "write `if`")


def skips_finally() -> bool:
    """An error leaves a `try`. Unless the code raised it, `finally` must not replace it."""
    return _is_foreign(_OF_THE_PROOF) or (now.is_symbolic and _is_foreign(_NO_REFUSALS))


def _is_foreign(kinds: tuple[type[BaseException], ...]) -> bool:
    """Whether the present error is of these kinds, and not of a class that the code defines."""
    error = sys.exception()
    return isinstance(error, kinds) and not program.has_class(type(error))


def would_catch_the_proof(cls: type) -> bool:
    """Whether an obligation that allows this error would take a gap in a model for a refusal."""
    is_a_base = any(cls in kind.__mro__ for kind in _NO_REFUSALS)
    return is_a_base and issubclass(cls, BaseException)


# --- Conditions


def asserted(test: Callable[[], bool]) -> bool:
    """The test of an `assert`. If it may fail, the report offers it as a clause."""
    if not now.is_symbolic:
        return test()

    def refuse_change(thing: object, name: str) -> None:
        raise Undecided("an `assert` has an effect, which `python -O` drops", "move the effect out")

    with now.path.writes.fenced(refuse_change):
        now.path.for_report.asserted = cast("bool", within_assert(test))
    return any_of(now.path.for_report.asserted, now.run.skips_asserts)


def within_assert(part: Callable[[], object]) -> object:
    """The test or the message of an `assert`. An error from there must not count as a refusal."""
    try:
        return part()
    except Exception as error:
        if not now.is_symbolic or _is_foreign(_NO_REFUSALS):
            raise
        reason = f"an `assert` may raise a {type(error).__name__}, which `python -O` drops"
        raise Unanswered(reason, "move that part out of the `assert`") from None


def unpacked(values: object, form: Form = ()) -> object:
    """Values that Python itself goes through, as in `f(*values)` and `a, (b, c) = values`."""
    if form is None:
        return values
    if all(part is None for part in form):
        return in_one_order(values)
    return map(unpacked, iterated(values), itertools.chain(form, itertools.repeat(None)))


def each_unpacked(values: object, form: Form) -> object:
    """The source of a `for`, whose target has this form."""
    return map(unpacked, iterated(values), itertools.repeat(form))


def negation(value: object) -> bool:
    """`not value`."""
    return not_(truth(value))


def junction(is_or: bool, *operands: Callable[[], object]) -> object:
    """`a or b`, or `a and b`, where the value counts."""
    for operand in operands[:-1]:
        value = operand()
        if bool(truth(value)) is is_or:
            return value
    return operands[-1]()


def do_if(test: bool, action: Callable[[], object], function: str, number: int) -> bool:
    """The test of an `if` with one call or assignment. It is false if that is done already."""
    if not now.is_symbolic or not merging.do_if(test, action):
        return test
    now.path.reach(Block(function, number), test)
    return False


def branches(statement: FunctionType) -> None:
    """Run an `if` that was rewritten as a function, and join its branches (`joins.py`)."""
    join(statement, statement.__closure__ or ())
    if now.is_symbolic and now.path.after_if:
        now.path.after_if(statement.__code__)


def set_field(value: object, thing: object, name: str) -> None:
    """`thing.name = value`, as an expression."""
    setattr(changing(thing, name), name, value)


# --- Calls


def method(owner: object, name: str) -> Any:
    """`owner.name`, to be called."""
    return callee(attribute(owner, name))


def callee(function: Any) -> Any:
    """What to call in place of a function."""
    if not now.is_symbolic:
        return function
    if summary := now.path.summaries.instead_of(function):
        return summary
    model = _model_of(function)
    if type(function) in (MethodType, BuiltinFunctionType) and function.__name__ in _SEARCHES:
        return lambda *given, **named: model(*map(compared, given), **named)
    return model


def _model_of(function: Any) -> Any:
    kind = type(function)
    if kind is FunctionType:
        return _MODELS.get(id(function)) or _own(function, function)
    if kind is MethodType:
        if isinstance(function.__self__, Symbolic | Trusted):
            return _with_key(function)
        if isinstance(function.__self__, logging.Logger) and function.__name__ in LOGGING:
            return logger_method(function.__name__)
        if isinstance(function.__self__, tuple) and function.__name__ == "_replace":
            return function  # it only copies the fields
        return _own(function, function.__func__)
    model = _MODELS.get(id(function))
    if model is not None:
        return model
    if isinstance(function, Symbolic):
        return function if resolve(function) is function else callee(resolve(function))
    if isinstance(function, Trusted):
        return function
    if kind in (operator.itemgetter, operator.attrgetter):
        return library.getter(function)
    if kind is GenericAlias and function.__origin__ in FACTORIES:  # as in `Counter[str]()`
        return callee(function.__origin__)
    if isinstance(function, type):
        return _constructor(function)
    if isinstance(function, BuiltinFunctionType | MethodWrapperType):
        model = calls.built_in_method(function)
    if model is None:
        name = getattr(function, "__qualname__", kind.__name__)
        raise Undecided(f"`{name}` is not modelled", instead_of(function))
    return model


_MODELS = calls.models(callee) | library.models(callee)


def _with_key(model: Any) -> Any:
    if model.__name__ in ("extend", "update"):
        listed = partial(_left_to_add, model.__self__)
        return calls.with_keywords(lambda *given: model(*map(listed, given)))
    if model.__name__ != "sort":
        return calls.with_keywords(model)
    if type(model.__self__) is PerNodeList:
        model = partial(sort, model.__self__)
    return lambda *, key=None, reverse=False: model(key=key and callee(key), reverse=reverse)


def _own(called: Callable[..., Any], function: Any) -> Callable[..., Any]:
    """Wrap one of the code's functions, so that it runs rewritten, with its branches joined."""
    if type(function) is not FunctionType:
        raise Undecided(f"`{function.__qualname__}` is not modelled")
    program.prepare(function)
    if function.__code__.co_filename == "<string>":  # Python has written it for a dataclass
        return _initializer(called)
    if function in now.path.apart:
        return merging.apart(called)
    if function.__code__.co_flags & inspect.CO_GENERATOR:
        return lambda *given, **named: Stream(called(*given, **named))
    return lambda *given, **named: join(lambda: called(*given, **named))


def _initializer(method: Any) -> Callable[..., Any]:
    """Model a generated `__init__`, which sets the fields without calling the hooks."""
    if method.__name__ != "__init__" or type(method) is not MethodType:
        raise Undecided(f"calling `{method.__qualname__}` is not modelled")
    thing: Any = method.__self__
    for field in dataclasses.fields(thing):
        before_forced_change(thing, field.name)
        now.path.writes.field(thing, field.name)
    return partial(_initialize, method.__func__, thing)


def _initialize(init: Any, thing: object, /, *given: object, **named: object) -> object:
    """Call an `__init__`. A generated one would make plain containers, which may never change."""
    cls: type = type(thing)
    for name, factory in _factories_in(cls, init).items():
        by_position = init.__code__.co_varnames[1 : init.__code__.co_argcount][: len(given)]
        if name not in (*by_position, *named):
            named[name] = callee(factory)()
    return init(thing, *given, **named)


@cache
def _factories_in(cls: type, init: object) -> dict[str, object]:
    """The parameters of a generated `__init__` whose default is a new container."""
    owner = next((base for base in cls.__mro__ if vars(base).get("__init__") is init), object)
    fields = {} if is_own(init) else vars(owner).get("__dataclass_fields__", {})
    factories = {name: each.default_factory for name, each in fields.items() if each.init}
    return {name: factory for name, factory in factories.items() if factory in FACTORIES}


def _constructor(cls: Any) -> Callable[..., Any]:
    """What to call in place of a class. It registers the new object as one that may change."""
    if issubclass(cls, BaseException) and cls.__module__ == "builtins":
        return calls.making(cls, cls)
    program.prepare_class(cls)
    if issubclass(cls, enum.Enum):
        return lambda value: cls(resolve(value))

    def construct(*given: Any, **named: Any) -> Any:
        is_plain = cls.__new__ is object.__new__
        made = object.__new__(cls) if is_plain else cls.__new__(cls, *given, **named)
        now.path.writes.allow(made)
        has_init = is_plain or cls.__init__ is not object.__init__
        with constructing(made):
            if has_init and _initialize(cls.__init__, made, *given, **named) is not None:
                raise TypeError("__init__() should return None")
        return made

    return calls.making(cls, construct)


# --- Containers and strings


def container(value: Any) -> Any:
    """Replace a new list or dict by its model, so that each change of it is seen."""
    return value if not now.is_symbolic else calls.modelled(value)


def stream(source: Iterable[Any], make: Any = None, keep: Any = None) -> Any:
    """A generator expression."""
    if now.is_symbolic:
        return Stream(source, make, keep)
    return (item if make is None else make(item) for item in source if keep is None or keep(item))


def unpacking(function: Callable[..., Any], count: int, has_filter: bool) -> Callable[[Any], Any]:
    """A function of the parts of an item, as in `for a, b in pairs`."""
    allowed = tuple if has_filter else (tuple, list)  # a filter unpacks it too, and may change it

    def call(item: Any) -> Any:
        if now.is_symbolic and not issubclass(type_of(item), allowed):
            raise Undecided("a comprehension may unpack only tuples")
        parts = tuple(itertools.islice(resolve(item), count + 1))
        if len(parts) != count:
            raise ValueError(f"expected {count} values to unpack, got {len(parts)}")
        return function(*parts)

    return call


def collect(kind: str, items: Iterable[Any]) -> Any:
    """Build the result of a comprehension. `kind` names a built-in function, such as "list"."""
    return callee(getattr(builtins, kind))(items)


# --- Changes


def changeable(values: object) -> Any:
    """The container whose item is about to change."""
    if not now.is_symbolic:
        return values
    values = resolve(values)
    is_own = type(inspect.getattr_static(type(values), "__setitem__", None)) is FunctionType
    if not is_own and not isinstance(values, tuple):
        raise now.path.writes.constant(type(values), values)
    if not isinstance(values, Symbolic | tuple):
        program.prepare_class(type(values))
    return values


_UPDATES: dict[str, Callable[[Any, Any], Any]] = {
    "Add": operator.iadd, "Sub": operator.isub, "Mult": operator.imul, "Div": operator.itruediv,
    "FloorDiv": operator.ifloordiv, "Mod": modulo, "Pow": operator.ipow,
    "LShift": operator.ilshift, "RShift": operator.irshift, "BitOr": operator.ior,
    "BitAnd": operator.iand, "BitXor": operator.ixor, "MatMult": operator.imatmul,
}  # fmt: skip


def update(name: str, left: Any, right: Any) -> Any:
    """`left += right`, and the other augmented assignments."""
    left = resolve(left)
    if now.is_symbolic and (larger := grown(left, name, right)) is not None:
        return larger
    if name in ("Extend", "Update"):
        method(left, name.lower())(right)
        return left
    if name == "Add":
        right = _left_to_add(left, right)
    is_value = isinstance(left, Symbolic | int | float | str | bytes | tuple | frozenset)
    return _UPDATES[name](left if is_value else changeable(left), right)


def _left_to_add(container: object, items: object) -> object:
    """Begin `container.extend(items)`, and return what the container's own model must still add.

    An outbox lists its new items, so it cannot take a list of any length. That case runs as
    `for item in list(items): outbox.append(item)`, which does the same in Python. The rule for
    loops then checks an arbitrary item, so this needs no argument of its own.
    """
    if type(container) is not Outbox:
        return listed_for(container, items)
    items = resolve(items)
    if not (items.is_open() if type(items) is Stream else is_open(items)):
        return listed_for(container, items)
    listed = List(taken_for(container, partial(content_of, items), items))
    for item in for_loop(listed, "", None):
        container.append(item)
    return ()


# --- Loops


def for_loop(source: Any, assigned: str, probe: Callable[[Any], Any] | None) -> ForLoop:
    """A `for` loop begins."""
    return ForLoop(sys._getframe(1), assigned.split(), source, probe)


def several_exits(loop: ForLoop) -> None:
    """A loop has begun that would be a search if only one `if` left it."""
    if loop.is_cut:
        advice = "join its tests in one `if a or b:`, and tell them apart below it"
        now.run.approximate(f"this loop has several exits, so it is not read as a search: {advice}")


def is_per_node(source: object) -> bool:
    """Whether a loop goes through a cluster of any size."""
    return isinstance(source, PerNodeContainer)


def unknown() -> Opaque:
    """The value of a loop's variable after a loop over the nodes, whose order is unknown."""
    return Opaque()


def while_loop(assigned: str) -> WhileLoop:
    """A `while` loop begins."""
    return WhileLoop(sys._getframe(1), assigned.split())
