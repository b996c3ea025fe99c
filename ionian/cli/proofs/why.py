"""`ionian why NAME`: explain a name of a proof on one screen."""

from __future__ import annotations

from contextlib import nullcontext, suppress
from pathlib import Path

import click

from ionian.cli.proofs.why_answers import Explainer
from ionian.cli.shared.files import json_option
from ionian.model_check.prove.solving.prover import Limits
from ionian.proofs import SHIPPED, find_proof
from ionian.report.explanations.one_screen import one_screen
from ionian.shipped_proofs.properties import names_of
from ionian.spec.language import SpecError

_MAIN_SPECS = ("raft", "paxos")


@click.command()
@click.argument("words", nargs=-1, metavar="[NAME]")
@click.option(
    "--spec",
    metavar="SPEC",
    help="A shipped proof or path/to/file.py:ClassName (default: the first shipped proof that has "
    "the name, starting with raft and paxos).",
)
@click.option("--full", is_flag=True, help="Also show the code, the rules and a failing run.")
@json_option
def why(*, words: tuple[str, ...], spec: str | None, full: bool, json_file: Path | None) -> int:
    """Explain an invariant, a lemma or a rule.

    NAME is a property, a lemma, a rule, a definition or a term from the paper, as in `ionian why
    "Leader Completeness"`. Without NAME, the command lists the names.

    Exit status: 0 explained, 2 usage or spec error, 3 the lemma's proof is incomplete.
    """
    name = " ".join(words)
    if spec is None and name in SHIPPED:
        spec, name = name, ""
    explainer = Explainer(spec or _spec_with(name), Limits(), False, json_file, brief=not full)
    with nullcontext() if full else one_screen(explainer.out):
        return explainer.explain(name) if name else explainer.list_names()


def _spec_with(name: str) -> str:
    """The first shipped proof that has the name, or else the main one with a similar name."""
    if not name:
        return _MAIN_SPECS[0]
    for spec in _MAIN_SPECS:
        if names_of(find_proof(spec)).spelled(name):
            return spec
    for spec in (*_MAIN_SPECS, *SHIPPED):
        with suppress(SpecError):
            names_of(find_proof(spec)).find(name)
            return spec
    return max(_MAIN_SPECS, key=lambda spec: names_of(find_proof(spec)).likeness(name))
