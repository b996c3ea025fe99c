"""Follows the advice of the refusals that the `test_refused_*` tables do not have.

Each case has a part of a message, and a text in which `«wrong»right»` is the reader's change.
"""

import re
from textwrap import indent

import pytest

from ionian.language.errors import ScopeError, SpecError
from tests.language.errors.refusals import as_member, in_action, in_subclass, wrong_and_right

IMPORTS = "import copy, itertools\nfrom dataclasses import dataclass, replace\n"
STEP = "def other(self, n: Node) -> None:"
CLAIM = "@invariant\ndef good(self) -> bool: return True\n"
MAPPING = "@refines(Abstract)\ndef abstract(self) -> Abstract: return Abstract.state_of(done=True)"
PAIR = "@leads_to\ndef ends(self) -> tuple[bool, bool]: return True, self.flag"
KIND = "class Electing(Quorum[Node]): pass\nclass Choosing(Quorum[Node]): pass\n"
FINE = "def fine(n: Node) -> bool: return True"
AGAIN = "def good(self) -> bool: return super().good()"
HELPED = "def {0}(self) -> bool: return True\n@invariant\ndef {1}(self) -> bool: return self.{0}()"
NET = "net: Channels[Node, tuple[Node, bool]]\n"


def spec(members="", above="", below="", subclass="", init="", parameters=""):
    text = as_member(members).replace("class Example", f"{above}\nclass Example")
    start = "def init(self{}) -> None:\n        {}\n        self.flag"
    text = text.replace(
        start.replace("\n        {}", "").format(""), start.format(parameters, init)
    )
    if subclass:
        variant = in_subclass(subclass).removeprefix(as_member(""))
        text += variant.replace("(Example)", "(Example, variant=True)") + "Example = Extended\n"
    return f"{IMPORTS}{text.partition('annotations')[2]}{below}"


def doing(line, members="", above=""):
    return spec(f"{members}\n@action\n{STEP} {line}", above)


def with_record(decorator="@record", member=""):
    return doing("x = R(n)", above=f"{decorator}\nclass R:\n    n: Node\n    {member}")


def with_sets(line):
    members = f"x: dict[Node, set[Node]]\n@action\n{STEP}\n {line}"
    return spec(members, init="self.x = {k: set() for k in Node}")


def mixins(first, second, base=""):
    classes = f"class B:\n{indent(second, ' ')}\nclass A({base}):\n{indent(first, ' ')}"
    return spec(above=classes).replace("Example(Protocol)", "Example(A, B, Protocol)")


