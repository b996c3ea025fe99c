"""examples/sqlite_database.py"""

import os
import re
import runpy
import sqlite3
import subprocess
import sys
from contextlib import ExitStack, closing
from pathlib import Path
from random import Random

import pytest

from ionian import CommandFailed
from ionian.service.replica.testing.ports import reserve_address
from tests.service.replica.clusters import PATIENCE
from tests.service.replica.worlds import in_virtual_time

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


def outcome(database, statement, *parameters):
    try:
        return database.apply((statement, parameters, "2001-02-03 04:05:06", 1))
    except (sqlite3.Error, ValueError) as error:
        return str(error)


def restored(database):
    other = EXAMPLE["Database"]()
    other.restore(database.snapshot().state)
    return other


def prepared():
    database = EXAMPLE["Database"]()
    for statement in SCHEMA:
        assert outcome(database, statement) == [], statement
    # Only later versions of SQLite would let the example refuse this table itself.
    defaults = "b default (last_insert_rowid()), c default (date('now', 'localtime'))"
    database.db.execute(f"create table odd (a, {defaults})")
    database.guard_rowids()
    return database


SCHEMA = [
    "create table users (id integer primary key autoincrement, mail unique, made default (date()))",
    "create table orders (user references users on delete cascade, day as (date('now')))",
    """create table "pa""irs é" (a, b, primary key (a, b)) without rowid""",
    "insert into users (mail) values ('a'), ('b')",
    "insert into orders values (1), (2)",
    "create table hiding (_ROWID_)",
    "create table slots (id integer primary key check (id < 9 or id % 5), u unique)",
    "insert into slots values (1, 0)",
    """create trigger move after insert on slots when new.u = 'moves' begin
        insert into slots (u) values (2); delete from slots where u = 'moves'; select raise(ignore);
    end""",
    "create table uses (slot references slots on update cascade)",
    "insert into uses values (1)",
    "create trigger follow after update on uses begin insert into slots (u) values (3); end",
]
LARGEST = 2**63 - 1
ALLOWED = [
    "",
    "create index by_day on users (date(made))",
    "create table log as select 1 as changes",
    "create view mails as select upper(mail) from users",
    "create trigger greet after insert on users begin insert into orders values (new.id); end",
    "insert into users (mail) values (hex(randomblob(900))) returning id, made",
    "insert into users (mail) values ('a') on conflict do update set made = datetime('now')",
    """replace into "pa""irs é" values (random(), cast(x'ff' as text))""",
    "select row_number() over (order by mail), value from users, json_each('[1, 2]')",
    "with recursive n(i) as (select 1 union select i + 1 from n where i < 3) select sum(i) from n",
    "select 'explain', count(*) from sqlite_schema -- explain",
    "create table copied as select * from users",
    "alter table copied add column more default 1 check (more > 0)",
    "alter table copied rename column mail to address",
    "alter table copied drop column made",
    "alter table copied rename to renamed",
    "update users set mail = mail || 'x' where id % 2",
    "delete from users where id % 3 = 1",
    "select * from orders",
    "drop trigger greet",
    "drop view mails",
    "drop index by_day",
    "drop table renamed",
    "create table counted (id integer primary key autoincrement)",
    "insert into counted values (null)",
    "alter table counted rename column id to number",
    "alter table counted rename to numbered",
    "select rowid, * from sqlite_temp_master",
    "drop table numbered",
    'drop trigger "after insertslots"',
]
REFUSED = [
    "pragma foreign_keys = off",
    "pragma case_sensitive_like = on",
    "select * from pragma_data_version",
    "attach ':memory:' as other",
    "begin",
    "commit",
    "savepoint here",
    "analyze",
    "create temp table kept (a)",
    "create table temp.kept (a)",
    "create view temp.kept as select 1",
    "create temp trigger kept after insert on users begin select 1; end",
    "create trigger temp.kept after insert on users begin select 1; end",
    "create virtual table words using fts5 (a)",
    "explain select * from users",
    "; /* a\n */ -- b\n EXPLAIN /* c */ query plan select 1",
    "select last_insert_rowid()",
    "select CHANGES()",
    "select total_changes()",
    "select sqlite_version()",
    "select datetime('now', 'localtime')",
    "select datetime('2001-02-03', 'utc')",
    "select julianday(cast('now' as blob))",
    "select julianday('now' || char(0))",
    "insert into odd (a, b) values (1, 1)",
    "insert into odd (a, c) values (1, 1)",
    "create index recent on users (mail) where made > date('now')",
    "insert into orders (rowid) values (9223372036854775807)",
    "insert into hiding (rowid) values (9223372036854775807), (null)",
    "update users set id = 9223372036854775807 where id = 2",
    f"replace into slots (rowid, u) values ({LARGEST}, 1), (null, 1)",
    f"replace into slots values ({LARGEST - 1}, 1), (null, 1), (null, 1)",
    f"insert or ignore into slots values ({LARGEST}, 'moves')",
    f"insert into slots values (5, 0) on conflict do update set id = {LARGEST}",
    f"update slots set id = {LARGEST}",
    f"insert into sqlite_sequence (rowid) values ({LARGEST}), (null)",
    f"update sqlite_sequence set oid = {LARGEST}",
]
if sqlite3.sqlite_version_info >= (3, 42):
    REFUSED.append("select unixepoch('subsec')")
