"""The obligations about the data that a caller makes or reads without a node.

The obligations for a node's calls take two things for granted, which are proved here: that their
pre-states include each Config that a caller can make, apart from excluded ones, and that the
methods of `Entries` return what its lists hold.
"""

from ionian.impl.raft import Config, ConfigError, Entries
from ionian.model_check.prove_code.proving.obligations import result
from ionian.model_check.prove_code.proving.scope import any_accepted
from ionian.model_check.prove_code.shapes import GIVEN, NUMBER, TupleOf
from ionian.model_check.prove_code.shapes.constants import frozen
from ionian.model_check.prove_code.shapes.declared import demand_fields
from ionian.model_check.prove_code.shapes.kinds import check_buildable
from ionian.model_check.prove_code.values.choices import same
from ionian.model_check.prove_code.values.clusters import Cluster
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.streams import yielded_by
from ionian.model_check.prove_code.values.terms import all_of, any_of, number
from ionian.proofs.code.options import shares_of
from ionian.proofs.code.raft.configs import DERIVED
from ionian.proofs.code.raft.pre_state import any_log, columns
from ionian.proofs.code.raft.scope import OPTIONS, SCOPE, is_covered, is_excluded


def config(nodes: int) -> None:
    """Each Config that can be made is one that the other obligations start from, or is excluded.

    The other obligations assume the limits of `scope.py`, such as
    `election_ticks > heartbeat_ticks`. If `Config` stopped enforcing one, they would still pass,
    for fewer nodes than a caller can make.
    """
    accepted, given = any_accepted(
        Config,
        ConfigError,
        nodes,
        kept=("id", "lease_ticks", "max_drift"),
        shares=shares_of(Config),
    )
    is_checked = isinstance(accepted.voters, Cluster)  # by `any_accepted`
    voters = GIVEN if is_checked else TupleOf(*[NUMBER] * len(accepted.voters))
    if DERIVED:  # a pre-state then passes the stored values to the constructor
        names = [*OPTIONS] if is_checked else [*OPTIONS, "voters"]
        SCOPE.demand_inside(all_of(*[same(getattr(accepted, name), given[name]) for name in names]))
    else:
        check_buildable(accepted)
    demand_fields(accepted, {"id": NUMBER, "voters": voters})
    SCOPE.demand_inside(any_of(is_covered(accepted), is_excluded(accepted)))


def entries(nodes: int) -> None:
    """Claim that `len`, `last_index` and a loop over `Entries` agree with its two lists.

    The claims about a Ready read `terms` and `commands`, but a caller may use the methods. A wrong
    `__iter__` would give the state machine other commands than those that were proved.
    """
    after = number("after")
    last = number("last", after)
    log = any_log("log", after, last)
    run = frozen(result(Entries, after + 1, *columns(log, after, last)))
    ends = run.first_index, run.last_index, result(len, run)
    now.run.claim("Entries end with their columns.", same(ends, (after + 1, last, last - after)))
    items = yielded_by(result(run.__iter__))
    size = items.size
    read = items.read
    now.run.claim("A loop over Entries yields each of them.", size == last - after)
    if all_of(size == last - after, size > 0):
        position = number("position", 0, size - 1)
        found = read(position)
        wanted = log.at(after + 1 + position)
        parts = (*found, found.term, found.command)
        is_right = same(parts, (wanted.term, wanted.value) * 2)
        now.run.claim("A loop over Entries yields them in order.", is_right)
