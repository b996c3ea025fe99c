"""A seeded sample of the mutants of `impl/raft`. No file and no kind of mutation is left out."""

import difflib
import hashlib
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import libcst
from mutmut.mutation.file_mutation import Mutation, create_mutations


@dataclass(frozen=True)
class Mutant:
    """One change of one file."""

    name: str
    """A hash of the seed and the change. It stays the same when other functions change."""
    file: Path
    function: str
    module: libcst.Module
    mutation: Mutation

    def source(self) -> str:
        """The whole file with the change."""
        change = self.mutation
        return self.module.deep_replace(change.original_node, change.mutated_node).code

    def change(self) -> list[str]:
        """The lines that differ."""
        lines = difflib.ndiff(self.module.code.splitlines(), self.source().splitlines())
        return [f"{line[0]} {line[1:].strip()}" for line in lines if line[0] in "+-"]


def shuffled(files: list[Path], seed: int) -> list[Mutant]:
    """All mutants in a random order. So each prefix of the list is a fair sample."""
    mutants = []
    for file in files:
        mutants += _mutants_of(file, seed)
    return sorted(mutants, key=lambda mutant: mutant.name[::-1])


def _mutants_of(file: Path, seed: int) -> Iterator[Mutant]:
    module, mutations, *_ = create_mutations(str(file), file.read_text(encoding="utf-8"))
    seen = Counter[str]()
    for mutation in mutations:
        function = mutation.contained_by_top_level_function
        if not isinstance(function, libcst.FunctionDef):
            continue  # mutmut changes only functions
        before = module.code_for_node(mutation.original_node)
        after = module.code_for_node(mutation.mutated_node)
        change = f"{seed} {file.name} {function.name.value} {before} {after}"
        seen[change] += 1
        name = hashlib.sha256(f"{change} {seen[change]}".encode()).hexdigest()[:8]
        yield Mutant(name, file, function.name.value, module, mutation)
