"""The simulated episodes with objects pass, and find each fault that replicas once had there."""

import re

import pytest

from ionian.service.replica.client.client import Client
from ionian.service.replica.client.link import Link
from ionian.service.replica.machine import counters
from ionian.service.replica.machine.defaults import Defaults, _Classes
from ionian.service.replica.machine.log_format import LogFormat
from ionian.service.replica.machine.named_outcomes import NamedForms
from ionian.service.replica.machine.values import Codec
from ionian.service.replica.member.client_requests.commands import Commands
from ionian.service.replica.member.divergence.comparison import Comparison
from ionian.service.replica.member.rolling_upgrades.compatibility import Readers
from ionian.service.replica.objects.claim_guard import Guard
from ionian.service.replica.objects.claiming import Claim
from ionian.service.replica.objects.store import Objects
from ionian.service.replica.objects.wait_queues import WaitQueue
from ionian.service.replica.testing.real_run import Outcome
from ionian.service.replica.testing.virtual.objects.episodes import OF_OBJECTS, play
from tests.service.replica.testing.test_mutants import inject

UNDONE = {
    "commands are not checked against the members": (
        (Commands.propose, "if must_fit:", "if False:"),
        "classes, node . has stopped: .* cannot be constructed here",
    ),
    "results count by position": (
        (LogFormat.begin, "if is_named else", "if False else"),
        "classes, node . has stopped: .* differs",
    ),
    "each node goes by its own defaults": (
        (NamedForms._fields_of, "self.baseline.get(key, first)", "present[name]"),
        "classes, node . has stopped: .* differs",
    ),
    "a missing field gets the present default": (
        (_Classes._fill, "self._default(key, own)", "own"),
        r"defaults, (the \w+ of account \d+ was|node . has stopped: .* differs)",
    ),
    "any default may be dropped": (
        (Defaults.is_same, "one == other or", "True or"),
        r"defaults, (the \w+ of account \d+ was|node . has stopped: .* differs)",
    ),
    "classes bind before they have read the log": (
        (
            Readers._check,
            "if refusal:",
            "if refusal := _refusal(node, member.unconfirmed, command):",
        ),
        "canary, a caller got",
    ),
    "equal states excuse nothing": (
        (Comparison._is_audited, "if not audit.could_excuse(difference)", "if True"),
        "classes, node . has stopped: .* differs",
    ),
    "a flag is read by its number": (
        (Codec._made, "if type(named) is dict", "if False"),
        "classes, (the flag|node . has stopped)",
    ),
    "a holder is cancelled once": (
        (Guard.lose, "self._cancel()", "return"),
        "cut-off, the long lock has two holders",
    ),
    "a token names a claim": (
        (Claim._renew, "self.owner", "self.token"),
        "restore, .* has two holders",
    ),
    "a holder begins at once after a restore": (
        (Claim._prepare, "and delay > 0", "and False"),
        "restore, .* has two holders",
    ),
    "a cancelled claim stays": (
        (Claim.take, "if self._is_sent:", "if False:"),
        "cancel, .* claimed,? but has no holder",
    ),
    "a withdrawn item is dropped": (
        (Objects._end, "self._queue_to_fill(name).appendleft(item)", "pass"),
        r"cancel, item \d+ is lost",
    ),
    "a command that was given up is forgotten": (
        (Client._insist, "if self._given_up and", "if False and"),
        r"late, command \d+ of client-1 is applied after",
    ),
    "only pings check a member": (
        (Link._keep_testing, "if is_late and", "if False and"),
        "lag, (a client stays|a caller got timed out)",
    ),
    "all waiters wake": (
        (WaitQueue.turn, "self.position(owner)", "0"),
        r"contention, 3 items cost \d+ commands",
    ),
}


def finding(seed, kind, nodes=3):
    outcome = Outcome()
    play(seed, nodes, [kind], outcome)
    assert outcome.faults == {kind: 1}
    return outcome.error


@pytest.mark.long
@pytest.mark.parametrize("kind", OF_OBJECTS)
def test_many_episodes_pass(kind):
    assert not any(finding(seed, kind, 3 + seed % 3) for seed in range(60))


@pytest.mark.slow
@pytest.mark.mutants
@pytest.mark.parametrize("fix", UNDONE)
def test_a_reverted_fix_is_found(monkeypatch, fix):
    edit, wanted = UNDONE[fix]
    inject(monkeypatch, *edit)
    if fix == "a token names a claim":  # that harms only if tokens repeat, as beside 0.12.0
        monkeypatch.setattr(counters, "has_counters", lambda _: False)
    findings = (finding(seed, wanted.partition(",")[0]) for seed in range(10))
    assert re.match(f"during {wanted}", next(filter(None, findings), "nothing"))
