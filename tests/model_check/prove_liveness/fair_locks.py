"""Two locks with true theorems, and what the liveness tests share."""

from ionian import (
    Map,
    Option,
    Ordered,
    Protocol,
    Scope,
    Set,
    Sort,
    action,
    leads_to,
    lemma,
    require,
    stage,
)
from ionian.model_check.prove.solving.processes import IN_THIS_PROCESS
from ionian.model_check.prove.solving.prover import Limits
from ionian.model_check.prove_liveness.proof import prove_liveness
from ionian.model_check.prove_liveness.solving import ClaimProver


def proof_of(spec, **options):
    return prove_liveness(lambda: spec, jobs=IN_THIS_PROCESS, **options)


def first_open(spec, theorem):
    """The first claim that the rule leaves open. CPython's runs, which come first, are left out."""
    outcomes = ClaimProver(spec, frozenset(), Limits()).outcomes(theorem)
    return next((outcome for outcome in outcomes if not outcome.discharged), None)


class Client(Sort):
    pass


class Time(Ordered):
    pass


class Lock(Protocol):
    """Any waiter may get the lock."""

    default_scope = Scope(client=2)
    weakly_fair = ("grant(c)", "release(c)")

    waiting: Set[Client]
    holder: Option[Client]

    def init(self) -> None:
        self.waiting = Set()
        self.holder = None

    @action
    def request(self, c: Client) -> None:
        require(c not in self.waiting and self.holder != c)
        self.waiting |= {c}

    @action
    def grant(self, c: Client) -> None:
        require(self.holder is None and c in self.waiting and self.is_oldest(c))
        self.holder = c
        self.waiting -= {c}

    @action
    def release(self, c: Client) -> None:
        require(self.holder == c)
        self.holder = None

    def is_oldest(self, c: Client) -> bool:
        return True

    def has_it(self, other: Client) -> bool:
        return self.holder == other

    @leads_to
    def served(self, c: Client) -> tuple[bool, bool]:
        return c in self.waiting, self.holder == c


class StrongLock(Lock, variant=True):
    weakly_fair = ("release(c)",)
    strongly_fair = ("grant(c)",)

    @stage(Lock.served, unless=Lock.grant)
    def is_held(self) -> bool:
        return self.holder is not None

    @stage(Lock.served, by={Lock.release: Lock.has_it})
    def is_free(self) -> bool:
        return self.holder is None


class OldestFirst(Lock, variant=True):
    default_scope = Scope(client=2, time=4)

    since: Map[Client, Time]
    now: Time

    def init(self) -> None:
        super().init()
        self.since = Map({c: Time(0) for c in Client})
        self.now = Time(0)

    @action
    def request(self, c: Client) -> None:
        super().request(c)
        self.since[c] = self.now
        self.now += 1

    def is_oldest(self, c: Client) -> bool:
        return all(self.since[c] <= self.since[d] for d in self.waiting)

    @lemma("queue")
    def came_earlier(self) -> bool:
        return all(self.since[c] < self.now for c in self.waiting)

    def is_next(self, other: Client) -> bool:
        if self.holder is not None or other not in self.waiting:
            return False
        return self.since[other] == min(self.since[c] for c in self.waiting)

    def ahead(self, c: Client) -> Set[Client]:
        return Set({d for d in self.waiting if self.since[d] <= self.since[c]})

    def is_held(self) -> bool:
        return self.holder is not None

    @stage(Lock.served, by={Lock.grant: is_next, Lock.release: Lock.has_it}, rank=(ahead, is_held))
    def has_the_lock(self, c: Client) -> bool:
        return self.holder == c
