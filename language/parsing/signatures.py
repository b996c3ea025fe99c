"""Reads the parameters of a spec's method, and checks the number of arguments in a call."""

import ast

from ionian.language import ir
from ionian.language.declarations.annotations import NO_GENERICS, read_type
from ionian.language.declarations.quorum_kinds import DeclaredQuorums
from ionian.language.declarations.type_aliases import unaliased
from ionian.language.source import Source, count
from ionian.language.types import BOOL, EnumType, SetType, SortType, Type
from ionian.language.values.functions import members_of_kind


def check_signature(
    source: Source, tree: ast.FunctionDef, method: bool = True, has_defaults: bool = False
) -> None:
    """Refuse parameters that are not plain and positional."""
    if tree.type_params:
        source.error(tree, f"`{tree.name}` is a generic function", NO_GENERICS)
    given = tree.args
    special = [*given.posonlyargs, *given.kwonlyargs, *filter(None, (given.vararg, given.kwarg))]
    if special:
        problem = f"the parameter `{special[0].arg}` of `{tree.name}` uses `*`, `**` or `/`"
        source.error(special[0], problem, _instead_of(given, special[0]))
    if given.defaults and not has_defaults:
        problem = f"a parameter of `{tree.name}` has a default value"
        source.error(given.defaults[0], problem, "remove it")
    if method and not given.args:
        source.error(tree, f"`{tree.name}` has no `self`", "make `self` its first parameter")


def _instead_of(given: ast.arguments, special: ast.arg) -> str:
    if special is given.vararg:
        member = "Node" if special.annotation is None else ast.unparse(special.annotation)
        return f"write {special.arg}: Set[{member}]"
    if special is given.kwarg:
        return "give each parameter a name of its own"
    return f"remove the `{'/' if special in given.posonlyargs else '*'}`"


def annotation_of(source: Source, argument: ast.arg) -> ast.expr:
    """The annotation of a parameter. Raises SpecError if it has none."""
    if argument.annotation is None:
        instead = f"write {argument.arg}: Node, or another sort, a @record or Quorum[Node]"
        source.error(argument, f"the parameter `{argument.arg}` has no type", instead)
    return argument.annotation


def parameter_type(
    source: Source, node: ast.expr, quorums: DeclaredQuorums
) -> tuple[Type, ir.Domain | None]:
    """A parameter's type, and its domain where the type alone gives it."""
    node = unaliased(source, node)
    if isinstance(node, ast.Subscript) and source.original_name(node.value) == "Quorum":
        domain = quorums.domain(source, unaliased(source, node.slice))
        return SetType(domain.sort), domain
    if members_of_kind(source.value_of(node)):
        domain = quorums.domain(source, node)
        return SetType(domain.sort), domain
    type_ = read_type(source, node)
    if isinstance(type_, (SortType, EnumType)) or type_ == BOOL:
        return type_, ir.SortDomain(type_)
    if isinstance(type_, SetType) and isinstance(type_.of, SortType):
        return type_, ir.SubsetDomain(type_.of)
    return type_, None


def arguments_given(node: ast.Call) -> str:
    """How many arguments a call has."""
    return count(len(node.args) + len(node.keywords), "argument")


def check_arguments(source: Source, node: ast.Call, name: str, parameters: list[str]) -> None:
    """Refuse a call unless it has one argument for each parameter, by position."""
    if len(node.args) != len(parameters) or node.keywords:
        given = "keyword arguments" if node.keywords else arguments_given(node)
        form = f"{ast.unparse(node.func)}({', '.join(parameters)})"
        problem = f"`{name}` takes {count(len(parameters), 'argument')} by position, got {given}"
        source.error(node, problem, f"write {form}")
