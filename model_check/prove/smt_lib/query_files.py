"""The file of each query: which formulas it asserts, in which order, and under which heading."""

import itertools
from collections import ChainMap
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

import z3

from ionian.model_check.prove.encoding.labels import Label
from ionian.model_check.prove.encoding.sorts import TRUE
from ionian.model_check.prove.encoding.steps import Path
from ionian.model_check.prove.proof_obligations.cuts import START, Case, Claim, CutAction
from ionian.model_check.prove.proof_obligations.obligations import (
    IMPLICATION,
    INITIATION,
    UNTOUCHED,
    Encoding,
    Obligation,
    Query,
)
from ionian.model_check.prove.smt_lib.comments import (
    comment_on_lemma,
    name_of_point,
    statement_of,
    wording_of,
    wording_of_part,
)
from ionian.model_check.prove.smt_lib.names import Name, SpecNames
from ionian.model_check.prove.smt_lib.script import Assertion, ScriptWriter, Section
from ionian.model_check.prove.smt_lib.symbols import Meanings
from ionian.model_check.prove.smt_lib.terms import Reader
from ionian.model_check.prove.solving.prover import Discharge, Limits, Prover, Support
from ionian.spec.language import Protocol

IMPOSSIBLE = "impossible-path"
"""In the place of a lemma's name: the claim that no step takes a path."""
SIGNATURE = "Written by Ionian"
_HOW_TO_READ = "The assertions describe a counterexample, so `unsat` confirms the claim."
_IN_PARTS = "The step is cut. Other files of this obligation prove each lemma assumed at a cut."
_OPEN = "This obligation is open, so the query has every lemma that it may assume."


@dataclass(frozen=True)
class QueryFile:
    """One query as an SMT-LIB script."""

    obligation: Obligation
    path: int
    text: str
    lemmas: Support = ()
    """The lemmas that it assumes."""
    needs_solver: bool = True
    """False if the path writes nothing that the lemma reads. The file then just asserts `false`."""

    @property
    def name(self) -> str:
        """`ACTION.LEMMA.PATH.smt2`."""
        return f"{self.obligation.action}.{self.obligation.lemma}.{self.path}.smt2"


def _untouched(lemma: str) -> str:
    return (
        f"this step writes no variable that {lemma} reads, so it cannot break it. "
        "No solver is needed."
    )


class _NamedEncoding(Encoding):
    """The prover's encoding, with a table of names for each lemma, action and obligation."""

    names: SpecNames

    def __init__(self, protocol: type[Protocol], without: frozenset[str]) -> None:
        self.names = SpecNames()
        super().__init__(protocol, without)

    def hypothesis(self, lemma: str) -> z3.BoolRef:  # type: ignore[override]  # the base is cached
        with self.names.within(("lemma", lemma)):
            return super().hypothesis(lemma)

    def paths(self, action: str) -> tuple[list[Path], int]:  # type: ignore[override]  # as above
        with self.names.within(("action", action)):
            return super().paths(action)

    def queries(self, obligation: Obligation) -> list[Query]:
        with self.names.within(obligation):
            return super().queries(obligation)


