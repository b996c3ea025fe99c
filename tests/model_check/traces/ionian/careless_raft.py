"""A small Raft with one kind of intermittent bug, whose consequences show in its later lines.

A single changed field rarely does harm: the next line contradicts it. Here all later lines follow
from the bug, so a validator that ignores it meets two leaders or a lost commit.
"""

from dataclasses import dataclass, field

from tests.model_check.traces.ionian.ionian_traces import HEADER, NEW, message, send, start

BUGS = (
    *("loses entries", "loses vote", "votes twice", "votes for any log", "boasts of its log"),
    *("acknowledges without storing", "skips the check", "deletes too much", "commits too much"),
    *("counts unwritten", "commits alone", "commits old terms", "wins alone", "changes early"),
)


@dataclass
class Node:
    name: str
    term: int = 0
    vote: str | None = None
    log: list = field(default_factory=list)
    snapshot: int = 0
    role: str = "follower"
    commit: int = 0
    votes: set = field(default_factory=set)
    match: dict = field(default_factory=dict)
    written: int = 0

    def term_at(self, index):
        return self.log[index - 1][0] if index else 0

    def line(self, event):
        state = {"term": self.term, "voted_for": self.vote, "role": self.role}
        state |= {"last_log_index": len(self.log), "last_log_term": self.term_at(len(self.log))}
        state |= {"commit_index": self.commit, "snapshot_index": self.snapshot}
        return {"event": event, "node": self.name, **state}


class Cluster:
    """Three nodes. `lines` is their trace."""

    def __init__(self, draw, *, logs_writes, changes_members):
        self.draw, self.logs_writes, self.changes_members = draw, logs_writes, changes_members
        self.bug, self.committed, self.elected, self.is_harmed = None, [], {}, False
        self.nodes = {name: Node(name) for name in "abc"}
        self.first_voters = list("abc"[: draw.randint(1, 3) if changes_members else 3])
        self.delayed, self.snapshots = [], {}
        self.first_bug = None
        writes = "logged" if self.logs_writes else "at once"
        self.lines = [HEADER | {"voters": self.first_voters, "writes": writes}]
        self.lines += [node.line("start") for node in self.nodes.values()]

    def errs(self, bug):
        if self.bug != bug or self.draw.random() < 0.5:
            return False
        self.first_bug = self.first_bug or len(self.lines)
        return True

    def move(self):
        node = self.draw.choice([*self.nodes.values(), *self.leaders() * 4])
        moves = [self.campaign, self.campaign, self.deliver_late, self.compact, self.restart]
        if node.role == "leader":
            moves = [*[self.propose] * 3, self.replicate, self.replicate, self.append, *moves[2:]]
        self.draw.choice(moves)(node)

    def leaders(self):
        return [node for node in self.nodes.values() if node.role == "leader"]

    def peers(self, node):
        others = [name for name in self.nodes if name != node.name]
        return self.draw.sample(others, self.draw.choice((1, 1, 2)))

    def changes(self, node):
        return [i for i, (_, command) in enumerate(node.log) if isinstance(command, dict)]

    def voters(self, node):
        changes = self.changes(node)
        return node.log[changes[-1]][1]["voters"] if changes else self.first_voters

    def is_quorum(self, node, names):
        return 2 * len(names & {*self.voters(node)}) > len(self.voters(node))

    def show(self, node, event, **more):
        self.lines.append(node.line(event) | more)
        self.committed += node.log[len(self.committed) : node.commit]
        self.is_harmed |= node.log[: node.commit] != self.committed[: node.commit]
        if node.role == "leader":
            self.is_harmed |= self.elected.setdefault(node.term, node) is not node
            self.is_harmed |= (
                node.term == max(self.elected) and node.log[: len(self.committed)] != self.committed
            )
        if not (self.logs_writes and node.role == "leader") or self.draw.random() < 0.3:
            node.written = len(node.log)
            if self.logs_writes:
                self.lines += [{"event": kind, "node": node.name} for kind in ("write", "written")]

    def send(self, node, kind, to, **fields):
        m = message(kind, node.name, to, node.term, **fields)
        self.lines.append(send(m))
        if self.draw.random() < 0.15:
            self.delayed.append(m)
        else:
            self.deliver(m)

    # --- Moves

    def campaign(self, node):
        if node.name not in self.voters(node):
            return
        node.term, node.vote, node.role = node.term + 1, node.name, "candidate"
        node.votes = {node.name}
        self.show(node, "step")
        for peer in self.peers(node):
            last_term = node.term if self.errs("boasts of its log") else node.term_at(len(node.log))
            if node.role == "candidate":
                self.send(
                    node,
                    "request_vote",
                    peer,
                    last_log_index=len(node.log),
                    last_log_term=last_term,
                )
        if self.wins(node):
            self.show(node, "step")

    def wins(self, node):
        if node.role == "candidate" and (
            self.is_quorum(node, node.votes) or self.errs("wins alone")
        ):
            node.role, node.match = "leader", {}
            return True
        return False

    def append(self, node):
        command = f"v{self.draw.randrange(1000)}"
        is_settled = node.term_at(node.commit) == node.term
        is_settled &= all(i < node.commit for i in self.changes(node))
        if self.changes_members and (is_settled or self.errs("changes early")):
            command = {"voters": sorted({*self.voters(node)} ^ {self.peers(node)[0]})}
        node.log.append([node.term, command])
        self.show(node, "step", entries=node.log[-1:])

    def propose(self, node):
        self.append(node)
        self.replicate(node)

    def replicate(self, node):
        for peer in self.peers(node):
            if node.role != "leader":
                return
            prev = self.draw.choice([node.match.get(peer, 0), self.draw.randint(0, len(node.log))])
            prev = min(prev, len(node.log))
            if prev < node.snapshot:
                last, term = node.snapshot, node.term_at(node.snapshot)
                self.snapshots[last, term] = node.log[:last]
                self.send(
                    node,
                    "install_snapshot",
                    peer,
                    last_included_index=last,
                    last_included_term=term,
                )
            else:
                after = {"prev_log_index": prev, "prev_log_term": node.term_at(prev)}
                entries = node.log[prev : prev + self.draw.choice((1, 9, 9))]
                self.send(
                    node,
                    "append_entries",
                    peer,
                    **after,
                    entries=entries,
                    leader_commit=node.commit,
                )

    def compact(self, node):
        if node.role != "leader" and node.commit > node.snapshot:
            node.snapshot = node.commit
            self.show(node, "step")

    def restart(self, node):
        least = node.snapshot if node.log and self.errs("loses entries") else node.written
        del node.log[self.draw.randint(least, len(node.log)) :]
        node.vote = None if self.errs("loses vote") else node.vote
        node.role, node.commit, node.written = "follower", node.snapshot, len(node.log)
        self.lines.append(node.line("start"))

    def deliver_late(self, _):
        if self.delayed:
            self.deliver(self.draw.choice(self.delayed[-4:]))

    # --- Messages

    def deliver(self, m):
        node = self.nodes[m["to"]]
        if m["term"] > node.term:
            node.term, node.vote, node.role = m["term"], None, "follower"
        reply = getattr(self, m["kind"])(node, m) if m["term"] == node.term else None
        self.show(node, "receive", message=m)
        if reply:
            self.send(node, to=m["from"], **reply)

    def request_vote(self, node, m):
        own = node.term_at(len(node.log)), len(node.log)
        is_recent = (m["last_log_term"], m["last_log_index"]) >= own or self.errs(
            "votes for any log"
        )
        if not is_recent or not (node.vote in (None, m["from"]) or self.errs("votes twice")):
            return None
        node.vote = node.vote or m["from"]
        return {"kind": "vote_reply", "vote_granted": True}

    def vote_reply(self, node, m):
        node.votes.add(m["from"])
        self.wins(node)

    def install_snapshot(self, node, m):
        entries = self.snapshots[m["last_included_index"], m["last_included_term"]]
        whole = {"prev_log_index": 0, "prev_log_term": 0, "leader_commit": len(entries)}
        return self.append_entries(node, whole | {"entries": entries})

    def append_entries(self, node, m):
        node.role, prev = "follower", m["prev_log_index"]
        last = prev + len(m["entries"])
        reply = {"kind": "append_reply", "success": True, "match_index": last}
        conflicts = last <= len(node.log) and node.log[prev:last] != m["entries"]
        if conflicts and self.errs("acknowledges without storing"):
            return reply
        if prev > len(node.log):
            return None
        if node.term_at(prev) != m["prev_log_term"] and not self.errs("skips the check"):
            return None
        for index, entry in enumerate(m["entries"], prev + 1):
            if (
                index > len(node.log)
                or node.term_at(index) != entry[0]
                or self.errs("deletes too much")
            ):
                node.log[index - 1 :] = [entry]
        covered = len(node.log) if self.errs("commits too much") else last
        node.commit = min(max(node.commit, min(m["leader_commit"], covered)), len(node.log))
        node.snapshot = min(node.snapshot, node.commit)
        return reply

    def append_reply(self, node, m):
        if node.role != "leader":
            return
        if self.draw.random() < 0.2:
            self.append(node)
        node.match[m["from"]] = max(node.match.get(m["from"], 0), m["match_index"])
        node.match[node.name] = len(node.log) if self.errs("counts unwritten") else node.written
        for index in range(node.commit + 1, len(node.log) + 1):
            holders = {name for name, match in node.match.items() if match >= index}
            is_held = self.is_quorum(node, holders) or self.errs("commits alone")
            if is_held and (node.term_at(index) == node.term or self.errs("commits old terms")):
                node.commit = index


