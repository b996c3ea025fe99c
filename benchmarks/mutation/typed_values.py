"""The values that a method of a spec could confuse, because they have the same annotation."""

import ast
from collections.abc import Iterator

_WRAPPERS = ("Volatile", "History")


class TypedValues:
    """The parameters of a method, their fields, and the entries and members that it reads."""

    def __init__(self, module: ast.Module, method: ast.FunctionDef) -> None:
        classes = [node for node in module.body if isinstance(node, ast.ClassDef)]
        self._classes = {each.name: each for each in classes}
        self._variables = _fields_of(classes[-1])
        given = (each for each in method.args.args if each.annotation)
        self._parameters = {each.arg: each.annotation for each in given}
        offered: list[ast.expr] = [ast.Name(name) for name in self._parameters]
        for name in self._parameters:
            offered += [ast.Attribute(ast.Name(name), field) for field in self._fields(name)]
        nodes = [node for statement in method.body for node in ast.walk(statement)]
        entries = (node for node in nodes if isinstance(node, ast.Subscript))
        offered += [entry for entry in entries if self._uses_only_parameters(entry)]
        self._offered = {ast.unparse(each): each for each in offered}
        # The name of a loop may be replaced, but it would be unknown in other places.
        for loop in (node for node in nodes if isinstance(node, ast.comprehension | ast.For)):
            self._parameters.setdefault(ast.unparse(loop.target), self._member_of(loop.iter))

    def _uses_only_parameters(self, node: ast.expr) -> bool:
        names = {each.id for each in ast.walk(node) if isinstance(each, ast.Name)}
        return names <= {"self", *self._parameters}

    def _member_of(self, collection: ast.expr) -> ast.expr | None:
        match collection:
            case ast.Name(name) if name[0].isupper():
                return collection
            case ast.Attribute(ast.Name("self"), name):
                match self._variables.get(name):
                    case ast.Subscript(ast.Name("Set"), member):
                        return member
        return None

    def instead_of(self, node: ast.AST) -> Iterator[ast.expr]:
        """The other values of the same type. What a statement assigns to is not replaced."""
        if not isinstance(node, ast.expr) or isinstance(getattr(node, "ctx", None), ast.Store):
            return
        match node:
            case ast.Attribute(ast.Name("self") as owner, name) if name in self._variables:
                declared = ast.unparse(self._variables[name])
                for other, annotation in self._variables.items():
                    if other != name and ast.unparse(annotation) == declared:
                        yield ast.Attribute(owner, other)
            case ast.Attribute(ast.Name(enum) as owner, name) if enum in self._classes:
                members = _members_of(self._classes[enum])
                yield from (ast.Attribute(owner, other) for other in members if other != name)
            case _ if type_ := self._type_of(node):
                others = (each for text, each in self._offered.items() if text != ast.unparse(node))
                yield from (each for each in others if self._type_of(each) == type_)

    def _fields(self, parameter: str) -> dict[str, ast.expr]:
        annotation = self._parameters.get(parameter)
        record = annotation and self._classes.get(ast.unparse(annotation))
        return _fields_of(record) if record else {}

    def _type_of(self, node: ast.expr) -> str:
        """Empty if no annotation says it."""
        found = None
        match node:
            case ast.Name(name):
                found = self._parameters.get(name)
            case ast.Attribute(ast.Name(name), field):
                found = self._fields(name).get(field)
            case ast.Subscript(ast.Attribute(ast.Name("self"), name)):
                match self._variables.get(name):
                    case ast.Subscript(ast.Name("Map"), ast.Tuple([_, value])):
                        found = value
        return "" if found is None else ast.unparse(found)


def _fields_of(cls: ast.ClassDef) -> dict[str, ast.expr]:
    annotated = (node for node in cls.body if isinstance(node, ast.AnnAssign))
    return {ast.unparse(node.target): _unwrapped(node.annotation) for node in annotated}


def _unwrapped(annotation: ast.expr) -> ast.expr:
    match annotation:
        case ast.Subscript(ast.Name(name), inner) if name in _WRAPPERS:
            return inner
    return annotation


def _members_of(enum: ast.ClassDef) -> list[str]:
    return [ast.unparse(node.targets[0]) for node in enum.body if isinstance(node, ast.Assign)]
