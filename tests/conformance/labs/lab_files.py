"""Writes a student's file: the shipped skeleton, with the handlers of a solution and some edits."""

import ast
from pathlib import Path
from typing import NamedTuple

import pytest

import ionian

HERE = Path(__file__).parent
SKELETONS = HERE.parents[2] / "examples" / "labs"
SOLUTIONS = {
    "raft": ("raft", "raft_batches", "raft_pipeline"),
    "paxos": ("paxos", "paxos_best_vote", "paxos_loops"),
}


class Mistake(NamedTuple):
    stage: str
    rule: str
    edits: dict[str, str]


def filled(lab, handlers):
    """A method of `handlers` replaces its namesake in the skeleton, or is added to its class."""
    text = (SKELETONS / f"my_{lab}.py").read_text(encoding="utf-8")
    skeleton, classes = text, {c.name: c for c in ast.parse(text).body if hasattr(c, "name")}
    for cls in ast.parse(handlers).body:
        given = {
            method.name: ast.get_source_segment(skeleton, method)
            for method in classes[cls.name].body
            if isinstance(method, ast.FunctionDef)
        }
        last = [*given.values()][-1]
        for method in sorted(cls.body, key=lambda method: method.name in given):
            new = ast.get_source_segment(handlers, method)
            if method.name in given:
                text = text.replace(given[method.name], new)
            else:
                text = text.replace(last, f"{last}\n\n    {new}")
    return text


def write(folder, lab, edits=None, handlers=None):
    source = HERE / f"{handlers or lab}_handlers.txt"
    text = filled(lab, source.read_text(encoding="utf-8"))
    for old, new in (edits or {}).items():
        assert old in text, old
        text = text.replace(old, new)
    file = folder / f"my_{lab}.py"
    file.write_text(text, encoding="utf-8")
    return file


def report_on(file, stage, seed=0):
    with pytest.raises(AssertionError) as failed:
        ionian.assert_stage(file, stage, seed=seed)
    return " ".join(str(failed.value).split())
