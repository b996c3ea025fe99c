"""A server answers requests. Every answer that arrives matches a request of its client."""

from ionian import Protocol, Scope, Set, Sort, action, invariant, record, require


class Node(Sort): ...


class Request(Sort): ...


class Response(Sort): ...


@record
class Match:
    request: Request
    response: Response


@record
class Asked:
    node: Node
    request: Request


@record
class Answered:
    node: Node
    response: Response


class ClientServer(Protocol):
    default_scope = Scope(node=2, request=2, response=2)

    matches: Set[Match]
    asked: Set[Asked]
    answered: Set[Answered]
    received: Set[Answered]

    def init(self) -> None:
        self.matches = Set()
        self.asked = Set()
        self.answered = Set()
        self.received = Set()

    @action
    def define(self, r: Request, p: Response) -> None:
        self.matches |= {Match(r, p)}

    @action
    def ask(self, n: Node, r: Request) -> None:
        self.asked |= {Asked(n, r)}

    @action
    def answer(self, n: Node, r: Request, p: Response) -> None:
        require(Asked(n, r) in self.asked and Match(r, p) in self.matches)
        self.answered |= {Answered(n, p)}

    @action
    def receive(self, m: Answered) -> None:
        require(m in self.answered)
        self.received |= {m}

    @invariant
    def answers_match(self) -> bool:
        return all(
            any(
                a.node == m.node and Match(a.request, m.response) in self.matches
                for a in self.asked
            )
            for m in self.received
        )
