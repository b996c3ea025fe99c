"""What `/metrics` shows. The names are etcd's, so its dashboards and alerts find them."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache

from grpc import StatusCode
from prometheus_client import CollectorRegistry, Counter, Histogram, ProcessCollector
from prometheus_client.core import CounterMetricFamily, GaugeMetricFamily, Metric
from prometheus_client.registry import Collector

from ionian.serve.services.member import Member
from ionian.serve.services.methods import Method, Streaming
from ionian.serve.services.watchers import Watchers

_SECONDS = (0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10)
_LABELS = ("grpc_type", "grpc_service", "grpc_method")


class Metrics(Collector):
    """The metrics of one member."""

    def __init__(self, member: Member, watchers: Watchers) -> None:
        self._member = member
        self._watchers = watchers
        registry = self.registry = CollectorRegistry()
        self._handled = Counter(
            "grpc_server_handled", "Ended calls.", (*_LABELS, "grpc_code"), registry=registry
        )
        self._seconds = Histogram(
            "grpc_server_handling_seconds",
            "Time of unary calls.",
            _LABELS,
            registry=registry,
            buckets=_SECONDS,
        )
        ProcessCollector(registry=registry)
        registry.register(self)

    def meter(self, method: Method) -> Meter:
        """What counts the calls of a method."""
        kind = "bidi_stream" if isinstance(method, Streaming) else "unary"
        labels = (kind, f"etcdserverpb.{method.service}", method.name)
        return Meter(self._handled, self._seconds, labels)

    def collect(self) -> Iterator[Metric]:
        """The member's present state."""
        member = self._member
        summary = member.summary
        status = member.replica.status()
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
            ("debugging_mvcc_watcher_total", "Watchers that are up to date.", len(self._watchers)),
        ):
            yield GaugeMetricFamily(f"etcd_{name}", meaning, value)
        yield GaugeMetricFamily("ionian_leases", "Leases.", summary.leases)
        changes = member.leader_changes
        yield CounterMetricFamily("etcd_server_leader_changes_seen", "New leaders.", changes)


class Meter:
    """Counts the calls of one method. It keeps its series, since a look-up costs more."""

    def __init__(self, handled: Counter, seconds: Histogram, labels: tuple[str, ...]) -> None:
        self._handled = cache(lambda code: handled.labels(*labels, _spelled(code)))
        self._seconds = cache(lambda: seconds.labels(*labels))

    def count(self, code: StatusCode, seconds: float | None = None) -> None:
        """A call has ended."""
        self._handled(code).inc()
        if seconds is not None:
            self._seconds().observe(seconds)


def _spelled(code: StatusCode) -> str:
    """A code as Go spells it."""
    exceptions = {StatusCode.OK: "OK", StatusCode.CANCELLED: "Canceled"}
    return exceptions.get(code) or code.name.title().replace("_", "")
