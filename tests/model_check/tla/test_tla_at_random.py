"""TLC on random protocols: the verdict, the counts and the lengths of CPython, or an error in the
same action or property.
"""

import os
import random
import re
import sys
from collections.abc import Iterator
from itertools import islice
from pathlib import Path

import pytest

sys.path.insert(0, str(Path(__file__).parents[1] / "explore" / "native"))
sys.path.insert(0, str(Path(__file__).parents[1] / "bounded"))
sys.path.insert(0, str(Path(__file__).parents[1] / "all_engines"))
from agreement import UNDEFINED, steps
from random_counting import Counting
from random_history import pairs
from random_idioms import Idioms
from random_liveness import Temporal, make_fair
from random_protocols import Generator, at_scope
from random_types import BOOL, COLOUR, NODE, TERM, written

from ionian.model_check.checking.check import check
from ionian.model_check.explore.common.contract import Options, Outcome
from ionian.model_check.explore.search import interpreter
from ionian.model_check.tla import export, expressions
from ionian.model_check.tla.layout import atom
from ionian.spec.language import IonianError, Protocol, Scope, SpecError
from tests.model_check.tlc import JAR, check_with_tlc
from tests.spec_files import load

COUNT = 5
"""Random protocols of each kind. Java takes seconds to start."""
DEPTH = 6
"""Protocols with longer behaviours are left out."""
UNNOTICED = ("no element before", "no window", "+ 1")
"""Parts of messages about undefined expressions that TLC may not notice
(docs/explanation/for-tla-users.md).
"""

pytestmark = pytest.mark.skipif(
    JAR not in os.environ, reason=f"set {JAR} to the path of tla2tools.jar to run TLC"
)


def protocols(
    loose: bool, folder: Path, kind: type[Generator] = Generator
) -> Iterator[tuple[Protocol, Outcome | str]]:
    """Random protocols, each with what CPython finds: statistics, or the message of an error that
    TLC should notice.
    """
    for seed in range(1_000):
        try:
            cls = load(kind(random.Random(seed), loose).protocol(), folder).P
            protocol = at_scope(
                cls, random.Random(seed), dict.fromkeys(("node", "item", "term", "index"), 2)
            )
        except SpecError:
            continue
        try:
            found = interpreter.explore(protocol, Options(max_depth=DEPTH, deadlock=not loose))
        except SpecError as error:
            if loose and not any(part in str(error) for part in UNNOTICED):
                yield protocol, str(error)
            continue
        # `[][P]_vars` ignores steps that change nothing, so a violation may be none for TLC.
        if (
            not loose
            and found.depth < DEPTH
            and found.distinct_states > 4
            and found.violation is None
        ):
            yield protocol, found
    pytest.fail("too few random protocols are fit for TLC")


def place_of_error(protocol: Protocol, output: str) -> str:
    """The action or property in which TLC met an undefined expression."""
    line = int(re.findall(r"^0\. Line (\d+), column", output, re.MULTILINE)[-1])
    return re.findall(
        r"^(\w+)(?:\(.*\))? ==", "\n".join(export(protocol)[0].splitlines()[:line]), re.MULTILINE
    )[-1]


def agree_on_some(loose: bool, folder: Path) -> None:
    """TLC finds in several random protocols what CPython found."""
    for protocol, expected in islice(protocols(loose, folder), COUNT):
        agree(protocol, expected)


def agree(protocol: Protocol, expected: Outcome | str) -> None:
    """TLC finds what CPython found."""
    if isinstance(expected, Outcome):
        found = check_with_tlc(protocol)
        assert (found.verdict, found.distinct_states, found.depth) == (
            "holds",
            expected.distinct_states,
            expected.depth,
        )
        return
    with pytest.raises(
        AssertionError, match="The error occurred when TLC was evaluating"
    ) as raised:
        check_with_tlc(protocol)
    # TLC may take the actions in another order.
    undefined = {
        step.action
        for state in protocol.initial_states()
        for step, after in steps(protocol, state).items()
        if after == UNDEFINED
    }
    assert place_of_error(protocol, str(raised.value)) in {
        *undefined,
        *re.findall(r"(?:step |property `)(\w+)", expected),
    }


