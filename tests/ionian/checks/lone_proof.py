"""The proof of a check, without its other stages."""

from ionian.checks.jobs import jobs_of
from ionian.checks.listener import Listener
from ionian.checks.proof import begin_proof
from ionian.model_check.explore.common.contract import Options


def proof_of(spec, listener=None, *, in_this_process=False):
    with jobs_of(spec, Options(), listener or Listener(), works_ahead=False) as jobs:
        return begin_proof(spec, (), Options(), jobs, in_this_process=in_this_process).finish()
