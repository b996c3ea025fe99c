"""The runs of the Paxos lab. Each node has all three roles."""

from collections import Counter
from collections.abc import Mapping, Sequence
from functools import partial
from random import Random
from random import seed as seed_random
from traceback import walk_tb
from typing import Any, ClassVar

from ionian.conformance.counterexamples.reason import reason_of
from ionian.conformance.labs.paxos_roles import late_fields_kept
from ionian.conformance.labs.runs import LabCluster
from ionian.conformance.labs.stages import ACCEPTOR, LEARNER, PROPOSER, Stage
from ionian.conformance.labs.value_types import NATURAL, Expected, WrongValue, demand_fields
from ionian.conformance.oracles.describe import describe_ballot, describe_message, node_names
from ionian.conformance.oracles.liveness import Stuck, World
from ionian.conformance.oracles.violation import RefinementViolation
from ionian.conformance.own_raft.limits import limits_refused
from ionian.conformance.own_raft.output import NodeOutput, Transcript
from ionian.conformance.paxos.cluster import PaxosCluster
from ionian.conformance.scenarios.cluster import create_hosts
from ionian.conformance.scenarios.random_runs.single_events import RandomEvents
from ionian.impl import paxos
from ionian.impl.host import Host, events
from ionian.impl.paxos import Accept, Accepted, Ballot, Message, Phase, Prepare, Promise, Proposal
from ionian.language.errors import nearest_or
from ionian.model_check.traces.reasons import Reason
from ionian.spec.rules.paxos import ADOPT_THE_VALUE, ONE_VALUE
from ionian.spec.rules.record import Rule

STEPS: dict[type[Message], str] = {
    Prepare: "A proposer asks for promises in a new, higher ballot",
    Promise: "An acceptor answers a Prepare whose ballot is higher than all that it has promised",
    Accept: "A proposer that has the promises of a majority proposes a value",
    Accepted: "An acceptor accepts a proposal unless it has promised a higher ballot",
}
"""The rule that makes nodes send each kind of message."""
LEARNS = (
    "A learner takes a value as chosen exactly when a majority has accepted it in one ballot "
    "(Paxos Made Simple, section 2.3)."
)
MEANS_PROMISED = (
    "The skeleton defines `promised` as the highest ballot in which the acceptor has promised or "
    "voted. The lab demands this meaning, whether or not your code is safe without it."
)
_VALUES = (b"", b"x", b"y", b"z")
_SPARE_BALLOTS, _MAX_BALLOTS = 5, 300
_MAX_ROUND = 2**63 - 1
"""No message can carry a higher one."""


def cited(rule: Rule) -> str:
    """The spec's "leader" is the skeleton's "proposer"."""
    return rule.cited.replace("leader", "proposer")


_VALUE = Expected("bytes", lambda value: type(value) is bytes)
_BALLOT = Expected(
    "a Ballot(round, proposer) with a round from 1 on",
    lambda b: type(b) is Ballot and all(map(NATURAL.fits, b)) and b.round > 0,
)
_VOTE = Expected(
    "a Proposal(ballot, value) of a Ballot and bytes",
    lambda vote: type(vote) is Proposal and _BALLOT.fits(vote.ballot) and _VALUE.fits(vote.value),
).or_none()
_PROMISES = Expected(
    "a dict of whole Promise messages, by their senders",
    lambda held: isinstance(held, dict) and all(type(m) is Promise for m in held.values()),
)


def _demand_real_ballots(nodes: Sequence[int], *results: object) -> None:
    """Any other ballot would fail later: in the checker, or at the node that receives it."""
    for result in results:
        if type(result) is Ballot:
            if result.proposer not in nodes or result.round > _MAX_ROUND:
                raise WrongValue(f"{result} needs a node's id, and a round up to {_MAX_ROUND:,}")
        elif isinstance(result, tuple | list):
            _demand_real_ballots(nodes, *result)


