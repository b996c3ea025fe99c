"""A spec in plain Python, through each command. `random_plain_python.py` compares the engines."""

import pickle

import pytest

from ionian import Scope, SpecError, check, prove
from ionian.cli.main import run
from ionian.language.rewriting.conversions import written_code
from ionian.model_check.bounded.bmc import bmc
from ionian.model_check.shared.verdicts.redefined import replaced_helpers

SPEC = """
from ionian import *
class Node(Sort): pass
class Term(Ordered): pass
class Index(Position): pass

@record
class Group:
    members: set[Node]

class Register(Protocol):
    default_scope = Scope(node=2, term=2, index=2)
    log: Seq[Index, Term]
    stored: dict[Node, tuple[Term, Index]]
    readers: History[set[Node]]

    def init(self) -> None:
        self.log = []
        self.stored = {n: (0, 0) for n in Node}
        self.readers = set()

    def newest(self) -> tuple[Term, int]:
        return self.log[-1] if self.log else 0, len(self.log)

    @action
    def write(self, n: Node, term: Term) -> None:
        position = len(self.log) + 1
        require((term, position) > self.newest(), rule="terms rise")
        self.log.append(term)
        self.stored[n] = term, position

    @action
    def read(self, q: Quorum[Node]) -> None:
        found = max(self.stored[n] for n in q)
        for n in q:
            self.stored[n] = max(self.stored[n], found)
            self.readers.add(n)

    @invariant
    def nothing_from_the_future(self) -> bool:
        return all(stamp <= self.newest() for n, stamp in self.stored.items())
"""
WRITE = "self.stored[n] = term, position"
CLAIM = "all(stamp <= self.newest() for n, stamp in self.stored.items())"


def checked(cls, **options):
    return check(cls(**options), engine="interpreter")


@pytest.mark.slow
@pytest.mark.usefixtures("brief_cross_check")
def test_each_engine_accepts_it(load_spec):
    register = load_spec(SPEC).Register
    assert check(register(), engine="native", workers=1).verdict == "holds"
    assert len(bmc(register(without=("terms rise",)), 3).trace.steps) == 2
    assert prove(register).verdict == "proved"
    assert prove(register, without=["terms rise"]).verdict != "proved"


@pytest.mark.slow
@pytest.mark.parametrize(("members", "is_true"), [("{n}", True), ("set()", False)])
@pytest.mark.usefixtures("brief_cross_check")
def test_a_proof_covers_assertions(members, is_true, load_spec):
    method = "    def has(self, n: Node) -> bool: return n in self.members\n"
    text = SPEC.replace("\nclass Register", f"{method}class Register")
    register = load_spec(text.replace(WRITE, f"{WRITE}; assert Group({members}).has(n)")).Register
    assert (prove(register).verdict == "proved") == is_true


def test_a_run_with_tuples_is_shown_saved_and_replayed(load_spec, tmp_path, capsys):
    spec, saved = load_spec(SPEC).__file__, str(tmp_path / "run.itf.json")
    options = ["--without", "terms", "--engine", "interpreter"]
    assert run(["check", spec, *options, "--itf", saved, "--html", str(tmp_path / "run.html")]) == 1
    assert "stamp = (1, 1)" in capsys.readouterr().out
    assert run(["check", spec, *options, "--from", saved, "--at", "1"]) == 1


def test_a_state_holds_elements_and_can_be_sent_to_a_worker(load_spec):
    module = load_spec(SPEC)
    (state,) = module.Register().initial_states()
    assert list(map(type, state.stored[module.Node(0)])) == [module.Term, module.Index]
    for sent in (state, module.Register.ir):
        assert pickle.loads(pickle.dumps(sent)) == sent


def test_an_explanation_converts_values_as_the_method_does(load_spec):
    claim = "all(len({Group({n})}) == len(self.log + [0]) for n in Node)"
    assert checked(load_spec(SPEC.replace(CLAIM, claim)).Register).verdict == "violated"


@pytest.mark.parametrize(
    "line",
    [
        "self.readers, self.stored[n] = {n}, (term, position)",
        "self.stored[n], self.readers = (term, position), {n}",
        f"self.readers.clear(); {WRITE}",
        f"old = self.readers.copy(); old.add(n); self.readers = old; {WRITE}",
        f"old = self.readers; more = lambda k: old | {{k}}; self.readers = more(n); {WRITE}",
        f"match term:\n         case 0: self.readers.add(n)\n        {WRITE}",
        f"if old := self.readers: self.readers = {{*old, n}}\n        {WRITE}",
        "old, new = self.readers, (term, position); self.stored[n] = new; self.readers = old",
        f"{WRITE}\n        for k in self.readers: self.readers -= {{k}}",
        f"{WRITE}\n        if self.readers: return\n        self.readers.add(n)",
    ],
)
def test_ignoring_history_loses_nothing_else_on_its_line(load_spec, line):
    register = load_spec(SPEC.replace(WRITE, line)).Register
    assert len(checked(register, without=("terms rise",)).trace.steps) == 2


def test_a_method_without_plain_values_keeps_its_code(load_spec):
    register = load_spec(SPEC).Register
    assert written_code(register.init) is not register.init.__code__
    claim = register.nothing_from_the_future
    assert written_code(claim) is claim.__code__


def test_a_subclass_calls_and_replaces_such_methods(load_spec):
    subclass = """
class Later(Register):
    last: Term
    def init(self) -> None:
        super().init()
        self.last = 0
    def newest(self) -> tuple[Term, int]:
        return super().newest()[0], 0
"""
    later = load_spec(SPEC + subclass).Later
    assert checked(later).verdict == "violated"
    assert "newest of Register" in str(replaced_helpers(later))


def test_one_method_cannot_convert_to_two_types(load_spec):
    classes = """
class Shared:
    def init(self) -> None: self.x = 0
    @action
    def wait(self) -> None: pass
class One(Shared, Protocol):
    x: Term
class Other(Shared, Protocol):
    x: Index
"""
    with pytest.raises(SpecError, match="give each spec its own copy of the method"):
        load_spec(SPEC + classes)
    load_spec(f"{SPEC}{classes}    def init(self) -> None: self.x = 0\n")


def test_a_range_beyond_the_scope_is_an_error_and_not_a_shorter_range(load_spec):
    claim = "all(i > 0 for i in range(1, len(self.log) + 3))"
    register = load_spec(SPEC.replace(CLAIM, claim)).Register
    for engine in (checked, lambda cls: bmc(cls(), 3)):
        with pytest.raises(SpecError, match="ends beyond the last Index"):
            engine(register)


@pytest.mark.parametrize(
    ("type_", "value"),
    [("set[Node]", "{n}"), ("Seq[Index, Node]", "[n]"), ("Group", "Group({n})")],
)
def test_a_message_may_be_a_tuple_with_a_collection(type_, value, load_spec):
    mail = f"""
class Mail(Protocol):
    sent: set[tuple[Node, {type_}]]
    heard: set[Node]

    def init(self) -> None:
        self.sent = set()
        self.heard = set()

    @action
    def send(self, n: Node) -> None:
        body: {type_} = {value}
        self.sent |= {{(n, body)}}

    @action
    def receive(self, m: tuple[Node, {type_}]) -> None:
        require(m in self.sent)
        self.heard |= {{m[0]}}
"""
    spec = load_spec(SPEC + mail).Mail
    scope = Scope(**dict.fromkeys(spec.scope_names(), 2))
    assert check(spec(scope), engine="interpreter").distinct_states == 3**2
