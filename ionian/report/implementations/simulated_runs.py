"""The result of `ionian run` in a simulated cluster, and its report."""

import traceback
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass

import click
from rich.console import Console

from ionian.conformance.oracles.describe import capitalized, describe_fault, name_nodes
from ionian.conformance.oracles.views import describe_node
from ionian.impl.simulation.cluster import SimulatedCluster
from ionian.impl.simulation.faults import Fault
from ionian.impl.simulation.history import Operation as ClientOperation
from ionian.impl.simulation.latency import MILLISECOND, SECOND
from ionian.impl.simulation.simulation import Simulation
from ionian.impl.simulation.workload import READS
from ionian.language.errors import shown_place
from ionian.model_check.histories import MODELS, Result
from ionian.model_check.shared.running.itf import Json
from ionian.model_check.shared.verdicts.verdict import EXIT_STATUS, BaseResult, as_json
from ionian.model_check.shared.words.caveats import NOT_COVERED, Caveat, not_covered
from ionian.model_check.shared.words.wording import counted, number
from ionian.report.implementations.files import print_caveats_of_runs
from ionian.report.implementations.histories import print_result
from ionian.report.shared.caveats import uncovered
from ionian.report.shared.printing import put, verdict_line

_FAULTS = 4
"""The number of faults shown with a violation."""
PATIENCE = 10
"""Seconds of simulated time, or 1,000 ticks, after which clients must have been served. A correct
cluster needs at most a fifth.
"""
_OUTCOMES = {"ok": "answered", "fail": "refused", "unknown": "without an answer"}
"""The outcomes of operations, in words."""


@dataclass
class Run(BaseResult):
    """A simulated run and its result. It is true only with exit status 0.

    Attributes:
        simulation: The cluster and its clients, at the end.
        faults: The injected faults.
        result: The verdict on the clients' history; None if a node raised an error.
        error: That error.
        unserved_from: The time since which the cluster has not served its clients, if it is
            stuck.
        change_completed: False if it serves them, but is stuck in a membership change.
    """

    simulation: Simulation
    faults: Sequence[Fault]
    result: Result | None = None
    error: Exception | None = None
    unserved_from: int | None = None
    change_completed: bool = True

    @property
    def verdict(self) -> str:
        """`diverges` for a fault of the cluster itself, else the verdict on the history."""
        if self.result is None or self.simulation.refused:
            return "diverges"
        if self.unserved_from is not None and self.result.verdict != "not_linearizable":
            return "diverges"
        return self.result.verdict

    @property
    def status(self) -> int:
        """The exit status."""
        return EXIT_STATUS[self.verdict]

    @property
    def caveats(self) -> tuple[Caveat, ...]:
        """Those of the history, and what a passing run leaves out."""
        if self.result is None or self.verdict == "diverges":
            return ()
        beyond = not_covered("skipped", "other seeds") if self else ()
        return (*self.result.caveats, *beyond)

    @property
    def has_leases(self) -> bool:
        """Whether leaders answer reads by leases."""
        return bool(self.simulation.cluster.settings.get("lease_ticks"))

    @property
    def outcomes(self) -> Counter[str]:
        """How many operations of clients were answered, refused, and left without an answer."""
        return Counter(_OUTCOMES[operation.outcome] for operation in self.simulation.history)

    def to_json(self) -> Json:
        """The run as `--json` writes it."""
        verdict = {"verdict": self.verdict, "caveats": as_json(self.caveats)}
        if self.result is None:
            error = f"{type(self.error).__name__}: {self.error}"
            return {"seed": self.simulation.seed, **verdict, "error": error}
        stuck = (
            "clients are not served"
            if self.change_completed
            else "a membership change does not complete"
        )
        return {
            "seed": self.simulation.seed,
            **self.result.to_json(),
            **verdict,
            "events": self.simulation.events,
            "refused": len(self.simulation.refused),
            "changes_of_members": self.simulation.operator.completed,
            "leases": self.has_leases,
            "operations": {name: self.outcomes[name] for name in _OUTCOMES.values()},
            **({} if self.unserved_from is None else {"error": stuck}),
        }


def print_runs(out: Console, done: Sequence[Run], full: bool, next_command: str) -> None:
    """Print the verdict, what it covers and what it does not, and the next command.

    For a run that fails, print the findings first.
    """
    last = done[-1]
    if (
        last.status == EXIT_STATUS["undecided"]
        and last.result is not None
        and last.result.objection
    ):
        print_result(out, last.result)
    elif last.status == EXIT_STATUS["undecided"]:
        out.print(
            verdict_line(
                "undecided",
                f"interrupted after {counted(len(done) - 1, 'run')}; no violation found in these",
            )
        )
    elif last.status:
        _print_finding(out, last, full)
    else:
        name, title = (
            last.simulation.cluster.protocol,
            MODELS[click.get_current_context().params["model"]].title,
        )
        out.print(
            verdict_line(
                "linearizable",
                f"{counted(len(done), 'run')} of {name}: clients saw one consistent {title}",
            )
        )
        nodes, faults = (
            counted(last.simulation.cluster.nodes, "node"),
            counted(sum(len(run.faults) for run in done), "injected fault"),
        )
        put(out, f"checked: {nodes}, {faults}; afterwards, clients were served", 0)
        if name == "raft":
            changes = counted(
                sum(run.simulation.operator.completed for run in done), "membership change"
            )
            leases = counted(sum(run.has_leases for run in done), "run")
            put(out, f"{changes}; {leases} with leases and drifting clocks", 2)
        elif leased := sum(run.has_leases for run in done):
            put(out, f"{counted(leased, 'run')} with leases and clock errors", 2)
        put(out, _operations(done), 0)
        print_caveats_of_runs(out, [run.caveats for run in done])
    if last:
        put(out, f"{NOT_COVERED}: {', '.join(uncovered(last.caveats))}", 0)
    if next_command:
        out.print(f"next: {next_command}", soft_wrap=True)


