"""The present names of the modules of earlier releases, and of what these modules held."""

from __future__ import annotations

from ionian.former.names.dissolved import DISSOLVED


def _into(former: str, present: str, modules: str) -> dict[str, str]:
    """These modules have moved to another package. A dot before its name means a subpackage.

    A module with a new name is written `former=present`.
    """
    home = former + present if present.startswith(".") else present
    pairs = (name.partition("=") for name in modules.split())
    return {f"{former}.{old}": f"{home}.{new or old}" for old, _, new in pairs}


def _from(module: str, names: str) -> dict[str, str]:
    """These names are in that module now. One that has changed is written `former=present`."""
    pairs = (name.partition("=") for name in names.split())
    return {former: f"{module}:{present or former}" for former, _, present in pairs}


_ETCD = "ionian.spec.raft_family.etcd_raft"
_EXPLORE = "model_check.explore"
_NATIVE, _SEARCH = f"{_EXPLORE}.native", f"{_EXPLORE}.search"
_BEHAVIOUR, _SHARED = "model_check.behaviour", "model_check.shared"
_LANGUAGE, _SYMBOLIC = "ionian.spec.language", "ionian.model_check.symbolic"

MOVED = {
    **_into("spec", ".abstract", "consensus consensus_log replicated_log voting"),
    **_into("spec", ".paxos_family", "multi_paxos proposers"),
    **_into("spec", ".raft_family", "any_raft comparison deployed_raft durable_raft elections"),
    **_into("spec", ".raft_family", "etcd_raft members pre_vote reads"),
    "spec.former_names": "former.names.lemmas",
    **_into("impl.simulation", "impl.host", "events host multi_paxos_host paxos_host raft_host"),
    # The engines
    "model_check.native": "former.native",
    "model_check.prove.redefined": "model_check.shared.verdicts.redefined",
    "model_check.prove.templates": "model_check.infer.candidates.templates",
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
    # The model checker
    **_into(_EXPLORE, ".common", "cache contract cost estimate ladder memory spec_digest"),
    **_into(_EXPLORE, ".common", "time_limit spelling.copying=ir_copies liveness.wanted=temporal"),
    **_into(_EXPLORE, ".confirm", "result search_caveats=result"),
    **_into(_EXPLORE, ".interpreted", "cross_check random_walks shortening walk_guide"),
    **_into(_EXPLORE, ".native", "kernel_types"),
    **_into(_EXPLORE, ".prepare", "reduction settling=decided_properties spelling=normal_form"),
    **_into(_EXPLORE, ".search", "audit earlier_edge interpreter parts=distributed"),
    **_into(_EXPLORE, "model_check", "liveness"),
    **_into(_EXPLORE, "model_check.checking", "check refine state_graph thorough"),
    **_into(_EXPLORE, "model_check.rule_removal", "distinct_values fewer_actions removals"),
    **_into(_EXPLORE, "model_check.rule_removal", "rule_removal=experiments"),
    **_into(_EXPLORE, "model_check.simulation", "audit.walks=audit simulate"),
    **_into(_NATIVE, ".compiling", "compiler kernel lowering orders runtime"),
    **_into(_NATIVE, ".generating", "actions emitter expressions layout ranges refinement"),
    **_into(_NATIVE, ".generating", "rewrites separable signatures symmetry values"),
    **_into(_NATIVE, f"{_EXPLORE}.common", "cache"),
    **_into(_NATIVE, _SEARCH, "boxes covering diagrams_for_paxos=diagrams storing"),
    **_into(_NATIVE, _SEARCH, "random_walks=walks.compiled searching=breadth_first"),
    **_into(_NATIVE, f"{_SEARCH}.breadth_first", "explorer late on_disk probe"),
    **_into(_NATIVE, f"{_SEARCH}.program", "codegen dead_messages doubtful_ends engine"),
    **_into(_NATIVE, f"{_SEARCH}.program", "walk_kernel wide_kernel"),
    **_into(_NATIVE, f"{_SEARCH}.storing", "chunks saved upgrade visited"),
    **_into(_NATIVE, "model_check.liveness", "state_graph=compiled_graph"),
    **_into(_NATIVE, "model_check.simulation", "audited_walks"),
    **_into(f"{_NATIVE}.storing", f"{_NATIVE}.compiling", "pages"),
    **_into(f"{_NATIVE}.compiling", f"{_SEARCH}.program", "search_kernel walk_kernel wide_kernel"),
    **_into(f"{_NATIVE}.generating", f"{_SEARCH}.program", "codegen dead_messages doubtful_ends"),
    **_into(f"{_NATIVE}.searching", _SEARCH, "engine=program.engine random_walks=walks.compiled"),
    **_into(f"{_NATIVE}.searching", "model_check.liveness", "state_graph=compiled_graph"),
    **_into(f"{_NATIVE}.searching", "model_check.simulation", "audited_walks"),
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
    "model_check.symbolic.values.groups": "model_check.symbolic.values.crowds",
    "proofs.code.raft.members.scope": "proofs.code.raft.members.obligations",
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
    # The inner modules of the preview
    "conformance.following": "conformance.judges.checker",
    "conformance.multi_paxos.runs": "conformance.multi_paxos.scenarios",
    "conformance.outcome": "conformance.scenarios.outcome",
    "conformance.paxos.runs": "conformance.paxos.scenarios",
    "conformance.raft.runs": "conformance.raft.scenarios",
    "conformance.report": "report.conformance",
    "impl.latency.bounds": "impl.latency.minimum",
    "impl.latency.report": "report.latency",
    **_into("model_check", "model_check.shared.running", "evaluation itf trace"),
    "model_check.cache_folder": "model_check.shared.process.cache_folder",
    **_into("model_check.cli", "cli", "bmc breaking check export files induct latency listing"),
    **_into("model_check.cli", "cli", "main prove refine refine_impl replay run_cluster simulate"),
    **_into("model_check.cli", "cli", "trace"),
    "model_check.cli.graph": "former.graph",
    "model_check.cli.specs": "model_check.shared.loading.specs",
    "model_check.dead": "model_check.explore.prepare.reduction.dead_messages",
    "model_check.explain": "model_check.shared.explaining.explain",
    **_into("model_check.linearizability", "model_check.histories", "checker edn models needs"),
    **_into("model_check.linearizability", "model_check.histories", "search"),
    "model_check.linearizability.report": "report.histories",
    **_into("model_check.native", "model_check.explore.native.compiling", "kernel"),
    **_into("model_check.native", f"{_SEARCH}.program", "codegen walk_kernel"),
    **_into("model_check.native", "model_check.explore.native.generating", "actions"),
    **_into("model_check.native", "model_check.explore.native.generating", "expressions layout"),
    **_into("model_check.native", "model_check.explore.native.generating", "symmetry values"),
    "model_check.native.forgetting": "model_check.explore.search.program.dead_messages",
    "model_check.native.formulas": "model_check.explore.native.generating.rewrites",
    "model_check.native.mapping": "model_check.explore.native.generating.refinement",
    "model_check.native.walker": "model_check.explore.search.walks.compiled",
    "model_check.native.writer": "model_check.explore.native.generating.emitter",
    "model_check.possibilities": "model_check.explore.prepare.reduction.abstract_run",
    "model_check.pytest_helper": "report.testing",
    "model_check.refine": "model_check.checking.refine",
    **_into("model_check.smt", "model_check.bounded", "bmc circuit induction"),
    "model_check.smt.arbitrary": "model_check.bounded.arbitrary_state",
    "model_check.smt.finite_refinement": "model_check.bounded.refinement",
    "model_check.smt.finite_steps": "model_check.bounded.steps",
    "model_check.smt.precedence": "model_check.bounded.symmetry_breaking",
    **_into("model_check.smt.unbounded", "model_check.prove", "comparisons formulas ledger"),
    **_into("model_check.smt.unbounded", "model_check.prove", "obligations refinement steps"),
    **_into("model_check.smt.unbounded", "model_check.prove", "values"),
    "model_check.smt.unbounded.frames": "model_check.prove.environment",
    "model_check.smt.unbounded.small_clusters": "model_check.prove.finite_models",
    "model_check.smt.unbounded.templates": "model_check.infer.candidates.templates",
    "model_check.smt.unbounded.universe": "model_check.prove.sorts",
    "model_check.smt.unbounded.workers": "model_check.prove.processes",
    "model_check.validation.etcd_elections": "model_check.traces.etcd.elections",
    "model_check.validation.etcd_members": "model_check.traces.etcd.members",
    "model_check.validation.etcd_presets": "model_check.traces.etcd.initial_state",
    "model_check.validation.etcd_replication": "model_check.traces.etcd.replication",
    "model_check.validation.etcd_restarts": "model_check.traces.etcd.restarts",
    "model_check.validation.etcd_starts": "model_check.traces.etcd.starts",
    "model_check.validation.etcd_ways": "model_check.traces.etcd.explanations",
    "model_check.validation.ionian_lines": "model_check.traces.ionian.lines",
    "model_check.validation.ionian_restart": "model_check.traces.ionian.restarts",
    "model_check.validation.run": "model_check.shared.given_steps.run",
    "model_check.validation.trace_check": "model_check.traces.validate",
    "model_check.validation.trace_report": "report.traces",
    "model_check.walks": "model_check.explore.interpreted.random_walks",
    "spec.etcd_replication": "spec.raft_family.etcd_raft.replication",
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
    "ionian.model_check.explore.prepare.reduction.abstract_run": (
        "ionian.model_check.explore.prepare.reduction.abstract_values",
    ),
    "ionian.model_check.prove.proof": ("ionian.model_check.prove.result",),
    "ionian.proofs.paxos": ("ionian.proofs.paxos.proof",),
    "ionian.proofs.raft": ("ionian.proofs.raft.proof",),
    "ionian.conformance.judges.violation": ("ionian.conformance.scenarios.outcome",),
    f"ionian.{_NATIVE}.compiling.kernel": (f"ionian.{_SEARCH}.program.search_kernel",),
    f"ionian.{_SEARCH}.program.engine": (
        f"ionian.{_SEARCH}.storing.table",
        f"ionian.{_SEARCH}.program_source",
    ),
    f"ionian.{_NATIVE}.generating.separable": (f"ionian.{_NATIVE}.generating.symmetry",),
    f"ionian.{_SEARCH}.audit.reference": (f"ionian.{_EXPLORE}.common.cost",),
    f"ionian.{_SEARCH}.storing.saved": (f"ionian.{_EXPLORE}.common.saved_options",),
    "ionian.model_check.checking.refine": (f"ionian.{_EXPLORE}.confirm.refinement",),
    f"ionian.{_SEARCH}.interpreter": (
        f"ionian.{_EXPLORE}.interpreted.checks",
        f"ionian.{_EXPLORE}.interpreted.permutations",
    ),
    f"{_SYMBOLIC}.shapes": (f"{_SYMBOLIC}.shapes.objects", f"{_SYMBOLIC}.shapes.kinds"),
    f"{_LANGUAGE}.protocol": (
        f"{_LANGUAGE}.decorators",
        f"{_LANGUAGE}.sizing",
        f"{_LANGUAGE}.states",
    ),
    f"{_LANGUAGE}.values": (
        f"{_LANGUAGE}.values.records",
        f"{_LANGUAGE}.values.sorts",
        f"{_LANGUAGE}.values.containers",
        f"{_LANGUAGE}.values.functions",
    ),
}
"""The modules that have taken over some names of a present one."""

