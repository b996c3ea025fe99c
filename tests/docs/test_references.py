"""The page of commands is current, and the Python API has the names that its page shows."""

import importlib
import inspect
import re

import click
import pytest

import ionian
import ionian.objects
import ionian.spec.language
from ionian.generate import commands as reference
from ionian.model_check import histories
from ionian.model_check.shared.verdicts.verdict import EXIT_STATUS
from ionian.model_check.tla import export
from ionian.model_check.traces.validate import check_trace
from ionian.spec.abstract.consensus import Consensus
from tests.docs.pages import DOCS, section, text_of
from tests.json_commands import JSON_COMMANDS, json_of
from tests.released.manual import RECORD

CLI = reference.PAGE.read_text(encoding="utf-8")
API = (DOCS / "reference/python-api.md").read_text(encoding="utf-8")


def table(page, heading):
    """The rows of the table with that first heading. A cell is the list of its pieces of code."""
    _, rest = page.split(f"\n| {heading} |")
    rows = rest.partition("\n\n")[0].splitlines()[2:]
    assert rows
    return [[re.findall(r"`([^`]+)`", cell) for cell in row.split("|")[1:-1]] for row in rows]


def test_the_page_of_commands_is_current():
    is_current = reference.current(CLI) == CLI
    assert is_current, "run: python -m ionian.generate"


def test_the_section_of_each_command_names_its_options():
    commands = dict(reference.commands())
    assert len(commands) > 15
    for name, command in commands.items():
        named = set(re.findall(r"-[\w-]+", section("reference/cli.md", f"ionian {name}")))
        options = [p.opts for p in command.params if isinstance(p, click.Option) and not p.hidden]
        assert [names for names in options if named.isdisjoint(names)] == [], name


def test_each_verdict_is_beside_its_status():
    rows = enumerate(table(CLI, "status"))
    assert {verdict: status for status, row in rows for verdict in row[-1]} == EXIT_STATUS


@pytest.mark.slow
def test_the_commands_write_the_keys_shown():
    for (name,), keys in table(CLI, "command"):
        written = json_of(next(command for command in JSON_COMMANDS if command.startswith(name)))
        assert set(keys) <= set(written[0] if isinstance(written, list) else written)


def test_the_example_runs(capsys):
    (program,) = re.findall(r"```python\n(.*?)```", API, flags=re.DOTALL)
    exec(program, {})
    assert capsys.readouterr().out.count("phase_") == 12


def test_every_name_of_ionian_is_described():
    public = {*ionian.__all__, *ionian._modules(), *ionian.objects.__all__}
    assert public - set(ionian.spec.language.__all__) <= set(re.findall(r"`(\w+)", API))
    for (call,), _ in table(API, "function"):
        name, *parameters = re.findall(r"\w+", call)
        assert set(parameters) <= set(inspect.signature(getattr(ionian, name)).parameters)


def test_the_fields_of_a_result_exist():
    result = ionian.check(Consensus(), engine="interpreter")
    assert {name for names, _ in table(API, "field of `Result`") for name in names} <= set(
        dir(result)
    )


def test_the_paired_options_and_keywords_exist():
    functions = {**vars(histories), "check_trace": check_trace, "export": export}
    functions["compare_states"] = ionian.Replica.compare_states
    commands = dict(reference.commands())
    for (command,), options, (call, *_), _ in table(API, "command"):
        assert set(options) <= {name for option in commands[command].params for name in option.opts}
        name, *keywords = re.findall(r"\w+", call)
        known = set(inspect.signature(functions.get(name) or getattr(ionian, name)).parameters)
        if name == "Replica":  # it takes `**options`
            known |= set(re.findall(r"`(\w+)", text_of("reference/service.md")))
        assert set(keywords) <= known, call


def test_the_public_packages_are_those_of_the_last_release():
    listed = {package for _, packages in table(API, "purpose") for package in packages}
    assert listed == {"ionian", *RECORD["exported"]}


def test_the_other_names_can_be_imported():
    for (module,), names, _ in table(API, "import from"):
        assert set(names) <= set(dir(importlib.import_module(module)))
