"""Each public entry either holds the engines' lock or needs none, and all of them can be mixed."""

import importlib
import inspect
import re
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from functools import cache, partial
from pathlib import Path
from tempfile import TemporaryDirectory
from threading import Barrier, Event

import pytest

import ionian
from ionian import Scope
from ionian.cli.main import run
from ionian.conformance.multi_paxos import MultiPaxosCluster
from ionian.conformance.own_raft import OwnRaftCluster
from ionian.conformance.paxos import PaxosCluster
from ionian.conformance.raft import RaftCluster, RaftLogDriver
from ionian.impl.simulation.cluster import SimulatedCluster
from ionian.impl.simulation.latency import SECOND, Constant
from ionian.impl.simulation.network import Link
from ionian.impl.simulation.simulation import Simulation
from ionian.impl.simulation.workload import Workload
from ionian.model_check.bounded.bmc import bmc
from ionian.model_check.bounded.induction import induct
from ionian.model_check.histories import MODELS, check_history, read_history
from ionian.model_check.shared.given_steps.run import Run
from ionian.model_check.tla import abstract_module, export
from ionian.model_check.traces.validate import check_trace
from ionian.platforms import engine_lock
from ionian.spec.abstract.consensus import Consensus
from ionian.spec.abstract.voting import Voting
from ionian.spec.paxos import Paxos
from ionian.strategies import ClusterRun
from tests.conformance.labs import lab_files
from tests.model_check.prove_liveness.fair_locks import StrongLock
from tests.threads.gate import Gate
from tests.tiers import ROOT

STORED = ROOT / "tests/data/stored/c3b9b4f"
OWN_RAFT = f"{ROOT / 'examples/asyncio_raft_node.py'}:Node"
BROKEN = ("skip only early",)
SMALL = Scope(acceptor=2, ballot=2, value=2)

NEED_NO_LOCK = {
    "each thread has its own context, and the parser has its own lock": (
        "ionian.spec. ionian.language. ionian.errors."
    ),
    "the cores, the hosts and the runtime keep their state in their objects": (
        "ionian.impl.raft. ionian.impl.paxos. ionian.impl.multi_paxos. ionian.impl.host. "
        "ionian.service.replica.client. ionian.service.replica.errors. "
        "ionian.service.replica.machine. ionian.service.replica.network. "
        "ionian.service.replica.objects. ionian.service.replica.member. "
        "ionian.service.replica.roster. ionian.conformance.raft.storage. "
        "ionian.conformance.raft.storage_tests. ionian.impl.runtime.wire."
    ),
    "the checker of histories uses no spec and no solver": "ionian.model_check.histories.",
    "these only declare or draw something": (
        "ionian.conformance.mappings. ionian.strategies.cluster_runs. "
        "ionian.model_check.explore.common.contract.Save. ionian.conformance.own_raft.node. "
        "ionian.report.assertions.scenarios.expect. ionian.report.assertions.scenarios.refuses. "
        "ionian.report.assertions.scenarios.violates."
    ),
    "only a cluster calls it": "ionian.conformance.own_raft.harness.node.AsyncNode.",
}
LOCKED_METHODS = {
    "Result": "",
    "Trace": "",
    "ProofResult": "to_json",
    "ClusterRun": "check",
    "ionian.model_check.simulation.simulate.Simulation": "",
    "ionian.impl.simulation.simulation.Simulation": "__init__ run crash restart",
}
"""The other methods of these classes read fields, or call these."""


def place_of(entry):
    return f"{entry.__module__}.{entry.__qualname__}"


def is_locked(function):
    return function.__code__ is engine_lock.exclusive(print).__code__


@cache
def public_entries():
    """The functions and classes of `ionian`, and of all packages that the manual lists."""
    found = [getattr(ionian, name) for name in {*ionian._modules(), *ionian.__all__}]
    page = (ROOT / "docs/reference/python-api.md").read_text(encoding="utf-8")
    for package, names in re.findall(r"^\| `(ionian\.[\w.]+)` \| (.*?) \|", page, re.MULTILINE):
        module = importlib.import_module(package)
        listed = {*re.findall(r"`(\w+)`", names), *getattr(module, "__all__", ())}
        found += [getattr(module, name) for name in listed]
    found += [PaxosCluster, MultiPaxosCluster, bmc, induct]
    entries = [entry for entry in found if inspect.isfunction(entry) or inspect.isclass(entry)]
    return {place_of(entry): entry for entry in entries if entry.__module__.startswith("ionian.")}


def entries_with_a_lock():
    free = tuple(prefix for prefixes in NEED_NO_LOCK.values() for prefix in prefixes.split())
    return {name: e for name, e in public_entries().items() if not f"{name}.".startswith(free)}


def methods_to_lock(cls):
    if (listed := LOCKED_METHODS.get(place_of(cls), LOCKED_METHODS.get(cls.__name__))) is not None:
        return [getattr(cls, name) for name in listed.split()]
    own = [(name, inspect.getattr_static(cls, name)) for name in dir(cls)]
    return [m for name, m in own if inspect.isfunction(m) and re.match("[a-z]|__init__", name)]


