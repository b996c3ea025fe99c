"""The report of `ionian why LEMMA`.

It shows a counterexample to induction, and then the lemma's place in the proof.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from rich.console import Console

from ionian.language import ir
from ionian.language.errors import shown_place
from ionian.language.values import show
from ionian.language.values.context import activate
from ionian.model_check.explain_proofs.broken_lemmas import BrokenLemmas
from ionian.model_check.explain_proofs.definitions import helpers_in
from ionian.model_check.explain_proofs.property_record import Property
from ionian.model_check.prove.counterexamples.cti_records import Confirmed
from ionian.model_check.prove.hints.proof_hints import hints_file_of
from ionian.model_check.prove.lemma_dependencies.needs import Link
from ionian.model_check.prove.lemma_dependencies.why import Why
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.model_check.prove.proof_obligations.obligations import IMPLICATION
from ionian.model_check.shared.explaining.focus import body_of, narrow
from ionian.model_check.shared.words.wording import abridged, listed
from ionian.report.counterexamples.broken_lemmas import print_broken_lemmas
from ionian.report.counterexamples.columns import print_columns
from ionian.report.counterexamples.questions import diagram_with_answers
from ionian.report.explanations.property import print_chapter, print_formula
from ionian.report.shared.printing import put
from ionian.spec.language import Map, Protocol, State

_MAX_OPEN = 4
_MAX_NEIGHBOURS = 5


def print_why(
    out: Console,
    found: Why,
    run: BrokenLemmas | None = None,
    records: Sequence[Property] = (),
    *,
    stats: bool = False,
    formula: str = "",
) -> None:
    """Print the whole answer. The explanation comes last, so that it stays on the screen.

    A run that shows the lemma's purpose replaces the solver's step, unless `stats` asks for both.
    """
    stated = found.stated
    is_telling = run is not None and (run.effects_of(stated.name) or not found.needed_by)
    if stats or not is_telling:
        if found.example is None:
            put(out, _no_example(found), 0)
        else:
            _print_example(out, found.example)
        out.print()
    if run is not None:
        _print_run(out, found, run)
        out.print()
    print_place_in_proof(out, found)
    out.print()
    print_formula(out, stated.name, formula)
    _print_statement(out, found, records)


def print_why_briefly(out: Console, found: Why, records: Sequence[Property]) -> None:
    """Print a lemma, and the names of its neighbours in the proof."""
    _print_open(out, found)
    _print_statement(out, found, records)
    out.print()
    neighbours = {
        "its proof uses": [link.lemma for link in found.needs],
        "used to prove": [link.obligation.lemma for link in found.needed_by],
        "rules that it depends on": [f'"{_written(found, rule)}"' for rule in found.rules],
    }
    for relation, names in neighbours.items():
        if distinct := [name for name in dict.fromkeys(names) if name != DEFINED]:
            put(out, f"{relation}: {', '.join(abridged(distinct, _MAX_NEIGHBOURS))}", 0)
    put(
        out,
        "--full adds the formula, the complete lists, and what fails without this lemma",
        0,
        style="dim",
    )


def _print_statement(out: Console, found: Why, records: Sequence[Property]) -> None:
    stated = found.stated
    place = shown_place(stated.place.file, stated.place.line)
    put(out, f"{stated.name}  ({place})", 0, style="bold")
    says, _, reason = (" ".join(part.split()) for part in stated.doc.partition("\n\n"))
    for paragraph in filter(None, (says, reason)):
        put(out, paragraph, 0, first=2)
    if helpers := helpers_in(stated):
        put(out, f"its definitions: {', '.join(helpers)}", 0)
    print_chapter(out, next((r.chapter for r in records if r.claims_with(stated.name)), ""))
    if claims := [f"{r.name} (claim {n})" for r in records for n in r.claims_with(stated.name)]:
        put(out, f"in the argument for: {', '.join(claims)}", 0)


def _print_run(out: Console, found: Why, run: BrokenLemmas) -> None:
    """Print a run from the initial state, up to the first consequence of the broken lemma."""
    name, trace = found.stated.name, run.run
    breakage, effects = run.of_lemma(name), run.effects_of(name)
    assert breakage is not None, "the run was chosen because it breaks the lemma"
    effect = next(
        (e for e in effects if e.lemma in run.chain()), effects[0] if effects else breakage
    )
    rules = [f'"{_written(found, rule)}"' for rule in trace.origin.without]
    cause = f"without {listed(rules)}" if rules else "with quorums that do not intersect"
    put(out, f"Run: {cause}, step {breakage.step} breaks {name}.", 0, style="bold")
    print_columns(out, diagram_with_answers(run.proof, trace.until(effect.step)))
    condition, values = where_false(run.proof, name, trace.states[: breakage.step + 1])
    put(out, f"After step {breakage.step}, this is false{f' for {values}' if values else ''}:", 0)
    put(out, condition, 2, style="yellow")
    if effects:
        action = trace.steps[effect.step - 1][0].action
        put(out, f"Without {name}, {action} breaks {effect.lemma} (step {effect.step}).", 0)
    elif breakage.causes:
        print_broken_lemmas(out, run)


def _written(found: Why, rule: str) -> str:
    """A rule in words. The IR lacks an assumption about quorums, since no guard names it."""
    return dict(found.protocol.ir.rules).get(rule, rule.replace("-", " "))


def print_place_in_proof(out: Console, found: Why) -> None:
    """Print what a lemma needs and what needs it, and where these lists come from."""
    _print_links(out, found)
    _print_open(out, found)
    if found.from_hints and not found.open:
        source = f"The lists are from {hints_file_of(found.protocol).name}."
        put(out, f"{source} `ionian prove` checks the proof with Z3.", 0, style="dim")


def _print_open(out: Console, found: Why) -> None:
    if found.open:
        names = ", ".join(abridged([f"{o.action}/{o.lemma}" for o in found.open], _MAX_OPEN))
        put(out, f"not proved, so these lists may lack lemmas: {names}", 0, style="yellow")
        put(out, "`ionian prove` shows which steps are open", 0, style="dim")


def _print_links(out: Console, found: Why) -> None:
    """Print what the lemma needs and what needs it, each with the actions that are concerned."""
    needs = _by_lemma([(link.lemma, link) for link in found.needs])
    users = _by_lemma([(link.obligation.lemma, link) for link in found.needed_by])
    put(out, f"The place of {found.stated.name} in the proof:", 0, style="bold")
    for links, strong, weak in ((needs, "needs", "uses"), (users, "needed by", "used by")):
        if not links:
            put(out, f"{strong}: no other lemma", 0)
        for word, is_needed in ((strong, True), (weak, False)):
            names = [
                name for name in links if any(link.needed for link in links[name]) == is_needed
            ]
            if names:
                put(
                    out,
                    f"{word}:" if is_needed else f"{word} (no step shows that this is needed):",
                    0,
                )
            for name in names:
                actions = [
                    link.obligation.action for link in links[name] if link.needed == is_needed
                ]
                where = ", ".join("in the same state" if a == IMPLICATION else a for a in actions)
                put(
                    out, f"{'no expression is undefined' if name == DEFINED else name} ({where})", 2
                )
    for rule in found.rules:
        put(out, f"depends on the rule: {_written(found, rule)}", 0)


def _by_lemma(links: Sequence[tuple[str, Link]]) -> Mapping[str, list[Link]]:
    found: dict[str, list[Link]] = {}
    for name, link in links:
        found.setdefault(name, []).append(link)
    return found


def _no_example(found: Why) -> str:
    name = found.stated.name
    if found.needs or found.needed_by or found.open:
        return f"No counterexample to induction was found without {name}."
    return f"No obligation fails without {name}: the proof of no other lemma assumes it."


def _print_example(out: Console, found: Confirmed) -> None:
    """Print the heading, the first state, the step, and what is false before and after it."""
    question, cluster = found.question, found.cluster
    goal = question.obligation.lemma
    put(out, _heading(found), 0, style="bold")
    sizes = ", ".join(f"{sort}={size}" for sort, size in cluster.scope.sizes.items())
    put(out, f"   0  a state ({sizes}), like the initial state except:", 6, first=0)
    for line in _differences(cluster.initial_states()[0], found.states[0], _read_variables(found)):
        put(out, line, 8)
    for lost in question.lost[:1]:
        _print_false(out, found, lost, found.states[:1])
    for step in found.steps:
        put(out, f"   1  {step}", 6, first=0)
        for line in found.states[0].diff(found.states[1]) if found.states[1:] else ():
            put(out, line, 8)
    if any(prop.name == goal for prop in cluster.ir.safety_properties):
        _print_false(out, found, goal, found.states)
    others = (
        "All lemmas hold"
        if question.rule
        else f"The other lemmas that {'this step' if found.steps else goal} uses hold"
    )
    put(out, f"CPython confirms this. {others} in state 0.", 0)
    put(out, "The solver chose state 0; it need not be reachable.", 0, style="dim")


def _heading(found: Confirmed) -> str:
    question = found.question
    action, goal = question.obligation.action, question.obligation.lemma
    if question.rule:
        missing = f'the rule "{dict(found.cluster.ir.rules)[question.rule]}"'
    else:
        missing, *theorems = question.lost
        missing += f" (and so without {listed(theorems)})" if theorems else ""
    if goal == DEFINED:
        return (
            f"Without {missing}, {'a property' if action == IMPLICATION else action} evaluates an "
            "undefined expression:"
        )
    for mapping in found.cluster.ir.refinements:
        if mapping.name == goal:
            return (
                f"Without {missing}, {action} takes a step that {mapping.target.__name__} "
                "does not have:"
            )
    if action == IMPLICATION:
        return f"Without {missing}, {goal} does not follow:"
    return f"Without {missing}, {action} breaks {goal}:"


def _print_false(out: Console, found: Confirmed, name: str, states: tuple[State, ...]) -> None:
    condition, values = where_false(found.cluster, name, states)
    put(out, f"{name} is false{f' for {values}' if values else ''}:", 6, style="yellow")
    put(out, condition, 8, style="yellow")


def where_false(cluster: Protocol, name: str, states: Sequence[State]) -> tuple[str, str]:
    """The part of a property that is false at the end, and the values of its variables.

    The part is in the property's own words: a helper that it calls is not opened.
    """
    prop = next(prop for prop in cluster.ir.safety_properties if prop.name == name)
    activate(cluster.context)
    frames = [cluster.frame(state) for state in states[-1 - prop.on_step :]]
    body = body_of(type(cluster), name, frames)
    if body is None:
        return name, ""
    part = narrow(replace(body, states=()), False)
    values = ", ".join(f"{bound} = {show(part.names[bound])}" for bound in part.bound)
    return part.failure, values


def _read_variables(found: Confirmed) -> set[str]:
    """The variables that the step, the lost lemma or the goal read."""
    protocol, question = found.cluster.ir, found.question
    named = [
        p.body
        for p in protocol.safety_properties
        if p.name in (*question.lost, question.obligation.lemma)
    ]
    if len(named) <= len(question.lost):
        return {variable.name for variable in protocol.variables}  # the goal is not a property
    actions = [protocol.action(step.action) for step in found.steps]
    return ir.reads(*named, *actions)


def _differences(initial: State, state: State, read: set[str]) -> Iterator[str]:
    """What differs from the initial state, a line for each variable that is read."""
    unread = []
    for name, value in state.items():
        if value == initial[name]:
            continue
        if name not in read:
            unread.append(name)
        elif isinstance(value, Map):
            yield ", ".join(
                f"{name}[{_key(key)}] = {show(new)}" for key, _, new in initial[name].changes(value)
            )
        else:
            yield f"{name} = {show(value)}"
    if unread:
        yield f"(not read here: {', '.join(unread)})"


def _key(key: object) -> str:
    return ", ".join(map(show, key)) if isinstance(key, tuple) else show(key)
