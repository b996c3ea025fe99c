"""The answers of `ionian why`: explains a property, a lemma, a rule, a definition or a run."""

from dataclasses import dataclass, field, replace
from functools import cached_property
from pathlib import Path
from typing import Any

from rich.console import Console

from ionian.cli.shared.files import write_json
from ionian.language.unedited import is_unedited
from ionian.language.values import rule_id
from ionian.model_check.explain_proofs.broken_lemmas import most_informative
from ionian.model_check.explain_proofs.definitions import defined, defined_type
from ionian.model_check.explain_proofs.names import Meaning, Names
from ionian.model_check.explain_proofs.property_summary import PropertyCard
from ionian.model_check.prove.lemma_dependencies.needs import Needs
from ionian.model_check.prove.lemma_dependencies.why import Why, why
from ionian.model_check.prove.preparation.optional_parts import provable_part
from ionian.model_check.prove.solving.prover import Limits
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.model_check.shared.verdicts.verdict import EXIT_STATUS
from ionian.page_paths import with_paths
from ionian.platforms.progress import live_line
from ionian.proofs import SHIPPED, find_proof
from ionian.proofs.chapters.terms import (
    FEATURES,
    TERMS,
    Term,
    find_term,
    find_terms,
    term_with_property,
)
from ionian.report.counterexamples.broken_lemmas import print_broken_lemmas
from ionian.report.explanations.definition import (
    print_definition,
    print_meanings,
    print_next_after_definition,
    print_next_run,
)
from ionian.report.explanations.lemma import print_place_in_proof, print_why, print_why_briefly
from ionian.report.explanations.lemma_list import lemmas_by_topic, print_lemmas, print_properties
from ionian.report.explanations.property import (
    print_chapter,
    print_paragraph,
    print_property,
    print_property_briefly,
    print_scenario,
)
from ionian.report.explanations.rule import print_card, print_card_briefly
from ionian.report.shared.printing import console, print_next_why, put
from ionian.shipped_proofs.catalogue import formula
from ionian.shipped_proofs.inherited import with_all_lemmas
from ionian.shipped_proofs.properties import names_of, records_of, with_claims
from ionian.shipped_proofs.property_cards import property_cards
from ionian.shipped_proofs.rules import runs
from ionian.shipped_proofs.rules.card import broken_lemmas_of, card, rule_names
from ionian.spec.language import Protocol, SpecError


