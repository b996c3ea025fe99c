"""Chooses the facts about a protocol's thresholds: it tries some forms, and keeps the true ones.

**Why this is sound.** The queries get only the facts in `Facts.named`. For each of these,
`proof_obligations/arithmetic.py` makes an obligation, without which no verdict is PROVED. And
`facts.py` derives that obligation and the axiom from the same `Fact`. So nothing here is trusted: a
false fact leaves its own obligation open, and a missing one leaves some other obligation open.

**What it tries.** For each sort, it takes each group of up to three thresholds, with the forms of
`fact_forms.py` that suit it. Each fact is an axiom of every query, and slows the solver. So only
the strongest true form is kept, and not even that if a fact about fewer or smaller sets implies it.
"""

import itertools
import string
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace

from ionian.language import ir
from ionian.language.scope_bounds.conditions import all_of, negated
from ionian.language.types import SortType
from ionian.model_check.prove.encoding.thresholds import fact_forms
from ionian.model_check.prove.encoding.thresholds.fact_forms import Form, intersection_of
from ionian.model_check.prove.encoding.thresholds.facts import Contains, Fact, Has
from ionian.model_check.prove.encoding.thresholds.inventory import Inventory, inventory_of
from ionian.model_check.prove.encoding.thresholds.recognizer import Threshold, few
from ionian.model_check.prove.encoding.thresholds.terms import follows, is_impossible

type _Group = tuple[Threshold, ...]
"""The thresholds that the sets of a fact pass."""


@dataclass
class Facts:
    """What the queries of one protocol know about thresholds."""

    named: dict[str, Fact] = field(default_factory=dict)
    letters: dict[Threshold, str] = field(default_factory=dict)
    """The thresholds that the facts are about, and their names: the spec's own, and some duals."""
    failed: list[Fact] = field(default_factory=list)
    """Intersections that are false for some sizes. A wrong threshold shows at such a size."""


def facts_of(protocol: ir.ProtocolIR) -> Facts:
    """The facts for a proof. They do not depend on which rules are removed."""
    known: dict[object, Facts] = ir.results_for(protocol)
    if Facts not in known:
        found, inventory = Facts(), inventory_of(protocol)
        for sort in inventory.sized:
            _Search(inventory, sort, found).run()
        known[Facts] = found
    return known[Facts]


