"""The obligations: each call of an acceptor, a proposer and a learner.

A machine takes its steps in memory. They count once their Ready is written, and no message leaves
before that. So a crash loses only steps that no other node has seen.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Any

from conformance.paxos.mapping import translate
from conformance.paxos.proof import fields
from conformance.paxos.proof.invariant import ACCEPTOR, LEARNER, PROPOSER, is_in, own_ballot
from conformance.paxos.proof.world import World, new_state, paxos
from impl.paxos import (
    Accept,
    Accepted,
    Acceptor,
    Config,
    Learner,
    Message,
    MessageError,
    Nack,
    Phase,
    Prepare,
    Promise,
    Proposal,
    Proposer,
    UsageError,
)
from impl.paxos.checks import LIMIT
from model_check.symbolic.proving.obligations import Obligation, Random, Refused, Subject, call
from model_check.symbolic.shapes import BYTES, Objects, Shaped, Table, build
from model_check.symbolic.spec.values import nodes
from model_check.symbolic.values.choices import (
    cases_of,
    choice,
    if_present,
    is_none,
    mapped,
    one_of,
    resolve,
    same,
)
from model_check.symbolic.values.lists import added_to, is_empty
from model_check.symbolic.values.run import now
from model_check.symbolic.values.signals import Claim, Undecided
from model_check.symbolic.values.tables import each_entry, entries_of, open_dict_of
from model_check.symbolic.values.terms import all_of, flag, not_
from spec.language import Scope
from spec.paxos import Paxos

STRANGER = 99
"""A node outside the cluster."""
OF_REPLIES = ("validity", "promises_report_votes")
OF_KNOWN_MESSAGES = ("one_proposal_per_ballot", "one_promise_per_ballot")
"""The lemmas of the spec's proof that the obligations use."""
_SHOWN = (
    "state", "phase", "chosen", "_proposed", "_promises", "_accepted", "_highest_seen", "_votes",
)  # fmt: skip
_KNOWS_ITS_DISK = Claim("The machine knows which state its disk has, or will have.")


class Templates:
    """Plain objects, as their constructors make them. Arbitrary ones copy their constants."""

    def __init__(self, me: int, count: int) -> None:
        self.me = me
        self.members = tuple(range(1, count + 1))
        self.fields = fields.Fields(self.members)
        self.config = Config(me, self.members, self.members, self.members)
        self.acceptor = Acceptor(self.config)
        self.proposer = Proposer(self.config, lambda _: 0)
        self.learner = Learner(self.config)


