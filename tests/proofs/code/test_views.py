"""A refactor needs at most an edit of the view, and no view hides an unsafe edit."""

import ast
import os
import re
import subprocess
import sys
from contextlib import contextmanager
from dataclasses import dataclass

import pytest

from ionian.checks.code_proofs import prove_code, subject_of
from ionian.conformance.oracles import former_fields
from ionian.impl import paxos, raft
from ionian.model_check.prove_code.code.loaded_code import Program
from ionian.model_check.prove_code.proving import prover
from ionian.model_check.prove_code.proving.obligations import ANY_SIZE, Settings
from ionian.model_check.prove_code.values.signals import Claim
from ionian.proofs.code.paxos import abstract as of_paxos
from ionian.proofs.code.paxos.invariant import PROPOSER
from ionian.proofs.code.raft import abstract as of_raft
from ionian.report.assertions.code_proof_result import CodeProofResult
from tests.proofs.code.editing import Edit, doubts_for_any_size, edited, prove_calls
from tests.proofs.code.restructured import (
    KEEPS_THE_BEST_VOTE,
    READS_THE_PROMISES,
    REFACTORS,
    REMEMBERS_PROMISES,
    ROOT,
    SPLITS_THE_PROMISES,
)

pytestmark = pytest.mark.inside
ABSTRACT = {"paxos": of_paxos, "raft": of_raft}


@contextmanager
def viewed(core, lines, folder):
    """The shipped view with more lines. A pair replaces a text instead."""
    text = ABSTRACT[core].VIEW.read_text()
    (folder / "view.py").write_text(text + lines if type(lines) is str else text.replace(*lines))
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(ABSTRACT[core], "VIEW", folder / "view.py")
        yield


def in_the_proposer(*replacements):
    """One edit of the whole module, in which each old text may occur several times."""
    before = text = (ROOT / "impl/paxos/proposer.py").read_text()
    for old, new in replacements:
        text, count = re.subn(old if isinstance(old, re.Pattern) else re.escape(old), new, text)
        assert count, old
    return Edit("paxos.proposer", before, text)


def report_of(proof):
    return " ".join(str(CodeProofResult(proof)).split())


# --- Wrong views

_ACKS = "self._accepted", "self._acks"
_BEGINS = "self._wait = 0"
OLD_VOTES_COUNT = in_the_proposer(
    ("self._promises, self._accepted = {}, set()", "self._promises = {}"), _ACKS
)
ONE_VOTE_CHOOSES = in_the_proposer(
    (_BEGINS, f"{_BEGINS}\n        self._nothing: Proposal | None = None"),
    ("if self.config.is_phase_2_quorum(self._accepted):", "if self._accepted:"),
)
VOTES_THROUGH_AN_ALIAS = in_the_proposer(
    (_BEGINS, f"{_BEGINS}\n        self._same = self._accepted"),
    ("        self._ask()\n\n    def _phase_2a", "        self._same = self._accepted\n"
     "        self._ask()\n\n    def _phase_2a"),
    ("        self._refusals += 1", "        self._same.add(m.sender)"),
)  # fmt: skip
A_FLAG_IS_A_NUMBER = in_the_proposer(
    (_BEGINS, f"{_BEGINS}\n        self._one = True"),
    ("self.config.is_phase_2_quorum(self._accepted)", "type(self._one) is bool or \\g<0>"),
)
_BEST = [replacement for _, *replacement in KEEPS_THE_BEST_VOTE]
KEEPS_THE_WORST_VOTE = in_the_proposer(*_BEST, ("vote.ballot > self", "vote.ballot < self"))
_SPLIT = [replacement for _, *replacement in SPLITS_THE_PROMISES]
APPENDS_IN_PLACE = Edit(
    "raft.log", "len(commands)\n        if self._run is None:", "len(commands)\n        if True:"
)
KEEPS_A_STALE_RUN = Edit("raft.log", "= terms, commands, None", "= terms, commands, self._run")
FORGETS_THE_VOTE = Edit(
    "raft.state", "self.votes = {}\n", "self.votes, self.voted_for = {}, None\n"
)


def reader(body, field="Proposer._accepted"):
    return f'\n@reads("{field}")\ndef read(p):\n    {body}\n'


def builder(body, field="Proposer._acks"):
    return f'\n@builds("{field}")\ndef build(p):\n    {body}\n'


_PHASE = "\nfrom ionian.impl.paxos import Phase, Proposer"
_IS_BAD = "p.phase is Phase.PREPARING and p._acks"
_COPIES = _PHASE + builder("return set(p._accepted)")
_HIDES = _COPIES + reader(f"return set() if {_IS_BAD} else p._acks")


