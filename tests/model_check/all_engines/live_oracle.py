"""The oracle: a plain search that calls the methods of the live class. It reads no IR and no marks.

The generator says which names are actions and properties. Python says what they do.
"""

import itertools
from dataclasses import dataclass, field, replace

import networkx

from ionian.language.errors import LeavesScope
from ionian.language.scope_bounds.running import misfit
from ionian.language.values import ChannelSlot, Undefined, sort_key
from ionian.language.values.context import activate, active
from ionian.spec.language import Map, NotEnabled, Seq, quorums, subsets
from ionian.type_hints import annotation_texts

UNDEFINED = (Undefined, AttributeError, TypeError, ValueError, LookupError)


class NoAnswer(Exception):
    """History outgrows the scope, or an error comes while a step leaves it.

    `relations.py` and `random_sums.py` test such specs.
    """


@dataclass(frozen=True)
class Edge:
    """A step between two states, which go by their numbers. An initial state comes from None."""

    before: int | None
    action: str
    after: int


@dataclass
class Graph:
    """All states up to a depth, in the order of a breadth-first search."""

    states: list[tuple] = field(default_factory=list)
    depths: list[int] = field(default_factory=list)
    edges: list[Edge] = field(default_factory=list)
    depth: int = 0
    complete: bool = False
    at_bounds: set[int] = field(default_factory=set)
    """The states in which a step leaves the scope."""
    undefined: bool = False
    """Whether a step from the last expanded level is undefined."""


