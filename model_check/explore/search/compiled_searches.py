"""The searches of the native engine, with the interface `Search`."""

# ruff: noqa: PLC0415  # each search loads LLVM, and a check needs only one of them

from dataclasses import replace
from functools import partial

from ionian.language.unedited import is_unedited
from ionian.model_check.explore.certify.checker.claim import Rejected
from ionian.model_check.explore.common.certificate import TooLarge
from ionian.model_check.explore.common.contract import NotCompilable, Options
from ionian.model_check.explore.common.stages import Cause, Ending, Search, Unsuited
from ionian.model_check.explore.prepare.reduction.locality import NotLocal
from ionian.model_check.explore.search.endings import ending_of
from ionian.model_check.shared.loading.conditions import claims_of
from ionian.spec.language import Protocol


def breadth_first(protocol: Protocol, options: Options) -> Ending:
    """Keep a fingerprint of each state, in memory or in the folder of `options.save`."""
    from ionian.model_check.explore.search.breadth_first import explorer, on_disk

    search = on_disk.SavedExplorer if options.save else explorer.Explorer
    return ending_of(protocol, options, search(protocol, options).run())


def covering(protocol: Protocol, options: Options) -> Ending:
    """Skip the states that a state with more messages subsumes."""
    from ionian.model_check.explore.search.covering.certificate import certificate_of_covering
    from ionian.model_check.explore.search.covering.search import CoveringSearch

    search = CoveringSearch(protocol, options)
    outcome = search.run()
    certificate = partial(certificate_of_covering, search)
    return ending_of(protocol, options, outcome, search.sampled_states(), certificate)


def boxes(protocol: Protocol, options: Options) -> Ending:
    """Keep a set of local states for each node."""
    from ionian.model_check.explore.search.boxes.certificate import certificate_of_boxes
    from ionian.model_check.explore.search.boxes.search import BoxSearch
    from ionian.model_check.explore.search.boxes.sweep import sample_of

    try:
        search = BoxSearch(protocol, options)
        outcome = search.run()
    except NotLocal as reason:
        return _without_boxes(protocol, options, reason)
    certificate = partial(certificate_of_boxes, search)
    return ending_of(protocol, options, outcome, sample_of(search.sweep), certificate)


def rounds(protocol: Protocol, options: Options) -> Ending:
    """Keep boxes, and take the rounds of the protocol one after the other."""
    from ionian.model_check.explore.search.rounds import fallback
    from ionian.model_check.explore.search.rounds.search import RoundSearch

    search = RoundSearch(protocol, options)
    try:
        outcome = search.run()
    except (Rejected, TooLarge, NotCompilable) as reason:
        if search.suspicions is not None:
            fix = fallback.fix_after_alarm(reason, protocol)
        else:  # the spec has the form for rounds, so its author is told even if no edit is known
            fix = fallback.fix_for(reason, protocol, otherwise=fallback.SMALLER_SCOPE)
        if fix:
            fallback.warn(reason.args[0], fix, protocol, options)
        return Unsuited(Cause.METHOD, reason.args[0], rounds_fix=fix, side_task=search.suspicions)
    return ending_of(protocol, options, outcome, search.sample, search.certificate)


def after_boxes(search: Search, protocol: Protocol, options: Options) -> Ending:
    """A search over states. It uses a subfolder if a search over boxes has used its folder."""
    from ionian.model_check.explore.search.boxes.journal import for_states

    return search(protocol, replace(options, save=options.save and for_states(options.save)))


def diagrams(protocol: Protocol, options: Options) -> Ending:
    """Keep sets of states as decision diagrams."""
    from ionian.model_check.explore.search.decision_diagrams import handover, search, split

    try:
        return ending_of(protocol, options, search.DiagramSearch(protocol, options).run())
    except split.Unsuited as reason:
        return handover.without_diagrams(reason)


def on_ray(protocol: Protocol, options: Options) -> Ending:
    """Divide the boxes or the states among the machines of a Ray cluster."""
    from ionian.model_check.explore.search.distributed.on_ray import explore_on_ray

    try:
        return ending_of(protocol, options, explore_on_ray(protocol, options))
    except NotLocal as reason:
        return _without_boxes(protocol, options, reason)


def _without_boxes(protocol: Protocol, options: Options, reason: NotLocal) -> Unsuited:
    warning = f"the search restarts without boxes, which is slower: {reason}"
    is_as_shipped = is_unedited(protocol.ir.place.file) and not claims_of(type(protocol))
    is_worth_telling = not is_as_shipped and not options.max_boxes
    return Unsuited(Cause.METHOD, str(reason), warning if is_worth_telling else "")
