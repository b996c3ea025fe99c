"""One aligned line for each scope of a check. A line begins with the options that select it."""

from collections.abc import Sequence
from dataclasses import replace

from rich.console import Console

from ionian.model_check.checking.further_walks import Walked
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.shared.running.trace import Origin, scope_option
from ionian.model_check.shared.words.wording import counted
from ionian.report.model_checking.check import print_search, print_warnings, search_in_a_line
from ionian.report.shared.printing import print_origin, put
from ionian.report.shared.size_labels import sizes_in_order
from ionian.spec.language import Scope


def print_searches(
    out: Console, results: Sequence[Result], *, stats: bool, shown: set[str]
) -> None:
    """Print the spec with the sizes that all searches share, and then a line for each search."""
    if stats or len(results) < 2:
        for result in results:
            print_search(out, result, stats=stats, shown=shown, marks_unfinished=True)
        return
    origins = [result.origin for result in results]
    varying = _varying(origins)
    shared = {name: size for name, size in origins[0].scope.sizes.items() if name not in varying}
    print_origin(out, replace(origins[0], scope=Scope(**shared)))
    _print_rows(out, origins, varying, [search_in_a_line(result) for result in results])
    for result in results:
        print_warnings(out, result, shown)


def print_walks(out: Console, walked: Sequence[Walked]) -> None:
    """Print a line for each scope in which random walks have found nothing."""
    origins = [each.origin for each in walked]
    _print_rows(out, origins, _names(origins), [_walks_in(each) for each in walked])


def _walks_in(walked: Walked) -> str:
    parts = [counted(walked.walks, "walk")]
    if walked.constraints:
        parts.append(counted(len(walked.constraints), "constraint"))
    return ", ".join(filter(None, [*parts, walked.unfinished]))


def _names(origins: Sequence[Origin]) -> list[str]:
    return list(dict.fromkeys(name for origin in origins for name in sizes_in_order(origin)))


def _varying(origins: Sequence[Origin]) -> list[str]:
    sizes = [origin.scope.sizes for origin in origins]
    return [name for name in _names(origins) if len({each.get(name) for each in sizes}) > 1]


def _print_rows(
    out: Console, origins: Sequence[Origin], names: Sequence[str], texts: Sequence[str]
) -> None:
    """Each text begins with a count, and these are aligned too."""
    columns = [_column(origins, name) for name in names]
    rows = (" ".join(cells).rstrip() for cells in zip(*columns, strict=True))
    options = [f"{row or 'as above'}:" for row in rows]
    counts = [text.partition(" ")[0] for text in texts]
    for option, count, text in zip(options, counts, texts, strict=True):
        padding = " " * (max(map(len, counts)) - len(count))
        put(out, f"{option.ljust(max(map(len, options)))} {padding}{text}", 0, style="dim")


def _column(origins: Sequence[Origin], name: str) -> list[str]:
    """The option for a size in each scope. It is blank for a switch that is off."""
    cells = []
    for origin in origins:
        size = origin.sizes_as_options().get(name)
        cells.append("" if size is None else f"{scope_option(name, origin.protocol)} {size}")
    return [cell.ljust(max(map(len, cells))) for cell in cells]
