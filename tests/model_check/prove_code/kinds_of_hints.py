"""Repeats a proof without hints, and with true, stale and damaged ones."""

from contextlib import contextmanager
from pathlib import Path
from random import Random
from tempfile import TemporaryDirectory

import pytest

from ionian.model_check.prove_code.paths import solver
from ionian.model_check.prove_code.paths.fingerprints import fingerprint
from ionian.model_check.prove_code.paths.hints import Fork, Hints, UnsatCore
from ionian.model_check.prove_code.paths.search import Search
from ionian.model_check.prove_code.proving import hint_files
from ionian.model_check.prove_code.proving.hint_files import text_of


@contextmanager
def only_hints(content):
    """As in a new process, with an empty cache, and these bytes or hints as the shipped ones."""
    with TemporaryDirectory() as folder, pytest.MonkeyPatch.context() as patch:
        file = Path(folder, "hints.txt")
        file.write_bytes(content if isinstance(content, bytes) else text_of(content).encode())
        patch.setenv("IONIAN_CACHE_DIR", folder)
        patch.setattr(hint_files, "shipped_file", lambda _: file)
        patch.setattr(solver, "_cores", {})
        yield


def hints_of(proof):
    return {hint for outcome in proof.outcomes for hint in outcome.hints}


@contextmanager
def collecting_lies(draw):
    """Random hints would never apply. These say that each query is unsat, and that all forks."""
    lies, subsets, expects_a_fork = set(), Hints.subsets, Search.expects_a_fork

    def lie_about_a_query(self, facts, formula):
        some = draw.sample([*facts], min(len(facts), draw.randrange(6)))
        lies.add(UnsatCore(fingerprint(formula), frozenset(map(fingerprint, some))))
        return subsets(self, facts, formula)

    def lie_about_a_fork(self, condition):
        lies.add(Fork(self.obligation, fingerprint(condition)))
        return expects_a_fork(self, condition)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(Hints, "subsets", lie_about_a_query)
        patch.setattr(Search, "expects_a_fork", lie_about_a_fork)
        yield lies


def damaged(hints, draw):
    """Each line loses its end, or gets a random byte or digit."""
    lines = []
    for line in text_of(hints).encode().splitlines():
        place = draw.randrange(len(line))
        byte = draw.choice([draw.randbytes(1), b"%d" % draw.randrange(10)])
        lines.append(line[:place] + draw.choice([b"", byte + line[place + 1 :]]))
    return b"\n".join(lines)


def findings(proof):
    """All that hints must not change."""
    return {
        "verdict": proof.verdict,
        "proved": {each.name for each in proof.proved},
        "refuted": proof.refuted and proof.refuted.name,
        "reached": {block for each in proof.proved for block in each.reached},
    }


def verdict_with_any_hints(prove, stale, seed=0):
    """Fails if the findings depend on the hints. The `stale` ones are those of other code."""
    draw = Random(seed)
    with only_hints(()), collecting_lies(draw) as lies:
        plain = prove()
    true = hints_of(plain)
    kinds = {"true": true, "stale": stale, "damaged": text_of(lies).encode() + damaged(true, draw)}
    for kind, hints in kinds.items():
        with only_hints(hints):
            found = prove()
        assert findings(found) == findings(plain), f"{kind}: {found.verdict}, {[*found.doubts]}"
    return plain.verdict
