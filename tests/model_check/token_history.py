"""A token that goes from node to node, with history variables of several kinds."""

from ionian.spec.language import (
    History,
    Map,
    Option,
    Ordered,
    Position,
    Protocol,
    Scope,
    Seq,
    Set,
    Sort,
    action,
    eventually,
    invariant,
    record,
    refines,
    require,
)


class Node(Sort):
    """A node."""


class Count(Ordered):
    """A number."""


@record
class Move:
    """With 3 nodes, there are too many of these for a bit mask."""

    source: Node
    target: Node
    count: Count
    spare: Count


class Token(Protocol):
    """No property reads `moves`, `origin` and `gave`."""

    default_scope = Scope(node=3, count=8)

    holder: Node
    origin: History[Node]
    moves: History[Set[Move]]
    gave: History[Map[Node, bool]]
    last: History[Option[Node]]
    last_but_one: History[Option[Node]]

    def init(self, n: Node) -> None:
        """Any node has the token."""
        self.holder = n
        self.origin = n
        self.moves = Set()
        self.gave = Map({m: False for m in Node})
        self.last = None
        self.last_but_one = None

    @action
    def give(self, n: Node) -> None:
        """The holder gives the token to a node."""
        self.moves |= {Move(self.holder, n, Count(0), Count(0))}
        self.moves = self.moves - {Move(m, m, Count(0), Count(0)) for m in Node}
        self.gave[self.holder] = True
        earlier = self.last
        self.last_but_one = earlier
        self.last = self.holder
        self.holder = n

    @invariant
    def never_back(self) -> bool:
        """False: the token does not come back after two steps."""
        return self.last_but_one != self.holder


class Counted(Token):
    """The count would end the behaviours at the bounds of the scope."""

    again: History[Count]

    def init(self, n: Node) -> None:
        """Nothing was counted."""
        super().init(n)
        self.again = Count(0)

    @action
    def give(self, n: Node) -> None:
        """Count how often the first holder gets the token."""
        super().give(n)
        if self.origin == n:
            self.again = self.again + 1


class Floor(Ordered):
    """A floor of a house."""


class Index(Position):
    """A position in the log."""


class Lift(Protocol):
    """A lift that must go up, but may also go down."""

    default_scope = Scope(floor=3)
    weakly_fair = ("up",)

    floor: Floor

    def init(self) -> None:
        """It is at the bottom."""
        self.floor = Floor(0)

    @action
    def up(self) -> None:
        """One floor up."""
        require(self.floor < max(Floor))
        self.floor += 1

    @action
    def down(self) -> None:
        """One floor down."""
        require(self.floor > 0)
        self.floor -= 1

    @invariant
    def stays_low(self) -> bool:
        """False with four floors."""
        return int(self.floor) < 3

    @eventually
    def starts(self) -> bool:
        """True."""
        return self.floor == 1

    @eventually
    def arrives(self) -> bool:
        """False with three floors."""
        return self.floor == max(Floor)


class BlinkingLift(Lift):
    """Its history repeats after two rides up."""

    odd: History[bool]

    def init(self) -> None:
        """No rides yet."""
        super().init()
        self.odd = False

    @action
    def up(self) -> None:
        """One more ride."""
        super().up()
        self.odd = not self.odd


class LoggedLift(Lift):
    """It records its rides up, and counts them against its rides down."""

    default_scope = Scope(floor=3, index=2)

    log: History[Seq[Index, Floor]]
    balance: History[Floor]

    def init(self) -> None:
        """No rides yet."""
        super().init()
        self.log = Seq.empty(Index)
        self.balance = Floor(0)

    @action
    def up(self) -> None:
        """The log may be full."""
        super().up()
        longer = self.log.append(self.floor)
        self.log = longer
        self.balance += 1

    @action
    def down(self) -> None:
        """With the first value of the balance, this update would have no value."""
        super().down()
        self.balance -= 1

    @refines(Lift)
    def lift(self) -> Lift:
        """Without the history."""
        return Lift.state_of(floor=self.floor)


class Fuse(Protocol):
    """It counts a try before its guard."""

    blown: bool
    tries: History[Count]

    def init(self) -> None:
        """It is whole."""
        self.blown = False
        self.tries = Count(0)

    @action
    def blow(self) -> None:
        """Only once."""
        self.tries += 1
        require(not self.blown)
        self.blown = True
