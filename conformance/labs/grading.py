"""Runs a stage of a lab."""

import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager, nullcontext
from functools import partial
from typing import NamedTuple

from ionian.conformance.campaign import Campaign
from ionian.conformance.labs.paxos_roles import installed
from ionian.conformance.labs.paxos_runs import PaxosLabCluster, arose_in_a_handler
from ionian.conformance.labs.raft_node import Node
from ionian.conformance.labs.raft_runs import RaftLabCluster
from ionian.conformance.labs.raft_spec import LabRaft
from ionian.conformance.labs.runs import SIZES, LabRuns
from ionian.conformance.labs.search.paxos import PaxosModel
from ionian.conformance.labs.search.raft import RaftModel
from ionian.conformance.labs.solution import Solution
from ionian.conformance.labs.stages import Stage
from ionian.conformance.labs.value_types import WrongValue
from ionian.conformance.labs.watchdog import Watchdog
from ionian.conformance.oracles.checks import Kind
from ionian.conformance.oracles.liveness import Stuck
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.conformance.own_raft.cleanup import one_run_at_a_time
from ionian.conformance.own_raft.limits import events_bounded
from ionian.conformance.own_raft.loading import reference_to
from ionian.errors import IonianError
from ionian.spec.paxos import Paxos

_SECONDS = 2
"""The processor time after which a handler counts as endless."""


class Grade(NamedTuple):
    """The verdict on a stage, and the reason if it has not passed."""

    verdict: str
    reason: str = ""


class _LabCampaign(Campaign):
    def nodes_of(self, seed: int) -> int:
        return SIZES[seed % len(SIZES)]

    def _announce(self, seed: int, kind: Kind) -> None:
        """The shortened run follows within seconds."""


def _warn(error: IonianError) -> None:
    sys.stderr.write(f"error: {error}\n")


@contextmanager
def loaded(
    solution: Solution, stage: Stage, give_up: Callable[[IonianError], object] | None = None
) -> Iterator[None]:
    """The context for all that executes the student's code. Raises IonianError.

    Another thread calls `give_up` if a handler cannot be stopped. By default, it prints the error.
    """
    with (
        one_run_at_a_time(),
        # Only a signal ends a computation within one instruction, such as a huge power.
        events_bounded(_SECONDS, "let this loop end"),
        Watchdog(solution, _SECONDS, give_up or _warn).watching(),
        solution.imported(),
        _mistakes_reported(solution),
    ):
        solution.demand_handlers(stage)
        with installed(solution, stage) if stage.lab == "paxos" else nullcontext():
            yield


@contextmanager
def _mistakes_reported(solution: Solution) -> Iterator[None]:
    """A student's mistake can also fail between runs, for example when a report repeats one."""
    try:
        yield
    except IonianError, SystemExit, KeyboardInterrupt:
        raise
    except BaseException as error:
        if shared := solution.shared_state():
            raise IonianError(f"{solution.name}: a run cannot be repeated, and {shared}") from None
        if solution.frames_of(error) or isinstance(error, WrongValue):
            raise solution.described(error) from None
        if isinstance(error, RefinementViolation):
            fix = "keep all state in the node or in `self.disk`, and none in files or modules"
            raise IonianError(f"{solution.name}: a new node has an old state; {fix}") from None
        raise


def is_error_of_the_grader(error: Exception, solution: Solution, stage: Stage) -> bool:
    """Whether a run has ended with an error that shows no mistake of the student.

    Only the Paxos lab can tell, because it checks all results of a handler as soon as it returns.
    """
    if stage.lab != "paxos" or isinstance(error, RefinementViolation | Stuck):
        return False
    return not (arose_in_a_handler(error) or solution.frames_of(error))


def run_stage(solution: Solution, stage: Stage, seed: int) -> Campaign:
    """Within `loaded`: the runs of a stage, up to the first that fails."""
    settings: dict[str, object] = {"stage": stage}
    if stage.lab == "raft":
        settings["make_node"] = reference_to(partial(Node, solution.module.Node))
        raft = partial(RaftModel, stage, solution.module.Node)
        runs = LabRuns(RaftLabCluster, LabRaft, lambda _: {**settings}, {}, {}, model=raft)
    else:
        settings["late_fields"] = solution.late_fields
        paxos = partial(PaxosModel, stage)
        runs = LabRuns(PaxosLabCluster, Paxos, lambda _: {**settings}, {}, {}, model=paxos)
    campaign = _LabCampaign(runs)
    campaign.go(range(seed * len(SIZES), (seed + 1) * len(SIZES)))
    return campaign
