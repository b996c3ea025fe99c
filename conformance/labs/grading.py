"""Runs a stage of a lab."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager, nullcontext
from functools import partial

from ionian.conformance.campaign import Campaign
from ionian.conformance.labs.paxos_roles import installed
from ionian.conformance.labs.paxos_runs import PaxosLabCluster
from ionian.conformance.labs.raft_node import Node
from ionian.conformance.labs.raft_runs import RaftLabCluster
from ionian.conformance.labs.raft_spec import LabRaft
from ionian.conformance.labs.runs import SIZES, LabRuns
from ionian.conformance.labs.search.paxos import PaxosModel
from ionian.conformance.labs.search.raft import RaftModel
from ionian.conformance.labs.solution import Solution
from ionian.conformance.labs.stages import Stage
from ionian.conformance.own_raft.cleanup import one_run_at_a_time
from ionian.conformance.own_raft.limits import events_bounded
from ionian.conformance.own_raft.loading import reference_to
from ionian.spec.paxos import Paxos

_SECONDS = 2
"""The processor time after which a handler counts as endless."""


class _LabCampaign(Campaign):
    def nodes_of(self, seed: int) -> int:
        return SIZES[seed % len(SIZES)]

    def _announce(self, seed: int, finding: str) -> None:
        """The shortened run follows within seconds."""


@contextmanager
def loaded(solution: Solution, stage: Stage) -> Iterator[None]:
    """The context for all that executes the student's code. Raises IonianError."""
    with one_run_at_a_time(), events_bounded(_SECONDS, "let this loop end"), solution.imported():
        solution.demand_handlers(stage)
        with installed(solution, stage) if stage.lab == "paxos" else nullcontext():
            yield


def run_stage(solution: Solution, stage: Stage, seed: int) -> Campaign:
    """Within `loaded`: the runs of a stage, up to the first that fails."""
    settings: dict[str, object] = {"stage": stage}
    if stage.lab == "raft":
        settings["make_node"] = reference_to(partial(Node, solution.module.Node))
        raft = partial(RaftModel, stage, solution.module.Node)
        runs = LabRuns(RaftLabCluster, LabRaft, lambda _: {**settings}, {}, {}, model=raft)
    else:
        paxos = partial(PaxosModel, stage)
        runs = LabRuns(PaxosLabCluster, Paxos, lambda _: {**settings}, {}, {}, model=paxos)
    campaign = _LabCampaign(runs)
    campaign.go(range(seed * len(SIZES), (seed + 1) * len(SIZES)))
    return campaign
