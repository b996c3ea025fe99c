"""The report of `ionian prove`: what is proved and assumed.

For an open obligation, a counterexample to induction shows why it is open.
"""

import io
from collections.abc import Mapping, Sequence
from dataclasses import replace

from rich.console import Console
from rich.text import Text

from ionian.language import ir
from ionian.language.errors import shown_place
from ionian.model_check.cross_check import Refutation
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.prove.counterexamples.failing_sizes import in_words
from ionian.model_check.prove.counterexamples.finite_models import (
    LARGER_SLOTS,
    SmallStep,
    bounded_sets,
    next_cluster,
)
from ionian.model_check.prove.encoding.thresholds.fact_search import facts_of
from ionian.model_check.prove.encoding.thresholds.inventory import inventory_of
from ionian.model_check.prove.encoding.thresholds.terms import text_of
from ionian.model_check.prove.hints.proof_hints import solver_version
from ionian.model_check.prove.proof_obligations.arithmetic import arithmetic_of
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.model_check.prove.proof_obligations.obligations import (
    IMPLICATION,
    INITIATION,
    Obligation,
)
from ionian.model_check.prove.result import Proof, scope_of
from ionian.model_check.prove.solving.prover import Discharge, Support
from ionian.model_check.shared.loading.conditions import claims_of
from ionian.model_check.shared.running.trace import base_suffix, scope_option, spec_reference
from ionian.model_check.shared.words.caveats import Caveat
from ionian.model_check.shared.words.wording import counted, duration, number, summary_of
from ionian.page_paths import with_paths
from ionian.platforms.reasons import ClockLimit
from ionian.platforms.shell import quoted
from ionian.platforms.workers import MEMORY_ADVICE, lacked_memory
from ionian.proofs import SHIPPED, module_of
from ionian.report.model_checking.answer import print_claims
from ionian.report.model_checking.bounded import print_counterexample_to_induction
from ionian.report.model_checking.cross_check import (
    MISSED,
    print_cross_check,
    print_refutation,
    refuted,
)
from ionian.report.proofs.counterexample_sizes import options_for_counterexample
from ionian.report.shared.caveats import meaning, routine_lines
from ionian.report.shared.printing import console, print_caveats, print_next_why, print_verdict, put
from ionian.report.shared.property_names import in_order
from ionian.shipped_proofs.inherited import unproved
from ionian.shipped_proofs.of_a_spec import extends_shipped_proof
from ionian.spec.language import Protocol, Scope

_MARKS = {
    "unsat": ("·", "green"),
    "sat": ("x", "bold red"),
    "unknown": ("?", "bold yellow"),
    "not tried": ("-", "dim"),
}
_SLOWEST, _LISTED, _UNSEEN = 3, 8, 2


