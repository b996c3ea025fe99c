"""The file of each query: which formulas it asserts, in which order, and under which heading."""

from collections import ChainMap
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

import z3

from ionian.model_check.prove.encoding.labels import Label
from ionian.model_check.prove.encoding.sorts import TRUE
from ionian.model_check.prove.encoding.steps import Path
from ionian.model_check.prove.proof_obligations.obligations import (
    IMPLICATION,
    INITIATION,
    UNTOUCHED,
    Encoding,
    Obligation,
    Query,
)
from ionian.model_check.prove.smt_lib.comments import comment_on_lemma, statement_of, wording_of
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

    def of_all(self, outcomes: Iterable[Discharge]) -> Iterator[QueryFile]:
        """The files of the obligations, and of the paths that their actions exclude."""
        actions = set[str]()
        for outcome in outcomes:
            action = outcome.obligation.action
            is_new = action not in actions
            if is_new:
                actions.add(action)
                self._steps = Reader()  # the formulas of the last action are of no further use
            yield from self._of_obligation(outcome)
            if is_new:
                yield from self._of_impossible_paths(action)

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
            negation = wording.negation
            if query is UNTOUCHED:
                negation = (
                    f"this step writes no variable that {obligation.lemma} reads, so it cannot "
                    "break it. No solver is needed."
                )
            goal = Assertion(self._steps.read(query.goal), f"Negated goal: {negation}", table)
            lemmas = () if query is UNTOUCHED else tuple(filter(self._is_known, support or ()))
            sections = [*self._premises(query, lemmas, obligation, table), Section("Goal", [goal])]
            text = self._script(heading, sections, table)
            yield QueryFile(obligation, path, text, lemmas, query is not UNTOUCHED)

    def _assumable(self, obligation: Obligation) -> Support:
        prover = Prover(self._protocol, self._without, Limits(), self.encoding)
        return prover.everything(obligation)

    def _is_known(self, name: str) -> bool:
        """A worker may also have assumed that a value exists which this query never mentions."""
        encoding = self.encoding
        return name in encoding.properties or name in encoding.facts or name in encoding.totality

    def _of_impossible_paths(self, action: str) -> Iterator[QueryFile]:
        obligation = Obligation(action, IMPOSSIBLE)
        table = self.encoding.names.table_of(("action", action))
        claim = (
            f"Claim: No step of {action} takes the path below, because its conditions contradict "
            "each other. So this path needs no query for any lemma."
        )
        for number, path in enumerate(self.encoding.impossible.get(action, ())):
            sections = self._premises(Query.of(path.ground, TRUE), (), obligation, table)
            yield QueryFile(obligation, number, self._script([claim], sections, table))

    def _script(
        self, heading: Sequence[str], sections: Sequence[Section], table: Mapping[str, Name]
    ) -> str:
        signature = f"{SIGNATURE} for the proof of {self.encoding.ir.name}."
        return self._writer.script([*heading, _HOW_TO_READ, signature], sections, table)

    def _premises(
        self, query: Query, lemmas: Support, obligation: Obligation, table: Mapping[str, Name]
    ) -> list[Section]:
        if query is UNTOUCHED or query.is_arithmetic:
            return []
        facts = [
            Assertion(self._steps.read(fact), self._label(query.labels[position]), table)
            for position, fact in enumerate(query.facts)
        ]
        is_step = obligation.action not in (INITIATION, IMPLICATION)
        return [
            Section("Axioms", list(map(self._axiom, self.encoding.axioms))),
            Section(
                "Lemmas, assumed before the step" if is_step else "Lemmas",
                list(map(self._lemma, lemmas)),
            ),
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
