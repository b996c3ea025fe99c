"""Small designs for each rule of a recovery. Each docstring begins with the expected finding."""

import enum

from ionian import (
    Channels,
    Map,
    Protocol,
    Recovery,
    Scope,
    Set,
    Sort,
    action,
    is_quorum,
    record,
    require,
)


class Node(Sort):
    pass


# --- A node that is down takes no step


class PrimaryInSet(Protocol):
    """fewer_faults: only the primary can serve, and its state is in a set."""

    default_scope = Scope(node=3)
    recovery_check = Recovery(nodes=Node, goal="is_served")
    primary: Node
    served: Set[Node]

    def init(self, primary: Node) -> None:
        self.primary = primary
        self.served = Set()

    @action
    def serve(self, n: Node) -> None:
        require(n == self.primary)
        self.served |= {n}

    def is_served(self) -> bool:
        return len(self.served) > 0


class TakesOverAfterACrash(PrimaryInSet, variant=True):
    """recovers: a fault of the node that is down tells the others."""

    recovery_check = Recovery(faults=("crash",))
    is_vacant: bool

    def init(self, primary: Node) -> None:
        super().init(primary)
        self.is_vacant = False

    @action
    def crash(self, n: Node) -> None:
        require(n == self.primary)
        self.is_vacant = True

    @action
    def take_over(self, n: Node) -> None:
        require(self.is_vacant)
        self.primary = n
        self.is_vacant = False


class Deposes(PrimaryInSet, variant=True):
    """fewer_faults: the first parameter of `depose` is not the node that takes the step."""

    @action
    def depose(self, old: Node, new: Node) -> None:
        require(old == self.primary)
        self.primary = new


class DeposesByTheNew(Deposes):
    """recovers: the spec names the actor."""

    recovery_check = Recovery(actors=("depose(new)",))


# --- A lost message enables no step


@record
class Vote:
    voter: Node


class Votes(Protocol):
    """recovers: a vote that is sent again arrives."""

    default_scope = Scope(node=3)
    recovery_check = Recovery(nodes=Node, goal="all_know", remembered=("votes",))
    votes: Set[Vote]
    knows: Map[Node, bool]

    def init(self) -> None:
        self.votes = Set()
        self.knows = {n: False for n in Node}

    @action
    def vote(self, n: Node) -> None:
        self.votes |= {Vote(n)}

    @action
    def count(self, n: Node) -> None:
        require(self.has_quorum())
        self.knows[n] = True

    def has_quorum(self) -> bool:
        return is_quorum({m.voter for m in self.votes}, Node)

    def all_know(self, live: Set[Node]) -> bool:
        return all(self.knows[n] for n in live)


class VotesOnce(Votes, variant=True):
    """never: a lost vote still forbids a second one, but no other node can count it."""

    @action
    def vote(self, n: Node) -> None:
        require(Vote(n) not in self.votes)
        super().vote(n)


class ForgetsItsVote(VotesOnce):
    """recovers: an emptied set forbids nothing, so the verdict names the action."""

    recovery_check = Recovery(messages=("votes",))


class CountsInABranch(VotesOnce, variant=True):
    """never: an `if` is a guard, too."""

    @action
    def count(self, n: Node) -> None:
        voters = {p for p in Node if Vote(p) in self.votes}
        if not is_quorum(voters, Node):
            return
        self.knows[n] = True


class CountsInTwoBranches(VotesOnce, variant=True):
    """recovers: neither branch would always be right, so the verdict names the action."""

    @action
    def count(self, n: Node) -> None:
        if self.has_quorum():
            self.knows[n] = True
        else:
            self.knows[n] = False


class SkipsAGuard(VotesOnce, variant=True):
    """recovers: lost votes still spare the step a guard, so the verdict names the action."""

    @action
    def count(self, n: Node) -> None:
        if not self.has_quorum():
            require(self.knows[n])
        self.knows[n] = True


class RepeatsItsVote(VotesOnce, variant=True):
    """recovers: the sender remembers its vote."""

    @action
    def repeat(self, n: Node, m: Vote) -> None:
        require(m in self.votes)
        require(m.voter == n)
        self.votes |= {m}


@record
class Signal:
    is_on: bool


class RepeatsWithoutAName(PrimaryInSet, variant=True):
    """recovers: the message names no sender, so the verdict names the action that repeats it."""

    recovery_check = Recovery(remembered=("signals",), max_down=0)
    dropped_actions = ("serve",)
    signals: Set[Signal]

    def init(self, primary: Node) -> None:
        super().init(primary)
        self.signals = Set()

    @action
    def signal(self, n: Node) -> None:
        require(n == self.primary and len(self.signals) == 0)
        self.signals |= {Signal(True)}

    @action
    def repeat(self, n: Node, m: Signal) -> None:
        require(m in self.signals)
        require(n == self.primary)
        self.signals |= {m}

    @action
    def notice(self, n: Node, m: Signal) -> None:
        require(m in self.signals)
        self.served |= {n}


