"""The programs that rewrite pages, where Ionian is installed without the pages."""

from functools import partial

import pytest

from ionian.generate import clone, code_hints, commands, lemma_pages, liveness_hints, second_solver

PROGRAMS = {
    "code_hints": partial(code_hints.main, []),
    "commands": commands.main,
    "lemma_pages": lemma_pages.main,
    "liveness_hints": partial(liveness_hints.main, ["--cvc5"]),
    "second_solver": partial(second_solver.main, []),
}

pytestmark = pytest.mark.slow  # the programs load all proofs


@pytest.mark.parametrize("name", PROGRAMS)
def test_without_a_clone_there_is_one_message(name, tmp_path, monkeypatch, capsys):
    monkeypatch.setattr(clone, "PACKAGE", tmp_path / "ionian")
    with pytest.raises(SystemExit, match="^2$"):
        PROGRAMS[name]()
    (message,) = capsys.readouterr().err.splitlines()
    assert message.endswith("run it in a clone")
