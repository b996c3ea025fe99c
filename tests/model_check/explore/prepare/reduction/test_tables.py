"""The tables of dead messages equal the plain computation, with and without their cache."""

import itertools
import json
import random
import re

import pytest

from ionian import Scope, SpecError, check
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.common.stages import Cause
from ionian.model_check.explore.prepare import stage
from ionian.model_check.explore.prepare.reduction import cached_tables
from ionian.model_check.explore.prepare.reduction import dead_messages as dead
from ionian.model_check.explore.prepare.reduction.abstract_run import Possibilities
from ionian.model_check.explore.prepare.reduction.abstract_values import values
from ionian.model_check.explore.prepare.reduction.messages import message_sets
from ionian.platforms import cache
from tests.model_check import random_messengers
from tests.model_check.explore.search.boxes.small_clusters import CASES

COVER = Options(eager=True, cover=True)


@pytest.fixture(autouse=True)
def empty_cache(monkeypatch, tmp_path):
    monkeypatch.setenv("IONIAN_CACHE_DIR", str(tmp_path / "cache"))
    monkeypatch.setattr(cached_tables, "WORTH_KEEPING", 0)


def plain_effects(analysis, given, cells, held):
    """For each message: what it may cause, by one run with all cells given."""
    run = Possibilities(analysis.protocol, analysis.messages, cells, watched=True)
    before, found = dict(zip(cells, held, strict=True)), {}
    for branch in run.run(analysis.action, given | before):
        changed = branch.more or any(before[cell] != v for cell, v in branch.now.items())
        effects = (
            {None} if changed else {s if s[0] in analysis.later else None for s in branch.sent}
        )
        options = (
            [branch.chosen[f.key]] if f.key in branch.chosen else values(analysis.protocol, f.type)
            for f in analysis.fields
        )
        for message in itertools.product(*options):
            found.setdefault(message, set()).update(effects)
    return found


def plain_futures(analysis, cells, contents):
    """For each of the contents, all those that actions can reach from it."""
    run = Possibilities(analysis.protocol, analysis.messages, cells)
    branches = [w for action in analysis.protocol.ir.actions for w in run.run(action, {})]
    reached = {held: {held} for held in contents}
    for held, branch in itertools.product(contents, branches):
        there = dict(zip(cells, held, strict=True))
        if all(branch.chosen.get(cell, value) == value for cell, value in there.items()):
            reached[held].add(tuple(branch.now.get(cell, value) for cell, value in there.items()))
    for middle, held in itertools.product(contents, contents):
        if middle in reached[held]:
            reached[held] |= reached[middle]
    return reached


def compare_with_plain(analysis, situations, table):
    """Returns the statuses that have occurred."""
    given, cells, contents = situations.given, situations.cells, situations.contents
    effects = {held: plain_effects(analysis, given, cells, held) for held in contents}
    axes, seen = [values(analysis.protocol, type_) for type_ in analysis.types], set()
    for held, futures in plain_futures(analysis, cells, contents).items():
        named = [held[cells.index(cell)] for cell in situations.named]
        for message in situations.messages:
            ever = set().union(*(effects[later].get(message, ()) for later in futures))
            expected = dead.LIVE if None in ever or len(ever) > 1 else dead.DEAD
            if expected == dead.DEAD and ever:
                expected = dead.ANSWERED + analysis.answers[ever.pop()]
            place = tuple(axis.index(v) for axis, v in zip(axes, (*message, *named), strict=True))
            assert table[place] == expected
            seen.add(min(expected, dead.ANSWERED))
    return seen


def random_protocol(text, chance, load_spec):
    spec = load_spec(text).Messengers
    without = [rule for rule, _ in spec.ir.rules if chance.random() < 0.3]
    return spec(Scope(node=2, clock=chance.choice([2, 2, 3])), without=tuple(without))


