"""Finds the uses of a function, and the writes of a field, that a search for its name would miss.

After `DESCRIBE = {Vote: describe_vote}`, that function is called wherever `DESCRIBE[kind](m)` is.
`errors.py` needs those places, to show that it serves only error messages. Likewise,
`replace(config, tracer=t)` sets a field without an assignment, and `switches.py` must then not take
that field for a constant.
"""

import ast
from collections.abc import Collection, Iterable, Iterator

from ionian.model_check.prove_code.code.syntax import has
from ionian.model_check.prove_code.coverage.names import Names, name_in, within

_CONTAINERS = (ast.Tuple, ast.List, ast.Dict, ast.Starred, ast.ListComp, ast.DictComp)
_COPIES = ("tuple", "list", "dict", "zip", "enumerate", "MappingProxyType")
_LOOKUPS = ("get", "items", "values")
_SET_BY_STRING = ("setattr", "__setattr__", "namedtuple", "NamedTuple", "make_dataclass")


def final_uses(uses: Iterable[ast.AST], names: Names, ends: Collection[ast.AST]) -> set[ast.AST]:
    """Follow a function through tables and variables, to where it is called or escapes.

    A use that cannot be followed counts as final. Uses among the `ends` are left out.
    """
    waiting = list(uses)
    final = set()
    seen = set(ends)
    while waiting:
        if (node := waiting.pop()) not in seen:
            seen.add(node)
            following = _next_holders(node, names)
            if following is None:
                final.add(node)
            else:
                waiting += following
    return final


def _next_holders(node: ast.AST, names: Names) -> list[ast.AST] | None:
    """The expressions that may get this one's value next. None if it cannot be followed."""
    match parent := names.parents.get(node):
        case ast.Compare() | ast.UnaryOp(ast.Not()):
            return []
        case ast.If(test) | ast.While(test) | ast.IfExp(test) if test is node:
            return []  # whether a table is empty does not depend on what its functions return
        case ast.comprehension(ifs=tests) if node in tests:
            return []
        case ast.Call(ast.Name("len" | "bool") as called) if called is not node:
            return []
        case ast.BoolOp() | ast.IfExp():
            return [parent]
        case ast.Subscript() | ast.GeneratorExp():
            return [parent]
        case ast.Attribute(_, name) if name in _LOOKUPS and names.is_called(parent):
            return [names.parents[parent]]
        case ast.Call(ast.Name(name) as called) if name in _COPIES and called is not node:
            return [parent]
        case ast.Call(called) if called is not node:
            return _reads_of_argument(node, parent, names)
        case ast.Return() if isinstance(function := names.scope_of(node), ast.FunctionDef):
            uses = names.references_to(function)
            if uses and all(map(names.is_called, uses)) and not function.decorator_list:
                return [names.parents[each] for each in uses]
        case ast.Assign([to]) | ast.AnnAssign(to) | ast.For(to) | ast.comprehension(to):
            targets = to.elts if isinstance(to, ast.Tuple) else [to]
            variables = [each for each in targets if isinstance(each, ast.Name)]
            if variables == targets:
                return [read for each in variables for read in names.reads_of(each)]
    return [parent] if isinstance(parent, _CONTAINERS) else None


def _reads_of_argument(argument: ast.AST, call: ast.Call, names: Names) -> list[ast.AST] | None:
    """Where the called functions read the parameter for this argument. None if unknown."""
    functions = names.definitions_of(call.func)
    if not functions or has(ast.Starred, call) or any(map(names.is_a_method, functions)):
        return None
    reads: list[ast.AST] = []
    for function in functions:
        if function.args.vararg:
            return None
        parameters = [*function.args.posonlyargs, *function.args.args]
        if len(parameters) - len(function.args.defaults) > len(call.args) and not call.keywords:
            continue  # another function of this name, which needs more arguments
        for parameter, given in zip(parameters, call.args, strict=False):
            if given is argument:
                reads += [node for node in within(function) if name_in(node) == parameter.arg]
    return reads


def indirect_writes(field: str, names: Names) -> Iterator[ast.AST]:
    """The calls that may set a field by a keyword or a string, as `replace` and `setattr` do."""
    for call in names.calls:
        called = name_in(call.func)
        keywords = [each.arg for each in call.keywords]
        if called in _SET_BY_STRING:
            given = call.args[-2:-1] if "setattr" in called else call.args[1:]
            strings = [str(n.value) for n in within(*given) if isinstance(n, ast.Constant)]
            is_literal = all(isinstance(n, ast.Constant | ast.List | ast.Tuple) for n in given)
            if not is_literal or field in " ".join(strings).replace(",", " ").split():
                yield call
        elif field in keywords or (None in keywords and called.endswith("replace")):
            is_a_parameter = names.definitions_of(call.func) or called == "__init__"
            if not is_a_parameter:
                yield call
