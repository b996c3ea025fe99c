"""Checks that the working tree recovers about as fast as a revision."""

from collections.abc import Iterable, Iterator
from contextlib import closing, suppress
from enum import Enum
from importlib import import_module
from itertools import batched

from ionian.conformance.campaign import Campaign
from ionian.conformance.refactor_check.differential.loading import Copy
from ionian.conformance.refactor_check.recovery.comparison import SEEDS_TO_CONFIRM, Comparison, Pair
from ionian.conformance.refactor_check.recovery.figures import THRESHOLDS
from ionian.conformance.refactor_check.recovery.loads import MIN_NODES, draw_load
from ionian.conformance.refactor_check.recovery.timed_run import HOSTS, Core
from ionian.conformance.refactor_check.source_diff.revision import Revision
from ionian.model_check.shared.words.caveats import Caveat
from ionian.model_check.shared.words.wording import counted
from ionian.platforms.progress import doing

_LOADS_FOR_A_SEED = 4
_QUICK_LOADS = 12
_LOADS_FOR_A_WORKER = 6


class Extent(Enum):
    """Whether recovery was compared. The other values say why it was not."""

    COMPARED = "compared"
    NO_LOG = "the core replicates no log"
    TOO_FEW_NODES = f"the loads need {MIN_NODES} nodes"
    SAME_CODE = "the code has not changed"
    SAME_OUTPUTS = "no output differs in the short test"
    ENDED_EARLY = "the check ended early"


class Recovery:
    """The comparison of recovery. With `is_accepted`, a clear worsening is only a note."""

    def __init__(self, campaign: Campaign, revision: Revision, *, is_accepted: bool) -> None:
        self.campaign = campaign
        self.revision = revision
        self.is_accepted = is_accepted
        protocol = campaign.system.cluster.package().rpartition(".")[2]
        options = campaign.system.fixed
        self.extent = Extent.ENDED_EARLY if protocol in HOSTS else Extent.NO_LOG
        copy = Copy(revision.files)
        old = Core(copy.module, protocol, options)
        new = Core(import_module, protocol, options)
        self.comparison = Comparison(old, new, copy.as_written)

    def compare_drawn_loads(self, seeds: Iterable[int]) -> None:
        """Each seed has loads of its own, so the time is in proportion to that of the runs."""
        campaign = self.campaign
        comparison = self.comparison
        if campaign.nodes is not None and campaign.nodes < MIN_NODES:
            self.extent = Extent.TOO_FEW_NODES
            return
        numbers = [_LOADS_FOR_A_SEED * seed + n for seed in seeds for n in range(_LOADS_FOR_A_SEED)]
        loads = [draw_load(number, campaign.nodes) for number in numbers]
        loads = loads[:_QUICK_LOADS] if campaign.quick else loads
        shares = [*batched(loads, _LOADS_FOR_A_WORKER, strict=False)]

        def work(share: int) -> list[Pair]:
            return [comparison.pair(load) for load in shares[share]]

        with suppress(Exception):  # each load reports the error
            comparison.old.module("ionian.impl.host")  # once, instead of in each worker
        with doing(f"comparing recovery with {self.revision}"):
            with closing(campaign.in_workers(work, range(len(shares)))) as results:
                for share, pairs in zip(shares, results, strict=False):  # a worker may keep dying
                    for load, pair in zip(share, pairs, strict=True):
                        comparison.count(load, pair)
            if not campaign.stopped:
                comparison.find_worsenings(loads)
                self.extent = Extent.COMPARED

    @property
    def finding(self) -> str:
        """The result in a few words."""
        comparison = self.comparison
        if self.extent is not Extent.COMPARED:
            return f"not compared: {self.extent.value}"
        if not comparison.compared:
            return "no load could be compared"
        worse = "clearly worse in some of" if comparison.worsenings else "not clearly worse in"
        return f"{worse} {counted(comparison.compared, 'load')}"

    @property
    def caveats(self) -> Iterator[Caveat]:
        """A worsening, and the loads that a version cannot run."""
        comparison = self.comparison
        place = self.campaign.system.place
        if comparison.failing is not None:
            what = f"{place} raises an error under a load that {self.revision} can run"
            yield Caveat("skipped", what, effect="not_green")
        if comparison.worsenings:
            what = f"{place} recovers clearly worse than {self.revision}"
            if self.is_accepted:
                yield Caveat("switched_off", f"accepted: {what}", routine=True)
            else:
                yield Caveat("skipped", what, effect="not_green")
        if loads := comparison.obstacles.total():
            yield Caveat("skipped", f"{self.revision} cannot run {counted(loads, 'load')}")

    def to_json(self) -> dict[str, object]:
        """The whole comparison."""
        comparison = self.comparison
        failing = self.comparison.failing
        return {
            "status": self.extent.name.lower(),
            "loads": comparison.compared,
            "not_compared": dict(comparison.obstacles),
            "thresholds": {name: threshold._asdict() for name, threshold in THRESHOLDS.items()},
            "seeds": SEEDS_TO_CONFIRM,
            "worsenings": [result.to_json() for result in comparison.worsenings],
            "accepted": self.is_accepted,
            "failure": failing and {"load": str(failing.load), "error": failing.error},
        }
