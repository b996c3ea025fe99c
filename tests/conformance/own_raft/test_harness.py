"""A Raft for asyncio gets the right verdict, and a slip in its adapter gets none."""

import asyncio
import re
import sys
import time

import pytest

from ionian import AsyncNode, IonianError, assert_conforms
from ionian.cli.main import run
from ionian.conformance.oracles.liveness import Stuck, World
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.conformance.own_raft import OwnRaftCluster
from ionian.conformance.own_raft.applied import APPLIED
from ionian.conformance.own_raft.loading import load, reference_to
from ionian.conformance.own_raft.runs import runs_of
from ionian.conformance.own_raft.situations import votes_just_after_their_election
from ionian.conformance.scenarios.families import UNDECIDED
from tests.conformance.own_raft import changed_asyncio_rafts as rafts
from tests.conformance.own_raft.changed_asyncio_rafts import Node, adapted, changed
from tests.conformance.own_raft.changed_rafts import EXAMPLE
from tests.conformance.single_runs import focused, random_events

pytestmark = pytest.mark.slow


def first_error(node, seeds=6):
    runs = runs_of(reference_to(node))
    with runs.surroundings():
        for seed in range(seeds):
            outcome = random_events(runs, seed, 3, count=600)
            if outcome.failure:
                return outcome.failure.error
            assert outcome.covered[APPLIED]
    return None


@pytest.mark.parametrize(
    "server", [rafts.Server, rafts.SlowDisk, rafts.AwaitsFirst, rafts.WipesItsFileAtExit]
)
def test_correct_habits_conform_in_silence(server, capsys, caplog):
    clock = time.monotonic
    assert first_error(adapted(server), seeds=2) is None
    assert (*capsys.readouterr(), caplog.text) == ("", "", "")
    assert time.monotonic is clock


@pytest.mark.parametrize(
    ("server", "why"),
    [
        (rafts.SavesInTheBackground, "comes up with"),
        (rafts.VotesTwiceAndLate, "vote"),
        (rafts.SkipsAnEntry, r"applied entry \d+ .*, but skipped entry"),
        (rafts.AppliesTwice, "a second time"),
        (rafts.AppliesAtOnce, "which is not committed"),
    ],
)
def test_a_bug_gets_its_reason(server, why):
    assert re.search(why, first_error(adapted(server), seeds=12).reason.why)


@pytest.mark.parametrize("liveness", [False, True])
def test_the_state_machine_must_keep_up(liveness):
    node = reference_to(adapted(rafts.AppliesAllButTheLast))
    c = OwnRaftCluster(1, make_node=node, liveness=liveness)
    with pytest.raises(Stuck, match=r"has committed entry \d+, but did not apply it"):
        c.recover(World())
    c.close()


def test_the_liveness_oracle_takes_an_adapter():
    runs = runs_of(reference_to(changed(pre_vote=False)), liveness=True)
    with runs.surroundings():
        outcome = focused(runs, "change_leader", 0, 0, 3)
    assert (outcome.failure, outcome.covered[UNDECIDED]) == (None, 0)


def test_a_vote_may_arrive_just_after_its_election():
    c = OwnRaftCluster(3, make_node=reference_to(adapted(rafts.CountsOldVotes)))
    with pytest.raises(RefinementViolation) as refused:
        votes_just_after_their_election(c, 1, 2)
    assert "majority" in refused.value.reason.rule
    c.close()


def test_an_error_in_a_task_fails_the_run():
    assert repr(first_error(adapted(rafts.FailsInATask))) == "KeyError('nobody')"


