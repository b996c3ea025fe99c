"""Says why a line of etcd/raft is invalid, in Raft's terms and with the trace's names."""

from typing import Any

from ionian.model_check.shared.given_steps.run import Run
from ionian.model_check.shared.words.wording import counted
from ionian.model_check.traces.etcd.cluster import TracedCluster
from ionian.model_check.traces.etcd.lines import Event, WireMessage
from ionian.model_check.traces.raft_rules import (
    ACKNOWLEDGES_ITS_LOG,
    BEGINS_AS_CANDIDATE,
    ENTRIES_FROM_LOG,
    NAMED,
    STATES_ITS_LOG,
    TERM_RISES,
)
from ionian.model_check.traces.reasons import (
    Reason,
    refused_by_guard,
    rule_of,
    short,
    two_values,
    without_majority,
    wrong_fields,
)
from ionian.model_check.traces.verdict import TraceMismatch
from ionian.spec.raft_family.etcd_raft.records import Config, Node

_LABELS = {"source": "from", "target": "to", "log_term": "logTerm", "hint": "rejectHint"}
_OF_MESSAGES = {
    "MsgVote": STATES_ITS_LOG,
    "MsgApp": ENTRIES_FROM_LOG,
    "MsgAppResp": ACKNOWLEDGES_ITS_LOG,
}
_ACTIONS = {
    "abdicate": "step down",
    "acknowledge": "acknowledge its own entries",
    "advance_commit": "commit entries",
    "answer_append": "answer a MsgApp",
    "answer_heartbeat": "answer a MsgHeartbeat",
    "answer_snapshot": "answer a MsgSnap",
    "answer_vote": "answer a MsgVote",
    "apply_change": "apply a membership change",
    "ask": "ask this node for a vote",
    "become_leader": "become leader",
    "campaign": "start an election",
    "hear_of_term": "have this term",
    "keep_commit": "look for committed entries",
    "lose": "give up its election",
    "propose": "append a proposal",
    "propose_change": "append a membership change",
    "ready": "hand out a Ready",
    "receive": "receive this message",
    "report_unreachable": "send this MsgApp",
    "restore": "restore a snapshot",
    "send_append": "send this MsgApp",
    "send_heartbeat": "send this MsgHeartbeat",
    "send_snapshot": "send this MsgSnap",
    "stand": "ask for pre-votes",
}
"""What a node does in each step of the spec, for sentences with "must not"."""


def step_mismatch(
    cluster: TracedCluster, run: Run, action: str, arguments: tuple[Any, ...]
) -> TraceMismatch:
    """The reason why a node must not take a step of the spec now."""
    refusal = run.refusal(action, *arguments)
    name, action_text, rule = (
        cluster.name(arguments[0]),
        _ACTIONS.get(action, f"take the step `{action}`"),
        rule_of(refusal),
    )
    because = _because(run, arguments[0], action, refusal.conjunct) if not rule else ""
    why, cited = _against_rule(cluster, run, action, arguments, rule)
    if because:
        why = f"{name} must not {action_text} here: {because}"
    if action == "drop" and (m := run.peek("handling", arguments[0])) is not None:
        why = (
            f"{name} must first handle the {cluster.wire(m).type} that it received from "
            f"{cluster.name(m.source)}"
        )
    return (
        TraceMismatch(action, refusal.conjunct, why, refusal.place, cited)
        if why
        else refused_by_guard(refusal, name, action_text, cluster.words)
    )


def _because(run: Run, n: Node, action: str, guard: str) -> str:
    """The node's state that prevents the step, if a short sentence can say it."""
    role = run.peek("role", n).name.lower().replace("_", "-")
    if action.startswith("answer") and run.peek("handling", n) is None:
        return "it has received none that it has not answered"
    if guard == "self.role[n] == Role.LEADER":
        return f"it is a {role}, not the leader"
    if guard == "self.role[n] == Role.CANDIDATE":
        return (
            "it is the leader already" if role == "leader" else f"it is a {role}, not a candidate"
        )
    return {
        "i is not None": "its log has no change left to apply",
        "self.role[n] == Role.FOLLOWER": f"it is a {role}, not a follower",
        "self.role[n] != Role.LEADER": "it is the leader",
        "self.promotable(n)": "it is not a voter",
        "p in self.asking[n]": "it has already asked it, or the other node is not a voter",
        "self.asking[n] == Set()": "it must first ask the other voters for their votes",
        "self.recount[n]": "it has received no new acknowledgement",
        "not self.recount[n]": "it must first look for committed entries, with a `Commit` line",
        "x in self.reached": "no node has sent a message of that term",
    }.get(guard, "")


def _against_rule(
    cluster: TracedCluster, run: Run, action: str, arguments: tuple[Any, ...], rule: str
) -> Reason:
    """The reason for a step that a named rule forbids; empty if there is no sentence for it."""
    n, name, why = arguments[0], cluster.name(arguments[0]), ""
    if action == "become_leader" and rule:
        action_text = f"{name} must not become leader of term {run.peek('term', n)}"
        return _no_majority(
            cluster,
            run,
            n,
            rule,
            action_text,
            frozenset(run.peek("granted", n)),
            "has the votes of",
        )
    if action == "advance_commit" and rule == "commit only entries of the current term":
        i, log, term = arguments[1], run.peek("log", n), run.peek("term", n)
        why = (
            f"{name} must not commit entry {i} yet: the entry is of term {log[i - 1].term}, "
            f"and {name} leads term {term}"
        )
    elif action == "advance_commit" and rule:
        holders = frozenset(p for p in cluster.ids if run.peek("match_index", n, p) >= arguments[1])
        return _no_majority(
            cluster,
            run,
            n,
            rule,
            f"{name} must not commit entry {arguments[1]}",
            holders,
            "is known to be on",
        )
    elif rule == "apply committed changes before campaigning":
        why = (
            f"{name} must not start an election yet: "
            "it has not applied a committed membership change"
        )
    elif rule == "one change at a time":
        why = (
            f"{name} must not append another membership change: "
            f"the one at entry {run.peek('pending_change', n)} is not applied yet"
        )
    return Reason(why, NAMED.get(rule, ""))


