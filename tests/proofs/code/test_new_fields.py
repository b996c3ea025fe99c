"""Follows `proofs/code/new-fields.md`: each example is proved, and its slip is not."""

import ast
import re
from dataclasses import dataclass

import pytest

from ionian.checks.code_proofs import prove_code
from ionian.model_check.prove_code.proving.obligations import ANY_SIZE, Settings
from ionian.proofs.code.paxos.abstract import paxos_view
from tests.conformance.refactor_check.repositories import ROOT, Repository
from tests.proofs.code.editing import Edit, doubts_for_any_size, edited, prove_calls
from tests.proofs.code.test_views import report_of, viewed

pytestmark = [pytest.mark.inside, pytest.mark.slow]
PAGE = "proofs/code/new-fields.md"


@dataclass(frozen=True)
class Example:
    """A section of the page, and the call that shows its reports."""

    title: str
    call: str

    @property
    def text(self):
        return (ROOT / PAGE).read_text().split(f"## {self.title}\n")[1].split("\n## ")[0]

    def blocks(self, language):
        return re.findall(f"```{language}\n(.*?)```", self.text, re.DOTALL)

    @property
    def view(self):
        (lines,) = self.blocks("py")
        return lines

    def edits(self, has_slip=False):
        (diff,) = self.blocks("diff")
        if has_slip:
            (line,) = re.findall("Without `(.*?)`", self.text)
            diff = re.sub(rf"\+ +{re.escape(line)}\n", "", diff)
        for part in diff.split("--- impl/paxos/")[1:]:
            file, *hunks = re.split("@@.*\n", part)
            module = file.strip().removesuffix(".py")
            for hunk in hunks:
                yield Edit(f"paxos.{module}", _without("+", hunk), _without("-", hunk))


def _without(sign, hunk):
    return "".join(line[1:] for line in hunk.splitlines(keepends=True) if line[0] != sign)


def assert_shows(report, excerpt):
    for line in excerpt.splitlines():
        parts = " ".join(line.split()).split("...")
        assert re.search(".*".join(map(re.escape, parts)), report), report


CACHE = Example("A cache", "proposer, tick")
FLAG = Example("A dirty flag", "acceptor, Accept")
each_example = pytest.mark.parametrize("example", [CACHE, FLAG], ids=["cache", "flag"])


@each_example
def test_the_first_report_fits_a_screen_and_leads_to_the_page(example, tmp_path):
    copy = Repository(tmp_path / "copy")
    for edit in example.edits():
        copy.edit(f"impl/{edit.module.replace('.', '/')}.py", edit.old, edit.new)
    printed = copy.ionian("prove impl paxos --call tick --workers 1")
    assert_shows(printed.text, example.blocks("text")[0])
    assert PAGE in printed.text
    assert printed.text.count("to do:") == 1
    lines = printed.screen.replace(f"{ROOT}/", "").splitlines()
    assert len(lines) <= 24, printed.screen
    assert max(map(len, lines)) <= 80, printed.screen


@pytest.mark.long
@pytest.mark.parametrize(
    "examples",
    [
        pytest.param([CACHE, FLAG], id="both"),
        pytest.param([CACHE], id="cache", marks=pytest.mark.long),
        pytest.param([FLAG], id="flag", marks=pytest.mark.long),
    ],
)
def test_the_examples_are_proved(examples, tmp_path):
    edits = [edit for each in examples for edit in each.edits()]
    with edited(*edits), viewed("paxos", "".join(each.view for each in examples), tmp_path):
        proof = prove_code("paxos", ANY_SIZE, Settings())
        assert proof.verdict == "proved", report_of(proof)


@each_example
def test_a_slip_is_shown_with_the_fields_that_the_view_reads(example, tmp_path):
    with edited(*example.edits(has_slip=True)), viewed("paxos", example.view, tmp_path):
        proof = prove_calls("paxos", example.call, nodes=ANY_SIZE)
        assert not proof.proved
        assert_shows(report_of(proof), example.blocks("text")[1])


# --- Drafts


def test_the_view_of_the_cache_is_its_draft():
    with edited(*CACHE.edits()):
        assert paxos_view().drafts["Proposer._offer"].endswith(CACHE.view.strip())


