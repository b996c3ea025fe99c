"""Caches proved obligations, so that a proof repeats only what a change can affect.

An obligation depends on the trusted files (`trusted_files.py`), on all classes and
constants of the code, on the functions that some path has entered, and on the names that those use.
No other function can matter: every path of the old code is then a path of the new one.
"""

import functools
import hashlib
import sys
from collections.abc import Sequence
from dataclasses import replace

import msgspec
import z3

from ionian.model_check.prove_code.code.blocks import Block, Marked
from ionian.model_check.prove_code.code.loaded_code import Program
from ionian.model_check.prove_code.coverage.names import name_in, within
from ionian.model_check.prove_code.proving.obligations import Obligation, ProofTarget
from ionian.model_check.prove_code.proving.results import Outcome
from ionian.model_check.prove_code.proving.trusted_files import trusted_files
from ionian.platforms import cache

_FOLDER = "code-proofs"
_VERSIONS = 4
"""The code versions that are cached per obligation, so that undoing a change needs no new proof."""


class _Kept(msgspec.Struct, frozen=True):
    """A proved obligation on disk, with the digest of each function that it depends on.

    It includes the blocks that it reached and tested, because the check for unreached code needs
    those of all obligations.
    """

    digests: dict[str, str]
    reached: set[Block]
    skipped: set[Block]
    tested: set[Block]
    lemmas: set[str]
    paths: int
    replays: int
    compared: int


@functools.cache  # a later edit of a file does not change what this process has imported
def digest_of_sources(sources: tuple[str, ...], package: str) -> str:
    """A digest of the trusted files, and of the versions of Python and Z3."""
    digest = hashlib.sha256(f"{sys.version} {sys.flags.optimize} {z3.get_version()}".encode())
    for module, file in trusted_files(sources, package).items():
        digest.update(f"{module}:".encode())
        digest.update(hashlib.sha256(file.read_bytes()).digest())
    return digest.hexdigest()


class Cache:
    """The proved obligations of one target. Damaged or unwritable files are ignored.

    An edit of `_stream` need not repeat the proof of `read`. But an outcome that survived a change
    that matters would prove code that was never run. So an entry's name covers all that is not a
    function, and the entry lists its functions.
    """

    def __init__(
        self, program: Program, target: ProofTarget, seed: int, sources: Sequence[Marked] = ()
    ) -> None:
        self._program = program
        # The compiler drops some dead code, so equal bytecode may have other blocks.
        self._blocks = {each.name: _name_for(_form_of(each)) for each in sources}
        trusted = digest_of_sources(target.sources, target.package)
        key = trusted, program.outline, target.name, target.nodes, seed
        self._name = _name_for((key, target.has_changes, target.digest))

    def find(self, obligation: Obligation) -> Outcome | None:
        """The outcome of an earlier proof that still holds."""
        outcome = Outcome(obligation.name, obligation.node, is_reused=True)
        for kept in self._read(outcome):
            if kept.digests == self._digests_of(set(kept.digests)):
                fields = msgspec.structs.asdict(kept)
                return replace(outcome, executed=set(fields.pop("digests")), **fields)
        return None

    def keep(self, outcome: Outcome) -> None:
        """Keep an outcome, if it is a proof."""
        if not outcome.is_proved:
            return
        digests = self._digests_of(self._program.dependencies(outcome.executed))
        counts = outcome.paths, outcome.replays, outcome.compared
        blocks = outcome.reached, outcome.skipped, outcome.tested
        new = _Kept(digests, *blocks, outcome.lemmas, *counts)
        older = [kept for kept in self._read(outcome) if kept.digests != digests]
        versions = msgspec.json.encode([new, *older][:_VERSIONS])
        cache.write(self._description(outcome), versions, _FOLDER)

    def _digests_of(self, functions: set[str]) -> dict[str, str]:
        return {name: self._program.digest(name) + self._blocks.get(name, "") for name in functions}

    def _description(self, outcome: Outcome) -> str:
        return repr((self._name, outcome.name, outcome.node))

    def _read(self, outcome: Outcome) -> list[_Kept]:
        versions = cache.read(self._description(outcome), _FOLDER)
        return msgspec.json.decode(versions, type=list[_Kept]) if versions else []


def _form_of(function: Marked) -> list[str]:
    """The kinds and names of a function's syntax nodes, as a part of its digest.

    The proof runs the syntax tree. The bytecode lacks what the compiler has folded away.
    """
    return [type(node).__name__ + name_in(node) for node in within(function.tree)]


def _name_for(key: object) -> str:
    return hashlib.sha256(repr(key).encode()).hexdigest()[:32]
