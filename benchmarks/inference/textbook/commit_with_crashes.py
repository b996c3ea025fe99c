"""Two-phase commit with messages and crashes, one set for each fact."""

from ionian import Protocol, Scope, Set, Sort, action, invariant, lemma, may_end, require


class Node(Sort):
    """A participant."""


class Commit(Protocol):
    """The coordinator commits only if all have said yes."""

    default_scope = Scope(node=3)

    yes: Set[Node]
    no: Set[Node]
    alive: Set[Node]
    told_commit: Set[Node]
    told_abort: Set[Node]
    committed: Set[Node]
    aborted: Set[Node]

    def init(self) -> None:
        self.yes = Set()
        self.no = Set()
        self.alive = Set(Node)
        self.told_commit = Set()
        self.told_abort = Set()
        self.committed = Set()
        self.aborted = Set()

    @action
    def say_yes(self, n: Node) -> None:
        require(n in self.alive and n not in self.no | self.committed | self.aborted)
        self.yes |= {n}

    @action
    def say_no(self, n: Node) -> None:
        require(n in self.alive and n not in self.yes | self.committed | self.aborted)
        self.no |= {n}
        self.aborted |= {n}

    @action
    def crash(self, n: Node) -> None:
        require(n in self.alive)
        self.alive -= {n}

    @action
    def tell_commit(self) -> None:
        require(self.told_commit == Set() and self.told_abort == Set())
        require(all(n in self.yes for n in Node))
        self.told_commit = Set(Node)

    @action
    def tell_abort(self) -> None:
        require(self.told_commit == Set() and self.told_abort == Set())
        require(any(n in self.no or n not in self.alive for n in Node))
        self.told_abort = Set(Node)

    @action
    def commit(self, n: Node) -> None:
        require(n in self.alive and n in self.told_commit)
        self.committed |= {n}

    @action
    def abort(self, n: Node) -> None:
        require(n in self.alive and n in self.told_abort)
        self.aborted |= {n}

    @may_end
    def all_crashed(self) -> bool:
        return self.alive == Set()

    @invariant
    def consistency(self) -> bool:
        return self.committed == Set() or self.aborted == Set()


class Proof(Commit):
    @lemma("decision")
    def told_first(self) -> bool:
        return self.committed <= self.told_commit and self.aborted <= self.told_abort | self.no

    @lemma("decision")
    def one_decision(self) -> bool:
        return self.told_commit == Set() or (
            self.told_abort | self.no == Set() and self.alive <= self.yes
        )

    @lemma("votes")
    def one_vote(self) -> bool:
        return self.yes & self.no == Set()
