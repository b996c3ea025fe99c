"""Each `next:` line in the source has a case in `test_advice.py`, or a reason why it has none.

If this fails, follow the new line in a case there, and enter it here.
"""

import ast
import re
from collections import Counter
from dataclasses import dataclass

import pytest

from tests.ionian.cli import test_advice
from tests.ionian.cli.test_advice import CASES, ROOT

pytestmark = pytest.mark.slow

FOLDERS = ("ionian/cli", "ionian/report", "ionian/former", "model_check", "conformance")
NEXT = re.compile(r"(?:^|\n|\\n|; |[\"'}])[nN]ext[:,]")


@dataclass(frozen=True)
class NotFollowed:
    reason: str


AFTER_A_BUG = "test_the_advice_after_a_bug_in_the_code"
LINES = {
    "check.py _next": [
        "walks in the scope that is too large",
        "a rule that this scope does not test",
    ],
    "check.py _prove": ["check, then prove"],
    "code_proof.py _print_counterexample": [AFTER_A_BUG],
    "code_proof.py _print_doubts": [
        "test_an_interrupted_proof_continues",
        NotFollowed("the weaker claim appears only after minutes of an open proof of Raft"),
    ],
    "code_proof.py _print_unreached": ["the lines that a proof excludes"],
    "code_proof.py bars": [NotFollowed("the progress bar names the next obligation")],
    "histories.py print_location": ["test_more_time_locates_a_violation"],
    "inference.py print_inference": ["a search for lemmas that gives up"],
    "inspect_replica.py _compare": [NotFollowed("it advises an operator, and is no command")],
    "linearize.py linearize": [NotFollowed("histories/test_causes.py follows it")],
    "list_specs.py _next": ["list"],
    "liveness_proof.py print_liveness_proof": ["test_a_random_lasso_leads_to_a_short_one"],
    "long_search.py resume_command": ["a saved search"],
    "output.py after_counterexample": ["all variables", "a page"],
    "printing.py print_next": [NotFollowed("it only wraps the lines of others")],
    "printing.py print_next_why": ["why, several names"],
    "proof.py print_proof": ["prove without lemmas"],
    "refactor.py print_all": ["test_a_refuted_refactor_leads_to_the_call"],
    "refine_impl.py refine_impl": ["a skeleton"],
    "refinement_tests.py print_conformance": ["more seeds"],
    "refinement_tests.py print_divergence": [AFTER_A_BUG],
    "rule.py print_card": [NotFollowed("it prints the same command as `print_card_briefly`")],
    "rule.py print_card_briefly": ["why, a rule"],
    "simulated_runs.py print_runs": ["more simulated runs"],
    "thorough.py thorough_suggestion": ["an untested rule"],
    "traces.py _print_next": ["test_the_shell_command_shows_the_invalid_line"],
}
"""By file and function, one entry for each string that begins such a line.

Where one string has several endings, a case follows at least one of them.
"""


def next_lines(file):
    """The function or the file of each string with `next:`, except docstrings."""
    text = file.read_text(encoding="utf-8")
    if not NEXT.search(text):
        return

    def within(node, place):
        if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef):
            place = f"{file.name} {node.name}"
        if isinstance(node, ast.Constant) and NEXT.search(str(node.value)):
            yield place
        elif not (isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)):
            for child in ast.iter_child_nodes(node):
                yield from within(child, place)

    yield from within(ast.parse(text), file.name)


def test_each_next_line_is_listed():
    files = (file for folder in FOLDERS for file in (ROOT / folder).rglob("*.py"))
    found = Counter(place for file in files for place in next_lines(file))
    assert found == {place: len(entries) for place, entries in LINES.items()}


def test_the_listed_cases_exist():
    named = {entry for entries in LINES.values() for entry in entries if isinstance(entry, str)}
    assert named <= {*CASES, *vars(test_advice)}


def test_a_new_line_is_noticed(tmp_path):
    file = tmp_path / "new.py"
    file.write_text('def report(x):\n    """next: nothing"""\n    print(f"next: ionian {x}")\n')
    assert list(next_lines(file)) == ["new.py report"]
