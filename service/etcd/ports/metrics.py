"""What `/metrics` shows. The names are etcd's, so its dashboards and alerts find them."""

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Iterator
from itertools import accumulate

from prometheus_client import CollectorRegistry, ProcessCollector
from prometheus_client.core import (
    CounterMetricFamily,
    GaugeMetricFamily,
    HistogramMetricFamily,
    Metric,
)
from prometheus_client.registry import Collector

from ionian.service.etcd.api.errors import Code
from ionian.service.etcd.ports.quotas import Quotas
from ionian.service.etcd.services.member import Member
from ionian.service.etcd.services.methods import Method, Streaming
from ionian.service.etcd.services.watchers import Watchers

_SECONDS = (0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10)
_LABELS = ("grpc_type", "grpc_service", "grpc_method")


class Metrics(Collector):
    """The metrics of one member."""

    def __init__(self, member: Member, watchers: Watchers, room: Quotas) -> None:
        self._member = member
        self._watchers = watchers
        self._quotas = room
        self._meters: dict[tuple[str, ...], Meter] = {}
        registry = self.registry = CollectorRegistry()
        ProcessCollector(registry=registry)
        registry.register(self)

    def meter(self, method: Method) -> Meter:
        """The counter for the calls of a method."""
        kind = method.kind if isinstance(method, Streaming) else "unary"
        labels = (kind, f"{method.package}.{method.service}", method.name)
        return self._meters.setdefault(labels, Meter())

    def collect(self) -> Iterator[Metric]:
        """The member's current state."""
        member = self._member
        summary = member.summary
        status = member.replica.status()
        lagging = sum(map(len, self._watchers.lagging))
        for name, meaning, value in (
            ("server_has_leader", "Whether a leader is known.", status.leader is not None),
            ("server_is_leader", "Whether this member leads.", status.role == "leader"),
            ("server_is_learner", "Whether this member is a learner.", status.role == "learner"),
            ("server_proposals_committed_total", "The commit index.", status.commit_index),
            ("server_proposals_applied_total", "The applied index.", status.applied_index),
            ("server_proposals_pending", "Commands and reads that wait.", status.pending),
            ("server_quota_backend_bytes", "The quota.", member.limits.quota_bytes),
            ("mvcc_db_total_size_in_bytes", "What counts for the quota.", summary.size),
            ("debugging_mvcc_keys_total", "Keys.", summary.keys),
            ("debugging_mvcc_current_revision", "The revision.", summary.revision),
            ("debugging_mvcc_compact_revision", "The last compaction.", max(summary.compacted, 0)),
            ("debugging_mvcc_watcher_total", "Watchers.", len(self._watchers) + lagging),
            ("debugging_mvcc_slow_watcher_total", "Watchers that read the history.", lagging),
        ):
            yield GaugeMetricFamily(f"etcd_{name}", meaning, value)
        yield GaugeMetricFamily("ionian_leases", "Leases.", summary.leases)
        changes = member.leader_changes
        yield CounterMetricFamily("etcd_server_leader_changes_seen", "New leaders.", changes)
        yield from self._calls()

    def _calls(self) -> Iterator[Metric]:
        room = self._quotas
        yield GaugeMetricFamily("ionian_open_calls", "Calls and streams.", room.calls)
        yield GaugeMetricFamily(
            "ionian_unfinished_request_bytes", "Parts of requests.", room.unfinished_bytes
        )
        handled = CounterMetricFamily(
            "grpc_server_handled", "Ended calls.", labels=(*_LABELS, "grpc_code")
        )
        times = HistogramMetricFamily(
            "grpc_server_handling_seconds", "Time of unary calls.", labels=_LABELS
        )
        bounds = [*(str(float(bound)) for bound in _SECONDS), "+Inf"]
        for labels, meter in self._meters.items():
            for code, count in meter.by_code.items():
                handled.add_metric((*labels, _go_name(code)), count)
            if any(meter.by_time):
                buckets = list(zip(bounds, accumulate(meter.by_time), strict=True))
                times.add_metric(labels, buckets, meter.seconds)
        yield handled
        yield times


class Meter:
    """Counts the calls of one method in plain numbers. Prometheus' own series take locks."""

    def __init__(self) -> None:
        self.by_code: dict[Code, int] = defaultdict(int)
        self.by_time = [0] * (len(_SECONDS) + 1)
        self.seconds = 0.0

    def count(self, code: Code, seconds: float | None = None) -> None:
        """A call has ended."""
        self.by_code[code] += 1
        if seconds is not None:
            self.by_time[bisect_left(_SECONDS, seconds)] += 1
            self.seconds += seconds


def _go_name(code: Code) -> str:
    """Go's name for a status code."""
    exceptions = {Code.OK: "OK", Code.CANCELLED: "Canceled"}
    return exceptions.get(code) or code.name.title().replace("_", "")
