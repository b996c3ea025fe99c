"""How a user's Raft is run."""

from __future__ import annotations

import traceback
from random import Random
from typing import Any

from conformance.making.runs import Runs
from conformance.own_raft.cluster import OwnRaftCluster
from conformance.own_raft.situations import SITUATIONS
from model_check.behaviour.explain import shown_place
from spec.any_raft import AnyRaft
from spec.language.errors import IonianError


def runs_of(make_node: str, progress: bool = False) -> Runs:
    """The runs of the Raft whose nodes a function makes.

    With `progress`, it gets the judge of progress that Ionian's own Raft gets.
    IonianError if there is no such function, or if its nodes lack something.
    """
    try:
        OwnRaftCluster(1, make_node=make_node)
    except (IonianError, SyntaxError):
        raise
    except Exception as error:
        frame = traceback.extract_tb(error.__traceback__)[-1]
        place = shown_place(frame.filename, frame.lineno or 0)
        if place.startswith("conformance/"):
            place = f"{make_node} is called with (name, nodes, disk)"
        raise IonianError(f"{place}: {type(error).__name__}: {error}") from None

    def draw_settings(random: Random) -> dict[str, Any]:
        if progress:
            return {"make_node": make_node, "progress": True}
        return {"make_node": make_node, **({} if random.random() < 0.5 else {"crashes": False})}

    return Runs(
        OwnRaftCluster,
        AnyRaft,
        draw_settings,
        {},
        {},
        situations=SITUATIONS,
        guided_runs=0,
        strained_runs=4 if progress else 0,
        make_node=make_node,
        proof="any-raft",
    )
