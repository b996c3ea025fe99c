"""Validates what a real client and real replicas do against the spec of client sessions.

Each hook calls the real method, and records the step of the spec that matches what it did. A
replica that applies an entry again, or after another replica, must decide its requests alike.
"""

from functools import cache, partialmethod
from typing import NamedTuple

from ionian import Client, NotApplied, OutcomeUnknown, Scope
from ionian.model_check.shared.given_steps.run import Run
from ionian.service.replica.client.link import Link
from ionian.service.replica.machine import clients
from ionian.service.replica.machine.sessions import Sessions
from ionian.service.replica.member.client_requests.commands import Commands
from ionian.service.replica.member.operations.client_port import _ClientConnection
from ionian.service.replica.network.frames import Submit
from ionian.spec.raft_family.client_sessions import ClientSessions, Command, Request, Session, Stage

REFUSALS = ("unavailable", "refused", "invalid")


class Step(NamedTuple):
    action: str
    arguments: tuple = ()
    decision: str | None = None
    """For `commit`: what the real sessions did with the request."""


@cache
def _protocol():
    return ClientSessions(Scope(command=30, request=100, session=30))


class SessionTrace:
    """Follows one client, whose commands are 1, 2, 3 and so on. `find` gets what does not fit."""

    def __init__(self, patch, find):
        self.steps = []
        self._find = find
        self._requests = {}
        """The spec's request for each call on the client's link. A registration has none."""
        self._answered = {}
        """The request with the result, by command."""
        self._accepted = {}
        """The request of each future in a member's queue."""
        self._batches = {}
        """The requests in each proposed batch."""
        self._applying = {}
        """For the sessions of each replica: the index, and the rest of its batch."""
        self._decisions = {}
        self._live_sessions = set()
        for owner, name, hook in (
            (Client, "submit", self._on_submit),
            (Link, "ask", self._on_ask),
            (_ClientConnection, "_submit", self._on_accept),
            (_ClientConnection, "_send", self._on_answer),
            (Commands, "propose", self._on_propose),
            (Sessions, "_admit", self._on_batch),
            (clients.Clients, "answer", self._on_ticket),
        ):
            patch.setattr(owner, name, partialmethod(_hooked, hook, getattr(owner, name)))

    def _step(self, action, *arguments, decision=None):
        self.steps.append(Step(action, arguments, decision))

    # --- The client

    async def _on_submit(self, submit, client, command, **options):
        self._step("submit")
        try:
            result = await submit(client, command, **options)
        except NotApplied:
            self._step("report_not_applied", Command(command))
            raise
        except OutcomeUnknown:
            self._step("report_unknown", Command(command))
            raise
        self._step("hear_result", self._answered[command])
        return result

    async def _on_ask(self, ask, link, frame):
        if type(frame) is not Submit or frame.session == clients.NEW_SESSION:
            return await ask(link, frame)
        request = self._requests[frame.call] = Request(len(self._requests) + 1)
        command, oldest = frame.number + 1, frame.oldest + 1
        self._step("send", Command(command), Session(frame.session), Command(oldest))
        answer = await ask(link, frame)
        if answer is not None and answer.outcome in (*REFUSALS, "expired"):
            self._step("hear_refusal", request)
        elif answer is not None and answer.outcome == "ok":
            self._answered[command] = request
        return answer

    # --- A member

    def _on_accept(self, accept, connection, frame):
        result = accept(connection, frame)
        self._accepted[result] = self._requests.get(frame.call)
        return result

    def _on_answer(self, send, connection, answer):
        if answer.outcome in REFUSALS and answer.call in self._requests:
            self._step("refuse", self._requests[answer.call])
        send(connection, answer)

    def _on_propose(self, propose, commands, to_raft):
        first = commands.next_number
        try:
            propose(commands, to_raft)
        finally:
            for number in range(first, commands.next_number):
                calls = commands._proposed[number].calls
                requests = [self._accepted[call.result] for call in calls]
                self._batches[commands._node, commands._incarnation, number] = requests
                for request in requests:
                    if request is not None:
                        self._step("propose", request)

    # --- The replicated state

    def _on_batch(self, admit, sessions, batch):
        requests = self._batches.get((batch.node, batch.life, batch.number), ())
        self._applying[sessions._clients] = (sessions.digests.last.index + 1, enumerate(requests))
        return admit(sessions, batch)

    def _on_ticket(self, answer, sessions, ticket):
        index, requests = self._applying[sessions]
        position, request = next(requests)
        evicted = self._live_sessions.difference(sessions._sessions)
        known = answer(sessions, ticket)
        decision = "applies" if known is None else "expires" if known.kept == [] else "answers"
        if (index, position) in self._decisions:
            first = self._decisions[index, position]
            if first != (request, decision):
                self._find(f"index {index} {decision} request {request}, but once had {first}")
            return known
        self._decisions[index, position] = (request, decision)
        self._live_sessions -= evicted
        for session in sorted(evicted):
            self._step("evict", Session(session))
        if request is None:
            self._live_sessions.add(known.kept)
            self._step("register")
        else:
            self._step("commit", request, decision=decision)
        return known

    # --- The spec

    def validate(self):
        """Take the steps in the spec. Returns the commands that it has applied, in their order."""
        protocol = _protocol()
        run, applied = Run(protocol), []
        for step in self.steps:
            is_enabled = run.take(step.action, *step.arguments)
            assert is_enabled, (
                f"the spec forbids {step}: {run.refusal(step.action, *step.arguments)}"
            )
            if step.action == "commit":
                new = [int(command) for command in run.peek("applied") if command not in applied]
                is_expired = run.peek("stage", *step.arguments) is Stage.EXPIRED
                expected = "applies" if new else "expires" if is_expired else "answers"
                assert step.decision == expected, f"the spec {expected} the request of {step}"
                applied += new
        # A violation of these properties is permanent, so the last state shows it.
        for invariant in protocol.ir.of_kind("invariant"):
            assert protocol.holds(invariant, run.state), invariant.name
        return applied


def _hooked(target, hook, method, *arguments, **options):
    return hook(method, target, *arguments, **options)