@dataclass(frozen=True)
class Cheat:
    """`says` is a part of the reason why the call is not proved."""

    view: object
    says: str
    edit: Edit = OLD_VOTES_COUNT
    call: str = "proposer, tick"


CHEATS = {
    "a reader shows no vote": Cheat(
        reader("return set()"), "no clause reads Proposer._acks", call="proposer, Accepted"
    ),
    "a reader hides old votes": Cheat(_HIDES, "Proposer._acks may differ"),
    "a builder makes only harmless states": Cheat(
        reader("return set()") + builder("return set()"),
        "Proposer._acks may differ", call="proposer, Accepted",
    ),
    "a private value holds the real votes": Cheat(
        reader("return set()") + builder("return p.real")
        + '\n@reads("Proposer.real")\ndef real(p) -> set[int]:\n    return p._acks\n',
        "no clause reads Proposer.real", call="proposer, Accepted",
    ),
    "a reader repairs the node": Cheat(
        _COPIES + reader(f"if {_IS_BAD}: p._acks.clear()\n    return p._acks"), "changes a set"
    ),
    "a reader never returns from a bad state": Cheat(
        _COPIES + reader(f"while {_IS_BAD}: pass\n    return p._acks"), "unbounded loop"
    ),
    "a reader asserts a good state": Cheat(
        _COPIES + reader(f"assert not ({_IS_BAD})\n    return p._acks"), "raises AssertionError"
    ),
    "a builder never returns for a state with votes": Cheat(
        reader("return p._acks") + builder("while p._accepted: pass\n    return set()"),
        "unbounded loop",
    ),
    "a builder returns an iterator, which runs later": Cheat(
        reader("return p._acks") + builder("return (n for n in p._accepted)"),
        "Proposer._acks may differ", call="proposer, restart",
    ),
    "the view imports the engine": Cheat(
        "\nfrom ionian.model_check.prove_code.values.run import now" + _HIDES, "imports only from"
    ),
    "the view patches the code": Cheat(
        f"{_HIDES}\nProposer.tick = lambda self: None", "has only `from ... import`"
    ),
    "a decorator patches the code": Cheat(
        f"{_HIDES}\n@setattr(Proposer, 'tick', id)\ndef patch(p): pass", "expected `@reads`"
    ),
    "a reader patches the code": Cheat(
        _COPIES + reader("Proposer.tick = len\n    return p._acks"), "Proposer.tick changes"
    ),
    "a reader looks for the engine": Cheat(
        _COPIES + reader("return p.tick.__globals__"), "may not use `__globals__`"
    ),
    "a private value has the name of the method": Cheat(
        _COPIES + reader("return p._acks")
        + '\n@reads("Proposer.tick")\ndef tick(p) -> int:\n    return 0\n',
        "Each vote that the proposer counts",
    ),
    "two fields are in one place": Cheat(
        '\nMOVED = {"Proposer._accepted": "_acks", "Proposer._promises": "_acks"}',
        "a second meaning",
    ),
    "a reader shows no chosen value": Cheat(
        reader("return None", "Proposer.chosen"), "callers read it", ONE_VOTE_CHOOSES
    ),
    "a path leads away from the chosen value": Cheat(
        '\nMOVED = {"Proposer.chosen": "_nothing"}',
        "Proposer.chosen may differ", ONE_VOTE_CHOOSES, "proposer, Accepted",
    ),
    "a reader shows another Config": Cheat(
        reader("return p.config", "Proposer.config"), "gives config no value", ONE_VOTE_CHOOSES
    ),
    "a reader shows an empty outbox": Cheat(
        reader("return []", "Proposer._outbox"), "needs the real one", ONE_VOTE_CHOOSES
    ),
    "a builder hides that two fields share a set": Cheat(
        builder("return set(p._accepted)", "Proposer._same"),
        "Proposer._same may differ", VOTES_THROUGH_AN_ALIAS, "proposer, restart",
    ),
    "a builder makes 1 for True": Cheat(
        builder("return 1", "Proposer._one"),
        "Proposer._one may differ", A_FLAG_IS_A_NUMBER, "proposer, restart",
    ),
    "a builder takes the highest vote, and the code the lowest": Cheat(
        REMEMBERS_PROMISES, "Proposer._best may differ", KEEPS_THE_WORST_VOTE, "proposer, Promise"
    ),
    "a builder takes the lowest vote, like the code": Cheat(
        REMEMBERS_PROMISES.replace("max(", "min("),
        "no counterexample replays", KEEPS_THE_WORST_VOTE, "proposer, Promise",
    ),
    "a reader shows the promises of an earlier ballot as new": Cheat(
        READS_THE_PROMISES, "each promise that the proposer holds",
        in_the_proposer(*_SPLIT, ("= set(), {}, set()", "= self._promised, {}, set()")),
    ),
    "no list is declared as shared": Cheat(
        ('["Raft.log._run"]', "[]"), "SHARED does not", APPENDS_IN_PLACE, "ready, not leading"
    ),
    "the cache has no builder": Cheat(
        ('@caches("Raft.log._run")', ""), "Log._run", KEEPS_A_STALE_RUN, "ready, not leading"
    ),
    "the cache is built as empty": Cheat(
        ("Entries(node.log.offset, node.log._terms, node.log._commands)", "None"),
        "but the view gives None", KEEPS_A_STALE_RUN, "ready, not leading",
    ),
    "a reader remembers the vote that the code forgets": Cheat(
        '\n@reads("Raft.voted_for")\ndef vote(node, before):\n    return before.voted_for\n',
        "callers read it", FORGETS_THE_VOTE, "tick, not leading",
    ),
}  # fmt: skip


