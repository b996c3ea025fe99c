"""The tables and excerpts for the chapters that have a model of their own."""

import inspect
import pkgutil
import textwrap
from pathlib import Path

from ionian.folders import folder_of
from ionian.model_check.explain_proofs.markdown import as_code, table
from ionian.model_check.shared.explaining.columns import Columns
from ionian.model_check.shared.running.trace import Trace
from ionian.proofs.chapters.runs import RUNS, model_named
from ionian.shipped_proofs.rules.excerpts import guards, marks
from ionian.spec.language import Protocol

_ROOT = folder_of("proofs").resolve().parent
_NOT_IN_CODE = {
    "commit before a change": "not needed",
    "clock drift is bounded": "assumed",
}


def run_table(name: str) -> str:
    """A run of `proofs/chapters/runs.py`, with one row for each phase."""
    run = RUNS[name]
    cluster, trace = run.replay()
    columns = Columns(cluster)
    false_from = {watched: _first_false(cluster, trace, watched) for watched in run.watched}
    rows = [["step", *columns.names, "what happens", "what becomes false"]]
    step = 0
    for phase in run.phases:
        steps = range(step + 1, step + len(phase.steps) + 1)
        step = steps[-1]
        cells = as_code(columns.cells(trace.initial, trace.states[step]))
        broken = as_code(watched for watched in run.watched if false_from[watched] in steps)
        rows.append([str(step), *cells, phase.says, ", ".join(broken)])
    return table(rows if run.watched else [row[:-1] for row in rows])


def _first_false(cluster: Protocol, trace: Trace, name: str) -> int:
    (stated,) = (stated for stated in cluster.ir.properties if stated.name == name)
    states = trace.states
    for step in range(1, len(states)):
        arguments = (states[step - 1], states[step]) if stated.on_step else (states[step],)
        if not cluster.holds(stated, *arguments):
            return step
    raise ValueError(f"the run no longer breaks {name}")


def rules_table(*models: str) -> str:
    """The lines of `impl/raft` that keep the rules which these models add to their bases."""
    lines: dict[str, str] = {}
    for model in map(model_named, models):
        own_file = Path(inspect.getfile(model)).resolve()
        for rule_id, rule in model.ir.rules:
            if any(guard.file.resolve() == own_file for guard in guards(model, rule_id)):
                links = [_link(m.excerpt.file, m.excerpt.line) for m in marks("raft", rule)]
                lines[rule] = ", ".join(links) or _NOT_IN_CODE[rule]
    return table([["the rule", "in the code"], *([f'"{r}"', cell] for r, cell in lines.items())])


def code(*functions: str) -> str:
    """Functions of `impl/raft`, each given as `module:name`, below a link to the first."""
    found = [pkgutil.resolve_name(f"ionian.impl.raft.{name}") for name in functions]
    link = _link(Path(inspect.getfile(found[0])), found[0].__code__.co_firstlineno)
    source = "\n".join(textwrap.dedent(inspect.getsource(function)) for function in found)
    return f"{link}:\n\n```python\n{source}```"


def _link(file: Path, line: int) -> str:
    return f"[{file.name}:{line}](../../{file.resolve().relative_to(_ROOT).as_posix()}#L{line})"