CASES = [
    (
        "assign it on a line of its own",
        with_sets("«self.flag, self.x = self.flag,»self.x =» self.x.copy()"),
    ),
    (
        "write a `for` of its own",
        doing(
            "x = any(a == b for «a, b in itertools.product(SOME, Term)»a in SOME for b in Term»)",
            above="SOME = (Term(0), Term(1))",
        ),
    ),
    (
        "move this function into the class",
        spec(
            CLAIM,
            above="def outer(self) -> bool: return super().good()",
            subclass="«good = outer»def good(self) -> bool: return super().good()»",
        ),
    ),
    ("rename one of the two, or let", mixins(CLAIM, CLAIM.replace("good", "«good»fine»"))),
    ("or let A extend B", mixins(CLAIM, CLAIM, "«»B»")),
    (
        "would use that of A; rename one",
        mixins(HELPED.format("f", "good"), HELPED.format("«f»g»", "fine").replace("True", "False")),
    ),
    (
        "remove the decorator",
        spec(
            CLAIM,
            "def logged(f):\n def wrapper(self): return f(self)\n return wrapper",
            "«Example.good = logged(Example.good)»»",
        ),
    ),
    (
        "move the function to the top level",
        doing(
            "x = fine(n)",
            above=f"«def make(a):\n {FINE} and a\n return fine\nfine = make(True)»{FINE}»",
        ),
    ),
    ("without `exec`", doing("x = fine(n)", above=f"«exec('{FINE}')»{FINE}»")),
    ("not a plain `def` at this line; write one", doing("x = fine(n)", above=f"«async »»{FINE}")),
    (
        "remove the `yield`",
        doing("x = fine(n)", above=FINE.replace("return", "«assert True, (yield); »»return")),
    ),
    (
        "write it again in that class",
        spec(
            CLAIM,
            subclass=AGAIN,
            below=f"class Example(Example, variant=True):\n «good = Extended.good»{AGAIN}»",
        ),
    ),
    ("uses the name `holds` itself", mixins("def «holds»held»(self): return True", "pass")),
    ("uses the name `holds` itself", spec("«holds»held»: Constant")),
    (
        "define it once, and import it",
        doing(
            "self.sent.add(Old(n, 0))",
            above="Old = Message\n«@record\nclass Message:\n sender: Node»»",
        ),
    ),
    (
        "define one, and import it",
        spec("x: set[Old]", "Old = Term\n«class Term(Ordered): pass»»", init="self.x = set()"),
    ),
    ("write is_quorum({n}, Node)", doing("x = «is_majority»is_quorum»({n}, Node)")),
    ("one entry in each step", in_action("«for k in Node:»k = n;» self.log.append(Message(k, 0))")),
    (
        "one entry in each step",
        in_action("s = self.log\n«for k in Node:»k = n;» s = s + [Message(k, 0)]"),
    ),
    (
        "or keep a set instead",
        in_action("for m in self.sent: self.«log.append(m)»votes.add(m.sender)»"),
    ),
    ("around both sides", doing("s = [t for t in Term]; x = «s < s»set(s) < set(s)»")),
    ("around both sides", doing("x = «list»set»(self.votes) == self.votes")),
    ("around both sides", doing("x = «list»set»(self.log) == «tuple»set»(self.log)")),
    (
        "an element in each branch",
        in_action(
            "if self.flag: self.leader = n; c = self.term[n]\nelse: c = «0»Term(0)»\n"
            "self.flag = max(c, 0) - 1 < 0"
        ),
    ),
    ("write set(Node) for all", doing("x = «Node»set(Node)» - {n}")),
    ("for k in Node", doing("x = {k for k in «self.term.keys()»Node»}")),
    ("on a line of its own", doing("«»entry = self.log.pop(); »x = «self.log.pop()»entry».term")),
    (
        "give it a name, and first check",
        doing(
            "«self.votes.add(»k = (»max(self.votes, key=self.term.get, default=None))"
            "«»; require(k is not None); self.votes.add(k)»"
        ),
    ),
    (
        "give the variable two keys",
        spec(
            "x: dict[«Node, dict[Node, bool]»tuple[Node, Node], bool»]\n"
            f"@action\n{STEP}\n for k in Node: self.x[n«][», »k] = False; "
            "self.x[n«][», »k] ^= True",
            init="self.x = {«a: {b: True for b in Node}»(a, b): True for b in Node» for a in Node}",
        ),
    ),
    ("write self.votes in its place", doing("«s = self.votes; s»self.votes».remove(n)")),
    ("change the variable itself", doing("«s = self.votes; s»self.votes».add(n)")),
    ("change the variable itself", doing("«s = self.votes; s»self.votes» -= {n}")),
    (
        "change the variable itself",
        doing("«s = {n}; self.votes = s; s»self.votes».add(n)"),
    ),
    (
        "write self.log in its place",
        doing("«s = self.log; s»self.log».append(Message(n, 0))"),
    ),
    ("write self.log in its place", doing("«s = self.log; s»self.log».pop()")),
    ("write self.votes in its place", doing("«s = self.votes; s»self.votes».clear()")),
    (
        "change the variable itself",
        spec(
            f"x: dict[Node, set[Node]]\n@action\n{STEP}\n"
            " for k, s in self.x.items(): «s»self.x[k]».add(n)",
            init="self.x = {k: set() for k in Node}",
        ),
    ),
    (
        "would not reach the caller",
        spec("def put(self, s: set[Node], n: Node) -> None: «s»self.votes».add(n)"),
    ),
    ("write s = s - {n}", doing("s = {n}; «s.remove(n)»s = s - {n}»")),
    ("compute it directly", in_action("x = 0\n«for k in Node: x += x»x = sum(1 for k in Node)»")),
    ("write is_majority({n}, self.votes)", doing("x = «is_quorum»is_majority»({n}, self.votes)")),
    ("write set(self.log)", doing("self.sent = «self.log»set(self.log)»")),
    ("write set(Node)", doing("x = «list»set»(Node)")),
    (
        "join lists and parts",
        doing(
            "self.log = «[m for m in self.log]»[self.log.head] + self.log.part(2, self.log.last)»"
        ),
    ),
    (
        "write min(at - 1 for at in self.log.indices() if self.log[at] == m)",
        doing(
            "m = self.log.head; x = «self.log.index(m)»"
            "min(at - 1 for at in self.log.indices() if self.log[at] == m)»"
        ),
    ),
    (
        "itertools.permutations(s, 2)",
        doing(
            "x = all(self.linked[a, b] for a, b in itertools.«combinations»permutations»(Node, 2))"
        ),
    ),
    ("`from os import R_OK`", doing("x = «os.»»R_OK", above="«import os»from os import R_OK»")),
    (
        "cannot change here; choose another name",
        spec("def more(self, s: set[Node]) -> None: «s»t» = s | self.votes"),
    ),
    (
        "has no return type",
        in_action("def f(k)«» -> bool»:\n if self.flag: return True\n return False\nx = f(n)"),
    ),
    (
        "write it as a method",
        doing(
            "«f = lambda: n; »»x = {«f()»self.f(n)» for n in Node}",
            "def f(self, n: Node) -> Node: return n",
        ),
    ),
    (
        "with @record, and give it no base",
        doing("x = R(n)", above="«»@record»\nclass R:\n n: Node"),
    ),
    (
        "make both plain methods",
        spec(
            "«@property»»\ndef f(self) -> int: return 1\n"
            + CLAIM.replace("True", "self.f«»()» > 0"),
            subclass="«@property»»\ndef f(self) -> int: return 2",
        ),
    ),
    (
        "may depend on its order",
        in_action(
            "«for m in self.sent: self.log = [Message(n, self.term[n] - 1)]; "
            "require(m.term > 0)»"
            "require(all(m.term > 0 for m in self.sent))»"
        ),
    ),
    ("choose its parts as parameters", spec(parameters=", «log: Seq[Index, Node]»n: Node»")),
    (
        "so it needs a copy of `zeros`",
        doing(
            "zeros = {k: Term(0) for k in Node}; "
            "self.term = «zeros»{k: zeros[k] for k in Node}»; self.term[n] = 1"
        ),
    ),
    ("copy entry by entry", in_action("self.term = «self.term»{k: self.term[k] for k in Node}»")),
    ("cannot use `**`", in_action("self.term = {«**self.term»k: self.term[k] for k in Node»}")),
    ("is not a caption", spec(f'@action(«"a" + "b"»"{{n}} times out"»)\n{STEP} pass')),
    ("not the text of an f-string", spec(f'@action("{{n«»}}» times out")\n{STEP} pass')),
    ("did you mean `n`", spec(f'@action("{{«nn»n»}} times out")\n{STEP} pass')),
    (
        "send in an action",
        spec(
            f"{NET}@action\n{STEP} «pass»self.net.send(n, (n, True))»",
            init="«self.net.send(n, (n, True))»»",
            parameters=", n: Node",
        ),
    ),
    ("use new names", doing("«self.leader, self.flag»a, b» = self.net.receive(n)", NET)),
    ("write replace(m, field=value)", doing("x = replace(«»self.log[-1], »sender=n)")),
    (
        "put the guards before the changes",
        doing(
            "«self.flag = True; »»require(self.flag)«»; self.flag = True»",
            CLAIM.replace("True", "any(enabled(self.other, n) for n in Node)"),
        ),
    ),
    (
        "write self.name for a member",
        spec(CLAIM, subclass=CLAIM.replace("True", "«Example.good(self)»super().good()»")),
    ),
    (
        "write super() or",
        spec(subclass="def act(self, n: Node) -> None: super(«Example, self»»).act(n)"),
    ),
    (
        "on a line of its own",
        spec(subclass="def act(self, n: Node) -> None: «x = »»super().act(n)"),
    ),
    ("[0] for its start", spec(PAIR, subclass=CLAIM.replace("True", "super().ends()«»[0]»"))),
    (
        "name one of its variables",
        spec(MAPPING, subclass=CLAIM.replace("True", "super().abstract()«».done»")),
    ),
    (
        "name one of done",
        spec(MAPPING, subclass=CLAIM.replace("True", "super().abstract().«x»done»")),
    ),
    (
        "pass `after`",
        spec(
            "@action_property\ndef calm(self, after: 'Example') -> bool: return True",
            subclass="def calm(self, after: Example) -> bool: return super().calm(«1»after»)",
        ),
    ),
    ("parameters other than self; remove them", spec(MAPPING.replace("self", "self«, n: Node»»"))),
    (
        "compare plain numbers such as int(x) + 1",
        spec(MAPPING.replace("True", "any(«(t + 1) in {t}»int(t) + 1 == int(t)» for t in Term)")),
    ),
    (
        "cannot use `enabled`; remove it",
        spec(init="«require(enabled(self.act, n))»»", parameters=", n: Node"),
    ),
    (
        'write uses=("other_lemma",)',
        spec(
            CLAIM.replace("invariant", 'lemma("a")')
            + '@lemma("a", uses=«3»("good",)»)\ndef better(self) -> bool: return True'
        ),
    ),
    (
        'write counting_facts = ("name",)',
        spec('counting_facts = «"fact"»("fact",)»\ndef fact(self) -> bool: return True'),
    ),
    (
        "write `-> bool`",
        spec('counting_facts = ("fact",)\ndef fact(self) -> «int: return 1»bool: return True»'),
    ),
    ("remove `good` from `dropped_lemmas`", spec(CLAIM, subclass='dropped_lemmas = («"good",»»)')),
    (
        "write @steps_of(action)",
        spec("@steps_of«»(act)»\ndef some(self, n: Node) -> bool: return True"),
    ),
    (
        "an optional part of Example has `leases`; rename yours",
        spec("leases: Switch\noptional_parts = (Scope(leases=1),)", subclass="«leases»mine» = 1"),
    ),
    ("write optional_parts = (", spec("leases: Switch\noptional_parts = (Scope(leases=1)«»,»)")),
    (
        "put the switch first",
        spec("leases: Switch\noptional_parts = (Scope(«term=2, leases=1»leases=1, term=2»),)"),
    ),
    ("and name that class", spec("default_quorums = «Node»Choosing»", KIND)),
    ("write meeting_quorums = (", spec("meeting_quorums = ((Electing, Choosing)«»,»)", KIND)),
    ("declare each as", spec("meeting_quorums = ((«Role»Electing», Choosing),)", KIND)),
    ("declare a kind", spec("meeting_quorums = ((«Node, Node»Electing, Choosing»),)", KIND)),
    (
        "write `class Other(Base, variant=True)`",
        spec(below=f"{KIND}class Other(Example«», variant=True»):\n    default_quorums = Choosing"),
    ),
    (
        "rename the kind of quorum",
        spec(
            "fast: Constant\ndefault_quorums = «Fast»Quick»",
            "class «Fast»Quick»(Quorum[Node]): pass",
        ),
    ),
    ("a sort and a constant called `node`", spec("«node»size»: Constant")),
    ("set it in `default_scope`", spec("f: Constant\n«f = 2»default_scope = Scope(f=2)»")),
    ("uses the name `holds` itself", spec(CLAIM.replace("good", "«holds»good»"))),
    ("uses the name `scope` itself", spec("«scope»held»: bool", init="self.«scope»held» = True")),
    ("rename one of the two", spec(subclass=CLAIM.replace("good", "«flag»good»"))),
    ("of the base class; choose another name", spec(subclass=CLAIM.replace("good", "«act»good»"))),
    (
        "write it with `def`",
        doing(
            "require(fine(n))", above="«fine = lambda n:»def fine(n: Node) -> bool: return» True"
        ),
    ),
    (
        "with no decorator but Ionian's",
        spec(CLAIM, subclass="«good = None»def good(self) -> bool: return True»"),
    ),
    (
        "indent it into Example",
        spec(below="«»    »@invariant\n«»    »def good(self) -> bool: return True"),
    ),
    ("how Python uses the variables; remove it", spec(below="«Example.__setattr__ = print»»")),
    ("hides the variable `flag`; remove it", spec(below="«Example.flag = property(print)»»")),
    ("decorate it with @record alone", with_record("@«dataclass(frozen=True, eq=False)»record»")),
    (
        "remove it, and write a helper",
        with_record(member="«def __eq__(self, other): return False»»"),
    ),
]


@pytest.mark.parametrize(("advice", "text"), CASES, ids=[advice for advice, _ in CASES])
def test_the_advice_works(advice, text, load_spec):
    wrong, right = wrong_and_right(text)
    with pytest.raises(SpecError, match=re.escape(advice)):
        load_spec(wrong).Example()
    # The class is compared with its text again before its scope is read.
    with pytest.raises(ScopeError, match="the scope has no size"):
        load_spec(right).Example()


@pytest.mark.parametrize(
    ("name", "advice"), [("vote", "write more"), ("vot-once", "did you mean `vote-once`")]
)
def test_the_advice_for_the_name_of_a_rule_works(name, advice, load_spec):
    guards = "require(self.flag, rule='vote once'); require(self.flag, rule='vote late')"
    example = load_spec(doing(guards)).Example
    with pytest.raises(SpecError, match=advice):
        example.rule_named(name)
    assert example.rule_named("vote-once") == "vote-once"


def test_a_spec_of_an_interactive_session_works_in_a_file(load_spec):
    with pytest.raises(SpecError, match="write the spec in a file"):
        exec(spec(), {"__name__": "builtins"})
    assert load_spec(spec()).Example.ir.actions
