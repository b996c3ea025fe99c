"""`ionian run raft --real` and `--virtual`: run replicas, and check their history and trace."""

import asyncio
import logging
import shutil
import tempfile
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from rich.console import Console
from rich.text import Text

from ionian.cli.shared.files import write_json
from ionian.impl.simulation.history import to_text
from ionian.model_check import histories
from ionian.model_check.shared.running.itf import Json
from ionian.model_check.shared.verdicts.verdict import EXIT_STATUS, BaseResult, as_json
from ionian.model_check.shared.words.caveats import NOT_COVERED, Caveat, not_covered
from ionian.model_check.shared.words.wording import counted, number
from ionian.model_check.traces.ionian.merge import merge
from ionian.model_check.traces.validate import check_trace
from ionian.model_check.traces.verdict import CLIENTS_NOT_CHECKED
from ionian.model_check.traces.verdict import Result as TraceResult
from ionian.platforms.files import write_file
from ionian.platforms.progress import live
from ionian.report.implementations.files import print_caveats_of_runs
from ionian.report.implementations.histories import print_result
from ionian.report.implementations.traces import print_trace_result
from ionian.report.shared.caveats import uncovered
from ionian.report.shared.printing import console, put, verdict_line
from ionian.service.replica.tasks import logger
from ionian.service.replica.testing import real_run
from ionian.service.replica.testing.real_run import Outcome
from ionian.service.replica.testing.virtual import run as virtual_run

type Plan = real_run.Plan | virtual_run.Plan

_EVENT_LOG = "story.txt"
_HISTORY = "history.ndjson"
_TRACE = "trace.ndjson"
_SEARCH_SECONDS = 600
_OUTCOMES = {"ok": "answered", "fail": "refused", "unknown": "without an answer"}
_BEYOND_REAL = not_covered("skipped", "power loss (a kill loses no unsynced data)", "other timings")
_BEYOND_VIRTUAL = not_covered(
    "skipped", "TLS", "races between threads", "the time that computing takes"
)
_UNCHECKED = Caveat("skipped", "the run left no history or no trace to check", effect="not_green")


@dataclass
class _Run(BaseResult):
    """A run, and the results of its checks. A run without any operation has none."""

    plan: Plan
    root: Path
    outcome: Outcome
    history: histories.Result | None = None
    trace: TraceResult | None = None

    @property
    def seed(self) -> int:
        return self.plan.seed

    @property
    def findings(self) -> list[str]:
        return [self.outcome.error] if self.outcome.error else self.outcome.miscounted()

    @property
    def verdict(self) -> str:
        if self.findings:
            return "diverges"
        if self.history is None or self.trace is None:
            return "undecided"
        verdicts = (self.history.verdict, self.trace.verdict)
        return min(verdicts, key=lambda verdict: (1, 3, 0).index(EXIT_STATUS[verdict]))

    @property
    def caveats(self) -> tuple[Caveat, ...]:
        if self.findings:
            return ()
        if self.history is None or self.trace is None:
            return (_UNCHECKED,)
        # The history shows what the clients have read.
        of_trace = (caveat for caveat in self.trace.caveats if caveat != CLIENTS_NOT_CHECKED)
        beyond = _BEYOND_REAL if isinstance(self.plan, real_run.Plan) else _BEYOND_VIRTUAL
        return (*self.history.caveats, *of_trace, *(beyond if self else ()))

    def to_json(self) -> Json:
        return {
            "seed": self.seed,
            "verdict": self.verdict,
            "caveats": as_json(self.caveats),
            "findings": list(self.findings),
            "history": None if self.history is None else self.history.verdict,
            "trace": None if self.trace is None else self.trace.verdict,
            "events": 0 if self.trace is None else self.trace.valid_events,
            "kills": self.outcome.kills,
            "faults": dict(self.outcome.faults),
            "operations": dict(_operations([self])),
        }


def run_real(
    plan: Plan,
    runs: int,
    history_file: Path | None,
    trace_file: Path | None,
    json_file: Path | None,
) -> int:
    """Run until one run fails, and keep its files. Returns the status."""
    done: list[_Run] = []
    with live(console(stderr=True), Text, "starting the nodes") as progress:
        for seed in range(plan.seed, plan.seed + runs):
            root = Path(tempfile.mkdtemp(prefix="ionian-real-"))
            try:
                done.append(_run(replace(plan, seed=seed), root, progress))
            except KeyboardInterrupt:
                done.append(_Run(replace(plan, seed=seed), root, Outcome()))
            for name, file in ((_HISTORY, history_file), (_TRACE, trace_file)):
                if file is not None and (root / name).exists():
                    write_file(file, (root / name).read_text(encoding="utf-8"))
            if not done[-1]:
                break
            shutil.rmtree(root)
            done[-1].outcome.story.clear()
    write_json(json_file, [run.to_json() for run in done])
    status = EXIT_STATUS[done[-1].verdict]
    if status:
        _print_failure(console(), plan, done)
    else:
        _print_success(console(), plan, done)
    return status


