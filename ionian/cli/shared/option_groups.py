"""Groups the options in a command's help: the common ones first, the engine's switches last."""

import re
import textwrap
from collections.abc import Iterator, Mapping, Sequence

import click

from ionian.cli.shared.short_help import TwoLevelHelp, first_sentence, wants_short_help

_SCOPE = "Cluster size"
_COMMON = "Common options"
UNGROUPED = "Other options"
MAX_WITHOUT_GROUPS = 6
_MAX_BRIEF_CHARACTERS = 70
_LOWER_BOUND = r"x>=?[01]\b"

COMMON = {
    "check": "thorough without witness invariant property max-time watch",
    "break": "rule",
    "simulate": "runs max-depth max-time seed",
    "prove": "liveness invariant property without suggest",
    "why": "spec full liveness",
    "explore": "open port",
    "tla": "o refines",
    "bmc": "max-depth without max-time",
    "induct": "property k",
    "refine": "without max-time",
    "impl": "quick against same keep-proof nodes seeds watch",
    "grade": "seed full html",
    "grade-all": "csv submission max-time workers no-sandbox",
    "run": "nodes faults runs seed",
    "linearize": "model",
    "latency": "topology nodes",
    "inspect": "compare may-pause",
    "serve": "local name data-dir listen-client-urls",
}
"""The options that most users of a command need. `impl` is `prove impl` and `refine impl`."""

GROUPS = {
    "Input": "format initial-values key missing-key",
    "What to check": """
        strict no-proof no-recovery without quorums property liveness constraint no-deadlock unfair
        from at action membership-changes candidates max-set-size waive variant call
        accept-slower load
        """,
    "Runs": """
        duration model clients leases drift clock-error real virtual kills
        fsync jitter operations crashes set
        """,
    "Cluster": """
        initial-cluster initial-cluster-state initial-cluster-token election-timeout restore skip
        salvage on-difference accept-replay
        """,
    "Addresses": """
        host advertise-client-urls listen-client-http-urls listen-metrics-urls
        listen-peer-urls initial-advertise-peer-urls
        """,
    "TLS": """
        cert-file key-file trusted-ca-file client-cert-auth insecure
        peer-cert-file peer-key-file peer-trusted-ca-file peer-client-cert-auth
        """,
    "Output": """
        full show stats broken-lemmas json csv itf html graph smt plot history trace skeleton
        save-hints
        """,
    "Limits": """
        max-time max-memory max-depth max-states timeout
        quota-backend-bytes max-request-bytes max-txn-ops
        auto-compaction-mode auto-compaction-retention
        """,
    "Long searches": "estimate save resume on",
    "Engine": """
        workers seed no-cache engine symmetry eager cover boxes no-rounds diagrams certify
        no-walks uniform print-code
        """,
}
"""The group of every other option, in all commands."""


def help_record(option: click.Option, ctx: click.Context) -> tuple[str, str] | None:
    """An option's usage and meaning, without click's type names and obvious lower bounds."""
    if (record := option.get_help_record(ctx)) is None:
        return None
    usage, meaning = record
    meaning = re.sub(rf" *\[{_LOWER_BOUND}\]|; {_LOWER_BOUND}|{_LOWER_BOUND}; ", "", meaning)
    return re.sub("INTEGER( RANGE)?", "N", usage), meaning


def _brief(meaning: str) -> str:
    return meaning if len(meaning) <= _MAX_BRIEF_CHARACTERS else first_sentence(meaning)


class GroupedCommand(TwoLevelHelp):
    """A command whose help has a section for each group of options."""

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        """Keep the arguments as they were written, because click does not, and parse them."""
        ctx.meta["words"] = list(args)
        return super().parse_args(ctx, args)

    def format_options(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        """Write the sections. A few options stay in one list."""
        records = {
            option: record
            for option in self.get_params(ctx)
            if isinstance(option, click.Option) and (record := help_record(option, ctx))
        }
        if wants_short_help(ctx):
            self._format_usual(records, ctx.meta.get("scope_options", []), formatter)
            return
        for title, options in self._sections(list(records), ctx.meta.get("scope_options", [])):
            if options:
                with formatter.section(title):
                    formatter.write_dl([records[option] for option in options], col_max=22)

    def _format_usual(
        self,
        records: Mapping[click.Option, tuple[str, str]],
        scope: Sequence[click.Option],
        formatter: click.HelpFormatter,
    ) -> None:
        """Write the names of the scope's options, and the usual options in brief."""
        if scope:
            sizes = f"{_SCOPE}: {', '.join(option.opts[0] for option in scope)}"
            lines = textwrap.fill(
                sizes, formatter.width, subsequent_indent="  ", max_lines=2, break_on_hyphens=False
            )
            formatter.write(f"\n{lines}\n")
        own = {o.opts[0].lstrip("-"): row for o, row in records.items() if o in self.params}
        names = [*COMMON.get(self.name or "", "").split(), "json"]
        if len(own) < MAX_WITHOUT_GROUPS:
            names += own
        if usual := [own.pop(name) for name in names if name in own]:
            with formatter.section(_COMMON):
                rows = [(usage, _brief(meaning)) for usage, meaning in usual]
                formatter.write_dl(rows, col_max=22)

    def _sections(
        self, options: Sequence[click.Option], scope: Sequence[click.Option]
    ) -> Iterator[tuple[str, Sequence[click.Option]]]:
        """Each title with its options, in the order of the tables above."""
        yield _SCOPE, scope
        left = {option.opts[0].lstrip("-"): option for option in options if option not in scope}
        common = COMMON.get(self.name or "", "")
        if len(left) <= MAX_WITHOUT_GROUPS:
            first = [left.pop(name) for name in common.split() if name in left]
            yield "Options", [*first, *left.values()]
            return
        for title, names in {_COMMON: f"{common} h help", **GROUPS}.items():
            yield title, [left.pop(name) for name in names.split() if name in left]
        yield UNGROUPED, list(left.values())
