"""Hypothesis sends the same requests to etcd and to Ionian.

Answers, revisions, events and errors must be equal.

Responses are compared on the wire: the same fields, equally often, in the same order.
The fields in `OWN_VALUES` and the remaining time of a lease must be present, but may differ.
Left out are the order within the lists in `UNORDERED`, how events are batched, and the faults of
etcd 3.4.23 that are named below.
"""

import json
from collections import Counter, defaultdict
from contextlib import ExitStack
from dataclasses import dataclass
from itertools import product
from urllib.error import HTTPError

import grpc
import pytest
from hypothesis import HealthCheck, settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, initialize, rule, run_state_machine_as_test

from benchmarks.serve.clusters import ETCD, IONIAN, Cluster, fetch, until
from tests.service.etcd import strategies as some
from tests.service.etcd import wire
from tests.service.etcd.clients import EVERYTHING, Client, Watch, etcdctl, needs_etcd
from tests.service.etcd.later_releases import in_any_release

pytestmark = [needs_etcd, pytest.mark.slow]

OWN_VALUES = {
    *("header.cluster_id", "header.member_id", "header.raft_term"),
    *("version", "hash"),
    *("dbSize", "dbSizeInUse", "leader", "raftIndex", "raftTerm", "raftAppliedIndex"),
    *("member.ID", "member.peerURLs", "members.ID", "members.peerURLs", "members.clientURLs"),
}
UNORDERED = ("keys", "leases", "members")
MEMBERSHIP_CHANGES = ("MemberAdd", "MemberPromote", "MemberRemove", "MemberUpdate")


class Pair:
    """etcd and Ionian.

    They keep their state from one example to the next, and so their revisions stay equal.
    """

    def __init__(self, nodes, clients):
        self.nodes = nodes
        self.clients = clients
        self.revision = 1
        self.compacted = 0
        self.seen = Counter()

    def call(self, name, **fields):
        fields = some.resolved(fields, self.revision)
        theirs, ours = (outcome(client, name, fields) for client in self.clients)
        if isinstance(ours, Refusal) or isinstance(theirs, Refusal):
            assert ours == theirs, (name, fields)
            self.seen[ours.text] += 1
            return
        assert comparable(name, ours) == comparable(name, theirs), (name, fields)
        self.revision = max(self.revision, ours.message.header.revision)
        if name == "Compact":
            self.compacted = fields["revision"]


@dataclass(frozen=True)
class Refusal:
    code: grpc.StatusCode
    text: str


def outcome(client, name, fields):
    try:
        if name in MEMBERSHIP_CHANGES:
            # etcd answers a change before its Raft knows that it is applied, and until then drops
            # the next one without an answer. A linearizable read waits for that.
            client.Range(key=b"a")
        if name == "LeaseKeepAlive":
            return client.renew(fields["ID"])[0]
        return getattr(client, name)(**fields)
    except grpc.RpcError as error:
        return Refusal(error.code(), error.details())


def comparable(name, response):
    """The fields of a response, as far as both servers must agree on them."""
    fields = wire.masked(response.fields(), OWN_VALUES)
    if name == "LeaseTimeToLive":
        lease = response.message
        if lease.grantedTTL and 0 <= lease.grantedTTL - lease.TTL < 300:
            fields = wire.masked(fields, {"TTL"})
    if name == "Alarm":  # etcd 3.4 forgets this header; later releases send it
        fields = [field for field in fields if field.path != "header"]
    for path in UNORDERED:
        fields = wire.sorted_at(fields, path)
    return fields


@pytest.fixture
def pair(tmp_path):
    with ExitStack() as opened:
        nodes = [
            opened.enter_context(Cluster(program, tmp_path / name, 1)).nodes[0]
            for name, program in (("etcd", ETCD), ("ionian", IONIAN))
        ]
        yield Pair(nodes, [opened.enter_context(wire.Client(node.client)) for node in nodes])
        assert "Traceback" not in nodes[1].log.read_text()


@dataclass(frozen=True)
class Event:
    revision: int
    field: wire.Field
    envelope: list[wire.Field]
    """The other fields of its response. The header's revision depends on the batch."""


def events_of(response):
    fields = wire.masked(comparable("Watch", response), {"header.revision"})
    events = [field for field in fields if field.path == "events"]
    envelope = [field for field in fields if field.path != "events"]
    revisions = [event.kv.mod_revision for event in response.message.events]
    return [Event(*both, envelope) for both in zip(revisions, events, strict=True)]