def test_a_draft_defines_nothing_twice(tmp_path):
    with edited(*FLAG.edits()), viewed("paxos", "def build_dirty(node): pass", tmp_path):
        statements = ast.parse(paxos_view().problem.to_write).body
    assert [each.name for each in statements] == ["read_persisted", "build_dirty_2"]
    assert [len(each.decorator_list) for each in statements] == [2, 2]


# --- An acceptor caches the receivers of its votes

_BEGINS = "(Prepare, Accept), state)"
_RECEIVERS = "dict.fromkeys((*self.config.learners, m.sender))"
_SENDS = "self._outbox += [Accepted(m.ballot, self.config.id, n, m.value) for n in receivers]"
_EXTENDS = "self._outbox.extend(Accepted(m.ballot, self.config.id, n, m.value) for n in receivers)"


def doubts_with_receivers(type_="tuple[int, ...]", value=f"tuple({_RECEIVERS})", sends=_SENDS):
    with edited(
        Edit("paxos.acceptor", _BEGINS, f"{_BEGINS}\n        self._to: dict[int, {type_}] = {{}}"),
        Edit("paxos.acceptor", _RECEIVERS, f"self._to.setdefault(m.sender, {value})"),
        Edit("paxos.acceptor", _SENDS, sends),
    ):
        return doubts_for_any_size("paxos", "acceptor, Accept")


@pytest.mark.parametrize("sends", [_SENDS, pytest.param(_EXTENDS, marks=pytest.mark.long)])
def test_cached_receivers_need_no_view(sends):
    assert doubts_with_receivers(sends=sends) == []


@pytest.mark.parametrize("sends", [_SENDS, _EXTENDS], ids=["+=", "extend"])
def test_each_message_to_cached_receivers_is_checked(sends):
    sends = sends.replace("m.value", "b'' if i == 7 else m.value")
    sends = sends.replace("n in receivers", "i, n in enumerate(receivers)")
    (doubt,) = doubts_with_receivers(value="()", sends=sends)
    assert "The spec can send the same Accepted" in doubt.reason


@pytest.mark.parametrize("value", ["(1, True)", "[1]", "tuple(None for _ in self.config.learners)"])
def test_a_tuple_of_ids_holds_nothing_else(value):
    (doubt,) = doubts_with_receivers(value=value, sends="pass")
    assert doubt.reason == "Acceptor._to may hold a value outside its shape"


@pytest.mark.parametrize("test", ["receivers is m.ballot[:0]", "m.ballot[:0] is receivers"])
def test_the_identity_of_cached_ids_is_unknown(test):
    (doubt,) = doubts_with_receivers(value="(1,)", sends=f"assert not ({test})")
    assert "`is` between" in doubt.reason


def test_a_type_without_a_shape_is_named_with_its_field():
    (doubt,) = doubts_with_receivers("list[int]", f"list({_RECEIVERS})")
    assert doubt.reason == "Acceptor._to changes, but its type `dict[int, list[int]]` has no shape"
    assert PAGE in doubt.advice


# --- A cache in Raft

_FILLS = """if self.hard is None:
                self.hard = HardState(self.current_term, self.voted_for)
            self._handed_hard_state = hard_state = self.hard"""


@pytest.mark.long
def test_a_cache_in_raft_gets_its_draft_without_the_slow_attempts(tmp_path):
    copy = Repository(tmp_path / "copy")
    for file, line, more in [
        ("state", '"_handed_hard_state",', '"hard",'),
        ("state", "SoftState(FOLLOWER, None)", "self.hard: HardState | None = None"),
        ("state", "self.voted_for = term, None", "self.hard = None"),
        ("election", "node.voted_for = m.sender", "node.hard = None"),
    ]:
        copy.edit(f"impl/raft/{file}.py", line, f"{line}\n        {more}")
    builds = "self._handed_hard_state = hard_state = HardState(self.current_term, self.voted_for)"
    copy.edit("impl/raft/core.py", builds, _FILLS)
    script = """if True:
        from ionian.cli.main import run
        run(["prove", "impl", "raft", "--call", "ready, not leading", "--workers", "1"])"""
    report = copy.python(script)
    assert "no clause reads Raft.hard" in report
    assert "return HardState(raft.current_term, raft.voted_for)" in report
    assert "--full" in report
    assert len(report.splitlines()) <= 24, report
