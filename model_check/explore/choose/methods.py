"""The table of the methods: when each applies, how it searches, and the words of its reports."""

from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, replace

from ionian.language.unedited import is_unedited
from ionian.model_check.explore.choose.entries import ONE_PROCESS, why_no_diagrams
from ionian.model_check.explore.choose.rounds import why_no_rounds
from ionian.model_check.explore.common.contract import NotCompilable, Options
from ionian.model_check.explore.common.method import Method
from ionian.model_check.explore.common.stages import Entry, Search, Skipped
from ionian.model_check.explore.prepare.reduction import covering, locality
from ionian.model_check.explore.prepare.stage import Prepared, advice_at
from ionian.model_check.explore.search import compiled_searches as searches
from ionian.model_check.explore.search import program_source as programs
from ionian.spec.language import Protocol


@dataclass(frozen=True)
class Row:
    """One method. `name` is that of its searches in `fallbacks`."""

    name: str
    search: Search
    program: Callable[[Protocol, Options], str]
    obstacle: Callable[[Prepared, Entry], Skipped | None] = lambda *_: None
    reductions: tuple[str, ...] = ()
    unit: tuple[str, str] = ("state", "states")
    plain_unit: tuple[str, str] = ("state", "states")
    """The same for a reader who does not know the method."""
    remark: str = ""
    """What `--stats` says about the unit."""
    enabled: str = ""
    """If the method counts only the enabled steps of an action: the heading of that column."""
    no_estimate: str = ""
    """Why the size of an unfinished search cannot be estimated."""


def _why_no_diagrams(prepared: Prepared, entry: Entry) -> Skipped | None:
    asked = prepared.options
    reason = why_no_diagrams(prepared, entry.options)
    return Skipped(reason if asked.diagrams or reason == ONE_PROCESS else "") if reason else None


def _why_no_covering(prepared: Prepared, entry: Entry) -> Skipped | None:
    reason = covering.obstacle(entry.options, prepared.request.on)
    found = "--cover cannot be used (it is the default with --eager), which may add states"
    return Skipped(reason, warning=f"{found}: {reason}") if reason else None


def _why_no_boxes(_: Prepared, entry: Entry) -> Skipped | None:
    options = entry.options
    if options.engine != "native":
        return Skipped("only the native engine supports them")
    from ionian.model_check.explore.search.boxes import applicability, journal  # noqa: PLC0415  # they load LLVM

    if options.save and options.save.resume and journal.for_states(options.save).about.exists():
        return Skipped("the saved search did not use them")
    try:
        with suppress(NotCompilable):  # the search itself reports that
            applicability.locality_of(entry.protocol(), options)
    except locality.NotLocal as reason:
        if not isinstance(reason, locality.Unsuited) or is_unedited(reason.place.file):
            return Skipped(str(reason))
        found = f"boxes cannot be used, so the search may take far longer: {reason}"
        return Skipped(str(reason), warning=advice_at(reason.place, found, reason.instead))
    return None


_EAGER = "partial-order reduction, dead messages dropped"
_BOXES = Row(
    "boxes",
    searches.boxes,
    programs.of_boxes,
    _why_no_boxes,
    (_EAGER, "covering, boxes (depths count only the steps between boxes)"),
    unit=("box", "boxes"),
    plain_unit=("set of states", "sets of states"),
    remark="sets of states; --no-boxes counts single states",
    enabled="enabled in boxes",
    no_estimate="none for boxes; --no-boxes estimates the slower search over states",
)
METHODS = {
    Method.STATES: Row("breadth-first", searches.breadth_first, programs.of_states),
    Method.DIAGRAMS: Row(
        "diagrams",
        searches.diagrams,
        programs.of_diagrams,
        _why_no_diagrams,
        remark="in decision diagrams",
        enabled="enabled",
        no_estimate="none for decision diagrams; --no-diagrams estimates a slower search",
    ),
    Method.EAGER: Row(
        "breadth-first", searches.breadth_first, programs.of_states, reductions=(_EAGER,)
    ),
    Method.COVERING: Row(
        "covering",
        searches.covering,
        programs.of_covering,
        _why_no_covering,
        (_EAGER, "covering (depths leave out steps that only send)"),
    ),
    Method.BOXES: _BOXES,
    Method.ROUNDS: replace(
        _BOXES,
        name="rounds",
        search=searches.rounds,
        program=programs.of_rounds,
        obstacle=why_no_rounds,
        reductions=(*_BOXES.reductions, "round by round"),
        enabled="taken in sampled runs",
    ),
}
