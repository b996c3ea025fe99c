"""examples/sqlite_database.py"""

import re
import runpy
import subprocess
import sys
from contextlib import ExitStack
from pathlib import Path

import pytest

from ionian import CommandFailed
from ionian.impl.runtime.testing.ports import reserve_address
from tests.impl.runtime.clusters import PATIENCE
from tests.impl.runtime.worlds import in_virtual_time

FILE = Path(__file__).parents[2] / "examples" / "sqlite_database.py"
EXAMPLE = runpy.run_path(str(FILE))
TABLE = "create table orders (id integer primary key, item, code, made default current_timestamp)"


def rows(database):
    return database.db.execute("select * from orders").fetchall()


@in_virtual_time
async def test_the_nodes_agree_on_random_values_and_times(virtual):
    def execute(n, *statement):
        return EXAMPLE["execute"](virtual[n], *statement)

    await virtual.found(machine=EXAMPLE["Database"])
    await execute(1, TABLE)
    for n in (1, 2, 3):
        await execute(n, "insert into orders (item, code) values (?, random())", "tea")
        await virtual[n].snapshot()
        await execute(n, "insert into orders (item, code) values (?, randomblob(5000))", "rice")
        await execute(n, f"create index by_item_{n} on orders (item)")
        await execute(n, "delete from orders where id = ?", n)
        with pytest.raises(CommandFailed, match="UNIQUE constraint"):
            await execute(n, "insert into orders (id) values (100), (100)")
        virtual.kill(n)
        await virtual.start(n)
        assert (await virtual[n].compare_states()).groups == ((1, 2, 3),)
    await virtual[1].submit(("insert into orders (code) values (random())", (), "long ago", b""))
    first, *others = [await virtual[n].read(rows) for n in (1, 2, 3)]
    assert others == [first, first]
    assert (len({code for _, _, code, _ in first}), first[-1][-1]) == (4, "long ago")


def test_no_function_reads_the_nodes_clock():
    calls = "current_date, current_time, date(), datetime('NOW', '+1 day'), strftime('%Y')"
    found = EXAMPLE["Database"]().apply((f"select {calls}", (), "2001-02-03 04:05:06", b""))
    assert found == [("2001-02-03", "04:05:06", "2001-02-03", "2001-02-04 04:05:06", "2001")]


@pytest.mark.slow
def test_the_program_keeps_its_rows(tmp_path):
    with ExitStack() as stack:
        alone = f'MEMBERS = {{1: "{reserve_address(stack)}"}}'
        program = re.sub("MEMBERS = .*", alone, FILE.read_text(encoding="utf-8"))
        options = {"cwd": tmp_path, "text": True, "timeout": PATIENCE}

        def run(lines):
            return subprocess.check_output(
                [sys.executable, "-c", program, "1"], input=lines, **options
            )

        assert "syntax error" in run(
            f"{TABLE}\nnonsense\ninsert into orders (item) values ('tea')\n"
        )
        assert run("select item from orders\n") == "[('tea',)]\n"