RENAMED = {
    "ionian.serve.ports.listening": _from("ionian.serve.ports.certificates", "ClientTLS"),
    "ionian.conformance.against.refactor": _from(
        "ionian.conformance.against.ladder", "PROOF_NODES"
    ),
    "ionian.conformance.judges.driven": {"Cluster": ":DrivenCluster"},
    "ionian.conformance.multi_paxos": {"Cluster": ":MultiPaxosCluster"},
    "ionian.conformance.multi_paxos.checker": _from(
        "ionian.conformance.multi_paxos.mapping", "vote=proposal"
    ),
    "ionian.conformance.multi_paxos.cluster": {"Cluster": ":MultiPaxosCluster"},
    "ionian.conformance.own_raft": {"Cluster": ":OwnRaftCluster"},
    "ionian.conformance.own_raft.cluster": {"Cluster": ":OwnRaftCluster"},
    "ionian.conformance.own_raft.host": _from("ionian.conformance.own_raft.values", "OTHER"),
    "ionian.conformance.paxos": {"Cluster": ":PaxosCluster"},
    "ionian.conformance.paxos.checker": _from(
        "ionian.conformance.paxos.mapping", "SpecMessage said=translate"
    ),
    "ionian.conformance.paxos.cluster": {"Cluster": ":PaxosCluster"},
    "ionian.conformance.raft": {"Cluster": ":RaftCluster"},
    "ionian.conformance.raft.checker": {"Followed": ":TrackedNode"},
    "ionian.conformance.raft.cluster": {"Cluster": ":RaftCluster"},
    "ionian.conformance.raft.mapping": {
        "look": ":view_of",
        "Server": ":NodeState",
        **_from("ionian.former.checkers", "cells"),
    },
    "ionian.conformance.raft.rules.members": _from(
        "ionian.impl.progress_judge.promise", "is_quorum=decides"
    ),
    "ionian.conformance.raft.steps": {"Guide": ":RaftSearch", "Happening": ":NodeEvent"},
    "ionian.conformance.scenarios.cluster": {"Cluster": ":ScriptedCluster"},
    "ionian.conformance.scenarios.runs": {
        "BY_HAND": ":SCRIPTED",
        **_from("ionian.former.runs", "CHAOTIC_EVENTS GUIDED"),
        **_from("ionian.former.simulated_runs", "SIMULATED_TIME"),
    },
    "ionian.conformance.scenarios.situations": _from("ionian.former.runs", "talk"),
    "ionian.conformance.scenarios.chaos": _from("ionian.former.simulated_runs", "Recorder"),
    "ionian.former.suggestion": {
        **_from("ionian.model_check.infer.candidates.houdini", "Houdini"),
        **_from("ionian.model_check.infer.candidates.sifting", "explore with_templates"),
    },
    "ionian.generate.lemma_pages": {
        "HERE": ":FOLDER",
        "formula": "ionian.shipped_proofs.catalogue:formula",
    },
    "ionian.impl.latency": {
        **_from("ionian.former.latency", "Figure LatencyError Settings Study Topology parse"),
        **_from("ionian.former.latency", "find_topology microseconds print_heading print_study"),
        **_from("ionian.former.latency", "shipped to_json"),
        "study": "ionian.impl.latency.study",
    },
    "ionian.impl.runtime.replica.commands": _from(
        "ionian.impl.runtime.machine.entries", "MAX_COMMAND"
    ),
    "ionian.impl.runtime.replica.compaction": {"Compaction": ":SnapshotMachine"},
    "ionian.impl.simulation.cluster": {
        "Cluster": ":SimulatedCluster",
        "RandomSource": "ionian.impl.paxos:RandomSource",
    },
    "ionian.model_check": _from(
        "ionian", "Result Simulation Trace assert_holds check simulate state_graph"
    ),
    f"ionian.{_NATIVE}": {
        **_from("ionian.former.searches", "explore"),
        **_from(f"ionian.{_SEARCH}.breadth_first.reachability", "explore_for"),
        **_from(f"ionian.{_SEARCH}.program_source", "source"),
        **_from(f"ionian.{_SEARCH}.walks.compiled", "walk"),
    },
    "ionian.model_check.bounded.values": _from("ionian.model_check.bounded.algebra", "Algebra"),
    "ionian.model_check.checking.check": {
        **_from(f"ionian.{_EXPLORE}.common.contract", "ENGINES FLEETS"),
        **_from("ionian.former.searches", "explorer_of search"),
    },
    f"ionian.{_EXPLORE}.common.contract": _from(
        "ionian.model_check.simulation.simulate", "interruptible with_some_engine"
    ),
    f"ionian.{_EXPLORE}.prepare.decided_properties": {"Settled": ":Decided"},
    f"ionian.{_SEARCH}.breadth_first.explorer": _from(
        f"ionian.{_NATIVE}", "explore explore_for source"
    ),
    f"ionian.{_SEARCH}.diagrams.handover": _from("ionian.former.searches", "explore_with_diagrams"),
    "ionian.model_check.liveness.check": _from(
        "ionian.model_check.explore.common.temporal", "wanted"
    ),
    f"ionian.{_NATIVE}.compiling.lowering": _from(
        f"ionian.{_NATIVE}.compiling.instructions", "text_of"
    ),
    f"ionian.{_SHARED}.explaining.explain": _from("ionian.spec.language.errors", "shown_place"),
    f"{_SYMBOLIC}.code.rewriting": _from(f"{_SYMBOLIC}.code.syntax", "HOOKS"),
    f"{_SYMBOLIC}.paths.path": _from(f"{_SYMBOLIC}.paths.scripts", "Decision MOST_DECISIONS"),
    "ionian.model_check.tla.expressions": _from(
        "ionian.model_check.tla.layout", "comprehension=set_of set_of"
    ),
    "ionian.model_check.traces.file": {
        **_from(f"ionian.{_SHARED}.inputs.file", "LONGEST_FILE STANDARD_INPUT readable"),
        "TraceFile": f"ionian.{_SHARED}.inputs.file:InputFile",
    },
    "ionian.proofs.code.paxos.obligations": {
        **_from("ionian.proofs.code.paxos.scene", "OF_REPLIES on_disk"),
        "STRANGER": f"{_SYMBOLIC}.shapes.ids:_STRANGER",
    },
    "ionian.proofs.code.raft.judge": {"Shared": "ionian.proofs.code.raft.ownership:_Shared"},
    "ionian.proofs.code.raft.obligations": {"STRANGER": f"{_SYMBOLIC}.shapes.ids:_STRANGER"},
    "ionian.serve.ports.rpc": {"OVERHEAD_BYTES": "ionian.serve.ports.room:_OVERHEAD_BYTES"},
    "ionian.serve.services.cluster": {"Cluster": ":ClusterService"},
    "ionian.serve.start.identity": {"FILE": "ionian.serve.start.flags:IDENTITY_FILE"},
    "ionian.shipped_proofs": _from("ionian.shipped_proofs.progress", "SHIPPED find_progress"),
    f"{_LANGUAGE}.checks": {"where_turns_meet": ":order_dependent"},
    _ETCD: _from(f"{_ETCD}.protocol", "EtcdRaft"),
    f"{_ETCD}.nodes": {"EtcdNodes": f"{_ETCD}.disks:EtcdDisks"},
    f"{_ETCD}.protocol": {"EtcdReplication": ":EtcdMembers"},
    f"{_ETCD}.replication": {
        "EtcdNodes": ":EtcdDisks",
        "EtcdReplication": f"{_ETCD}.members:EtcdMembers",
    },
}
"""The former names in a present module. Each is now `module:name`, or `:name` in the same one.

A module that is listed here or in `SPLIT` is loaded from its source. So list none of `impl/raft`,
which may be compiled.
"""

IN_IONIAN = {"main": "ionian.__main__", "check_packages": "ionian.former"}
"""The former names in `ionian` itself. The script of an earlier `pip install -e` calls `main`."""

CALLABLE = {"ionian.impl.latency.study": "run_study"}
"""Modules that have the former name of one of their functions. A call goes to that function."""


def remains_of(module: str) -> dict[str, str] | None:
    """The names of a dissolved module, in the form of `RENAMED`. None for any other module."""
    homes = DISSOLVED.get(module.removeprefix("ionian."))
    if homes is None:
        return None
    names: dict[str, str] = {}
    for home, words in homes.items():
        names |= _from(f"ionian.{home}", words)
    return names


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