with closing(sqlite3.connect(":memory:")) as connection:
    for (module,) in connection.execute("pragma module_list"):
        if module in ("dbstat", "sqlite_stmt", "sqlite_dbpage"):
            REFUSED.append(f"select count(*) from {module}")


def test_each_statement_does_the_same_at_a_running_and_at_a_restored_database():
    database = prepared()
    for statement in ALLOWED:
        other = restored(database)
        result = outcome(database, statement)
        assert type(result) is list, (statement, result)
        assert outcome(other, statement) == result, statement
        assert other.comparable_state() == database.comparable_state(), statement
    assert outcome(database, "pragma integrity_check") == EXAMPLE["REFUSAL"]
    assert database.db.execute("pragma integrity_check").fetchall() == [("ok",)]
    assert outcome(database, "pragma integrity_check") == EXAMPLE["REFUSAL"]


@pytest.mark.parametrize("statement", REFUSED)
def test_the_rest_is_refused_with_one_message_and_has_no_effect(statement):
    database = prepared()
    outcome(database, "delete from orders")
    before = database.comparable_state()
    for each in (database, restored(database)):
        assert outcome(each, statement) == EXAMPLE["REFUSAL"]
        assert each.comparable_state() == before
        assert "FOREIGN KEY" in outcome(each, "insert into orders values (9)")


@pytest.mark.parametrize(
    "changes",
    [
        ["create table t (u unique)"],
        ["create table s (u unique)", "alter table s rename to t"],
        ["create table t (u unique)", "drop table t", "create table t (u unique)"],
        ["create table t (u unique)", 'drop trigger "after insertt"'],
        ["create table t as select 1 as u", "create unique index i on t (u)"],
        ["create table t (u unique)", "alter table t add column _rowid_"],
    ],
)
def test_no_change_of_the_schema_lets_the_largest_rowid_in(changes):
    database = EXAMPLE["Database"]()
    for change in changes:
        # Newer versions of SQLite refuse one change themselves.
        assert outcome(database, change) in ([], "cannot add rowid alias: _rowid_")
    passing = f"replace into t (rowid, u) values ({LARGEST}, 1), (null, 1)"
    assert outcome(database, passing) == EXAMPLE["REFUSAL"]


def test_restores_change_no_outcome_of_random_statements():
    random = Random(0)
    failing = ["insert or fail into users (mail) values (random()), ('b'), ('b')", "vacuum"]
    running, restarting = prepared(), prepared()
    for statement in random.choices([*ALLOWED * 3, *failing * 3, *REFUSED], k=300):
        if random.random() < 0.2:
            restarting = restored(restarting)
        assert outcome(running, statement) == outcome(restarting, statement), statement
    assert running.comparable_state() == restarting.comparable_state()


@pytest.mark.parametrize(
    "change",
    [
        "update orders set rowid = 7 where user = 2",
        "update users set mail = cast(mail as blob)",
        "update sqlite_sequence set seq = 9",
        "create view nothing_else as select 1",
    ],
)
def test_the_comparison_sees_what_a_later_statement_could(change):
    database = prepared()
    assert outcome(database, change) == []
    assert database.comparable_state() != prepared().comparable_state()


@pytest.mark.parametrize(
    "call",
    [
        "julianday('2001-02-03 04:05:06.789')",
        "datetime(1e9, 'unixepoch', 'start of month', '+1.5 days')",
        "strftime('%s %f', '2001-02-03T04:05:06.5+01:00')",
        "date('nonsense'), time(null), date(2451545)",
    ],
)
def test_the_functions_of_time_agree_with_those_of_sqlite(call):
    with closing(sqlite3.connect(":memory:")) as plain:
        expected = plain.execute(f"select {call}").fetchall()
    assert repr(outcome(EXAMPLE["Database"](), f"select {call}")) == repr(expected)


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


RESTORES = """
import runpy, sys
database = runpy.run_path(sys.argv[1])["Database"]()
for n in range(20):
    database.apply((f"create table t{n} as select value from json_each('[1]')", (), "", 1))
    before = database.comparable_state().state
    database.restore(database.snapshot().state)
    assert database.comparable_state().state == before
"""


@pytest.mark.slow
def test_table_valued_functions_work_after_a_restore():
    # These settings make glibc overwrite freed memory, so that a use of it crashes every time.
    strict = {"GLIBC_TUNABLES": "glibc.malloc.tcache_count=0", "MALLOC_PERTURB_": "165"}
    program = [sys.executable, "-c", RESTORES, FILE]
    subprocess.run(program, env=os.environ | strict, check=True, timeout=PATIENCE)