def print_proof(out: Console, proof: Proof, stats: bool = False) -> None:
    """Print the report of a proof.

    `stats` adds the table of obligations and the solver's figures.
    """
    out.print(Text(proof.protocol.ir.name + base_suffix(proof.protocol), style="bold"))
    if proof.inherited and (lemmas := _inherited_lemmas(proof)):
        put(
            out, f"with {counted(len(lemmas), 'lemma')} from the proof of {proof.inherited.name}", 0
        )
    print_claims(out, claims_of(proof.protocol))
    if proof.false_lemma is not None:
        _print_false_lemma(out, proof, proof.false_lemma)
        return
    if stats and proof.outcomes:
        _print_stats(out, proof)
    done = (
        f"{number(len(proof.outcomes) - len(proof.open))} of {number(len(proof.outcomes))} "
        "obligations proved"
    )
    if proof.verdict != "violated" or any(f.seconds for f in proof.outcomes):
        put(out, f"{done} by {solver_version()} in {duration(proof.seconds)}", 0)
    if proof.reused:
        put(out, f"{number(proof.reused)} from the cache (--no-cache repeats them)", 2)
    if stats and proof.verdict == "proved":
        print_cross_check(out, proof.cross_check, stats)
    if proof.cross_check is not None and proof.cross_check.refutation is not None:
        print_refutation(out, proof.cross_check.refutation)
    commands = [] if proof.verdict == "violated" else [print_open(out, proof)]
    if _inherited_lemmas(proof) and proof.open and proof.verdict != "violated":
        commands = _checks_of_variant(proof)
    if proof.without_lemmas and proof.open:
        spec = _shipped_name(proof.protocol) or _reference(proof.protocol)
        commands = [f"to see its purpose: ionian why {proof.without_lemmas[0]} --spec {spec}"]
    if proof.verdict == "partly_proved":
        commands = ["to check all actions, and the lemmas that this needs: leave out --action"]
    out.print()
    caveats = proof.caveats
    print_verdict(out, proof.verdict, meaning(_meaning(proof), caveats))
    if proof.verdict == "proved":
        _print_extent(out, proof)
    print_caveats(out, caveats if stats else [*map(_in_short, caveats)])
    next_steps = [*commands, _find_lemmas(proof)]
    if claims_of(proof.protocol) and proof.open and not proof.without_lemmas:
        next_steps = []  # these commands would lack the user's invariants
    if proof.verdict != "violated" and _only_lacked_memory(proof):
        next_steps = [f"if the solvers ran out of memory: {MEMORY_ADVICE}"]
    for following in filter(None, next_steps):
        out.print(Text(f"next, {following}", style="dim"), soft_wrap=True)


def _checks_of_variant(proof: Proof) -> list[str]:
    """The search for a run. Another goes first if its scopes cannot show the counterexample."""
    removed = "".join(f" --without {rule}" for rule in sorted(proof.without))
    own = proof.inherited.own if proof.inherited else proof.protocol
    listed = [entry.scope for entry in ScopeList.of(own).entries]
    thorough = " --thorough" if listed else ""
    sizes = options_for_counterexample(proof, own, listed or [own.default_scope or Scope()])
    scopes = dict.fromkeys([sizes or thorough, thorough])
    checks = (f"ionian check {_reference(proof.protocol)}{scope}{removed}" for scope in scopes)
    return [f"to look for a counterexample: {check}" for check in checks]


def print_next_after_proof(out: Console, proof: Proof) -> None:
    """After PROVED, print the command that explains the first property."""
    protocol = proof.protocol
    names = proof.selection.lemmas or [stated.name for stated in protocol.ir.safety_properties]
    if proof.verdict == "proved" and (stated := in_order(protocol, names)):
        print_next_why(out, _shipped_name(protocol) or spec_reference(protocol), stated[0].name)


def _in_short(caveat: Caveat) -> Caveat:
    """In a large spec, much lies too deep for the cross-check. A few names are enough."""
    names = caveat.names
    if not caveat.routine or caveat.kind != "never_reached" or len(names) <= _UNSEEN + 1:
        return caveat
    return replace(caveat, names=(*names[:_UNSEEN], f"{len(names) - _UNSEEN} more"))


def first_counterexample(proof: Proof, width: int) -> str:
    """The open obligations of a proof that is still running, with a counterexample to induction."""
    text = io.StringIO()
    print_open(console(text, width=width), proof)
    return f"{text.getvalue()}The other obligations are still being tried; press Ctrl-C to stop."