class Stream:
    """A stream of Watch, whose events are sorted by watcher."""

    def __init__(self, client):
        self.watch = Watch(client)
        self.events = defaultdict(list)

    def read(self):
        response = self.watch.next()
        self.events[response.message.watch_id] += events_of(response)
        return None if response.message.events else response

    def answer(self):
        while (response := self.read()) is None:
            pass
        return response

    def events_until(self, watcher, revision):
        events = self.events[watcher]
        while not events or events[-1].revision < revision:
            assert self.read() is None
        return self.events.pop(watcher)


class Requests(RuleBasedStateMachine):
    def __init__(self, pair):
        super().__init__()
        self.pair = pair
        self.streams = [Stream(client) for client in pair.clients]
        self.watchers = {}
        self.has_compacted_watcher = False
        for lease in some.LEASES:
            pair.call("LeaseRevoke", ID=lease)
        pair.call("DeleteRange", **EVERYTHING)

    def teardown(self):
        try:
            self.compare_events()
        finally:
            for stream in self.streams:
                stream.watch.__exit__()

    @initialize(
        keys=st.lists(
            st.tuples(st.sampled_from(some.KEYS), some.values, st.sampled_from([0, 0, 1])),
            min_size=3,
            max_size=7,
        )
    )
    def fill(self, keys):
        self.pair.call("LeaseGrant", ID=1, TTL=1000)
        for key, value, lease in keys:
            self.pair.call("Put", key=key, value=value, lease=lease)

    @rule(requests=st.lists(some.ranges, min_size=1, max_size=4))
    def range(self, requests):
        for request in requests:
            self.pair.call("Range", **request)

    @rule(request=some.puts)
    def put(self, request):
        self.pair.call("Put", **request)

    @rule(request=some.deletions)
    def delete(self, request):
        self.pair.call("DeleteRange", **request)

    @rule(request=some.txns)
    def txn(self, request):
        operations = list(some.operations(request))
        puts = [operation["request_put"] for operation in operations if "request_put" in operation]
        if any("request_delete_range" in operation for operation in operations):
            for put in puts:  # etcd crashes if the transaction deletes the key before
                put["ignore_value"] = put["ignore_lease"] = False
        self.pair.call("Txn", **request)

    @rule(compares=st.lists(some.compares, min_size=2, max_size=6))
    def compare_alone(self, compares):
        """Within a larger transaction, one false comparison hides the others."""
        for one in compares:
            self.pair.call("Txn", compare=[one])

    @rule(revision=some.revisions)
    def compact(self, revision):
        self.compare_events()  # etcd looks prev_kv up when it sends an event
        self.pair.call("Compact", revision=revision, physical=True)

    @rule(lease=some.leases, ttl=st.sampled_from([1000, 2000, 9_000_000_001]))
    def grant(self, lease, ttl):
        self.pair.call("LeaseGrant", ID=lease, TTL=ttl)

    @rule(lease=some.leases, name=st.sampled_from(["LeaseRevoke", "LeaseKeepAlive"]))
    def change_lease(self, lease, name):
        self.pair.call(name, ID=lease)

    @rule(lease=some.leases, keys=st.booleans())
    def read_leases(self, lease, keys):
        self.pair.call("LeaseTimeToLive", ID=lease, keys=keys)
        self.pair.call("LeaseLeases")

    def exchange(self, **request):
        for stream in self.streams:
            stream.watch.send(**request)
        return self.answer()

    def answer(self):
        theirs, ours = (stream.answer() for stream in self.streams)
        assert comparable("Watch", ours) == comparable("Watch", theirs)
        self.pair.seen[ours.message.cancel_reason] += 1
        return ours.message

    @rule(request=some.watches, ago=st.none() | st.integers(-1, 8))
    def watch(self, request, ago):
        start = 0 if ago is None else max(self.pair.revision - ago, 1)
        if start and start == self.pair.compacted:
            start += 1  # etcd loses a deletion at that very revision
        created = self.exchange(create_request=request | {"start_revision": start})
        if created.canceled:
            return
        if 0 < start < self.pair.compacted:
            assert self.answer().compact_revision
            self.pair.seen["a compacted watch"] += 1
            self.has_compacted_watcher = True
        else:
            self.watchers[created.watch_id] = request | {"start_revision": start}

    @rule(choice=st.integers(0, 5))
    def cancel(self, choice):
        if not self.watchers:
            return
        self.compare_events()
        watcher = sorted(self.watchers)[choice % len(self.watchers)]
        del self.watchers[watcher]
        self.exchange(cancel_request={"watch_id": watcher})
        if self.all_are_in_sync():
            self.pair.seen["progress"] += 1
            self.exchange(progress_request={})

    def all_are_in_sync(self):
        """Otherwise, only etcd 3.4.23 answers a request for progress.

        Later releases need a watcher, and each must have caught up, which its last event shows.
        One that a compaction has ended never does.
        """
        has_events = (set(each.get("filters", ())) != {0, 1} for each in self.watchers.values())
        return bool(self.watchers) and all(has_events) and not self.has_compacted_watcher

    def compare_events(self):
        """Give each watcher one more event, and compare all up to that one."""
        for watcher, request in self.watchers.items():
            key = request["key"] or b"\0"
            filters = set(request.get("filters", ()))
            if filters == {0, 1}:
                assert not any(stream.events[watcher] for stream in self.streams)
                continue
            self.pair.call("Put", key=key, value=b"last")
            if 0 in filters:
                self.pair.call("DeleteRange", key=key)
            theirs, ours = (
                stream.events_until(watcher, self.pair.revision) for stream in self.streams
            )
            assert ours == theirs
            self.pair.seen["events"] += len(ours)
        for (
            watcher,
            request,
        ) in self.watchers.items():  # the later watchers' events reach the earlier ones, too
            if set(request.get("filters", ())) != {0, 1} and len(self.watchers) > 1:
                self.drain(watcher)

    def drain(self, watcher):
        ours = self.streams[1]
        ours.watch.send(
            progress_request={}
        )  # unlike etcd's answer, Ionian's follows all earlier events
        ours.answer()
        if events := ours.events.pop(watcher, None):
            assert self.streams[0].events_until(watcher, events[-1].revision) == events