def test_each_public_entry_holds_the_lock_or_has_a_reason_not_to():
    assert len(public_entries()) > 150
    functions = []
    for entry in entries_with_a_lock().values():
        functions += methods_to_lock(entry) if inspect.isclass(entry) else [entry]
    assert [place_of(function) for function in functions if not is_locked(function)] == []


class Adder:
    def __init__(self):
        self.total = 0

    def apply(self, command):
        self.total += command
        return self.total

    def snapshot(self):
        return self.total

    def restore(self, snapshot):
        self.total = snapshot


def facts(result):
    """What a result says, also when it is first asked. Only its times may differ."""
    shown = [str(result), result._repr_html_()] if hasattr(result, "_repr_html_") else []
    counts = [getattr(result, name, None) for name in ("distinct_states", "depth", "trace")]
    verdict = result.to_json()["verdict"], bool(result), [*map(str, result.caveats)]
    return verdict, [*map(str, counts)], [*map(bool, shown)]


def gate(size, without=()):
    return Gate(Scope(count=size), without=without)


def checked(size, without=(), **options):
    return facts(ionian.check(gate(size, without), deadlock=False, **options))


def shown_values():
    result = ionian.check(gate(7, BROKEN), deadlock=False, engine="interpreter")
    return ionian.values_along(result.trace, result.property)


def elected(make, **settings):
    cluster = make(3, 1, **settings)
    cluster.pass_time([1, 2, 3], 30)
    if make is OwnRaftCluster:
        cluster.close()
    return cluster.moves, [cluster.role(n) for n in cluster.ids]


def driven():
    driver = RaftLogDriver(3, 1)
    driver.win_election()
    driver.append(2)
    driver.read_entries(1, 2, 100)
    return driver.moves


