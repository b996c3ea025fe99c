"""What the language refuses of tuples, lists, numbers and loops. `«` marks the place."""

import pytest

from tests.language.errors.refusals import NO_ADVICE, check_case, in_action

CASES = [
    (
        "x = «self.log[::-1]",
        "`self.log[::-1]` is not allowed in a spec; iterate over its positions: for i in self.log.indices()",
        "x = {self.log[i] for i in self.log.indices()}",
    ),
    (
        "x = «self.log[len(self.log) - 1]",
        "positions count from 1, so `self.log[len(self.log) - 1]` is not the last entry; write self.log[-1] for the last entry, or self.log[-2] for the one before it",
        "x, y = self.log[-1], self.log[-2]",
    ),
    (
        "x = self.log[«-20]",
        "an index cannot be below -16; compute the position from the sequence's .last",
        "x = self.log[self.log.last - 19]",
    ),
    (
        "self.term[n] = «-1",
        "the elements of Term begin at 0; for no value, declare it as Option[Term], and write None",
        {"Map[Node, Term]": "Map[Node, Option[Term]]", "= -1": "= None"},
    ),
    (
        "self.term[n] = «self.log.last",
        "`self.log.last` has type Index, but a value of type Term is needed here; write int(self.log.last) if you mean its number",
    ),
    (
        "x = «0 if self.flag else None",
        "`0` is a plain number, which is never None; use an element of an ordered sort, such as Term(0)",
        "x = Term(0) if self.flag else None",
    ),
    (
        "require(«len(self.log))",
        "`len(self.log)` has type int; a bool is needed here: write `len(self.log) != 0`",
    ),
    (
        "x = «self.votes + {n}",
        "`self.votes + {n}` is not allowed in a spec; sets have only |, &, - and ^",
        "x = self.votes | {n}",
    ),
    (
        "x = «self.log[1] < self.log[2]",
        "values of type Message have no order; compare their fields: (x.term)",
        "x = self.log[1].term < self.log[2].term",
    ),
    (
        "x = «self.flag < True",
        "values of type bool have no order; put int(...) around each bool",
        "x = int(self.flag) < int(True)",
    ),
    ("x = «()", "a tuple has 1 to 8 values, got 0; use a @record", "x = Message(n, 0)"),
    (
        "x = (n, n)[«2]",
        "`(n, n)` is a tuple of 2 values; write a number from 0 to 1",
        "x = (n, n)[1]",
    ),
    (
        "x = «(n, n).first",
        "a tuple has no field `first`; write (n, n)[0] for its first value",
        "x = (n, n)[0]",
    ),
    (
        "«a, b = n, n, n",
        "`(a, b)` cannot unpack a tuple[Node, Node, Node]; write 3 names, with _ for a value that is not needed",
        "a, b, _ = n, n, n",
    ),
    (
        "«a, b = self.log[1]",
        "`(a, b)` cannot unpack a Message; use one name, then read its fields: m.sender",
        "m = self.log[1]\na = m.sender",
    ),
    (
        "x = {«(n, len(self.log))}",
        "a tuple inside another value cannot hold a value of type int; use an element of a sort in its place, such as log.last for len(log)",
        "x = {(n, self.log.last)}",
    ),
    (
        "x = [m.term for m in self.sent]\ny = «x == x",
        "`x` is a list that may repeat values; only count it or iterate over it, or write set(x)",
        "x = [m.term for m in self.sent]\ny = set(x) == set(x)",
    ),
    (
        "x = [m.term for m in self.sent]\nself.sent = set()\ny = sum(«x)",
        "`x` is used within a `for`, or after a change of a variable that it lists; compute what you need from it above that line",
        "x = [m.term for m in self.sent]\ny = sum(x)\nself.sent = set()",
    ),
    (
        "self.log += «[self.log[1]] * 2",
        "`[self.log[1]] * 2` repeats a list, which a spec cannot do; write out its entries, append one in each step, or use a Map[Index, T]",
        "self.log += [self.log[1], self.log[1]]",
    ),
    (
        "for k in «(m.sender for m in self.sent): self.votes.add(k)",
        "`(m.sender for m in self.sent)` would see the changes of earlier iterations; write list((m.sender for m in self.sent))",
        "for k in list((m.sender for m in self.sent)): self.votes.add(k)",
    ),
    (
        "x = next(iter(«sorted(self.votes, reverse=True)))",
        "`sorted(self.votes, reverse=True)` sorts values of type Node; keep them in a set",
        "x = next(iter(self.votes))",
    ),
    (
        "x = next(m for m in «reversed(self.log))",
        "a spec cannot call `reversed`; "
        "iterate over the positions: for i in sorted(log.indices(), reverse=True)",
        "x = next(self.log[i] for i in sorted(self.log.indices(), reverse=True))",
    ),
    (
        "x = next(k for k in «[n, n])",
        "`[n, n]` needs a declared type here; "
        "declare `entries: Seq[Index, T] = [n, n]`, and use that",
        "entries: Seq[Index, Node] = [n, n]\nx = next(k for k in entries)",
    ),
    ("self.votes = «{}", "`{}` is a dictionary without keys; write set()"),
    (
        "self.term = «{}",
        "`{}` is a dictionary without keys; write Map({k: value for k in Node})",
        "self.term = {k: 0 for k in Node}",
    ),
    (
        "x = n in «self.term",
        "`in` needs a set, got `self.term` of type Map[Node, Term]; a map has every key: let it hold Options, and write self.term[n] is not None",
        {
            "Map[Node, Term]": "Map[Node, Option[Term]]",
            "n in self.term": "self.term[n] is not None",
        },
    ),
    (
        "x = «self.votes.pop()",
        "a value of type Set[Node] has no `.pop(...)`; combine sets with |, &, - and ^",
        "x = self.votes - {n}",
    ),
    (
        "x = «self.log[1].is_new()",
        "a value of type Message has no `.is_new(...)`; write a method of the protocol that takes the value as a parameter",
        {
            "        x = self.log[1].is_new()": "        x = self.is_new(self.log[1])\n    def is_new(self, m: Message) -> bool: return True"
        },
    ),
    (
        "x = «abs(self.term[n], 1)",
        "`abs(self.term[n], 1)` is not a form of `abs` that a spec can use here; write abs(x) for one number",
        "skew = int(self.term[n]) - 1\nx = abs(skew)",
    ),
    (
        "x = len(«quorums(Node))",
        "`quorums(Node)` is not a form of `quorums` that a spec can use here; use it in a `for`, as in any(... for q in quorums(Node))",
        "x = sum(1 for q in quorums(Node))",
    ),
    (
        "x = «self.log.indices()",
        "`self.log.indices()` is not a form of `indices` that a spec can use here; write it in a `for`, as in any(... for i in log.indices())",
        "x = {i for i in self.log.indices()}",
    ),
    (
        "x = «filter(lambda k: k == n, Node)",
        "`filter(lambda k: k == n, Node)` is not allowed in a spec; put it inside all(...), any(...) or first(...)",
        "x = any(k == n for k in Node)",
    ),
    (
        "x = «sorted(self.sent)",
        "`sorted(self.sent)` sorts values of type Message; keep them in a set",
        "x = set(self.sent)",
    ),
    (
        "for i, m in «enumerate(self.log): pass",
        "`enumerate(self.log)` is not a form of `enumerate` that a spec can use here; positions count from 1: the new i is one higher, so keep log[i], but subtract 1 elsewhere, as in log[: i - 1]; write for i, entry in enumerate(log, 1)",
        "for i, m in enumerate(self.log, 1): require(self.log[i] == m)",
    ),
    (
        "x = «max()",
        "`max()` is not allowed in a spec; write max(a, b), or max(self.term[n] for n in Node)",
        "x = max(self.term[k] for k in Node)",
    ),
    (
        "x = «(k for k in Node)",
        "`(k for k in Node)` is not allowed in a spec; put it inside all(...), any(...) or first(...)",
        "x = any(k == n for k in Node)",
    ),
    (
        "for i in «range(len(self.log)): pass",
        "`range(len(self.log))` begins at 0, but positions count from 1; the new i is one higher, so keep log[i], but subtract 1 elsewhere, as in log[: i - 1]; write range(1, len(self.log) + 1)",
    ),
    (
        "x = {(n, n) if self.flag else None}\nfor «a, b in x: pass",
        "`(a, b)` cannot unpack a value that may be None; use one name, and check that it is not None",
        "x = {(n, n) if self.flag else None}\nfor p in x: require(p is not None)",
    ),
    (
        "x = first(t for t in Term if t > 0)\nrequire(«x)",
        "`x` has type Option[Term]; a bool is needed here: write `x is not None`",
    ),
    (
        "«self.log.part(1, 1)",
        "`self.log.part(1, 1)` has no effect in an action; write self.log = self.log.part(1, 1)",
    ),
    (
        "«self.log[1] = Message(n, 0)",
        "an action cannot assign to `self.log[1]`; a sequence changes only at its ends: use Map[Index, T] to set any entry",
        {
            "Seq[Index, Message]": "Map[Index, Option[Message]]",
            "Seq.empty(Index)": "{i: None for i in Index}",
        },
    ),
    (
        "x = «sorted(self.sent, key=lambda m: m.term)[-1]",
        "`sorted(self.sent, key=lambda m: m.term)` is not a form of `sorted` that a spec can use here; write sorted(x.term for x in s)[k], or max(s, key=...)",
        "x = max(self.sent, key=lambda m: m.term)",
    ),
    (
        "«x: Node",
        "`x: Node` is not allowed in an action; give it a value, or remove the line",
        "x: Node = n",
    ),
    (
        "«for k in self.votes: self.leader = k",
        "every iteration of this `for` sets the same `leader`; move the line out of the `for`, or set only the entry of `k`: self.x[k] = ...",
        "self.leader = n",
    ),
    (
        "«for m in self.sent: self.term[n] = m.term",
        "the result of this `for` may depend on its order; set each variable once, from max(... for m in self.sent), any(...) or a set comprehension",
        "self.term[n] = max(m.term for m in self.sent)",
    ),
    (
        "«for k in Node: pass\nelse: pass",
        "a `for` takes no `else`; move its lines below the `for`",
        "for k in Node: pass\npass",
    ),
    (
        "«for t in {self.term[n] + 1}: self.sent |= {Message(n, t)}",
        "this `for` uses a sum as its element or as a key, which may exceed the scope; iterate over the sort, with an `if` inside the `for`",
        "for t in Term:\n    if t == self.term[n] + 1: self.sent |= {Message(n, t)}",
    ),
    (
        "for k in «(n, n): pass",
        "`for` cannot iterate over `(n, n)`; write {n, n}, which has each value once",
        "for k in {n, n}: pass",
    ),
    (
        "for k in «self.term: pass",
        "`for` cannot iterate over a map; write Node for its keys, or self.term.values()",
        "for t in self.term.values(): pass",
    ),
    ("for k in «set(): pass", "`set()` is always empty; remove the `for`", "pass"),
    (
        "for k in «self.votes.values(): pass",
        "a value of type Set[Node] has no `.values()`; write self.votes",
        "for k in self.votes: pass",
    ),
    (
        "for «self.leader in Node: pass",
        "`for` cannot set `self.leader`; use a new name",
        "for k in Node: pass",
    ),
    (
        "x = any(k in self.votes for k in Node)\nk = self.seen\n«require(k)",
        "this guard depends on history (`seen`); only properties and other history variables may read a variable marked History[...]",
        NO_ADVICE,
    ),
    (
        "x = any(q for q in quorums(«Index))",
        "`Index` has no quorums; name a Sort such as Node, or an Ordered sort without `zero=True`",
        "x = any(q for q in quorums(Node))",
    ),
    (
        "x = any(q for q in «quorums())",
        "`quorums` takes one sort; write quorums(Node)",
        "x = any(q for q in quorums(Node))",
    ),
    (
        "x = any(q for q in «subsets())",
        "`subsets` takes one sort; write subsets(Node)",
        "x = any(q for q in subsets(Node))",
    ),
    (
        "x = Map.filled(«Term, n)",
        "`Term` is not a tuple of sorts; write Map.filled((Term, Index), value)",
        "x = Map.filled((Term, Index), n)",
    ),
    (
        "x = «Seq.empty(Index)",
        "the entry type of this empty sequence is unknown; assign it to a variable or a record's field, whose type is declared",
        "self.log = Seq.empty(Index)",
    ),
    (
        "x = is_majority(self.sent, «self.sent)",
        "`self.sent` has type Set[Message]; `is_majority` needs a set of a sort's elements here",
        NO_ADVICE,
    ),
]


@pytest.mark.parametrize("case", CASES, ids=[case[0] for case in CASES])
def test_a_statement_is_refused_with_advice_that_works(load_spec, case):
    check_case(load_spec, in_action, *case)
