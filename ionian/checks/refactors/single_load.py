"""`--against REV --load LOAD`: compares the recovery under one load, and checks nothing else."""

from ionian.checks.refactors.recovery import Extent, Recovery
from ionian.checks.refactors.refactor import revision_of
from ionian.conformance.campaign import Campaign
from ionian.conformance.refactor_check.recovery.comparison import with_seeds
from ionian.conformance.refactor_check.recovery.loads import parse_load
from ionian.errors import IonianError
from ionian.model_check.shared.words.caveats import obstacle


class SingleLoad:
    """Runs the load with all seeds. Raises IonianError for a wrong load, core or revision."""

    def __init__(
        self, campaign: Campaign, revision: str, text: str, *, accepts_slower: bool
    ) -> None:
        load = parse_load(text)
        system = campaign.system
        self.recovery = Recovery(
            campaign, revision_of(system, revision), is_accepted=accepts_slower
        )
        if self.recovery.extent is Extent.NO_LOG:
            raise IonianError(f"--load: {system.place} replicates no log; name raft or multi-paxos")
        comparison = self.recovery.comparison
        failed = (each for each in with_seeds(load) if comparison.pair(each).has_failed)
        counted = next(failed, load)
        comparison.count(counted, comparison.pair(counted))
        self.recovery.extent = Extent.COMPARED
        self.result = comparison.result(load) if comparison.compared else None
        """None if a version cannot run the load."""
        if self.result is not None and self.result.worse:
            comparison.worsenings.append(self.result)

    @property
    def verdict(self) -> str:
        """`no violation found` or `inconclusive`."""
        is_open = self.result is None or obstacle(self.recovery.caveats) is not None
        return "inconclusive" if is_open else "no violation found"

    def to_json(self) -> dict[str, object]:
        """The keys of the whole check that apply, and the figures as `result`."""
        recovery = self.recovery
        compared = recovery.to_json() | {"result": self.result and self.result.to_json()}
        revision = {"revision": recovery.revision.name, "commit": recovery.revision.commit}
        return {
            "implementation": recovery.campaign.system.name,
            "verdict": self.verdict,
            "caveats": [caveat.to_json() for caveat in recovery.caveats],
            "against": revision | {"recovery": compared},
        }