def _print_false_lemma(out: Console, proof: Proof, found: Refutation) -> None:
    """Print the run. The fault may be the lemma's or the protocol's, so it blames neither."""
    trace, spec = found.trace, proof.protocol.ir
    print_refutation(out, found)
    out.print()
    if trace.steps:
        action = trace.steps[-1][0].action
        put(out, f"It becomes false in a step of {action}{_change(proof, action)}.", 0)
        lemma = next(each for each in spec.properties if each.name == trace.violates)
        history = {each.name for each in spec.variables if each.kind == "history"}
        if unwritten := sorted(history & ir.reads(lemma) - ir.written(spec.action(action))):
            put(out, f"It reads history that {action} never writes: {', '.join(unwritten)}.", 0)
    put(out, "This run violates no property, so it does not show that the protocol is wrong.", 0)
    when = f"after {counted(len(trace.steps), 'step')}" if trace.steps else "in an initial state"
    print_verdict(out, proof.verdict, f"this lemma is false: {trace.violates}, {when}")
    for line in routine_lines(proof.caveats):
        put(out, line, 0, style="dim")
    by_hand = f"if the run is right, restate the lemma or record its history: {_manual_for(proof)}"
    following = (
        (trace.violates in _inherited_lemmas(proof) and _repair(proof)) or by_hand,
        _drop_refinements(proof),
        f"to look for a violation: {_check_of_properties(proof)}",
    )
    for each in filter(None, following):
        out.print(Text(f"next, {each}", style="dim"), soft_wrap=True)


def _manual_for(proof: Proof) -> str:
    if proof.inherited:
        return with_paths("docs/how-to/write-a-variant.md")
    return with_paths("docs/how-to/prove-a-spec.md")


def _check_of_properties(proof: Proof) -> str:
    """A search would stop at the same lemma if the user's own class has it."""
    own = proof.inherited.own if proof.inherited else proof.protocol
    claims = own.ir.safety_properties
    names = [p.name for p in claims if not p.topic] if any(p.topic for p in claims) else []
    options = [f" --without {quoted(rule)}" for rule in sorted(proof.without)]
    options += [f" --property {name}" for name in names]
    return f"ionian check {_reference(own)}" + "".join(options)


def _only_lacked_memory(proof: Proof) -> bool:
    tried = [found for found in proof.open if found.result != "not tried"]
    return bool(tried) and all(lacked_memory(found.reason) for found in tried)


def _inherited_lemmas(proof: Proof) -> tuple[str, ...]:
    return proof.inherited.lemmas_in(proof.protocol) if proof.inherited else ()


def _change(proof: Proof, action: str) -> str:
    """Where a variant has changed the step of an open obligation, if it has."""
    place = proof.inherited.change_of(action) if proof.inherited else None
    return f" (changed at {_place(place)})" if place else ""


def _find_lemmas(proof: Proof) -> str:
    """The command that searches for the missing lemmas. Empty if more lemmas cannot help."""
    if proof.verdict != "not_proved" or proof.without or proof.without_lemmas or proof.stopped:
        return ""
    if repair := _repair(proof):
        return _drop_refinements(proof) or repair
    obligations = [found.obligation for found in proof.open]
    facts = arithmetic_of(proof.protocol)
    if any(each.action == INITIATION or each.lemma in facts for each in obligations):
        return ""
    search = (
        f"to search for the missing lemmas: ionian prove {_reference(proof.protocol)} --suggest"
    )
    return lemmas_by_hand(proof.protocol) or search


def _repair(proof: Proof) -> str:
    """The command that repairs a proof. Empty unless it has the lemmas of a shipped one."""
    if proof.without or not extends_shipped_proof(proof.protocol):
        return ""
    spec = _shipped_name(proof.protocol) or _reference(proof.protocol)
    return f"if the edit is right, to repair the proof: ionian prove {spec} --suggest"


def lemmas_by_hand(protocol: type[Protocol]) -> str:
    """The manual's section for a spec whose lemmas `--suggest` cannot find; else empty."""
    from ionian.model_check.infer_lemmas import limits  # noqa: PLC0415  # another engine

    if limits.replicates_logs(protocol.ir) or limits.changes_members(protocol.ir):
        section = "Logs and membership changes"
    elif limits.is_too_large(protocol):
        section = "Write the lemmas"
    else:
        return ""
    page = with_paths("docs/how-to/prove-a-spec.md")
    return f'to write the missing lemmas: see "{section}" in {page}'


