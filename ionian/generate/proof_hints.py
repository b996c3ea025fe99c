"""Regenerates a proof's hints and counterexamples: `python -m ionian.generate.proof_hints raft`.

The hints have a small *support* for each path of each obligation: the lemmas that its query
assumes. An existing support is kept if it still works quickly with every seed. Each lemma of a
support then gets a counterexample to induction that shows why it is needed, or is left out
(`model_check/prove/lemma_dependencies/minimal.py`). Counterexamples that CPython still confirms are
kept, so a run resumes where the last one ran out of time.
"""

import time
from collections.abc import Callable, Iterator
from dataclasses import replace
from pathlib import Path

import click
import z3

from ionian.model_check.prove.counterexamples.cti_records import (
    Question,
    StoredCti,
    inherited_steps,
    steps_file_of,
    steps_text,
)
from ionian.model_check.prove.hints.proof_hints import (
    hints_file_of,
    hints_text,
    inherited_hints,
    redundant,
)
from ionian.model_check.prove.lemma_dependencies.minimal import Minimizer
from ionian.model_check.prove.lemma_dependencies.needs import Link, Needs
from ionian.model_check.prove.preparation.optional_parts import provable_part
from ionian.model_check.prove.preparation.provable import check_provable
from ionian.model_check.prove.proof_obligations.obligations import (
    Obligation,
    Query,
    obligations_of,
    untouched,
)
from ionian.model_check.prove.solving.processes import IN_THIS_PROCESS
from ionian.model_check.prove.solving.prover import Discharge, Limits, Prover, Support
from ionian.platforms.files import write_file
from ionian.proofs import find_proof
from ionian.shipped_proofs.inherited import prove_with_inherited, shipped_base
from ionian.spec.language import IonianError, Protocol

type FileOf = Callable[[type[Protocol]], Path]

QUICK, PATIENCE = 1.0, 2.0
"""An existing support is kept if it takes at most QUICK processor seconds.

Each attempt to leave a lemma out of a new one may take PATIENCE seconds. These are counted in the
solver's steps, so the machine's load does not matter.
"""
SEEDS = 3
"""A support becomes smaller only if it then works with this many seeds."""


class Search:
    """Looks for supports that discharge a query quickly with each of several seeds."""

    def __init__(self, prover: Prover, seeds: int) -> None:
        self.prover, self.seeds = prover, seeds

    def slowest(self, query: Query, support: Support, limit: float) -> float | None:
        """The most processor seconds that a support takes with any seed.

        Returns None if it fails with some seed.
        """
        limits, worst = self.prover.limits, 0.0
        for seed in range(self.seeds):
            self.prover.limits = replace(limits, seed=seed)
            began = time.process_time()
            discharged = (
                self.prover.confirms(query, support, limit)
                or self.prover.check(query, support, limit) == z3.unsat
            )
            worst = max(worst, time.process_time() - began)
            if not discharged:
                break
        self.prover.limits = limits
        return worst if discharged else None

    def support(
        self, query: Query, obligation: Obligation, known: Support | None
    ) -> tuple[Support, float] | None:
        """A quick support from which nothing can be left out, or else the quickest one.

        Returns None if there is no support.
        """
        usable = {*self.prover.usable(obligation), *self.prover.encoding.totality}
        if known is not None and set(known) <= usable:
            seconds = self.slowest(query, known, PATIENCE)
            if seconds is not None and seconds <= QUICK:
                return known, seconds
        best: tuple[Support, float] | None = None
        for support in (
            *self.prover.attempts(query, obligation, known),
            self.prover.everything(obligation),
        ):
            if self.prover.check(query, support, self.prover.limits.timeout / 2) != z3.unsat:
                continue
            for candidate in dict.fromkeys(
                (self.prover.minimal(query, support, PATIENCE), support)
            ):
                seconds = self.slowest(query, candidate, self.prover.limits.timeout)
                if seconds is not None and (best is None or seconds < best[1]):
                    best = candidate, seconds
            if best is not None and best[1] <= QUICK:
                break
        return best

    def discharge(self, obligation: Obligation, hint: Discharge | None) -> Discharge:
        """The hint for an obligation."""
        supports: list[Support] = []
        seconds = 0.0
        queries = self.prover.encoding.queries(obligation)
        known = (
            hint.support
            if hint is not None and len(hint.support) == len(queries)
            else (None,) * len(queries)
        )
        for query, support in zip(queries, known, strict=True):
            found = self.support(query, obligation, support)
            if found is None:
                return Discharge(obligation, "unknown", seconds, tuple(supports))
            supports.append(found[0])
            seconds += found[1]
        if hint is not None and hint.support == tuple(supports):
            return hint  # a new time alone must not change its line
        return Discharge(obligation, "unsat", seconds, tuple(supports))


def worth_keeping(protocol: type[Protocol], outcomes: list[Discharge]) -> list[Discharge]:
    """The outcomes to store as hints.

    A proof that extends another keeps only the hints that it needs and does not inherit.
    """
    inherited = {obligation: hint.support for obligation, hint in inherited_hints(protocol).items()}
    needless = untouched(protocol) if inherited else frozenset()
    return [
        f
        for f in outcomes
        if f.obligation not in needless and inherited.get(f.obligation) != f.support
    ]