def simulated():
    cluster = SimulatedCluster("raft", nodes=3, link=Link(Constant(1_000)), disk=Constant(300))
    simulation = Simulation(cluster, Workload(clients=1), [], seed=7)
    simulation.run(until=SECOND // 2)
    return simulation.history


def stepped(protocol):
    """All states, in the order of a search that uses no engine."""
    states = protocol.initial_states()
    for state in states:
        states += [after for _, after in protocol.successors(state) if after not in states]
    return states


def given_steps(protocol):
    given = Run(protocol)
    return [(given.take("skip"), given.take("advance")) for _ in range(12)], given.state


def history_verdict():
    history = read_history(STORED / "history.ndjson", "ionian", MODELS["register"])
    return check_history(history, MODELS["register"]).verdict


def drawn_run():
    return ClusterRun.of("raft", nodes=3, seed=1, settings={}, actions=[], commands=[b"x"]).check()


def graded():
    with TemporaryDirectory() as folder:
        return ionian.assert_stage(lab_files.write(Path(folder), "paxos"), "learner")


SHARED = gate(6)
WITHOUT_LOCK = {
    "steps of one protocol": partial(stepped, SHARED),
    "steps of the same protocol": partial(stepped, SHARED),
    "steps of another protocol": lambda: stepped(gate(9, BROKEN)),
    "given steps": partial(given_steps, SHARED),
    "given steps of another protocol": lambda: given_steps(gate(11, BROKEN)),
}
INTERPRETED = {
    "check": partial(checked, 8, engine="interpreter"),
    "check, broken": partial(checked, 12, BROKEN, engine="interpreter"),
    "reach": lambda: ionian.reach(Consensus, "not agreement", engine="interpreter").verdict,
    "state_graph": lambda: len(ionian.state_graph(gate(7, BROKEN), 100)),
    "load_spec": lambda: ionian.load_spec("consensus").__name__,
    "values_along": shown_values,
    "play": lambda: len(ionian.play(Paxos(SMALL), "phase_1a(b=0)").steps),
    "simulate": lambda: facts(ionian.simulate(gate(5, BROKEN), walks=9, engine="interpreter")),
}
OTHERS = {
    "check, native": partial(checked, 10, BROKEN, workers=2),
    "assert_holds": lambda: facts(ionian.assert_holds(Consensus, engine="interpreter")),
    "refine": lambda: facts(ionian.refine(Paxos(SMALL), Voting, engine="interpreter")),
    "bmc": lambda: facts(bmc(gate(6, BROKEN), 5)),
    "induct": lambda: facts(induct(gate(6))),
    "prove": lambda: facts(ionian.prove(Consensus, without=("choose only once",))),
    "assert_proved": lambda: facts(ionian.assert_proved(Consensus)),
    "assert_liveness": lambda: ionian.assert_liveness(StrongLock),
    "prove_impl": lambda: facts(ionian.prove_impl("paxos", nodes=1, fresh=True)),
    "check_trace": lambda: facts(check_trace(STORED / "trace.ndjson.gz")),
    "check_history": history_verdict,
    "export": lambda: export(Paxos(SMALL)),
    "abstract_module": lambda: abstract_module(Voting(SMALL)),
    "assert_conforms": lambda: ionian.assert_conforms(OWN_RAFT, seeds=1, nodes=1).verdict,
    "assert_stage": graded,
    "assert_replicates": lambda: ionian.assert_replicates(Adder, [1, -5]),
    "RaftCluster": partial(elected, RaftCluster),
    "RaftLogDriver": driven,
    "PaxosCluster": partial(elected, PaxosCluster),
    "MultiPaxosCluster": partial(elected, MultiPaxosCluster),
    "OwnRaftCluster": partial(elected, OwnRaftCluster, make_node=OWN_RAFT),
    "Simulation": simulated,
    "ClusterRun": drawn_run,
    "the command": partial(run, ["check", "consensus", "--engine", "interpreter"]),
}


def test_each_entry_with_a_lock_is_mixed_with_the_others():
    results = {"Result", "Trace", "ProofResult"}  # `facts` asks them
    names = {entry.__name__ for entry in entries_with_a_lock().values()}
    assert names - results - {*INTERPRETED, *OTHERS} == set()


@pytest.fixture
def frequent_switches():
    usual = sys.getswitchinterval()
    sys.setswitchinterval(1e-5)
    yield
    sys.setswitchinterval(usual)


def assert_same_in_threads(jobs, times, pause=0.0):
    """Each job has a thread. Those that need no lock repeat until the others have ended."""
    right = {name: job() for name, job in (jobs | WITHOUT_LOCK).items()}
    ended, begin = Event(), Barrier(len(right))

    def repeat(name):
        begin.wait()
        for _ in range(times):
            assert jobs[name]() == right[name], name

    def repeat_meanwhile(name):
        begin.wait()
        while not ended.wait(pause):
            assert WITHOUT_LOCK[name]() == right[name], name

    with ThreadPoolExecutor(len(right)) as pool:
        beside = pool.map(repeat_meanwhile, WITHOUT_LOCK)
        try:
            list(pool.map(repeat, jobs))
        finally:
            ended.set()
        list(beside)


@pytest.mark.usefixtures("frequent_switches")
def test_each_thread_keeps_its_scope_and_its_rules():
    assert_same_in_threads(INTERPRETED, times=2, pause=0.001)


WITH_Z3 = {name: OTHERS[name] for name in ("bmc", "induct", "prove", "assert_proved")}


@pytest.mark.inside
@pytest.mark.slow
@pytest.mark.needs("replicas")
@pytest.mark.parametrize("jobs", [WITH_Z3, pytest.param(OTHERS, marks=pytest.mark.long)])
def test_entries_of_different_engines_at_once(jobs, monkeypatch):
    from z3 import z3core  # the first tier need not load it

    unlocked, check_error = set(), z3core.Elementaries.Check

    def note_the_lock(self, context):
        if not engine_lock.is_held():
            unlocked.add(sys._getframe(1).f_code.co_name)
        check_error(self, context)

    monkeypatch.setattr(z3core.Elementaries, "Check", note_the_lock)
    assert_same_in_threads(INTERPRETED | jobs, times=1, pause=0.1)
    assert unlocked == set(), "Z3 was called without the lock"


FIRST_USES = """
import importlib, pkgutil, sys, threading
from concurrent.futures import ThreadPoolExecutor
import ionian
from ionian.platforms import engine_lock

def use(module, name):
    begin.wait()
    spec = getattr(importlib.import_module(f"ionian.spec.{module}"), name)
    return ionian.check(spec(), engine="interpreter", max_depth=1, rule_evidence=False).depth

SPECS = [("raft", "Raft"), ("paxos", "Paxos"), ("abstract.voting", "Voting")] * 2
begin = threading.Barrier(len(SPECS))
sys.setswitchinterval(1e-4)
with ThreadPoolExecutor(len(SPECS)) as pool:
    assert list(pool.map(use, *zip(*SPECS))) == [1] * len(SPECS)
    with engine_lock.held():  # an import that needed the lock would wait forever
        for name in ionian._modules():
            pool.submit(getattr, ionian, name).result()
        pool.submit(lambda: importlib.import_module("ionian.proofs.paxos")).result()
"""


@pytest.mark.slow
@pytest.mark.needs("replicas")
def test_threads_may_import_while_others_check():
    subprocess.run([sys.executable, "-c", FIRST_USES], check=True, timeout=600)


FREES = """
import importlib, queue, sys, threading, z3
importlib.import_module(f"ionian.model_check.{sys.argv[1]}")
dropped, x = queue.SimpleQueue(), z3.Int("x")
other = threading.Thread(target=lambda: all(iter(dropped.get, None)), daemon=True)
other.start()
for n in range(0, 20_000, 50):
    dropped.put([x + (n + k) for k in range(100)])
    z3.simplify(z3.Sum([x + (n + k) for k in range(100)]))
dropped.put(None)
other.join()
"""
USERS_OF_Z3 = ["bounded.circuit", "prove.encoding.sorts", "symbolic.values.z3_c_api"]


@pytest.mark.long
@pytest.mark.parametrize("module", USERS_OF_Z3)
def test_another_thread_may_free_the_terms_of_z3(module):
    """It does so when it drops a result, or collects garbage. That would corrupt Z3's memory."""
    subprocess.run([sys.executable, "-c", FREES, module], check=True, timeout=600)
