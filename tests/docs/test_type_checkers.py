"""mypy accepts the specs of the manual and its plain values, and still rejects a wrong sort."""

import re
import shutil
import subprocess
import sys

import pytest

from tests.docs.pages import DOCS, section, text_of

FORMS = """
from ionian import Map, Option, Ordered, Position, Protocol, Quorum, Seq, Set, Sort, column
from ionian import Replika  # wrong
from ionian import action, record, require
class Node(Sort): pass
class Term(Ordered): pass
class Index(Position): pass
@record
class Vote:
    voter: Node
    term: Term

class P(Protocol):
    highest: Term
    commit: Index
    leader: Option[Node]
    up: Set[Node]
    log: Seq[Index, Term]
    term: Map[Node, Term]
    voted: Map[Node, Option[Term]]
    votes: Map[Node, Set[Node]]
    logs: Map[Node, Seq[Index, Term]]
    def count(self, nodes: Set[Node]) -> int: return len(nodes)
    def length(self, log: Seq[Index, Term]) -> int: return len(log)
    def init(self) -> None:
        self.highest = self.commit = 0
        self.leader, self.up, self.log = None, set(), []
        self.term = {n: 0 for n in Node}
        self.voted = dict.fromkeys(Node, None)
        self.votes = {n: set() for n in Node}
        self.logs = {n: [] for n in Node}
    @action
    def act(self, n: Node, q: Quorum[Node]) -> None:
        require(self.up and self.voted[n] is not None)
        self.highest = max(self.highest, self.voted[n]) + 1
        self.commit = len(self.log)
        self.term = {**self.term, n: 0}
        self.voted[n], self.votes[n], self.logs[n] = 0, {n}, [self.highest]
        self.up |= q - {n}
        self.votes[n].add(n)
        self.log = [0] + self.log.part(1, self.commit).copy()
        self.log.append(1)
        self.log.pop(0)
"""
WRONG_SORTS = """
    def mix(self, n: Node) -> None:
        Vote(n, self.commit)  # wrong
        self.term[n] = self.commit  # wrong
        self.voted[n] = self.commit  # wrong
        self.term = {k: self.commit for k in Node}  # wrong
        self.term[self.highest] = 0  # wrong
        self.log.append(self.commit)  # wrong
        self.votes[n] = {self.commit}  # wrong
        self.up = {self.commit}  # wrong
        self.commit = self.voted[n]  # wrong
        self.highest = self.commit  # wrong
"""


def spellings():
    """The plain and the typed statement of each row of the reference's table."""
    rows = re.findall(
        r"\| `([^`]+)` \| `([^`]+)` \|\n", section("reference/language.md", "Type checkers")
    )
    assert len(rows) > 4
    for plain, typed in rows:
        if not plain.startswith("term: "):  # `FORMS` has this declaration
            yield [f"self.term = {form}" if " for " in form else form for form in (plain, typed)]


def blocks(page, heading=None):
    text = section(page, heading) if heading else text_of(page)
    return re.findall(r"```python\n(.*?)```", text, flags=re.DOTALL)


def specs_of_pages():
    """The files that a reader of each guide ends up with."""
    draft, guard, ending = blocks("how-to/write-a-spec.md")
    yield "election", re.sub(r"    def vote.*\n", lambda head: head[0] + guard, draft) + ending
    yield "commit_proof", "".join(blocks("how-to/prove-a-spec.md", "Write the lemmas"))
    _, stages, lemmas, rank = blocks("how-to/prove-a-spec.md", "Prove liveness")
    yield "lock_proof", re.sub(r"    @stage.*\n", rank, stages + lemmas, count=1)
    yield "promised", blocks("how-to/write-a-variant.md")[0]


def test_each_typed_spelling_is_a_valid_spec(load_spec):
    lines = (f"        {'' if '=' in typed else '_ = '}{typed}\n" for _, typed in spellings())
    load_spec(FORMS.replace("from ionian import Replika", "") + "".join(lines))


@pytest.mark.slow
def test_mypy_reports_the_wrong_lines_and_no_others(tmp_path):
    examples = DOCS.parent / "examples"
    for file in (
        *DOCS.glob("*.py"),
        *examples.glob("protocols/*.py"),
        *examples.glob("variants/*.py"),
    ):
        shutil.copy(file, tmp_path)
    for name, text in specs_of_pages():
        (tmp_path / f"{name}.py").write_text(text)
    forms = FORMS + WRONG_SORTS + "    def spell(self, n: Node) -> None:\n"
    forms += "".join(f"        {plain}  # wrong\n        {typed}\n" for plain, typed in spellings())
    (tmp_path / "forms.py").write_text(forms)

    mypy = [sys.executable, "-m", "mypy", "--cache-dir=/dev/null", "."]
    output = subprocess.run(mypy, cwd=tmp_path, capture_output=True, text=True, check=False).stdout
    lines = enumerate(forms.splitlines(), 1)
    wrong = {f"forms.py:{number}" for number, line in lines if line.endswith("# wrong")}
    assert set(re.findall(r"^(\S+:\d+): error", output, flags=re.MULTILINE)) == wrong, output
