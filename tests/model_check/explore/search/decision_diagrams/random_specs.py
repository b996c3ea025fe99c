"""Compares the search over decision diagrams with CPython's explicit-state search, on random specs.

`python -m tests.model_check.explore.search.decision_diagrams.random_specs FIRST LAST` takes a range
of seeds.
"""

import itertools
import random
import sys
import tempfile
from collections import Counter
from dataclasses import replace
from pathlib import Path

import pytest

sys.path.insert(0, str(Path(__file__).parents[2] / "native"))
from differential import random_state
from random_counting import Counting
from random_protocols import Generator, at_scope

from ionian.model_check.explore.common.contract import Options, Stopped
from ionian.model_check.explore.native.generating.layout import Layout
from ionian.model_check.explore.prepare.normal_form.steps import normalized
from ionian.model_check.explore.search import interpreter
from ionian.model_check.explore.search.decision_diagrams import program
from ionian.model_check.explore.search.decision_diagrams.search import DiagramSearch
from ionian.model_check.explore.search.decision_diagrams.split import Split, Unsuited
from ionian.model_check.shared.running.evaluation import DEADLOCK
from ionian.model_check.shared.running.trace import replay_path
from ionian.model_check.shared.verdicts.verdict import confirm
from ionian.spec.language import IonianError, SpecError
from tests.model_check.explore.search.boxes.random_clusters import Author
from tests.spec_files import load

MAX_STATES = 300
FREE_WORK = 100_000_000


class Capped(interpreter._Search):
    def tell(self, depth):
        if self.outcome.distinct_states > MAX_STATES:
            raise Stopped("too large")


class Scattered(Split):
    """Any split must be right. With this one, every expression depends on several nodes."""

    def __init__(self, protocol):
        self.layout = layout = Layout(protocol, most_bits=1000)
        if layout.tagged:
            raise Unsuited("a set has too many possible members")
        chance, self.levels, self.local = random.Random(0), 3, frozenset(layout.slots)
        self.owned = [[0] * layout.fixed_words for _ in range(4)]
        for word, bit in itertools.product(range(layout.fixed_words), range(63)):
            chance.choice(self.owned)[word] |= 1 << bit


def counts(outcome):
    return {
        "states": outcome.distinct_states,
        "steps": {name: count.enabled for name, count in outcome.coverage.items()},
        "all steps": outcome.generated_states,
        "scope ends": outcome.scope_ends,
        "left scope": outcome.left_scope,
        "reached": {name for name, depth in outcome.witnesses.items() if depth is not None},
    }


def depths(outcome):
    return [outcome.depth, *(depth for depth in outcome.witnesses.values() if depth is not None)]


def agree(protocol, options, plain, found):
    """Assert that two outcomes agree. Returns their kind."""
    assert not found.stopped
    assert bool(found.violation) == bool(plain.violation)
    if found.violation:
        name, path = found.violation.property, found.violation.path
        # The plain search may report a violation one step beyond a deadlock of the same level.
        assert 0 <= len(plain.violation.path) - len(path) <= (name == DEADLOCK)
        confirm(protocol, name, replace(replay_path(protocol, path, options.start), violates=name))
        return "deadlock" if name == DEADLOCK else "violated"
    assert counts(found) == counts(plain)
    if found.depths_are_bounds:
        assert all(x <= y for x, y in zip(depths(found), depths(plain), strict=True))
        return "holds, with bounds of depths"
    assert depths(found) == depths(plain)
    return "holds"


def compare(protocol, options):
    try:
        plain = Capped(protocol, options).run()
    except SpecError:
        plain = None
    if plain is not None and plain.stopped:
        return "too large"
    try:
        found = DiagramSearch(normalized(protocol), options, FREE_WORK).run()
    except Unsuited as reason:
        return "undefined" if plain is None else f"unsuited: {str(reason)[-42:]}"
    except SpecError:
        assert plain is None
        return "undefined"
    if plain is None:
        assert found.violation, "an undefined expression went unnoticed"
        return "violated before undefined"
    return agree(protocol, options, plain, found)


def searches(seed, folder):
    """Several searches of one random text, which is compiled once."""
    chance = random.Random(seed)
    if seed % 3 == 0:
        spec = load(Author(seed).text(), folder).Cluster
        rules = [rule for rule, _ in spec.ir.rules]
        protocols = [spec(without=tuple(chance.sample(rules, k))) for k in (1, 2, 3, 4)]
    else:
        text = (Generator, Counting)[seed % 3 - 1](chance, seed % 4 == 0).protocol()
        sizes = {"node": chance.choice([2, 2, 3]), "item": 2, "term": 2, "index": 2}
        try:
            protocols = [at_scope(load(text, folder).P, chance, sizes)] * 4
        except IonianError:
            return
    for number, protocol in enumerate(protocols):
        start = tuple(random_state(protocol, chance) for _ in range(number)) if seed % 3 else ()
        base = Options(start=start or None, workers=1 + number % 2)
        yield protocol, replace(base, properties=())
        names = [DEADLOCK, *(p.name for p in protocol.ir.safety_properties)]
        name = names[(seed + number) % len(names)]
        yield protocol, replace(base, properties=(name,), deadlock=name == DEADLOCK)


def compare_all(seeds, folder):
    kinds = Counter()
    for seed in seeds:
        try:
            with pytest.MonkeyPatch.context() as patch:
                patch.setattr(program, "Split", Scattered if seed % 3 and seed % 5 > 1 else Split)
                kinds.update(compare(*search) for search in searches(seed, folder))
        except Exception as error:
            error.add_note(f"with the seed {seed}")
            raise
    return kinds


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as temporary:
        found = compare_all(range(*map(int, sys.argv[1:])), Path(temporary))
    sys.stdout.writelines(f"{count:6} {kind}\n" for kind, count in found.most_common())
