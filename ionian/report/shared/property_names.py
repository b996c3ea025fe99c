"""Names the properties of a passing verdict, on the lines below it."""

from collections.abc import Collection

from rich.console import Console

from ionian.language import ir
from ionian.language.errors import is_shipped
from ionian.model_check.shared.words.wording import listed, summary_of
from ionian.report.shared.printing import put
from ionian.shipped_proofs.properties import records_of
from ionian.spec.language import Protocol

_NAMED = 5
"""As many as Figure 3 of the Raft paper has."""
_MAX_NAMED = 8


def in_order(spec: type[Protocol], names: Collection[str]) -> list[ir.Property]:
    """The properties with these names: the paper's, then the user's, then the rest, then lemmas."""
    of_paper = [record.name for record in records_of(spec)]

    def rank(stated: ir.Property) -> tuple[int, bool, bool]:
        place = of_paper.index(stated.name) if stated.name in of_paper else len(of_paper)
        return place, bool(stated.topic), is_shipped(stated.place.file)

    return sorted((each for each in spec.ir.properties if each.name in names), key=rank)


def print_property_names(
    out: Console, protocol: Protocol | None, names: Collection[str], *, full: bool
) -> None:
    """Print the first few names. With `full`, print all, each with its sentence."""
    if protocol is None:
        return
    found = in_order(type(protocol), names)
    if full and found:
        put(out, "checked:", 0)
        for stated in found:
            put(out, ": ".join(filter(None, [stated.name, summary_of(stated.doc)])), 2)
        return
    # Whoever has added a property to a shipped spec wants to see that it was checked.
    own = [n for n, p in enumerate(found, start=1) if not (p.topic or is_shipped(p.place.file))]
    count = min(max([_NAMED, *own]), _MAX_NAMED)
    shown = [stated.name for stated in found]
    if len(shown) > count + 1:
        shown[count:] = [f"{len(shown) - count} more (--full lists all)"]
    print_names(out, shown)


def print_names(out: Console, names: Collection[str]) -> None:
    """Print names below a verdict, if there are any."""
    if names:
        put(out, f"checked: {listed(names)}", 0)