def _simulate(plan: virtual_run.Plan, root: Path) -> Outcome:
    level = logger.level
    logger.setLevel(logging.INFO)  # the event log then shows leaders and connections
    try:
        outcome = virtual_run.run(replace(plan, traces=root / "traces"))
    finally:
        logger.setLevel(level)
    write_file(root / _EVENT_LOG, "".join(f"{line}\n" for line in outcome.story))
    return outcome


def _run(plan: Plan, root: Path, progress: Callable[[str], object]) -> _Run:
    def show(outcome: Outcome) -> None:
        faults = counted(outcome.faults.total(), "fault")
        progress(f"seed {plan.seed}: {faults}, {counted(outcome.kills, 'kill')}")

    if isinstance(plan, virtual_run.Plan):
        outcome = _simulate(plan, root)
    else:
        running = real_run.run(plan, root, show)
        outcome = asyncio.run(running)
    run = _Run(plan, root, outcome)
    files = [file for file in sorted(root.glob("traces/*")) if file.stat().st_size]
    if not run.outcome.history or not files:
        return run
    progress(f"seed {plan.seed}: checking the history and the trace")
    model = histories.MODELS[plan.model]
    write_file(root / _HISTORY, to_text(run.outcome.history))
    history = histories.read_history(root / _HISTORY, "ionian", model)
    run.history = histories.check_history(history, model, _SEARCH_SECONDS, existing_data=False)
    with (root / _TRACE).open("w", encoding="utf-8") as merged:
        merged.writelines(f"{line.rstrip()}\n" for line in merge(files))
    run.trace = check_trace(root / _TRACE)
    return run


def _operations(runs: Sequence[_Run]) -> dict[str, int]:
    outcomes = Counter[str]()
    for run in runs:
        outcomes.update(operation.outcome for operation in run.outcome.history)
    return {words: outcomes[outcome] for outcome, words in _OUTCOMES.items()}


def _print_success(out: Console, plan: Plan, done: Sequence[_Run]) -> None:
    runs = counted(len(done), "run")
    summary = f"{runs} of {_system(plan)}: no command was lost or applied twice"
    out.print(verdict_line("linearizable", summary))
    faults = sum((run.outcome.faults for run in done), Counter[str]())
    counts = (f"{kind} {number(faults[kind])}" for kind in plan.faults)
    kinds = ", ".join(counts) or "none"
    kills = counted(sum(run.outcome.kills for run in done), "kill")
    is_real = isinstance(plan, real_run.Plan)
    served = f", {kills}; afterwards," if is_real else "; during each fault and after it,"
    put(out, f"checked: {counted(plan.nodes, 'node')}{served} clients were served", 0)
    put(out, f"faults: {kinds}", 0)
    outcomes = [f"{number(found)} {words}" for words, found in _operations(done).items()]
    put(out, f"client operations: {', '.join(outcomes)}", 0)
    events = sum(run.trace.valid_events for run in done if run.trace is not None)
    put(out, f"trace: {counted(events, 'event')} match the spec", 0)
    print_caveats_of_runs(out, [run.caveats for run in done])
    put(out, f"{NOT_COVERED}: {', '.join(uncovered(done[-1].caveats))}", 0)


def _system(plan: Plan) -> str:
    return "real processes" if isinstance(plan, real_run.Plan) else "simulated replicas"


def _print_failure(out: Console, plan: Plan, done: Sequence[_Run]) -> None:
    run = done[-1]
    if run.history is not None and EXIT_STATUS[run.history.verdict]:
        print_result(out, run.history)
    if run.trace is not None and EXIT_STATUS[run.trace.verdict]:
        print_trace_result(out, run.trace)
    if run.findings:
        for finding in run.findings[:5]:
            put(out, finding, 0, style="bold")
        findings = counted(len(run.findings), "finding")
        out.print(verdict_line("diverges", f"{_system(plan)}: {findings} (seed {run.seed})"))
    elif run.history is None:
        runs = counted(len(done) - 1, "run")
        out.print(
            verdict_line("undecided", f"interrupted after {runs}; no violation found in these")
        )
    kept = "folders, logs" if isinstance(plan, real_run.Plan) else f"event log (see {_EVENT_LOG})"
    out.print(Text(f"The {kept} and traces of this run are in {run.root}"), soft_wrap=True)