def _operations(runs: Sequence[Run]) -> str:
    """How many operations the clients of some runs started, and how these ended."""
    outcomes = sum((run.outcomes for run in runs), Counter[str]())
    return (
        f"{counted(outcomes.total(), 'client operation')}: "
        f"{', '.join(f'{number(outcomes[name])} {name}' for name in _OUTCOMES.values())}"
    )


def _print_finding(out: Console, run: Run, full: bool) -> None:
    """Print the findings of a run. The verdict comes last."""
    simulation, where = run.simulation, f"impl/{run.simulation.cluster.protocol.replace('-', '_')}"
    if full:
        put(out, str(simulation.cluster), 2, first=0)
        for fault in run.faults:
            put(out, str(fault), 2)
        out.print()
    if run.error is not None:
        _print_error(out, run.error)
        out.print(
            verdict_line(
                "diverges",
                f"{where}: a node failed with {type(run.error).__name__} (seed {simulation.seed})",
            )
        )
    elif simulation.refused:
        more = len(simulation.refused) - 1
        put(
            out,
            "A node rejected a message as invalid"
            f"{f'; {number(more)} more followed' if more else ''}:",
            0,
        )
        put(out, f"{capitalized(name_nodes(simulation.refused[0]))}.", 0, style="bold")
        if run.result is not None and run.result.verdict == "not_linearizable":
            put(out, "The history of the clients is not linearizable.", 0)
        out.print()
        out.print(
            verdict_line("diverges", f"{where}: a node rejected a message (seed {simulation.seed})")
        )
    elif (
        run.unserved_from is not None
        and run.result is not None
        and run.result.verdict != "not_linearizable"
    ):
        _print_stuck(out, simulation, run.unserved_from)
        task = "serve its clients" if run.change_completed else "complete a membership change"
        out.print(verdict_line("diverges", f"{where} does not {task} (seed {simulation.seed})"))
    elif run.result is not None:
        if run.result.violation is not None and not full:
            _print_faults(out, run, simulation.history[run.result.violation.operation.line - 1])
        _print_broken_bounds(out, simulation.cluster)
        print_result(out, run.result)


def _print_broken_bounds(out: Console, cluster: SimulatedCluster) -> None:
    """Say so if the clocks are worse than the leases assume."""
    drift, allowed = cluster.drift, cluster.settings.get("max_drift", 0)
    if drift is not None and drift > allowed:
        found = f"Clocks drift by up to {drift:.0%}"
        put(out, f"{found}, but the leases allow for {allowed:.0%} (max_drift).", 0)
    error, allowed = cluster.clock_error, cluster.settings.get("max_clock_error", 0) * cluster.tick
    if error is not None and error > allowed:
        found = f"Clocks are off by up to {error / MILLISECOND:g} ms"
        put(out, f"{found}, but the leases allow for {allowed / MILLISECOND:g} ms.", 0)


def _print_stuck(out: Console, simulation: Simulation, start: int) -> None:
    """Print the state of a stuck cluster, and what its clients have waited for since `start`."""
    put(out, "The nodes at the end:", 0)
    for n, host in simulation.hosts.items():
        for line in describe_node(n, host):
            put(out, line, 2)
    out.print()
    answered = {
        name: [
            operation.outcome == "ok"
            for operation in simulation.history
            if operation.invoked >= start and (operation.operation in READS) == reads
        ]
        for name, reads in (("write", False), ("read", True))
    }
    counts = " and ".join(
        f"{number(sum(found))} of {counted(len(found), name)}" for name, found in answered.items()
    )
    put(out, f"In the {PATIENCE} s after the last fault, {counts} were answered.", 0, style="bold")
    out.print()


def _print_faults(out: Console, run: Run, operation: ClientOperation) -> None:
    """Print the last faults before a response that does not fit."""
    assert operation.returned is not None, "a violation is a response"
    began = operation.invoked - SECOND
    near = [
        fault
        for fault in run.faults
        if fault.at <= operation.returned and getattr(fault, "until", fault.at) >= began
    ]
    if near:
        put(
            out,
            f"The violation is at {operation.returned / SECOND:.2f} s. The last faults before it:",
            0,
        )
        for fault in near[-_FAULTS:]:
            put(out, describe_fault(fault), 2)
        out.print()


def _print_error(out: Console, error: Exception) -> None:
    """Print an exception that a node has raised: the place, the event, and the message."""
    frame = traceback.extract_tb(error.__traceback__)[-1]
    put(out, f"{shown_place(frame.filename, frame.lineno or 0)}, in {frame.name}: {frame.line}", 2)
    for note in getattr(error, "__notes__", ()):
        put(out, note, 2)
    put(out, f"{type(error).__name__}: {error}", 0, style="bold")
    out.print()