class Scene:
    """An arbitrary state machine, and a message for it."""

    def __init__(self, templates: Templates, template: object, table: Table, **given: Any) -> None:
        self.templates = templates
        self._table = table
        self._objects = Objects()
        self.config = self._objects.any(templates.config, fields.CONFIG, "config.", frozen=True)
        self._first = self._objects.any(template, table, config=self.config, **given)
        self.w: World[Any] = World(self._first, new_state(templates.me, templates.members))
        self.box = getattr(self._first, "_outbox", [])

    def any_message(self, kind: type[Message], ballot: Any = None) -> Message:
        """Any message of a kind that a node has sent. Its numbers are below 2^63."""
        shapes, w = self.templates.fields, self.w
        sender = resolve(one_of("m.sender", *w.members, STRANGER))
        is_request = kind in (Prepare, Accept)
        given = {"proposer": sender} if is_request else {}
        values = {"ballot": ballot or shapes.ballot.any("m.ballot", **given)}
        others = {"value": BYTES, "highest_vote": shapes.vote, "promised": shapes.ballot}
        values |= {f: others[f].any(f"m.{f}") for f in kind.__dataclass_fields__ if f in others}
        m = build(kind, sender=sender, receiver=w.me, **values)
        ballots = (
            m.ballot,
            values.get("promised"),
            mapped(values.get("highest_vote"), lambda v: v.ballot),
        )
        now.run.assume(all_of(*[if_present(b, lambda b: b.round < LIMIT) for b in ballots]))
        if sender != STRANGER:
            now.run.assume(w.has_sent(m))
            w.spec.use(*OF_REPLIES)
        return m

    def deliver(self, m: Message) -> None:
        """The machine may refuse a message only if the spec has no such message."""
        is_in_spec = m.sender != STRANGER and not isinstance(m, Nack)
        self.change(self.w.machine.step, m, may_raise=() if is_in_spec else (MessageError,))

    def change(self, method: Callable[..., object], *given: object, may_raise: Any = ()) -> None:
        """A call that must leave the write in flight alone."""
        machine = self.w.machine
        disk = on_disk(machine)
        handed = mapped(getattr(machine, "_handed_over", None), lambda ready: ready.messages)
        call(method, *given, may_raise=may_raise)
        is_left_alone = if_present(handed, lambda messages: not added_to(messages))
        now.run.claim("A message waits for the next Ready.", is_left_alone)
        now.run.claim(_KNOWS_ITS_DISK, same(on_disk(machine), disk))
        now.run.claim(
            "Only a Ready empties the outbox.", getattr(machine, "_outbox", self.box) is self.box
        )

    def write(self, name: str) -> None:
        """`ready` hands out the state and the messages that rest on it. `advance` loses nothing."""
        machine = self.w.machine
        state, disk, is_idle = machine.state, on_disk(machine), is_none(machine._handed_over)
        if name != "ready":
            self.change(getattr(machine, name), may_raise=(UsageError,))
            return
        ready = call(machine.ready, may_raise=(UsageError,))
        now.run.claim("There is one Ready at a time.", is_idle == (not isinstance(ready, Refused)))
        if not isinstance(ready, Refused):
            disk = disk if is_none(ready.state) else ready.state
            now.run.claim("A Ready brings the present state to the disk.", same(disk, state))
            is_new = machine._outbox is not self.box and is_empty(machine._outbox)
            now.run.claim("A Ready takes the outbox.", all_of(ready.messages is self.box, is_new))
            now.run.claim(
                "After `ready`, a write is in flight.", not_(is_none(machine._handed_over))
            )
        now.run.claim(_KNOWS_ITS_DISK, same(on_disk(machine), disk))

    def restart(self, *given: object) -> None:
        """A machine starts from a state that it has had. The spec has its steps up to there."""
        state = self.w.machine.state
        self.w.machine = call(type(self._first), self.config, *given, state)
        now.run.claim(_KNOWS_ITS_DISK, same(on_disk(self.w.machine), state))
        now.run.claim("A machine starts with an empty outbox.", is_empty(self.w.machine._outbox))

    def first_start(self, *given: object) -> None:
        """A machine without a state is in the spec's initial state."""
        spec = Paxos(Scope(acceptor=1, ballot=1, value=1))
        self.w.spec.begin_as(spec, *self.w.spec.spec.variables)
        self.w.machine = call(type(self._first), self.config, *given)
        is_written = same(on_disk(self.w.machine), self.w.machine.state)
        now.run.claim(_KNOWS_ITS_DISK, is_written)
        now.run.claim("A machine starts with an empty outbox.", is_empty(self.w.machine._outbox))

    def show(self, label: str) -> None:
        """The fields that the protocol has, in a replay."""
        found = vars(self.w.machine)
        now.run.show(label, lambda: _described(found))

    def check_shapes(self) -> None:
        """Raises Undecided unless this is again a machine that a scene could begin with."""
        self.show("after")
        for m in added_to(self.box):
            now.run.show("sends", m.__repr__)
        now.run.observe(self.w.machine)
        self._objects.check(Shaped(self.w.machine, self._table, self._first))

    def judge_output(self) -> None:
        """Claim that the spec has sent each new message."""
        w = self.w
        for m in added_to(self.box):
            now.run.claim(
                "A ballot has a round from 1 on, and a member.", self._has_real_ballots(m)
            )
            now.run.claim("A message names its sender.", m.sender == w.me)
            if isinstance(m, Prepare | Accept):
                now.run.claim("A node proposes only in its own ballots.", m.ballot.proposer == w.me)
            now.run.claim(f"The spec can send the same {type(m).__name__}.", w.has_sent(m))

    def _has_real_ballots(self, m: Message) -> bool:
        """Others could have the same number in the spec, and no obligation receives them."""
        shapes = self.templates.fields
        promised = m.promised if isinstance(m, Nack) else m.ballot
        vote = m.highest_vote if isinstance(m, Promise) else None
        return all_of(*map(shapes.ballot.fits, (m.ballot, promised)), shapes.vote.fits(vote))

    def judge_chosen(self, before: Proposal | None) -> None:
        """Claim that a value which the machine takes as chosen is chosen."""
        w, chosen = self.w, self.w.machine.chosen
        if chosen is not before and (found := resolve(chosen)) is not None:
            is_chosen = w.spec.holds("chosen_in", w.names.ballot(found.ballot), found.value)
            now.run.claim("A quorum has voted for the chosen value in one ballot.", is_chosen)


def _described(found: dict[str, object]) -> str:
    is_accepting = found.get("phase") is Phase.ACCEPTING
    names = [name for name in _SHOWN if found.get(name) or (name == "_proposed" and is_accepting)]
    return ", ".join(f"{name}={found[name]}" for name in names)


def on_disk(machine: Any) -> object:
    """The state on the disk, once the write in flight has ended. A learner has none."""
    if isinstance(machine, Learner):
        return None
    written = mapped(machine._handed_over, lambda ready: ready.state)
    return choice([(c, machine._persisted if s is None else s) for c, s in cases_of(written)])


def _acceptor(event: Any, templates: Templates) -> None:
    scene = Scene(templates, templates.acceptor, templates.fields.acceptor)
    w, before = scene.w, scene.w.machine.state
    m = scene.any_message(event) if isinstance(event, type) else None
    ACCEPTOR.assume(w)
    scene.show("state")
    if m is not None:
        scene.deliver(m)
    elif event == "restart":
        scene.restart()
    else:
        scene.write(event)
    scene.check_shapes()
    votes = any(isinstance(sent, Accepted) for sent in added_to(scene.box))
    if m is not None and (votes or not same(before, w.machine.state)):
        _, in_spec = translate(m, w.names) or ("", None)
        w.spec.take("phase_2b" if event is Accept else "phase_1b", w.me, in_spec)
    scene.judge_output()
    ACCEPTOR.claim(w)


