"""A server passes requests on to a database, each under a new id, and returns the answers."""

from ionian import Map, Protocol, Scope, Set, Sort, action, invariant, record, require


class Node(Sort): ...


class Request(Sort): ...


class Response(Sort): ...


class Id(Sort): ...


@record
class Query:
    id: Id
    request: Request


@record
class Result:
    id: Id
    response: Response


class ClientServerDatabase(Protocol):
    default_scope = Scope(node=2, request=2, response=2, id=2)

    matches: Map[tuple[Request, Response], bool]
    asked: Map[Node, Set[Request]]
    answered: Map[Node, Set[Response]]
    received: Map[Node, Set[Response]]
    queries: Set[Query]
    results: Set[Result]
    client_of: Map[Id, Set[Node]]

    def init(self) -> None:
        self.matches = Map({(r, p): False for r in Request for p in Response})
        self.asked = Map({n: Set() for n in Node})
        self.answered = Map({n: Set() for n in Node})
        self.received = Map({n: Set() for n in Node})
        self.queries = Set()
        self.results = Set()
        self.client_of = Map({i: Set() for i in Id})

    @action
    def define(self, r: Request, p: Response) -> None:
        self.matches[r, p] = True

    @action
    def ask(self, n: Node, r: Request) -> None:
        self.asked[n] |= {r}

    @action
    def query(self, n: Node, r: Request, i: Id) -> None:
        require(r in self.asked[n] and self.client_of[i] == Set())
        self.client_of[i] |= {n}
        self.queries |= {Query(i, r)}

    @action
    def look_up(self, m: Query, p: Response) -> None:
        require(m in self.queries)
        require(self.matches[m.request, p])
        self.results |= {Result(m.id, p)}

    @action
    def answer(self, m: Result, n: Node) -> None:
        require(m in self.results)
        require(n in self.client_of[m.id])
        self.answered[n] |= {m.response}

    @action
    def receive(self, n: Node, p: Response) -> None:
        require(p in self.answered[n])
        self.received[n] |= {p}

    @invariant
    def answers_match(self) -> bool:
        return all(
            any(self.matches[r, p] for r in self.asked[n]) for n in Node for p in self.received[n]
        )
