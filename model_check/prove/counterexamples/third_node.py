"""Gives an example about majorities a third node, without a solver.

The searches begin with two nodes, because that is quickest. But a majority of two nodes is the
whole cluster, which misleads a reader. The third node is in its initial state, or in the state of
another node. The example counts only if CPython confirms it again.
"""

import json
from collections.abc import Collection, Iterator
from dataclasses import replace
from itertools import product
from typing import cast

from ionian.language import ir
from ionian.language.values import elements, show
from ionian.model_check.prove.counterexamples.cti_records import (
    Clusters,
    Confirmed,
    Question,
    first_state,
)
from ionian.model_check.shared.running import itf
from ionian.spec.language import Protocol, ScopeError


def voters_in(protocol: type[Protocol], question: Question) -> list[str]:
    """The sorts whose quorums the lemmas or the action of a question use, as a scope names them."""
    names = (*question.lost, question.obligation.lemma, question.obligation.action)
    properties = (stated for stated in protocol.ir.properties if stated.name in names)
    actions = (action for action in protocol.ir.actions if action.name in names)
    nodes = ir.walk_all((*properties, *actions))
    sorts = {node.sort for node in nodes if isinstance(node, ir.QuorumDomain | ir.IsQuorum)}
    return [name for name, sort in protocol.sort_names().items() if sort in sorts]


def with_third_node(clusters: Clusters, found: Confirmed, assumed: Collection[str]) -> Confirmed:
    """The same example with three nodes, if it is about majorities of two, and still fails."""
    for sort in voters_in(clusters.protocol, found.question):
        if found.cluster.scope.sizes.get(sort) == 2:
            found = _widened(clusters, found, assumed, sort) or found
    return found


def _widened(
    clusters: Clusters, found: Confirmed, assumed: Collection[str], sort: str
) -> Confirmed | None:
    small = found.as_data()
    sizes = {**small.sizes, sort: 3}
    try:
        start = first_state(clusters.of(sizes, found.question.rule))
    except ScopeError:
        return None
    if start is None:
        return None
    initial = itf.encode_state(start, bigint=False)
    *others, new = map(show, elements(clusters.protocol.sort_names()[sort].cls, 3))
    tried = []
    for like in _models(list(small.state), new, others):
        state = {n: _filled(value, initial[n], new, like[n]) for n, value in small.state.items()}
        if state in tried:
            continue
        tried.append(state)
        if wide := clusters.confirm(replace(small, sizes=sizes, state=state), assumed):
            return wide
    return None


def _models(variables: list[str], new: str, others: list[str]) -> Iterator[dict[str, str]]:
    """For each variable, the node whose values the new one gets; `new` for the initial ones."""
    for node in (new, *others):
        yield dict.fromkeys(variables, node)
    # Often one variable is in the way: a copy of a voter has not cast the vote that it remembers.
    for node, variable in product(others, variables):
        yield dict.fromkeys(variables, node) | {variable: new}
        yield dict.fromkeys(variables, new) | {variable: node}


def _filled(value: itf.Json, initial: itf.Json, new: str, like: str) -> itf.Json:
    """A map with entries for the node `new`: those of the node `like`, or else the initial ones."""
    if not isinstance(value, dict) or "#map" not in value:
        return value
    known = {json.dumps(key): entry for key, entry in _entries(value)}
    entries: list[itf.Json] = []
    for key, at_first in _entries(initial):
        model = json.dumps(key).replace(json.dumps(new), json.dumps(like))
        entries.append([key, known.get(model, at_first)])
    return {"#map": entries}


def _entries(encoded: itf.Json) -> list[list[itf.Json]]:
    return cast("dict[str, list[list[itf.Json]]]", encoded)["#map"]
