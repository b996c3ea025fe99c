"""The store as the state machine of `ionian run raft`, with a watcher on each simulated node."""

import json

import pytest

from ionian.cli.main import run
from ionian.impl.simulation import simulation
from ionian.impl.simulation.machines import Reply, decode
from ionian.service.etcd.api import messages as pb
from ionian.service.etcd.services.task_helpers import Turn
from ionian.service.etcd.services.watchers import Watcher, Watchers
from ionian.service.etcd.store import commands
from ionian.service.etcd.store.store import Store
from ionian.service.replica.machine import values


class Register:
    """Each operation is a transaction. The store also keeps each client's last reply."""

    def __init__(self):
        self.store = Store()
        self.watchers = Watchers()
        self.watchers.add(
            Watcher(0, pb.WatchCreateRequest(key=b"\0", range_end=b"\0"), self, start=2)
        )
        self.revisions = []
        self.restores = 0

    def deliver(self, watcher, news, positions):
        self.revisions += sorted({news.changes.revisions[position] for position in positions})

    def notice(self):
        self.watchers.notice(self.store)
        while self.watchers._backlog:
            work = self.watchers._dispatch(self.watchers._backlog.popleft(), Turn())
            list(work.__await__())  # its pauses need no event loop

    def get(self, key):
        found = pb.RangeResponse.FromString(self.store.range(pb.RangeRequest(key=key.encode())))
        return json.loads(found.kvs[0].value) if found.kvs else None

    def query(self, request):
        return self.get(f"key/{request.key}")

    def apply(self, command):
        request = decode(command)
        session = f"client/{request.client}"
        last = self.get(session)
        if last is None or last[1] < request.sequence:
            self.store.apply(
                commands.encode(commands.Txn(self.txn(request, session).SerializeToString()))
            )
            self.notice()
        return Reply(*self.get(session))

    def txn(self, request, session):
        def put(key, value):
            return {"request_put": {"key": key.encode(), "value": json.dumps(value).encode()}}

        def reply(result):
            return put(session, [request.client, request.sequence, result])

        key = f"key/{request.key}"
        if request.operation == "read":
            return pb.TxnRequest(success=[reply(self.query(request))])
        if request.operation == "write":
            return pb.TxnRequest(success=[put(key, *request.arguments), reply(None)])
        expected, new = request.arguments
        holds = (
            {"version": 0}
            if expected is None
            else {"target": "VALUE", "value": json.dumps(expected).encode()}
        )
        return pb.TxnRequest(
            compare=[{"key": key.encode(), **holds}],
            success=[put(key, new), reply(True)],
            failure=[reply(False)],
        )

    def snapshot(self):
        return values.encode(self.store.snapshot().state)

    def restore(self, data):
        self.store.restore(values.decode(data))
        self.restores += 1
        self.notice()


def compacting(end_fault):
    """A node that has fallen behind then needs a snapshot."""

    def end(self, *arguments):
        for host in self.hosts:
            self.compact(host)
        end_fault(self, *arguments)

    return end


@pytest.mark.parametrize(
    "seed",
    [
        pytest.param(seed, marks=pytest.mark.slow if seed == 2 else pytest.mark.long)
        for seed in range(1, 6)
    ],
)
def test_the_history_is_linearizable_the_trace_valid_and_no_watcher_has_a_gap(
    tmp_path, monkeypatch, seed
):
    machines = []
    monkeypatch.setattr(
        simulation, "Sessions", lambda _: machines.append(Register()) or machines[-1]
    )
    monkeypatch.setattr(
        simulation.Simulation, "_fault_ends", compacting(simulation.Simulation._fault_ends)
    )
    trace = str(tmp_path / "run.ndjson")
    assert run(["run", "raft", "--seed", str(seed), "--duration", "3", "--trace", trace]) == 0
    assert run(["trace", "validate", trace]) == 0
    assert any(machine.restores for machine in machines)
    assert max(len(machine.revisions) for machine in machines) > 20
    for machine in machines:
        assert machine.revisions == list(range(2, machine.store.keyspace.revision + 1))