class Oracle:
    """Runs one class in the active context. A state is a tuple of names with values."""

    def __init__(self, cls, actions, names) -> None:
        self.cls, self.names, self.work = cls, names, 0
        faults = [f"{fault}_net" for fault in ("lose", "duplicate", "reorder")]
        self.actions = [name for name in (*actions, *faults) if hasattr(cls, name)]
        self._domains = {}
        declared = (annotation_texts(owner).items() for owner in cls.__mro__)
        self.history = {name for each in declared for name, text in each if "History[" in text}

    def frame(self, state):
        frame = object.__new__(self.cls)
        vars(frame).update(
            (name, value.thawed() if type(value) is Map else value) for name, value in state
        )
        return frame

    def arguments(self, name, state):
        """All tuples of arguments.

        A record may be any member of a set: the action's guard picks.
        """
        if name not in self._domains:
            method = getattr(self.cls, name)
            types = [
                type_
                for parameter, type_ in annotation_texts(method).items()
                if parameter != "return"
            ]
            self._domains[name] = [_domain(type_, method.__globals__) for type_ in types]
        domains = (
            found if isinstance(found, list) else _members(found, state)
            for found in self._domains[name]
        )
        return itertools.product(*domains)

    def outcomes(self, actions, state):
        """Each action with the state after it, or with LeavesScope."""
        for name in actions:
            for arguments in self.arguments(name, state):
                frame = self.frame(state)
                self.work += 1
                try:
                    getattr(frame, name)(*arguments)
                except NotEnabled:
                    # An engine may check the bounds at the store, and never see the later guard.
                    if self.beyond(frame) - self.history:
                        yield name, LeavesScope
                    continue
                except UNDEFINED as error:
                    if isinstance(error, LookupError) or self.beyond(frame):
                        raise NoAnswer from error
                    raise
                if (beyond := self.beyond(frame)) and beyond <= self.history:
                    raise NoAnswer
                yield name, LeavesScope if beyond else tuple(sorted(vars(frame).items()))

    @staticmethod
    def beyond(frame):
        """The variables that do not fit the scope."""
        return {name for name, value in vars(frame).items() if misfit(value)}

    def initial(self):
        declared = [annotation_texts(owner).get("net") for owner in self.cls.__mro__]
        empty = ()
        for text in filter(None, declared):
            ends = text.partition("Channels[")[2]
            sorts = (
                ends[6 : ends.index("]")].split(", ")
                if ends.startswith("tuple[")
                else ends.split(",")[:1]
            )
            keys = itertools.product(*(self.names[sort] for sort in sorts))
            empty = (
                ("net", Map({key if key[1:] else key[0]: Seq.empty(ChannelSlot) for key in keys})),
            )
        return [state for _, state in self.outcomes(["init"], empty)]

    def explore(self, effort: int) -> Graph:
        """Expand whole levels, as long as the next one is likely to fit into this many calls."""
        graph, numbers, done = Graph(), {}, 0

        def enter(before, action, state):
            if numbers.setdefault(state, len(numbers)) == len(graph.states):
                graph.states.append(state)
                graph.depths.append(graph.depth)
            graph.edges.append(Edge(before, action, numbers[state]))

        for state in self.initial():
            enter(None, "init", state)
        while done < len(graph.states) and not graph.undefined:
            if done and self.work * len(graph.states) > effort * done:
                return graph
            graph.depth += 1
            level, done = range(done, len(graph.states)), len(graph.states)
            for number in level:
                try:
                    for action, after in self.outcomes(self.actions, graph.states[number]):
                        if after is LeavesScope:
                            graph.at_bounds.add(number)
                        else:
                            enter(number, action, after)
                except UNDEFINED:
                    graph.undefined = True
        graph.complete = not graph.undefined
        return graph

    def value(self, name, state, *arguments):
        return getattr(self.frame(state), name)(*arguments)

    def refutation(self, graph, name, on_step) -> Edge | None:
        """The first step at which a property is false.

        Raises one of UNDEFINED if it is undefined.
        """
        found, seen = None, set()
        for edge in graph.edges:
            key = (edge.before, edge.after) if on_step else edge.after
            if key in seen or (on_step and edge.before is None):
                continue
            seen.add(key)
            after = graph.states[edge.after]
            holds = (
                self.value(name, graph.states[edge.before], self.frame(after))
                if on_step
                else self.value(name, after)
            )
            found = found or (None if holds else edge)
        return found

    def has_deadlock(self, graph, ends) -> bool:
        going_on = graph.at_bounds | {edge.before for edge in graph.edges}
        stuck = (
            s
            for i, s in enumerate(graph.states)
            if i not in going_on and graph.depths[i] < graph.depth
        )
        return any(not any(self.value(name, state) for name in ends) for state in stuck)

    def refutes_mapping(self, graph, name, abstract: Oracle) -> bool:
        images = [tuple(sorted(self.value(name, state).items())) for state in graph.states]
        # The abstract protocol keeps all its rules.
        activate(replace(active(), without=frozenset()))
        allowed = {None: set(abstract.initial())}
        for edge in graph.edges:
            before = None if edge.before is None else images[edge.before]
            if before not in allowed:
                allowed[before] = {
                    before,
                    *(after for _, after in abstract.outcomes(abstract.actions, before)),
                }
            if images[edge.after] not in allowed[before]:
                return True
        return False

    def refutes_temporal(self, graph, name, kind) -> bool:
        """Whether a run violates a property although every action is weakly fair."""
        steps = networkx.DiGraph(
            (edge.before, edge.after) for edge in graph.edges if edge.before is not None
        )
        steps.add_nodes_from(range(len(graph.states)))
        for arguments in self.arguments(name, ()):
            values = [self.value(name, state, *arguments) for state in graph.states]
            starts = {i for i in steps if kind != "eventually" or graph.depths[i] == 0}
            if kind == "leads_to":
                starts, values = (
                    {i for i in steps if values[i][0]},
                    [promise for _, promise in values],
                )
            wrong = {i for i in steps if not values[i]}
            part = steps if kind == "eventually_always" else steps.subgraph(wrong)
            reached = set().union(*networkx.bfs_layers(part, sorted(starts & wrong)))
            loops = networkx.strongly_connected_components(part.subgraph(reached))
            if any(loop & wrong and self._is_fair(graph, loop) for loop in loops):
                return True
        return False

    def _is_fair(self, graph, loop) -> bool:
        for action in self.actions:
            moves = [
                e
                for e in graph.edges
                if e.action == action and e.before in loop and e.before != e.after
            ]
            if {e.before for e in moves} == loop and not any(e.after in loop for e in moves):
                return False
        return not loop & graph.at_bounds


def _domain(annotation, names):
    """The values of a parameter, or the class of a record."""
    head, _, inner = annotation.rstrip("]").partition("[")
    if head == "Map":
        keys, values = (_domain(part, names) for part in inner.split(", "))
        rows = itertools.product(values, repeat=len(keys))
        return [Map(dict(zip(keys, row, strict=True))) for row in rows]
    if inner:
        return (quorums if head == "Quorum" else subsets)(names[inner])
    if head == "bool":
        return [False, True]
    return names[head] if hasattr(names[head], "__dataclass_fields__") else list(names[head])


def _members(record, state):
    values = [value for _, value in state]
    values += [entry for value in values if type(value) is Map for _, entry in value.items()]
    found = {
        member
        for value in values
        if type(value) is frozenset
        for member in value
        if type(member) is record
    }
    return sorted(found, key=sort_key)
