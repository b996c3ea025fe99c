"""`python -m benchmarks.second_runs CHECKOUT`: proofs and tests after an edit, beside feb7b7e4.

CHECKOUT is a folder with feb7b7e4, as `git worktree add` makes one. Each release gets a copy of its
own and an empty cache, which a first run fills. All ratios are of processor time.
"""

from __future__ import annotations

import argparse
import shutil
import sys
import tempfile
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import NamedTuple

from benchmarks.code_proofs import Run, after_a_change, ratio_of, run_command
from benchmarks.edit_loop import copy_packages
from benchmarks.page import ROOT, BenchmarkError, call, print_targets

_LEMMA = '''
    @lemma("terms and votes")
    def one_more_lemma(self) -> bool:
        """A candidate has voted for itself."""
        return all(self.voted_for[n] == n for n in Node if self.role[n] == Role.CANDIDATE)
'''


class Timing(NamedTuple):
    """A run, and the highest ratio to the other release that meets its target."""

    work: str
    most: float
    run: Run


def _replace(file: Path, old: str, new: str) -> None:
    text = file.read_text(encoding="utf-8")
    if old not in text:
        raise BenchmarkError(f"{file} has changed; choose another edit")
    file.write_text(text.replace(old, new, 1), encoding="utf-8")


def _git(code: Path, *words: str) -> None:
    call(["git", "-c", "user.name=Ionian", "-c", "user.email=none", *words], "git", folder=code)


def _whole(code: Path, cache: Path) -> list[Timing]:
    run = run_command("prove impl raft", code, cache, code)
    return [Timing("`prove impl raft` without a cache", 1.15, run)]


def _one_more_lemma(code: Path, cache: Path) -> list[Timing]:
    run_command("prove raft", code, cache, code)
    _replace(code / "proofs/raft/log_matching.py", "\n    @lemma(", f"{_LEMMA}\n    @lemma(")
    run = run_command("prove raft", code, cache, code)
    return [Timing("`prove raft` after one more lemma", 1 / 3, run)]


def _variant(code: Path, cache: Path) -> list[Timing]:
    example = code / "examples" / "follower_commit"
    _git(code, "apply", str(example / "code.patch"))
    option = f" --variant {example / 'variant.py'}"
    run_command(f"prove impl raft{option}", code, cache, code)
    run = after_a_change("handle_request_vote", "election.py", cache, option, code)
    return [Timing("`prove impl raft --variant` after an edit of one handler", 1 / 3, run)]


def _plain(code: Path, cache: Path) -> list[Timing]:
    return [Timing("`refine impl raft`", 1, run_command("refine impl raft", code, cache, code))]


WORK: dict[str, Callable[[Path, Path], list[Timing]]] = {
    "whole": _whole,
    "lemma": _one_more_lemma,
    "variant": _variant,
    "plain": _plain,
}


def _timings(name: str, checkout: Path) -> list[Timing]:
    with tempfile.TemporaryDirectory() as folder:
        code, cache = copy_packages(checkout, Path(folder, "code")), Path(folder, "cache")
        shutil.copytree(checkout / "examples", code / "examples")
        cache.mkdir()
        return WORK[name](code, cache)


def main(arguments: Sequence[str] | None = None) -> int:
    """Measure, and print the ratios. Returns the exit status."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("checkout", type=Path, metavar="CHECKOUT")
    parser.add_argument("--rows", nargs="+", choices=WORK, default=list(WORK))
    asked = parser.parse_args(arguments)
    checkout = asked.checkout.resolve()
    if not (checkout / "ionian" / "__main__.py").is_file():
        parser.error(f"{checkout} is not a checkout of Ionian; try `git worktree add DIR feb7b7e4`")
    rows = []
    try:
        for name in asked.rows:
            for ours, theirs in zip(_timings(name, ROOT), _timings(name, checkout), strict=True):
                times = [f"{each.run.processor_seconds:.1f} s" for each in (ours, theirs)]
                aim = f"{ours.work} ({' beside '.join(times)})"
                rows += ratio_of(aim, round(ours.most, 3), ours.run, theirs.run)
    except BenchmarkError as error:
        print(f"error: {error}", file=sys.stderr)
        return 2
    print_targets(rows)
    return 0


if __name__ == "__main__":
    sys.exit(main())
