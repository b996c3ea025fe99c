"""The report of `ionian prove --suggest` for an inherited proof: the text, and where it belongs."""

import inspect
from collections.abc import Iterator

from rich.console import Console
from rich.text import Text

from ionian.language.errors import is_shipped, short_path
from ionian.language.unedited import is_unedited
from ionian.model_check.infer_lemmas.repair.patch import Patch
from ionian.model_check.infer_lemmas.repairing import Repair
from ionian.model_check.shared.words.wording import counted
from ionian.platforms.shell import joined, quoted
from ionian.report.proofs.inference import print_violation, what_is_open
from ionian.report.proofs.proof import print_proof
from ionian.report.shared.printing import print_next, print_verdict, put

_LISTED = 3


def print_repair(out: Console, found: Repair, reference: str, stats: bool = False) -> None:
    """Print the text to paste, the prover's verdict on it, and the next command."""
    patch = found.patch
    if found.cross_check is not None:
        print_violation(out, patch.inherited.proof, found.cross_check)
    elif found.proof is None:
        _print_failure(out, found, reference)
    else:
        if _is_needed(patch):
            what = "a part of the proof" if found.unproved else "the proof"
            _print_patch(out, patch, f"This repairs {what}.")
        else:
            put(out, "The proof needs no further lemma.", 0)
        if found.unproved and found.proof.verdict == "proved":
            left = ", ".join(found.unproved)
            print_verdict(out, found.verdict, f"{left}; all that a check requires is proved")
        else:
            print_proof(out, found.proof, stats)
        if found.proof.verdict == "proved":
            print_next(out, "\n".join(_after_success(found, reference)))


def _is_needed(patch: Patch) -> bool:
    return bool(patch.guesses or patch.dropped or patch.recording)


def _print_patch(out: Console, patch: Patch, what: str) -> None:
    file = short_path(inspect.getfile(patch.inherited.written))
    if patch.inherited.bases:
        put(out, f"{what} Paste it at the end of {file}:", 0)
        text = "\n\n\n".join(filter(None, ["\n".join(patch.imports), patch.text]))
    else:
        where = f"at the end of the class {patch.name} in {file}"
        put(out, f"{what} Paste it {where}, and delete any earlier member of the same name:", 0)
        text = patch.text + "".join(f"\nIt needs: {line}" for line in patch.imports)
    out.print()
    out.print(Text(f"{text.rstrip()}\n"), soft_wrap=True)


def _with_class(reference: str, patch: Patch) -> str:
    """SPEC for the proof after pasting. A file with only a variant and its proof needs no name."""
    file, colon, rest = reference.rpartition(".py:")
    if not colon or not _is_needed(patch):
        return reference
    return f"{file}.py:{patch.name}{''.join(rest.partition('@')[1:])}"


def _after_success(found: Repair, reference: str) -> Iterator[str]:
    """The steps after pasting. Only a whole proof has hints to save."""
    inherited = found.patch.inherited
    if found.unproved:
        yield f"next, to check it with that left open: ionian check {quoted(reference)}"
        mappings = {each.name for each in inherited.proof.ir.refinements}
        if not mappings.issuperset(found.unproved) or is_shipped(inherited.written.ir.place.file):
            return
        dropped = (*inherited.proof.dropped_refinements, *found.unproved)
        names = "".join(f'"{name}", ' for name in dropped).rstrip()
        yield f"next, to give that up, write in the variant: dropped_refinements = ({names})"
    if not is_unedited(inherited.proof.ir.place.file):
        when = "after that" if found.unproved else "next"
        spec = quoted(_with_class(reference, found.patch))
        yield f"{when}, for a quick check anywhere: ionian prove {spec} --save-hints"


def _print_failure(out: Console, found: Repair, reference: str) -> None:
    if _is_needed(found.patch):
        _print_patch(out, found.patch, "This helps in a small cluster, but is not proved.")
    for each in found.left[:_LISTED]:
        put(out, f"open: {what_is_open(each, found.patch.inherited.proof)}", 0, style="yellow")
    if more := found.left[_LISTED:]:
        put(out, f"open: {counted(len(more), 'further obligation')}", 0, style="yellow")
    print_verdict(out, found.verdict, f"not repaired: {found.stopped}")
    words = [_with_class(reference, found.patch)]
    for each in found.left[:1]:
        words += ["--action", each.obligation.action, "--property", each.obligation.lemma]
    print_next(out, f"next, to see why that stays open: ionian prove {joined(words)}")
