"""The same kinds of refactor in Raft. Each bug lets a node vote twice, so one call must fail."""

import json
import shutil
import subprocess
import sys

import pytest

from tests.conformance.refactor_check.repositories import Repository
from tests.proofs.code.generated.edited_code import Code

pytestmark = [pytest.mark.inside, pytest.mark.slow, pytest.mark.long]
FREE = "node.voted_for in (None, m.sender)"
LAST_OPTION = "    def __post_init__"
POLL = "class Poll:\n    def __init__(self, is_open):\n        self.is_open = is_open\n\n\n"


def _vote_again_if(code, condition):
    code.edit("election", FREE, f"({FREE}) | ({condition})")


def _add_a_field(code, name, value):
    code.edit("state", "__slots__ = (", f"__slots__ = ({name!r},")
    code.edit("state", "self.role = FOLLOWER", f"self.role = FOLLOWER; self.{name} = {value}")


def replace_an_object(code):
    code.edit("state", "class State:", f"{POLL}class State:")
    _add_a_field(code, "poll", "Poll(False)")
    is_open = code.either("the new object", False, True)
    # It comes after the vote, so only a later call reads it.
    code.edit(
        "state",
        "outbox_after_write.append(message)",
        f"outbox_after_write.append(message); self.poll = Poll({is_open})",
    )
    _vote_again_if(code, "node.poll.is_open")


def cache_a_value(code):
    _add_a_field(
        code, "is_alone", f"len(config.voters) {code.either('the cached value', '<', '>')} 1"
    )
    _vote_again_if(code, "node.is_alone")


def add_an_option(code):
    least = code.either("the range", 1, 0)
    option = f"    margin: int = field(default=1, metadata={{'least': {least}}})\n"
    check = f"if self.margin < {least}:\n            raise ConfigError('margin')\n        "
    code.edit("config", LAST_OPTION, option + LAST_OPTION)
    code.edit("config", "if self.dynamic_members:", f"{check}if self.dynamic_members:")
    _vote_again_if(code, "node.config.margin < 1")


def add_a_flag(code):
    code.edit("config", LAST_OPTION, f"    is_brief: bool = False\n{LAST_OPTION}")
    voted_for = code.either("the flag", "m.sender", "node.id")
    _vote_again_if(code, f"node.config.is_brief and node.voted_for == {voted_for}")


def _version(bug):
    code = Code(bug, steps=1, core="raft")
    for rewrite in (replace_an_object, cache_a_value, add_an_option, add_a_flag):
        rewrite(code)
    return code


def test_only_the_correct_twin_passes(tmp_path):
    """Each proof has the cache of those before it."""
    copy = Repository(tmp_path / "copy")
    for bug in ["", *_version("").places]:
        shutil.rmtree(copy.folder / "impl/raft/__pycache__", ignore_errors=True)
        for file, text in _version(bug).files.items():
            (copy.folder / file).write_text(text)
        runs = [sys.executable, "-m", "tests.proofs.code.generated.two_leaders"]
        is_unsafe = json.loads(subprocess.check_output(runs, cwd=copy.folder, env=copy.environment))
        assert is_unsafe == bool(bug), bug
        found = copy.ionian("prove impl raft --call RequestVote --nodes 3 --workers 1")
        assert found.status in (1, 3), found.errors
        assert ("PARTLY PROVED" in found.text) == (not bug), (bug, found.text)
