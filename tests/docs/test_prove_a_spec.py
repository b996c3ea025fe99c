"""The walk-through of a proof, done as a reader would do it: without a lemma, with all, and by
suggestion.
"""

import inspect
import re
import shlex
from collections.abc import Callable
from pathlib import Path
from types import ModuleType

import pytest

from ionian import check
from ionian.cli.main import run
from ionian.model_check.infer_lemmas.candidates.filtering import filter_candidates
from ionian.model_check.prove.proof_obligations.obligations import obligations_of
from ionian.model_check.prove.solving.prover import Limits, Prover
from ionian.spec.language import Protocol
from tests.docs.pages import DOCS, assert_shown, outside

SPEC = (DOCS / "two_phase_commit.py").read_text(encoding="utf-8")
DOCUMENT = outside("how-to/prove-a-spec.md", "Prove liveness", "Check a proof with another solver")
BEGIN, DECISION, VOTES = re.findall(r"```python\n(.*?)```", DOCUMENT, flags=re.DOTALL)
SUGGESTED, NONE, ALL, RULES = re.findall(r"```text\n(.*?)```", DOCUMENT, flags=re.DOTALL)
OPEN = re.compile(r"^open: .*", re.MULTILINE)

Load = Callable[[str], ModuleType]


def proof(load_spec: Load, *blocks: str) -> type[Protocol]:
    """The reader's class, with the blocks written so far."""
    text = "\n".join(blocks).replace(
        "from two_phase_commit import", f"from {load_spec(SPEC).__name__} import"
    )
    found: type[Protocol] = load_spec(text).TwoPhaseCommitProof
    return found


def obligations(protocol: type[Protocol]) -> tuple[int, list[str]]:
    """How many there are, and the open ones as the document writes them."""
    prover = Prover(protocol, frozenset(), Limits())
    found = [prover.discharge(o) for o in obligations_of(protocol)]
    return len(found), [
        f"open: {d.obligation.action} does not preserve {d.obligation.lemma}"
        for d in found
        if d.result != "unsat"
    ]


def test_the_lemmas_on_the_decision_alone_leave_two_obligations_open(load_spec: Load) -> None:
    count, still_open = obligations(proof(load_spec, BEGIN, DECISION))
    assert count == 23
    assert still_open == [
        "open: give_up does not preserve consistency",
        "open: follow does not preserve consistency",
    ]


def stable(text: str) -> str:
    """A report without the solver's version, times, and places in the source."""
    return re.sub(r"z3 \S+ in \S+ s|\s*\([^()]*\.py:\d+\)", "", text)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("blocks", "shown", "status"),
    [((BEGIN,), NONE, 3), ((BEGIN, DECISION, VOTES), ALL, 0)],
    ids=["none", "all"],
)
def test_the_reports_are_printed_as_shown(
    load_spec: Load,
    blocks: tuple[str, ...],
    shown: str,
    status: int,
    capsys: pytest.CaptureFixture[str],
) -> None:
    file = inspect.getfile(proof(load_spec, *blocks))
    assert run(["prove", f"{file}:TwoPhaseCommitProof", "--workers", "1"]) == status
    printed = capsys.readouterr().out
    excerpt = stable(re.search(r"\d+ of \d+ obligations proved.*", shown, re.DOTALL)[0])
    assert_shown(f"...\n{excerpt}...\n", stable(printed))
    assert OPEN.findall(printed) == OPEN.findall(shown)


@pytest.mark.slow
def test_without_a_rule_the_command_prints_what_is_shown(load_spec: Load, capsys):
    example = RULES.removeprefix("$ ionian ")
    file = inspect.getfile(proof(load_spec, BEGIN, DECISION, VOTES))
    command, _, shown = example.replace("two_phase_commit_proof.py", file).partition("\n")
    assert run([*shlex.split(command), "--workers", "1"]) == 3
    printed = capsys.readouterr().out
    assert shown.strip() in printed
    assert OPEN.findall(printed) == OPEN.findall(shown) != []
    assert "--suggest" not in printed, "no lemma replaces a rule"


@pytest.mark.slow
def test_the_false_lemma_is_reported(capsys) -> None:
    assert run(["prove", str(DOCS / "false_lemma.py")]) == 3
    assert "this lemma is false: voters_never_abort, after 3 steps" in capsys.readouterr().out


@pytest.mark.slow
def test_each_lemma_is_needed(load_spec: Load) -> None:
    methods = [
        m
        for block in (DECISION, VOTES)
        for m in re.findall(r"    @lemma.*?(?=\n    @lemma|\Z)", block, flags=re.DOTALL)
    ]
    assert len(methods) == 4
    for left_out in methods:
        _, still_open = obligations(
            proof(load_spec, BEGIN, *(m for m in methods if m is not left_out))
        )
        assert still_open, left_out


def test_the_lemmas_hold_where_the_explorer_looks(load_spec: Load) -> None:
    assert (
        check(proof(load_spec, BEGIN, DECISION, VOTES)(), engine="interpreter").verdict == "holds"
    )


@pytest.mark.slow
@pytest.mark.usefixtures("brief_cross_check")
def test_the_templates_complete_the_proof_too(load_spec: Load) -> None:
    found = filter_candidates(proof(load_spec, BEGIN), None, Limits(timeout=30.0))
    assert not found.open
    assert len(found.needed) == 5
    assert (found.offered, found.true_there, found.states, found.inductive) == (270, 17, 99, 17)


@pytest.mark.slow
def test_an_open_proof_names_the_command_that_prints_the_suggestion(capsys, monkeypatch) -> None:
    monkeypatch.chdir(DOCS)
    assert run(["prove", "two_phase_commit.py", "--workers", "1"]) == 3
    *_, last = capsys.readouterr().out.splitlines()
    purpose, command = last.split(": ionian ")
    assert purpose == "next, to search for the missing lemmas"
    assert run(command.split()) == 0
    shown = SUGGESTED.split("\n", 1)[1].split("...\n")
    assert re.fullmatch(".*".join(map(re.escape, shown)), capsys.readouterr().out, flags=re.DOTALL)


@pytest.mark.slow
@pytest.mark.usefixtures("brief_cross_check")
def test_the_command_writes_the_graph(load_spec: Load, tmp_path: Path) -> None:
    file = inspect.getfile(proof(load_spec, BEGIN, DECISION, VOTES))
    assert (
        run(
            [
                "prove",
                f"{file}:TwoPhaseCommitProof",
                "--workers",
                "1",
                "--graph",
                str(tmp_path / "g.svg"),
            ]
        )
        == 0
    )
    assert re.search(
        r"Uses [^<]*\bcommits_follow_the_decision\b.*>consistency</text>",
        (tmp_path / "g.svg").read_text(),
    ), "in the tooltip of its box"


def test_candidates_without_suggest_are_refused(capsys: pytest.CaptureFixture[str]) -> None:
    assert run(["prove", "paxos", "--candidates", "guesses.py"]) == 2
    assert "--candidates needs --suggest" in capsys.readouterr().err