def compare(pair, examples):
    chosen = settings(
        max_examples=examples,
        stateful_step_count=40,
        suppress_health_check=list(HealthCheck),
        phases=["generate"],
        database=None,
    )
    run_state_machine_as_test(lambda: Requests(pair), settings=chosen)
    print(f"revision {pair.revision}: {dict(pair.seen)}")  # noqa: T201  # shown with -s
    assert pair.seen["events"]


def test_random_requests(pair):
    compare(pair, 30)


@pytest.mark.long
def test_many_random_requests(pair):
    compare(pair, 500)
    for words in (
        "a compacted watch",
        "progress",
        "has been compacted",
        "future revision",
        "lease not found",
        "key not found",
        "duplicate key",
        "duplicate watch",
    ):
        assert any(words in seen for seen in pair.seen), f"never seen: {words}"


def test_what_few_random_requests_may_miss(pair):
    requests = Requests(pair)
    try:
        requests.fill([(b"a", b"x", 0), (b"b", b"x", 1), (b"a", b"y", 1), (b"c", b"", 0)])
        requests.compact(some.Ago(2))
        for ago in (3, 1, None):
            requests.watch(EVERYTHING | {"prev_kv": True}, ago)
        requests.range([EVERYTHING | {"revision": some.Ago(ago)} for ago in range(-1, 4)])
        requests.put({"key": b"missing", "ignore_value": True})
        requests.change_lease(1, "LeaseRevoke")
    finally:
        requests.teardown()
    assert pair.seen["a compacted watch"] == pair.seen["etcdserver: key not found"] == 1


def test_a_request_for_progress(pair):
    requests = Requests(pair)
    try:
        for key in (b"a", b"b"):
            requests.watch({"key": key}, None)
        requests.cancel(0)
    finally:
        requests.teardown()
    assert pair.seen["progress"] == 1