def _no_majority(
    cluster: TracedCluster,
    run: Run,
    n: Node,
    rule: str,
    action_text: str,
    members: frozenset[Node],
    has: str,
) -> Reason:
    """The sentence that `members` are not a majority of the voters.

    In a joint configuration, it may be about the new voters or the old ones.
    """
    config: Config = run.peek("config", n)
    supporters, voters, old_voters = (
        [*map(str, cluster.shown(group))] for group in (members, config.incoming, config.outgoing)
    )
    return without_majority(rule, action_text, has, supporters, voters, old_voters)


def field_mismatch(event: Event, action: str, field: str, wanted: Any, seen: Any) -> TraceMismatch:
    """The reason why a node must not have the value that a line shows."""
    name, conjunct = field.removeprefix("state."), f"{field} == {text(wanted)}"
    if action.startswith("restart"):
        why = (
            f"node {event.node} comes up with {name} {text(seen)}, but its disk held {name} "
            f"{text(wanted)}"
        )
        return TraceMismatch(
            action,
            conjunct,
            why,
            rule="" if name == "commit" else NAMED["promises survive a restart"],
        )
    must = (
        f"log must have {counted(wanted, 'entry', 'entries')}"
        if name == "log"
        else f"{name} must be {text(wanted)}"
    )
    rules = {
        "term": BEGINS_AS_CANDIDATE if event.name == "BecomeCandidate" else TERM_RISES,
        "vote": NAMED["vote once per term"],
    }
    if action == "answer_append":
        rules |= {"commit": NAMED["clamp the leader's commit index"]} | (
            {"log": NAMED["truncate on conflict"]} if name == "log" and seen > wanted else {}
        )
    return TraceMismatch(
        action,
        conjunct,
        f"node {event.node}'s {must} in this line, not {text(seen)}",
        rule=rules.get(name, ""),
    )


def message_mismatch(
    cluster: TracedCluster, run: Run, action: str, wanted: WireMessage, seen: WireMessage
) -> TraceMismatch:
    """The reason why a node must not send a message with these values.

    `run` is in the state before the step that creates the message.
    """
    different = differences(wanted, seen)
    conjunct = f"msg.{different[0][0]} == {text(different[0][1])}"
    if action == "answer_vote" and wanted.reject and not seen.reject:
        return _vote_mismatch(cluster, run, seen, conjunct)
    why = wrong_fields(f"node {seen.source}'s {seen.type} to node {seen.target}", different)
    return TraceMismatch(action, conjunct, why, rule=_OF_MESSAGES.get(seen.type, ""))


def _vote_mismatch(
    cluster: TracedCluster, run: Run, seen: WireMessage, conjunct: str
) -> TraceMismatch:
    """The reason why a node must not grant a vote."""
    n = cluster.nodes[seen.source]
    vote, lead, m, log = (
        run.peek("vote", n),
        run.peek("lead", n),
        run.peek("handling", n),
        run.peek("log", n),
    )
    why, rule = (
        f"node {seen.source} must not vote for node {seen.target} in term {seen.term}",
        "vote once per term",
    )
    if vote is not None and vote != m.source:
        why += f": it already voted for {cluster.name(vote)} in this term"
    elif vote is None and lead is not None:
        why += f": it already follows {cluster.name(lead)}, the leader of this term"
    else:
        rule = "candidate's log must be up to date"
        own = f"(last term {log[-1].term if log else 0}, index {len(log)})"
        why += (
            f": node {seen.target}'s log (last term {m.log_term}, index {m.index}) is behind node "
            f"{seen.source}'s {own}"
        )
    return TraceMismatch("answer_vote", conjunct, why, rule=NAMED[rule])


def never_sent(cluster: TracedCluster, position: int, message: WireMessage) -> str:
    """Why a message cannot have been received, with the most similar message that was sent."""
    why = (
        f"no matching send: node {message.source} never sent this {message.type} to node "
        f"{message.target} before line {cluster.events[position].line}"
    )
    ends = message.type, message.source, message.target
    before = [
        event
        for event in cluster.events[:position]
        if event.message is not None and event.name.startswith("Send")
    ]
    alike = {
        event.message: event.line
        for event in before
        if event.message
        and (event.message.type, event.message.source, event.message.target) == ends
    }
    if not alike:
        return why
    nearest = min(reversed(alike), key=lambda m: len(differences(m, message)))
    there, here = two_values(differences(nearest, message))
    return (
        f"{why}. The nearest send, line {alike[nearest]}, has {there}; this line has {here}"
        if there
        else why
    )


def differences(left: WireMessage, right: WireMessage) -> list[tuple[str, Any, Any]]:
    """The fields that differ between two messages, by their names in the trace."""
    pairs = ((name, getattr(left, name), getattr(right, name)) for name in WireMessage.__slots__)
    return [(_LABELS.get(name, name), a, b) for name, a, b in pairs if a != b]


def text(value: Any) -> str:
    """A value as the reason shows it."""
    return "[" + ", ".join(map(text, value)) + "]" if isinstance(value, tuple) else short(value)
