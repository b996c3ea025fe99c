"""The glossary defines each verdict, and the words that reports print beside one."""

import re
from typing import get_args

from ionian.conformance.scenarios.execution import SCRIPTED
from ionian.conformance.scenarios.families import MODEL_BASED, WITH_OUTAGE
from ionian.model_check.shared.verdicts.verdict import EXIT_STATUS
from ionian.model_check.shared.words.caveats import NOT_COVERED, Kind
from tests.docs.pages import text_of

GLOSSARY = text_of("reference/glossary.md")


def test_each_verdict_has_its_status():
    rows = re.findall(r"^\| ([A-Z ]+) \|.*\| (\d) \|$", GLOSSARY, flags=re.MULTILINE)
    printed = {name.replace("_", " ").upper(): str(status) for name, status in EXIT_STATUS.items()}
    assert dict(rows) == printed


def test_each_kind_of_caveat_is_defined():
    defined = set(re.findall(r"\*\*(.*?)\*\*", GLOSSARY))
    assert {NOT_COVERED, *(kind.replace("_", " ") for kind in get_args(Kind))} <= defined


def test_each_kind_of_run_is_defined():
    defined = set(re.findall(r"\*\*(.*?)\*\*", GLOSSARY.lower()))
    assert {MODEL_BASED, SCRIPTED, WITH_OUTAGE} <= defined