class QueryFiles:
    """Makes the files of one proof."""

    def __init__(self, protocol: type[Protocol], without: frozenset[str] = frozenset()) -> None:
        self.encoding = _NamedEncoding(protocol, without)
        self._protocol = protocol
        self._without = without
        self._writer = ScriptWriter(Meanings(protocol.ir))
        self._assumptions = Reader()
        self._steps = Reader()
        self._cut_actions: dict[str, CutAction] = {}

    def of_all(self, outcomes: Iterable[Discharge]) -> Iterator[QueryFile]:
        """The files of the obligations, and of the paths that their actions exclude."""
        actions = set[str]()
        cut_actions = set[str]()
        for outcome in outcomes:
            action = outcome.obligation.action
            is_new = action not in actions
            if is_new:
                actions.add(action)
                self._steps = Reader()  # the formulas of the last action are of no further use
            yield from self._of_parts(outcome) if outcome.parts else self._of_obligation(outcome)
            if is_new:
                yield from self._of_impossible_paths(action)
            if outcome.parts and action not in cut_actions:
                cut_actions.add(action)
                yield from self._of_impossible_parts(action)

    def _of_obligation(self, outcome: Discharge) -> Iterator[QueryFile]:
        obligation = outcome.obligation
        queries = self.encoding.queries(obligation)
        wording = wording_of(obligation, self.encoding)
        says = statement_of(obligation.lemma, self.encoding)
        names = self.encoding.names
        table = ChainMap(names.table_of(obligation), names.table_of(("action", obligation.action)))
        supports = Prover.hinted(outcome, len(queries))
        if not outcome.discharged:
            supports = (self._assumable(obligation),) * len(queries)
        for path, (query, support) in enumerate(zip(queries, supports, strict=True)):
            heading = [f"Claim: {wording.claim}"]
            heading += [f"{obligation.lemma}: {says}"] if says else []
            if not outcome.discharged:
                heading.append(_OPEN)
            if queries[1:]:
                heading.append(f"This is case {path + 1} of {len(queries)}. Each has a file.")
            negation = _untouched(obligation.lemma) if query is UNTOUCHED else wording.negation
            goal = Assertion(self._steps.read(query.goal), f"Negated goal: {negation}", table)
            lemmas = () if query is UNTOUCHED else tuple(filter(self._is_known, support or ()))
            sections = [*self._premises(query, lemmas, obligation, table), Section("Goal", [goal])]
            text = self._script(heading, sections, table)
            yield QueryFile(obligation, path, text, lemmas, query is not UNTOUCHED)

    def _of_parts(self, outcome: Discharge) -> Iterator[QueryFile]:
        """The files of an obligation whose step was cut, from the end of the step backwards."""
        obligation = outcome.obligation
        numbers = itertools.count()
        cut = self._cut(obligation.action)
        for proved in outcome.parts:
            with self.encoding.names.within((obligation.action, proved.claim)):
                cases = cut.cases(proved.claim)
            for case, support in zip(cases, proved.support, strict=True):
                lemmas = () if case.query is UNTOUCHED else tuple(filter(self._is_known, support))
                text = self._text_of_case(obligation.action, proved.claim, case, lemmas)
                yield QueryFile(
                    obligation, next(numbers), text, lemmas, case.query is not UNTOUCHED
                )

    def _text_of_case(self, action: str, claim: Claim, case: Case, lemmas: Support) -> str:
        names = self.encoding.names
        query = case.query
        is_of_one_state = case.obligation.action == IMPLICATION
        owners = [case.obligation] if is_of_one_state else [(action, claim), ("parts", action)]
        table = ChainMap(*map(names.table_of, owners))
        wording = wording_of_part(action, claim, case)
        negation = _untouched(claim.lemma) if query is UNTOUCHED else wording.negation
        goal = Assertion(self._steps.read(query.goal), f"Negated goal: {negation}", table)
        sections = self._premises(query, lemmas, case.obligation, table, case.start)
        heading = [f"Claim: {wording.claim}", _IN_PARTS]
        return self._script(heading, [*sections, Section("Goal", [goal])], table)

    def _cut(self, action: str) -> CutAction:
        if action not in self._cut_actions:
            with self.encoding.names.within(("parts", action)):
                self._cut_actions[action] = CutAction(self.encoding, action)
        return self._cut_actions[action]

    def _assumable(self, obligation: Obligation) -> Support:
        prover = Prover(self._protocol, self._without, Limits(), self.encoding)
        return prover.everything(obligation)

    def _is_known(self, name: str) -> bool:
        """A worker may also have assumed that a value exists which this query never mentions."""
        encoding = self.encoding
        return name in encoding.properties or name in encoding.facts or name in encoding.totality

    def _of_impossible_paths(self, action: str) -> Iterator[QueryFile]:
        self.encoding.paths(action)  # an obligation in parts has not listed them
        table = self.encoding.names.table_of(("action", action))
        return self._of_paths(action, self.encoding.impossible.get(action, ()), table, 0)

    def _of_impossible_parts(self, action: str) -> Iterator[QueryFile]:
        table = self.encoding.names.table_of(("parts", action))
        first = len(self.encoding.impossible[action])
        return self._of_paths(action, self._cut(action).impossible, table, first)

    def _of_paths(
        self, action: str, paths: Sequence[Path], table: Mapping[str, Name], first: int
    ) -> Iterator[QueryFile]:
        obligation = Obligation(action, IMPOSSIBLE)
        claim = (
            f"Claim: No step of {action} takes the path below, because its conditions contradict "
            "each other. So this path needs no query for any lemma."
        )
        for number, path in enumerate(paths, start=first):
            sections = self._premises(Query.of(path.ground, TRUE), (), obligation, table)
            yield QueryFile(obligation, number, self._script([claim], sections, table))

    def _script(
        self, heading: Sequence[str], sections: Sequence[Section], table: Mapping[str, Name]
    ) -> str:
        signature = f"{SIGNATURE} for the proof of {self.encoding.ir.name}."
        return self._writer.script([*heading, _HOW_TO_READ, signature], sections, table)

    def _premises(
        self,
        query: Query,
        lemmas: Support,
        obligation: Obligation,
        table: Mapping[str, Name],
        start: int = START,
    ) -> list[Section]:
        if query is UNTOUCHED or query.is_arithmetic:
            return []
        facts = [
            Assertion(self._steps.read(fact), self._label(query.labels[position]), table)
            for position, fact in enumerate(query.facts)
        ]
        is_step = obligation.action not in (INITIATION, IMPLICATION)
        assumed = f"Lemmas, assumed {name_of_point(start)}" if is_step else "Lemmas"
        return [
            Section("Axioms", list(map(self._axiom, self.encoding.axioms))),
            Section(assumed, list(map(self._lemma, lemmas))),
            Section(f"The step: {obligation.action}" if is_step else "Conditions", facts),
        ]

    def _label(self, label: Label) -> Label:
        """The label with its rule's name as the spec writes it."""
        return replace(label, rule=dict(self.encoding.ir.rules).get(label.rule, label.rule))

    def _axiom(self, axiom: z3.BoolRef) -> Assertion:
        term = self._assumptions.read(axiom)
        says = self.encoding.universe.descriptions[axiom.get_id()]
        return Assertion(term, f"Axiom: {says}.", self.encoding.names.table_of(None), key=term)

    def _lemma(self, name: str) -> Assertion:
        encoding = self.encoding
        is_axiom = name in encoding.totality
        formula = encoding.totality[name] if is_axiom else encoding.hypothesis(name)
        table = encoding.names.table_of(("lemma", name))
        comment = comment_on_lemma(name, encoding)
        return Assertion(self._assumptions.read(formula), comment, table, key=name)