def _proposer(event: Any, templates: Templates) -> None:
    scene = Scene(templates, templates.proposer, templates.fields.proposer, _random=Random())
    w, p = scene.w, scene.w.machine
    m = scene.any_message(event) if isinstance(event, type) else None
    PROPOSER.assume(w)
    w.spec.use(*OF_KNOWN_MESSAGES)
    scene.show("state")
    chosen, was_accepting = p.chosen, is_in(w, Phase.ACCEPTING)
    if m is not None:
        scene.deliver(m)
    elif event == "restart":
        scene.restart(p._random)
    elif event == "propose":
        scene.change(p.propose, BYTES.any("value"), may_raise=(UsageError,))
    elif event == "tick":
        scene.change(p.tick)
    else:
        scene.write(event)
    scene.check_shapes()
    own = w.names.ballot(own_ballot(w))
    w.spec.take("phase_1a", own, when=not_(is_in(w, Phase.IDLE)))
    if all_of(is_in(w, Phase.ACCEPTING), not_(was_accepting)):
        promised = sorted(a for a, (present, _) in entries_of(w.machine._promises) if present)
        w.spec.take("phase_2a", own, w.machine._proposed, nodes((a, True) for a in promised))
    scene.judge_output()
    scene.judge_chosen(chosen)
    PROPOSER.claim(w)


def _first_start(templates: Templates) -> None:
    """The learner has no state, so its `restart` is its first start."""
    acceptor = Scene(templates, templates.acceptor, templates.fields.acceptor)
    acceptor.first_start()
    acceptor.check_shapes()
    ACCEPTOR.claim(acceptor.w)
    proposer = Scene(templates, templates.proposer, templates.fields.proposer, _random=Random())
    proposer.first_start(proposer.w.machine._random)
    proposer.check_shapes()
    proposer.judge_chosen(None)
    PROPOSER.claim(proposer.w)


def _learner(event: Any, templates: Templates) -> None:
    """The learner holds any number of ballots. It may use the vote's; one other is watched."""
    shapes = templates.fields
    ballots = shapes.ballot.any("m.ballot"), shapes.ballot.any("other")
    now.run.assume(not_(same(*ballots)))
    tallies = [(flag(f"has {name}"), shapes.tally.any(name)) for name in ("tally", "other tally")]
    votes = open_dict_of(list(zip(ballots, tallies, strict=True)))
    scene = Scene(templates, templates.learner, shapes.learner, _votes=votes)
    w, chosen = scene.w, scene.w.machine.chosen
    m = scene.any_message(event, ballots[0]) if event is Accepted else None
    LEARNER.assume(w)
    w.spec.use(*OF_KNOWN_MESSAGES)
    scene.show("state")
    if m is None:
        w.machine = call(Learner, scene.config)
    else:
        scene.deliver(m)
    scene.check_shapes()
    if now.run.may_be(
        not_(each_entry(w.machine._votes, lambda _, tally: shapes.tally.fits(tally)))
    ):
        raise Undecided("Learner._votes may hold a value outside its shape", fields.ADVICE)
    scene.judge_chosen(chosen)
    LEARNER.claim(w)


def _prepare(body: Callable[[Templates], None], me: int, count: int) -> Callable[[], None]:
    return partial(body, Templates(me, count))


def subject(count: int) -> Subject:
    """The proof of `impl/paxos` with this number of nodes."""
    shared = ("has_ready", "ready", "advance", "restart")
    machines = {
        "acceptor": (_acceptor, (Prepare, Accept, *shared)),
        "proposer": (_proposer, (Promise, Accepted, Nack, "propose", "tick", *shared)),
        "learner": (_learner, (Accepted, "restart")),
    }
    bodies = {
        f"{role}, {getattr(event, '__name__', event)}": partial(body, event)
        for role, (body, events) in machines.items()
        for event in events
    }
    bodies["first start"] = partial(_first_start)
    return Subject(
        name="paxos",
        package="impl.paxos",
        nodes=count,
        obligations=[
            Obligation(name, me, partial(_prepare, body, me, count))
            for me in range(1, count + 1)
            for name, body in bodies.items()
        ],
        spec="paxos",
        rules=paxos().rules,
        covers="safety for any ballot and value; each node has all three roles",
        assumptions=(
            "the caller keeps duties 1 to 3, and writes a state all or nothing",
            "the members are the ids 1 to N, in order",
            "a message reaches only its receiver, and its numbers are below 2^63",
            "no result depends on the order of a set or dict",
        ),
        leaves_out=("quorums other than majorities", "progress and timers"),
        advice=fields.ADVICE,
        sources=("conformance", "proofs", "spec"),
    )