class _Search:
    """Adds the facts about one sort to `found`."""

    def __init__(self, inventory: Inventory, sort: SortType, found: Facts) -> None:
        self.inventory, self.sort, self.found = inventory, sort, found
        self.own = [each for each in inventory.thresholds if each.sort == sort]
        """The thresholds that the spec itself tests."""
        self.own_singles = [each for each in self.own if not _is_pair(each)]
        self.max_members = max(1, inventory.few.get(sort, 0))
        """No test of the spec asks for more different elements than this."""
        self.premises = _premises(inventory)
        self._answers: dict[Fact, bool] = {}

    def run(self) -> None:
        """Try all groups of thresholds."""
        for threshold in self.own:
            self._letter(threshold)
        thresholds = [*self.own, *self._duals()]
        singles = [each for each in thresholds if not _is_pair(each)]
        self._try_size_of_sort()
        for group in (*_groups(singles, 1), *_groups(singles, 2), *_groups(self.own_singles, 3)):
            self._try_common_members(group)
            self._try_contained_sets(group)
        self._try_pairs([each for each in thresholds if _is_pair(each)])

    def _duals(self) -> list[Threshold]:
        """If a set fails a threshold, its complement passes the dual. These need facts, too."""
        duals: list[Threshold] = []
        for threshold in self.own:
            dual = threshold.dual
            needs_no_count = few(dual.test) in (0, 1)
            if not needs_no_count and not self.inventory.among(dual, self.own + duals):
                duals.append(dual)
        return duals

    # --- Which forms suit which groups

    def _try_size_of_sort(self) -> None:
        """What a test such as `len(Node) == 1` says about the elements."""
        most = max(2, self.max_members)
        self._keep_strongest((), fact_forms.common_members(0, most=most, least=2))
        self._keep_strongest((), fact_forms.single_element())

    def _try_common_members(self, group: _Group) -> None:
        """Such as "any two majorities share a node"."""
        all_are_own = all(each in self.own for each in group)
        if len(group) > 1 and not any(each in self.own for each in group):
            return
        if len(group) == 1:
            most = self.max_members
        elif len(group) == 2:
            most = max(2, self.max_members)
        else:
            most = 1
        # That a dual meets a set repeats what its formula says, and would only slow the solver.
        least = 1 if all_are_own else 2
        forms = fact_forms.common_members(len(group), most=most, least=least)
        meeting = Fact(self.sort, group, (Has(intersection_of(len(group))),))
        if not self._is_true(meeting):
            if len(group) == 2:
                forms += fact_forms.nearly_meeting()
            if all_are_own:
                self.found.failed.append(meeting)
        self._keep_strongest(group, forms)

    def _try_contained_sets(self, group: _Group) -> None:
        """Such as "any two sets of n - f nodes share f + 1 nodes"."""
        are_two_own = len(group) == 2 and all(each in self.own for each in group)
        for inner in self.own_singles:
            if inner in group:
                continue
            fact = self._containing(group, inner)
            self._keep_strongest(group, [Form(f"contain_{self._letter(inner)}", fact.conclusions)])
            if are_two_own and not self._is_true(fact):
                self.found.failed.append(fact)

    def _try_pairs(self, pairs: Sequence[Threshold]) -> None:
        """The facts about tests such as `len(yes) > len(no)`."""
        for pair in pairs:
            self._keep_strongest((pair,), fact_forms.larger_exceeds_smaller())
            self._keep_strongest((pair,), fact_forms.larger_has_a_member())
            for quorums in itertools.product(self.own_singles, repeat=2):
                self._keep_strongest((pair, *quorums), fact_forms.most_frequent())
        for group in _groups(pairs, 2):
            self._keep_strongest(group, fact_forms.majorities_meet())
            self._keep_strongest(group, fact_forms.not_opposite())

    def _containing(self, group: _Group, inner: Threshold) -> Fact:
        """The fact that the intersection of a group's sets passes another threshold."""
        return Fact(self.sort, group, (Contains(intersection_of(len(group)), inner),))

    # --- Which of them are kept

    def _keep_strongest(self, group: _Group, forms: Sequence[Form]) -> None:
        """Keep the first form that is always true. A premise may allow one stronger form."""
        unused = list(self.premises)
        for form in forms:
            fact = Fact(self.sort, group, form.conclusions)
            if self._is_true(fact):
                if not any(map(self._is_true, self._implying(fact))):
                    self._keep(fact, form.ending)
                return
            for premise in tuple(unused):
                conditional = replace(fact, premise=premise)
                if self._is_true(conditional):
                    self._keep(conditional, form.ending)
                    unused.remove(premise)

    def _implying(self, fact: Fact) -> Iterator[Fact]:
        """Facts that would make a fact about the intersection of its sets needless.

        If the intersection of A and B contains a D, then "D meets C" implies "A, B and C meet".
        """
        group, conclusion = fact.thresholds, fact.conclusions[0]
        if len(fact.conclusions) > 1 or any(map(_is_pair, group)):
            return
        if conclusion.region != intersection_of(len(group)):
            return
        concluded = conclusion.threshold if isinstance(conclusion, Contains) else None
        # Two sets always get their fact about two members, but a single set may not.
        has_several_members = isinstance(conclusion, Has) and conclusion.least > 1
        for replaced, rest in _splits(group, 1 if has_several_members else len(group)):
            for inner in self.own_singles:
                is_circular = inner in replaced or inner == concluded
                if not is_circular and self._is_true(self._containing(replaced, inner)):
                    others = (inner, *rest)
                    same_conclusion = replace(conclusion, region=intersection_of(len(others)))
                    yield Fact(self.sort, others, (same_conclusion,))

    def _is_true(self, fact: Fact) -> bool:
        """Whether Z3 proves a fact for all allowed sizes, whichever rules are removed."""
        if fact not in self._answers:
            self._answers[fact] = is_impossible(fact.refutation(self.inventory.certain))
        return self._answers[fact]

    def _keep(self, fact: Fact, ending: str) -> None:
        """Add a fact, with a new name such as `A_B_share_1`."""
        subject = "_".join(map(self._letter, fact.thresholds)) or self.sort
        name, number = f"{subject}_{ending}", 1
        while name in self.found.named:
            number += 1
            name = f"{subject}_{ending}#{number}"
        self.found.named[name] = fact

    def _letter(self, threshold: Threshold) -> str:
        letters = self.found.letters
        if threshold not in letters:
            letters[threshold] = next(name for name in _names() if name not in letters.values())
        return letters[threshold]


def _premises(inventory: Inventory) -> list[ir.Expr]:
    """The tests of sizes that may be true or false, and under which more facts may hold.

    These are the guards that `--without` can remove, and the spec's other tests of sizes.
    """
    removable = [each.test for each in inventory.assumptions if each.rule]
    premises = [*removable, all_of(*removable)]
    for condition in inventory.conditions:
        for test in (condition, negated(condition)):
            if not follows(negated(test), *inventory.assumed()):
                premises.append(test)
    return [each for each in dict.fromkeys(premises) if not follows(each, *inventory.certain)]


def _is_pair(threshold: Threshold) -> bool:
    """Whether a threshold compares two counts."""
    return len(threshold.counts) > 1


def _groups(thresholds: Sequence[Threshold], size: int) -> Iterator[_Group]:
    return itertools.combinations_with_replacement(thresholds, size)


def _splits(group: _Group, most: int) -> Iterator[tuple[_Group, _Group]]:
    """Each choice of one to `most` thresholds of a group, with the rest."""
    for order in itertools.permutations(group):
        for count in range(1, most + 1):
            yield order[:count], order[count:]


def _names() -> Iterator[str]:
    """A to Z, then AA, AB and so on."""
    for length in itertools.count(1):
        yield from map("".join, itertools.product(string.ascii_uppercase, repeat=length))
