"""The report of `ionian prove impl`."""

import io
import time
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import replace
from pathlib import Path

from rich.console import Console
from rich.text import Text

from ionian.checks.code_proofs import DEFAULT_NODES, reproduction
from ionian.conformance.refactor_check.source_diff.line_changes import Change
from ionian.folders import path_of
from ionian.model_check.prove_code.proving.edits import Edits
from ionian.model_check.prove_code.proving.obligations import ANY_SIZE, Settings
from ionian.model_check.prove_code.proving.results import CodeProof, Doubt, Outcome
from ionian.model_check.shared.words.wording import abridged, counted, duration, number
from ionian.page_paths import with_paths
from ionian.platforms.progress import announce
from ionian.platforms.shell import quoted
from ionian.report.implementations.edits_of_a_doubt import print_edits_of
from ionian.report.implementations.variants import print_new_actions, variant_option
from ionian.report.shared.printing import console, print_next, put, verdict_line

_BAR = 20
_MAX_DOUBTS = 3
_MAX_ALIKE = 2
"""A counterexample shows at most this many lines with the same label."""
_LABEL = 9
_SCREEN = 23
_MAX_PYTHON = 8
"""A reproduction with more lines would push the states off the screen."""
_CUT = "... (--full shows all)"
_FEW_IDS = 4
"""Enough to replace one member of three."""