def test_limits_and_rare_errors(pair):
    def puts(count, prefix=b""):
        return [{"request_put": {"key": b"%b%d" % (prefix, number)}} for number in range(count)]

    for revision in (-1, 0, 0, 1, 1, 2):
        pair.call("Compact", revision=revision)
    for count in (128, 129):
        pair.call("Txn", success=puts(count))
        pair.call("Txn", compare=[{"key": b"a"}] * count)
        pair.call(
            "Txn", failure=[*puts(99), {"request_txn": {"success": puts(count - 100, b"in")}}]
        )
    for size in ((1536 << 10) - 100, 1536 << 10):
        pair.call("Put", key=b"large", value=bytes(size))
        pair.call("Txn", success=[{"request_put": {"key": b"large", "value": bytes(size)}}])
    pair.call("Txn", success=puts(1) * 2)
    pair.call("Txn", success=[*puts(1), {"request_delete_range": {"key": b"0"}}])
    for lease, ttl in enumerate((-1, 0, 1, 2, 3, 9_000_000_000), 1):
        pair.call("LeaseGrant", ID=lease, TTL=ttl)
    pair.call("LeaseRevoke", ID=0)
    pair.call("MemberRemove", ID=5)
    pair.call("MemberPromote", ID=5)
    pair.call("MoveLeader", targetID=5)
    for urls in ([], ["nonsense"], ["ftp://127.0.0.1:1"]):
        pair.call("MemberAdd", peerURLs=urls)
    assert {
        "etcdserver: too many operations in txn request",
        "etcdserver: request is too large",
    } <= set(pair.seen)


def test_credentials_and_an_empty_watch_request_do_no_harm(pair):
    pair.call("Authenticate", password="x")
    assert pair.seen["etcdserver: authentication is not enabled"] == 1
    for node in pair.nodes:
        assert etcdctl(node.client, "--user=root:x", "put", "a", "b").endswith("OK\n")
        with Client(node.client) as client, Watch(client) as watch:
            watch.create(key=b"a")
            watch.send()
            assert watch.create(key=b"b").created
            client.Put(key=b"a", value=b"c")
            assert watch.events(1)[0].kv.value == b"c"


def test_every_kind_of_comparison(pair):
    pair.call("LeaseGrant", ID=2, TTL=1000)
    for key, value, lease in ((b"a", b"", 0), (b"b", b"x", 0), (b"b", b"y", 2)):
        pair.call("Put", key=key, value=value, lease=lease)
    spans = ((b"a", b""), (b"b", b""), (b"c", b""), (b"a", b"\0"), (b"c", b"\0"))
    for target, field in enumerate(
        ("version", "create_revision", "mod_revision", "value", "lease")
    ):
        for (key, end), result, operand in product(
            spans, range(4), (b"", b"x", b"y") if field == "value" else range(5)
        ):
            pair.call(
                "Txn",
                compare=[
                    {
                        "key": key,
                        "range_end": end,
                        "target": target,
                        "result": result,
                        field: operand,
                    }
                ],
            )


def test_the_alarm(pair):
    pair.call("Put", key=b"a")
    for action in ("ACTIVATE", "ACTIVATE", "GET", "DEACTIVATE", "DEACTIVATE", "GET"):
        pair.call("Alarm", action=action, memberID=7, alarm="NOSPACE")
        pair.call("Put", key=b"b")
        pair.call("LeaseGrant", ID=pair.revision, TTL=1000)
        pair.call("Txn", failure=[{"request_put": {"key": b"c"}}])
        pair.call("Txn", success=[{"request_delete_range": {"key": b"a"}}])
    assert pair.seen["etcdserver: mvcc: database space exceeded"] == 9


def test_the_status_without_keys_with_keys_and_with_an_alarm(pair):
    pair.call("Status")
    pair.call("Put", key=b"a")
    pair.call("Status")
    pair.call("Alarm", action="ACTIVATE", memberID=7, alarm="NOSPACE")
    pair.call("Status")


def test_hashes_and_defragmenting(pair):
    for _ in range(4):
        pair.call("Put", key=b"a")
    pair.call("HashKV")
    pair.call("Compact", revision=3, physical=True)
    for revision in (0, 2, 4, 5, 6):  # etcd 3.4.23 refuses the compacted revision itself
        pair.call("HashKV", revision=revision)
    pair.call("Hash")
    pair.call("Defragment")
    pair.call("MemberUpdate", ID=5, peerURLs=[f"http://{pair.nodes[0].client}"])


def test_responses_that_are_encoded_in_parts(pair):
    for batch in range(20):
        keys = [b"%02d/%03d" % (batch, number) for number in range(128)]
        puts = [{"request_put": {"key": key, "value": bytes(2000)}} for key in keys]
        pair.call("Txn", success=puts)
    page = EVERYTHING | {"limit": 2500}
    pair.call("Range", **page)
    pair.call("Txn", success=[{"request_txn": {"success": [{"request_range": page}]}}])
    pair.call("DeleteRange", **EVERYTHING, prev_kv=True)
    assert pair.revision == 22