@dataclass(frozen=True)
class Explainer:
    """Explains the names of one proof. Each method returns the exit status."""

    spec: str
    limits: Limits
    stats: bool
    json_file: Path | None
    brief: bool = False
    out: Console = field(default_factory=console)

    @cached_property
    def proof(self) -> type[Protocol]:
        """The class, with inherited lemmas if they fit."""
        return with_all_lemmas(find_proof(self.spec))

    @property
    def _is_shipped(self) -> bool:
        return self.spec.replace("_", "-") in SHIPPED

    def list_names(self) -> int:
        """List what can be explained."""
        proof = self.proof if self._is_shipped else provable_part(lambda: self.proof)
        topics, rules = lemmas_by_topic(proof), rule_names(proof)
        self._write({"topics": topics, "rules": rules})
        print_names = print_properties if self.brief else print_lemmas
        print_names(self.out, self.spec, topics, rules, self._other_names(proof))
        return 0

    def _other_names(self, proof: type[Protocol]) -> dict[str, list[str]]:
        """What can be explained beside properties, lemmas and rules."""
        found = {"actions": [action.name for action in proof.ir.actions]}
        if self.spec == "raft":
            with_actions = (term for term in TERMS if term.actions)
            found["features"] = [term.name for term in (*with_actions, *FEATURES)]
        if not self.brief and (witnesses := proof.ir.of_kind("witness")):
            found["witnesses"] = [stated.name for stated in witnesses]
        if self._is_shipped and not self.brief:
            found["terms"] = [term.name for term in TERMS if not term.actions]
        return found

    def explain(self, text: str) -> int:
        """Explain a name. If it has several meanings, list them."""
        names = names_of(self.proof)
        term = find_term(text, self.spec)
        try:
            meanings = names.find(text, self.spec if self._is_shipped else "")
        except SpecError:
            if term is None:
                raise
            self._write({"term": term.name, "says": term.says, "chapter": term.chapter})
            for number, meaning in enumerate(find_terms(text)):
                if number:
                    self.out.print()
                self._print_term(meaning, [])
            return 0
        # In another proof, a name such as `choosable` may mean something else.
        if term is not None and term.spec == self.spec:
            self._print_term(term, meanings)
            self.out.print()
        return self._name(text, names, meanings)

    def _print_term(self, term: Term, following: list[Meaning]) -> None:
        """Print a term, and those of its actions and rules that do not follow anyway."""
        put(self.out, term.name, 0, style="bold")
        put(self.out, with_paths(term.says), 0, first=2)
        self._print_page_of(term)
        left = {m.name for m in names_of(self.proof).all} - {m.name for m in following}
        related = {"actions": term.actions, "rules": term.rules, "properties": term.properties}
        for title, names in related.items():
            if shown := [name for name in names if name in left]:
                put(self.out, f"{title}: {'; '.join(shown)}", 0)

    def _print_page_of(self, term: Term) -> None:
        print_chapter(self.out, term.chapter, "page" if term in FEATURES else "chapter")

    def _name(self, text: str, names: Names, meanings: list[Meaning]) -> int:
        if meanings[1:]:
            self._write({"names": [{"kind": m.kind, "name": m.name} for m in meanings]})
            print_meanings(self.out, self.spec, text, meanings)
            return 0
        name = meanings[0].name
        match meanings[0].kind:
            case "property" if any(record.name == name for record in records_of(self.proof)):
                return self._property(property_cards(self.proof)[name])
            case "property" | "lemma":
                return self._lemma(name)
            case "rule":
                return self._rule(name)
            case "run":
                return self._scenario(name)
            case "witness":
                return self._witness(name)
            case "type":
                found = defined_type(self.proof, name)
            case _:
                found = defined(self.proof, name)
        self._write(found.to_json())
        claims = names.claims_about(text)
        if not meanings[0].is_spelled(text):
            if claims and self.brief:  # who asks about the leader hardly means the variable `role`
                print_meanings(self.out, self.spec, text, [*claims, *meanings])
                return 0
            put(self.out, f"`{text}` belongs to the {meanings[0].kind} `{name}`:", 0)
        print_definition(self.out, found)
        print_next_after_definition(self.out, self.spec, found, [*claims, *names.all])
        return 0

    def _witness(self, name: str) -> int:
        found = defined(self.proof, name)
        self._write(found.to_json())
        print_definition(self.out, found)
        put(self.out, "This is a witness: something that must be able to happen.", 0)
        spec = find_protocol(self.spec)
        if not hasattr(spec, name):
            spec = self.proof
        print_next_run(self.out, spec, name)
        return 0

    def _property(self, shown: PropertyCard) -> int:
        out, name = self.out, shown.record.name
        with_lists = self.stats or not self._is_shipped
        found = self._why(name) if with_lists or self.json_file else None
        if found and self.json_file:
            rules = list(dict.fromkeys((*found.rules, *map(rule_id, shown.record.rules))))
            self._write({**found.to_json(), "rules": rules, "property": shown.to_json()})
        if self.brief:
            if shown.proof is not self.proof:
                print_paragraph(out, self._about_the_base(shown))
            print_property_briefly(out, shown)
            return _status(found) if found else 0
        formulas = {name: formula(self.proof, name)}
        if self.stats:
            claimed = (each for claim in shown.record.argument for each in claim.formulas)
            formulas = {each: formula(with_claims(shown.spec), each) for each in claimed} | formulas
        print_property(out, shown, details=self.stats, formulas=formulas)
        if shown.proof is not self.proof:
            out.print()
            print_paragraph(out, self._about_the_base(shown))
        if found and with_lists:
            out.print()
            print_place_in_proof(out, found)
        return _status(found) if found else 0

    def _about_the_base(self, shown: PropertyCard) -> str:
        text = f"This is the argument for {shown.spec}, which {self.spec} extends."
        if not self._is_shipped:
            return f"{text} It may not hold there; `ionian prove` checks that."
        own = [run for run in runs.stored_for(self.proof) if run.spec != shown.spec]
        rules = "; ".join(run.rule for run in own if run.violates == shown.record.name)
        return f"{text} There the property also needs: {rules}." if rules else text

    def _lemma(self, name: str) -> int:
        found = self._why(name)
        breaking = runs.breaking(self.proof, name) if self._is_shipped else {}
        found = replace(found, rules=tuple(dict.fromkeys((*found.rules, *map(rule_id, breaking)))))
        run = most_informative(breaking.values(), name, found.hints)
        self._write({**found.to_json(), "run": run and run.run_as_json()})
        if self.brief:
            print_why_briefly(self.out, found, records_of(self.proof))
        else:
            records, source = records_of(self.proof), formula(self.proof, name)
            print_why(self.out, found, run, records, stats=self.stats, formula=source)
        if self._is_shipped and (term := term_with_property(name)):
            self._print_page_of(term)
        return _status(found)

    def _why(self, name: str) -> Why:
        with live_line(console(stderr=True), "looking at the proof"):
            # The records lack the lemmas and actions that an edit has added.
            has_records = self._is_shipped and is_unedited(self.proof.ir.place.file)
            return why(lambda: self.proof, name, self.limits, is_shipped=has_records)

    def _rule(self, name: str) -> int:
        needs = Needs(self.proof)
        found = card(needs, name)
        broken = broken_lemmas_of(needs, found) if self._is_shipped else None
        self._write({**found.to_json(), "dominoes": broken and broken.to_json()})
        if self.brief:
            print_card_briefly(self.out, found)
        else:
            print_card(self.out, found, broken)
        return 0

    def _scenario(self, title: str) -> int:
        out = self.out
        for shown in property_cards(self.proof).values():
            for scenario in shown.record.scenarios:
                if scenario.title == title and (run := shown.run(scenario)):
                    self._write(run.broken_lemmas.run_as_json())
                    if not self.brief:
                        print_broken_lemmas(out, run.broken_lemmas)
                        out.print()
                    print_scenario(out, run, with_claims=False)
                    print_next_why(out, shown.spec, rule_id(scenario.without))
                    return 0
        raise SpecError(f"the run of {title} breaks no property; perhaps the spec has changed")

    def _write(self, data: dict[str, Any]) -> None:
        write_json(self.json_file, {"spec": self.proof.ir.name, **data})


def _status(found: Why) -> int:
    """3 if the answer has found an obligation that is not proved, otherwise 0."""
    return EXIT_STATUS["not_proved"] if found.open else 0