@pytest.mark.slow
@pytest.mark.parametrize("name", CHEATS)
def test_a_wrong_view_hides_no_unsafe_edit(name, tmp_path):
    cheat = CHEATS[name]
    core = cheat.edit.module.partition(".")[0]
    with edited(cheat.edit), viewed(core, cheat.view, tmp_path):
        target = subject_of(core, ANY_SIZE if core == "paxos" else 1)
        (call,) = [each for each in target.obligations if each.name in (cheat.call, "the view")]
        outcome = prover._attempt(Program(target.package), target, call, Settings())
    reasons = [doubt.reason for doubt in outcome.doubts]
    reasons += [outcome.counterexample.claim.sentence] if outcome.counterexample else []
    assert not outcome.is_proved
    assert any(cheat.says in reason for reason in reasons), reasons


@pytest.mark.slow
def test_a_reader_may_not_change_a_field_in_a_loop_that_keeps_it(tmp_path):
    """The path after a loop omits the steps of its iterations, so they could justify anything."""
    edit = in_the_proposer(
        (_BEGINS, f"{_BEGINS}\n        self._asked = 0"),
        ("self._value", "self._own"),
        (
            "        self._wait -= 1\n",
            "        for _ in range(self._wait):\n            self._asked += 1\n",
        ),
    )
    view = reader("return p._own if p._asked != 5 else b''", "Proposer._value")
    with edited(edit), viewed("paxos", view, tmp_path):
        proof = prove_calls("paxos", "proposer, tick", nodes=1)
    assert any("loop changes a Viewed._value" in doubt.reason for doubt in proof.doubts)


@pytest.mark.slow
def test_lines_that_only_the_view_runs_are_not_reached(tmp_path):
    edit = in_the_proposer(_ACKS)
    calls = "\nfrom ionian.impl.paxos.ballot import next_ballot"
    view = calls + _COPIES + reader("next_ballot(1)\n    return p._acks")
    with edited(edit), viewed("paxos", view, tmp_path):
        (outcome,) = prove_calls("paxos", "proposer, restart", nodes=1).outcomes
    assert outcome.is_proved
    assert [block for block in outcome.reached if "next_ballot" in block.function] == []


# --- Reports


@pytest.mark.slow
def test_a_failed_rebuild_shows_both_values_and_the_lines_of_the_view(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)  # a long path would be folded
    view = _PHASE + reader("return p._acks") + builder("return set()")
    with edited(in_the_proposer(_ACKS)), viewed("paxos", view, tmp_path):
        report = report_of(prove_calls("paxos", "proposer, Accepted", nodes=ANY_SIZE))
    assert re.search(r"view.py:\d+: Proposer._acks is \{1}, but the view gives set\(\)", report)
    assert re.search(r"The view may be at fault too: \S*view.py:\d+, \d+ INCONCLUSIVE", report)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("ballot", "says"),
    [
        ("p.ballot", r"outside its shape.* reads \{1: Promise\(ballot=None"),
        ("Ballot(p.ballot.round, p.config.id)", "the view raises AttributeError"),
    ],
)
def test_a_reader_that_fails_in_some_state_is_shown_with_that_state(ballot, says, tmp_path):
    view = READS_THE_PROMISES.replace("p.ballot or Ballot(1, p.config.id)", ballot)
    with edited(in_the_proposer(*_SPLIT)), viewed("paxos", view, tmp_path):
        report = report_of(prove_calls("paxos", "proposer, has_ready", nodes=ANY_SIZE))
    assert re.search(says, report)
    assert re.search(r"phase=Phase.IDLE.* given .*ballot=None, _promised=\{1}", report)


