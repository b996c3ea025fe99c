"""A replicated SQLite database: `python sqlite_database.py 1`, 2 and 3. Each reads lines of SQL.

A statement must have the same effect at every node, and again after a restart. So this allows only
what depends on nothing but the command and the database's file, and refuses the rest. All nodes
need the same build of SQLite, 3.37 or later: another one may return rows in another order.

A snapshot holds the file, but not the connection: a restarted node would lack a `pragma` or a
temporary table. So only tables, indexes, views, triggers and a list of pure functions are allowed.
Put settings into `__init__`, like `pragma foreign_keys`, and write `returning id` instead of
`last_insert_rowid()`. Each statement is one transaction, and the database may have up to 1 GiB.

After the rowid `2**63 - 1`, SQLite chooses new ones at random. So a trigger on each table refuses
any statement that writes this rowid, even if it would remove the row again.

Equal databases may differ in the unused bytes of their files, so `comparable_state` returns rows.
"""

import random
import re
import signal
import sqlite3
import sys
import time
from functools import partial

from ionian import BlockingReplica, CommandFailed, Copy

MEMBERS = {1: "127.0.0.1:7001", 2: "127.0.0.1:7002", 3: "127.0.0.1:7003"}
REFUSAL = "this may differ between nodes or after a restart; use only tables and pure functions"

# Pragmas, transactions, temporary objects and attached files belong to the connection, which is not
# in the snapshot. They are refused because they are missing here.
ALLOWED = """
    SELECT READ RECURSIVE INSERT UPDATE DELETE ALTER_TABLE REINDEX CREATE_TABLE CREATE_INDEX
    CREATE_VIEW CREATE_TRIGGER DROP_TABLE DROP_INDEX DROP_VIEW DROP_TRIGGER DROP_TEMP_TRIGGER
"""
ACTIONS = {getattr(sqlite3, f"SQLITE_{name}") for name in ALLOWED.split()}
PURE = """
    abs ceil ceiling floor round sign sqrt trunc coalesce if ifnull iif nullif typeof
    likelihood likely unlikely char concat concat_ws format glob hex instr length like lower ltrim
    octet_length printf quote replace rtrim substr substring trim unhex unicode upper zeroblob
    avg count group_concat max min string_agg sum total cume_dist dense_rank first_value lag
    last_value lead nth_value ntile percent_rank rank row_number
    -> ->> json json_array json_array_length json_extract json_group_array
    json_group_object json_insert json_object json_patch json_quote json_remove json_replace
    json_set json_type json_valid
"""
CLOCKS = ["date", "time", "datetime", "julianday", "unixepoch", "strftime", "timediff"]
TABLES = """
    select name, not wr from pragma_table_list where schema = 'main' and type = 'table' order by 1
"""
# The authorizer sees neither `explain`, which shows the connection's internals, nor arguments.
UNSEEN = re.compile(
    r"(?:[\s;\ufeff]|--[^\n]*|/\*.*?\*/)*+(?:explain|create\s+(?:unique\s+)?index\b.*'now')",
    re.IGNORECASE | re.DOTALL,
)


