"""Makes an entry of the list, and says why the options rule out decision diagrams."""

import functools
from functools import partial

from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.common.cost import is_costly
from ionian.model_check.explore.common.stages import Entry, Search
from ionian.model_check.explore.common.temporal import wanted
from ionian.model_check.explore.prepare.normal_form.steps import searched
from ionian.model_check.explore.prepare.stage import Prepared
from ionian.platforms.time_limit import TimeLimit

ONE_PROCESS = "--save, --resume and --on ray cannot use decision diagrams"
_SHORT_SAVED_SEARCH = 60.0


def entry_of(prepared: Prepared, name: str, search: Search, options: Options) -> Entry:
    """A search with these options, its form of the spec, and its time limit."""
    protocol = functools.cache(partial(searched, prepared.protocol, options))
    # A saved search must get further each time. So a short limit leaves out its preparation, and
    # the timer interrupts it only within an expensive state.
    is_short = options.save is not None and (options.max_time or 0) < _SHORT_SAVED_SEARCH
    is_plain = options.times_preparation and options.save is None
    limit = TimeLimit(
        options.max_time,
        counts_preparation=options.times_preparation and not is_short,
        interrupts_search=is_plain or is_costly(protocol()),
    )
    return Entry(name, search, options, protocol, limit)


def why_no_diagrams(prepared: Prepared, options: Options) -> str:
    """Why the options rule out decision diagrams; empty if they do not."""
    used = {"--no-eager": prepared.options.eager, "--no-symmetry": options.symmetry}
    switches = " ".join(switch for switch, is_needed in used.items() if is_needed)
    reasons = (
        (options.engine != "native", "only the native engine supports them"),
        (switches, f"they allow no reductions; add {switches}"),
        (options.save or prepared.request.on, ONE_PROCESS),
        (options.max_depth is not None, "they take many steps at once; leave --max-depth out"),
        (options.constraints, "they take many steps at once; leave --constraint out"),
        (options.refinement, "they cannot check a refinement"),
        (
            prepared.request.search or wanted(prepared.protocol, options),
            "liveness needs an explicit-state search; select a safety --property",
        ),
    )
    return next((reason for applies, reason in reasons if applies), "")
