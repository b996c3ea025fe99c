"""Rewrites actions so that they act only on the messages that their nodes can know of.

Two kinds of sets hold messages that some live node must not see. A `remembered` set keeps its lost
members, and a set to which an action with `addressees` adds holds messages for other nodes. A
further variable says who has which message. A node also knows what it has sent itself.

Each guard is then tested twice: with the whole set, and with the members that the node knows of.
The first test keeps every prohibition, such as "one value per ballot". The second one keeps a
message that has not arrived from enabling the step. An `if` with one branch counts as a guard.

Any other read sees the whole set, since neither answer would always be right. So does a guard that
may belong to the sender, if the message does not name one. `unchecked` lists these reads.
"""

from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from typing import Any

from ionian.language import ir
from ionian.language.parsing.recovery import ParsedRecovery
from ionian.language.scope_bounds.conditions import all_of, compare, either, negated
from ionian.language.scope_bounds.inlining import with_parts
from ionian.language.types import BOOL, SetType, TupleType, Type
from ionian.model_check.explore.common.ir_copies import Copier, uses
from ionian.model_check.explore.prepare.reduction.directions import against
from ionian.model_check.recovery.participants import Participants
from ionian.model_check.recovery.senders import ITSELF, Unnamed, resends, senders_of

type Body = tuple[ir.Statement, ...]


def lost_copy(name: str) -> str:
    """The variable with the members of a remembered set that can no longer be received."""
    return f"__lost_{name}"


def addressed_copy(name: str) -> str:
    """The variable with a pair for each message and each node to which it has been sent."""
    return f"__addressed_{name}"


def addressed_sets(spec: ir.ProtocolIR, recovery: ParsedRecovery) -> list[str]:
    """The sets of messages to which an action with an addressee adds."""
    senders = {entry.action for entry in recovery.addressees}
    bodies = (s for action in spec.actions if action.name in senders for s in action.body)
    changed = {name for statement in bodies for name in ir.written(statement)}
    changed &= {*recovery.declared.messages, *recovery.declared.remembered}
    return [v.name for v in spec.variables if v.name in changed and isinstance(v.type, SetType)]


class Delivery:
    """The rewriting of all actions of a spec, which must be in normal form."""

    def __init__(
        self,
        spec: ir.ProtocolIR,
        recovery: ParsedRecovery,
        participants: Mapping[str, Participants],
        addressed: Collection[str],
    ) -> None:
        self.spec = spec
        self.recovery = recovery
        self.copier = Copier("known")
        inexact = {s.variable for s in ir.walk_all(spec.actions) if isinstance(s, ir.Store)}
        # "Only if not yet sent" would let an equal message go to just one of its addressees.
        inexact |= ir.reads(*(a for a in spec.actions if participants[a.name].addressees))
        self.addressed = [name for name in addressed if name not in inexact]
        self.unaddressed = [name for name in addressed if name in inexact]
        """The sets whose messages any live node gets, although they have addressees."""
        remembered = (v.name for v in spec.variables if v.name in recovery.declared.remembered)
        self.senders = {
            name: senders_of(name, spec, recovery.nodes, participants)
            for name in (*remembered, *self.addressed)
        }
        self.unchecked: dict[str, None] = {}
        """The actions that may still act on a message that has not reached their nodes."""
        self.tested: dict[str, set[str]] = {}
        """For some actions, the remembered sets whose lost members their guards do not see."""
        actions = [_Action(self, a, participants[a.name]).rewritten() for a in spec.actions]
        read = ir.reads(*actions)
        self.with_lost_copy = tuple(name for name in self.senders if lost_copy(name) in read)
        """Only these remembered sets need a copy. Nothing receives the others."""
        self.actions = tuple(
            replace(a, body=self._with_copies(a.body, participants[a.name])) for a in actions
        )

    @property
    def copies(self) -> list[tuple[str, Type]]:
        """The further variables."""
        lost = [(lost_copy(name), self.spec.variable(name).type) for name in self.with_lost_copy]
        pairs = [(addressed_copy(name), SetType(self._pair_type(name))) for name in self.addressed]
        return [*lost, *pairs]

    def has_arrived(self, name: str, message: ir.Expr, nodes: tuple[ir.Expr, ...]) -> ir.Expr:
        """Whether a member of a set has been sent to one of some nodes since the faults."""
        if name not in self.addressed:
            lost = ir.Read(type=SetType(message.type), variable=lost_copy(name))
            return negated(ir.Member(type=BOOL, element=message, set=lost))
        pairs = ir.Read(type=SetType(self._pair_type(name)), variable=addressed_copy(name))
        if not nodes:
            node = self._any_node()
            is_for_it = self.has_arrived(name, message, (node.as_name,))
            return ir.Quantifier(type=BOOL, operator="any", binders=(node,), body=is_for_it)
        tests = (ir.Member(type=BOOL, element=self._pair(n, message), set=pairs) for n in nodes)
        return _any_of(*tests)

    def _any_node(self) -> ir.Binder:
        nodes = self.recovery.nodes
        return ir.Binder(self.copier.fresh("node"), nodes, ir.SortDomain(nodes))

    def _pair_type(self, name: str) -> TupleType:
        type_ = self.spec.variable(name).type
        assert isinstance(type_, SetType)
        return TupleType.of((self.recovery.nodes, type_.of))

    def _pair(self, node: ir.Expr, message: ir.Expr) -> ir.Expr:
        type_ = TupleType.of((node.type, message.type))
        return ir.RecordExpr(type=type_, fields=(node, self.copier.copy(message)))

    def _with_copies(self, body: Body, participants: Participants) -> Body:
        """Statements in which each message that is sent also changes the further variables."""
        done: list[ir.Statement] = []
        for statement in body:
            match statement:
                case ir.Insert():
                    done += [*self._sending(statement, participants), statement]
                case ir.If(then=then, otherwise=otherwise):
                    then = self._with_copies(then, participants)
                    otherwise = self._with_copies(otherwise, participants)
                    done.append(replace(statement, then=then, otherwise=otherwise))
                case ir.ForEach(body=inner):
                    done.append(replace(statement, body=self._with_copies(inner, participants)))
                case _:
                    done.append(statement)
        return tuple(done)

    def _sending(self, send: ir.Insert, participants: Participants) -> Iterator[ir.Statement]:
        name = send.variable
        if name in self.with_lost_copy:
            message = self.copier.copy(send.element)
            yield ir.Remove(variable=lost_copy(name), keys=(), element=message, place=send.place)
        if name not in self.addressed:
            return

        def to(node: ir.Expr) -> ir.Statement:
            pair = self._pair(node, send.element)
            return ir.Insert(variable=addressed_copy(name), keys=(), element=pair, place=send.place)

        yield from map(to, participants.addressees)
        if not participants.addressees:
            anyone = self._any_node()
            yield ir.ForEach(binder=anyone, body=(to(anyone.as_name),))


