"""Lets even the smallest search by rounds use its workers."""

from contextlib import closing, contextmanager
from unittest.mock import patch

from ionian.model_check.explore.certify import round_workers
from ionian.model_check.explore.certify.checker.rounds import checking
from ionian.model_check.explore.certify.checker.rounds.processes import Processes
from ionian.model_check.explore.search.rounds import shared_sweep


@contextmanager
def workers_at_once():
    """Gives a list, which gets each job that a worker has completed."""
    done, results = [], Processes.results

    def recorded(self, program, work, jobs, *hooks):
        with closing(results(self, program, work, jobs, *hooks)) as found:
            for job, result in zip(jobs, found, strict=True):
                done.append(job)
                yield result

    with (
        patch.multiple(shared_sweep, STATES_TO_FORK=0, STATES_TO_SPAWN=0, BRANCHES_PER_JOB=9),
        patch.multiple(shared_sweep, FIRST_BOXES=2, _AFTER_VIOLATION=0),
        patch.multiple(checking, BOXES_FOR_TWO_WORKERS=0, BOXES_TO_SPAWN=0, BOXES_PER_JOB=29),
        patch.object(round_workers, "_is_command", lambda: True),
        patch.object(Processes, "results", recorded),
    ):
        yield done
