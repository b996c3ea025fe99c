"""Groups the options in a command's help: the common ones first, the engine's switches last."""

from __future__ import annotations

import click

_SCOPE = "Cluster size"
_COMMON = "Common options"
UNGROUPED = "Other options"
MOST_WITHOUT_GROUPS = 6

COMMON = {
    "check": "without property max-time watch",
    "break": "rule",
    "simulate": "runs max-depth max-time seed",
    "prove": "property without suggest",
    "bmc": "max-depth without max-time",
    "induct": "property k",
    "refine": "without max-time",
    "impl": "against same nodes watch",
    "run": "nodes faults runs seed",
    "linearize": "model",
    "latency": "topology nodes",
    "serve": "local name data-dir listen-client-urls",
}
"""The options that most users of a command need. `impl` is `prove impl` and `refine impl`."""

GROUPS = {
    "Input": "format initial-values key",
    "What to check": """
        without quorums property thorough liveness constraint no-deadlock unfair from at
        action membership-changes candidates max-set-size
        """,
    "Runs": """
        seeds duration model clients leases drift clock-error real virtual kills
        fsync jitter operations crashes
        """,
    "Cluster": """
        initial-cluster initial-cluster-state initial-cluster-token election-timeout restore
        """,
    "Addresses": """
        advertise-client-urls listen-client-http-urls listen-metrics-urls
        listen-peer-urls initial-advertise-peer-urls
        """,
    "TLS": """
        cert-file key-file trusted-ca-file client-cert-auth insecure
        peer-cert-file peer-key-file peer-trusted-ca-file peer-client-cert-auth
        """,
    "Output": "why full stats broken-lemmas json itf html graph plot history trace skeleton",
    "Limits": """
        max-time max-memory max-depth max-states timeout
        quota-backend-bytes max-request-bytes max-txn-ops
        auto-compaction-mode auto-compaction-retention
        """,
    "Long searches": "estimate save resume on",
    "Engine": """
        workers seed no-cache engine symmetry eager cover boxes diagrams certify
        no-walks uniform print-code
        """,
}
"""The group of every other option, in all commands."""


class GroupedCommand(click.Command):
    """A command whose help has a section for each group of options."""

    def format_options(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        """Write the sections. A few options stay in one list."""
        records = {
            option: record
            for option in self.get_params(ctx)
            if isinstance(option, click.Option) and (record := option.get_help_record(ctx))
        }
        scope = ctx.meta.get("scope_options", [])
        if len(records) - len(scope) <= MOST_WITHOUT_GROUPS:
            super().format_options(ctx, formatter)
            return
        titles = {option: _SCOPE if option in scope else self._group(option) for option in records}
        for title in (_SCOPE, _COMMON, *GROUPS, UNGROUPED):
            if rows := [records[option] for option in records if titles[option] == title]:
                with formatter.section(title):
                    formatter.write_dl(rows, col_max=22)

    def _group(self, option: click.Option) -> str:
        name = option.opts[0].lstrip("-")
        if "--help" in option.opts or name in COMMON.get(self.name or "", "").split():
            return _COMMON
        return next((title for title in GROUPS if name in GROUPS[title].split()), UNGROUPED)