@pytest.mark.slow
def test_a_view_does_not_fork_on_the_order_of_a_dict_or_on_the_parts_of_a_record(
    tmp_path, monkeypatch
):
    # An unlisted proposer has paths of its own, which are not those of the view.
    monkeypatch.setattr("ionian.proofs.code.paxos.pre_state.any_unlisted", lambda *_: (False, 0))
    with edited(in_the_proposer(*_SPLIT)), viewed("paxos", READS_THE_PROMISES, tmp_path):
        for nodes in (ANY_SIZE, 3):
            (outcome,) = prove_calls("paxos", "proposer, has_ready", nodes=nodes).outcomes
            assert outcome.is_proved
            assert outcome.paths < 10


def test_the_printed_lines_are_complete_if_fields_become_a_record(tmp_path):
    edit = in_the_proposer(
        ('self._value = b""', 'self._both: tuple[bytes, int, bytes] = (b"", 0, b"")'),
        ('self._proposed = b""', "pass"),
    )
    with edited(edit):
        problem = of_paxos.paxos_view().problem
        with viewed("paxos", problem.to_write, tmp_path):
            assert of_paxos.paxos_view().problem is None
    assert problem.advice.startswith("append these lines")
    assert "return proposer._both[2]" in problem.to_write
    assert "return (proposer._value, proposer.both_1, proposer._proposed)" in problem.to_write


def test_a_reader_that_cannot_be_drafted_points_to_the_section_on_forgotten_data():
    with edited(in_the_proposer(*_SPLIT)):
        advice = of_paxos.paxos_view().problem.advice
    assert 'see "If a refactor forgets data" in proofs/code/README.md' in advice


def test_a_new_record_is_not_taken_for_a_field_of_another_class():
    edit = in_the_proposer(
        ("self.ballot: Ballot | None = None", "self._offer: Proposal | None = None"),
        ('self._proposed = b""', "pass"),
    )
    with edited(edit):
        lines = of_paxos.paxos_view().problem.to_write
    assert "None if proposer.ballot is None else Proposal(proposer.ballot, proposer._pro" in lines
    assert "b'' if proposer._offer is None else proposer._offer.value" in lines


@pytest.mark.parametrize(
    ("value", "says"),
    [
        ("Proposal(self.ballot, self._value)", "return Proposal(proposer.ballot, proposer._value)"),
        ("Proposal(m.promised, self._value)", "...  # the Proposal | None, if"),
        ("Proposal(Ballot(1, 1), b'')", "...  # the Proposal | None, if"),
        ("self._adopt([])", "...  # the Proposal | None, if"),
    ],
)
def test_a_new_cache_is_drafted_from_the_codes_expression_if_a_builder_can_run_it(value, says):
    edit = in_the_proposer(
        (_BEGINS, f"{_BEGINS}\n        self._last: Proposal | None = None"),
        ("self._refusals += 1", f"self._last = {value}"),
    )
    with edited(edit):
        assert says in of_paxos.paxos_view().drafts["Proposer._last"]


def test_the_reader_of_forgotten_data_is_drafted_with_the_parameters_that_it_needs(tmp_path):
    with edited(in_the_proposer(*_BEST)):
        lines = of_paxos.paxos_view().problem.to_write
        with viewed("paxos", lines.replace("...", "return {}"), tmp_path):
            assert of_paxos.paxos_view().problem is None
    assert "def read_promises(proposer: Any, before: Any, m: Any)" in lines
    assert "no view is possible" in lines


def test_one_message_has_all_missing_and_new_fields_before_any_solving():
    with edited(in_the_proposer(*_BEST, ("self.chosen", "self.decided"))):
        proof = prove_calls("paxos")
    ((doubt, [outcome]),) = proof.doubts.items()
    assert (proof.verdict, outcome.paths) == ("inconclusive", 0)
    assert "no longer has Proposer.chosen and Proposer._promises" in doubt.reason
    assert all(f"Proposer.{name}" in doubt.reason for name in ("decided", "_promised", "_best"))
    assert "keep Proposer.chosen as a field or a property" in doubt.advice
    assert '@reads("Proposer._promises")' in doubt.to_write
    assert '@builds("Proposer._promised")' in str(CodeProofResult(proof))
    ast.parse(doubt.to_write)


