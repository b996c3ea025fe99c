"""The modules that have moved, by their former package and then by their present one.

Packages are written without `ionian.`, and "" is `ionian` itself. `former=present` is a module with
a new name. The modules of a package move with it.
"""

MOVES: dict[str, dict[str, str]] = {
    "cli": {"generate": "reference=commands"},
    "conformance": {
        "conformance": "explaining=counterexamples judging=judges making=scenarios",
        "conformance.counterexamples": "shrink=delta_debugging reason repeat shorten",
        "conformance.judges": (
            "checker following=checker describe progress=ending reads search views violation"
        ),
        "conformance.scenarios": (
            "chaos cluster duties limits outcome quorums runs schedules situations"
        ),
        "report": "report=conformance",
    },
    "conformance.judging": {"conformance.judges": "progress=ending"},
    "conformance.multi_paxos": {"conformance.multi_paxos": "runs=scenarios"},
    "conformance.paxos": {"conformance.paxos": "runs=scenarios", "proofs.code": "proof=paxos"},
    "conformance.raft": {"conformance.raft": "runs=scenarios", "proofs.code": "proof=raft"},
    "impl.latency": {"impl.latency": "bounds=minimum", "report": "report=latency"},
    "impl.simulation": {"impl.host": "events host multi_paxos_host paxos_host raft_host"},
    "model_check": {
        "former": "native",
        "model_check.checking": "refine",
        "model_check.explore.interpreted": "walks=random_walks",
        "model_check.explore.prepare.reduction": "possibilities=abstract_run dead=dead_messages",
        "model_check": "behaviour=shared",
        "model_check.shared.explaining": "explain",
        "model_check.shared.process": "cache_folder",
        "model_check.shared.running": "evaluation itf trace",
        "report": "pytest_helper=testing",
    },
    "model_check.behaviour": {
        "model_check.shared.explaining": "deadlock explain lanes refusal rule_notes senders",
        "model_check.shared.given_steps": "lookups run run_values",
        "model_check.shared.inputs": "input_lines",
        "model_check.shared.loading": "known_kinds nesting scope_limits spec_modules specs",
        "model_check.shared.process": (
            "cache_folder deadline extras files interrupts progress workers"
        ),
        "model_check.shared.running": (
            "edge effects endless evaluation fairness history itf switches trace"
        ),
        "model_check.shared.verdicts": "gate no_effect redefined spec_caveats verdict",
        "model_check.shared.words": "caveats wording",
    },
    "model_check.cli": {
        "cli": (
            "bmc breaking check export files induct latency listing main prove refine refine_impl "
            "replay run_cluster simulate trace"
        ),
        "former": "graph",
        "model_check.shared.loading": "specs",
    },
    "model_check.explore": {
        "model_check.checking": "check refine state_graph thorough",
        "model_check.explore.common": (
            "cache contract cost estimate ladder memory spec_digest time_limit"
        ),
        "model_check.explore.confirm": "result search_caveats=result",
        "model_check.explore.interpreted": "cross_check random_walks shortening walk_guide",
        "model_check.explore.native": "kernel_types",
        "model_check.explore.prepare": "settling=decided_properties spelling=normal_form reduction",
        "model_check.explore.search": "audit parts=distributed earlier_edge interpreter",
        "model_check": "liveness",
        "model_check.rule_removal": (
            "distinct_values rule_removal=experiments fewer_actions removals"
        ),
        "model_check.simulation": "simulate",
    },
    "model_check.explore.audit": {"model_check.simulation": "walks=audit"},
    "model_check.explore.liveness": {"model_check.explore.common": "wanted=temporal"},
    "model_check.explore.native": {
        "model_check.explore.common": "cache",
        "model_check.explore.native.compiling": "compiler kernel lowering orders runtime",
        "model_check.explore.native.generating": (
            "actions emitter expressions layout ranges refinement rewrites separable signatures "
            "symmetry values"
        ),
        "model_check.explore.search": (
            "boxes searching=breadth_first covering diagrams_for_paxos=diagrams storing"
        ),
        "model_check.explore.search.breadth_first": "explorer late on_disk probe",
        "model_check.explore.search.program": (
            "codegen dead_messages doubtful_ends engine walk_kernel wide_kernel"
        ),
        "model_check.explore.search.storing": "chunks saved upgrade visited",
        "model_check.explore.search.walks": "random_walks=compiled",
        "model_check.liveness": "state_graph=compiled_graph",
        "model_check.simulation": "audited_walks",
    },
    "model_check.explore.native.compiling": {
        "model_check.explore.search.program": "search_kernel walk_kernel wide_kernel"
    },
    "model_check.explore.native.generating": {
        "model_check.explore.search.program": "codegen dead_messages doubtful_ends"
    },
    "model_check.explore.native.searching": {
        "model_check.explore.search.program": "engine",
        "model_check.explore.search.walks": "random_walks=compiled",
        "model_check.liveness": "state_graph=compiled_graph",
        "model_check.simulation": "audited_walks",
    },
    "model_check.explore.native.storing": {"model_check.explore.native.compiling": "pages"},
    "model_check.explore.spelling": {"model_check.explore.common": "copying=ir_copies"},
    "model_check.linearizability": {
        "model_check.histories": "checker edn models needs search",
        "report": "report=histories",
    },
    "model_check.native": {
        "model_check.explore.native.compiling": "kernel",
        "model_check.explore.native.generating": (
            "actions writer=emitter expressions layout mapping=refinement formulas=rewrites "
            "symmetry values"
        ),
        "model_check.explore.search.program": "codegen forgetting=dead_messages walk_kernel",
        "model_check.explore.search.walks": "walker=compiled",
    },
    "model_check.prove": {
        "former": "houdini=suggestion",
        "model_check.infer.candidates": "templates",
        "model_check.shared.verdicts": "redefined",
    },
    "model_check.smt": {
        "model_check.bounded": (
            "arbitrary=arbitrary_state bmc circuit induction finite_refinement=refinement "
            "finite_steps=steps precedence=symmetry_breaking"
        )
    },
    "model_check.smt.unbounded": {
        "model_check.infer.candidates": "templates",
        "model_check.prove": (
            "comparisons frames=environment small_clusters=finite_models formulas ledger "
            "obligations workers=processes refinement universe=sorts steps values"
        ),
    },
    "model_check.symbolic.values": {"model_check.symbolic.values": "groups=crowds"},
    "model_check.validation": {
        "model_check.shared.given_steps": "run",
        "model_check.traces.etcd": (
            "etcd_elections=elections etcd_ways=explanations etcd_presets=initial_state "
            "etcd_members=members etcd_replication=replication etcd_restarts=restarts "
            "etcd_starts=starts"
        ),
        "model_check.traces.ionian": "ionian_lines=lines ionian_restart=restarts",
        "model_check.traces": "trace_check=validate",
        "report": "trace_report=traces",
    },
    "proofs": {
        "generate": "ledger study=lemma_pages second_solver",
        "proofs.paxos.multi_paxos": "multi_paxos=proof",
        "proofs.paxos.voting": "voting=proof",
        "proofs.raft.any_raft": "any_raft=proof",
        "proofs.raft": "deployed durable raft_history=history raft_logs=log_matching",
        "proofs.raft.deployed": "deployed_raft=proof",
        "proofs.raft.durable": "durable_raft=proof",
        "": "progress=shipped_proofs",
        "shipped_proofs": "catalogue examples rules",
    },
    "proofs.code.raft.members": {"proofs.code.raft.members": "scope=obligations"},
    "proofs.progress": {
        "generate": "record=progress_ledger",
        "proofs.paxos.multi_paxos": "multi_paxos=progress",
        "proofs.paxos": "paxos=progress",
        "proofs.raft.progress": (
            "raft_assumptions=assumptions raft_commit=commit raft_figure_2=figure_2 "
            "raft_lemmas=lemmas raft=proof"
        ),
    },
    "proofs.rules": {"generate": "pages=rule_pages"},
    "spec": {
        "former.names": "former_names=lemmas",
        "spec.abstract": "consensus consensus_log replicated_log voting",
        "spec.paxos_family": "multi_paxos proposers",
        "spec.raft_family": (
            "any_raft comparison deployed_raft durable_raft elections etcd_raft members pre_vote "
            "reads"
        ),
        "spec.raft_family.etcd_raft": "etcd_replication=replication",
    },
}