def _check_acceptor(own: Any) -> None:
    demand_fields("self", own, {"promised": _BALLOT.or_none(), "accepted": _VOTE})
    for ballot, vote in own.promises_to_send:
        _BALLOT.demand("the ballot in send_promise", ballot)
        _VOTE.demand("the vote in send_promise", vote)
    for ballot, value in own.votes_to_send:
        _BALLOT.demand("the ballot in send_accepted", ballot)
        _VALUE.demand("the value in send_accepted", value)


def _check_proposer(own: Any) -> None:
    its_own = Expected(
        "a Ballot(round, self.id) with a round from 1 on",
        lambda ballot: _BALLOT.fits(ballot) and ballot.proposer == own.config.id,
    )
    fields = {"ballot": its_own, "promises": _PROMISES, "proposed": _VALUE.or_none()}
    demand_fields("self", own, fields)
    for ballot in own.prepares_to_send:
        its_own.demand("the ballot in send_prepare", ballot)
    for ballot, value in own.accepts_to_send:
        its_own.demand("the ballot in send_accept", ballot)
        _VALUE.demand("the value in send_accept", value)


def _check_learner(own: Any) -> None:
    demand_fields("self", own, {"chosen": _VOTE})


_CHECKS = {ACCEPTOR: _check_acceptor, PROPOSER: _check_proposer, LEARNER: _check_learner}


