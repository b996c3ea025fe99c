"""Records the present texts of the specs and proofs as the shipped ones.

`break` does not search a shipped spec with all its rules, so a text must not be recorded by
accident. `python -m ionian.generate` first searches the default scope of each edited spec. Started
alone, this module declares that the texts are safe.
"""

import ast
import json

import click

from ionian.checks.rule_removal import SECONDS_WITH_ALL_RULES
from ionian.folders import folder_of
from ionian.generate.clone import require_clone
from ionian.language.introspection.own_code import FUNCTIONS, function_digest
from ionian.language.unedited import RECORD, digest_of, is_unedited
from ionian.model_check.checking.check import check
from ionian.model_check.explore.common import effort
from ionian.model_check.explore.prepare.reduction.messages import is_eager_by_default
from ionian.model_check.shared.loading.specs import SHIPPED, find_protocol
from ionian.spec.rules import BY_SPEC

_WITHOUT_SPECS = ("ionian.spec.language", "ionian.spec.rules", "ionian.proofs.code")


def digests() -> dict[str, str]:
    """The digest of each module, by its name."""
    return {module: digest_of(text) for module, text in _texts().items()}


def function_digests() -> dict[str, str]:
    """The digests of each module's functions."""
    found = {}
    for module, text in _texts().items():
        trees = (node for node in ast.walk(ast.parse(text)) if isinstance(node, ast.FunctionDef))
        found[module] = " ".join(function_digest(text, tree) for tree in trees)
    return found


def _texts() -> dict[str, str]:
    found = {}
    for name in ("spec", "proofs"):
        folder = folder_of(name)
        for file in folder.rglob("*.py"):
            parts = file.relative_to(folder).with_suffix("").parts
            module = ".".join(("ionian", name, *parts)).removesuffix(".__init__")
            text = file.read_text(encoding="utf-8")
            if text and not module.startswith(_WITHOUT_SPECS):
                found[module] = text
    return found


def renew_if_safe() -> None:
    """Write the record, unless a search finds a violation in an edited spec."""
    for name in SHIPPED:
        spec = find_protocol(name)
        if spec.__name__ not in BY_SPEC or is_unedited(spec.ir.place.file):
            continue
        click.echo(f"{name}: checking the edited spec")
        is_eager = is_eager_by_default(spec())
        with effort.only((effort.limit(SECONDS_WITH_ALL_RULES),)):
            found = check(spec, symmetry=True, boxes=is_eager, certify=False, rule_evidence=False)
        if found.stopped == "interrupted":
            raise KeyboardInterrupt
        if found.trace is not None:
            raise click.ClickException(f"{name} violates {found.property}; correct the spec first")
    main()


def main() -> None:
    """Write the records."""
    require_clone()
    for file, found in ((RECORD, digests()), (FUNCTIONS, function_digests())):
        file.write_text(json.dumps(found, indent=1, sort_keys=True) + "\n", encoding="utf-8")


if __name__ == "__main__":
    main()