def careless_trace(draw, bug):
    """A trace with a kind of bug, or with None.

    Runs in which the bug does harm are preferred.
    """
    for _ in range(30):
        cluster = _run(draw, bug)
        if cluster.is_harmed or bug is None:
            break
    if cluster.changes_members or draw.random() < 0.25:
        return cluster.lines
    latest = cluster.first_bug or draw.randint(4, len(cluster.lines))
    return from_the_middle(cluster.lines, max(4, latest - draw.choice((0, 1, 2, 3, 5, 9, 20))))


def from_the_middle(lines, cut):
    """The trace of a tracer that is switched on before a line."""
    if cut < len(lines) and lines[cut]["event"] == "written":
        cut -= 1
    last = {line["node"]: line for line in lines[:cut] if "role" in line}
    starts = [start(node, **{name: line[name] for name in NEW}) for node, line in last.items()]
    return [lines[0], *starts, *lines[cut:]]


def _run(draw, bug):
    """A correct beginning; bugs; then the worst log tries to win."""
    logs_writes = bug == "counts unwritten" or draw.random() < 0.2
    changes_members = bug == "changes early" or draw.random() < 0.2
    cluster = Cluster(draw, logs_writes=logs_writes, changes_members=changes_members)
    for _ in range(draw.randrange(20)):
        cluster.move()
    cluster.bug = bug
    for _ in range(draw.randrange(7)):
        cluster.move()
    for node in cluster.leaders():
        cluster.restart(node)
    for node in sorted(
        cluster.nodes.values(), key=lambda node: (node.term_at(len(node.log)), len(node.log))
    ):
        cluster.campaign(node)
        if node.role == "leader":
            cluster.propose(node)
    return cluster
