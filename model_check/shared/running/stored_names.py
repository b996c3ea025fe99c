"""The lemmas, variables and records that stored runs and proof hints know by another name."""

from collections.abc import Collection

_RENAMED = {
    "calls_are_slices": "append_entries_are_slices",
    "calls_come_from_leaders": "append_entries_come_from_leaders",
    "calls_follow_on": "append_entries_follow_on",
    "calls_keep_choosable": "append_entries_keep_choosable",
    "calls_keep_committed": "append_entries_keep_committed",
    "calls_know_commit_points": "append_entries_know_commit_points",
    "calls_show_the_entry_before": "append_entries_show_the_entry_before",
    "office_matches_role": "state_matches_role",
    "servers_know_commit_points": "nodes_know_commit_points",
    "commit_points_are_on_disks": "counts_have_quorums",
    "commit_terms_are_on_disks": "electors_are_on_disk",
    "behind_leaders_are_deposed": "behind_leaders_are_spoiled",
    "winner_has_choosable": "winner_has_counted",
    "offices": "leaders",
    "Office": "Leadership",
}


def present_name(stored: str, known: Collection[str]) -> str:
    """What a spec with these names calls a stored name. An unknown one is returned as it is."""
    if stored not in known and _RENAMED.get(stored) in known:
        return _RENAMED[stored]
    return stored