def find_supports(needs: Needs, search: Search) -> list[Discharge]:
    """Give each obligation a support that works. Returns the outcomes of those that stay open."""
    hints, needs.outcomes = needs.outcomes, {}
    still_open = []
    for obligation in obligations_of(needs.protocol):
        found = search.discharge(obligation, hints.get(obligation))
        if found.discharged:
            needs.outcomes[obligation] = found
        else:
            still_open.append(found)
        if not found.discharged or found.seconds > 1:
            click.echo(
                f"{obligation.action}/{obligation.lemma}: {found.result}, {found.seconds:.1f} s, "
                f"{sum(map(len, found.support))} lemmas"
            )
    return still_open


def all_links(needs: Needs) -> list[Link]:
    """Each use of a lemma by an obligation of another one."""
    return [needs.link(o, lemma) for o in needs.outcomes for lemma in needs.used_by(o)]


def find_steps(needs: Needs, minimizer: Minimizer, may_drop: bool) -> Iterator[str]:
    """Find counterexamples to induction, in the cheapest cluster first.

    Yields the name of each part that is done.
    """
    examples = {name: needs.example(name) for name in needs.stated}
    for number, sizes in enumerate(minimizer.scopes):
        for link in all_links(needs):
            minimizer.show(link.obligation, link.lemma, [sizes])
        yield ", ".join(f"{name}={size}" for name, size in sizes.items())
        if may_drop and not number:
            for link in all_links(needs):
                # A smaller support may have made the lemma necessary.
                if not minimizer.show(link.obligation, link.lemma, [sizes]):
                    minimizer.drop(link.obligation, link.lemma)
            yield "smaller supports"
    for name, example in examples.items():
        if example is None or example is not needs.example(name):
            minimizer.illustrate(name)
    yield "examples"
    shown = {step.question.rule for step in needs.without_rules()}
    for rule, _ in needs.protocol.ir.rules:
        if rule not in shown:
            minimizer.remove(rule)
    yield "rules"


def steps_to_keep(needs: Needs) -> list[StoredCti]:
    """The steps of all links, examples and rules, except those that the proof inherits."""
    direct = [Question(link.obligation, (link.lemma,)) for link in all_links(needs)]
    found = [*map(needs.step, direct), *map(needs.example, needs.stated), *needs.without_rules()]
    steps = {step.question: step.as_data() for step in found if step is not None}
    inherited = inherited_steps(needs.protocol)
    return [step for step in steps.values() if step not in inherited]


def _as_proved(spec: type[Protocol]) -> type[Protocol]:
    """The class that `ionian prove` gives to the solver."""
    if shipped_base(spec) is None:
        return provable_part(lambda: spec)
    # Only a proof shows which of its inherited lemmas a variant keeps.
    return prove_with_inherited(lambda: spec, jobs=IN_THIS_PROCESS).protocol


@click.command()
@click.argument("spec")
@click.option(
    "--seeds",
    type=click.IntRange(min=1),
    default=1,
    show_default=True,
    help="The number of solver seeds with which each hint must work.",
)
@click.option(
    "--seconds",
    type=click.IntRange(min=0),
    default=600,
    show_default=True,
    help="Processor time for finding counterexamples and removing unneeded lemmas.",
)
@click.option("--only-steps", is_flag=True, help="Write only the counterexamples, not the hints.")
def main(
    spec: str, seeds: int, seconds: int, only_steps: bool, file_of: FileOf = hints_file_of
) -> None:
    """Record which lemmas each obligation of SPEC needs, and counterexamples that show why.

    For lock.py, the files are lock.hints.json and lock.steps.json.
    """
    try:
        protocol = _as_proved(find_proof(spec))
        check_provable(protocol)
        needs, prover = Needs(protocol), Prover(protocol, frozenset(), Limits())
    except IonianError as error:
        raise click.UsageError(str(error)) from None
    still_open = [] if only_steps else find_supports(needs, Search(prover, seeds))
    end = time.process_time() + seconds
    minimizer = Minimizer(needs, prover, lambda: time.process_time() > end, max(seeds, SEEDS))
    for part in find_steps(needs, minimizer, may_drop=not only_steps):
        # Write after each part, so that an interrupt loses little.
        if not only_steps:
            outcomes = worth_keeping(protocol, [*needs.outcomes.values(), *still_open])
            write_file(file_of(protocol), hints_text(protocol, outcomes, prover.limits.seed))
        write_file(steps_file_of(protocol), steps_text(protocol, steps_to_keep(needs)))
        links = all_links(needs)
        click.echo(
            f"{part}: {sum(link.needed for link in links)} of {len(links)} uses of a lemma are "
            "shown to be needed"
        )
    if unused := redundant(protocol, needs.outcomes):
        click.echo(f"redundant (no obligation of another lemma uses them): {', '.join(unused)}")
    if not only_steps:
        click.echo(
            f"{file_of(protocol)}: "
            f"{len(needs.outcomes)} of {len(needs.outcomes) + len(still_open)} obligations proved"
        )


if __name__ == "__main__":
    main()
