"""What is known about a property: why it holds, and how it breaks."""

from dataclasses import dataclass

from ionian.spec.language import Scope


@dataclass(frozen=True)
class Claim:
    """One step of an argument."""

    says: str
    paper: str
    """Its place in the paper, in a few characters."""
    lemmas: tuple[str, ...] = ()
    """The lemmas that state the claim."""
    rules: tuple[str, ...] = ()
    """Without each of these rules, a step breaks one of `lemmas` or `helped_by`."""
    detail: str = ""
    """Why the claim is true, for reports that have room for it."""
    helped_by: tuple[str, ...] = ()
    """The lemmas that state the detail."""
    formulas: tuple[str, ...] = ()
    """The properties that say what the words say. They follow from `lemmas` and `helped_by`."""


@dataclass(frozen=True)
class Phase:
    """Some steps of a run, and what happens in them. They are written as for `play`."""

    says: str
    steps: tuple[str, ...]


@dataclass(frozen=True)
class Scenario:
    """A run from the initial state that breaks a property, in the order that teaches best."""

    scope: Scope
    phases: tuple[Phase, ...]
    without: str = ""
    """The removed rule."""
    mutant: str = ""
    """If no removed rule breaks the property: a mutant of the spec, as `module:Class`."""
    title: str = ""
    """The run's name in the paper."""
    comment: str = ""
    explains_rule: bool = False
    """Whether the rule's summary shows this run instead of the shortest one."""

    @property
    def steps(self) -> list[str]:
        """The steps of all phases."""
        return [step for phase in self.phases for step in phase.steps]


@dataclass(frozen=True)
class CodeNote:
    """How the code ensures a property that needs no rule."""

    says: str
    near: str
    """The rule whose `# Rule:` comment is there. Unlike a line number, it moves with the code."""


@dataclass(frozen=True)
class Property:
    """A safety property of a spec. `name` is that of its method."""

    name: str
    title: str
    says: str
    paper: str
    idea: str
    """What a reader must know before the argument."""
    argument: tuple[Claim, ...]
    scenarios: tuple[Scenario, ...]
    builds_on: tuple[str, ...] = ()
    """The properties whose arguments, and so whose rules, this one builds on."""
    in_code: CodeNote | None = None
    chapter: str = ""
    """The page that tells the argument at length."""

    @property
    def rules(self) -> list[str]:
        """The rules of all claims, each once."""
        return list(dict.fromkeys(rule for claim in self.argument for rule in claim.rules))

    def claims_with(self, name: str) -> list[int]:
        """The numbers of the claims that name a lemma or a rule, counted from 1."""
        numbered = enumerate(self.argument, start=1)
        return [n for n, c in numbered if name in (*c.lemmas, *c.helped_by, *c.rules)]
