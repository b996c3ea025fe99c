"""Which axioms a query needs. Leaving an axiom out can make a proof fail, but never succeed."""

from collections.abc import Sequence

import z3

from ionian.model_check.prove.encoding.sorts import subterms


def symbols(formulas: Sequence[z3.ExprRef]) -> frozenset[str]:
    """The functions and relations that occur in formulas."""
    used = (item.decl() for item in subterms(formulas) if z3.is_app(item) and item.num_args() > 0)
    return frozenset(
        f.name()
        for f in used
        if f.kind() == z3.Z3_OP_UNINTERPRETED and not f.name().startswith("le_")
    )


class Relevance:
    """Remembers the symbols of formulas, because most formulas occur in many queries."""

    def __init__(self) -> None:
        # Z3 reuses the id of a formula that nothing refers to, so the formula is kept, too.
        self._known: dict[int, tuple[z3.BoolRef, frozenset[str]]] = {}

    def _symbols(self, formula: z3.BoolRef) -> frozenset[str]:
        if formula.get_id() not in self._known:
            self._known[formula.get_id()] = formula, symbols([formula])
        return self._known[formula.get_id()][1]

    def among(
        self, axioms: Sequence[z3.BoolRef], formulas: Sequence[z3.BoolRef]
    ) -> list[z3.BoolRef]:
        """The axioms of orders, and those that share a symbol with the formulas."""
        spoken = {name for formula in formulas for name in self._symbols(formula)}
        return [one for one in axioms if not self._symbols(one) or self._symbols(one) & spoken]