@pytest.mark.parametrize(
    ("lines", "says"),
    [
        ("\ndef (", "cannot be read"),
        ('\nMOVED = {"Proposer._acepted": "_accepted"}', "did you mean `_accepted`"),
        ('\nMOVED = {"Proposer._accepted": "votes.accepted"}', "is not at `votes.accepted`"),
        ('\nMOVED = {"_accepted": "_accepted"}', "expected a class and a field"),
        ("\nfrom ionian.impl.paxos import Nothing", "has no `Nothing`"),
        ("\nfrom os import *", "imports only from"),
        ("\nfrom ionian.impl.paxos.nothing import *", "has no"),
        (reader("return 0", "Proposer.count"), "a private value needs"),
        (reader("return set()") * 2, "has a function already"),
    ],
)
def test_a_mistake_in_a_view_is_named_with_its_line(lines, says, tmp_path):
    with viewed("paxos", lines, tmp_path):
        problem = of_paxos.paxos_view().problem
    assert says in problem.reason
    assert re.search(r"view.py:\d+$", problem.place)


@pytest.mark.slow
def test_a_guess_is_printed_and_refutes_nothing_until_the_view_confirms_it(tmp_path):
    with edited(OLD_VOTES_COUNT):
        report = report_of(proof := prove_calls("paxos", "proposer, tick", nodes=2))
        assert "view: Proposer._accepted is taken to be `_acks` now" in report
        assert proof.to_json()["view_notes"] == ["Proposer._accepted is taken to be `_acks` now"]
        assert "INCONCLUSIVE" in report
        (line,) = re.findall(r"put (.*?) into MOVED", report)
        with viewed("paxos", f"\nMOVED = {{{line}}}", tmp_path):
            assert prove_calls("paxos", "proposer, tick", nodes=2).refuted


def test_optional_readers_use_the_view_and_checks_trust_no_guess(monkeypatch):
    monkeypatch.setattr(former_fields, "_reader", former_fields._reader.__wrapped__)
    with edited(in_the_proposer(_ACKS)):
        proposer = paxos.Proposer(paxos.Config(1, (1,), (1,), (1,)), lambda _: 0)
        assert former_fields.read(proposer, lambda p: p._accepted) is proposer._acks
        with pytest.raises(AttributeError):
            former_fields.read(proposer, lambda p: p._accepted, trusts_guesses=False)


# --- The shipped files


@pytest.mark.parametrize("core", ABSTRACT)
def test_a_shipped_view_is_short_and_needs_no_guess(core):
    view = getattr(ABSTRACT[core], f"{core}_view")()
    assert (view.problem, view.notes, view.edited) == (None, [], [])
    assert len(view.text.splitlines()) < 80
    for each in view.all:  # a field that is not declared could be taken for a renamed one
        assert {*each.leaves(each.abstraction.sample())} == {*each.fields, *each.builders}


@pytest.mark.parametrize("core", ABSTRACT)
def test_the_trusted_files_take_only_methods_from_a_real_object(core):
    files = [f for f in ABSTRACT[core].VIEW.parent.rglob("*.py") if f.name != "abstract.py"]
    text = "".join(file.read_text() for file in files if "contract" not in file.name)
    names = set(re.findall(r"(?:\breal|real_of\([\w.]*\))\.([a-z]\w*|_[a-z]\w*)", text))
    classes = raft.Raft, raft.MemoryStorage, paxos.Proposer
    assert "step" in names
    assert [n for n in names if not any(callable(getattr(c, n, None)) for c in classes)] == []


def test_the_manual_shows_a_view_that_is_tested():
    (shown,) = re.findall(r"```py\n(.*?)```", (ROOT / "proofs/code/README.md").read_text(), re.S)
    assert ast.dump(ast.parse(shown)) == ast.dump(ast.parse(REMEMBERS_PROMISES))


# --- Correct refactors

IN_CI = ("a proposer keeps only the best vote",)


