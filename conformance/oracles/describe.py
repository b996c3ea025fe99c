"""Describes events and messages for reports."""

import re
import sysconfig
import traceback
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import fields
from typing import Any

from ionian.impl.host import events
from ionian.impl.multi_paxos import Vote
from ionian.impl.paxos import Ballot, Proposal
from ionian.impl.raft import Entries, Members, Snapshot
from ionian.impl.simulation import faults
from ionian.impl.simulation.latency import SECOND
from ionian.language.errors import shown_place
from ionian.model_check.shared.words.wording import abridged, listed

_MAX_NAMED = 4
_ADDRESS = ("sender", "receiver")
_MINOR = ("prev_log_index", "prev_log_term", "hint_index", "hint_term", "context")
"""A short description leaves these fields out, and those without a value."""
_ALWAYS = ("success", "vote_granted", "value", "highest_vote", "votes", "own")
"""These are shown even if empty. Only `own` distinguishes a user's messages of kind `other`."""


def describe_event(event: events.Event, *, short: bool = False) -> str:
    """What happened at which node, in one line; `short` leaves out most fields of a message."""
    node = f"n{event.host}"
    match event:
        case events.Tick():
            return f"{node} ticks"
        case events.Deliver(message=message):
            return f"{node} receives {describe_message(message, short=short)}"
        case events.Propose(command=command):
            return f"{node} receives the command {command!r} from a client"
        case events.ProposeBatch(commands=commands):
            return f"{node} receives {len(commands):,} commands from a client"
        case events.Read(context=context):
            return f"{node} receives the read {context!r} from a client"
        case events.Campaign():
            return f"{node} is told to start an election"
        case events.Transfer(target=target):
            return f"{node} starts to transfer leadership to n{target}"
        case events.ChangeMembers(voters=voters, learners=learners):
            return f"{node} starts a change to {describe_members(Members(voters, (), learners))}"
        case events.ReportSnapshot(follower=follower, delivered=delivered):
            return (
                f"{node} learns that its snapshot for n{follower} was "
                f"{'delivered' if delivered else 'lost'}"
            )
        case events.Compact(index=index):
            return f"{node} compacts its log up to index {index}"
        case events.BeginWrite(messages=sent):
            return f"{node} starts to write{_sent(sent)}"
        case events.FinishWrite(messages=sent):
            return f"{node} has written{_sent(sent)}"
        case events.Crash(surviving=surviving):
            kept = f"keeps the first {surviving} of" if surviving else "loses"
            return f"{node} crashes and {kept} its unsynced writes"
        case events.Resume():
            return f"{node} restarts from its disk, with its state machine"
        case events.Restart():
            return f"{node} restarts from its disk"
        case _:
            return str(event)


def describe_message(m: Any, *, short: bool = False) -> str:
    """A message with its sender and its fields; `short` keeps only the main ones."""
    shown = [f.name for f in fields(m) if f.name not in _ADDRESS]
    if short:
        shown = [f for f in shown if f in _ALWAYS or (f not in _MINOR and getattr(m, f))]
    values = ", ".join(f"{name}={_value(getattr(m, name))}" for name in shown)
    return f"{type(m).__name__}({values}) from n{m.sender}"


def describe_members(members: Members) -> str:
    """A configuration: `voters {n1, n2}, learners {n3}`."""
    # During a change, a node may vote and also be among the learners of the goal.
    groups = {
        "voters": members.voters,
        "old voters": members.old_voters,
        "next voters": members.next_voters,
        "learners" if members.is_settled else "learners afterwards": members.learners,
    }
    named = {title: ", ".join(f"n{n}" for n in nodes) for title, nodes in groups.items() if nodes}
    return ", ".join(f"{title} {{{names}}}" for title, names in named.items())


def describe_fault(fault: faults.Fault) -> str:
    """What an injected fault does, and when."""
    end = f" to {fault.until / SECOND:.2f}" if isinstance(fault, faults.LastingFault) else ""
    return f"{fault.at / SECOND:.2f}{end} s: {_effect(fault)}"


