"""What earlier releases called some lemmas, rules, variables and records.

Commands and files may use both.
"""

from __future__ import annotations

from collections.abc import Collection

RENAMED = {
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
    "timers-are-slower-than-messages": "no-timer-fires-during-an-election",
    "equal-contents-end-the-quarantine": "only-equal-states-end-the-quarantine",
    "offices": "leaders",
    "Office": "Leadership",
}

INHERITED = "inherited_"
"""The prefix of a shipped property in a subclass that uses its name for something else."""


def present_name(name: str, known: Collection[str]) -> str:
    """The current name for a former one, if it is known. Otherwise the name itself."""
    present = RENAMED.get(name, INHERITED + name)
    return present if present in known and name not in known else name