class _Action:
    """Adds the second test to the guards of one action."""

    def __init__(self, delivery: Delivery, action: ir.Action, participants: Participants) -> None:
        self.delivery = delivery
        self.copier = delivery.copier
        self.action = action
        self.participants = participants
        self.nodes = participants.acting
        self.sets = delivery.senders.keys()
        self.second: dict[str, ir.Name] = {}
        """For a local name that depends on the sets: the name of its value in the second test."""

    def rewritten(self) -> ir.Action:
        return replace(self.action, body=(*self._receipts(), *self._block(self.action.body)))

    def _receipts(self) -> Iterator[ir.Statement]:
        for parameter in self.action.parameters:
            match parameter.domain:
                case ir.SetDomain(set=ir.Read(variable=name)) if name in self.sets:
                    if self._may_be_a_resend(name):
                        self._note_unchecked()
                    elif name in self.delivery.recovery.declared.remembered:
                        yield ir.Require(condition=self._may_take(name, parameter.as_name))
                    else:
                        arrived = self.delivery.has_arrived(name, parameter.as_name, self.nodes)
                        yield ir.Require(condition=arrived)

    def _may_be_a_resend(self, name: str) -> bool:
        declared = self.delivery.recovery.declared
        changed = {variable for s in self.action.body for variable in ir.written(s)}
        only_sends = changed <= {*declared.messages, *declared.remembered}
        senders = self.delivery.senders[name]
        if senders is Unnamed.UNKNOWN and name in declared.remembered:
            return only_sends and resends(self.action, name)
        return senders is Unnamed.NO_NODE and not self.nodes and only_sends

    def _can_tell_the_sender(self, name: str) -> bool:
        senders = self.delivery.senders[name]
        return bool(self.nodes) if senders is Unnamed.NO_NODE else senders is not Unnamed.UNKNOWN

    def _may_take(self, name: str, message: ir.Expr) -> ir.Expr:
        """The test for a parameter from a remembered set."""
        senders = self._senders(name, message)
        own = self.participants.sending
        if resends(self.action, name):
            return self._knows(name, message, own)
        if self.participants.actor is None:
            # `self.counted[m.voter]` does not make it a step of the voter.
            own = tuple(node for node in own if node not in senders)
        pairs = [{sender, node} for sender in senders for node in own]
        tests = (each for each in ir.walk(self.action) if isinstance(each, ir.Compare))
        if any(test.operator == "==" and {test.left, test.right} in pairs for test in tests):
            # A node takes only its own messages. So it may be their receiver, as in `tell(peer)`.
            self._note_unchecked()
        return self._knows(name, message, own)

    def _senders(self, name: str, message: ir.Expr) -> list[ir.Expr]:
        senders = self.delivery.senders[name]
        sort = self.delivery.recovery.nodes
        return [
            message if field == ITSELF else ir.Field(type=sort, record=message, name=field)
            for field in (() if isinstance(senders, Unnamed) else sorted(senders))
        ]

    def _knows(self, name: str, message: ir.Expr, own: tuple[ir.Expr, ...]) -> ir.Expr:
        """Whether a message has arrived, or is from one of some nodes."""
        senders = self._senders(name, message)
        is_own = (compare(sender, "==", node) for sender in senders for node in own)
        return _any_of(self.delivery.has_arrived(name, message, self.nodes), *is_own)

    def _note_unchecked(self) -> None:
        self.delivery.unchecked[self.action.name] = None

    def _note_unnamed_senders(self, variables: set[str]) -> None:
        if not all(map(self._can_tell_the_sender, self.sets & variables)):
            self._note_unchecked()

    # --- Statements

    def _block(self, body: Body) -> Body:
        done = [new for statement in body for new in self._statement(statement)]
        # The second value may be undefined, so evaluate it only if a test needs it.
        for position, let in reversed(list(enumerate(done))):
            if not isinstance(let, ir.Let) or _name_of(let) not in self.second.values():
                continue
            if not any(uses(later, let.name) for later in done[position + 1 :]):
                del done[position]
        return tuple(done)

    def _statement(self, statement: ir.Statement) -> Body:
        if not self._depends(statement) and self.sets.isdisjoint(ir.written(statement)):
            return (statement,)
        match statement:
            case ir.Perform():
                return self._block(self.copier.performed(statement))
            case ir.Let(name=name, value=value):
                self._note_unnamed_senders(ir.reads(value))
                second = ir.Let(name=self.copier.fresh(name), value=self._as_known(value))
                self.second[name] = _name_of(second)
                return (statement, second)
            case ir.Require(condition=test) if self._messages_may_make(test, True):
                return (statement, ir.Require(condition=self._as_known(test)))
            case ir.If():
                return (self._branches(statement),)
            case ir.ForEach(binder=binder, body=body):
                if self._depends(binder) and self._matters(statement):
                    self._note_unchecked()
                return (replace(statement, body=self._block(body)),)
            case ir.Store() | ir.Insert() | ir.Remove() if self._matters(statement):
                others = self.sets - {statement.variable}
                if self._depends(statement, others):
                    self._note_unchecked()
        return (statement,)

    def _branches(self, statement: ir.If) -> ir.If:
        test = statement.condition
        branches = {True: statement.then, False: statement.otherwise}
        for value, branch in branches.items():
            has_guard = any(isinstance(s, ir.Require) for s in ir.walk_all(branch))
            if has_guard and self._messages_may_make(statement.condition, not value):
                self._note_unchecked()  # a lost message may spare the step that guard
            if not (any(map(self._matters, branch)) and self._messages_may_make(test, value)):
                continue
            # To skip a branch with a guard would remove a prohibition.
            if branches[not value] or has_guard:
                self._note_unchecked()
            else:
                test = (all_of if value else either)(test, self._as_known(test))
        then = self._block(statement.then)
        return replace(statement, condition=test, then=then, otherwise=self._block(branches[False]))

    def _matters(self, statement: ir.Statement) -> bool:
        """History is for the goal, which sees all messages."""
        variables = map(self.delivery.spec.variable, ir.written(statement))
        return any(variable.kind != "history" for variable in variables)

    # --- Expressions

    def _depends(self, node: object, sets: Collection[str] | None = None) -> bool:
        is_read = not ir.reads(node).isdisjoint(self.sets if sets is None else sets)
        return is_read or any(uses(node, name) for name in self.second)

    def _messages_may_make(self, test: ir.Expr, value: bool) -> bool:
        """Whether a condition may have a value only because the sets have further members."""
        helping = self.sets & {read.variable for read in against(self._opened(test), not value)}
        self._note_unnamed_senders(helping)
        return bool(helping) or any(uses(test, name) for name in self.second)

    def _opened(self, node: Any) -> Any:
        """An expression with the bodies of the helpers that read the sets."""
        if isinstance(node, ir.Call) and not ir.reads(node.helper.body).isdisjoint(self.sets):
            return self._opened(self.copier.opened(node))
        return with_parts(node, self._opened)

    def _as_known(self, value: ir.Expr) -> ir.Expr:
        """An expression in which the sets have only the members that the action's nodes know of."""

        def change(node: Any) -> Any:
            match node:
                case ir.Name(name=name) if name in self.second:
                    return self.second[name]
                case ir.Read(variable=name) if name in self.sets:
                    return self._known_members(node)
            return with_parts(node, change)

        found: ir.Expr = change(self.copier.copy(self._opened(value)))
        return found

    def _known_members(self, whole: ir.Read) -> ir.Expr:
        name = whole.variable
        if not self._can_tell_the_sender(name):
            return whole
        if name not in self.delivery.addressed:
            self.delivery.tested.setdefault(self.action.name, set()).add(name)
        assert isinstance(whole.type, SetType)
        member = ir.Binder(self.copier.fresh("member"), whole.type.of, ir.SetDomain(whole))
        is_known = self._knows(name, member.as_name, self.participants.sending)
        known = replace(member, filters=(is_known,))
        return ir.SetComprehension(type=whole.type, element=member.as_name, binders=(known,))


def _name_of(let: ir.Let) -> ir.Name:
    return ir.Name(type=let.value.type, name=let.name)


def _any_of(*tests: ir.Expr) -> ir.Expr:
    return ir.Junction(type=BOOL, operator="or", operands=tests) if tests[1:] else tests[0]
