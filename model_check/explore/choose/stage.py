"""The stage `choose`: the ordered list of searches."""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from ionian.model_check.explore.choose.compiled import scheduled
from ionian.model_check.explore.choose.entries import entry_of
from ionian.model_check.explore.choose.methods import METHODS
from ionian.model_check.explore.choose.rounds import with_all_invariants
from ionian.model_check.explore.common.contract import Options, unreduced
from ionian.model_check.explore.common.method import Method
from ionian.model_check.explore.common.stages import Cause, Entry, Skipped
from ionian.model_check.explore.prepare.stage import Prepared
from ionian.model_check.explore.search.compiled_searches import after_boxes, on_ray
from ionian.model_check.explore.search.interpreted_searches import interpreted, search_after_audit


def choose(prepared: Prepared) -> list[Entry]:
    """The searches to try, the cheapest first."""
    options, entries = prepared.options, list[Entry]()
    if options.engine == "native":
        entries += compiled_entries(prepared)
    if not (options.save or prepared.request.on):  # only the native engine has these
        entries += _by_method(prepared, replace(options, engine="interpreter"))
    return [*entries, _after_failed_audit(prepared)]


def compiled_entries(prepared: Prepared) -> list[Entry]:
    """The part of the list that the native engine runs."""
    return scheduled(prepared, list(_by_method(prepared, prepared.options)))


def _by_method(prepared: Prepared, asked: Options) -> Iterator[Entry]:
    """An entry for each method that applies. It knows why the stronger ones do not."""
    skipped: dict[Method, Skipped] = {}
    for method in asked.methods():
        if method is Method.EAGER and asked.cover and Method.COVERING not in skipped:
            continue  # it would fail wherever covering has
        entry = _entry(prepared, asked, method)
        if obstacle := METHODS[method].obstacle(prepared, entry):
            skipped[method] = obstacle
            continue
        warnings = tuple(each.warning for each in skipped.values() if each.warning)
        yield replace(entry, skipped=dict(skipped), warnings=warnings)
        skipped.pop(Method.COVERING, None)


def _entry(prepared: Prepared, asked: Options, method: Method) -> Entry:
    request, row, options = prepared.request, METHODS[method], asked.at(method)
    if method is Method.STATES and asked.eager:  # a folder holds only one kind of search
        options = replace(options, save=None)
    if asked.engine == "interpreter":
        return entry_of(prepared, "interpreter", request.search or interpreted, options)
    if method is Method.ROUNDS:
        options = with_all_invariants(prepared, options)
    search = on_ray if request.on else request.search or row.search
    if asked.boxes and method < Method.BOXES:
        search = partial(after_boxes, search)
    return entry_of(prepared, row.name, search, options)


def _after_failed_audit(prepared: Prepared) -> Entry:
    options = replace(unreduced(prepared.options), engine="interpreter", audit=False)
    search = partial(search_after_audit, prepared.request.search or interpreted)
    return replace(entry_of(prepared, "interpreter", search, options), only_after=Cause.AUDIT)