@pytest.mark.parametrize("loose", [False, True], ids=["defined", "undefined"])
def test_tlc_agrees(loose: bool, tmp_path: Path) -> None:
    agree_on_some(loose, tmp_path)


@pytest.mark.long
def test_tlc_agrees_on_numbers_queues_and_channels(tmp_path: Path) -> None:
    for protocol, expected in islice(protocols(False, tmp_path, Counting), 40):
        agree(protocol, expected)


@pytest.mark.long
def test_tlc_agrees_on_tables_and_enabled(tmp_path: Path) -> None:
    for protocol, expected in islice(protocols(False, tmp_path, Idioms), 15):
        agree(protocol, expected)


@pytest.mark.long
def test_tlc_agrees_without_unread_history(tmp_path: Path) -> None:
    results = (
        (protocol, check(protocol, engine="interpreter"))
        for _, protocol in pairs(range(300), tmp_path)
    )
    for protocol, result in islice(
        ((p, r) for p, r in results if r.verdict == "holds" and r.ignored and r.depth > 1), 10
    ):
        agree(protocol, result)


class Seeking(Generator):
    """Each guard goes through sorts, and exceeds the scope at some of their elements."""

    def guard(self) -> list[str]:
        with self.within() as scene:
            bound = [
                (self.name("x"), self.pick([NODE, TERM, COLOUR])) for _ in range(self.pick([1, 2]))
            ]
            scene.locals += bound
            name, kind = self.pick(bound)
            term = (
                f"(Term(0) if {name} == {self.expr(kind, 0)} else {self.expr(TERM, 0, named=True)})"
            )
            body, test = self.chance.sample([f"{term} + 1 > self.term", self.expr(BOOL, 1)], 2)
        return [
            f"require({self.pick(['all', 'any', 'not all'])}({body} "
            f"{' '.join(f'for {x} in {written(k)}' for x, k in bound)} if {test}))"
        ]


@pytest.mark.long
def test_all_agree_on_quantifiers_with_sums(tmp_path: Path) -> None:
    for protocol, expected in islice(protocols(False, tmp_path, Seeking), 25):
        agree(protocol, expected)
        assert check(protocol).distinct_states == expected.distinct_states


def test_a_wrong_end_of_the_scope_is_noticed(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """If the last step within the scope is not enabled, TLC finds fewer states."""
    monkeypatch.setattr(expressions, "greatest", lambda type_: atom("1"))
    with pytest.raises(AssertionError):
        agree_on_some(False, tmp_path)


def needing_fairness(folder: Path) -> Iterator[Protocol]:
    """Random protocols with a temporal property that is violated without fairness, and not at once
    with it.
    """
    for seed in range(5_000):
        chance = random.Random(seed)
        try:
            cls = load(Temporal(chance).protocol(), folder).P
            protocol = cls(Scope(**dict.fromkeys(cls.sort_names(), 2)))
            export(protocol)
            if (
                check(protocol, max_depth=DEPTH).depth in (0, DEPTH)
                or check(protocol).verdict == "holds"
            ):
                continue
        except IonianError:
            continue
        make_fair(cls, chance)
        if (trace := check(protocol).trace) is None or len(trace.steps) > trace.loop:
            yield protocol


@pytest.mark.long
def test_tlc_agrees_on_liveness(tmp_path: Path) -> None:
    verdicts = []
    for protocol in islice(needing_fairness(tmp_path), 20):
        verdicts.append(check_with_tlc(protocol, counted=False).verdict)
        ours = check(protocol)
        # A run that only the scope ends is no error for TLC, and leaves Ionian's verdict open.
        ended_by_scope = ours.verdict == "inconclusive" and ours.unjudged is not None
        assert verdicts[-1] == ("holds" if ended_by_scope else ours.verdict), export(protocol)[0]
    assert set(verdicts) == {"holds", "violated"}
