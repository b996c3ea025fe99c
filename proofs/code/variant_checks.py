"""What a variant of any core must keep, or PROVED would mean less than it says.

With `--variant`, the code is proved against the user's own spec. If that spec redefined a safety
property as `True`, any code would pass. So it must state each shipped property unchanged. And a
lemma that its mapping functions use must be one of its proof, about variables that a path has
exactly.
"""

import operator
from collections.abc import Callable, Collection
from dataclasses import replace

from ionian.conformance.mappings.variants import Variant
from ionian.language import ir
from ionian.language.errors import is_shipped, nearest_or
from ionian.model_check.shared.verdicts.same_spec import states


def check_properties(
    spec: ir.ProtocolIR,
    shipped: ir.ProtocolIR,
    is_same: Callable[[ir.Expr, ir.Expr], bool] = operator.eq,
) -> None:
    """Raise SpecError unless a spec states each property of the shipped one."""
    stated = {each.name: each for each in spec.properties}

    def is_kept(claim: ir.Property) -> bool:
        body = stated.get(claim.name, claim).body
        return is_same(body, claim.body) and states(spec, replace(claim, body=body))

    for claim in shipped.safety_properties:
        if not is_kept(claim):
            place = stated.get(claim.name, spec).place
            problem = f"PROVED means that the code keeps `{claim.name}`, but the variant changes it"
            place = spec.place if is_shipped(place.file) else place
            raise place.error(f"{problem}; keep it, and add a property of another name")


def check_lemmas(variant: Variant, proof: ir.ProtocolIR, inexact: Collection[str] = ()) -> None:
    """Raise SpecError unless a path can assume each lemma that the variant's functions name."""
    known = {lemma.name: lemma for lemma in proof.of_kind("invariant")}
    exact = {each.name for each in variant.proved.ir.variables} - {*inexact}
    for function in variant.own_functions:
        for name in sorted({*function.uses} - {*known}):
            advice = nearest_or(name, known, "add it to the variant's proof, with `@lemma`")
            raise function.place.error(f"the spec's proof has no lemma `{name}`; {advice}")
        for name in function.uses:
            if others := ir.reads(known[name].body) - exact:
                problem = f"`{name}` reads `{min(others)}`, which the proof of the code lacks"
                raise function.place.error(f"{problem}; prove and use a lemma without it")
