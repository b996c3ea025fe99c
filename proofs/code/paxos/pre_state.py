"""An arbitrary state machine, the calls that all roles share, and their claims.

The proof builds a machine without running a cluster. It calls the real constructor once for the
constants, copies the result, and puts a variable into each other field (`fields.py`).

An obligation uses a `PreState` in this order:

1. `any_machine`, and perhaps `any_message`, make the inputs. The obligation assumes the invariant.
2. `build` lets the view compute the remaining fields.
3. `deliver`, `change`, `write` or `restart` makes the call, and claims the rules for the disk.
4. `finish` takes the spec's steps, and claims that the spec has each message that was sent.

No real machine is missed, because each call must end in a state that step 1 can make. Of a member's
message, step 1 assumes what step 4 claims of its sender, the spec's lemmas, and the scope's
assumptions about delivery and the size of numbers.
"""

from collections.abc import Callable, Collection, Mapping, Sequence
from functools import partial
from typing import Any, get_args

from ionian.impl.paxos import (
    Accept,
    Acceptor,
    Ballot,
    ConfigError,
    Learner,
    Message,
    MessageError,
    Nack,
    PaxosError,
    Phase,
    Prepare,
    Proposal,
    Proposer,
    ProposerState,
    Ready,
    UsageError,
)
from ionian.model_check.prove_code.code.loops import Frame
from ionian.model_check.prove_code.proving.obligations import (
    RAISES_NOTHING,
    Refused,
    call,
)
from ionian.model_check.prove_code.shapes import BYTES, FLAG, NUMBER, Shaped, Table, build
from ionian.model_check.prove_code.shapes.constants import (
    constant,
    frozen,
    held_by,
    in_each_case,
    unjoined,
)
from ionian.model_check.prove_code.shapes.declared import claim_declared
from ionian.model_check.prove_code.shapes.ids import (
    any_non_member,
    any_sender,
    one_and_the_others,
)
from ionian.model_check.prove_code.spec.state import lost_in_an_induction
from ionian.model_check.prove_code.values.choices import (
    cases_of,
    choice,
    if_present,
    is_none,
    mapped,
    one_of,
    resolve,
    same,
    type_of,
)
from ionian.model_check.prove_code.values.clusters import (
    LIMIT,
    any_member,
    is_member,
    size_of_cluster,
)
from ionian.model_check.prove_code.values.lists import is_empty, length
from ionian.model_check.prove_code.values.outboxes import added_to, refuse_substitutes
from ionian.model_check.prove_code.values.per_node_containers import all_members
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Claim, PathEnd
from ionian.model_check.prove_code.values.terms import (
    all_of,
    flag,
    implies,
    not_,
)
from ionian.model_check.prove_code.views.abstract import real_of
from ionian.model_check.prove_code.views.viewed import abstract_fields
from ionian.model_check.prove_code.views.viewer import Viewer
from ionian.proofs.code.mapped import Carried, may_omit_messages
from ionian.proofs.code.paxos import abstract, fields
from ionian.proofs.code.paxos.basis import Basis, shipped_basis
from ionian.proofs.code.paxos.scope import NEEDS_A_ROLE, SIZES
from ionian.proofs.code.paxos.steps import OWN_BALLOTS, NoSteps, Steps
from ionian.proofs.code.paxos.templates import (
    REFUSALS,
    ROLES,
    STATES,
    Template,
    any_learner,
    any_nodes,
    any_options,
    any_sizes,
    any_unlisted,
)
from ionian.proofs.code.paxos.world import SymbolicTranslation, World, new_state

OF_REPLIES = ("validity", "promises_report_votes")
OF_KNOWN_MESSAGES = ("one_proposal_per_ballot", "one_promise_per_ballot")
"""The lemmas of the spec's proof that the obligations use."""
_SHOWN = (
    "state", "phase", "chosen", "_proposed", "_promises", "_accepted", "_highest_seen", "_votes",
)  # fmt: skip
_ONLY_THE_READY = Claim("Only the Ready keeps its list of messages.")
_KEEPS_ITS_ROLE = Claim("An unlisted machine sends only the messages of its role.")
_KNOWS_ITS_DISK = Claim("The machine knows which state its disk has, or will have.")


