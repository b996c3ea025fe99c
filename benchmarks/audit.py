"""What the audit costs beside its search, in processor time: `python -m benchmarks.audit`."""

from __future__ import annotations

import time
from collections.abc import Callable
from pathlib import Path
from typing import ParamSpec

from model_check.behaviour.specs import find_protocol
from model_check.explore import check
from model_check.explore.native.covering.search import CoveringSearch
from model_check.explore.native.searching.explorer import Explorer
from model_check.explore.native.searching.state_graph import GraphExplorer
from spec.language import Protocol

P = ParamSpec("P")
EXAMPLES = sorted(
    p
    for p in (Path(__file__).parents[1] / "examples" / "protocols").glob("*.py")
    if not p.stem.endswith("_proof")
)
SHORT = ["voting", "paxos", "raft", "proposers", "elections", *map(str, EXAMPLES)]
LONG = {"paxos": {"ballot": 4}, "raft": {"node": 5, "index": 1}}


class Stopwatch:
    """Adds up the processor time of some functions."""

    def __init__(self) -> None:
        self.seconds = 0.0

    def around(self, function: Callable[P, None]) -> Callable[P, None]:
        """The same function, timed."""

        def timed(*args: P.args, **kwargs: P.kwargs) -> None:
            began = time.process_time()
            function(*args, **kwargs)
            self.seconds += time.process_time() - began

        return timed


def measure(protocol: Protocol, audit: Stopwatch) -> None:
    """Print one row."""
    audit.seconds = 0.0
    began = time.process_time()
    reductions = dict.fromkeys(protocol.default_reductions, True)
    result = check.check(protocol, cover="eager" in reductions, **reductions)
    search = time.process_time() - began - audit.seconds
    print(
        f"{protocol.ir.name:20} {result.distinct_states:>11,} states in {search:5.2f} s; "
        f"{result.audited_states:>3} audited in {audit.seconds:.2f} s: {audit.seconds / search:.0%}"
    )


def main() -> None:
    """Measure short and long searches."""
    audit = Stopwatch()
    Explorer.audit = audit.around(Explorer.audit)
    GraphExplorer.audit = audit.around(GraphExplorer.audit)
    CoveringSearch.audit = audit.around(CoveringSearch.audit)
    check.audit_search = audit.around(check.audit_search)
    for name in SHORT:
        measure(find_protocol(name)(), audit)
    for name, sizes in LONG.items():
        spec = find_protocol(name)
        measure(spec(spec.default_scope.replace(**sizes)), audit)


if __name__ == "__main__":
    main()
