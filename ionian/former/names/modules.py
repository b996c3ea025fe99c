"""The present names of the modules of earlier releases, and of what these modules held."""

from __future__ import annotations


def _into(former: str, present: str, modules: str) -> dict[str, str]:
    """These modules have moved to another package. A dot before its name means a subpackage."""
    home = former + present if present.startswith(".") else present
    return {f"{former}.{name}": f"{home}.{name}" for name in modules.split()}


def _from(module: str, names: str) -> dict[str, str]:
    return {name: f"{module}:{name}" for name in names.split()}


_NATIVE = "model_check.explore.native"
_BEHAVIOUR, _SHARED = "model_check.behaviour", "model_check.shared"

MOVED = {
    **_into("spec", ".abstract", "consensus consensus_log replicated_log voting"),
    **_into("spec", ".paxos_family", "multi_paxos proposers"),
    **_into("spec", ".raft_family", "any_raft comparison deployed_raft durable_raft elections"),
    **_into("spec", ".raft_family", "etcd_raft members pre_vote reads"),
    "spec.former_names": "former.names.lemmas",
    **_into("impl.simulation", "impl.host", "events host multi_paxos_host paxos_host raft_host"),
    # The engines
    **_into("model_check", "former", "linearizability native"),
    "model_check.prove.houdini": "former.suggestion",
    _BEHAVIOUR: _SHARED,
    **_into(_BEHAVIOUR, f"{_SHARED}.explaining", "deadlock explain lanes refusal rule_notes"),
    **_into(_BEHAVIOUR, f"{_SHARED}.explaining", "senders"),
    **_into(_BEHAVIOUR, f"{_SHARED}.given_steps", "lookups run run_values"),
    **_into(_BEHAVIOUR, f"{_SHARED}.inputs", "input_lines"),
    **_into(_BEHAVIOUR, f"{_SHARED}.loading", "known_kinds nesting scope_limits spec_modules"),
    **_into(_BEHAVIOUR, f"{_SHARED}.loading", "specs"),
    **_into(_BEHAVIOUR, f"{_SHARED}.process", "cache_folder deadline extras files interrupts"),
    **_into(_BEHAVIOUR, f"{_SHARED}.process", "progress workers"),
    **_into(_BEHAVIOUR, f"{_SHARED}.running", "edge effects endless evaluation fairness history"),
    **_into(_BEHAVIOUR, f"{_SHARED}.running", "itf switches trace"),
    **_into(_BEHAVIOUR, f"{_SHARED}.verdicts", "gate no_effect redefined spec_caveats verdict"),
    **_into(_BEHAVIOUR, f"{_SHARED}.words", "caveats wording"),
    **_into(_NATIVE, "model_check.explore", "cache"),
    **_into(_NATIVE, ".compiling", "compiler kernel lowering orders runtime walk_kernel"),
    **_into(_NATIVE, ".compiling", "wide_kernel"),
    **_into(_NATIVE, ".generating", "actions codegen dead_messages doubtful_ends emitter"),
    **_into(_NATIVE, ".generating", "expressions layout ranges refinement rewrites separable"),
    **_into(_NATIVE, ".generating", "signatures symmetry values"),
    **_into(_NATIVE, ".searching", "audited_walks engine explorer late on_disk probe"),
    **_into(_NATIVE, ".searching", "random_walks state_graph"),
    **_into(_NATIVE, ".storing", "chunks saved upgrade visited"),
    # The proofs
    "proofs.any_raft": "proofs.raft.any_raft.proof",
    "proofs.deployed_raft": "proofs.raft.deployed.proof",
    "proofs.durable_raft": "proofs.raft.durable.proof",
    "proofs.multi_paxos": "proofs.paxos.multi_paxos.proof",
    "proofs.raft_history": "proofs.raft.history",
    "proofs.raft_logs": "proofs.raft.log_matching",
    "proofs.voting": "proofs.paxos.voting.proof",
    **_into("proofs", ".raft", "deployed durable"),
    "proofs.progress": "shipped_proofs",
    "proofs.progress.multi_paxos": "proofs.paxos.multi_paxos.progress",
    "proofs.progress.paxos": "proofs.paxos.progress",
    "proofs.progress.raft": "proofs.raft.progress.proof",
    "proofs.progress.raft_assumptions": "proofs.raft.progress.assumptions",
    "proofs.progress.raft_commit": "proofs.raft.progress.commit",
    "proofs.progress.raft_figure_2": "proofs.raft.progress.figure_2",
    "proofs.progress.raft_lemmas": "proofs.raft.progress.lemmas",
    "conformance.paxos.proof": "proofs.code.paxos",
    "conformance.raft.proof": "proofs.code.raft",
    # The programs around the proofs
    **_into("proofs", "shipped_proofs", "catalogue examples rules"),
    **_into("proofs", "generate", "ledger second_solver"),
    "proofs.progress.record": "generate.progress_ledger",
    "proofs.rules.pages": "generate.rule_pages",
    "proofs.study": "generate.lemma_pages",
    "cli.reference": "generate.commands",
    # The random runs
    "conformance.explaining": "conformance.counterexamples",
    "conformance.judging": "conformance.judges",
    "conformance.judging.progress": "conformance.judges.ending",
    "conformance.progress": "conformance.judges.ending",
    "conformance.making": "conformance.scenarios",
    "conformance.shrink": "conformance.counterexamples.delta_debugging",
    **_into("conformance", ".counterexamples", "reason repeat shorten"),
    **_into("conformance", ".judges", "checker describe reads search views violation"),
    **_into("conformance", ".scenarios", "chaos cluster duties limits quorums runs schedules"),
    **_into("conformance", ".scenarios", "situations"),
}
"""Both names are without `ionian.`. The modules of a package move with it."""

