"""Parses the `for` statements of actions. Their order must not matter.

Engines support one kind of loop: it iterates over a sort, and each iteration changes its own
entries. A loop over a set of elements becomes such a loop with an `if` inside. Any other loop is
split (`loop_splitting.py`).
"""

import ast
import itertools
from dataclasses import replace

from ionian.language import ir
from ionian.language.errors import SpecError
from ionian.language.execution.plain_values import ASCENDING
from ionian.language.parsing.checks import accesses, order_dependent
from ionian.language.parsing.context import Parser, map_form
from ionian.language.parsing.environment import unless_read
from ionian.language.parsing.expressions.binders import Binders, set_of
from ionian.language.parsing.sharing import notes
from ionian.language.parsing.statements.assignments import ONE_PER_STEP
from ionian.language.parsing.statements.loop_splitting import gathered
from ionian.language.rewriting.conversions import Site
from ionian.language.rewriting.desugaring import stored_names, without_jumps
from ionian.language.scope_bounds.flow import Flow
from ionian.language.scope_bounds.inlining import Inliner
from ionian.language.types import BOOL, KeyType, MapType, SeqType

_LISTING = (list, tuple, sorted, itertools.product, itertools.permutations, itertools.combinations)


def loop_binders(part: Binders, node: ast.For) -> tuple[ir.Binder, ...]:
    """Bind the names of a `for` statement, in an action or in a helper."""
    source, env = part.source, part.env
    if node.orelse:
        source.error(node, "a `for` takes no `else`", "move its lines below the `for`")
    for name in stored_names(node.target):
        if name != "_" and (name in env.locals or name in env.states):
            # Under CPython the name would keep its last value after the loop.
            problem = f"`{name}` already has a value here"
            source.error(node.target, problem, "choose another name for the `for`")
    for name in stored_names(node):
        if name != "_" and name in env.locals:
            each = f"... for {ast.unparse(node.target)} in {ast.unparse(node.iter)} if ..."
            instead = f"compute it directly: {name} = sum({each}), or the same with any or set"
            instead += ", or with max(..., key=...)"
            if isinstance(env.locals[name][1], SeqType):
                instead = ONE_PER_STEP
            problem = f"a `for` cannot change `{name}`, which is set above it"
            if stored_names(node).count(name) > 1:
                problem += ", in more than one line"
            source.error(node, problem, instead)
    called = part.parser.called(node.iter.func) if isinstance(node.iter, ast.Call) else None
    if isinstance(node.iter, ast.GeneratorExp) or called in (map, filter):
        instead = f"write list({ast.unparse(node.iter)})"
        source.refuse(node.iter, "would see the changes of earlier iterations", instead)
    env.above_loop = set(env.locals)
    binders = part.bind([ast.comprehension(node.target, node.iter, [], 0)])
    if isinstance(binders[0].domain, ir.SetDomain) and not part.fixed.find(node.iter):
        source.edits[Site.of(node.iter)] = ASCENDING
    return binders


def parse_loop(part: Binders, node: ast.For) -> list[ir.Statement]:
    """The statements for a `for` in an action."""
    parser, env, place = part.parser, part.env, part.source.place(node)
    with env.inner():
        binders = loop_binders(part, node)
        # A name such as the `v` in `for k, v in x.items()` keeps its value if x changes.
        names = (env.locals[name][0] for name in stored_names(node.target))
        lets = [
            ir.Let(name=name, value=env.entries.pop(name), place=place)
            for name in names
            if name in env.entries and name != binders[0].name and ir.reads(env.entries[name])
        ]
        env.sources |= {let.name: let.value for let in lets}
        # An earlier iteration may have written to any variable.
        env.known = unless_read(env.known, set(parser.definitions.variables))
        body = (*lets, *parser.statements(without_jumps(node.body, ast.Continue)))
    loop = notes.Loop(place, ast.unparse(node.iter), binders, body, _iterates_copy(parser, node))
    return [notes.noted(statement, loop) for statement in _statements(parser, node, loop)]


def _iterates_copy(parser: Parser, node: ast.For) -> bool:
    """Whether a `for` lists its values before the first iteration."""
    if not isinstance(node.iter, ast.Call):
        return isinstance(node.iter, ast.ListComp) or parser.env.listing(node.iter) is not None
    is_listed = parser.called(node.iter.func) in _LISTING
    return is_listed or parser.called_on_value(node.iter) == "indices"


