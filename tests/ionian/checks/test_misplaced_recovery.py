"""A `Recovery` that no check would read is refused."""

import pytest

from ionian.cli.main import run
from tests.ionian.checks.proved_locks import LOCK

pytestmark = pytest.mark.slow

SPEC = f"""{LOCK.partition("    @lemma")[0]}
    @witness
    def is_entered(self) -> bool:
        return self.holder is not None
"""
VALUE = 'Recovery(nodes=Node, goal="is_entered", max_down=0)'


def above(line):
    return SPEC.replace("class Lock", f"{line}\n\nclass Lock")


@pytest.mark.parametrize("options", ["", "--nodes 2", "--liveness"])
@pytest.mark.parametrize(
    ("text", "name"),
    [
        (f"{SPEC}    recovery = {VALUE}\n", "recovery"),
        (f"{SPEC}    anything = ({VALUE},)\n", "anything"),
        (f"{SPEC}\nLock.recovery = {VALUE}\n", "recovery"),
        (f"{SPEC}\nrecovery_check = {VALUE}\n", "recovery_check"),
        (above(f"RECOVERY: Recovery = {VALUE}"), "RECOVERY"),
    ],
    ids=["renamed", "in-a-tuple", "assigned-later", "below-the-class", "above-the-class"],
)
def test_it_is_refused_with_its_line(text, name, options, load_spec, capsys):
    assert run(["check", load_spec(text).__file__, *options.split()]) == 2
    error = " ".join(capsys.readouterr().err.split())
    line = text[: text.index(VALUE)].count("\n") + 1
    assert f".py:{line}:" in error
    assert f"`{name}` is a Recovery" in error


@pytest.mark.parametrize(
    "text",
    [
        above(f"SHARED = {VALUE}") + "    recovery_check = SHARED\n",
        above(f"import copy\nBASE = {VALUE}") + "    recovery_check = copy.replace(BASE)\n",
        f"{SPEC}    mine = {VALUE}\n    recovery_check = mine\n",
    ],
    ids=["shared", "derived", "alias"],
)
def test_a_step_towards_the_declaration_is_fine(text, ionian_check):
    status, report, _ = ionian_check(text)
    assert (status, "recovery (skipped with --engine interpreter)" in report) == (0, True)