def _drop_refinements(proof: Proof) -> str:
    """The advice if a variant has lost only inherited lemmas and refinements; else empty."""
    lost = unproved(proof).difference(_inherited_lemmas(proof))
    if not lost or not lost <= {mapping.name for mapping in proof.protocol.ir.refinements}:
        return ""
    names = "".join(f'"{name}", ' for name in sorted(lost)).rstrip()
    return f"to give up the refinement that stays open: dropped_refinements = ({names})"


def _reference(protocol: type[Protocol]) -> str:
    """A proof's class, as a command names it."""
    return quoted(spec_reference(protocol))


def _shipped_name(protocol: type[Protocol]) -> str:
    return next((name for name in SHIPPED if protocol.__module__ == module_of(name)), "")


def _claims(protocol: type[Protocol]) -> list[str]:
    """What a whole proof is for: the properties and refinements, without the lemmas."""
    kinds = ("invariant", "action_property")
    own = [p.name for p in protocol.ir.properties if p.kind in kinds and not p.topic]
    refined = [f"refinement of {mapping.target.__name__}" for mapping in protocol.ir.refinements]
    return [*(stated.name for stated in in_order(protocol, own)), *refined]


def _print_extent(out: Console, proof: Proof) -> None:
    """Print what is proved."""
    protocol, selected = proof.protocol, proof.selection.lemmas
    if selected:
        needed = len({f.obligation.lemma for f in proof.outcomes}.difference(selected, [DEFINED]))
        put(
            out,
            f"checked: {', '.join(selected)}"
            + (f", and {counted(needed, 'lemma')} that this needs" if needed else ""),
            0,
        )
    else:
        put(out, f"checked: {', '.join(_claims(protocol))}", 0)
    if protocol.ir.switches:
        put(out, f"with and without: {', '.join(name for name, _ in protocol.ir.switches)}", 0)
    if letters := facts_of(protocol.ir).letters:
        each = (f"{name} is {text_of(threshold.test)}" for threshold, name in letters.items())
        put(out, f"thresholds: {'; '.join(each)}", 0)
    if facts := arithmetic_of(protocol):
        put(out, f"by arithmetic: {', '.join(facts)}", 0)


def print_open(out: Console, proof: Proof) -> str:
    """Print the open obligations, then a counterexample to induction.

    Returns the command that searches for the step's first state.
    """
    tried = [found for found in proof.open if found.result != "not tried"]
    for found in tried[:_LISTED]:
        changed = _change(proof, found.obligation.action)
        put(out, f"open: {_what_is_open(proof, found)}{changed}", 0, style="yellow")
        if found.result == "unknown" and found.tried is not None:
            put(out, _what_was_tried(found.obligation, found.tried), 2)
    if len(tried) > _LISTED:
        put(
            out, f"open: {number(len(tried) - _LISTED)} more (--stats shows all)", 0, style="yellow"
        )
    if proof.stopped:
        _print_unfinished(out, proof)
    _print_uses(out, proof, tried[:_LISTED])
    _print_searched(out, proof, [found.obligation for found in tried[:_LISTED]])
    for found in tried:
        if found.counterexample is not None:
            out.print()
            return _print_small_step(
                out, proof.protocol, proof.without, found.obligation, found.counterexample
            )
    if tried:
        stated: dict[str, ir.Property | ir.Refinement] = {
            r.name: r for r in proof.protocol.ir.refinements
        }
        stated.update({p.name: p for p in proof.protocol.ir.properties})
        for name in dict.fromkeys(
            f.obligation.lemma for f in tried[:_LISTED] if f.obligation.lemma in stated
        ):
            if not stated[name].doc:
                continue
            out.print()
            put(out, f"{name}  ({_place(stated[name].place)})", 0, style="bold")
            put(out, summary_of(stated[name].doc), 2)
        return _run_without(proof.protocol, proof.without)
    return ""


