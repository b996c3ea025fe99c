"""The spec of a seed, and what the unreduced search says about its claims."""

import itertools
from dataclasses import dataclass
from pathlib import Path
from random import Random
from types import ModuleType

from ionian import Protocol, Scope, check
from ionian.language.errors import HistoryOverflow
from ionian.language.values.containers import NoEntry
from ionian.model_check.explore.confirm.result import Result
from tests.model_check.all_methods.approximations import with_addition
from tests.model_check.all_methods.drafts import Draft, class_text, method
from tests.model_check.all_methods.kinds import Index, Level, Node, Term, Value
from tests.model_check.all_methods.random_claims import Claim, Form, claims_of
from tests.model_check.all_methods.skeletons import SKELETONS
from tests.spec_files import load

MIN_STATES, MAX_STATES, MAX_INTERPRETED = 20, 400_000, 700
NODES = (4, 3, 4, 2, 4, 5, 3, 4)
"""Seeds take these in turn. Boxes over-approximate only beyond three nodes."""


@dataclass(frozen=True)
class Case:
    """A spec with some of its claims switched on, and the result of the unreduced search."""

    module: ModuleType
    claims: tuple[Claim, ...]
    protocol: Protocol
    expected: Result

    @property
    def is_false(self) -> bool:
        return self.expected.trace is not None

    @property
    def steps(self) -> int:
        """The length of the shortest counterexample."""
        return len(self.expected.trace.steps)

    @property
    def names(self) -> tuple[str, ...]:
        return tuple(claim.name for claim in self.claims)

    def __str__(self) -> str:
        return f"{Path(self.module.__file__).name}: {self.protocol}"


class TooLarge(Exception):
    """A search would take too long."""


def _has_headroom(seed: int) -> bool:
    return seed % 11 in (4, 9)


def draft_of(seed: int, attempt: int = 0) -> Draft:
    """Later attempts are smaller: first they have only one term, and then fewer nodes."""
    skeleton, nodes = SKELETONS[seed % len(SKELETONS)], NODES[seed % len(NODES)]
    skeleton, nodes = with_addition(skeleton, seed), max(2, nodes - attempt // 4)
    terms = 1 if attempt > 1 else skeleton.terms.get(nodes, 1)
    sizes = {Node: nodes, Value: 2, Term: terms, Level: 2, Index: 2}
    # 7 and 11 share no factor with the numbers of skeletons and sizes, so all combinations occur.
    extras = {"has_constants": seed % 7 == 2, "has_headroom": _has_headroom(seed)}
    return Draft(skeleton, sizes, Random(f"{seed} {attempt}"), **extras)


def scope_of(draft: Draft, spec: type[Protocol]) -> Scope:
    sizes = {cls.__name__.lower(): size for cls, size in draft.sizes.items()}
    sizes |= draft.constants
    names = [*spec.scope_names(), *draft.constants]
    return Scope(**{name: sizes.get(name, 2) for name in names})


def text_of(draft: Draft, claims: list[Claim]) -> str:
    """`Spec` has the claims. `Mapped` raises an alarm where an invariant among them is false.

    So it refines `Same`, which has its own actions, and `Quiet`, exactly if the invariants hold.
    `OnlyMapped` has the mapping without the invariants, so nothing else can show that it is wrong.
    """
    invariants = [claim for claim in claims if claim.form is not Form.STEP]
    alarm = f"alarm=not ({' and '.join(claim.condition for claim in invariants)})"
    same = ", ".join([alarm, *(f"{name}=self.{name}" for name in draft.variable_names)])
    quiet = ["alarm: bool\n", method("init", [], ["self.alarm = False"])]
    idle = "@action\n" + method("idle", [], ["self.alarm = False"])
    mappings = [
        "@refines(Same)\n" + method("same", [], [f"return Same.state_of({same})"], "Same"),
        "@refines(Quiet)\n" + method("quiet", [], [f"return Quiet.state_of({alarm})"], "Quiet"),
    ]
    classes = [
        class_text("Same(Draft)", [quiet[0], draft.init_with("self.alarm = False")]),
        class_text("Quiet(Protocol)", [*quiet, idle]),
        class_text("Spec(Draft)", [*(claim.text for claim in claims), invariants[0].as_witness]),
        class_text("Mapped(Spec)", mappings),
        class_text("OnlyMapped(Draft)", mappings),
    ]
    return "\n".join([draft.text, *classes])


def cases_of(seed: int, folder: Path) -> list[Case]:
    """All true claims together, and then each claim alone.

    A search stops at the first violation, so false claims would hide each other.
    """
    for attempt in itertools.count():
        try:
            cases = _cases(draft_of(seed, attempt), folder)
        except TooLarge:
            continue
        except NoEntry, HistoryOverflow:
            if not _has_headroom(seed):
                raise
            continue  # the language refuses some uses of a term beyond the scope as a key
        has_both = {case.is_false for case in cases if case.claims} == {False, True}
        if has_both and cases[0].expected.distinct_states >= MIN_STATES:
            return cases


def _cases(draft: Draft, folder: Path) -> list[Case]:
    module = load(draft.text, folder)
    claims = claims_of(draft, module.Draft(scope_of(draft, module.Draft)), vars(module))
    if all(claim.form is Form.STEP for claim in claims):
        return []  # the mappings and the witness need an invariant
    module = load(text_of(draft, claims), folder)
    scope = scope_of(draft, module.Spec)

    def case(*chosen: Claim) -> Case:
        protocol = module.Spec(scope, without=tuple(claim.rule for claim in chosen))
        return Case(module, chosen, protocol, _unreduced(protocol))

    alone = [case(claim) for claim in claims]
    true = [each.claims[0] for each in alone if not each.is_false]
    return [case(*true), *(each for each in alone if each.is_false or len(true) > 1)]


def _unreduced(protocol: Protocol) -> Result:
    is_compiled = check(protocol, deadlock=False, max_depth=0).engine == "native"

    def limit(progress):
        if progress.distinct_states > (MAX_STATES if is_compiled else MAX_INTERPRETED):
            raise TooLarge

    result = check(protocol, deadlock=False, progress=limit)
    limit(result)
    return result
