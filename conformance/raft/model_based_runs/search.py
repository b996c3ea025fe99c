"""Finds routes with the model checker.

Run `python -m ionian.conformance.raft.model_based_runs.search [PART_OF_A_NAME]`.
"""

import json
import sys
from collections.abc import Callable
from functools import partial

from ionian.conformance.raft.model_based_runs.follow import FILE, Route, RouteStep, stored_routes
from ionian.conformance.raft.model_based_runs.goals import Goals
from ionian.model_check.checking.check import check
from ionian.model_check.rule_removal.experiments import EXPERIMENTS, Experiment, run_experiment
from ionian.model_check.shared.running.trace import Trace
from ionian.spec.language import Protocol, Scope, Step
from ionian.spec.raft import AppendEntries, AppendReply, Raft, RequestVote, VoteReply
from ionian.spec.raft_family.deployed_raft import DeployedRaft

_GOALS = {
    "leads_again_after_a_truncation": Scope(node=3, term=3, index=1, value=1),
    "leads_again_after_a_commit": Scope(node=2, term=3, index=1, value=1),
    "leads_again_after_a_restart": Scope(node=2, term=2, index=1, value=1),
    "leads_while_another_commits": Scope(node=3, term=2, index=1, value=1),
    "commits_an_earlier_term": Scope(node=2, term=2, index=2, value=1),
}
_PLAIN_ELECTIONS = ("one_candidate_per_term", "elections_are_won", "one_vote_for_a_candidate")


def searches() -> dict[str, Callable[[], Trace | None]]:
    """The search for each route, by its name."""
    found: dict[str, Callable[[], Trace | None]] = {}
    for spec in (Raft, DeployedRaft):
        for experiment in EXPERIMENTS[spec.__name__]:
            found.setdefault(
                f"without: {experiment.rule}", partial(_counterexample, spec, experiment)
            )
    for goal in _GOALS:
        found[goal.replace("_", " ")] = partial(_path_to, goal)
    return found


def find(name: str) -> Route:
    """Search for one route."""
    trace = searches()[name]()
    assert trace is not None, f"the scope is large enough for: {name}"
    sizes = trace.origin.scope.sizes
    steps = tuple(_route_step(step) for step, _ in trace.steps)
    return Route(sizes["node"], steps, bool(sizes.get("members")), bool(sizes.get("leases")))


def _counterexample(spec: type[Protocol], experiment: Experiment) -> Trace | None:
    return run_experiment(spec, experiment).result.trace


def _path_to(goal: str) -> Trace | None:
    spec = Goals(_GOALS[goal])
    return check(spec, symmetry=True, properties=(goal,), constraints=_PLAIN_ELECTIONS).trace


def _route_step(step: Step) -> RouteStep:
    arguments = dict(step.arguments)
    found = RouteStep(step.action, _number(arguments["n"]))
    if "p" in arguments:
        return found._replace(peer=_number(arguments["p"]))
    if "voters" in arguments:
        return found._replace(voters=tuple(sorted(map(_number, arguments["voters"]))))
    match arguments.get("m"):
        case (
            RequestVote(term=term, candidate=peer)
            | VoteReply(term=term, voter=peer)
            | AppendReply(term=term, follower=peer)
        ):
            return found._replace(peer=_number(peer), term=int(term))
        case AppendEntries() as m:
            last_term = max((entry.term for entry in m.entries.entries), default=0)
            return found._replace(
                peer=_number(m.leader), term=int(m.term), last_term=int(last_term)
            )
    return found


def _number(node: object) -> int:
    return int(repr(node).removeprefix("n"))


def main(part: str = "") -> None:
    """Find the routes whose names contain a string, and store each at once."""
    routes = dict(stored_routes())
    for wanted in searches():
        if part in wanted:
            routes[wanted] = find(wanted)
            lines = [
                f"{json.dumps(name)}: {json.dumps(routes[name])}"
                for name in searches()
                if name in routes
            ]
            FILE.write_text("{\n" + ",\n".join(lines) + "\n}\n", encoding="utf-8")


if __name__ == "__main__":
    main(*sys.argv[1:2])