class Tallies(VotesOnce, variant=True):
    """never: an entry for the voter in a map does not make it a step of the voter."""

    dropped_actions = ("count",)

    @action
    def tally(self, m: Vote) -> None:
        require(m in self.votes)
        self.knows[m.voter] = True


class TalliesInAGuard(Tallies, variant=True):
    """never: only the actor remembers its own vote."""

    dropped_actions = ("count", "tally")

    @action
    def tally_for(self, n: Node, peer: Node) -> None:
        require(n != peer and Vote(peer) in self.votes)
        self.knows[peer] = True


class TakesOnlyItsOwn(Tallies, variant=True):
    """recovers: the field may name the receiver instead, so the verdict names the action."""

    dropped_actions = ("count", "tally")

    @action
    def take(self, n: Node, m: Vote) -> None:
        require(m in self.votes)
        require(m.voter == n)
        self.knows[n] = True


class OnlyNeedsAQuorum(VotesOnce):
    """recovers: the goal sees all votes."""

    recovery_check = Recovery(goal="has_quorum")


# --- A message reaches only its addressee


@record
class News:
    sender: Node


class Tells(Protocol):
    """recovers: the source tells each other node."""

    default_scope = Scope(node=3)
    recovery_check = Recovery(
        nodes=Node, goal="all_know", messages=("news",), addressees=("tell(peer)",), max_down=0
    )
    source: Node
    favourite: Node
    news: Set[News]
    knows: Map[Node, bool]

    def init(self, source: Node, favourite: Node) -> None:
        self.source = source
        self.favourite = favourite
        self.news = Set()
        self.knows = {n: n == source for n in Node}

    @action
    def tell(self, n: Node, peer: Node) -> None:
        require(n == self.source)
        self.news |= {News(n)}

    @action
    def hear(self, n: Node) -> None:
        require(News(self.source) in self.news)
        self.knows[n] = True

    def all_know(self) -> bool:
        return all(self.knows[n] for n in Node)


class TellsOne(Tells, variant=True):
    """never: the third node does not get the message for the second one."""

    @action
    def tell(self, n: Node, peer: Node) -> None:
        require(peer == self.favourite)
        super().tell(n, peer)


class TellsItself(TellsOne):
    """never: of two nodes, the other one does not get what the source sends to itself."""

    default_scope = Scope(node=2)


class AlsoBroadcasts(TellsOne, variant=True):
    """recovers: a message without an addressee is for all."""

    @action
    def broadcast(self, n: Node) -> None:
        require(n == self.source)
        self.news |= {News(n)}


class TellsUnlessSent(Tells, variant=True):
    """recovers: the guard cannot tell the addressees apart, so the verdict names the set."""

    @action
    def tell(self, n: Node, peer: Node) -> None:
        require(News(n) not in self.news)
        super().tell(n, peer)


class WhispersToOne(Tells, variant=True):
    """never: the action that replaces `tell` has its addressee, under another name."""

    dropped_actions = ("tell",)

    @action
    def whisper(self, to: Node, n: Node) -> None:
        require(to == self.favourite)
        super().tell(n, to)


# --- Sets and channels that the spec has not declared


class UndeclaredVotes(VotesOnce, variant=True):
    """needs_declaration: only guards read the set."""

    recovery_check = Recovery(nodes=Node, goal="all_know")
    has_voted: Map[Node, bool]

    def init(self) -> None:
        super().init()
        self.has_voted = {n: False for n in Node}

    @action
    def vote(self, n: Node) -> None:
        require(not self.has_voted[n])
        self.has_voted[n] = True
        super().vote(n)


class UndeclaredBesideMemory(Votes, variant=True):
    """needs_declaration: it recovers with both sets emptied, but not with only the votes."""

    recovery_check = Recovery(nodes=Node, goal="all_know")
    cast: Set[Vote]

    def init(self) -> None:
        super().init()
        self.cast = Set()

    @action
    def vote(self, n: Node) -> None:
        if Vote(n) not in self.cast:
            self.cast |= {Vote(n)}
            self.votes |= {Vote(n)}


class UndeclaredButRepeated(Votes):
    """recovers: with the set kept, and emptied."""

    recovery_check = Recovery(nodes=Node, goal="all_know")


class UndeclaredInbox(Protocol):
    """needs_declaration: a set for each node, to which the others add."""

    default_scope = Scope(node=2)
    recovery_check = Recovery(nodes=Node, goal="is_heard")
    has_sent: bool
    heard: Map[Node, Set[News]]
    inbox: Map[Node, Set[News]]

    def init(self) -> None:
        self.has_sent = False
        self.heard = {n: Set() for n in Node}
        self.inbox = {n: Set() for n in Node}

    @action
    def send(self, n: Node, peer: Node) -> None:
        require(not self.has_sent)
        self.has_sent = True
        self.inbox[peer] |= {News(n)}

    @action
    def hear(self, n: Node, m: News) -> None:
        require(m in self.inbox[n])
        self.heard[n] |= {m}

    def is_heard(self) -> bool:
        return any(len(self.heard[n]) > 0 for n in Node)