def _print_uses(out: Console, proof: Proof, tried: Sequence[Discharge]) -> None:
    """Z3 often decides at once with just the right lemmas, and the user may know them."""
    lemmas = {each.name: each for each in proof.protocol.ir.of_kind("invariant")}
    undecided = (f for f in tried if f.result == "unknown" and not lacked_memory(f.reason))
    begun = (f for f in proof.open if f.result == "not tried" and f.reason)
    names = (f.obligation.lemma for f in (*undecided, *begun))
    lemma = next((lemmas[name] for name in names if name in lemmas), None)
    if lemma and any(each.topic and each is not lemma for each in lemmas.values()):
        decorator = f'@lemma("{lemma.topic or "topic"}", uses=(...))'
        put(out, f"if you know which lemmas {lemma.name} needs, state it with {decorator}", 0)


def _print_unfinished(out: Console, proof: Proof) -> None:
    """Name what an interrupt has left open. What the solver has begun may be hard."""
    unfinished = [found for found in proof.open if found.result == "not tried"]
    for lead, was_begun in (("open, no answer yet", True), ("open, not tried", False)):
        labels = [f.obligation.label for f in unfinished if bool(f.reason) == was_begun]
        if len(labels) > _LISTED:
            labels[_LISTED:] = [f"and {number(len(labels) - _LISTED)} more"]
        if labels:
            put(out, f"{lead}: {', '.join(labels)}", 0, style="yellow")


def _print_searched(out: Console, proof: Proof, obligations: list[Obligation]) -> None:
    """Print the scopes in which some obligations have no counterexample, and how to try more."""
    by_scopes: dict[str, list[str]] = {}
    lacking = [each for each in obligations if each in proof.searched]
    for each in lacking:
        scopes = _scopes_in_short(proof.searched[each])
        if bounded := bounded_sets(proof.protocol, proof.searched[each]):
            scopes += f", and at most {LARGER_SLOTS} members in {' and in '.join(bounded)}"
        if any(p.name == each.lemma and p.on_step for p in proof.protocol.ir.properties):
            scopes += ", among the steps for which it is defined"
        by_scopes.setdefault(scopes, []).append(each.label)
    for scopes, names in by_scopes.items():
        put(out, f"no counterexample to {', '.join(names)} {scopes}", 0)
    if lacking and not claims_of(proof.protocol):  # `induct` would lack them
        sizes = next_cluster(proof.protocol, proof.without, proof.searched[lacking[0]])
        options = _options(proof.protocol, sizes, proof.without)
        out.print(Text(f"  to try larger sizes: ionian induct {options}"), soft_wrap=True)


def _scopes_in_short(scopes: Sequence[Mapping[str, int]]) -> str:
    """Such as `with node/term = 2/2, 3/2`."""
    if not scopes:
        return "was found in time"
    names = list(dict.fromkeys(name for scope in scopes for name in scope))
    rows = ("/".join(str(scope.get(name, "-")) for name in names) for scope in scopes)
    return f"with {'/'.join(names)} = {', '.join(rows)}"


def _options(protocol: type[Protocol], sizes: Mapping[str, int], without: frozenset[str]) -> str:
    """A spec at a scope, as a command takes it."""
    scope = "".join(f" {scope_option(name, protocol)} {size}" for name, size in sizes.items())
    removed = "".join(f" --without {rule}" for rule in sorted(without))
    return f"{_reference(protocol)}{scope}{removed}"


def _run_without(protocol: type[Protocol], without: frozenset[str]) -> str:
    """The command that shows what a removed rule prevents.

    Empty for a spec that is not shipped, and if no rule was removed.
    """
    shipped = _shipped_name(protocol)
    if not (without and shipped):
        return ""
    return f"to see a counterexample: ionian break {shipped} --rule {min(without)}"


