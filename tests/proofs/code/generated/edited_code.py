"""The files of one version of a core, as the rewrites edit them."""

from dataclasses import dataclass, field
from functools import cache

from tests.conformance.refactor_check.repositories import ROOT

VARIANT = "variant.py"
HASH_SEED = {"PYTHONHASHSEED": "1"}
PHASE_1, PHASE_2 = "self.config.is_phase_1_quorum", "self.config.is_phase_2_quorum"


@cache
def _shipped(file):
    return (ROOT / file).read_text()


@dataclass
class Code:
    """The files of one version. Of the places of its bug, the first `steps` are wrong."""

    bug: str = ""
    steps: int = 0
    core: str = "paxos"
    files: dict[str, str] = field(default_factory=dict)
    rewrites: list[str] = field(default_factory=list)
    places: list[str] = field(default_factory=list)
    """For each place, the bug that it belongs to."""

    def either(self, bug, right, wrong):
        self.places.append(bug)
        return wrong if bug == self.bug and self.places.count(bug) <= self.steps else right

    def edit(self, module, old, new):
        file = module if "/" in module else f"impl/{self.core}/{module}.py"
        text = self.files.get(file) or _shipped(file)
        assert old in text, f"{file} has no {old!r} any more"
        self.files[file] = text.replace(old, new)

    def append(self, file, text):
        self.files[file] = (self.files.get(file) or _shipped(file)) + text

    def mutate(self, bug, module, right, wrong):
        self.edit(module, right, self.either(bug, right, wrong))
