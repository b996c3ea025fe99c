"""`ionian why NAME`: explain a name of a proof on one screen."""

from contextlib import nullcontext, suppress
from pathlib import Path

import click

from ionian.cli.proofs.solver_options import solver_options
from ionian.cli.proofs.why_answers import Explainer
from ionian.cli.shared.files import json_option
from ionian.cli.shared.option_groups import GroupedCommand
from ionian.cli.shared.questions import show_option
from ionian.model_check.prove.solving.prover import Limits
from ionian.page_paths import path_to
from ionian.proofs import SHIPPED, find_proof
from ionian.proofs.chapters.terms import find_term
from ionian.report.counterexamples.questions import check_asked, is_asking
from ionian.report.explanations.one_screen import one_screen
from ionian.shipped_proofs.properties import names_of
from ionian.spec.language import SpecError

_MAIN_SPECS = ("raft", "paxos")
_CHAPTER_PROOFS = (
    "membership.py:MembershipProof",
    "reads.py:ReadIndex",
    "reads.py:Leases",
    "progress.py:ProgressProof",
    "elections.py:Stage7",
)


@click.command(cls=GroupedCommand)
@click.argument("words", nargs=-1, metavar="[NAME]")
@click.option(
    "--spec",
    metavar="SPEC",
    help="The proof (default: the first shipped one that has the name, raft and paxos first).",
)
@click.option(
    "--liveness", is_flag=True, help="Explain a liveness theorem, or a stage of its proof."
)
@click.option(
    "--full",
    is_flag=True,
    help="Show more detail. Adds the reasons, the formula, the rules, the code and a run.",
)
@click.option(
    "--stats", is_flag=True, help="Like --full, plus each claim's formula, and all lemmas and runs."
)
@show_option
@solver_options
@json_option
def why(
    *,
    words: tuple[str, ...],
    spec: str | None,
    liveness: bool,
    full: bool,
    stats: bool,
    seed: int,
    timeout: float,
    max_memory: int | None,
    json_file: Path | None,
) -> int:
    """Explain an invariant, a lemma or a rule.

    NAME is a property, a lemma, a rule, a definition, or a term from a paper or from the chapters
    in proofs/, as in `ionian why "Leader Completeness"`. Without NAME, the command lists the names.

    Exit status: 0 explained, 2 usage or spec error, 3 the proof of NAME is incomplete.
    """
    name = " ".join(words)
    if spec is None and name in SHIPPED:
        spec, name = name, ""
    if spec is None and liveness:
        from ionian.cli.proofs.why_liveness import spec_with  # noqa: PLC0415  # another engine

        spec = spec_with(name)
    limits, brief = Limits(timeout, seed, max_memory), not (full or stats or is_asking())
    explainer = Explainer(spec or _spec_with(name), limits, stats, json_file, brief)
    if is_asking():
        check_asked(explainer.proof)
    with one_screen(explainer.out) if brief else nullcontext():
        return answer(explainer, name or None, liveness=liveness)


def answer(asked: Explainer, name: str | None, *, liveness: bool) -> int:
    """Explain a name, or list all names for None. Returns the exit status."""
    if not liveness:
        return asked.list_names() if name is None else asked.explain(name)
    from ionian.cli.proofs.why_liveness import explain, list_stages  # noqa: PLC0415  # another engine

    if name is None:
        return list_stages(asked.spec, asked.json_file, out=asked.out, brief=asked.brief)
    return explain(
        asked.spec, name, asked.limits, asked.json_file, out=asked.out, brief=asked.brief
    )


def _spec_with(name: str) -> str:
    """The first shipped proof that has the name. Raises SpecError if none has."""
    if not name:
        return _MAIN_SPECS[0]
    if term := find_term(name):
        return term.spec
    specs = (*_MAIN_SPECS, *SHIPPED, *map(_in_chapters, _CHAPTER_PROOFS))
    # A name with an underscore is copied from a formula, so its exact spelling counts in any proof.
    for spec in specs if "_" in name else _MAIN_SPECS:
        if names_of(find_proof(spec)).spelled(name):
            return spec
    for spec in specs:
        with suppress(SpecError):
            names_of(find_proof(spec)).find(name)
            return spec
    mains = [names_of(find_proof(spec)) for spec in _MAIN_SPECS]
    closest = max(mains, key=lambda names: names.likeness(name))
    nearest = closest.nearest(name)
    instead = f"did you mean `{nearest.name}`?" if nearest else "`ionian why` lists the names"
    raise SpecError(f"no shipped proof has the name `{name}`; {instead}")


def _in_chapters(proof: str) -> str:
    """A chapter's proof, as `--spec` names it from the current folder."""
    file, name = proof.split(":")
    return f"{path_to(f'proofs/chapters/{file}')}:{name}"