def failure_of(protocol: type[Protocol], obligation: Obligation) -> str:
    """The sentence that an obligation fails."""
    action, lemma = obligation.action, obligation.lemma
    mapping = next((m for m in protocol.ir.refinements if m.name == lemma), None)
    if lemma == DEFINED:
        what = (
            f"{'a property' if action == IMPLICATION else action} evaluates an undefined "
            "expression; add a guard or a lemma"
        )
    elif mapping is not None:
        abstract = mapping.target.__name__
        what = (
            f"an initial state is not one of {abstract}"
            if action == INITIATION
            else f"{action} takes a step that {abstract} does not have"
        )
    elif action == INITIATION:
        what = f"{lemma} is false in an initial state"
    elif lemma in arithmetic_of(protocol):
        what = f"{lemma} is false for some sets or numbers"
    elif action == IMPLICATION:
        what = f"{lemma} does not follow from the lemmas and the theorems before it"
    else:
        what = f"{action} does not preserve {lemma}"
    return what


def _what_is_open(proof: Proof, found: Discharge) -> str:
    """An open obligation as a sentence. If the solver did not decide, also what to do."""
    what = failure_of(proof.protocol, found.obligation)
    if found.result != "unknown":
        # The solver's model may be infinite, or use an order that no real sort has.
        is_unconfirmed = found.counterexample is None and found.obligation in proof.searched
        return f"perhaps {what}" if is_unconfirmed else what
    if lacked_memory(found.reason):
        return f"perhaps {what}: not decided ({found.reason}); {MEMORY_ADVICE}"
    if isinstance(found.reason, ClockLimit):
        return f"perhaps {what}: stopped by {found.reason}; allow more with --timeout"
    late = found.reason in {
        "",
        "timeout",
        "canceled",
        "push canceled",
        "max. resource limit exceeded",
    }
    why = (
        f"within {proof.limits.timeout:g} s; allow more with --timeout, or"
        if late
        else f"({found.reason});"
    )
    counts = inventory_of(proof.protocol.ir).thresholds and not late
    fix = "check the thresholds, or add" if counts else "add"
    return f"perhaps {what}: not decided {why} {fix} a lemma that this step needs"


def _what_was_tried(obligation: Obligation, supports: Sequence[Support]) -> str:
    others = [[name for name in each if name != obligation.lemma] for each in supports]
    choices = [names for names in others if names]
    if not choices:
        return "tried: no other lemma, and all lemmas; small models suggest no choice among them"
    shortest = min(choices, key=len)
    return (
        f"tried: no other lemma, all lemmas, and {counted(len(choices), 'choice')} that small "
        f"models suggest, such as {', '.join(shortest)}"
    )


def _print_small_step(
    out: Console,
    protocol: type[Protocol],
    without: frozenset[str],
    obligation: Obligation,
    step: SmallStep,
) -> str:
    """Print a counterexample to induction.

    Returns the next command: it shows a counterexample, or searches for the first state.
    """
    cluster = protocol(Scope(**step.sizes), without=tuple(without))
    found = step.decoded(cluster)
    word = (
        f"{obligation.action} does not preserve" if found.steps else "This state does not satisfy"
    )
    start = (
        "an initial state"
        if obligation.action == INITIATION
        else "a state that satisfies all lemmas"
    )
    start += f" ({', '.join(f'{name}={size}' for name, size in step.sizes.items())})"
    print_counterexample_to_induction(out, protocol.ir, found, start, word, cluster)
    if not found.steps:
        return ""
    if broken := _run_without(protocol, without):
        return broken
    asked = "" if found.explanation is None else f" --property {obligation.lemma}"
    options = _options(protocol, step.sizes, without)
    return f"to see whether state 0 can be reached: ionian induct {options}{asked}"


def _meaning(proof: Proof) -> str:
    if proof.cross_check is not None and proof.cross_check.refutation is not None:
        found = proof.cross_check.refutation
        sizes = in_words(proof.protocol, found.trace.origin.scope.sizes)
        return refuted(found, _why_refuted(proof, found), sizes)
    if proof.stopped and not proof.open:
        return f"{proof.stopped} before CPython had searched small scopes"
    if proof.stopped:
        return f"{proof.stopped} with {counted(len(proof.open), 'obligation')} open"
    if proof.open:
        shown = any(
            f.counterexample is not None and f.counterexample.found["steps"] for f in proof.open
        )
        return _what_stays_open(proof) + (" (a bug only if state 0 is reachable)" if shown else "")
    if proof.selection.actions:
        return _part(proof)
    extent = scope_of(proof.protocol, proof.without)
    is_one_question = bool(claims_of(proof.protocol)) and len(proof.selection.lemmas) == 1
    holds = "the invariant is always true," if is_one_question else "the properties hold"
    return f"{'without this rule, ' if proof.without else ''}{holds} for {extent}"


