"""The spec's steps for a call: the shipped ones, and those that a variant's functions choose.

Each step is the spec's own action, whose guards are claims. So a wrong choice fails correct code,
but passes no wrong code.

The choice follows from what the code has done. Each Prepare that a proposer sends is a `phase_1a`,
and its entry into phase 2 is a `phase_2a`. An acceptor that changes its state or sends a vote takes
`phase_1b` for a Prepare, and `phase_2b` for an Accept. A learner takes no shipped step.
"""

from collections.abc import Callable, Iterator
from dataclasses import replace
from typing import Any

from ionian.conformance.mappings.decorators import Kind
from ionian.conformance.mappings.evaluation import Step
from ionian.conformance.paxos.mapping import translate
from ionian.impl.paxos import Accept, Accepted, Message, Phase, Prepare, Promise
from ionian.model_check.prove_code.spec.values import Quorum
from ionian.model_check.prove_code.values.choices import if_present, mapped, same
from ionian.model_check.prove_code.values.clusters import Cluster, watched_members
from ionian.model_check.prove_code.values.dicts import entries_of
from ionian.model_check.prove_code.values.per_node_containers import size_of
from ionian.model_check.prove_code.values.run import Fact, now
from ionian.model_check.prove_code.values.signals import Claim
from ionian.model_check.prove_code.values.terms import (
    all_of,
    any_of,
    flag,
    greatest,
    implies,
    ite,
)
from ionian.proofs.code.mapped import Carried, Clauses, chosen_steps
from ionian.proofs.code.paxos.basis import Basis
from ionian.proofs.code.paxos.invariant import is_in, own_ballot
from ionian.proofs.code.paxos.world import World

OWN_BALLOTS = Claim("A node proposes only in its own ballots.")


class Steps:
    """Takes the steps of one call of a machine, and knows the variant's part of its invariant."""

    def __init__(self, w: World[Any], basis: Basis, machine: str) -> None:
        self._w = w
        self._basis = basis
        self._machine = machine
        self._variant = basis.variant
        self._clauses = basis.clauses[machine]
        self._has_noted_arrival = self._has_begun = False

    def _take(self, step: Step, when: bool) -> None:
        w = self._w
        arguments = step.arguments
        if len(arguments) < len(w.spec.spec.actions[step.action].parameters):
            arguments = (w.me, *arguments)
        with w.spec.with_quorum(when=when):
            w.spec.take(step.action, *arguments, when=when)

    def _begin(self, m: Message | None) -> None:
        """Once: take the steps that the variant puts before the shipped one."""
        if not self._has_begun:
            self._has_begun = True
            for each in chosen_steps(
                self._basis.functions_of(self._machine), self._w, m, early=True
            ):
                self._take(each.step, each.is_due(self._w))

    def explain(self, m: Message | None) -> None:
        """Take the steps that `@explains` chooses for the machine as it is now."""
        self._begin(m)
        for each in chosen_steps(self._basis.functions_of(self._machine), self._w, m):
            if each.variable or not self._has_noted_arrival:
                self._take(each.step, each.is_due(self._w))
        self._has_noted_arrival = True

    def send(self, m: Message) -> None:
        """Take the steps for a message that leaves, and claim what it carries.

        Each Prepare is a step. A message may leave many times, so the steps of `@carries` are taken
        only if a record is missing.
        """
        w = self._w
        if isinstance(m, Prepare) and self._machine == "Proposer":
            w.spec.take("phase_1a", w.names.ballot(own_ballot(w)))
        carried = Carried(self._variant, w, m)
        for step, is_needed in carried.needed_steps():
            self._take(step, is_needed)
        carried.claim()

    def forget_iterations(self) -> None:
        """The path after a loop omits the steps of its messages, so it must not rule them out."""
        self._w.spec.let_grow(self._basis.sets_of_messages(self._machine))

    # --- The variant's part of the invariant

    def assume_clauses(self) -> None:
        """Assume the variant's clauses before a call, with the lemmas that they name."""
        for _, fact in self._held_promises():
            now.run.assume(fact)
        self._clauses.assume_with_lemmas(self._w)
        for function in self._variant.marked(Kind.CARRIES) if self._machine == "Proposer" else ():
            if Promise in function.messages and function.uses:
                self._w.spec.use(*function.uses)

    def claim_clauses(self) -> None:
        """Claim the variant's clauses after a call."""
        for claim, fact in self._held_promises():
            now.run.claim(claim, fact)
        self._clauses.claim(self._w)

    def _held_promises(self) -> Iterator[tuple[Claim, bool | Fact]]:
        """What the variant's `@carries` says of each promise that a proposer holds.

        A proposer reads a promise long after its arrival, so it still carries its records.
        """
        w = self._w
        if self._machine == "Proposer" and self._variant.functions:
            for _, (present, m) in entries_of(w.machine._promises):
                yield from Carried(self._variant, w, m).facts(
                    all_of(is_in(w, Phase.PREPARING), present)
                )

    # --- An acceptor

    def answer(self, m: Message, sent: list[Message]) -> None:
        """If an acceptor has voted or changed its state, take the step for its message.

        The guards of `phase_1b` and `phase_2b` then demand that it has kept its promise.
        """
        self._begin(m)
        w = self._w
        state = self._w.machine.state
        own = mapped(state.max_bal, w.names.ballot), w.names.vote(state.max_vote)
        in_spec = tuple(w.spec.read(name, (w.me,)) for name in ("max_bal", "max_vote"))
        if any(isinstance(each, Accepted) for each in sent) or not same(own, in_spec):
            _, request = translate(m, w.names) or ("", None)
            w.spec.take("phase_2b" if isinstance(m, Accept) else "phase_1b", w.me, request)

    # --- A proposer

    def propose(self, m: Message | None) -> None:
        """Let the spec propose the code's value, by a step of the variant or else by `phase_2a`.

        The spec allows any value if no vote is reported. So a further claim says that it is the
        client's, unless it was proposed before. By induction, each value is then some client's.
        """
        self._begin(m)
        w = self._w
        before = self._w.spec.read("accepts")
        ballot = w.names.ballot(own_ballot(w))
        value = w.machine._proposed
        chosen = chosen_steps(self._basis.functions_of("Proposer", proposes=True), w, m)
        for each in chosen:
            self._take(each.step, each.step.when)
        if not any_of(*[each.step.when for each in chosen]):
            w.spec.take("phase_2a", ballot, value, self._quorum())
        for case in w.spec.read("accepts").known:
            if not any(case is old for old in before.known):
                when, made = case
                now.run.claim(OWN_BALLOTS, implies(when, made.ballot == ballot))
        reported = [
            all_of(when, same(mapped(promise.highest_vote, lambda vote: vote.value), value))
            for when, promise in w.spec.read("promises").known
            if self._basis.reports_only_votes
        ]
        earlier = [all_of(when, old.value == value) for when, old in before.known]
        is_valid = any_of(value == w.clients_value, *reported, *earlier)
        now.run.claim("A proposer proposes its client's value, or a reported one.", is_valid)

    def _quorum(self) -> Quorum:
        """The code's promises. If a variant needs fewer, its guards must hold for any quorum."""
        w = self._w
        ids = w.spec.universe.ids
        count = size_of(w.machine._promises)
        if self._variant.file and count < w.needed_promises:
            members = enumerate(watched_members(ids), 1)
            known = [(all_of(there, flag(f"{i} in a quorum")), a) for i, (there, a) in members]
            if not isinstance(ids, Cluster):
                now.run.assume(sum(when for when, _ in known) == w.needed_promises)
            return Quorum.of(ids, known, w.needed_promises)
        known = [(present, a) for a, (present, _) in entries_of(w.machine._promises)]
        quorum = Quorum.of(ids, known, count)
        if isinstance(ids, Cluster):
            _bound_the_unseen_votes(w, ids, quorum)
        return quorum