class UndeclaredOutbox(UndeclaredInbox, variant=True):
    """needs_declaration: a set for each node, from which the others receive."""

    dropped_actions = ("send", "hear")
    outbox: Map[Node, Set[News]]

    def init(self) -> None:
        super().init()
        self.outbox = {n: Set() for n in Node}

    @action
    def post(self, n: Node) -> None:
        require(not self.has_sent)
        self.has_sent = True
        self.outbox[n] |= {News(n)}

    @action
    def fetch(self, n: Node, peer: Node, m: News) -> None:
        require(m in self.outbox[peer])
        self.heard[n] |= {m}


class UndeclaredWire(Protocol):
    """needs_declaration: a channel."""

    default_scope = Scope(node=2, channel_slot=1)
    recovery_check = Recovery(nodes=Node, goal="is_heard")
    has_sent: bool
    heard: bool
    wire: Channels[tuple[Node, Node], bool]

    def init(self) -> None:
        self.has_sent = False
        self.heard = False

    @action
    def send(self, n: Node, peer: Node) -> None:
        require(not self.has_sent)
        self.has_sent = True
        self.wire.send(n, peer, True)

    @action
    def hear(self, n: Node, peer: Node) -> None:
        message = self.wire.receive(peer, n)
        self.heard = message

    def is_heard(self) -> bool:
        return self.heard


# --- The spec's own crashes


class Crashes(Votes, variant=True):
    """never: any node may stop for good, which could also be a bug of a restart."""

    recovery_check = Recovery(faults=("crash",))
    is_up: Map[Node, bool]

    def init(self) -> None:
        super().init()
        self.is_up = {n: True for n in Node}

    @action
    def crash(self, n: Node) -> None:
        self.is_up[n] = False

    @action
    def vote(self, n: Node) -> None:
        require(self.is_up[n])
        super().vote(n)

    @action
    def count(self, n: Node) -> None:
        require(self.is_up[n])
        super().count(n)


class AMinorityCrashes(Crashes, variant=True):
    """recovers: the spec itself counts these nodes as its failures."""

    @action
    def crash(self, n: Node) -> None:
        require(is_quorum({p for p in Node if p != n and self.is_up[p]}, Node))
        super().crash(n)


class CrashesAndVotesOnce(Crashes, variant=True):
    """never: `down` hides no bug of the nodes that are up."""

    recovery_check = Recovery(down="has_crashed")

    @action
    def vote(self, n: Node) -> None:
        require(Vote(n) not in self.votes)
        super().vote(n)

    def has_crashed(self, n: Node) -> bool:
        return not self.is_up[n]


class DetectsACrash(PrimaryInSet, variant=True):
    """recovers: a node need not be live for another to see that it is down."""

    recovery_check = Recovery(faults=("crash",), down="not is_up")
    is_up: Map[Node, bool]

    def init(self, primary: Node) -> None:
        super().init(primary)
        self.is_up = {n: True for n in Node}

    @action
    def crash(self, n: Node) -> None:
        self.is_up[n] = False

    @action
    def take_over(self, n: Node, old: Node) -> None:
        require(old == self.primary and not self.is_up[old])
        self.primary = n


class WaitsForAHandover(DetectsACrash, variant=True):
    """fewer_faults: a node that is not live must not count as up."""

    @action
    def take_over(self, n: Node, old: Node) -> None:
        require(old == self.primary and self.is_up[old])
        self.primary = n


class Status(enum.Enum):
    UP = 0
    DOWN = 1


class Reboots(Votes, variant=True):
    """unconfirmed: a node is down until a fault restarts it."""

    recovery_check = Recovery(faults=("crash", "reboot"))
    status: Map[Node, Status]

    def init(self) -> None:
        super().init()
        self.status = {n: Status.UP for n in Node}

    @action
    def crash(self, n: Node) -> None:
        self.status[n] = Status.DOWN

    @action
    def reboot(self, n: Node) -> None:
        require(self.status[n] == Status.DOWN)
        self.status[n] = Status.UP

    @action
    def vote(self, n: Node) -> None:
        require(self.status[n] == Status.UP)
        super().vote(n)

    @action
    def count(self, n: Node) -> None:
        require(self.status[n] == Status.UP)
        super().count(n)


# --- A start that cannot be confirmed


class Shard(Sort):
    pass


class Forgets(Protocol):
    """unconfirmed: with further shards, the run to the stuck start is not possible."""

    default_scope = Scope(node=1, shard=2)
    recovery_check = Recovery(nodes=Node, goal="knows_it", faults=("restart",))
    prepared: Set[Shard]
    has_decided: bool
    knows: bool

    def init(self) -> None:
        self.prepared = Set()
        self.has_decided = False
        self.knows = False

    @action
    def prepare(self, s: Shard) -> None:
        self.prepared |= {s}

    @action
    def decide(self, n: Node) -> None:
        require(len(self.prepared) == len(Shard) and not self.has_decided)
        self.has_decided = True
        self.knows = True

    @action
    def restart(self, n: Node) -> None:
        self.knows = False

    def knows_it(self) -> bool:
        return self.knows