def _effect(fault: faults.Fault) -> str:
    match fault:
        case faults.Crash(hosts=hosts, surviving=None):
            return f"{node_names(hosts)} down"
        case faults.Crash(hosts=hosts):
            return f"{node_names(hosts)} down, from the middle of a disk write on"
        case faults.Partition(side=side):
            return f"{node_names(side)} cut off from the other nodes"
        case faults.OneWay(side=side):
            return f"messages from {node_names(side)} to the other nodes lost"
        case faults.Unreliable(loss=loss, duplication=duplication, reordering=reordering):
            return (
                f"messages lost ({loss:.0%}), duplicated ({duplication:.0%}) and reordered "
                f"({reordering:.0%})"
            )
        case faults.SlowDisk(host=host, factor=factor):
            return f"disk of n{host} {factor:g} times slower"
        case faults.Drift(host=host, factor=factor):
            return f"clock of n{host} {factor:g} times slower"
        case faults.Transfer(target=target):
            return f"leadership transferred to n{target}"
        case faults.StrandLeader():
            return "the leader cut off, with a slow clock; all other clocks fast"
        case faults.ChangeMembers(voters=voters, learners=learners):
            also = f", with learners {node_names(learners)}" if learners else ""
            return f"change to voters {node_names(voters)} requested{also}"
        case faults.Compact(host=host):
            return f"log of n{host} compacted"
        case _:
            return repr(fault)


def node_names(hosts: Iterable[int]) -> str:
    """A list of node names. A long one ends with the number of the others."""
    names = [f"n{host}" for host in dict.fromkeys(hosts)]
    return listed(abridged(names, _MAX_NAMED))


def comment_on_event(event: events.Event) -> str:
    """What a call of `ScriptedCluster` does not say by itself about the event that it causes."""
    match event:
        case events.Propose(command=command):
            return repr(command)
        case events.BeginWrite(messages=sent) | events.FinishWrite(messages=sent):
            return _sent(sent).removeprefix(", ")
        case _:
            return ""


def _sent(sent: Sequence[Any]) -> str:
    """The messages that leave, grouped by kind."""
    receivers: dict[str, list[int]] = {}
    for m in sent:
        receivers.setdefault(type(m).__name__, []).append(m.receiver)
    kinds = "; ".join(f"{kind} to {node_names(nodes)}" for kind, nodes in receivers.items())
    return f", sends {kinds}" if kinds else ""


def describe_ballot(ballot: Ballot) -> str:
    """A ballot: its round and its proposer."""
    return f"({ballot.round}, n{ballot.proposer})"


def _value(value: object) -> str:
    match value:
        case Entries(terms=[]):
            return "none"
        case Entries():
            return (
                f"{_range(value.first_index, value.last_index)} (term "
                f"{_range(value.terms[0], value.terms[-1])})"
            )
        case Snapshot():
            return f"up to {value.last_index} (term {value.last_term})"
        case Ballot():
            return describe_ballot(value)
        case Proposal():
            return f"{value.value!r} in {describe_ballot(value.ballot)}"
        case Vote():
            return f"slot {value.slot}: {value.command!r} in {describe_ballot(value.ballot)}"
        case list():
            return f"[{', '.join(abridged([*map(_value, value)], _MAX_NAMED))}]"
        case _:
            return repr(value)


def name_nodes(text: str, words: Mapping[str, str] | None = None) -> str:
    """A string with each node written as `n1`.

    A Paxos spec says `a1`, and the implementation says `node 1`. If the ids are not 1, 2 and so
    on, `words` has the cluster's name for each node of the spec.
    """
    if words:
        text = re.sub(r"\b[an]\d+\b", lambda found: words.get(found[0], found[0]), text)
    return re.sub(r"\b(?:a|node )(\d+)\b", r"n\1", text)


def capitalized(sentence: str) -> str:
    """A sentence with a capital first letter, unless it starts with a node's name or bytes."""
    return sentence if re.match(r"n\d|b'", sentence) else sentence[0].upper() + sentence[1:]


def place_of(error: BaseException) -> str:
    """The file and line at which an error was raised."""
    frame = traceback.extract_tb(error.__traceback__)[-1]
    return shown_place(frame.filename, frame.lineno or 0)


def is_users(file: str) -> bool:
    """Whether a file of a traceback belongs neither to Python nor to the harness."""
    is_pythons = file.startswith((sysconfig.get_path("stdlib"), "<")) and "-packages" not in file
    return not is_pythons and not shown_place(file, 0).startswith(("conformance/", "impl/host/"))


def _range(first: int, last: int) -> str:
    return str(first) if first == last else f"{first} to {last}"