def bars(proof: CodeProof) -> Text:
    """A progress bar, with the calls that are running."""
    done, count = proof.spec_progress or (len(proof.proved), len(proof.selected))
    bar = ("#" * (_BAR * done // count)).ljust(_BAR, ".")
    seconds = time.perf_counter() - proof.began
    counts = f"{done} of {count}{_open(proof)}"
    return Text(f"[{bar}] {counts}; {seconds:.0f} s so far{_running(proof)}", style="dim")


def count_of(proof: CodeProof) -> Text:
    """The progress for an output that is not a terminal."""
    done, count = proof.spec_progress or (len(proof.proved), len(proof.selected))
    return Text(f"{done} of {count} obligations done{_open(proof)}{_running(proof)}")


def announce_first_doubt(proof: CodeProof) -> None:
    """Say beside the progress that an obligation is open. A later attempt may still settle it."""
    if proof.first_doubt is not None:
        announce(f"`{proof.first_doubt.call}` is open so far: {proof.first_doubt.text}")


def _open(proof: CodeProof) -> str:
    return f", {len(proof.left_open)} open" if proof.left_open else ""


def _running(proof: CodeProof) -> str:
    if proof.spec_progress or proof.spec_running:
        return (
            f"\nrunning: the proof of the variant's spec, {proof.spec_running or 'its last checks'}"
        )
    names = "; ".join(each.name for each in proof.running)
    return names and f"\nrunning: {names}"


def print_code_proof(
    out: Console,
    proof: CodeProof,
    *,
    full: bool = False,
    stats: bool = False,
    changes: Sequence[Change] = (),
) -> None:
    """Print the result. Without `full`, it fits a small terminal.

    `changes` are the uncommitted ones, which the report of an open obligation names.
    """
    for note in proof.subject.view_notes:
        put(out, f"view: {note}", 2, first=0)
    if stats:
        _print_stats(out, proof)
    if proof.refuted is not None:
        _print_counterexample(out, proof, proof.refuted, full)
    elif proof:
        _print_scope(out, proof, full)
    elif proof.verdict == "partly_proved":
        _print_calls(out, proof)
    else:
        _print_doubts(out, proof, full, changes)


def _place(proof: CodeProof) -> str:
    return path_of(proof.subject.package)


def _command(proof: CodeProof) -> str:
    """With the options that a later run needs to reuse this one."""
    calls = [f"--call {quoted(call)}" for call in proof.settings.calls]
    return " ".join([_whole_command(proof), *calls])


def _whole_command(proof: CodeProof) -> str:
    words = ["ionian prove impl", proof.subject.name + variant_option(proof.subject.variant)]
    if proof.subject.nodes != DEFAULT_NODES:
        words.append(f"--nodes {proof.subject.nodes}")
        words += ["--membership-changes"] if proof.subject.has_changes else []
    if proof.settings.seed != Settings.seed:
        words.append(f"--seed {proof.settings.seed}")
    if proof.settings.timeout != Settings.timeout:
        words.append(f"--timeout {proof.settings.timeout:g}")
    return " ".join(words)


# --- Proved


def _print_scope(out: Console, proof: CodeProof, full: bool) -> None:
    subject = proof.subject
    if full:
        put(out, f"lemmas of the spec: {', '.join(proof.lemmas)}", 0)
        _print_unreached(out, proof)
    special = {ANY_SIZE: "any number of nodes", 1: "a cluster of 1 node"}
    who = special.get(subject.nodes, f"each of {subject.nodes} nodes")
    if subject.has_changes:
        who = "any number of ids" if subject.nodes == ANY_SIZE else counted(subject.nodes, "id")
    out.print(verdict_line(proof.verdict, f"{_place(proof)} follows {subject.spec}, for {who}"))
    _print_edits(out, proof.edits, full)
    _print_checked(out, proof)
    put(out, "assumed:", 0)
    for caveat in proof.caveats:
        if caveat.kind == "assumed" and caveat.routine:
            put(out, str(caveat), 2)
    put(out, f"not covered: {'; '.join(proof.leaves_out)}", 0)
    if proof.unreached:
        put(out, _about_unreached(proof), 2)
    if proof.unreached and not (full or proof.edits):
        print_next(out, f"next: {_command(proof)} --full (lists these lines)")
    else:
        _print_next_test(out, proof)


def _print_edits(out: Console, edits: Edits, full: bool) -> None:
    if edits:
        files = list(edits.caveat.names)
        named = ", ".join(files if full else abridged(files, 1))
        put(out, f"{edits.caveat.what}: {named}", 0, style="yellow")
    if review := edits.to_review(full):
        put(out, f"review by eye: {review}", 0, style="yellow")


def _print_checked(out: Console, proof: CodeProof) -> None:
    put(out, f"checked: {proof.subject.covers}", 0)
    if proof.subject.has_changes:
        put(out, "with membership changes and leases, under the assumptions below", 2)
    if proof.subject.nodes == 1:
        put(out, "a single node exchanges no message, so this says little about a cluster", 2)
    if proof.is_spec_proved:
        lemmas = counted(len(proof.lemmas), "lemma")
        put(out, f"also proved: the safety of that spec, and the {lemmas} that the code needs", 2)
    if reused := sum(outcome.is_reused for outcome in proof.outcomes):
        earlier = f"calls: {reused} from an earlier run"
        put(out, f"{earlier}; no change affects them (--no-cache repeats them)", 2)
    if proof.spec_reused:
        put(out, f"{counted(proof.spec_reused, 'obligation')} of the spec from the cache", 2)


def _print_stats(out: Console, proof: CodeProof) -> None:
    outcomes = proof.outcomes
    paths = counted(sum(outcome.paths for outcome in outcomes), "path")
    put(out, f"{counted(len(outcomes), 'obligation')}, {paths}, {duration(proof.seconds)}", 0)
    replays = counted(sum(outcome.replays for outcome in outcomes), "path")
    compared = number(sum(outcome.compared for outcome in outcomes))
    put(out, f"CPython replayed {replays}, and compared the results of {compared}", 0)
    if proof and proof.subject.has_changes:  # a path has summaries, and its replay the classes
        put(out, "none of those compared is a call at a node; --nodes 3 compares such calls", 2)
    if proof and (real := proof.real_runs):
        states = counted(real.states, "state")
        put(out, f"{counted(real.runs, 'real run')} were safe; the proof covers their {states}", 0)


def _print_next_test(out: Console, proof: CodeProof) -> None:
    tested = proof.subject.name + variant_option(proof.subject.variant)
    print_next(out, f"next: ionian refine impl {tested} (looks for a failing run)")


def _print_progress(out: Console, proof: CodeProof) -> None:
    """What an unfinished proof has shown."""
    proved, count = len(proof.proved), len(proof.subject.obligations)
    size = counted(proof.subject.nodes, "node") if proof.subject.nodes else "any number of nodes"
    put(out, f"checked: {proved} of {counted(count, 'obligation')}, for {size}", 0)
    put(out, "not covered: safety, which only a complete proof establishes", 0)


def _about_unreached(proof: CodeProof) -> str:
    unreached = sum(map(len, proof.unreached.values()))
    total = unreached + sum(map(len, proof.reached.values()))
    head = f"no path reaches {number(unreached)} of {counted(total, 'line')}"
    if proof.excluded is None:
        return f"{head}; full coverage is not required in this scope"
    return f"{head}; all fall under the limits above"


def _print_unreached(out: Console, proof: CodeProof) -> None:
    for words, files in (proof.excluded or {"": proof.unreached}).items():
        put(out, f"unreached lines: {words}".rstrip(), 0)
        for file, lines in files.items():
            put(out, f"{file}: {line_ranges(lines)}", 2)


def line_ranges(lines: list[int]) -> str:
    """Sorted numbers of lines, as in `3-5, 9`."""
    runs: list[range] = []
    for line in lines:
        start = runs.pop().start if runs and runs[-1].stop == line else line
        runs.append(range(start, line + 1))
    return ", ".join(f"{run[0]}-{run[-1]}" if len(run) > 1 else str(run[0]) for run in runs)


def _print_calls(out: Console, proof: CodeProof) -> None:
    for outcome in proof.outcomes:
        effort = "from an earlier run" if outcome.is_reused else counted(outcome.paths, "path")
        put(out, f"proved: {outcome.name} ({effort})", 2, first=0)
    put(out, "These calls assume an invariant that only the whole proof establishes.", 0)
    out.print(verdict_line(proof.verdict, f"{_place(proof)}: {proof.objection}"))
    _print_progress(out, proof)
    print_next(out, f"next: {_whole_command(proof)} (the whole proof)")


# --- Refuted


def _print_counterexample(out: Console, proof: CodeProof, outcome: Outcome, full: bool) -> None:
    example = outcome.counterexample
    assert example is not None, "it is refuted"
    python = reproduction(proof).splitlines()
    if full or len(python) <= _MAX_PYTHON:
        put(out, "This Python code reproduces the call:", 0, style="bold")
        for line in python:
            out.print(line, soft_wrap=True)
    else:
        put(out, f"This Python code reproduces the call: {_CUT}", 0, style="bold")
    out.print()
    # The values that the claim reads take the most room, and mostly repeat the two states.
    shorter = [(label, _CUT if label == "fields" else text) for label, text in example.lines]
    shortest = [(label, text) for label, text in shorter if label != "steps"]
    for lines in () if full else (shorter, shortest):
        if len(_story_as_text(proof, outcome, out.width).splitlines()) > _SCREEN:
            outcome = replace(outcome, counterexample=replace(example, lines=lines))
    _print_story(out, proof, outcome, full)


def _story_as_text(proof: CodeProof, outcome: Outcome, width: int) -> str:
    text = io.StringIO()
    _print_story(console(text, width=width), proof, outcome, full=False)
    return text.getvalue()


def _print_story(out: Console, proof: CodeProof, outcome: Outcome, full: bool) -> None:
    """Print the states and the call, the claim that fails, and the verdict."""
    example = outcome.counterexample
    assert example is not None, "it is refuted"
    seen = Counter[str]()
    for label, text in example.lines:
        seen[label] += 1
        if full or label == "call" or seen[label] <= _MAX_ALIKE:
            _print_labelled(out, label, text)
        elif seen[label] == _MAX_ALIKE + 1:
            _print_labelled(out, label, _CUT)
    claim = example.claim
    put(out, f"This claim fails: {claim.sentence}", 0, style="bold")
    rule = f'the spec\'s rule "{claim.rule}"' if claim.rule else ""
    if rule or claim.place:
        put(out, ", ".join(filter(None, [rule, claim.place])), 2)
    _print_view_lines(out, proof)
    print_new_actions(out, proof.subject.new_actions.values())
    where = f"node {outcome.refuted_node} of {proof.nodes}: {outcome.name}"
    out.print(verdict_line(proof.verdict, f"{_place(proof)} at {where}"))
    put(out, f"checked: this call fails in CPython too, with {counted(proof.nodes, 'node')}", 0)
    put(out, "not covered: the first state satisfies the invariant, but it may be unreachable", 0)
    _print_next_test(out, proof)


def _print_view_lines(out: Console, proof: CodeProof) -> None:
    places = [place.rpartition(":") for place in proof.subject.view_lines]
    if places and not proof.subject.is_unreadable:
        lines = line_ranges(sorted({int(line) for _, _, line in places}))
        put(out, f"The view may be at fault too: {places[0][0]}:{lines}", 0)


def _print_labelled(out: Console, label: str, text: str) -> None:
    first, *others = text.splitlines() or [""]
    put(out, f"{label:<{_LABEL}}{first}", _LABEL, first=0)
    for line in others:
        put(out, line, _LABEL)


# --- Inconclusive


def print_lines_to_write(out: Console, doubts: Iterable[Doubt]) -> None:
    """Print the Python that their advice refers to, so that it can be copied."""
    for text in dict.fromkeys(doubt.to_write for doubt in doubts if doubt.to_write):
        out.print(Text(f"\n{text}\n"), soft_wrap=True)


def _print_doubts(out: Console, proof: CodeProof, full: bool, changes: Sequence[Change]) -> None:
    doubts = list(proof.doubts.items())
    shown = doubts if full else doubts[:_MAX_DOUBTS]
    for position, (doubt, outcomes) in enumerate(shown, 1):
        put(out, ": ".join(filter(None, [doubt.place, doubt.reason])), 0, style="bold")
        calls = list(dict.fromkeys(f"`{outcome.name}`" for outcome in outcomes))
        if calls:
            put(out, f"in {', '.join(calls if full else abridged(calls, 2))}", 2)
        if doubt.code_line and Path(doubt.code_line).parent != Path(doubt.place).parent:
            put(out, f"in the code: {doubt.code_line}", 2)
        if full or position == 1:
            print_edits_of(out, doubt, outcomes, changes, full)
        for label, text in doubt.example if full or proof.real_runs or doubt == shown[0][0] else ():
            _print_labelled(out, f"  {label}", text)
        if position == len(shown) or shown[position][0].advice != doubt.advice:
            put(out, f"to do: {with_paths(doubt.advice)}", 2)
    print_lines_to_write(out, dict(shown))
    if not full and len(doubts) > _MAX_DOUBTS:
        put(
            out,
            f"{counted(len(doubts) - _MAX_DOUBTS, 'more problem')}: {_command(proof)} --full",
            0,
        )
    if any(outcome.doubts for outcome in proof.outcomes):
        _print_view_lines(out, proof)
        print_new_actions(out, proof.subject.new_actions.values())
    out.print(verdict_line(proof.verdict, f"{_place(proof)}: {proof.objection}"))
    _print_progress(out, proof)
    if proof.stopped:
        print_next(out, f"next: {_command(proof)} (continues with the open obligations)")
    elif any(doubt.needs_a_size for doubt in proof.doubts):
        option = " --membership-changes" if proof.subject.has_changes else ""
        command = f"{_command(proof)}{option} --nodes {_FEW_IDS}"
        print_next(out, f"next: {command} (a weaker claim: only {_FEW_IDS} ids)")
    elif any(outcome.is_given_up for outcome in proof.outcomes):
        print_next(out, f"next: {_command(proof)} --full (searches longer)")
    else:
        _print_next_test(out, proof)