def _why_refuted(proof: Proof, found: Refutation) -> str:
    if proof.open:
        return "no lemma can complete the proof"
    if isinstance(found.trace.origin.protocol, proof.protocol):
        return MISSED
    return "the run needs a switch that the proof leaves off"


def _what_stays_open(proof: Proof) -> str:
    """The number of open obligations.

    If a selected lemma only needs a lemma that is open: their names.
    """
    unproved = dict.fromkeys(f.obligation.lemma for f in proof.open)
    selected = proof.selection.lemmas
    if not selected or DEFINED in unproved or not unproved.keys().isdisjoint(selected):
        return f"{counted(len(proof.open), 'obligation')} open"
    return (
        f"{' and '.join(selected)} would follow from other lemmas, but {' and '.join(unproved)} "
        f"{'is' if len(unproved) == 1 else 'are'} not proved"
    )


def _part(proof: Proof) -> str:
    """What is proved if only some actions were checked."""
    actions = dict.fromkeys(f.obligation.action for f in proof.outcomes)
    steps = [name for name in actions if name not in (INITIATION, IMPLICATION)]
    checked = (["initial state"] if INITIATION in actions else []) + (
        [f"step of {' or '.join(steps)}"] if steps else []
    )
    if not checked:
        return (
            f"{' and '.join(proof.selection.lemmas) or 'every theorem'} follows from the lemmas, "
            "which were not checked"
        )
    return (
        f"no {' and no '.join(checked)} breaks {' or '.join(proof.selection.lemmas) or 'a lemma'}"
    )


def _place(place: ir.Place) -> str:
    return shown_place(place.file, place.line)


# --- The tables behind the verdict


def _print_stats(out: Console, proof: Proof) -> None:
    """Print the table of obligations, with one line for each lemma and one column for each action.

    Then the solver's figures.
    """
    results = {(f.obligation.action, f.obligation.lemma): f.result for f in proof.outcomes}
    actions, lemmas = (
        dict.fromkeys(action for action, _ in results),
        dict.fromkeys(lemma for _, lemma in results),
    )
    width = max(map(len, lemmas))
    out.print()
    out.print(
        Text(
            f"{'':{width}}  " + " ".join(f"{n:>2}" for n in range(1, len(actions) + 1)), style="dim"
        ),
        soft_wrap=True,
    )
    for lemma in lemmas:
        marks = (
            Text(*_MARKS[results[action, lemma]]) if (action, lemma) in results else Text(" ")
            for action in actions
        )
        line = Text(f"{lemma:{width}}   ") + Text("  ").join(marks)
        line.rstrip()
        out.print(line, soft_wrap=True)
    put(out, "actions: " + ", ".join(f"{n} {a}" for n, a in enumerate(actions, start=1)), 0)
    put(
        out,
        "· proved, x a counterexample to induction exists, ? not decided, - not tried",
        0,
        style="dim",
    )
    out.print()
    queries = sum(f.query_count for f in proof.outcomes if f.discharged)
    put(
        out,
        f"{number(queries)} queries proved; seed {proof.limits.seed}, "
        f"at most {proof.limits.timeout:g} s for each",
        0,
    )
    slowest = sorted(
        (f for f in proof.outcomes if f.result != "not tried"), key=lambda f: -f.seconds
    )[:_SLOWEST]
    if slowest:
        put(
            out,
            "slowest: " + ", ".join(f"{f.obligation.label} {duration(f.seconds)}" for f in slowest),
            0,
        )
