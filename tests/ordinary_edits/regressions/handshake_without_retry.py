"""Stuck: each node sends its greeting once, and `recovery_check` does not list the messages.

If both greetings are lost, nobody is ever answered.
"""

from ionian import Protocol, Recovery, Scope, Set, Sort, action, invariant, record, require, witness


class Node(Sort):
    pass


@record
class Hello:
    sender: Node


class Handshake(Protocol):
    default_scope = Scope(node=2)
    recovery_check = Recovery(nodes=Node, goal="someone_is_answered", max_down=0)

    greeted: Set[Node]
    answered: Set[Node]
    hellos: Set[Hello]

    def init(self) -> None:
        self.greeted = Set()
        self.answered = Set()
        self.hellos = Set()

    @action
    def greet(self, n: Node) -> None:
        require(n not in self.greeted)
        self.greeted |= {n}
        self.hellos |= {Hello(n)}

    @action
    def answer(self, m: Hello) -> None:
        require(m in self.hellos)
        self.answered |= {m.sender}

    @invariant
    def answers_follow_greetings(self) -> bool:
        return self.answered <= self.greeted

    @witness
    def someone_is_answered(self) -> bool:
        return len(self.answered) > 0