def test_fragments(pair):
    def fragments(client):
        with Watch(client) as watch:
            watch.create(**EVERYTHING, prev_kv=True, fragment=True, watch_id=7)
            client.DeleteRange(**EVERYTHING)
            return [comparable("Watch", watch.next()) for _ in range(3)]

    for key in (b"a", b"b", b"c"):
        pair.call("Put", key=key, value=bytes(1400 << 10))
    theirs, ours = map(fragments, pair.clients)
    assert ours == theirs


def life_of_a_second_member(program, root):
    """The responses while a learner joins, is promoted and is removed. Then the first moves."""
    responses = []

    def call(node, name, **fields):
        def accepted():  # etcd refuses changes until its members have been connected for a while
            with wire.Client(node.client) as client:
                response = outcome(client, name, fields)
            return None if isinstance(response, Refusal) else response

        response = until(accepted)
        responses.append(comparable(name, response))
        return response.message

    with Cluster(program, root, 1) as cluster:
        (first,) = cluster.nodes
        second = cluster.add()
        first_id = call(first, "MemberList").members[0].ID
        call(first, "MoveLeader", targetID=first_id)
        added = call(first, "MemberAdd", peerURLs=[f"http://{second.peer}"], isLearner=True)
        both = ",".join(f"{node.name}=http://{node.peer}" for node in cluster.nodes)
        cluster.start(second, f"--initial-cluster={both}", "--initial-cluster-state=existing")
        until(second.is_healthy)
        with wire.Client(first.client) as client:
            until(lambda: all(member.name for member in client.MemberList().message.members))
        call(second, "Status")
        call(first, "MemberPromote", ID=added.member.ID)
        call(first, "MemberRemove", ID=added.member.ID)
        call(first, "MemberUpdate", ID=first_id, peerURLs=[f"http://{second.peer}"])
    return responses


def test_membership_changes(tmp_path):
    theirs = life_of_a_second_member(ETCD, tmp_path / "etcd")
    assert life_of_a_second_member(IONIAN, tmp_path / "ionian") == theirs


GATEWAY_CALLS = [
    ("kv/put", {"key": "YQ==", "value": "/w==", "prev_kv": True}),
    ("lease/grant", {"ID": "5", "TTL": 1000}),
    ("kv/put", {"key": "YQ==", "lease": 5, "prevKv": True}),
    ("kv/range", {"key": "AA==", "range_end": "AA==", "sort_order": "DESCEND", "sort_target": 3}),
    (
        "kv/txn",
        {
            "compare": [
                {"key": "YQ==", "target": "CREATE", "result": "GREATER", "createRevision": 0}
            ],
            "success": [{"requestRange": {"key": "YQ=="}}],
        },
    ),
    ("lease/keepalive", {"ID": 5}),
    ("lease/leases", {}),
    ("kv/lease/timetolive", {"ID": 6}),
    ("watch", {"create_request": {"key": "YQ==", "start_revision": 1}}),
    ("kv/lease/revoke", {"ID": 5}),
    ("kv/deleterange", {"key": "YQ=="}),
    ("kv/compaction", {"revision": 3}),
    ("kv/range", {"key": "YQ==", "revision": 2}),
    ("kv/put", {}),
    ("lease/revoke", {"ID": 5}),
    ("lease/grant", {"ID": 1, "TTL": 1000}),
    ("lease/grant", {"ID": 1, "TTL": 1000}),
]


def test_the_gateway(pair):
    def without_ids(found):
        return {
            name: type(value) if name in ("cluster_id", "member_id", "raft_term") else value
            for name, value in found.items()
        }

    def post(node, path, fields):
        try:
            response = fetch(f"http://{node.http}/v3/{path}", json.dumps(fields).encode())
        except HTTPError as error:
            response = error
        with response:
            return response.status, [
                json.loads(response.readline(), object_hook=without_ids)
                for _ in range(1 + (path == "watch"))
            ]

    for path, fields in GATEWAY_CALLS:
        theirs, ours = (post(node, path, fields) for node in pair.nodes)
        assert in_any_release(*ours) == in_any_release(*theirs), path
