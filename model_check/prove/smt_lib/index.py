"""The index of a folder of queries, in Markdown: why they are a proof, and which file is which."""

import re
import textwrap
from collections import defaultdict
from collections.abc import Iterator, Sequence
from urllib.parse import quote

from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.model_check.prove.proof_obligations.obligations import (
    IMPLICATION,
    INITIATION,
    Encoding,
    Obligation,
)
from ionian.model_check.prove.result import Proof, assumptions, scope_of
from ionian.model_check.prove.smt_lib.comments import statement_of
from ionian.model_check.prove.smt_lib.query_files import IMPOSSIBLE, SIGNATURE, QueryFile
from ionian.model_check.shared.words.printable import without_controls

FIRST_LINE = f"<!-- {SIGNATURE}: the index of the queries in this folder. -->"
NOT_WHOLE = "**These queries are not a whole proof:**"

_INDUCTION = (
    "Each file asserts that a claim has a counterexample, so a solver's `unsat` confirms the "
    "claim. The queries of `init` show that the lemmas hold in every initial state. Those of each "
    "action show that its steps preserve each lemma, if the assumed lemmas hold before the step. "
    "By induction on the length of a run, all these lemmas hold in every reachable state. No file "
    "fixes the size of a sort, so this holds for every size."
)
_CASES = (
    "An obligation has one file for each path through its action, or for each case of a path. If "
    "a path writes nothing that the lemma reads, its file just asserts `false`."
)
_CUTS = (
    "Some steps are cut between their calls of inherited actions. Such an obligation has files for "
    "each part. They prove each lemma that a later file assumes at a cut, and that it has a value "
    "there. None of these arguments is circular, and all begin with lemmas before the step."
)
_IMPLIED = (
    "A query of `implied` is about a single state. It derives a theorem from the lemmas and from "
    "earlier theorems, or proves a fact about numbers, which other queries may then assume."
)
_DEFINED = (
    "In a solver's logic, even a read past the end of a sequence has a value. The queries of "
    "`defined` show that the spec never evaluates such an expression."
)
_IMPOSSIBLE = f"A query of `{IMPOSSIBLE}` shows that no step takes some path through an action."
_TRUSTED = (
    "The solver that you run answers `unsat` only if that is true.",
    "Ionian has translated the spec correctly. You can compare each guard and lemma with its "
    "source; the effects of a step are part of the negated goal.",
    "The list below is complete: it has every action, and the files cover all its paths.",
    "A path whose file just asserts `false` really cannot break the lemma.",
    "The axioms and definitions in the files are true of your system. They include that the "
    "values which a step reads or computes exist.",
    "The argument by induction above, which no file states.",
)


def index_of(
    proof: Proof, encoding: Encoding, files: Sequence[QueryFile], others: Sequence[str]
) -> str:
    """The text of the index. `others` are further queries that the folder happens to have."""
    blocks = [FIRST_LINE, f"# The queries of {_plain(proof.protocol.ir.name)}"]
    blocks += map(_wrapped, _state_of(proof, len(files)))
    if others:
        names = ", ".join(map(_plain, others))
        blocks.append(_wrapped(f"These files in the folder are not part of this proof: {names}."))
    blocks.append("## Why the queries together are a proof")
    blocks += map(_wrapped, _argument(proof, files))
    blocks.append("## What is left to trust")
    assumed = assumptions(proof.protocol, proof.without)
    trusted = [*_TRUSTED, *(f"Assumed: {_plain(text)}." for text in assumed)]
    blocks.append("\n".join(_wrapped(f"- {text}", indent="  ") for text in trusted))
    blocks.append("The queries say nothing about liveness, or about any implementation.")
    blocks.append("## The obligations")
    blocks += _tables(proof, encoding, files)
    return "\n\n".join(blocks) + "\n"


def is_a_part(proof: Proof) -> bool:
    """Whether the user has selected some actions or properties."""
    return bool(proof.selection.actions or proof.selection.lemmas)


def _state_of(proof: Proof, count: int) -> Iterator[str]:
    yield f"This proof has {len(proof.outcomes)} obligations, and {count} files in SMT-LIB 2.6."
    if proof.verdict == "proved":
        extent = _plain(scope_of(proof.protocol, proof.without))
        yield f"If each file is `unsat`, the lemmas and properties below hold for {extent}."
    elif proof.verdict != "partly_proved":
        verdict = proof.verdict.replace("_", " ").upper()
        yield (
            f"**Z3 did not prove all of these queries:** the verdict was {verdict}. Those of an "
            "open obligation assume every lemma, so `sat` is a counterexample to induction."
        )
    if is_a_part(proof):
        selected = "actions" if proof.selection.actions else "properties"
        yield f"{NOT_WHOLE} only some {selected} were selected."
    if proof.without:
        yield f"Removed rules: {', '.join(map(_plain, sorted(proof.without)))}."


def _argument(proof: Proof, files: Sequence[QueryFile]) -> Iterator[str]:
    yield _INDUCTION
    yield _CASES
    if any(outcome.parts for outcome in proof.outcomes):
        yield _CUTS
    obligations = [outcome.obligation for outcome in proof.outcomes]
    names = {obligation.lemma for obligation in obligations}
    if any(each.action == IMPLICATION and each.lemma != DEFINED for each in obligations):
        yield _IMPLIED
    if any(stated.name in names for stated in proof.protocol.ir.of_kind("action_property")):
        yield "A property of steps needs no induction: each action has a query for it."
    if any(mapping.name in names for mapping in proof.protocol.ir.refinements):
        yield "The queries of a mapping show that each run maps to a run of the abstract spec."
    if DEFINED in names:
        yield _DEFINED
    if any(file.obligation.lemma == IMPOSSIBLE for file in files):
        yield _IMPOSSIBLE


def _tables(proof: Proof, encoding: Encoding, files: Sequence[QueryFile]) -> Iterator[str]:
    """A table for each lemma, with a row for each action."""
    rows: dict[str, dict[Obligation, list[QueryFile]]] = defaultdict(dict)
    for outcome in proof.outcomes:
        rows[outcome.obligation.lemma][outcome.obligation] = []
    for file in files:
        rows[file.obligation.lemma].setdefault(file.obligation, []).append(file)
    unproved = {outcome.obligation for outcome in proof.open}
    for lemma, obligations in rows.items():
        yield f"### {_plain(lemma)}"
        if says := statement_of(lemma, encoding):
            yield _wrapped(_plain(says))
        lines = ["| action | files | assumed lemmas |", "|---|---|---|"]
        for obligation in sorted(obligations, key=lambda each: each.action != INITIATION):
            own = obligations[obligation]
            links = ", ".join(f"[{_plain(file.name)}]({quote(file.name)})" for file in own)
            if obligation in unproved:
                links = f"**open**: {links}"
            assumed = dict.fromkeys(_plain(name) for file in own for name in file.lemmas)
            cells = (_plain(obligation.action), links or "no case arises", ", ".join(assumed))
            lines.append(f"| {' | '.join(cells)} |")
        yield "\n".join(lines)


def _plain(text: str) -> str:
    """A user's text, in which Markdown finds no markup, and a terminal no commands."""
    line = " ".join(without_controls(text).split())
    return re.sub(r"[\\`*\[\]<>|&#~]|(?<![^\W_])_|_(?![^\W_])", r"\\\g<0>", line)


def _wrapped(text: str, indent: str = "") -> str:
    return textwrap.fill(
        text, 100, subsequent_indent=indent, break_long_words=False, break_on_hyphens=False
    )
