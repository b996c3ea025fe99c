"""A replicated SQLite database: `python sqlite_database.py 1`, 2 and 3. Each reads lines of SQL."""

import random
import sqlite3
import sys
import time
from functools import partial

from ionian import BlockingReplica, CommandFailed, Copy

MEMBERS = {1: "127.0.0.1:7001", 2: "127.0.0.1:7002", 3: "127.0.0.1:7003"}
CLOCKS = ["date", "time", "datetime", "julianday", "unixepoch", "strftime"]
PLAIN = sqlite3.connect(":memory:", check_same_thread=False)


class Database:
    def __init__(self):
        self.db = sqlite3.connect(":memory:", check_same_thread=False)
        self.db.execute("pragma user_version = 1")  # an empty database cannot be serialized
        # Each node would get other values from these functions, so the command decides them.
        self.random = random.Random()
        self.db.create_function("random", 0, lambda: self.random.getrandbits(64) - 2**63)
        self.db.create_function("randomblob", 1, self.random.randbytes)
        self.db.create_function("current_timestamp", 0, lambda: self.now)
        for name in [*CLOCKS, "current_date", "current_time"]:
            self.db.create_function(name, -1, partial(self.at_time_of_command, name))

    def at_time_of_command(self, name, *values):
        values += ("now",) * (len(values) == (name == "strftime"))  # an omitted time means now
        values = [self.now if str(value).lower() == "now" else value for value in values]
        call = f"{name.removeprefix('current_')}({','.join('?' * len(values))})"
        return PLAIN.execute(f"select {call}", values).fetchone()[0]

    def apply(self, command):
        statement, parameters, self.now, seed = command
        self.random.seed(seed)
        with self.db:
            return self.db.execute(statement, parameters).fetchall()

    def snapshot(self):
        return Copy(self.db.serialize())

    def restore(self, image):
        self.db.deserialize(image)


def execute(replica, statement, *parameters):
    now = time.strftime("%Y-%m-%d %H:%M:%S", time.gmtime())
    return replica.submit((statement, parameters, now, random.getrandbits(63)))


if __name__ == "__main__":
    n = int(sys.argv[1])
    with BlockingReplica(Database(), id=n, members=MEMBERS, folder=f"data/{n}") as replica:
        for line in sys.stdin:
            try:
                print(execute(replica, line), flush=True)
            except CommandFailed as error:
                print(error, flush=True)
