"""Stores a run for each rule that a shipped scope list expects, where no stored run fits yet.

`python -m ionian.generate.scope_runs` adds them to `proofs/_records/scope-runs.json`. With these
runs, `check` shows that a scope tests a rule without searching again.
"""

import json
from collections.abc import Iterator

from ionian.generate.clone import require_clone
from ionian.model_check.checking.check import check
from ionian.model_check.checking.rule_evidence import SCOPE_RUNS, is_evidence, shipped_runs
from ionian.model_check.checking.stored_runs import action_of
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.rule_removal.fewer_actions import with_actions
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.model_check.shared.verdicts.verdict import Bounds
from ionian.spec.language import Protocol, Scope

SPECS = ("raft", "deployed-raft", "paxos", "multi-paxos")
"""The shipped specs that have a scope list."""
_UNLISTED = {
    "raft": (Scope(node=5, term=4, index=2, value=1), Scope(node=4, term=2, index=1, value=1))
}
"""Further scopes: that of the README, and one with an even number of nodes."""
_NOT_NEEDED = {("leader-counts-what-it-has-written", 4)}
"""With four nodes, two quorums share two nodes, so the leader may lose its own copy."""


def lacking(name: str) -> Iterator[Protocol]:
    """A spec without one rule, at each listed scope in which no stored run shows that rule."""
    spec = find_protocol(name)
    scope_list = ScopeList.of(spec)
    for scope in (*(entry.scope for entry in scope_list.entries), *_UNLISTED.get(name, ())):
        for rule in scope_list.expected_in(scope):
            if (rule, scope.sizes.get("node")) in _NOT_NEEDED:
                continue
            broken = spec(scope, without=(rule,))
            runs = shipped_runs().get(rule, ())
            if not any(is_evidence(steps, broken, None, Bounds()) for steps in runs):
                yield broken


def _violating_steps(broken: Protocol, rule: str) -> list[str]:
    """With five nodes, only a search among the actions of a stored run ends in seconds."""
    actions = {action_of(step) for run in shipped_runs().get(rule, ()) for step in run}
    for protocol in (with_actions(broken, actions), broken):
        found = check(protocol, symmetry=True, boxes=True, certify=False, rule_evidence=False)
        if found.trace is not None:
            return [str(step) for step, _ in found.trace.steps]
    raise AssertionError(f"{broken!r} holds, so its `thorough_scopes` is wrong")


def main() -> None:
    """Search for the missing runs, and write the file after each."""
    require_clone()
    runs = json.loads(SCOPE_RUNS.read_text(encoding="utf-8"))
    for name in SPECS:
        for broken in lacking(name):
            (rule,) = broken.without
            steps = _violating_steps(broken, rule)
            runs.append({"spec": name, "rule": rule, "scope": str(broken.scope), "steps": steps})
            SCOPE_RUNS.write_text(json.dumps(runs, indent=1) + "\n", encoding="utf-8")
            shipped_runs.cache_clear()


if __name__ == "__main__":
    main()