@pytest.mark.parametrize(
    ("node", "message"),
    [
        (AsyncNode, "add `async def start(self)`"),
        (changed(names={}), "the reply to 'request_vote' lacks vote_granted; it has term, ok"),
        (changed(state=lambda self: self.raft.term), "Node.state must return term, voted_for"),
        (changed(state=lambda self: self.raft.terms), "no attribute 'terms'; correct Node.state"),
        (changed(state=lambda self: (0, None, "follower", 0, self.raft.log)), "a placeholder"),
        (changed(handle=lambda self, request: None), "Ionian calls start(), handle(sender,"),
        (changed(tick_seconds=0.001), "make a tick longer"),
        (adapted(rafts.Spins), "the node's tasks never wait"),
        (adapted(rafts.Listens), "the loop's `create_server`, but this loop has no I/O"),
        (rafts.Compacts, "switch compaction off"),
        (rafts.rewriting("{};id".format, rafts.SkipsAnEntry), "to your Raft unchanged"),
        (rafts.rewriting("SET key {}".format), "to your Raft unchanged"),
        (rafts.rewriting(str.upper), "to your Raft unchanged"),
        (rafts.at_a_call(lambda node: node.disk.get(1)), "with a string as key"),
        (rafts.at_a_call(lambda node: node.disk.update(f=lambda: 0)), "that pickle can copy"),
        (rafts.at_a_call(lambda node: node.disk.copy()), "the disk cannot do this"),
        (rafts.at_a_call(lambda _: sys.exit(0)), "this line ends the process"),
    ],
)
def test_a_limit_of_the_harness_is_no_divergence(node, message):
    with pytest.raises(IonianError, match=re.escape(message)):
        first_error(node)


def test_a_missing_key_of_the_disk_is_an_error_of_the_raft():
    assert isinstance(first_error(rafts.at_a_call(lambda node: node.disk["vote"])), KeyError)


def test_an_adapters_close_runs_before_its_tasks_are_cancelled():
    tasks = []

    async def close(self):
        tasks[:] = rafts.asyncio.all_tasks() - {rafts.asyncio.current_task()}

    c = OwnRaftCluster(1, make_node=reference_to(changed(close=close)))
    tasks.clear()
    c.crash(1)
    assert {task.cancelled() for task in tasks} == {True}


def test_a_loop_without_await_is_ended_and_named(monkeypatch):
    async def start(self):
        while True:
            time.sleep(1)

    monkeypatch.setattr("ionian.conformance.own_raft.limits.SECONDS", 0.3)
    with pytest.raises(IonianError, match=r"test_harness.py:\d+: a node has run for"):
        first_error(changed(start=start))


@pytest.mark.parametrize(("nodes", "words"), [(1, "add --nodes 3"), (3, "were up")])
def test_a_stuck_cluster_is_not_taken_for_a_single_node(nodes, words):
    with pytest.raises(AssertionError) as failed:
        assert_conforms(changed(submit=lambda self, command: None), seeds=1, nodes=nodes)
    report = " ".join(str(failed.value).split())
    assert words in report
    assert ("A single node" in report) == (nodes == 1)


class OneWay(AsyncNode):
    """small_raft.py behind an inbox that it empties from time to time."""

    async def start(self):
        self.raft, self.inbox = load(f"{EXAMPLE}:Node")(self.name, self.nodes, self.disk), []
        while True:
            await rafts.asyncio.sleep(1)
            while self.inbox:
                self.post(self.raft.receive(self.inbox.pop(0)))
            self.post(self.raft.tick())

    def post(self, messages):
        for m in messages:
            self.send(m["to"], m["kind"], m)

    def handle(self, sender, method, request):
        self.inbox.append(request)

    def submit(self, command):
        self.raft.propose(command)

    def state(self):
        raft = self.raft
        return raft.term, raft.voted_for, raft.role, raft.commit_index, raft.log


class Batches(load(f"{EXAMPLE}:Node")):
    """The same without the harness, so Ionian sees only the end of each tick."""

    inbox = ()

    def receive(self, message):
        self.inbox += (message,)

    def tick(self):
        inbox, self.inbox, receive = self.inbox, (), super().receive
        return [*(reply for m in inbox for reply in receive(m)), *super().tick()]