class PaxosLabCluster(LabCluster, PaxosCluster):
    """Each event ends with its disk write, so a run fails at the handler that is wrong."""

    brisk: ClassVar[Mapping[str, Any]] = {}

    def __init__(self, nodes: int, seed: int = 0, **settings: Any) -> None:
        self.transcript = Transcript()
        self._handler: object = None
        self._own: Any = None
        """The student's object that has handled the last event."""
        self._proposed_before: bytes | None = None
        self._similar_field = ""
        super().__init__(nodes, seed, **settings)
        if not self.hurried:
            self.checker.sampler.moments = ()  # a stage does not demand the proof's invariant
            self.checker.public_fields = None  # the lab's proposer counts no votes

    @classmethod
    def package(cls) -> str:
        """No package has limits that a run could lower."""
        return "ionian.impl.your_paxos"

    def _make_hosts(self, nodes: int, seed: int, settings: Mapping[str, Any]) -> Mapping[int, Host]:
        # `package` names no module that could be imported.
        return create_hosts(self.simulated, paxos, self.protocol, nodes, seed, {})

    def _handle(self, event: events.Event) -> None:
        n, host = event.host, self.hosts[event.host]
        self._handler = self._own = None
        for stage in self.stages:
            if stage in _CHECKS and host.node is not None:
                machine = getattr(host.node, stage.name)
                machine._run = partial(self._run, stage, machine)
        with NodeOutput(f"n{n}", self.transcript), limits_refused():
            super()._handle(event)
        if host.has_work():
            super()._handle(events.BeginWrite(n))
            super()._handle(events.FinishWrite(n))

    def _observe(self, event: events.Event) -> None:
        self.produced = [*getattr(event, "messages", ())]
        try:
            super()._observe(event)
        except RefinementViolation as violation:
            violation.reason = self._vote_above_promise(event.host) or violation.reason
            if isinstance(event, events.Deliver) and isinstance(event.message, Accepted):
                violation.reason = violation.reason or Reason(reason_of(violation), LEARNS)
            raise

    def _vote_above_promise(self, n: int) -> Reason | None:
        """The paper's text keeps promises and votes apart, so no rule of the paper is cited."""
        if getattr(self._handler, "__name__", "") != "on_accept":
            return None
        promised, vote = self._own.promised, self._own.accepted
        if vote is None or (promised is not None and promised >= vote.ballot):
            return None
        why = f"n{n} has voted in {_shown(vote.ballot)}, but its `promised` is {_shown(promised)}"
        return Reason(why, MEANS_PROMISED)

    def _run(self, stage: Stage, machine: Any, own: Any, handler: Any, *given: object) -> None:
        self._handler, self._own = handler, own
        self._proposed_before = getattr(own, "proposed", None)
        seed_random(self.calls)  # a student may draw the next round
        known, earlier = [*vars(own)], getattr(machine, "late_fields", {})
        with late_fields_kept(machine, own):
            type(machine)._run(machine, own, handler, *given)
        for name in sorted(machine.late_fields.keys() - earlier.keys()):
            self._settings.get("late_fields", set()).add(name)
            if question := nearest_or(name, known, ""):
                self._similar_field = f"the skeleton has no self.{name} ({question})"
        _CHECKS[stage](own)
        _demand_real_ballots(self.ids, *[getattr(own, name, None) for name in known])

    # --- Runs

    def exercise(self, number: int, random: Random) -> None:
        """Make the events of a run."""
        if number % 8 == 7:
            RandomEvents(self, random).events(200)
        elif number % 2:
            self._different_votes(random)
        else:
            for _ in range(min(number, random.randint(3, 6))):
                self._random_ballot(random)
        if number % 3 == 0:
            minority = random.sample(self.ids, (len(self.ids) - 1) // 2 if number else 0)
            self.recover(World(down=tuple(sorted(minority))))

    def expire(self, n: int) -> None:
        """Each tick is a timeout."""
        self.tick(n)

    def _begin_ballot(self, n: int, value: bytes = b"w") -> None:
        if self.hosts[n].node.proposer.phase is not Phase.IDLE:
            self.tick(n)
            return
        if self.hosts[n].node.chosen is not None:  # it would answer its client at once
            self.reboot(n)
        self.propose(n, value)

    def _deliver_last(self, kind: type, sender: int, receiver: int) -> None:
        waiting = self.links[sender, receiver]
        if found := [at for at, m in enumerate(waiting) if type(m) is kind]:
            self.deliver(sender, receiver, found[-1])

    def _phase_1(self, n: int, acceptors: Sequence[int]) -> None:
        for a in acceptors:
            self._deliver_last(Prepare, n, a)
            self._deliver_last(Promise, a, n)

    def _different_votes(self, random: Random) -> None:
        """Several acceptors vote for a value each. Then proposers hear of these in any order."""
        acceptors, minority = random.sample(self.ids, len(self.ids)), (len(self.ids) - 1) // 2
        values = random.sample(_VALUES, minority + 1)
        for n, voter, value in zip(self.ids, acceptors, values, strict=False):
            self._begin_ballot(n, value)
            self._phase_1(n, acceptors[minority:])
            self._deliver_last(Accept, n, voter)
        for _ in range(3):
            self._begin_ballot(self.ids[-1])
            self._phase_1(self.ids[-1], random.sample(self.ids, len(self.ids)))

    def _random_ballot(self, random: Random) -> None:
        """A ballot mostly gets its promises but few votes, so later ones find different votes."""
        n, size = random.choice(self.ids), len(self.ids)
        for _ in range(random.randint(1, 3)):
            self._begin_ballot(n, random.choice(_VALUES))
        if random.random() < 0.3:
            self.repeat_old_messages(n, random)
        self._phase_1(n, random.sample(self.ids, random.randint(size // 2 + 1, size)))
        for a in random.sample(self.ids, random.choice([1, 1, size // 2, size // 2 + 1])):
            self._deliver_last(Accept, n, a)
            self._deliver_last(Accepted, a, self.ids[0])
        if random.random() < 0.2:
            self.reboot(random.choice(self.ids))
        if random.random() < 0.4:
            self.repeat_old_messages(random.choice(self.ids), random)

    # --- Liveness

    def _serves(self, world: World) -> bool:
        """One proposer must complete a ballot, as in section 2.4. `world.down` is only cut off."""
        group = self.others(*world.down[: (len(self.ids) - 1) // 2])
        for n in group:
            self.restart(n)
        highest = max((m.ballot.round for m in self.sent), default=0)
        ballots = min(highest + _SPARE_BALLOTS, _MAX_BALLOTS)  # a round may rise by only 1
        for _ in range(ballots):
            before = len(self.sent)
            self._begin_ballot(group[0])
            self.talk(group, len(STEPS))
            missing = self._missing_step(group, self.sent[before:])
            late = [n for n in group if self.hosts[n].node.chosen is None]
            if not late:
                return True
        wrong, rule = missing or (f"{node_names(late)} learned no value", LEARNS)
        tried = f"{node_names(group)} could talk, and n{group[0]} tried {ballots} times"
        stuck = Stuck(f"{tried}, but {wrong}")
        stuck.rule = rule
        raise stuck

    def _missing_step(self, group: Sequence[int], sent: Sequence[Any]) -> Reason | None:
        for kind, rule in STEPS.items():
            senders = {m.sender for m in sent if type(m) is kind}
            due = group[:1] if kind in (Prepare, Accept) else group
            if silent := [n for n in due if n not in senders]:
                why = f"the last time, {node_names(silent)} sent no {kind.__name__}"
                return Reason(why, f"{rule} (Paxos Made Simple, section 2.2).")
            earlier = self.sent[: -len(sent)]
            if kind is Prepare and sent[0] in earlier:
                why = "it used the same ballot again"
                return Reason(why, f"{rule} (Paxos Made Simple, section 2.2).")
        return None

    # --- For reports

    def remark(self, rule: str) -> str:
        """The value that the proposer had to keep or adopt, or a field that may be misspelled."""
        is_false = "b'' is a value, but it is false in an `if`; compare with None"
        prepares = Counter(m for m in self.sent if type(m) is Prepare)
        reused = [_shown(m.ballot) for m, times in prepares.items() if times > 1]
        if rule == cited(ONE_VALUE) and reused:
            return f"the Prepare of {reused[0]} was sent twice; `start_ballot` needs a new ballot"
        if rule == cited(ONE_VALUE) and self._proposed_before == b"":
            return f"the first proposal {is_false}"
        if rule == cited(ADOPT_THE_VALUE):
            promises = getattr(self._own, "promises", {}).values()
            if votes := [m.highest_vote for m in promises if m.highest_vote]:
                highest = f"in `promises`, the vote in the highest ballot is {_shown(max(votes))}"
                return highest if max(votes).value else f"{highest}. Note that {is_false}"
        return self._similar_field

    def state_of(self, n: int) -> dict[str, str]:
        """The fields of the student's roles."""
        node = self.hosts[n].node
        if node is None:
            return {}
        state, proposer = node.acceptor.state, node.proposer
        fields = {"promised": state.max_bal, "accepted": state.max_vote}
        if PROPOSER in self.stages and proposer.phase is not Phase.IDLE:
            fields["ballot"] = proposer.ballot
            fields["promises"] = f"{{{', '.join(f'n{a}' for a in proposer._promises)}}}"
            fields["proposed"] = proposer._proposed if proposer.phase is Phase.ACCEPTING else None
        if LEARNER in self.stages:
            fields["chosen"] = node.learner.chosen
        return {name: _shown(value) for name, value in fields.items()}

    def object_of(self, n: int) -> object:
        """Each event has a new one."""
        return self._own

    def handler_of(self, n: int) -> object:
        """The student's method that has handled the last event, or None."""
        return self._handler

    def describe(self, message: Any) -> str:
        """A message without its sender."""
        return describe_message(message).removesuffix(f" from n{message.sender}")


def arose_in_a_handler(error: Exception) -> bool:
    """Whether the call of a student's handler has raised an error, or the check of its results."""
    call = PaxosLabCluster._run.__code__
    return any(frame.f_code is call for frame, _ in walk_tb(error.__traceback__))


def _shown(value: object) -> str:
    if isinstance(value, Proposal):
        return f"{value.value!r} in {describe_ballot(value.ballot)}"
    return describe_ballot(value) if isinstance(value, Ballot) else str(value)