class PreState(Frame):
    """Any state of one machine, with the claims that hold for the calls of all roles.

    `Machine.ready` hands out the state together with the messages that depend on it, and `advance`
    notes what is on the disk. The spec has no disk, so `write` and `change` claim that no message
    can leave before its state is written. Without them, an acceptor that forgets its promise in a
    crash would be proved.

    It is also the frame for loops such as that of `Proposer._ask`. The path after a loop does not
    contain its iterations, so `check` examines their messages at once.
    """

    def __init__(self, role: type, count: int, basis: Basis | None = None) -> None:
        self._basis = basis = basis or shipped_basis()
        self._count = count
        self._ids = ids = {each: any_nodes(each, count) for each in ROLES}
        # This node comes first. A run may list no learner.
        of_the_role = one_and_the_others(ids[role]) if ids[role] else (0,)
        me = any_learner(of_the_role[0], ids) if role is Learner else of_the_role[0]
        is_unlisted, unlisted_id = any_unlisted(role, ids)
        lacks_the_role = not_(is_member(ids[role], me)) if role is Learner else is_unlisted
        now.run.skips_asserts = lacks_the_role  # the code may assert that it has the role
        members = [*map(all_members, ids.values())]
        listed = partial(Template.of, role, True, me, *members)
        unlisted = partial(Template.of, role, False, unlisted_id, *members)
        makers = [(not_(is_unlisted), listed), (is_unlisted, unlisted)]
        self._template, sizes = self._any_template(role, makers)
        is_listed = not is_unlisted
        self._lacks_the_role = lacks_the_role if role is Learner else not is_listed
        self._make = listed if is_listed else unlisted
        self.config = self._template.config
        self.fields = fields.Fields(ids[Proposer], ids[Acceptor], basis.fields)
        own_fields = self.fields
        if not is_listed and role is Proposer:
            own_fields = fields.Fields(
                ids[Proposer], ids[Acceptor], basis.fields, unlisted=unlisted_id
            )
        self.table: Table = getattr(own_fields, ROLES[role].lower())
        self.table = {**own_fields.of_new_ballots(self._template.machine), **self.table}
        self._sends = role is not Learner
        self._senders = ids[Proposer if role is Acceptor else Acceptor]
        self.viewer = Viewer(self._senders, kept=basis.fields)
        own_first = of_the_role if role is Acceptor else ids[Acceptor]
        spec = new_state(ids[Acceptor], own_first, basis, sizes)
        names = SymbolicTranslation(ids[Proposer], is_of_any_size=not count)
        self.w: World[Any] = World(None, spec, self.config, names, needed_promises=sizes[0])
        self.w.is_listed = is_listed
        self.steps = (Steps if is_listed else NoSteps)(self.w, basis, ROLES[role])
        self._message: Message | None = None
        self._is_after_a_loop = False
        self.take_steps: Callable[[], None] = lambda: None
        """Takes the shipped steps that lead to the machine's present state."""
        self.claim_between_rounds: Callable[[], None] = lambda: None
        """The path after a loop omits its iterations' steps, so they must change no variable."""

    def _any_template(
        self, role: type, makers: Sequence[tuple[bool, Callable[..., Template]]]
    ) -> tuple[Template, Sequence[int]]:
        """A machine with majorities or with any safe sizes, and the size for each phase."""
        options = any_options("config")
        acceptors = size_of_cluster(self._ids[Acceptor])
        has_sizes = self._basis.kinds is not None and flag("has quorum sizes")
        sizes = any_sizes(acceptors, self._count, has_sizes)
        cases = [
            (all_of(when, has_them), partial(make, **given))
            for when, make in makers
            for has_them, given in [(not_(has_sizes), options), (has_sizes, options | sizes)]
        ]
        templates = constant(ROLES[role], lambda: in_each_case(cases))
        template = next(each for when, each in templates if when)
        return template, [*sizes.values()] if has_sizes else [acceptors // 2 + 1] * 2

    def use(self, lemmas: Sequence[str]) -> None:
        """Assume these lemmas of the spec's proof, unless a variant has dropped them."""
        self.w.spec.use(*[name for name in lemmas if name in self.w.spec.spec.lemmas])

    @property
    def real(self) -> Any:
        """The machine itself. The world has its abstract fields."""
        return real_of(self.w.machine)

    @property
    def _shaped(self) -> Shaped:
        return Shaped(self.w.machine, self.table, self._constants)

    def any_machine(self, **given: Any) -> Any:
        """Make an arbitrary abstract machine, and store it in the world."""
        machine = self.w.machine = self.viewer.any(self._template.machine, self.table, given=given)
        self._constants = real_of(machine)
        """A real machine with the constants that this one must have."""
        self.viewer.spell(machine, "w.machine")
        self.box: Any = machine._outbox if self._sends else []
        if now.is_symbolic:
            now.path.frame = self
        return machine

    def build(self, lemmas: Sequence[str] = ()) -> None:
        """After the invariant is assumed: build the other fields, and assume a variant's clauses.

        Such a clause may read a built field, which until then has the value of a new machine.
        """
        self.use(lemmas)
        self.viewer.build({"": self._shaped})
        self.steps.assume_clauses()
        if self._basis.variant.functions:  # they may have named further messages
            self.use(lemmas)
        self.show("state")

    def _call[T](
        self, method: Callable[..., T], *given: object, may_raise: Any = ()
    ) -> T | Refused:
        found = call(method, *given, may_raise=may_raise)
        self.viewer.read(self._shaped)
        return found

    def any_message(self, kind: type[Message], ballot: Any = None, is_sent: bool = True) -> Message:
        """Any message of a kind that a node has sent. Its numbers are below 2^63.

        A member's message is one that the spec has sent, to any receiver. Nothing is known of a
        non-member's.
        """
        fields.demand_usual_types(kind)
        shapes = self.fields
        w = self.w
        is_request = issubclass(kind, Prepare | Accept)
        senders = self._ids[Proposer if is_request else Acceptor]
        if senders is self._senders:
            sender = any_sender(senders, senders, "m.sender")
        else:
            sender = None if flag("is a stranger") else any_member(senders, "m.sender")
        self._is_from_a_member = sender is not None
        if sender is None:
            sender = any_non_member(senders)
            now.run.assume(sender < LIMIT)
        given = {"proposer": sender} if is_request else {}
        if not self._is_from_a_member:
            # A non-member may send any ballot, even that of another proposer.
            shapes = fields.Fields(None, self._ids[Acceptor])
            ballot = None
            given = {}
        values = {"ballot": ballot or shapes.ballot.any("m.ballot", **given)}
        others = shapes.of_message(kind).items()
        values |= {name: shape.any(f"m.{name}") for name, shape in others if name not in values}
        m = build(kind, sender=sender, receiver=w.me, **values)
        ballots = (
            m.ballot,
            values.get("promised"),
            mapped(values.get("highest_vote"), lambda v: v.ballot),
        )
        now.run.assume(all_of(*[if_present(b, lambda b: b.round < LIMIT) for b in ballots]))
        if self._is_from_a_member and is_sent:
            now.run.assume(w.has_sent(m))
            Carried(self._basis.variant, w, m).assume()
            self.use(OF_REPLIES)
        return m

    def deliver(self, m: Message) -> None:
        """The machine may refuse a message only if the spec has no such message.

        Of a new field, the spec knows nothing. So the machine may refuse any value there.
        """
        is_in_spec = self._is_from_a_member and not isinstance(m, Nack)
        is_in_spec &= not fields.new_fields(type(m))
        is_in_spec &= NEEDS_A_ROLE or bool(m.receiver >= 0)
        self.viewer.message = m
        self._message = m if self._is_from_a_member else None
        self.change(self.real.step, m, may_raise=() if is_in_spec else (MessageError,))

    def change(self, method: Callable[..., object], *given: object, may_raise: Any = ()) -> bool:
        """A call that must leave the write in flight alone. Returns whether it is accepted."""
        check_the_write = self._watch_the_write()
        # No correct node needs a machine that the Config does not list, so it may refuse any call.
        refusals = () if self._lacks_the_role is False else (PaxosError,)
        returned = self._call(method, *given, may_raise=(*may_raise, *refusals))
        if isinstance(returned, Refused) and not isinstance(returned.error, may_raise):
            now.run.claim(RAISES_NOTHING, self._lacks_the_role)
        check_the_write(returned)
        return not isinstance(returned, Refused)

    def _watch_the_write(self) -> Callable[[object], None]:
        """Before such a call: the function that takes its result, and makes the claims."""
        machine = self.w.machine
        disk = on_disk(machine)
        before = self._effects()
        handed = mapped(machine._handed_over, lambda ready: ready.messages) if self._sends else None

        def check(found: object) -> None:
            if isinstance(found, Refused):
                now.run.claim("A refused call has no effect.", same(before, self._effects()))
            is_left_alone = if_present(handed, lambda messages: not added_to(messages))
            now.run.claim("A message waits for the next Ready.", is_left_alone)
            now.run.claim(_KNOWS_ITS_DISK, same(on_disk(machine), disk))
            if self._sends:
                refuse_substitutes([self.box], [machine._outbox])
            is_kept = not self._sends or machine._outbox is self.box
            now.run.claim("Only a Ready empties the outbox.", is_kept)
            now.run.claim(_ONLY_THE_READY, if_present(handed, self._stays_watched))

        return check

    def _effects(self) -> tuple[object, ...]:
        seen = [getattr(self.w.machine, name, None) for name in ("state", "phase", "chosen")]
        return length(self.box), *seen

    def misdeliver(self, taken: Collection[object]) -> None:
        """A message of any other kind arrives, or the caller only prints the machine."""
        if flag("is printed"):
            self.change(resolve(one_of("printed by", repr, str)), self.real)
            return
        kind = resolve(one_of("kind", *[k for k in get_args(Message) if k not in taken]))
        m = self.any_message(kind, is_sent=False)
        self.change(self.real.step, m, may_raise=(MessageError,))

    def new_machine(self, *state: object, may_raise: tuple[type[Exception], ...] = ()) -> None:
        """Call the constructor."""
        arguments = self.config, *self._template.others, *state
        refusals = may_raise if self.w.is_listed else REFUSALS
        made = call(type(self.real), *arguments, may_raise=refusals)
        if isinstance(made, Refused):
            raise PathEnd
        self.w.machine = self.viewer.of(resolve(made))
        self.viewer.read(self._shaped)

    def write(self, name: str) -> None:
        """`ready` hands out the state and the messages that depend on it.

        `advance` loses nothing.
        """
        machine = self.w.machine
        disk = on_disk(machine)
        is_idle = is_none(machine._handed_over)
        if name != "ready":
            self.change(getattr(self.real, name), may_raise=(UsageError,))
            return
        check_the_write = self._watch_the_write()
        ready = resolve(self._call(self.real.ready, may_raise=(UsageError,)))
        now.run.claim("There is one Ready at a time.", is_idle == (not isinstance(ready, Refused)))
        if isinstance(ready, Refused):
            check_the_write(ready)
            return
        claim_declared(ready, Ready)
        claim_declared(ready.state, STATES[type(self.real)] | None)  # its annotation allows all
        disk = disk if is_none(ready.state) else ready.state
        is_written = same(disk, machine.state)  # `ready` itself may have taken a step
        now.run.claim("A Ready brings the present state to the disk.", is_written)
        refuse_substitutes([self.box], [ready.messages])
        is_new = machine._outbox is not self.box and is_empty(machine._outbox)
        now.run.claim("A Ready takes the outbox.", all_of(ready.messages is self.box, is_new))
        now.run.claim("After `ready`, a write is in flight.", not_(is_none(machine._handed_over)))
        now.run.claim(_KNOWS_ITS_DISK, same(on_disk(machine), disk))
        now.run.claim(_ONLY_THE_READY, self._stays_watched(self.box))

    def _stays_watched(self, messages: object) -> bool:
        """Later calls watch this list only in the Ready. The shapes allow it no second field."""
        is_watched = mapped(self.w.machine._handed_over, lambda kept: kept.messages is messages)
        is_held = any(part is messages for part in held_by(self.real))
        return implies(is_held, same(is_watched, True))

    def restart(self) -> None:
        """A machine starts from a state that it has had. The spec has its steps up to there."""
        state = self.w.machine.state
        self._change_the_options(state)
        if flag("has an empty disk"):  # its state has never changed, but it may have sent messages
            self._start_from_an_empty_disk()
            now.run.assume(same(on_disk(self.w.machine), state))  # by requirement 6
        elif _has_a_valid_round(state):
            self.new_machine(state)
        else:
            self.new_machine(state, may_raise=(ConfigError,))
        now.run.claim(_KNOWS_ITS_DISK, same(on_disk(self.w.machine), state))
        now.run.claim("A machine starts with an empty outbox.", is_empty(self.w.machine._outbox))

    def _start_from_an_empty_disk(self) -> None:
        """A caller passes no state, or the default one, as `PaxosHost` does."""
        default = call(STATES[type(self.real)], may_raise=(TypeError,), quietly=True)
        if not isinstance(default, Refused) and flag("passes the default state"):
            self.new_machine(default)
        else:
            self.new_machine()

    def _change_the_options(self, state: object) -> None:
        """The caller must keep only the ids and the quorums, but a clause may read any option."""
        sizes = {name: getattr(self.config, name) for name in SIZES}
        make = partial(self._make, _stored=state, **sizes, **any_options("next config"))
        self._template = frozen(unjoined(make))
        self.config = self.w.config = self._template.config
        self._constants = self._template.machine

    def first_start(self) -> None:
        """A machine without a state is in the spec's initial state."""
        self.w.spec.begin(*self.w.spec.spec.variables)
        self._start_from_an_empty_disk()
        is_written = same(on_disk(self.w.machine), self.w.machine.state)
        now.run.claim(_KNOWS_ITS_DISK, is_written)
        now.run.claim("A machine starts with an empty outbox.", is_empty(self.w.machine._outbox))

    def sent(self) -> list[Message]:
        """The messages of this call."""
        return [resolve(m) for m in added_to(self.box)]

    def show(self, label: str) -> None:
        """The fields that the protocol has, in a replay."""
        now.run.show(label, lambda: _described(abstract_fields(self.w.machine)))

    def check_shapes(self) -> None:
        """Raise Undecided unless the machine is again a valid symbolic pre-state."""
        self.show("after")
        for m in self.sent():
            now.run.show("sends", m.__repr__)
        now.run.observe(self.real)
        self.viewer.check(self._shaped)

    def for_helper(self, names: Mapping[str, object]) -> Frame | None:
        """The frame of a loop within an object that no clause reads."""
        return self.viewer.frame_of_a_helper(names)

    def check(self) -> None:
        """Between the iterations of a loop, the spec has all messages so far."""
        self.viewer.read(self._shaped)
        self.viewer.check(self._shaped)
        self.take_steps()
        if not self._is_after_a_loop:  # the path after the loop would lack an iteration's step
            self.steps.explain(self._message)
        self.check_output()
        self.claim_between_rounds()

    def finish(self) -> None:
        """After a call: check the shapes, take the spec's steps, and check the messages."""
        self.check_shapes()
        self.take_steps()
        self.steps.explain(self._message)
        self.check_output()

    def forget(self, is_while: bool) -> Callable[[object, str], bool]:
        """An iteration may send, and change the fields that no table lists."""
        free = self.viewer.forget(self._shaped, "") | self.viewer.rebuild({"": self._shaped})
        if self._sends:
            self.box.forget("_outbox")
        now.run.writes.freeze_all((*get_args(Message), Ballot, Proposal))  # it may be sent by now
        self._is_after_a_loop = True
        self.steps.forget_iterations()
        return lambda thing, name: thing is self.box or (id(thing), name) in free

    def watch(self) -> Callable[[], None]:
        """The path after the loop keeps the spec's variables, so no iteration may change them."""
        spec = self.w.spec
        variables = lost_in_an_induction(self._basis.variant.proved.ir.variables)
        return partial(spec.demand_unchanged, spec.copy(), variables, "a loop")

    def check_output(self) -> None:
        """Claim that the spec has sent each new message.

        The receiver's proof assumes just this, and that its ballots are real ones.
        """
        w = self.w
        if may_omit_messages(self._basis.variant, self.box):
            self.steps.forget_iterations()
        for m in self.sent():
            now.run.claim("A message names its sender.", m.sender == w.me)
            if not w.is_listed:  # the receiver's proof assumes nothing of a non-member's message
                now.run.claim(_KEEPS_ITS_ROLE, w.is_of_its_role(m))
                claim_declared(m, Message)
                continue
            now.run.claim(
                "A ballot has a round from 1 on, and a member.", self._has_real_ballots(m)
            )
            if isinstance(m, Prepare | Accept):
                now.run.claim(OWN_BALLOTS, m.ballot.proposer == w.me)
            self.steps.send(m)
            now.run.claim(f"The spec can send the same {type(m).__name__}.", w.has_sent(m))
            claim_declared(m, Message)

    def _has_real_ballots(self, m: Message) -> bool:
        """Other ballots could have the same number in the spec, and no obligation receives them."""
        shapes = self.fields.of_message(type(m)).items() if type(m) in get_args(Message) else ()
        # The other fields may hold any value of their types, which `claim_declared` checks.
        narrow = [(name, shape) for name, shape in shapes if shape not in (NUMBER, FLAG, BYTES)]
        return all_of(*[shape.fits(getattr(m, name)) for name, shape in narrow])

    def check_chosen(self, before: Proposal | None) -> None:
        """Claim that a value which the machine considers chosen is chosen.

        `chosen` is what the caller acts on. The spec's theorem says that only one value can have a
        quorum's votes in a ballot.
        """
        w = self.w
        chosen = self.w.machine.chosen
        for when, found in cases_of(chosen) if chosen is not before else ():
            if found is not None:
                is_new = all_of(when, not_(same(found, before)))
                with w.spec.with_quorum(when=is_new):
                    is_chosen = w.spec.holds("chosen_in", w.names.ballot(found.ballot), found.value)
                is_right = implies(is_new, is_chosen)
                now.run.claim("A quorum has voted for the chosen value in one ballot.", is_right)


def _described(found: Mapping[str, object]) -> str:
    is_accepting = found.get("phase") is Phase.ACCEPTING
    names = [name for name in _SHOWN if found.get(name) or (name == "_proposed" and is_accepting)]
    return ", ".join(f"{name}={found[name]}" for name in names)


def _has_a_valid_round(state: Any) -> bool:
    """Whether a state meets requirement 6. A constructor may refuse a round from 2^63 on."""
    latest = state if type_of(state) is ProposerState else state.max_bal
    return if_present(latest, lambda found: found.round < LIMIT)


def on_disk(machine: Any) -> object:
    """The state on the disk, once the write in flight has ended. A learner has none."""
    if isinstance(machine, abstract.Learner):
        return None
    written = mapped(machine._handed_over, lambda ready: ready.state)
    return choice([(c, machine._persisted if s is None else s) for c, s in cases_of(written)])
