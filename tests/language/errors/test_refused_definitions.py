"""The variables and methods that the language refuses. `«` marks the place."""

import pytest

from tests.language.errors.refusals import (
    NO_ADVICE,
    as_member,
    check_case,
    in_subclass,
)

RECEIPT = "@action\ndef other(self, m: Message) -> None:\n    require(m in self.sent)"
ACTION = "@action\ndef other(self, n: Node) -> None:\n    self.flag = True"
HELPER = "def helper(self) -> bool:\n    return True"
INVARIANT = "@invariant\ndef good(self) -> bool:\n    return True"
MAPPING = "@refines(Abstract)\ndef abstract(self) -> Abstract:\n    return Abstract.state_of(done=self.flag)"
VARIANT = {"(Example)": "(Example, variant=True)"}

# Members of `Example`, indented by the test.
MEMBERS = [
    (
        "net: Channels[Node, Node]\n@action\ndef go(self, n: Node) -> None:\n    «self.net.send(n)",
        "`self.net.send(n)` is not allowed here; in an action, write self.net.send(receiver, message) or m = self.net.receive(receiver) on a line of its own",
        {"send(n)": "send(n, n)"},
    ),
    (
        "net: Channels[Node, Node]\n@action\ndef go(self, n: Node) -> None:\n    «self.net[n].send(n)",
        "`self.net[n].send(n)` is not allowed here; in an action, write self.net.send(receiver, message) or m = self.net.receive(receiver) on a line of its own",
        {"net[n].send(n)": "net.send(n, n)"},
    ),
    (
        "net: Channels[Node, Node]\n@action\ndef go(self, n: Node) -> None:\n    self.leader = «self.net.receive(n)",
        "`self.net.receive(n)` is not allowed here; in an action, write self.net.send(receiver, message) or m = self.net.receive(receiver) on a line of its own",
        "net: Channels[Node, Node]\n@action\ndef go(self, n: Node) -> None:\n    m = self.net.receive(n)",
    ),
    (
        "net: Channels[Node, Node]\n@invariant\ndef i(self) -> bool:\n    return all(«self.net.receive(n) == n for n in Node)",
        "`self.net.receive(n)` is not allowed here; in an action, write self.net.send(receiver, message) or m = self.net.receive(receiver) on a line of its own",
        "net: Channels[Node, Node]\n@action\ndef go(self, n: Node) -> None:\n    m = self.net.receive(n)",
    ),
    (
        "net: Lossy[«Set[Message]]",
        "only channels have faults, got `Set[Message]`; write Channels[Node, Message] for a channel to each node, or Channels[tuple[Node, Node], Message] for one from each node to each",
        "net: Lossy[Channels[Node, Message]]",
    ),
    (
        "net: «Channels[Node, Node, Message]",
        "`Channels[Node, Node, Message]` is not a type that a spec can use; write Channels[Node, Message] for a channel to each node, or Channels[tuple[Node, Node], Message] for one from each node to each",
        "net: Channels[tuple[Node, Node], Message]",
    ),
    (
        "net: Option[«Channels[Node, Message]]",
        "channels must be a variable of their own; declare it as Channels[Node, Message] for a channel to each node, or Channels[tuple[Node, Node], Message] for one from each node to each",
        "net: Channels[Node, Message]",
    ),
    (
        "net: Lossy[Channels[Node, Node]]\n«def lose_net(self) -> None:\n    pass",
        "a fault of `net` already has the name `lose_net`; choose another name",
        {"lose_net": "lose"},
    ),
    (
        "f: Constant = «1",
        "the constant `f` has a value here; set it in `default_scope`: Scope(f=1)",
        "f: Constant\ndefault_scope = Scope(f=1)",
    ),
    (
        "f: Constant\n@action\ndef go(self, n: Node) -> None:\n    «self.f = 1",
        "`f` is a constant, which the scope sets; remove this line, and write Scope(f=...)",
        "f: Constant\ndefault_scope = Scope(f=1)",
    ),
    (
        "f: Constant\n@action\ndef go(self, n: Node) -> None:\n    require(«f > 1)",
        "`f` is a constant of the protocol; write self.f, in a method",
        {"(f >": "(self.f >"},
    ),
    (
        "x: «int",
        "`int` has no bound; declare `class Term(Ordered)` and write its elements as Term(0); for a fixed number, use `Constant`",
        {"    x: int\n": "    x: Term\n", "self.flag = False": "self.flag = False; self.x = 0"},
    ),
    (
        "x: «str",
        "`str` has no bound; declare an enumeration, or `class Value(Sort)`; the scope sets how many elements it has",
        {
            "    x: str\n": "    x: Role\n",
            "self.flag = False": "self.flag = False; self.x = Role.IDLE",
        },
    ),
    (
        "x: «Unknown",
        "unknown name `Unknown`; define or import it above the protocol",
        {
            "import enum": "import enum; Unknown = bool",
            "self.flag = False": "self.flag = False; self.x = True",
        },
    ),
    (
        "x: Map[«Message, Term]",
        "the key of a map must be a sort or an enumeration, got `Message`; use its fields as keys: Map[tuple[Node, Term], T]",
        {
            "    x: Map[Message, Term]\n": "    x: Map[tuple[Node, Term], Term]\n",
            "self.flag = False": "self.flag = False; self.x = {(k, t): 0 for k in Node for t in Term}",
        },
    ),
    (
        "x: Set[«Set[Message]]",
        "`Set[Message]` is inside another type; write Map[tuple[Node, Term], bool], which says whether each Message is a member",
        {
            "    x: Set[Set[Message]]\n": "    x: Set[Map[tuple[Node, Term], bool]]\n",
            "self.flag = False": "self.flag = False; self.x = set()",
        },
    ),
    (
        "x: Option[«Option[Node]]",
        "`Option[Option[Node]]` is an Option of an Option; write Option[Node]",
        {
            "    x: Option[Option[Node]]\n": "    x: Option[Node]\n",
            "self.flag = False": "self.flag = False; self.x = None",
        },
    ),
    (
        "x: Set[«Option[Node]]",
        "a set cannot hold None, as `Option[Node]` can; write Set[Node]",
        {
            "    x: Set[Option[Node]]\n": "    x: Set[Node]\n",
            "self.flag = False": "self.flag = False; self.x = set()",
        },
    ),
    (
        "x: Seq[«Node, Term]",
        "`Node` cannot be the index of a sequence; declare `class Index(Position)` and write Seq[Index, T]",
        {
            "    x: Seq[Node, Term]\n": "    x: Seq[Index, Term]\n",
            "self.flag = False": "self.flag = False; self.x = []",
        },
    ),
    (
        "x: Map[«Nodes, Term]",
        "unknown name `Nodes`; did you mean `Node`?",
        {
            "    x: Map[Nodes, Term]\n": "    x: Map[Node, Term]\n",
            "self.flag = False": "self.flag = False; self.x = {k: 0 for k in Node}",
        },
    ),
    (
        "x: «Ordered",
        "`Ordered` is the base class of sorts, not a sort; declare your own: `class Term(Ordered)`",
        {"    x: Ordered\n": "    x: Term\n", "self.flag = False": "self.flag = False; self.x = 0"},
    ),
    (
        "x: «Sort",
        "`Sort` is the base class of sorts, not a sort; declare your own: `class Node(Sort)`",
        {
            "    x: Sort\n": "    x: Option[Node]\n",
            "self.flag = False": "self.flag = False; self.x = None",
        },
    ),
    (
        "x: «'Map[Node, ['",
        "`Map[Node, [` is not a type that a spec can use; use bool, a sort, an enumeration, a @record, Option, Set, Seq, Window or Map",
        {
            "    x: 'Map[Node, ['\n": "    x: bool\n",
            "self.flag = False": "self.flag = False; self.x = True",
        },
    ),
    (
        "x: bool = «True",
        "the variable `x` has a value in the class body; set it in `init`: self.x = True",
        {
            "    x: bool = True\n": "    x: bool\n",
            "self.flag = False": "self.flag = False; self.x = True",
        },
    ),
    (
        "«x: bool",
        "`init` does not set the variable `x`; add `self.x = ...` to it, outside any `if`",
        {"self.flag = False": "self.flag = False; self.x = True"},
    ),
    (
        "boxes: Map[Node, Set[Message]]\n\n@action\ndef other(self, m: «Message) -> None:\n    require(m in self.boxes[m.sender])",
        "the parameter `m: Message` would range over every possible Message; start the action with require(m in self.x), where x is a set of them",
        RECEIPT,
    ),
    (
        "«flag: bool",
        "`flag` is defined twice; rename one of the two",
        {
            "True\n\n    flag": "True\n\n    x",
            "self.flag = False": "self.flag = False; self.x = True",
        },
    ),
    (
        "«scope: bool",
        "Ionian uses the name `scope` itself; choose another name",
        {
            "    scope: bool\n": "    x: bool\n",
            "self.flag = False": "self.flag = False; self.x = True",
        },
    ),
    (
        "«class Inner: pass",
        "`class Inner:` is not allowed in the class body of a protocol; only variables (name: type) and methods are",
        NO_ADVICE,
    ),
    (
        "@action\ndef other(self, m: «Message) -> None:\n    self.flag = True",
        "the parameter `m: Message` would range over every possible Message; start the action with require(m in self.x), where x is a set of them",
        RECEIPT,
    ),
    (
        "@action\ndef other(self, m: «Message) -> None:\n    require(m in self.sent - self.sent)",
        "the parameter `m: Message` would range over every possible Message; start the action with require(m in self.x), where x is a set of them",
        RECEIPT,
    ),
    (
        "@action\ndef other(self, «m) -> None:\n    self.flag = True",
        "the parameter `m` has no type; write m: Node, or another sort, a @record or Quorum[Node]",
        ACTION,
    ),
    (
        "@action\ndef other(self, t: «int) -> None:\n    self.flag = True",
        "`int` has no bound; declare `class Term(Ordered)` and write its elements as Term(0); for a fixed number, use `Constant`",
        {"t: int": "t: Term"},
    ),
    (
        "@action\ndef other(self, *«n: Node) -> None:\n    self.flag = True",
        "the parameter `n` of `other` uses `*`, `**` or `/`; write n: Set[Node]",
        {"*n: Node": "n: Set[Node]"},
    ),
    (
        "@action\ndef other(self, *, «n: Node) -> None:\n    self.flag = True",
        "the parameter `n` of `other` uses `*`, `**` or `/`; remove the `*`",
        ACTION,
    ),
    (
        "@action\ndef other(self, n: Node = «None) -> None:\n    self.flag = True",
        "a parameter of `other` has a default value; remove it",
        ACTION,
    ),
    (
        "@action\ndef other(self, q: Quorum[«Role]) -> None:\n    self.flag = True",
        "`Role` has no quorums; name a Sort such as Node, or an Ordered sort without `zero=True`",
        {"[Role]": "[Node]"},
    ),
    (
        "@action\n«def other() -> None:\n    pass",
        "`other` has no `self`; make `self` its first parameter",
        {"other()": "other(self)"},
    ),
    (
        "@action\ndef other(self) -> «bool:\n    self.flag = True",
        "the action `other` returns bool; an action returns nothing: write `-> None`",
        ACTION,
    ),
    (
        "@action\ndef other(self, n: Node) -> None:\n    «require(n in self.seen)",
        "this guard depends on history (`seen`); only properties and other history variables may read a variable marked History[...]",
        NO_ADVICE,
    ),
    (
        "@action\n@«invariant\ndef other(self) -> bool:\n    return True",
        "`@invariant` is not allowed on `other`; a method has at most one of @action, @refines, @invariant, @action_property, @witness, @may_end, @eventually, @leads_to, @infinitely_often, @eventually_always, @constraint, @lemma, @column, @inline",
        INVARIANT,
    ),
    (
        "@leads_to\ndef other(self) -> «bool:\n    return True",
        "`other` returns bool; with @leads_to, write `-> tuple[bool, bool]`",
        "@leads_to\ndef other(self) -> tuple[bool, bool]:\n    return self.flag, True",
    ),
    (
        "@leads_to\ndef other(self) -> tuple[bool, bool]:\n    «return self.flag",
        "`other` does not return two conditions; write `return p, q`: whenever p is true, q is true then or later",
        "@leads_to\ndef other(self) -> tuple[bool, bool]:\n    return self.flag, True",
    ),
    (
        "@eventually\ndef other(self, «s: Set[Node]) -> bool:\n    return self.flag",
        "the parameter `s` of `other` is a Set[Node]; use a sort, an enumeration or bool",
        {"s: Set[Node]) -> bool:\n        return self": "s: Node) -> bool:\n        return self"},
    ),
    (
        "@action\n«async def other(self) -> None:\n    pass",
        "`async def other` is not allowed in a spec; an action is atomic: write `def other`",
        {"async ": ""},
    ),
    (
        "«def helper(self):\n    return True",
        "`helper` has no return type; add `-> bool` or another type, or `-> None` if it changes variables",
        HELPER,
    ),
    (
        "«def helper(self) -> bool:\n    return self.helper()",
        "`helper` calls itself; use all(...), any(...), sum(...), min(...) or max(...) instead of recursion",
        HELPER,
    ),
    (
        "«def helper(self) -> bool:\n    '''Nothing.'''",
        "a method that returns a value must end with `return` in every branch; add `return ...`",
        HELPER,
    ),
    (
        "«def helper(self) -> bool:\n    if self.flag:\n        return True",
        "a method that returns a value must end with `return` in every branch; add `return ...`",
        {"            return True": "            return True\n        return False"},
    ),
    (
        "def helper(self) -> bool:\n    «self.flag = True\n    return True",
        "`self.flag = True` is not allowed in a method that returns a value; use only local names, `if` and `return`",
        HELPER,
    ),
    (
        "def helper(self) -> bool:\n    return True\n\n@invariant\ndef good(self) -> bool:\n    return «self.helpr()",
        "unknown method `helpr`; did you mean `helper`?",
    ),
    (
        "def helper(self) -> bool:\n    return True\n    «return False",
        "this line comes after `return` and never runs; remove it",
        HELPER,
    ),
    (
        "def helper(self) -> bool:\n    return «self.other(self.flag)\n\ndef other(self) -> bool:\n    return True",
        "`other` takes 0 arguments by position, got 1 argument; write self.other()",
        {"other(self.flag)": "other()"},
    ),
    (
        "@invariant\n«def good(self, n: Node) -> bool:\n    return True",
        "the invariant `good` has the parameters (self, n); it takes self only",
        INVARIANT,
    ),
    (
        "@invariant\ndef good(self) -> «Node:\n    return True",
        "the invariant `good` returns Node; a property is true or false: write `-> bool`",
        INVARIANT,
    ),
    (
        "@action_property\n«def good(self) -> bool:\n    return True",
        "the action property `good` has the parameters (self); it takes self and `after`, the state after the step",
        {"good(self)": "good(self, after)"},
    ),
    (
        "@action_property\ndef good(self, after: Example) -> bool:\n    return «after == self",
        "`after` is the whole state, not a value; name a variable: after.x",
        {"after == self": "after.flag == self.flag"},
    ),
    (
        "@refines\n«def abstract(self) -> Abstract:\n    return Abstract.state_of(done=self.flag)",
        "`@refines` does not name a protocol; write @refines(Voting)",
        MAPPING,
    ),
    (
        "@«refines(Node)\ndef abstract(self) -> Abstract:\n    return Abstract.state_of(done=self.flag)",
        "`Node` is not a protocol; name the protocol that this one refines, and import it",
        MAPPING,
    ),
    (
        "@refines(Abstract)\ndef abstract(self) -> Abstract:\n    return «Abstract.state_of(nope=self.flag)",
        "the mapping sets nope; it must set every variable of Abstract, and no others: done",
        MAPPING,
    ),
    (
        "@refines(Abstract)\ndef abstract(self) -> Abstract:\n    «return self.flag",
        "a refinement mapping is one line that returns a state of Abstract; write `return Abstract.state_of(x=...)`, with every variable of Abstract",
        MAPPING,
    ),
    (
        "@refines(Abstract)\ndef abstract(self) -> Abstract:\n    return Abstract.state_of(done=«self.votes)",
        "`self.votes` has type Set[Node]; a bool is needed here: write bool(self.votes)",
    ),
    (
        "@action\ndef other(self, k: «Option[Node]) -> None: pass",
        "the parameter `k: Option[Node]` would range over every possible Option[Node]; write k: Node, and another parameter of type bool for None",
        {"k: Option[Node]": "k: Node, is_none: bool"},
    ),
    (
        "@action\ndef other(self, p: «tuple[Node, Term]) -> None: pass",
        "the parameter `p: tuple[Node, Term]` would range over every possible tuple[Node, Term]; take each value as a parameter, or start with require(p in self.x) for a set x",
        {"p: tuple[Node, Term]": "k: Node, t: Term"},
    ),
    (
        "@action\ndef other(self, some: «Set[Message]) -> None: pass",
        "the parameter `some: Set[Message]` would range over every possible Set[Message]; choose the senders as `q: Quorum[Node]`, and select their messages from the variable",
        "@action\ndef other(self, q: Quorum[Node], best: Message) -> None:\n    some = {m for m in self.sent if m.sender in q}\n    require(best in some)",
    ),
    (
        "x: «list[Term]",
        "`list[Term]` is not a type that a spec can use; use Seq[Index, T], with `class Index(Position)`",
        {
            "    x: list[Term]\n": "    x: Seq[Index, Term]\n",
            "self.flag = False": "self.flag = False; self.x = []",
        },
    ),
    (
        "x: «tuple[Term, ...]",
        "`tuple[Term, ...]` is not a type that a spec can use; use Seq[Index, T], with `class Index(Position)`",
        {
            "    x: tuple[Term, ...]\n": "    x: Seq[Index, Term]\n",
            "self.flag = False": "self.flag = False; self.x = ()",
        },
    ),
    (
        "x: «tuple",
        "`tuple` is not a type that a spec can use; use tuple[A, B]",
        {
            "    x: tuple\n": "    x: tuple[Term, Index]\n",
            "self.flag = False": "self.flag = False; self.x = 0, 0",
        },
    ),
    (
        "x: «tuple[()]",
        "`tuple[()]` is not a type that a spec can use; a tuple has 1 to 8 values: use a @record",
        {
            "    x: tuple[()]\n": "    x: Group\n",
            "self.flag = False": "self.flag = False; self.x = Group(set())",
        },
    ),
    (
        "x: tuple[Term, «int]",
        "`int` has no bound; declare `class Term(Ordered)` and write its elements as Term(0); for a fixed number, use `Constant`",
        {
            "    x: tuple[Term, int]\n": "    x: tuple[Term, Term]\n",
            "self.flag = False": "self.flag = False; self.x = 0, 0",
        },
    ),
    (
        "x: «enum.Nope",
        "unknown name `enum.Nope`; check its spelling",
        {
            "    x: enum.Nope\n": "    x: bool\n",
            "self.flag = False": "self.flag = False; self.x = True",
        },
    ),
    (
        "def helper(self) -> Term:\n    «for m in self.sent:\n        return m.term\n    return 0",
        "a `for` in a method that returns a value can only return one constant; use a set comprehension, or sum, min, max or first with a `for` inside",
        "def helper(self) -> Term:\n    return max((m.term for m in self.sent), default=0)",
    ),
    (
        "def helper(self) -> bool:\n    return True\ndef go(self) -> None:\n    «self.helper()",
        "the result of `helper` is not used; use it in a guard or an assignment, or remove the call",
        {"self.helper()": "require(self.helper())"},
    ),
    (
        "def go(self) -> None:\n    pass\ndef run(self) -> None:\n    x = «self.go()",
        "`go` returns no value; call it on a line of its own, in an action",
        {"x = self.go": "self.go"},
    ),
    (
        '@column\n«def summary(self) -> str:\n    return ""',
        "`summary` must take one element of a sort; write `def summary(self, n: Node) -> str`",
        {"summary(self)": "summary(self, n: Node)"},
    ),
]

