"""Resumes a search that was saved in format 2.

Format 2 names its spec only by a digest of the generated code, which differs between versions of
Ionian. With symmetry, its fingerprints differ too. So nothing in such a folder is trusted: its
levels are computed once more, into a folder within it, and must have the saved statistics. The old
files stay as they are.
"""

from collections.abc import Mapping
from contextlib import closing
from dataclasses import replace
from typing import Any

from ionian.model_check.explore.common.contract import Outcome, Save
from ionian.model_check.explore.saved.folder import FORMAT, Checkpoints
from ionian.model_check.explore.saved.options import asked_of
from ionian.spec.language import IonianError

OLD_FORMAT = 2


def asked_formerly(save: Save) -> dict[str, Any]:
    """The JSON that describes the search of an old folder; empty for any other folder."""
    asked = asked_of(save)
    return asked if asked.get("format") == OLD_FORMAT else {}


class Upgrade:
    """The statistics of an old folder, and the new folder (`save`) in which its search resumes.

    Raises IonianError if the old folder is in use, is damaged, or has other options than `asked`.
    """

    def __init__(self, old: Save, asked: Mapping[str, object]) -> None:
        self.folder = old.folder
        with closing(Checkpoints(old, {"format": OLD_FORMAT, **asked})) as checkpoints:
            self.levels: list[int] = checkpoints.figures.get("levels", [])
            self.generated: int = checkpoints.figures.get("generated_states", 0)
            self.depth = max(0, len(self.levels) - 1)
            if self.levels and not any(checkpoints.frontier()):
                self.levels.append(0)
        new = Save(old.folder / f"format-{FORMAT}")
        self.save = replace(new, resume=new.about.exists())

    @property
    def note(self) -> str:
        """What the user should know."""
        return (
            f"an earlier version of Ionian saved {self.folder}; its levels are recomputed "
            f"and compared, and the search continues in {self.save.folder}"
        )

    def compare(self, outcome: Outcome, states: int, violated: bool) -> None:
        """Raise IonianError if the next level, which has `states` states, is not the saved one."""
        depth = len(outcome.levels)
        if depth >= len(self.levels):
            return
        if states != self.levels[depth]:
            difference = f"{self.levels[depth]:,} states at depth {depth}, not {states:,}"
        elif depth == len(self.levels) - 1 and outcome.generated_states != self.generated:
            difference = f"{self.generated:,} steps, not {outcome.generated_states:,}"
        elif violated:
            difference = f"no violation at depth {depth}, and this spec has one"
        else:
            return
        raise OtherSpec(
            f"{self.folder} has a search with {difference}; resume with the spec that started it, "
            "or start again with --save and another folder"
        )


class OtherSpec(IonianError):
    """The spec does not give the levels of an old folder."""