@pytest.mark.slow
def test_a_table_has_the_plain_status_of_each_message(load_spec, monkeypatch):
    fill, seen = dead.Situations.fill, set()

    def compared(situations, table):
        fill(situations, table)
        if len(situations.contents) <= 50:
            seen.update(compare_with_plain(situations.analysis, situations, table))

    monkeypatch.setattr(dead.Situations, "fill", compared)
    for seed in range(30):
        chance = random.Random(seed)
        try:
            protocol = random_protocol(random_messengers.protocol(chance), chance, load_spec)
        except SpecError:
            continue
        dead.receipts(protocol, message_sets(protocol, COVER))
    raft = load_spec("from ionian.spec.raft import *\nclass Own(Raft): pass\n").Own
    protocol = raft(Scope(node=2, term=2, index=1, value=1))
    dead.receipts(protocol, message_sets(protocol, COVER))
    assert seen == {dead.LIVE, dead.DEAD, dead.ANSWERED}


def edited(text, chance):
    """The spec with another action, another helper, or another type of a variable."""
    if chance.random() < 0.3:
        old, new = chance.choice(
            [
                ("if t > self.clock[n]:", "if t >= self.clock[n]:"),
                ("return now < t or", "return now > t or"),
                ("    flag: bool\n", "    flag: bool\n\n\nclass Unused(Sort):\n    pass\n"),
                ("office: Map[Node, bool]", "office: Volatile[Map[Node, bool]]"),
            ]
        )
        return text.replace(old, new).replace("import Map,", "import Volatile, Map,")
    pattern = rf"(?s)    def act_{chance.randrange(4)}\(.*?\n\n"
    other = re.search(pattern, random_messengers.protocol(chance))[0]
    return re.sub(pattern, lambda _: other, text)


@pytest.mark.slow
def test_the_cache_changes_no_table_over_random_edits(load_spec):
    tables = set()
    for seed in range(8):
        chance = random.Random(seed)
        text = random_messengers.protocol(chance)
        for _ in range(8):
            try:
                protocol = random_protocol(changed := edited(text, chance), chance, load_spec)
            except SpecError:
                continue
            text, sent = changed, message_sets(protocol, COVER)
            plain = dead.receipts(protocol, sent)
            assert cached_tables.cached_receipts(protocol, sent) == plain
            tables.add(repr(plain))
    assert len(tables) > 15


@pytest.mark.slow
def test_after_an_edit_only_the_edited_action_runs_again(load_spec, monkeypatch):
    ran, run = set(), Possibilities.run

    def noted(self, action, chosen):
        ran.update([] if self.reading else [action.name])
        return run(self, action, chosen)

    def analyzed(spec, *without):
        ran.clear()
        protocol = spec(Scope(node=2, term=2, index=1, value=1), without=without)
        cached_tables.cached_receipts(protocol, message_sets(protocol, COVER))
        return ran

    monkeypatch.setattr(Possibilities, "run", noted)
    edit = "    @action\n    def timeout(self, n: Node) -> None:\n        self.voted_for[n] = n\n"
    classes = "class A(Raft): pass\nclass Same(A): pass\nclass B(Raft, variant=True):\n"
    module = load_spec(f"from ionian.spec.raft import *\n{classes}{edit}")
    assert len(analyzed(module.A)) > 5
    assert analyzed(module.B) == {"timeout"}
    assert analyzed(module.A, "vote once per term") == {"handle_request_vote"}
    assert analyzed(module.Same) == set()


@pytest.mark.slow
@pytest.mark.filterwarnings("ignore:overflow")
def test_a_wrong_entry_gives_no_certified_verdict(load_spec, monkeypatch):
    """The entries say that no action does anything, so that all messages seem dead."""
    monkeypatch.setenv("IONIAN_PROGRAM", "python")
    monkeypatch.setattr(stage, "is_affordable", lambda *_: False)
    monkeypatch.setattr(cache, "read", lambda *_: json.dumps([]).encode())
    false = "\n    @invariant\n    def idle(self) -> bool:\n        return self.chief is None\n"
    spec = load_spec(CASES["election"] + false).Cluster
    assert check(spec, boxes=True, certify=False).verdict == "holds"
    result = check(spec, boxes=True)
    assert (result.verdict, result.fallbacks[0].cause) == ("violated", Cause.REJECTED)