SPLIT = {
    "ionian.cli.common": ("ionian.cli.command_kinds", "ionian.cli.output", "ionian.cli.protocols"),
    "ionian.report.check": (
        "ionian.report.counterexample",
        "ionian.report.printing",
        "ionian.report.search_progress",
    ),
    "ionian.conformance.scenarios.cluster": ("ionian.conformance.scenarios.play",),
    "ionian.model_check.prove.proof": ("ionian.model_check.prove.result",),
    "ionian.proofs.paxos": ("ionian.proofs.paxos.proof",),
    "ionian.proofs.raft": ("ionian.proofs.raft.proof",),
    "ionian.conformance.judges.violation": ("ionian.conformance.scenarios.outcome",),
    f"ionian.{_NATIVE}.searching.engine": (
        f"ionian.{_NATIVE}.storing.table",
        f"ionian.{_NATIVE}.choice",
    ),
    f"ionian.{_NATIVE}.searching.explorer": (f"ionian.{_NATIVE}.choice",),
}
"""The modules that have taken over some names of a present one."""

RENAMED = {
    "ionian.conformance.multi_paxos": {"Cluster": ":MultiPaxosCluster"},
    "ionian.conformance.multi_paxos.cluster": {"Cluster": ":MultiPaxosCluster"},
    "ionian.conformance.own_raft": {"Cluster": ":OwnRaftCluster"},
    "ionian.conformance.own_raft.cluster": {"Cluster": ":OwnRaftCluster"},
    "ionian.conformance.paxos": {"Cluster": ":PaxosCluster"},
    "ionian.conformance.paxos.cluster": {"Cluster": ":PaxosCluster"},
    "ionian.conformance.raft": {"Cluster": ":RaftCluster"},
    "ionian.conformance.raft.cluster": {"Cluster": ":RaftCluster"},
    "ionian.conformance.scenarios.cluster": {"Cluster": ":ScriptedCluster"},
    "ionian.conformance.scenarios.runs": {"BY_HAND": ":SCRIPTED"},
    "ionian.former.suggestion": {
        **_from("ionian.model_check.infer.candidates.houdini", "Houdini"),
        **_from("ionian.model_check.infer.candidates.sifting", "explore with_templates"),
    },
    "ionian.impl.latency": {
        **_from("ionian.former.latency", "Figure LatencyError Settings Study Topology parse"),
        **_from("ionian.former.latency", "find_topology microseconds print_heading print_study"),
        **_from("ionian.former.latency", "shipped to_json"),
        "study": "ionian.impl.latency.study",
    },
    "ionian.impl.simulation.cluster": {"Cluster": ":SimulatedCluster"},
    "ionian.model_check": _from(
        "ionian", "Result Simulation Trace assert_holds check simulate state_graph"
    ),
    f"ionian.{_SHARED}.explaining.explain": _from("ionian.spec.language.errors", "shown_place"),
    "ionian.model_check.traces.file": {
        **_from(f"ionian.{_SHARED}.inputs.file", "LONGEST_FILE STANDARD_INPUT readable"),
        "TraceFile": f"ionian.{_SHARED}.inputs.file:InputFile",
    },
    "ionian.shipped_proofs": _from("ionian.shipped_proofs.progress", "SHIPPED find_progress"),
}
"""The former names in a present module. Each is now `module:name`, or `:name` in the same one."""


def _below_present_parent(former: str) -> str:
    parent, dot, name = former.rpartition(".")
    return MOVED.get(parent, parent) + dot + name


# For `from package import module`, Python asks with the present name of the package.
_STEPS = {_below_present_parent(former): present for former, present in MOVED.items()}


def present_module(name: str) -> str:
    """The present name of a module, such as `ionian.spec.abstract.voting` for `spec.voting`."""
    present = ""
    for part in name.removeprefix("ionian.").split("."):
        inner = f"{present}.{part}" if present else part
        present = _STEPS.get(inner, inner)
    return name if name == "ionian" else f"ionian.{present}"