class NoSteps(Steps):
    """For an unlisted machine. It keeps those clauses of a variant that do not read the spec."""

    def __init__(self, w: World[Any], basis: Basis, machine: str) -> None:
        super().__init__(w, basis, machine)
        functions = basis.functions_of(machine).marked(Kind.CLAUSE)
        local = [each for each in functions if not each.variables]
        self._clauses = Clauses(replace(basis.variant, functions=local))

    def explain(self, m: Message | None) -> None:
        """Take no step, because the spec has no variables for an unlisted machine."""

    def answer(self, m: Message, sent: list[Message]) -> None:
        """Take no step, because an unlisted acceptor's replies count as a non-member's."""

    def propose(self, m: Message | None) -> None:
        """Take no step, because an unlisted proposer's requests count as a non-member's."""


def _bound_the_unseen_votes(w: World[Any], ids: Cluster, quorum: Quorum) -> None:
    """For any number of acceptors: show that no promise outside the path has a higher vote.

    The path looks at three acceptors: the sender, one that may hold the highest vote, and an
    arbitrary one. What it claims of the arbitrary one, it may assume of all the others.
    """
    own = w.names.ballot(own_ballot(w))
    last = ids[-1]
    highest = -1
    for acceptor, (present, held) in entries_of(w.machine._promises):
        voted = w.names.number_or(mapped(held.highest_vote, lambda vote: vote.ballot), -1)
        highest = ite(all_of(present, acceptor != last), greatest(highest, voted), highest)

    def are_lower(counts: Callable[[int], bool]) -> Fact:
        def is_lower(m: Any) -> bool:
            is_below = if_present(m.highest_vote, lambda vote: vote.ballot <= highest)
            return implies(all_of(m.ballot == own, counts(m.acceptor)), is_below)

        return w.spec.each("promises", is_lower)

    of_the_last = are_lower(lambda a: all_of(a == last, quorum.has(last)))
    now.run.claim("A proposer looks for the highest vote among all its promises.", of_the_last)
    now.run.assume(are_lower(quorum.hides))
