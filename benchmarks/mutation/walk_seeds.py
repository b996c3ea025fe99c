"""`python -m benchmarks.mutation.walk_seeds`: how many seeds of the walks refute six edits of Raft?

Each edit is unsafe, but holds in the listed scopes. A check uses seed 0, so the other seeds show
whether that one is only lucky.
"""

import argparse
import os
import sys
import tempfile
import time
from collections.abc import Sequence
from pathlib import Path

from benchmarks.page import ROOT, BenchmarkError, table
from ionian.model_check.checking.check import check
from ionian.model_check.checking.further_walks import FurtherWalks
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.platforms.resources import default_workers

_STALE = """by now.
        require(m.term >= self.current_term[n], rule="ignore stale-term messages")
"""
EDITS = {
    "no guard on a stale AppendReply": {_STALE: "by now.\n"},
    "that guard admits a stale success": {_STALE: _STALE.replace("[n],", "[n] or m.success,")},
    "a commit tests the last entry's term": {
        "self.log[n][i].term == self.current_term[n],": "self.last_term(n) == self.current_term[n],"
    },
    "no consistency check for a third entry": {
        '            or not in_force("AppendEntries': (
            '            or m.entries.last > 2\n            or not in_force("AppendEntries'
        )
    },
    "a re-elected leader keeps match_index": {
        "            self.match_index[n, p] = Index(0)\n": "",
        "    @invariant\n    def state_matches_role": "    def state_matches_role",
    },
    "a success has the log's last term": {
        "AppendReply(self.current_term[n], n, True,": "AppendReply(self.last_term(n), n, True,"
    },
}
"""The replacements in `spec/raft.py`."""


def edited(name: str) -> str:
    """The text of Raft with one of the edits."""
    text = (ROOT / "spec" / "raft.py").read_text(encoding="utf-8")
    for old, new in EDITS[name].items():
        if text.count(old) != 1:
            raise BenchmarkError(f"spec/raft.py has changed; update the edit `{name}`")
        text = text.replace(old, new)
    return text


def _row(name: str, seeds: int, file: Path) -> tuple[str, str, str]:
    file.write_text(edited(name), encoding="utf-8")
    spec = find_protocol(f"{file}:Raft")
    start = check(spec(), engine="interpreter", max_depth=0, rule_evidence=False)
    seconds = []
    for seed in range(seeds):
        began = time.process_time()
        found = FurtherWalks([start], Options(workers=default_workers()), seed).run()
        scope = "nothing" if found is None else found.origin.scope
        print(f"{name}, seed {seed}: {scope}", file=sys.stderr, flush=True)
        if found is not None:
            seconds.append(time.process_time() - began)
    spread = f"{min(seconds):.0f} to {max(seconds):.0f}" if seconds else ""
    return name, f"{len(seconds)} of {seeds}", spread


def main(arguments: Sequence[str] | None = None) -> int:
    """Print a row for each edit."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seeds", type=int, default=10, metavar="N")
    parser.add_argument("--edits", type=int, nargs="+", choices=range(1, len(EDITS) + 1))
    asked = parser.parse_args(arguments)
    chosen = [name for n, name in enumerate(EDITS, start=1) if n in (asked.edits or [n])]
    with tempfile.TemporaryDirectory() as folder:
        os.environ["IONIAN_CACHE_DIR"] = folder
        files = (Path(folder, f"edit_{number}.py") for number in range(len(chosen)))
        rows = [_row(name, asked.seeds, file) for name, file in zip(chosen, files, strict=True)]
    print(table(["edit", "seeds that refute it", "processor seconds"], rows))
    return 0


if __name__ == "__main__":
    sys.exit(main())
