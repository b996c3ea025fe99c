"""The stage `prepare`: all that is decided once, whichever search answers."""

from dataclasses import dataclass, replace

from ionian.language import ir
from ionian.language.errors import short_path
from ionian.language.unedited import is_unedited
from ionian.model_check.explore.common.contract import BACKENDS, ENGINES, Options
from ionian.model_check.explore.common.cost import is_affordable
from ionian.model_check.explore.common.ir_copies import with_ir
from ionian.model_check.explore.common.scope_lists import ScopeList
from ionian.model_check.explore.common.stages import Request
from ionian.model_check.explore.common.temporal import wanted
from ionian.model_check.explore.prepare.decided_properties import Decided, decide_properties
from ionian.model_check.explore.prepare.normal_form.steps import normalized
from ionian.model_check.explore.prepare.reduction.message_sets import obstacles, received_sets
from ionian.model_check.explore.prepare.reduction.messages import message_sets
from ionian.model_check.explore.saved.options import is_as_written, lacks_counts, lacks_forms
from ionian.model_check.explore.saved.spec_digest import added_by_releases, without_added
from ionian.model_check.shared.running.history import projected, unread_history, without_history
from ionian.model_check.shared.running.trace import Trace
from ionian.model_check.shared.verdicts.verdict import check_names, properties_of
from ionian.platforms.progress import announce
from ionian.spec.language import IonianError, Protocol, State


@dataclass(frozen=True)
class Prepared:
    """A valid request, and what is left to search for."""

    request: Request
    protocol: Protocol
    """The spec without the properties that are already decided."""
    options: Options
    decided: Decided
    untested_rules: tuple[str, ...]
    warnings: tuple[str, ...]
    """Why a set of messages is not reduced."""


def prepare(request: Request) -> Prepared:
    """Decide which reductions apply. Raises IonianError for options that do not fit the spec."""
    protocol, options, save = request.protocol, request.options, request.options.save
    _check_options(options)
    check_cluster(options.engine, request.on)
    untested = () if options.refinement else ScopeList.of(type(protocol)).untested(protocol.scope)
    decided = decide_properties(request)
    protocol, options = decided.rest_of(protocol, options)
    ignored = ignored_history(protocol, options)
    options = replace(
        options,
        ignored=ignored,
        start=_first_states(protocol, ignored, request.start),
        certify=not why_not_certified(request),
        audit=not options.only_violations and is_affordable(protocol, options),
        as_written=save is not None and save.resume and is_as_written(save),
        with_counts=not (save is not None and save.resume and lacks_counts(save)),
        all_forms=not (save is not None and save.resume and lacks_forms(save)),
    )
    warnings = tuple(_lost_sets(protocol, options)) if options.eager else ()
    for warning in warnings:
        announce(warning)
    return Prepared(request, protocol, options, decided, untested, warnings)


def without_lost_reductions(request: Request) -> Request:
    """Turn `eager` off if only a new shipped property prevents it. An older call must not fail."""
    protocol, options = request.protocol, request.options
    if not options.eager or (original := without_added(protocol)) is protocol.ir:
        return request
    names = added_by_releases(protocol)
    read = ir.reads(*(claim for claim in protocol.ir.properties if claim.name in names))
    if all(protocol.ir.variable(name).kind == "history" for name in read):
        return request  # history holds no messages, and the test below takes a while
    _check_options(options)  # a conflict with `eager` is an error, whatever the spec has gained
    before, now = (
        message_sets(normalized(each, options.cover), options)
        for each in (with_ir(protocol, original), protocol)
    )
    if now or not before:
        return request
    announce(f"no message is dropped, because a new property of {original.name} reads them")
    return replace(request, options=replace(options, eager=False, cover=False, boxes=False))


def why_not_certified(request: Request) -> str:
    """The option that rules out a certificate, in words; empty if there is none."""
    if not request.options.certify:
        return "--no-certify skips the check of the certificate"
    if request.options.save and request.options.save.resume:
        return "a resumed search makes no certificate"
    return f"a search on {request.on} makes no certificate" if request.on else ""


def ignored_history(protocol: Protocol, options: Options) -> tuple[str, ...]:
    """The history to leave out: what the caller names, or else all that no property reads."""
    return options.ignored or unread_history(protocol.ir, *evaluated(protocol, options))


def _first_states(
    protocol: Protocol, ignored: tuple[str, ...], start: Trace | None
) -> tuple[State, ...] | None:
    if start is None:
        return None
    return (projected(start.states[-1], without_history(protocol, ignored)),)


def _lost_sets(protocol: Protocol, options: Options) -> list[str]:
    """A warning for each set of messages that the user's lines keep from being reduced.

    Raises IonianError if no set is left.
    """
    as_written = protocol
    if not options.as_written:
        protocol = normalized(protocol, options.cover)
    causes, warnings = list(obstacles(protocol.ir, options)), []
    for name in sorted(received_sets(protocol.ir)):
        own = [cause for cause in causes if cause.variable == name]
        if own and not any(is_unedited(cause.place.file) for cause in own):
            found = f"`{name}` is not reduced, so the search may take far longer: {own[0].found}"
            warnings.append(advice_at(own[0].place, found, own[0].instead))
    if not message_sets(protocol, options):
        raise _nothing_to_reduce(as_written, options)
    return warnings


def _nothing_to_reduce(protocol: Protocol, options: Options) -> IonianError:
    name = protocol.ir.name
    if not options.cover and message_sets(normalized(protocol, True), replace(options, cover=True)):
        return IonianError(
            f"the sets of messages of {name} can be reduced only with covering, because its guards "
            "do more than receive one message. Use --cover, or --no-eager to keep all messages."
        )
    return IonianError(
        f"--eager drops dead messages, but {name} has no set of messages."
        " Leave --eager and --cover out; if the spec uses them by default, add --no-eager."
        " In a set of messages, steps only add members (`self.sent |= {m}`), "
        "and only receive them (`require(m in self.sent)`)."
        " No constraint reads it, and no further message can repair a violated property."
    )


def advice_at(place: ir.Place, found: str, instead: str) -> str:
    """A warning about a line of the spec that prevents a reduction."""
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
    # A witness that a release has added must not enlarge a search for other properties. It is left
    # out together with the history that only it would read.
    added = added_by_releases(protocol)
    names |= {p.name for p in protocol.ir.of_kind("witness") if p.name not in added}
    return [
        p
        for p in protocol.ir.properties
        if p.name in names or (p.kind == "may_end" and options.deadlock)
    ]


def check_cluster(engine: str, on: str | None) -> None:
    """Reject an unknown kind of cluster, or an engine that cannot use one."""
    check_names("backend", () if on is None else (on,), BACKENDS)
    if on and engine != "native":
        raise IonianError(f"only the native engine explores on Ray; leave --engine {engine} out")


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
            "--eager and --max-depth cannot be combined: the reduction makes runs longer, "
            "so the limit would hide states. Leave one of them out."
        )
    if options.eager and options.deadlock:
        raise IonianError(
            "--eager would hide deadlocks: it sends every message at once, even one for which a "
            "node could wait forever. Add --no-eager."
        )