@pytest.mark.parametrize("node", [OneWay, Batches])
def test_many_messages_may_take_effect_in_one_later_event(node):
    runs = runs_of(reference_to(node))
    with runs.surroundings():
        outcome = random_events(runs, 1, 3, count=600)
    assert outcome.failure is None
    assert not outcome.covered[APPLIED]


def test_a_crashed_node_writes_nothing_and_each_node_is_closed():
    closed = []

    class Closes(load(f"{EXAMPLE}:Node")):
        def close(self):
            closed.append(self.name)
            self.disk.clear()

    c = OwnRaftCluster(2, make_node=reference_to(Closes))
    c.pass_time([1, 2], 25)
    c.crash(1)
    c.restart(1)
    assert c.hosts[1].own.term > 0
    c.close()
    assert closed == ["n1", "n1", "n2"]


def test_the_check_from_pytest_shows_the_output_of_its_run_alone(capsys):
    assert assert_conforms(Node, seeds=1, nodes=1).runs
    with pytest.raises(AssertionError, match="a second time") as failed:
        assert_conforms(adapted(rafts.AppliesTwice), nodes=1)
    assert str(failed.value).count("n1: leading term") == 1
    assert capsys.readouterr() == ("", "")


def test_a_skeleton_is_short_and_overwrites_nothing(tmp_path, capsys):
    command = ["refine", "impl", f"{tmp_path / 'adapter.py'}:Mine", "--skeleton"]
    assert run(command) == 0
    text = (tmp_path / "adapter.py").read_text()
    assert "Mine" in compile(text, "adapter.py", "exec").co_names
    assert len(re.findall(r"^ *\w", text, re.MULTILINE)) <= 20
    assert run(command) == 2
    assert "File exists; name a new file" in capsys.readouterr().err


@pytest.mark.parametrize(
    ("name", "fix"),
    [("a.py", "a.py:Node"), (":Node", "file.py:Node"), ("asyncio_raft:Server", "--skeleton")],
)
def test_a_name_that_is_no_adapter_gets_a_fix(name, fix, capsys):
    assert run(["refine", "impl", name]) == 2
    assert fix in capsys.readouterr().err


class OneClassForVotes(Node):
    """A RequestVote and its reply have the same fields."""

    def show(self, method, message):
        found = super().show(method, message)
        if found is None or "request_vote" not in method:
            return found
        granted = found.pop("success", False)
        return {"last_log_index": 0, "last_log_term": 0, **found, "vote_granted": granted}


class SendsItsVotes(OneClassForVotes):
    def copies(self, reply):
        return 1

    async def start(self):
        self.waiting = {}
        await super().start()

    async def call(self, peer, method, request):
        if method != "request_vote":
            return await super().call(peer, method, request)
        reply = self.waiting[peer, request.term] = asyncio.Queue()
        self.send(peer, method, request)
        return await asyncio.wait_for(reply.get(), 1)

    async def handle(self, sender, method, request):
        if method == "reply to request_vote":
            return self.waiting.get((sender, request.term), asyncio.Queue()).put_nowait(request)
        reply = await super().handle(sender, method, request)
        for _ in range(self.copies(reply) if method == "request_vote" else 0):
            self.send(sender, "reply to request_vote", reply)
        return reply


class Repeats(SendsItsVotes):
    def copies(self, reply):
        return 2


@pytest.mark.parametrize("node", [OneClassForVotes, SendsItsVotes, Repeats])
def test_a_request_may_have_the_fields_of_its_reply(node):
    assert first_error(node, seeds=2) is None


def test_a_report_names_a_guessed_kind_and_its_advice_helps():
    class RefusesSilently(SendsItsVotes):
        def copies(self, reply):
            return int(reply.ok)

    class Declares(RefusesSilently):
        def show(self, method, message):
            found = super().show(method, message)
            if "request_vote" in method:
                del found["last_log_index" if "reply" in method else "vote_granted"]
            return found

    assert "was taken for a reply" in first_error(RefusesSilently, seeds=30).reason.why
    assert first_error(Declares, seeds=2) is None
