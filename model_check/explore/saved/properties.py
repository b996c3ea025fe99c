"""Lets a saved search resume after its spec has gained properties.

The saved states were never tested for a new property, and the reductions depend on what the
properties read. So the search continues without it, and its result says so. If the property is the
user's own, the result cannot pass. One that a release has added does not change the status.

If a release has corrected a witness, the search continues with the former body (`former_specs.py`).
What that body reaches says nothing about the present one, so the result does not count it.
"""

from collections.abc import Collection

from ionian.language.introspection.parse_record import reading_of
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.common.ir_copies import with_ir
from ionian.model_check.explore.saved.former_specs import former_spec
from ionian.model_check.explore.saved.options import (
    PROPERTY_NAMES,
    asked_of,
    has_former_witnesses,
    has_ties_in_lists,
)
from ionian.model_check.explore.saved.spec_digest import (
    added_by_releases,
    spec_digest,
    without_added,
    without_properties,
)
from ionian.model_check.shared.running.derived import instance_like
from ionian.model_check.shared.words.caveats import Caveat, naming
from ionian.spec.language import IonianError, Protocol


def property_names(protocol: Protocol) -> list[str]:
    """What a new folder records: the properties before any stage has removed some."""
    claims = (*reading_of(type(protocol)).ir.properties, *protocol.ir.properties)
    names = {claim.name for claim in claims}
    return sorted(names.difference(getattr(protocol, "__unsaved__", ())))


def unsaved_properties(protocol: Protocol, options: Options) -> list[str]:
    """The properties that are newer than the search that the options resume, if any."""
    if not (options.save and options.save.resume and (asked := asked_of(options.save))):
        return []
    saved = asked.get(PROPERTY_NAMES, [p.name for p in without_added(protocol).properties])
    names = [claim.name for claim in protocol.ir.properties if claim.name not in saved]
    for name in (*(options.properties or ()), *options.constraints):
        if name in names:
            raise IonianError(
                f"{options.save.folder} was saved without `{name}`; start a new search to check it"
            )
    return names


def skipped_properties(protocol: Protocol, options: Options) -> tuple[str, ...]:
    """Those `unsaved_properties` that a new search with the same options would check."""
    unsaved = unsaved_properties(protocol, options)
    return tuple(
        claim.name
        for claim in protocol.ir.properties
        if claim.name in unsaved and claim.kind not in ("constraint", "may_end")
        # A search for chosen properties still looks for all witnesses.
        if options.properties is None or claim.kind == "witness"
    )


def corrected_properties(protocol: Protocol, options: Options) -> list[str]:
    """The properties that have another body in a resumed search: witnesses, and their callers."""
    if not (options.save and options.save.resume and has_former_witnesses(options.save)):
        return []
    spec = type(protocol)
    former = {claim.name: spec_digest(claim) for claim in former_spec(spec).ir.properties}
    return [claim.name for claim in spec.ir.properties if spec_digest(claim) != former[claim.name]]


def unsaved_caveats(
    protocol: Protocol, names: tuple[str, ...], sought: Collection[str] = ()
) -> tuple[Caveat, ...]:
    """An upgrade of Ionian must not fail a check, but a user's unchecked property must.

    `sought` are the witnesses of the search. One of these is unsaved only if it was corrected.
    """
    added = added_by_releases(protocol).union(sought)
    own = [name for name in names if name not in added]
    shipped = [name for name in names if name in added]
    what = "not checked, because the search was saved without them"
    fix = "start a new search"
    return (*naming("skipped", what, own, fix, "not_green"), *naming("skipped", what, shipped, fix))


def with_saved_properties(protocol: Protocol, options: Options) -> Protocol:
    """The protocol as a resumed search knows it: above all, without `unsaved_properties`."""
    if options.save and options.save.resume and has_former_witnesses(options.save):
        former = former_spec(type(protocol), with_ties=has_ties_in_lists(options.save))
        protocol = protocol if former is type(protocol) else instance_like(protocol, former)
    if names := unsaved_properties(protocol, options):
        return with_ir(protocol, without_properties(protocol.ir, names), __unsaved__=names)
    return protocol
