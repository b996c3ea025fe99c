"""Names the field and its type, if the code changes a new field for which no shape is inferred.

Such a field counts as a constant, and `values/writes.py` refuses the change. That file sees only
the dict or the object, so its advice would be to copy it. This one only rewords the refusal.
"""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager

from ionian.model_check.prove_code.code.assignments import declared_type
from ionian.model_check.prove_code.shapes.constants import held_by
from ionian.model_check.prove_code.shapes.inference import NoShape, label_of, shape_of_field
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.writes import ConstantChanges, Slot
from ionian.model_check.prove_code.views.drafts import name_of_type


@contextmanager
def naming_new_fields(drafts: Mapping[str, str], offers_drafts: bool) -> Iterator[None]:
    """Encloses an obligation. `drafts` has a builder for each new field, by its label."""
    try:
        yield
    except ConstantChanges as refusal:
        for field in now.run.writes.constant_fields():
            label = label_of(type(field.thing), field.name)
            if label in drafts and _is_changed(field, refusal):
                refusal.reason = f"{label} changes, but {_why_constant(field)}"
                refusal.advice = now.run.advice
                refusal.to_write = drafts[label] if offers_drafts else ""
        raise


def _is_changed(field: Slot, refusal: ConstantChanges) -> bool:
    if refusal.field:
        return field.thing is refusal.thing and field.name == refusal.field
    return any(part is refusal.thing for part in held_by(field.value))


def _why_constant(field: Slot) -> str:
    declared = declared_type(type(field.thing), field.name)
    if declared is None:
        return "it has no annotation, and no shape is inferred from its first value"
    try:
        shape_of_field(declared, (), None)
    except NoShape, NameError, RecursionError:
        return f"its type `{name_of_type(declared)}` has no shape"
    return "counts as a constant"
