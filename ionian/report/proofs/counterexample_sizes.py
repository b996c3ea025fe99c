"""Chooses the sizes of the `check` that `prove` suggests after a counterexample to induction.

If that counterexample has two values, then a check with one value cannot show it. Its HOLDS would
send the user to look for a lemma, although the claim is false.
"""

from collections.abc import Iterable

from ionian.language import ir
from ionian.language.declarations.scope_sizes import kind_names
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.prove.result import Proof
from ionian.model_check.shared.running.trace import scope_option
from ionian.spec.language import Protocol, Scope


def options_for_counterexample(
    proof: Proof, spec: type[Protocol], searched: Iterable[Scope]
) -> str:
    """The options for the sizes of a proof's counterexample, each after a space.

    Empty if it has none, or if it fits one of the scopes that the check searches anyway.
    """
    step = next((each.counterexample for each in proof.open if each.counterexample), None)
    if step is None:
        return ""
    known = {*spec.scope_names(), *spec.sort_names(), *dict(spec.ir.switches), *kind_names(spec.ir)}
    sizes = {name: size for name, size in step.sizes.items() if name in known}
    # Two nodes cannot have the runs of three. But a bug in quorums may need an even number.
    voters = ir.sorts_with_quorums(spec.ir)
    nodes = sizes.keys() & {name for name, sort in spec.sort_names().items() if sort.name in voters}
    for scope in searched:
        is_alike = all((scope.sizes.get(name, 0) - sizes[name]) % 2 == 0 for name in nodes)
        if is_alike and ScopeList(spec, ()).includes(scope, Scope(**sizes)):
            return ""
    # A run to that state may need more than the state itself has.
    default = (spec.default_scope or Scope()).sizes
    for name in sizes.keys() & spec.sort_names().keys():
        lacking = max(0, default.get(name, 0) - sizes[name])
        sizes[name] += lacking + lacking % 2 if name in nodes else lacking
    return "".join(f" {scope_option(name, spec)} {size}" for name, size in sizes.items())
