"""Finds the obligations that `ionian prove impl --call NAME` selects.

After an edit of one handler, a user may want only its obligations, without the wait for a whole
proof. Such a run ends as `partly_proved` at best.
"""

import textwrap
from collections.abc import Sequence

from ionian.language.errors import did_you_mean
from ionian.model_check.prove_code.proving.obligations import Obligation, ProofTarget
from ionian.spec.language import IonianError

_WIDTH = 78


def selected(target: ProofTarget, calls: Sequence[str]) -> list[Obligation]:
    """The obligations of these calls, in the order of the proof. Without calls, all of them.

    `tick` selects both `tick, leading` and `tick, not leading`. A method without an obligation of
    its own name, such as `step`, selects those that the scope lists for it.

    Raises:
        IonianError: A call selects nothing.
    """
    if not calls or target.is_unreadable:
        return target.obligations
    names = {each.name for call in calls for each in _of_call(target, call)}
    return [each for each in target.obligations if each.name in names]


def _of_call(target: ProofTarget, call: str) -> list[Obligation]:
    wanted = set(_parts(call))
    by_name = [each for each in target.obligations if wanted <= set(_parts(each.name))]
    by_method = [each for each in target.obligations if call in each.methods]
    if found := by_name or by_method:
        return found
    known = dict.fromkeys(part for each in target.obligations for part in _parts(each.name))
    names = textwrap.fill("; ".join(known), _WIDTH, initial_indent="  ", subsequent_indent="  ")
    raise IonianError(
        f"the proof of {target.name} has no call {call!r}{did_you_mean(call, known) or '.'}\n"
        f"Write one of these, or several with commas to narrow the choice:\n{names}"
    )


def _parts(name: str) -> list[str]:
    return [part.strip() for part in name.split(",")]