class Database:
    def __init__(self):
        empty = sqlite3.connect(":memory:")
        empty.execute("pragma user_version = 1")  # an empty database cannot be serialized
        self.restore(empty.serialize())  # a restored database has a size limit, so all get it

    def restore(self, image):
        # In a used connection, `json_each` and its like would keep the freed schema, and crash.
        self.db = sqlite3.connect(":memory:", check_same_thread=False, cached_statements=0)
        self.db.deserialize(image)
        self.db.execute("pragma foreign_keys = on")
        self.db.execute("pragma temp_store = memory")
        self.scratch = sqlite3.connect(":memory:", check_same_thread=False, isolation_level=None)
        self.random, self.now = random.Random(), None
        self.is_refused = self.touches_schema = False
        functions = {name for name, *_ in self.db.execute("pragma function_list")}
        modules = {name for (name,) in self.db.execute("pragma module_list")}
        self.impure_tables = modules - {"json_each", "json_tree"}  # such as `dbstat`
        self.impure = functions - set(PURE.split())
        for name in self.impure:  # the authorizer may not see a column's default
            self.db.create_function(name, -1, self.refuse)
        # Each node would get other values from these functions, so the command decides them.
        self.define("random", 0, lambda: self.random.getrandbits(64) - 2**63)
        self.define("randomblob", 1, self.random.randbytes)
        self.define("current_timestamp", 0, lambda: self.now or utc_now())
        self.define("current_date", 0, partial(self.without_time, "date"))
        self.define("current_time", 0, partial(self.without_time, "time"))
        for name in functions.intersection(CLOCKS):
            clock = partial(self.at_time_of_command, name)
            self.define(name, -1, clock, deterministic=True)  # as in an index on `date(made)`
            self.define(name, int(name == "strftime"), partial(self.without_time, name))
        self.define("refuse", 0, self.refuse)
        self.guard_rowids()

    def define(self, name, arguments, function, deterministic=False):
        self.impure.discard(name)
        self.db.create_function(name, arguments, function, deterministic=deterministic)

    def without_time(self, name, *values):
        return self.at_time_of_command(name, *values, "now")

    def at_time_of_command(self, name, *values):
        now = self.now or utc_now()  # a read belongs to no command
        values = [now if str(value).lower() == "now" else value for value in values]
        # In a generated column, SQLite itself rejects any other use of the clock or the time zone.
        table = f"{name}_{len(values)}"
        columns = ", ".join(f"value_{n}" for n in range(len(values)))
        create = f"create table if not exists {table} ({columns}, result as ({name}({columns})))"
        store = f"replace into {table} (rowid, {columns}) values (1{', ?' * len(values)})"
        try:
            self.scratch.execute(create)
            self.scratch.execute(store, values)
        except sqlite3.OperationalError:
            self.refuse()
        return self.scratch.execute(f"select result from {table}").fetchone()[0]

    def refuse(self, *_):
        self.is_refused = True
        raise ValueError(REFUSAL)

    def authorize(self, action, table, detail, schema, _trigger):
        self.touches_schema |= table in ("sqlite_master", "sqlite_temp_master")
        if action == sqlite3.SQLITE_FUNCTION:
            is_safe = detail.lower() not in self.impure
        elif action == sqlite3.SQLITE_PRAGMA:
            is_safe = table == "quick_check"  # `alter table` runs it, and it only reads the file
        elif action == sqlite3.SQLITE_INSERT and schema != "main":  # as in `create table temp.t`
            is_safe = False
        elif table == "sqlite_sequence":  # no trigger can guard its rowids
            is_safe = action != sqlite3.SQLITE_INSERT and detail != "ROWID"
        else:
            is_safe = action in ACTIONS and str(table).lower() not in self.impure_tables
        self.is_refused |= not is_safe
        return sqlite3.SQLITE_OK if is_safe else sqlite3.SQLITE_DENY

    def apply(self, command):
        statement, parameters, self.now, seed = command
        self.random.seed(seed)
        self.is_refused = self.touches_schema = False
        try:
            with self.db:
                self.db.execute("begin")
                rows = self.run_authorized(statement, parameters)
                if self.touches_schema:
                    self.guard_rowids()
                return rows
        finally:
            self.now = None

    def run_authorized(self, statement, parameters):
        if UNSEEN.match(statement):
            self.refuse()
        self.db.set_authorizer(self.authorize)
        try:
            return self.db.execute(statement, parameters).fetchall()
        except sqlite3.Error:
            if self.is_refused:  # SQLite has replaced the message by one of its own
                raise ValueError(REFUSAL) from None
            raise
        finally:
            self.db.set_authorizer(None)

    def guard_rowids(self):
        """Refuse the largest rowid as it is written: SQLite would pick the next ones at random."""
        for (trigger,) in self.db.execute("select name from sqlite_temp_master").fetchall():
            self.db.execute(f"drop trigger temp.{quoted(trigger)}")
        hiding = "select count(*) from pragma_table_xinfo(?) where lower(name) = '_rowid_'"
        for table, has_rowid in self.db.execute(TABLES).fetchall():
            if has_rowid and not table.startswith("sqlite_"):
                (is_hidden,) = self.db.execute(hiding, [table]).fetchone()
                for event in ("after insert", "before update"):  # these precede the user's triggers
                    self.db.execute(
                        f"create temp trigger {quoted(event + table)} {event} on {quoted(table)} "
                        f"when {is_hidden} or new._rowid_ = {2**63 - 1} begin select refuse(); end"
                    )

    def snapshot(self):
        return Copy(self.db.serialize())

    def comparable_state(self):
        """The rows of all tables, including the schema. The files differ in their unused bytes."""
        queries = {}
        for table, has_rowid in self.db.execute(TABLES).fetchall():
            names = self.db.execute("select name from pragma_table_info(?)", [table])
            columns = [quoted(name) for (name,) in names] + (["_rowid_"] if has_rowid else [])
            queries[table] = f"select {', '.join(columns)} from {quoted(table)} not indexed"
        self.db.text_factory = partial(str, encoding="latin-1")  # a text need not be valid UTF-8
        try:
            return Copy({table: self.db.execute(q).fetchall() for table, q in queries.items()})
        finally:
            self.db.text_factory = str


def quoted(name):
    return '"' + name.replace('"', '""') + '"'


def utc_now():
    return time.strftime("%Y-%m-%d %H:%M:%S", time.gmtime())


def execute(replica, statement, *parameters):
    return replica.submit((statement, parameters, utc_now(), random.getrandbits(63)))


if __name__ == "__main__":
    n = int(sys.argv[1])
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())  # so that `with` closes the replica
    with BlockingReplica(Database(), id=n, members=MEMBERS, folder=f"data/{n}") as replica:
        for line in sys.stdin:
            try:
                print(execute(replica, line), flush=True)
            except CommandFailed as error:
                print(error, flush=True)
