"""Decides how to search, once, from the spec and the options alone.

Only what a search discovers leads to another search. `check.py` has those cases.
"""

from __future__ import annotations

from dataclasses import dataclass, replace

from ionian.model_check.explore.common.contract import Options, Save
from ionian.model_check.explore.common.temporal import wanted
from ionian.model_check.explore.prepare.normal_form.steps import respelled, searched
from ionian.model_check.explore.prepare.reduction.covering import obstacle
from ionian.model_check.explore.prepare.reduction.locality import NotLocal, Unsuited
from ionian.model_check.explore.prepare.reduction.message_sets import hindrances, received_sets
from ionian.model_check.explore.prepare.reduction.messages import message_sets
from ionian.model_check.explore.search.audit.reference import is_affordable
from ionian.model_check.shared.running.history import unread_history
from ionian.model_check.shared.verdicts.verdict import check_names, properties_of
from ionian.spec.language import IonianError, Protocol, ir
from ionian.spec.language.errors import is_shipped, short_path

ENGINES = ("native", "interpreter")
ONE_PROCESS = "--save, --resume and --on ray have no diagrams"


@dataclass(frozen=True)
class Plan:
    """The options that a search will use. `warnings` say where they differ from those asked for."""

    options: Options
    warnings: tuple[str, ...]
    no_boxes: str
    """Why the search goes state by state, although boxes were asked for."""
    no_diagrams: str = ""
    """The same for diagrams."""


def plan(protocol: Protocol, asked: Options, on: str | None, gave_up: str = "") -> Plan:
    """Choose the reductions and the audit. Raises IonianError for options that do not fit.

    `gave_up` is the reason why a search over boxes has ended without a verdict.
    """
    _check_options(asked)
    options, warnings = asked, []
    ignored = unread_history(protocol.ir, *evaluated(protocol, options))
    options = replace(options, ignored=ignored, audit=is_affordable(protocol, options))
    options = replace(options, as_written=_is_as_written(options.save))
    if options.eager:
        warnings += _lost_sets(protocol, options)
    no_boxes = ""
    if options.boxes:
        options, no_boxes = _boxes_if_possible(protocol, options, gave_up, warnings)
    if options.cover and not options.boxes and (reason := obstacle(options, on)):
        options = replace(options, cover=False)
        warnings.append(f"no covering, so more states: {reason}")
    no_diagrams = "" if options.diagrams is False else _against_diagrams(protocol, options, on)
    if no_diagrams:
        options = replace(options, diagrams=False)
    is_worth_saying = asked.diagrams or no_diagrams == ONE_PROCESS
    return Plan(options, tuple(warnings), no_boxes, no_diagrams if is_worth_saying else "")


def _against_diagrams(protocol: Protocol, options: Options, on: str | None) -> str:
    """The option that rules diagrams out, in words; empty if there is none."""
    reasons = (
        (options.engine != "native", "only the native engine has them"),
        (options.eager, "they keep all states; add --no-eager"),
        (options.save or on, ONE_PROCESS),
        (options.symmetry, "they keep all states; add --no-symmetry"),
        (options.max_depth is not None, "they take many steps at once; leave --max-depth out"),
        (options.constraints, "they take many steps at once; leave --constraint out"),
        (options.refinement, "they check no refinement"),
        (wanted(protocol, options), "liveness needs single states; choose a --property of safety"),
    )
    return next((reason for applies, reason in reasons if applies), "")


def _boxes_if_possible(
    protocol: Protocol, options: Options, gave_up: str, warnings: list[str]
) -> tuple[Options, str]:
    """The options with boxes; or without them, and the reason. It may add to `warnings`."""
    save, without = options.save, replace(options, boxes=False)
    if options.engine != "native":
        return without, "only the native engine has them"
    from ionian.model_check.explore.search.boxes import journal, premise  # noqa: PLC0415  # it loads LLVM

    inner = journal.for_states(save) if save else None
    if gave_up:
        if not is_shipped(protocol.ir.place.file):
            warnings.append(f"the search begins again without boxes, which is slower: {gave_up}")
        return replace(without, save=inner), gave_up
    if save and save.resume and inner and inner.about.exists():
        return replace(without, save=inner), "the saved search has none"
    try:
        premise.locality_of(searched(protocol, options), options)
    except NotLocal as reason:
        if isinstance(reason, Unsuited) and not is_shipped(reason.place.file):
            found = f"no boxes, so the search may take far longer: {reason}"
            warnings.append(_advice(reason.place, found, reason.instead))
        return without, str(reason)
    return options, ""


def _is_as_written(save: Save | None) -> bool:
    if save is None or not save.resume:
        return False
    from ionian.model_check.explore.search.storing import saved  # noqa: PLC0415  # it loads LLVM

    return saved.is_as_written(save)


def _lost_sets(protocol: Protocol, options: Options) -> list[str]:
    """A warning for each set of messages that the user's lines keep from being reduced.

    Raises IonianError if no set is left.
    """
    if not options.as_written:
        protocol = respelled(protocol, options.cover)
    causes, warnings = list(hindrances(protocol.ir, options)), []
    for name in sorted(received_sets(protocol.ir)):
        own = [cause for cause in causes if cause.variable == name]
        if own and not any(is_shipped(cause.place.file) for cause in own):
            found = f"`{name}` is not reduced, so the search may take far longer: {own[0].found}"
            warnings.append(_advice(own[0].place, found, own[0].instead))
    if not message_sets(protocol, options):
        raise IonianError(
            f"--eager drops dead messages, but {protocol.ir.name} has no set of messages."
            " Leave --eager and --cover out; if the spec uses them by default, add --no-eager."
            " In a set of messages, steps only add members (`self.sent |= {m}`), "
            "and only receive them (`require(m in self.sent)`)."
            " No constraint reads it, and no further message can mend a violated property."
        )
    return warnings


def _advice(place: ir.Place, found: str, instead: str) -> str:
    return f"{short_path(place.file)}:{place.line}: {found}. Instead, {instead}."


def evaluated(protocol: Protocol, options: Options) -> list[ir.Property | ir.Refinement]:
    """The properties of all kinds, or the mapping, on which the result of a search depends."""
    if options.refinement is not None:
        return [r for r in protocol.ir.refinements if r.name == options.refinement]
    names = {
        *(properties_of(protocol) if options.properties is None else options.properties),
        *options.constraints,
        *wanted(protocol, options),
    }
    return [
        p
        for p in protocol.ir.properties
        if p.name in names or p.kind == "witness" or (p.kind == "may_end" and options.deadlock)
    ]


def _check_options(options: Options) -> None:
    """Reject an unknown engine, a limit below 1, and `eager` with a depth limit or deadlocks."""
    check_names("engine", (options.engine,), ENGINES)
    workers, max_depth, max_memory = options.workers, options.max_depth, options.max_memory
    if (
        workers < 1
        or (max_depth is not None and max_depth < 0)
        or (max_memory is not None and max_memory < 1)
    ):
        raise IonianError(
            f"workers ({workers}) and max_memory ({max_memory}) must be at least 1, "
            f"max_depth ({max_depth}) at least 0"
        )
    if options.save and options.engine != "native":
        raise IonianError(
            f"only the native engine saves a search; leave --engine {options.engine} out"
        )
    if options.eager and max_depth is not None:
        raise IonianError(
            "--eager and --max-depth do not go together: the reduction makes runs longer, "
            "so the limit would hide states. Leave one of them out."
        )
    if options.eager and options.deadlock:
        raise IonianError(
            "--eager would hide deadlocks: it sends every message at once, also one for which a "
            "node may wait in vain. Add --no-eager."
        )
