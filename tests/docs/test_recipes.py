"""Follows each recipe of CONTRIBUTING.md in a copy of the clone."""

import os
import re
import shutil
import subprocess
import sys

import pytest

from tests.docs.pages import DOCS

pytestmark = [pytest.mark.long, pytest.mark.inside]

INVARIANT = '''    @invariant
    def candidates_vote_for_themselves(self) -> bool:
        """A candidate or a leader has voted for itself in its current term."""
        return all(self.voted_for[n] == n for n in Node if self.role[n] != Role.FOLLOWER)

'''
OF_PAXOS = '''    @invariant
    def promises_answer_a_prepare(self) -> bool:
        """An acceptor promises only a ballot that has begun."""
        return all(any(p.ballot == m.ballot for p in self.prepares) for m in self.promises)

    @witness
    def the_second_ballot_is_promised(self) -> bool:
        """An acceptor has promised a ballot above the first."""
        return any(m.ballot > Ballot(0) for m in self.promises)

'''
LEMMA = '''    @lemma("elections")
    def only_followers_are_in_term_0(self) -> bool:
        """A candidate or a leader has left term 0.

        A node raises its term when it starts an election, and no step lowers a term.
        """
        return all(self.current_term[n] > Term(0) for n in Node if self.role[n] != Role.FOLLOWER)

'''
RULE = """    Rule(
        "promises only rise",
        says="An acceptor promises only a ballot above its last promise.",
        paper="Paxos Made Simple, section 2.2",
        why="Otherwise it could vote in a ballot that it has promised to ignore.",
        breaks_at=Search(_TWO_BALLOTS),
    ),
"""
OPTION = '''    min_backoff_ticks: int = field(default=1, kw_only=True)
    """A rejected proposer waits for at least this many ticks."""
'''
NOT_COPIED = (".git", ".venv", ".types", ".*_cache", "build", "__pycache__")
LIST_OF_PROPERTIES = "language/introspection/added_properties.py"
OF_RECORDS = ("tests/ionian/generate", "tests/ionian/shipped_proofs", "tests/proofs/test_why.py")


class Clone:
    def __init__(self, folder):
        self.folder = folder
        ignored = shutil.ignore_patterns(*NOT_COPIED)
        shutil.copytree(DOCS.parent, folder, symlinks=True, ignore=ignored)
        self.run("git", "init", "-q")

    def run(self, *words):
        settings = os.environ | {"PYTHONPATH": str(self.folder)}
        done = subprocess.run(
            words, cwd=self.folder, env=settings, capture_output=True, text=True, check=False
        )
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def python(self, *words):
        return self.run(sys.executable, "-m", *words)

    def edit(self, file, old, new):
        text = (self.folder / file).read_text("utf-8")
        assert old in text
        (self.folder / file).write_text(text.replace(old, new, 1), "utf-8")

    def list_as_added(self, file, text):
        above = (self.folder / file).read_text("utf-8").partition(text)[0]
        owner = re.findall(r"^class (\w+)", above, re.MULTILINE)[-1]
        key = f"ionian.{file.removesuffix('.py').replace('/', '.')}:{owner}"
        names = re.findall(r"def (\w+)", text)
        with (self.folder / LIST_OF_PROPERTIES).open("a") as listing:
            listing.write(f"ADDED_PROPERTIES.setdefault({key!r}, set()).update({names})\n")

    def generate(self):
        """Returns the number of changed lines. The transcripts would take many minutes."""
        self.run("git", "add", "-A")
        self.python("ionian.generate", "hints", "runs", "pages")
        rows = map(str.split, self.run("git", "diff", "--numstat").splitlines())
        return sum(int(added) + int(removed) for added, removed, _ in rows)


@pytest.fixture
def clone(tmp_path):
    return Clone(tmp_path / "clone")


@pytest.mark.parametrize(
    ("file", "before", "text"),
    [
        pytest.param("spec/raft.py", "    @invariant\n", INVARIANT, id="invariant of Raft"),
        pytest.param("spec/paxos.py", "    @witness\n", OF_PAXOS, id="two properties of Paxos"),
        pytest.param("proofs/raft/log_matching.py", "    @lemma(", LEMMA, id="lemma of Raft"),
    ],
)
def test_add_a_property(clone, file, before, text):
    clone.edit(file, before, text + before)
    clone.list_as_added(file, text)
    assert 0 < clone.generate() < 200
    assert clone.generate() == 0
    clone.python("pytest")
    clone.python("pytest", "--sample=1", *OF_RECORDS, "tests/released", "tests/stored_data")


def test_add_a_rule(clone):
    guard, rules = "require(self.below(self.max_bal[a], b)", "RULES_OF_VOTING = (\n"
    clone.edit("spec/abstract/voting.py", guard, f'{guard}, rule="promises only rise"')
    clone.edit("spec/rules/paxos.py", rules, rules + RULE)
    assert 0 < clone.generate() < 200
    assert "promises only rise" in clone.run("git", "diff", "proofs/_records/runs.json")
    clone.python("pytest", "--sample=1", *OF_RECORDS, "tests/spec/test_rules.py")


def test_add_an_option_to_a_core(clone):
    clone.edit("impl/paxos/config.py", "    is_quorum: ", f"{OPTION}    is_quorum: ")
    clone.edit("impl/paxos/config.py", '"backoff_ticks")', '"backoff_ticks", "min_backoff_ticks")')
    row = '"min_backoff_ticks": _TICKS,\n    '
    clone.edit("impl/paxos/config.py", '"retry_ticks": _TICKS', f'{row}"retry_ticks": _TICKS')
    clone.edit("impl/paxos/proposer.py", "_wait = 1 +", "_wait = self.config.min_backoff_ticks +")
    assert 0 < clone.generate() < 200
    assert "min_backoff_ticks" in clone.run("git", "diff", "docs/reference/paxos-core.md")
    clone.python("ionian", "refine", "impl", "paxos")
    clone.python("ionian", "prove", "impl", "paxos")
    clone.python("pytest")
