"""The inner names of `impl/raft` that the proof needs. The other files import only public ones.

Each is found wherever it is now, and under its present name. `InnerNames` says why that is sound,
and which names must never be listed here.

For example, the proof must build a `Progress`, which the package does not export. A plain import
would break the proof when a refactor moves or renames that class. Each `Like` describes the shipped
object, by its kind and by some of its members, types or values, so that it can be recognized.
"""

import re
from enum import Enum, EnumType
from pathlib import Path
from types import FunctionType
from typing import Any

from ionian.impl.raft import Members
from ionian.model_check.prove_code.views.inner_names import InnerNames, Like

NAMES = InnerNames(Path(__file__).with_name("view.py"), "ionian.impl.raft")
NAMES.find(
    Progress=Like(type, "match_index next_index inflight probe replicate acknowledge"),
    Flow=Like(EnumType),
    Lease=Like(type, "old_end renew wait see may_commit covers_read"),
    Voters=Like(type, "nodes majority _old _ids _is_majority is_quorum is_veto reached_by_quorum"),
    Configurations=Like(type, "latest _indexes _members changed_by replaced_by restore"),
    Segments=Like(type, "_starts _room add forget_before end_of_read"),
    has_members=Like(FunctionType, "list[bytes]->bool"),
    without_members=Like(FunctionType, "bytes->bytes"),
    _ENCODED=Like(re.Pattern),
)
Progress: Any = NAMES.get("Progress")
Flow: Any = NAMES.get("Flow")
Lease: Any = NAMES.get("Lease")
Voters: Any = NAMES.get("Voters")
Configurations: Any = NAMES.get("Configurations")
Segments: Any = NAMES.get("Segments")
has_members = NAMES.get("has_members")
without_members = NAMES.get("without_members")
ENCODED = NAMES.get("_ENCODED")

# These give the present name of each member.
OF_FLOW = NAMES.members("Flow", object, SNAPSHOT=Like(Enum, "2"))
OF_VOTERS = NAMES.members(
    "Voters",
    lambda: Voters((1, 2, 3), (4,)),
    nodes=Like(tuple, "(1,2,3,4)"),
    majority=Like(int, "2"),
    is_quorum=Like(FunctionType, "Collection[int]->bool"),
    is_veto=Like(FunctionType, "Collection[int]->bool"),
    reached_by_quorum=Like(FunctionType, "dict[int,int]->int"),
)
OF_CONFIGURATIONS = NAMES.members(
    "Configurations",
    lambda: Configurations((1,)),
    index=Like(int),
    latest=Like(Members),
    voters=Like(Voters or object),
    at=Like(FunctionType, "int->Members"),
    changed_by=Like(FunctionType, "int->bool"),
    add=Like(FunctionType, "int->Members->None"),
    store=Like(FunctionType, "Entries->None"),
    truncate=Like(FunctionType, "int->None"),
    replaced_by=Like(FunctionType, "int->int"),
    forget_compacted=Like(FunctionType, "Snapshot->None StorageError"),
)
INDEX, LATEST, VOTERS = (OF_CONFIGURATIONS[name] for name in ("index", "latest", "voters"))

# `membership/` demands the others, so the proof for fixed members works without them.
NAMES.demand("Progress", "Flow", "Flow.SNAPSHOT", "Lease", "Voters", "Configurations")
NAMES.demand("_ENCODED", "Voters.nodes", "Configurations.index")
SNAPSHOT_FLOW = Flow[OF_FLOW["SNAPSHOT"]]
