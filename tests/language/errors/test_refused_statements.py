"""The statements and expressions that the language refuses, each with its whole message. `«` marks the place."""

import pytest

from tests.language.errors.refusals import (
    NO_ADVICE,
    check_case,
    in_action,
)

ORDERED = {"Node(Sort)": "Node(Ordered)"}

# In the body of an action of `Example`.
STATEMENTS = [
    (
        "self.leader = next_in_ring(«n)",
        "values of type Node do not form a ring; a ring needs an ordered sort: `class Node(Ordered)`",
        ORDERED,
    ),
    (
        "require(«(1, 2) < (1, 2, 3))",
        "the tuples have 2 and 3 values; compare tuples of equal length: (a, b) < (c, d)",
        "require((1, 2) < (1, 3))",
    ),
    (
        'x = «"a"',
        "`'a'` is not allowed in a spec; use an enumeration or an element of a sort",
        "x = Role.IDLE",
    ),
    (
        "x = «1.5",
        "`1.5` is not allowed in a spec; use an enumeration or an element of a sort",
        "x = Term(1)",
    ),
    ("x = «~1", "`~1` is not allowed in a spec; numbers have only +, -, *, // and %", NO_ADVICE),
    (
        "x = «[n]",
        "the list `[n]` is not used as a Seq here; write {n} for a set, or assign it to a name of a type Seq[Index, T]",
        "x = {n}\ny: Seq[Index, Node] = [n]",
    ),
    (
        "x = {«n: n}",
        "the key `n` is not a fixed element; write an element such as Node(0) or Role.IDLE, or Map({k: value for k in Node})",
        "x = Map({k: n for k in Node})",
    ),
    (
        'x = «f"{n}"',
        "`f'{n}'` is not allowed in a spec; use an enumeration instead of a string",
        "x = Role.IDLE",
    ),
    (
        "x = («y := n)",
        "`(y := n)` is not allowed in a spec; assign the name on a line of its own",
        "y = n\nx = y",
    ),
    (
        "«x = y = n",
        "`x = y = n` is not allowed in an action; assign to one name or variable on each line",
        "x = n\ny = n",
    ),
    (
        "«while self.flag: pass",
        "`while self.flag:` is not allowed in an action; use all(...), any(...) or first(...), or write several actions",
        "require(any(k in self.votes for k in Node))",
    ),
    (
        "«try: pass\nfinally: pass",
        "`try:` is not allowed in an action; write a guard instead: require(condition)",
        "require(self.flag)",
    ),
    (
        "for k in Node: «break",
        "`break` is not allowed in an action; a `for` visits every element: put an `if` inside it",
        "for k in Node:\n    if k != n: pass",
    ),
    (
        "«for k in Node: self.term[k] = self.term[n]",
        "the result of this `for` may depend on its order, because of `term`; give the old value a name above the `for`, or set it without a `for`: self.term = Map({k: value for k in Node})",
        "old = self.term[n]\nfor k in Node: self.term[k] = old",
    ),
    (
        "«for k in Node:\n    if n not in self.votes:\n        self.votes |= {k}",
        "the result of this `for` may depend on its order, because of `votes`; give the old value a name above the `for`, or set it without a `for`: self.votes = ...",
        "old = self.votes\nfor k in Node:\n    if n not in old:\n        self.votes |= {k}",
    ),
    (
        "«for k in Node:\n    self.votes |= {k}\n    self.votes -= {n}",
        "the result of this `for` may depend on its order, because of `votes`; set it without a `for`: self.votes = ...",
        "self.votes = set(Node) - {n}",
    ),
    (
        "for «k, j in Node: pass",
        "`(k, j)` cannot unpack a Node; use one name",
        "for k in Node: pass",
    ),
    (
        "for k in «range(3): pass",
        "`range` needs bounds that are elements of an ordered sort, and takes no step; iterate over the sort: `for i in Index if i <= last`",
        "x = {i for i in Index if i <= 2}",
    ),
    (
        "for k in «Message: pass",
        "`for ... in Message` would iterate over all possible records; iterate over a set of them: `for m in self.sent`",
        "for m in self.sent: pass",
    ),
    (
        "for k in «Unknown: pass",
        "unknown name `Unknown`; use a parameter, a local name, or a variable: self.x",
        "for k in self.votes: pass",
    ),
    (
        "for «n in Node: pass",
        "`n` already has a value here; choose another name for the `for`",
        "for k in Node: pass",
    ),
    (
        "«return n",
        "`return n` is not allowed in an action; write `return` without a value, and outside any `for`",
        "return",
    ),
    (
        "«import os",
        "`import os` is not allowed in an action; import at the top of the file",
        {"import os": "pass", "import enum": "import enum, os"},
    ),
    (
        "«global x",
        "`global x` is not allowed in an action; declare a variable in the class body of the protocol",
        "self.flag = True",
    ),
    (
        "«raise ValueError",
        "`raise ValueError` is not allowed in an action; write assert condition for an error, or require(condition) for a guard",
        "assert self.flag",
    ),
    (
        "«with n: pass",
        "`with n:` is not allowed in an action; an action is atomic: remove the `with`",
        "pass",
    ),
    (
        "«del n",
        "`del n` is not allowed in an action; remove the line, or assign a new value",
        "pass",
    ),
    (
        "«self.flag",
        "`self.flag` is not allowed in an action; it has no effect: write require(self.flag) to make it a guard",
        "require(self.flag)",
    ),
    (
        "«self.nope = n",
        "unknown variable `nope`; declare it in the class body, which has flag, leader, role, term, linked, sent, votes, log, seen",
        {"leader": "nope"},
    ),
    (
        "«self.nope()",
        "unknown method `nope`; define it in the protocol",
        {"        self.nope()": "        self.nope()\n    def nope(self) -> None: pass"},
    ),
    (
        "«self.act(n)",
        "`act` is marked @action, so nothing can call it; move the shared part to a method without a decorator",
        {
            "        self.act(n)": "        self.shared(n)\n    def shared(self, n: Node) -> None: pass"
        },
    ),
    (
        "«self.init()",
        "`init` sets the initial state, so nothing can call it; move the shared part to a method without a decorator",
        {"        self.init()": "        self.shared()\n    def shared(self) -> None: pass"},
    ),
    (
        "«self.flag[n] = True",
        "`self.flag` has type bool, so it has no entries to assign to; write self.flag = ...",
        "self.flag = True",
    ),
    (
        "«self.linked[n] = True",
        "`self.linked[n]` has 1 key; this map takes 2 keys (Node, Node), separated by commas",
        "self.linked[n, n] = True",
    ),
    ("self.term[n] = «n", "`n` has type Node; a value of type Term is needed here", NO_ADVICE),
    (
        "self.term[n] = «Node(0)",
        "a spec cannot name the element `Node(0)`; the elements of Node are interchangeable: use a parameter or a variable; to name them, declare `class Node(Ordered)` or an enumeration",
        "self.leader = n",
    ),
    (
        "self.term[n] = «self.term[n] / 2",
        "`self.term[n] / 2` is not allowed in a spec; numbers have only +, -, *, // and %",
        "self.term[n] = self.term[n] // 2",
    ),
    (
        "self.term[n] = «self.term[n] + self.log.last",
        "`self.term[n] + self.log.last` combines Term and Index; write int(self.log.last) if you mean its number",
        "self.term[n] = self.term[n] + int(self.log.last)",
    ),
    (
        "x = 1 % «len(self.votes)",
        "the divisor `len(self.votes)` may be 0; divide by a positive literal, by a constant of the module, or by len(Node)",
        "x = 1 % len(Node)",
    ),
    (
        "«self.flag += 1",
        "`self.flag + 1` is not allowed in a spec; values of type bool have no such operator",
        NO_ADVICE,
    ),
    (
        "self.term = «self.term",
        "`self.term` is a whole map, which an action must copy entry by entry; write Map({k: self.term[k] for k in Node})",
    ),
    (
        "self.term = «Map({k: Term(0) for k in Node if k == n})",
        "a map needs a value for every element of its key's sort; write Map({k: value for k in Node}), without `if`",
        "self.term = Map({k: Term(0) for k in Node})",
    ),
    (
        "self.term = «Map({})",
        "`Map` needs a comprehension over each key's sort; write Map({k: value for k in Node})",
        "self.term = Map({k: 0 for k in Node})",
    ),
    (
        "self.leader = «Term(0)",
        "`Term(0)` has type Term; a value of type Option[Node] is needed here",
        NO_ADVICE,
    ),
    (
        "self.flag = n == «self.term[n]",
        "`self.term[n]` has type Term; a value of type Node is needed here",
        NO_ADVICE,
    ),
    (
        "self.flag = «n < n",
        "values of type Node have no order; declare `class Node(Ordered)`",
        ORDERED,
    ),
    (
        "self.flag = «n is None",
        "`n` has type Node, so it is never None; remove the comparison, or declare it as an Option",
        "self.flag = self.leader is None",
    ),
    (
        "self.flag = «n is n",
        "`is` cannot compare values of type Node; write == instead",
        "self.flag = n == n",
    ),
    (
        "self.flag = n in «self.flag",
        "`in` needs a set, got `self.flag` of type bool; write a set, or the values: x in (a, b)",
        "self.flag = n in (n, self.leader)",
    ),
    (
        "self.flag = n in «()",
        "`in ()` is always false; write the values: x in (a, b)",
        "self.flag = n in (n,)",
    ),
    (
        "self.flag = self.role[n] == «Role.ASLEEP",
        "Role has no member `ASLEEP`; it has IDLE, BUSY",
        "self.flag = self.role[n] == Role.BUSY",
    ),
    (
        "self.flag = self.role[n] == «1",
        "the number 1 is compared with a value of type Role; only values of an ordered sort compare with numbers",
        NO_ADVICE,
    ),
    (
        "self.flag = «n.number == 1",
        "a value of type Node has no `.number`; only records have fields; a sequence has .last, .head, .tail and .indices()",
        NO_ADVICE,
    ),
    (
        "self.flag = «None == None",
        "`None` and `None` have no type here; make one of the two a variable, a parameter or a value like Term(0)",
        "self.flag = self.leader == None",
    ),
    (
        "self.flag = «all(self.votes)",
        "`all` needs a `for` inside; write all(condition for x in some_set)",
        "self.flag = all(x == n for x in self.votes)",
    ),
    (
        "self.flag = len(«n) == 1",
        "`n` has type Node, so it has no length; use len on a set, a sequence or a sort",
        "self.flag = len(self.log) == 1",
    ),
    (
        "self.flag = len(«Message) == 1",
        "`len` cannot count `Message`; use len on a set, a sequence or a sort",
        "self.flag = len(Node) == 1",
    ),
    (
        "self.flag = «len() == 1",
        "`len` takes a set, a sequence or a sort, got 0 arguments; write len(self.votes)",
        "self.flag = len(self.votes) == 1",
    ),
    (
        "self.flag = len(self.votes) == «n",
        "`n` has type Node; a number, or an element of an ordered sort, is needed here",
        NO_ADVICE,
    ),
    (
        "self.flag = len({«1, 2}) == 2",
        "a set cannot hold the plain number `1`; write x in (1, 2), or use elements: Term(1)",
        "self.flag = len({Term(1), Term(2)}) == 2",
    ),
    (
        "self.flag = «sum(self.votes, 1) == 1",
        "`sum` needs a `for` inside; write sum(value for x in some_set)",
        "self.flag = sum(1 for x in self.votes) == 1",
    ),
    (
        "self.log = «self.log.window(Index(0), self.log.last)",
        "`self.log.window(Index(0), self.log.last)` is a window, which keeps its positions, but a value of type Seq[Index, Message] is needed here; write .part(first, last) for a sequence with new positions",
        "self.log = self.log.part(1, self.log.last)",
    ),
    (
        "«self.log.head.term = Term(0)",
        "an action cannot assign to `self.log.head.term`; values are immutable: build a new one, and assign it to the variable",
        "self.log = [Message(n, 0)] + self.log.tail",
    ),
    (
        "require(«self.act)",
        "unknown variable `act`; to ask whether an action is enabled, write enabled(self.act)",
        {
            "        require(self.act)": "        pass\n    def idle(self) -> bool: return enabled(self.act)"
        },
    ),
    (
        "x = «next(self.votes)",
        "`next(self.votes)` is not allowed in a spec; write next(x for x in s if ...)",
        "x = next(k for k in self.votes if k == n)",
    ),
    (
        "self.flag = any(n in s for s in «Set[Node])",
        "`for` cannot iterate over the type `Set[Node]`; write subsets(Node)",
    ),
    (
        "self.flag = any(n in s for s in «subsets(Role))",
        "`Role` is not a sort; write subsets(Node), and filter them: `for q in subsets(Node) if q <= self.members`",
        "self.flag = any(n in s for s in subsets(Node) if s <= self.votes)",
    ),
    (
        "self.flag = self.log[«0].term == 0",
        "a sequence has no entry at 0; positions count from 1: write 1 for the first entry",
        "self.flag = self.log[1].term == 0",
    ),
    (
        "self.flag = «min(n, n) == n",
        "`min` cannot compare values of type Node; declare `class Node(Ordered)`",
        ORDERED,
    ),
    (
        "self.flag = «is_quorum({n})",
        "`is_quorum` takes a set and its sort, got 1 argument; write is_quorum(members, Node)",
        "self.flag = is_quorum({n}, Node)",
    ),
    (
        "self.flag = «is_majority({n})",
        "`is_majority` takes two sets, got 1 argument; write is_majority(members, of)",
        "self.flag = is_majority({n}, self.votes)",
    ),
    (
        "self.flag = is_quorum({n}, «Role)",
        "`Role` has no quorums; name a Sort such as Node, or an Ordered sort without `zero=True`",
        "self.flag = is_quorum({n}, Node)",
    ),
    (
        "self.flag = in_force(«n)",
        'the name of a rule must be a string literal; write it out: "vote once per term"',
        'self.flag = in_force("vote once per term")',
    ),
    (
        "require(«self.term[n])",
        "`self.term[n]` has type Term; a bool is needed here: write `self.term[n] != 0`",
    ),
    ("self.flag = not «n", "`n` has type Node; a value of type bool is needed here", NO_ADVICE),
    (
        "self.flag = «self.term == self.term",
        "a spec cannot compare whole maps; compare their entries: all(self.x[k] == self.y[k] for k in Node)",
        "self.flag = all(self.term[k] == self.term[k] for k in Node)",
    ),
    (
        "self.votes = «dict()",
        "a spec cannot call `dict`; write {k: value for k in Node}",
        "self.term = {k: 0 for k in Node}",
    ),
    ("x = «Set(n)", "`Set` takes a set, got `n` of type Node; write Set({n})", "x = Set({n})"),
    (
        "self.votes = {n, «self.term[n]}",
        "`self.term[n]` has type Term; a value of type Node is needed here",
        NO_ADVICE,
    ),
    (
        "self.votes = «Set({n}, {n})",
        "`Set` takes one set, got 2 arguments; write Set({a, b}), or Set() for the empty set",
        "self.votes = Set({n, n})",
    ),
    (
        "self.votes = «self.sent",
        "`self.sent` has type Set[Message]; a value of type Set[Node] is needed here",
        NO_ADVICE,
    ),
    (
        "self.votes = set((«*self.votes,))",
        "`*self.votes` is not allowed in a spec; write the elements out, or combine sets with |",
        "self.votes = self.votes | {n}",
    ),
    (
        "«self.term.update({n: 0})",
        "`self.term.update({n: 0})` changes a collection in a way that a spec cannot use; write self.term[n] = 0",
        "self.term[n] = 0",
    ),
    (
        "«self.votes.difference_update({n})",
        "`self.votes.difference_update({n})` changes a collection in a way that a spec cannot use; write self.votes -= {n}",
        "self.votes -= {n}",
    ),
    (
        "«self.votes.intersection_update({n})",
        "`self.votes.intersection_update({n})` changes a collection in a way that a spec cannot use; write self.votes &= {n}",
        "self.votes &= {n}",
    ),
    (
        "«self.votes.pop()",
        "`self.votes.pop()` changes a collection in a way that a spec cannot use; write self.votes |= other, -= other or &= other",
        "self.votes -= {n}",
    ),
    (
        "«[self.votes.add(k) for k in Node]",
        "`[self.votes.add(k) for k in Node]` is not allowed in an action; write each change as a statement, within `for` or `if` as needed",
        "for k in Node:\n    self.votes.add(k)",
    ),
    (
        "self.sent |= {«Message(n)}",
        "Message has 2 fields, got 1 argument; write Message(sender, term)",
        "self.sent |= {Message(n, 0)}",
    ),
    (
        "self.sent |= {«Message(n, Term(0)).copy}",
        "Message has no field `copy`; it has sender, term",
        "x = Message(n, Term(0)).term",
    ),
    (
        "self.log = «Seq.empty(Term)",
        "`Seq.empty(Term)` is not of type Seq[Index, Message]; write Seq.empty(Index)",
    ),
    (
        "self.log = «self.log.push(n)",
        "a sequence has no `.push(...)` with 1 argument; it has append(entry), part(first, last), window(after, last), splice(at, window), extend(window), indices()",
        "self.log = self.log.append(Message(n, 0))",
    ),
    (
        "self.flag = any(m == n for m in «self.flag)",
        "`for` cannot iterate over `self.flag` of type bool; use a sort, a set, a sequence, quorums(Node) or subsets(Node)",
        "self.flag = any(m == n for m in self.votes)",
    ),
    (
        "self.flag = «first(k for k in Node) == n",
        "`first` finds the least element of an ordered sort or an enumeration, and nothing else; write first(i for i in log.indices() if condition)",
        "x = first(i for i in self.log.indices() if self.flag)",
    ),
    (
        "self.flag = «self == n",
        "`self` is the whole state, not a value; name a variable: self.x",
        "self.flag = self.leader == n",
    ),
    (
        "self.flag = «Role == n",
        "`Role` is not a value; use a parameter, a local name, or a variable: self.x",
        "self.flag = self.leader == n",
    ),
    (
        "self.flag = «print(n)",
        "a spec cannot call `print`; call a method of the protocol, or all, any, min, max, len, sum, first, is_quorum, is_majority, in_force, enabled",
        "self.flag = is_quorum({n}, Node)",
    ),
    (
        "self.flag = «n[n] == n",
        "`n` has type Node, so it has no entries; only maps and sequences have entries: self.x[k]",
        NO_ADVICE,
    ),
    (
        "«self.flag = n in self.seen",
        "the new value of `flag` depends on history (`seen`); only properties and other history variables may read a variable marked History[...]",
        NO_ADVICE,
    ),
    (
        "«require(n in self.seen)",
        "this guard depends on history (`seen`); only properties and other history variables may read a variable marked History[...]",
        NO_ADVICE,
    ),
    (
        '«require(self.flag, "message")',
        '`require` takes one condition; write require(condition), or require(condition, rule="vote once per term")',
        'require(self.flag, rule="message")',
    ),
    (
        "require(self.flag, rule=«n)",
        'the name of a rule must be a string literal; write it out: "vote once per term"',
        'require(self.flag, rule="vote once per term")',
    ),
    (
        "require(«*self.votes)",
        "`*self.votes` is not allowed in a spec; write the elements out, or combine sets with |",
        "require(self.votes | {n})",
    ),
    (
        "if self.flag:\n    x = n\nself.leader = «x",
        "`x` is valid only within the `if` or `for` that sets it; set it above, or in each branch of the `if`",
        "x = None\nif self.flag:\n    x = n\nself.leader = x",
    ),
    (
        "«all = n",
        "`all` already means something else in this file or in Python; choose another name",
        "every = n",
    ),
    ("x = «Role(1)", "`Role(1)` does not name a member of Role; write Role.IDLE"),
    ("self.role[n] = «Role.IDEL", "Role has no member `IDEL`; did you mean `IDLE`?"),
    ("«self.flags = True", "unknown variable `flags`; did you mean `flag`?"),
    (
        "«self.intt()",
        "unknown method `intt`; define it in the protocol",
        {"        self.intt()": "        self.intt()\n    def intt(self) -> None: pass"},
    ),
    ("x = «m", "unknown name `m`; use a parameter, a local name, or a variable: self.x", "x = n"),
    (
        "x = «Message(sender=n, trem=self.term[n])",
        "Message has no field `trem`; did you mean `term`?",
    ),
    ("x = «Message(n, Term(0)).trem", "Message has no field `trem`; did you mean `term`?"),
    (
        "«requires(self.flag)",
        "`requires(self.flag)` has no effect in an action; did you mean `require`?",
        "require(self.flag)",
    ),
    (
        "self.flag = «is_qourum({n}, Node)",
        "a spec cannot call `is_qourum`; did you mean `is_quorum`?",
    ),
    (
        "if n in self.seen:\n    «self.flag = True",
        "the new value of `flag` depends on history, through the `if` around it; only properties and other history variables may read a variable marked History[...]",
        NO_ADVICE,
    ),
    (
        "if n in self.seen:\n    «require(self.flag)",
        "this guard depends on history, through the `if` around it; only properties and other history variables may read a variable marked History[...]",
        NO_ADVICE,
    ),
    (
        "x = «self.term",
        "`self.term` is a whole map, which an action must copy entry by entry; write Map({k: self.term[k] for k in Node})",
    ),
]


@pytest.mark.parametrize("case", STATEMENTS, ids=[case[0] for case in STATEMENTS])
def test_a_statement_is_refused_with_advice_that_works(load_spec, case):
    check_case(load_spec, in_action, *case)
