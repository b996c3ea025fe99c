"""Fills in the formulas and tables of the chapters in `proofs/chapters/`.

The prose stays as it is. Everything between `<!-- include: KIND ... -->` and `<!-- end -->` is
replaced, so that it cannot differ from the source:

- `source SPEC NAME ...`: methods of a shipped spec or its proof, without their docstrings, and
  links to them. SPEC may also be a class in `proofs/chapters/`, as `module:Class`.
- `rules PROPERTY`: where the spec and the code enforce the rules of a property.
- `run PROPERTY NUMBER`: one of the runs that break it. `choosable-run` adds the choosable entries.
- `tables PROPERTY`: its rules and all its runs.
- `one-page-run NAME`: a run from `proofs/raft/one_page/runs.py`.
  `one-page-choosable-run` adds the choosable entries.
- `model-run NAME`: a run from `proofs/chapters/runs.py`.
- `model-rules module:Class ...`: where the code enforces the rules of a chapter's own models.
- `code module:name ...`: functions of `impl/raft`.
- `query module:Class ACTION LEMMA PART ...`: parts of an exported query.
"""

import re
from collections.abc import Callable
from pathlib import Path

from ionian.folders import folder_of
from ionian.generate import chapter_models, chapter_query, rule_pages
from ionian.generate.clone import require_clone
from ionian.generate.source_links import link_to_line
from ionian.language.values.context import activate
from ionian.model_check.explain_proofs.definitions import defined
from ionian.model_check.explain_proofs.markdown import Section, as_code, table
from ionian.model_check.explain_proofs.stored_runs import take
from ionian.model_check.shared.explaining.columns import Columns
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.proofs import SHIPPED, shipped_proof
from ionian.proofs.chapters.runs import model_named
from ionian.proofs.raft.one_page import runs
from ionian.shipped_proofs.properties import BY_SPEC
from ionian.shipped_proofs.property_cards import property_cards
from ionian.spec.language import IonianError, Protocol, State, quorums

FOLDER = folder_of("proofs") / "chapters"
_INCLUDE = re.compile(r"(<!-- include: (\S+) (.*?) -->\n).*?(<!-- end -->)", re.DOTALL)
_CHOOSABLE = "choosable entries"


def filled(page: Path) -> str:
    """The text of a page, with the present source in its includes."""

    def include(found: re.Match[str]) -> str:
        begin, kind, arguments, end = found.groups()
        return f"{begin}\n{_KINDS[kind](*arguments.split())}\n\n{end}"

    return _INCLUDE.sub(include, page.read_text(encoding="utf-8"))


def _source(spec: str, *names: str) -> str:
    if ":" in spec:
        # A chapter's model is shown with the guards that it adds to an inherited action.
        texts = [defined(model_named(spec), name).texts[0] for name in names]
    else:
        protocol = shipped_proof(spec) if spec in SHIPPED else find_protocol(spec)
        # The last text is the spec's own action, without the history that the proof adds to it.
        texts = [defined(protocol, name).texts[-1] for name in names]
    links = (
        f"[`{name}`]({link_to_line(FOLDER, text.start)})"
        for name, text in zip(names, texts, strict=True)
        if text.start
    )
    code = "\n\n".join(text.source for text in texts)
    return f"```python\n{code}\n```\n\nSource: {', '.join(links)}"


def _section(name: str) -> Section:
    spec = next(spec for spec in BY_SPEC if name in (record.name for record in BY_SPEC[spec]))
    proof = shipped_proof(spec)
    return Section(
        property_cards(proof)[name],
        FOLDER.parents[1],
        lambda rule: f"../{spec}/{rule_pages.link_to(proof, rule)}",
        f"../{spec}/lemmas.md",
    )


def _run(name: str, number: str, *, with_choosable: bool = False) -> str:
    section = _section(name)
    run = section.card.run(section.card.record.scenarios[int(number) - 1])
    if run is None:
        raise IonianError(f"run {number} of {name} no longer breaks that property")
    rows = section.rows(run)
    if with_choosable:
        cluster, states = run.broken_lemmas.proof, run.broken_lemmas.run.states
        column = [_CHOOSABLE, *(_choosable(cluster, states[end.step]) for end in run.phase_ends)]
        rows = [[*row[:-1], cell, row[-1]] for row, cell in zip(rows, column, strict=True)]
    return table(rows)


def _one_page_run(name: str, *, with_choosable: bool = False) -> str:
    scenario = runs.BY_NAME[name]
    without = (scenario.without,) if scenario.without else ()
    cluster = shipped_proof("one-page-raft")(scenario.scope, without=without)
    run, columns = take(cluster, scenario.steps), Columns(cluster)
    if len(run.steps) < len(scenario.steps):
        raise IonianError(f"one-page-raft refuses the step {scenario.steps[len(run.steps)]}")
    rows = [["step", *columns.names, "what happens", _CHOOSABLE]]
    step = 0
    for phase in scenario.phases:
        step += len(phase.steps)
        state = run.states[step]
        cells = as_code(columns.cells(run.initial, state))
        rows.append([str(step), *cells, phase.says, _choosable(cluster, state)])
    return table(rows if with_choosable else [row[:-1] for row in rows])


def _choosable(cluster: Protocol, state: State) -> str:
    """The entries that the proof's own definition calls choosable."""
    activate(cluster.context)
    frame, node = cluster.frame(state), type(Columns(cluster).elements[0])
    terms = [
        f"that of term {term}"
        for term, log in state["leader_log"].items()
        for i in log.indices()
        if log[i].term == term and any(frame.choosable(term, i, q) for q in quorums(node))
    ]
    return ", ".join(terms) or "none"


_KINDS: dict[str, Callable[..., str]] = {
    "source": _source,
    "rules": lambda name: _section(name).rules(),
    "run": _run,
    "choosable-run": lambda name, number: _run(name, number, with_choosable=True),
    "tables": lambda name: _section(name).text(),
    "one-page-run": _one_page_run,
    "one-page-choosable-run": lambda name: _one_page_run(name, with_choosable=True),
    "model-run": chapter_models.run_table,
    "model-rules": chapter_models.rules_table,
    "code": chapter_models.code,
    "query": chapter_query.excerpt,
}


def main() -> None:
    """Write the chapters."""
    require_clone()
    for page in sorted(FOLDER.glob("*.md")):
        page.write_text(filled(page), encoding="utf-8")