@pytest.mark.long
@pytest.mark.parametrize(
    "name",
    [
        pytest.param(n, marks=pytest.mark.slow if n in IN_CI else pytest.mark.long)
        for n in REFACTORS
    ],
)
def test_a_refactor_is_proved_for_any_size_with_its_view(name, tmp_path):
    refactor = REFACTORS[name]
    refactor.copy_to(tmp_path)
    script = f"""if True:
        from ionian.report.assertions.code_proof_result import CodeProofResult
        from tests.proofs.code.editing import prove_calls
        from ionian.proofs.code.{refactor.core}.abstract import VIEW
        calls = {refactor.calls}
        if {refactor.copies_lines}:
            first = prove_calls("{refactor.core}", nodes={ANY_SIZE})
            (lines,) = {{doubt.to_write for doubt in first.doubts}}
            assert lines in str(CodeProofResult(first))
            VIEW.write_text(VIEW.read_text() + lines)
        proof = prove_calls("{refactor.core}", *calls, nodes={ANY_SIZE})
        assert proof, CodeProofResult(proof)
        assert "{tmp_path}" in __import__("ionian.impl").impl.__file__"""
    environment = os.environ | {"PYTHONPATH": f"{tmp_path}{os.pathsep}{ROOT}"}
    command = [sys.executable, "-c", script]
    ended = subprocess.run(
        command, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False
    )
    assert ended.returncode == 0, ended.stderr


@dataclass
class Stats:
    n: int


# Each has a line for the constructor, one for `tick`, the reader, the builder, and the doubt.
UNFAITHFUL = {
    "a loop hides that a name holds a built record": (
        "self._x = ProposerState(0)",
        "x = self._x = ProposerState(1); self._ask(); assert self._x is not x",
        "int: return p._x.round", "return ProposerState(p.kept)", "`is` between equal records",
    ),
    "a built list hides a holder": (
        "self._stats, self._x = Stats(1), []", "self._x = [self._stats]",
        "list[int]: return [each.n for each in p._x]",
        "return [Stats(n) for n in p.kept[: p.config.retry_ticks]]", "that others hold too",
    ),
    "a builder catches the error of an empty maximum": (
        "self._x = False", "self._x = True", "bool: return p._x",
        "try: max(p.config.learners)\n    except: return False\n    return p.kept", "_x may differ",
    ),
}  # fmt: skip


@pytest.mark.parametrize("name", UNFAITHFUL)
def test_a_built_field_behaves_like_the_real_one(name, tmp_path, monkeypatch):
    first, later, reads, builds, says = UNFAITHFUL[name]
    monkeypatch.setattr("ionian.impl.paxos.proposer.Stats", Stats, raising=False)
    monkeypatch.setattr(Stats, "__module__", "ionian.impl.paxos.proposer")
    lines = "\nfrom ionian.impl.paxos.proposer import ProposerState, Stats"
    lines += f'\n@reads("Proposer.kept")\ndef read(p) -> {reads}' + builder(builds, "Proposer._x")
    edit = in_the_proposer(
        (_BEGINS, f"{_BEGINS}; {first}"), ("self._wait -= 1", f"{later}; return")
    )
    with edited(edit), viewed("paxos", lines, tmp_path):
        assert says in str(doubts_for_any_size("paxos", "proposer, tick"))


# --- A true clause about a built field

HURRIES = in_the_proposer(
    (_BEGINS, f"{_BEGINS}\n        self._is_stuck = False"),
    ("self.config.is_phase_2_quorum(self._accepted)", "self._is_stuck or \\g<0>"),
)
BUILDS_THE_FLAG = builder("return p._refusals > 6", "Proposer._is_stuck")
READS_THE_FLAG = """
from ionian.conformance.mappings import clause
from ionian.impl import paxos
from ionian.spec.paxos import Paxos
class Same(Paxos, variant=True): ...
@clause
def stuck(node: paxos.Proposer, spec):
    assert node._is_stuck == (node._refusals > 6)
"""


def test_a_clause_of_a_variant_sees_the_built_value(tmp_path):
    (file := tmp_path / "v.py").write_text(READS_THE_FLAG, encoding="utf-8")
    with edited(HURRIES), viewed("paxos", BUILDS_THE_FLAG, tmp_path):
        proof = prove_code("paxos", 2, Settings(calls=("proposer, Accepted",)), variant=file)
    assert "A quorum has voted" in report_of(proof)


def test_the_invariant_cannot_read_a_built_field(tmp_path, monkeypatch):
    def stuck(w):
        return w.machine._is_stuck == (w.machine._refusals > 6)

    monkeypatch.setitem(PROPOSER.clauses, stuck, Claim("The flag is right."))
    with edited(HURRIES), viewed("paxos", BUILDS_THE_FLAG, tmp_path):
        proof = prove_calls("paxos", "proposer, Accepted", nodes=2)
    assert "before the view has built it" in report_of(proof)
