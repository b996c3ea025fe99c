"""A semaphore: with weak fairness a client may starve, with strong fairness none does."""

from ionian.spec.language import Map, Option, Protocol, Scope, Sort, action, leads_to, require


class Client(Sort):
    """A client."""


class Weak(Protocol):
    """A client enters if the semaphore stays free."""

    default_scope = Scope(client=3)
    weakly_fair = ("enter(c)", "leave")

    waits: Map[Client, bool]
    holder: Option[Client]

    def init(self) -> None:
        """Nobody waits."""
        self.waits = Map({c: False for c in Client})
        self.holder = None

    @action
    def ask(self, c: Client) -> None:
        """A client begins to wait."""
        require(self.holder != c)
        self.waits[c] = True

    @action
    def enter(self, c: Client) -> None:
        """A client takes the semaphore."""
        require(self.waits[c] and self.holder is None)
        self.waits[c] = False
        self.holder = c

    @action
    def leave(self) -> None:
        """The holder gives the semaphore back."""
        self.holder = None

    @leads_to
    def somebody_enters(self) -> tuple[bool, bool]:
        """If a client waits, some client enters."""
        return any(self.waits[c] for c in Client), self.holder is not None

    @leads_to
    def nobody_starves(self, c: Client) -> tuple[bool, bool]:
        """Each client that waits enters."""
        holder = self.holder
        return self.waits[c], holder == c


class Strong(Weak):
    """A client enters if the semaphore is free again and again."""

    weakly_fair = ("leave",)
    strongly_fair = ("enter(c)",)