# Whole modules after the declarations.
EXTENSIONS = [
    (
        "@action\n«def act(self, n: Node) -> None:\n    self.seen |= {n}",
        "`act` would replace the method of the base class; begin with `super().act(n)`, then set only history variables and variables of this class; or declare a variant: `class Name(Base, variant=True)`",
        VARIANT,
    ),
    (
        "«def init(self) -> None:\n    self.flag = True",
        "`init` would replace the method of the base class; begin with `super().init()`, then set only history variables and variables of this class; or declare a variant: `class Name(Base, variant=True)`",
        "def init(self) -> None:\n    super().init()",
    ),
    (
        "@action\ndef act(self, n: Node, m: Node) -> None:\n    «super().act(n, m)",
        "`act` takes 1 argument by position, got 2 arguments; write super().act(n)",
        {"act(n, m)": "act(n)", "(Example)": "(Example, variant=True)"},
    ),
    (
        "@action\ndef more(self, n: Node) -> None:\n    «super().more(n)",
        "no base class has `more`; remove this call",
        {"super().more(n)": "pass"},
    ),
    (
        "@action\ndef act(self, n: Node) -> None:\n    super().act(n)\n    «require(n in self.votes)",
        "`act` adds a guard to the action of the base class; set only history variables and variables of this class, or declare a variant: `class Name(Base, variant=True)`",
        VARIANT,
    ),
    (
        "@action\ndef act(self, n: Node) -> None:\n    super().act(n)\n    «self.flag = False",
        "`act` sets `flag`, a variable of the base class; set only history variables and variables of this class, or declare a variant: `class Name(Base, variant=True)`",
        VARIANT,
    ),
    (
        "@action\ndef act(self, n: Node) -> None:\n    «require(n in self.votes)\n    super().act(n)",
        "`act` adds a guard to the action of the base class; set only history variables and variables of this class, or declare a variant: `class Name(Base, variant=True)`",
        VARIANT,
    ),
    (
        "def every(self) -> bool:\n    return all(«super().has(n) for n in Node)",
        "a plain `super()` does not work within a comprehension; write super(Extended, self).has(...)",
        {
            "super().has": "super(Extended, self).has",
            "class Extended": "    def has(self, n: Node) -> bool: return True\nclass Extended",
        },
    ),
    (
        "@«lemma(1)\ndef votes_are_seen(self) -> bool:\n    return self.votes <= self.seen",
        'the topic of the lemma `votes_are_seen` is not a string; write @lemma("votes"), or only @lemma',
        {"lemma(1)": "lemma"},
    ),
]


@pytest.mark.parametrize("case", MEMBERS, ids=[case[0] for case in MEMBERS])
def test_a_member_is_refused_with_advice_that_works(load_spec, case):
    check_case(load_spec, as_member, *case)


@pytest.mark.parametrize("case", EXTENSIONS, ids=[case[0] for case in EXTENSIONS])
def test_an_extension_is_refused_with_advice_that_works(load_spec, case):
    check_case(load_spec, in_subclass, *case)
