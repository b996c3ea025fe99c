"""Makes a clause stronger: a variable becomes two wherever the samples allow it."""

import itertools
from collections.abc import Iterator
from dataclasses import replace

from ionian.model_check.infer_lemmas.language.clauses import Clause, Literal, Variable
from ionian.model_check.infer_lemmas.language.predicates import Kind
from ionian.model_check.infer_lemmas.scopes.samples import Samples

_MAX_VARIABLES, _MAX_USES = 7, 6
_FIRST_NEW = 10
"""New variables have numbers from here on, beyond those of all vocabularies."""


def generalized(clause: Clause, samples: Samples) -> Clause:
    """A clause that implies the given one, and is true in all samples, too."""
    while len(clause.variables) < _MAX_VARIABLES:
        wider = next((c for c in _splits(clause) if not samples.refutations(c, 1)), None)
        if wider is None:
            break
        clause = wider
    return clause


def _splits(clause: Clause) -> Iterator[Clause]:
    """The clause with a new variable in some of the places of an old one."""
    plain = {i: x for i, x in enumerate(clause.literals) if isinstance(x, Literal)}
    for variable in clause.variables:
        uses = [
            (i, n) for i, x in plain.items() for n, v in enumerate(x.arguments) if v == variable
        ]
        new = Variable(variable.sort, _FIRST_NEW + len(clause.variables))
        for count in range(1, min(len(uses), _MAX_USES)):
            for moved in itertools.combinations(uses[1:_MAX_USES], count):
                if all(plain[i].predicate.kind == Kind.ORDER for i, _ in moved):
                    continue
                changed = dict(plain)
                for i, n in moved:
                    arguments = changed[i].arguments
                    changed[i] = replace(
                        changed[i], arguments=(*arguments[:n], new, *arguments[n + 1 :])
                    )
                yield Clause(tuple(changed.get(i, x) for i, x in enumerate(clause.literals)))