def _statements(parser: Parser, node: ast.For, loop: notes.Loop) -> list[ir.Statement]:
    """A loop in a form that the engines support."""
    env, place, binders, body = parser.env, loop.place, loop.binders, loop.body
    if not all(isinstance(binder.domain, ir.SortDomain) for binder in binders):
        parser.definitions.loops_over_sets.add(place)
    binder = binders[0]
    error = _error_of_order(parser, node, binder, body)
    is_element = isinstance(binder.type, KeyType) or binder.type == BOOL
    reads_entries = isinstance(env.entries.get(binder.name), ir.At)
    if is_element and len(binders) == 1 and not reads_entries and error is None:
        return _through_sort(parser, ir.ForEach(binder=binder, body=body, place=place))
    if (split := gathered(binders, body, Inliner((), env.taken), place)) is not None:
        parser.definitions.loops_over_sets.add(place)
        return split
    if error and is_element and not reads_entries:
        raise error
    each = f"for {ast.unparse(node.target)} in {ast.unparse(node.iter)}"
    instead = f"set each variable once, from max(... {each}), any(...) or a set comprehension"
    if any(isinstance(part, ir.Append | ir.Concat) for part in ir.walk_all(body)):
        instead = ONE_PER_STEP
    parser.source.error(node, "the result of this `for` may depend on its order", instead)


def _through_sort(parser: Parser, loop: ir.ForEach) -> list[ir.Statement]:
    """A loop over some elements, as one over their sort."""
    binder, place = loop.binder, loop.place
    if isinstance(binder.domain, ir.SortDomain) and not binder.filters:
        return [loop]
    element = ir.Name(type=binder.type, name=binder.name, place=place)
    domain = binder.domain
    members: ir.Expr = set_of(element, (binder,))
    if isinstance(domain, ir.SetDomain) and not binder.filters:
        members = domain.set
    before = []
    is_plain = isinstance(domain, ir.SetDomain) and not ir.may_lack_value(members)
    if not is_plain or ir.reads(members) & ir.written(loop):
        # Python evaluates the set once, before the first iteration.
        before.append(ir.Let(name=parser.env.unique("members"), value=members, place=place))
        members = ir.Name(type=members.type, name=before[0].name, place=place)
    test = ir.Member(type=BOOL, element=element, set=members, place=place)
    body = (ir.If(condition=test, then=loop.body, otherwise=(), place=place),)
    whole = replace(binder, domain=ir.SortDomain(binder.type), filters=())
    return [*before, replace(loop, binder=whole, body=body)]


def _error_of_order(
    parser: Parser, node: ast.For, binder: ir.Binder, body: tuple[ir.Statement, ...]
) -> SpecError | None:
    """The error for a loop in which one iteration may see or undo what another does."""
    name, place = stored_names(node.target)[0], parser.source.place(node)
    for item, own in accesses(body, frozenset({binder.name})):
        if isinstance(item, ir.Store) and not own:
            entry = f"the entry of `{name}`: self.x[{name}] = ..."
            instead = f"move the line out of the `for`, or set only {entry}"
            if isinstance(item.value, (ir.Neighbour, ir.Shift)) and not item.keys:
                each = f"for {ast.unparse(node.target)} in {ast.unparse(node.iter)}"
                instead = f"add up without a `for`: self.{item.variable} += sum(... {each})"
            if item.keys and isinstance(item.value.type, MapType):
                instead = "give the variable two keys: Map[tuple[K, L], T]"
            if isinstance(item.value, ir.Append | ir.Concat):
                instead = ONE_PER_STEP
            problem = f"every iteration of this `for` sets the same `{item.variable}`"
            return place.error(f"{problem}; {instead}")
    met = order_dependent(binder.name, body)
    if met is None:
        return None
    variable = parser.definitions.variables[met]
    whole = map_form(variable.type) if variable.keys else "..."
    problem = f"the result of this `for` may depend on its order, because of `{met}`"
    instead = f"set it without a `for`: self.{met} = {whole}"
    if met in ir.reads(*body):
        instead = f"give the old value a name above the `for`, or {instead}"
    return place.error(f"{problem}; {instead}")


def refuse_members_beyond_scope(action: ir.Action, loops: set[ir.Place]) -> None:
    """Raise SpecError if a loop may visit an element that its sort lacks. Engines would skip it."""
    if not loops or not ir.may_leave_scope(action):
        return
    flow = Flow(action, frozenset())
    for node in ir.walk_all(flow.body):
        # The parser has made the tests that have the place of the whole loop.
        is_made = isinstance(node, ir.Member | ir.Compare) and node.place in loops
        if is_made and isinstance(node, ir.Expr) and any(map(flow.exceeds, ir.children(node))):
            problem = "this `for` uses a sum as its element or as a key, which may exceed the scope"
            instead = "iterate over the sort, with an `if` inside the `for`"
            raise node.place.error(f"{problem}; {instead}")
