"""Twenty small programs that replicate an object, each with an edit that changes a replay.

Every command writes one row under a new key, and no later command changes that row.
`test_programs.py` adds the loop that serves the replica to the end of each program's first file.
"""

from dataclasses import dataclass
from textwrap import dedent


@dataclass(frozen=True)
class Program:
    name: str
    layout: str
    files: dict[str, str]  # the first is the entry point
    edit: tuple[str, str, str]  # file, old text, new text
    machine: str  # an expression for a new object
    command: str = "(key, n)"  # an expression of a unique string `key` and a number `n` from 1
    rows: str = "m.rows"  # an expression of the object `m`: a JSON value for each key
    run: str = ""  # Python's arguments, if not the first file
    options: str = ""  # more arguments of the replica

    def sources(self) -> dict[str, str]:
        return {path: dedent(text).lstrip("\n") for path, text in self.files.items()}


# fmt: off
PROGRAMS = [
    Program("bank", "one file", {
        "bank.py": """
            class Bank:
                def __init__(self): self.balance, self.statement = 0, {}
                def apply(self, command):
                    reference, cents = command
                    self.balance += cents * 100 - 25
                    self.statement[reference] = self.balance
                    return self.balance
                def snapshot(self): return self.balance, self.statement
                def restore(self, state): self.balance, self.statement = state
                comparable_state = snapshot
            """,
    }, ("bank.py", "100 - 25", "100 - 30"), "Bank()", rows="m.statement"),

    Program("job_queue", "three modules; a log file beside the sources", {
        "server.py": """
            import logging, os
            from jobs import JobQueue
            logging.basicConfig(
                filename=os.path.join(os.path.dirname(__file__), "server.log"), level="INFO",
                format="%(asctime)s %(process)d %(message)s")
            """,
        "jobs.py": """
            import logging
            from scheduling import priority
            log = logging.getLogger(__name__)

            class JobQueue:
                def __init__(self): self.waiting = []
                def apply(self, command):
                    name, size = command
                    self.waiting.append((name, priority(size)))
                    log.info("queued %s", name)
                    return len(self.waiting)
                def snapshot(self): return self.waiting
                def restore(self, waiting): self.waiting = waiting
            """,
        "scheduling.py": """
            def priority(size):
                return 1000 - size
            """,
    }, ("scheduling.py", "1000 - size", "1000 - 2 * size"), "JobQueue()", rows="dict(m.waiting)"),

    Program("lock_table", "python -m package; relative imports; a settings module", {
        "locks/__main__.py": "from . import LockTable\n",
        "locks/__init__.py": "from .table import LockTable\n__version__ = '1.2'\n",
        "locks/settings.py": "lease_seconds = 30\nmax_locks = 100_000\n",
        "locks/table.py": """
            from . import settings

            class LockTable:
                def __init__(self): self.held = {}
                def apply(self, command):
                    name, owner, now = command
                    if name in self.held and self.held[name]["until"] > now: return False
                    if len(self.held) >= settings.max_locks: return False
                    self.held[name] = {"owner": owner, "until": now + settings.lease_seconds}
                    return True
                def snapshot(self): return self.held
                def restore(self, held): self.held = held
            """,
    }, ("locks/settings.py", "= 30", "= 60"), "LockTable()", "(key, 'worker', n)", "m.held",
        run="-m locks"),

    Program("rate_limiter", "a frozen dataclass of settings, passed to the constructor", {
        "main.py": "from config import Limits\nfrom limiter import Limiter\n",
        "config.py": """
            from dataclasses import dataclass

            @dataclass(frozen=True)
            class Limits:
                per_window: int = 100
                window: int = 60
            """,
        "limiter.py": """
            class Limiter:
                def __init__(self, limits): self.limits, self.used, self.rows = limits, {}, {}
                def apply(self, command):
                    request, now = command
                    window = now // self.limits.window
                    self.used[window] = self.used.get(window, 0) + 1
                    self.rows[request] = self.limits.per_window - self.used[window]
                    return self.rows[request] >= 0
                def snapshot(self): return self.used, self.rows
                def restore(self, state): self.used, self.rows = state
            """,
    }, ("config.py", "int = 100", "int = 250"), "Limiter(Limits())"),

    Program("inventory", "holds instances of a class from another module", {
        "app.py": "from warehouse import Warehouse\nfrom shelves import Shelf\n",
        "warehouse.py": """
            class Warehouse:
                def __init__(self, *shelves): self.shelves = shelves
                def apply(self, command):
                    sku, boxes = command
                    self.shelves[boxes % len(self.shelves)].stock(sku, boxes)
                def snapshot(self): return [shelf.units for shelf in self.shelves]
                def restore(self, state):
                    for shelf, units in zip(self.shelves, state): shelf.units = units
            """,
        "shelves.py": """
            class Shelf:
                def __init__(self): self.units = {}
                def stock(self, sku, boxes): self.units[sku] = boxes * 12
            """,
    }, ("shelves.py", "boxes * 12", "boxes * 10"), "Warehouse(Shelf(), Shelf())",
        rows="m.shelves[0].units | m.shelves[1].units"),

    Program("shortener", "an import inside apply", {
        "shortener.py": """
            class Shortener:
                def __init__(self): self.rows = {}
                def apply(self, url):
                    from codes import encode
                    self.rows[url] = encode(len(self.rows) + 5000)
                    return self.rows[url]
                def snapshot(self): return self.rows
                def restore(self, rows): self.rows = rows
            """,
        "codes.py": """
            ALPHABET = "0123456789abcdefghijklmnopqrstuvwxyz"

            def encode(number):
                rest, digit = divmod(number, len(ALPHABET))
                return (encode(rest) if rest else "") + ALPHABET[digit]
            """,
    }, ("codes.py", "0123456789", "23456789"), "Shortener()", "key"),

    Program("chat", "a regex built from a set", {
        "chat.py": r"""
            import re

            BANNED = {"darn", "heck", "drat", "blast", "rats", "phooey", "shoot"}
            PATTERN = re.compile(r"\b(" + "|".join(BANNED) + r")\b")

            class Room:
                def __init__(self): self.rows = {}
                def apply(self, message):
                    self.rows[message["id"]] = PATTERN.sub("***", message["text"])
                def snapshot(self): return self.rows
                def restore(self, rows): self.rows = rows
            """,
    }, ("chat.py", '"heck", ', ""), "Room()", "{'id': key, 'text': f'heck, darn bug {n}'}"),

    Program("tickets", "handlers found with getattr, in a mixin", {
        "desk.py": """
            from handlers import Handlers

            class Desk(Handlers):
                def __init__(self): self.rows = {}
                def apply(self, command):
                    verb, *arguments = command
                    return getattr(self, f"on_{verb}")(*arguments)
                def snapshot(self): return self.rows
                def restore(self, rows): self.rows = rows
            """,
        "handlers.py": """
            class Handlers:
                def on_open(self, ticket, severity):
                    self.rows[ticket] = {"severity": severity, "team": "support"}
                    return ticket
                def on_close(self, ticket): return self.rows.pop(ticket, None)
            """,
    }, ("handlers.py", '"support"', '"triage"'), "Desk()", "('open', key, n % 4)"),

    Program("payroll", "an abstract base class in another file", {
        "payroll.py": """
            from base import Table

            class Payroll(Table):
                def compute(self, hours): return self.rounded(hours * 1733)
            """,
        "base.py": """
            from abc import ABC, abstractmethod

            class Table(ABC):
                step = 5
                def __init__(self): self.rows = {}
                @abstractmethod
                def compute(self, value): ...
                @classmethod
                def rounded(cls, cents): return cents - cents % cls.step
                def apply(self, command):
                    key, value = command
                    self.rows[key] = self.compute(value)
                    return self.rows[key]
                def snapshot(self): return self.rows
                def restore(self, rows): self.rows = rows
                comparable_state = snapshot
            """,
    }, ("base.py", "step = 5", "step = 100"), "Payroll()"),

    Program("auction", "decorators in another file; one of them measures time", {
        "auction.py": """
            from decorators import at_least, timed

            class Auction:
                def __init__(self): self.rows = {}
                @timed
                @at_least
                def apply(self, bid): self.rows[bid[0]] = bid[1]
                def snapshot(self): return self.rows
                def restore(self, rows): self.rows = rows
            """,
        "decorators.py": """
            import functools, time
            DURATIONS = []

            def timed(method):
                @functools.wraps(method)
                def wrapper(*arguments):
                    start = time.perf_counter()
                    try: return method(*arguments)
                    finally: DURATIONS.append(time.perf_counter() - start)
                return wrapper

            def at_least(method, reserve=500):
                @functools.wraps(method)
                def wrapper(self, bid): return method(self, (bid[0], max(bid[1], reserve)))
                return wrapper
            """,
    }, ("decorators.py", "reserve=500", "reserve=750"), "Auction()"),

    Program("meters", "a global start time, which apply only logs", {
        "meters.py": """
            import logging, time
            STARTED = time.time()
            WATT_HOURS_PER_PULSE = 10
            log = logging.getLogger("meters")

            class Meters:
                def __init__(self): self.rows = {}
                def apply(self, command):
                    reading, pulses = command
                    log.debug("reading %s in the process started at %s", reading, STARTED)
                    self.rows[reading] = pulses * WATT_HOURS_PER_PULSE
                def snapshot(self): return self.rows
                def restore(self, rows): self.rows = rows
            """,
    }, ("meters.py", "PULSE = 10", "PULSE = 20"), "Meters()"),

    Program("sessions", "pid, hostname and start time passed to the constructor; a pid file", {
        "serve.py": """
            import os, pathlib, socket, time
            from store import Sessions
            PROCESS = f"{socket.gethostname()}:{os.getpid()}"
            pathlib.Path(__file__).with_name(f"{os.getpid()}.pid").write_text(PROCESS)
            """,
        "store.py": """
            import logging

            class Sessions:
                def __init__(self, process, started, ttl):
                    self.process, self.started, self.ttl, self.rows = process, started, ttl, {}
                def apply(self, command):
                    token, now = command
                    logging.debug("%s: new session", self.process)
                    self.rows[token] = now + self.ttl
                    return "ok"
                def query(self, question): return {"process": self.process, "since": self.started}
                def snapshot(self): return self.rows
                def restore(self, rows): self.rows = rows
            """,
    # The object's files do not import the script with this argument, so it needs `apply_version`.
    }, ("serve.py", "ttl=3600)", "ttl=900); machine.apply_version = 2"),
        "Sessions(PROCESS, time.time(), ttl=3600)"),

    Program("orders", "a random id and a pid in a logging helper of another module", {
        "orders.py": """
            from tracing import trace

            class Orders:
                def __init__(self): self.rows = {}
                def apply(self, command):
                    order, quantity = command
                    trace("order", order)
                    self.rows[order] = f"ORD-{len(self.rows):05}x{quantity}"
                    return self.rows[order]
                def snapshot(self): return self.rows
                def restore(self, rows): self.rows = rows
            """,
        "tracing.py": """
            import logging, os, uuid
            RUN_ID = uuid.uuid4().hex
            PID = os.getpid()

            def trace(event, detail):
                logging.getLogger("trace").info("%s %d %s %s", RUN_ID, PID, event, detail)
            """,
    }, ("orders.py", ":05}", ":07}"), "Orders()"),

    Program("wiki", "paths from __file__; on_apply writes a data file beside the sources", {
        "wiki.py": """
            import json, sys
            from pathlib import Path
            import markup
            HERE = Path(__file__).resolve().parent

            class Wiki:
                def __init__(self): self.rows, self.export_folder = {}, HERE
                def apply(self, page): self.rows[page[0]] = markup.Renderer().render(page[1])
                def snapshot(self): return self.rows
                def restore(self, rows): self.rows = rows

            def export(wiki):
                (wiki.export_folder / f"pages-{sys.argv[1]}.json").write_text(json.dumps(wiki.rows))
            """,
        "markup.py": """
            import html

            class Renderer:
                def render(self, text): return self._paragraph(html.escape(text))
                def _paragraph(self, text): return f"<p>{text}</p>"
            """,
    }, ("markup.py", "<p>{text}</p>", "<div>{text}</div>"), "Wiki()", "(key, f'{n} < {n + 1}')",
        options="on_apply=export"),

    Program("shipping", "python -m in a namespace package; a table in a sibling package", {
        "acme/shipping/node.py": "from acme.shipping.quotes import Quotes\n",
        "acme/shipping/quotes.py": """
            import acme.pricing.rates

            class Quotes:
                def __init__(self): self.rows = {}
                def apply(self, command):
                    parcel, zone, kilos = command
                    self.rows[parcel] = acme.pricing.rates.PER_KILO[zone] * kilos
                    return self.rows[parcel]
                def snapshot(self): return self.rows
                def restore(self, rows): self.rows = rows
            """,
        "acme/pricing/rates.py": "PER_KILO = {'home': 120, 'abroad': 480}\n",
    }, ("acme/pricing/rates.py", "120", "135"), "Quotes()", "(key, 'home', n)",
        run="-m acme.shipping.node"),

    Program("poll", "a lower-case global dict; unrelated scripts in the folder", {
        "poll.py": """
            weights = {"member": 2, "guest": 1}

            class Poll:
                def __init__(self): self.rows = {}
                def apply(self, ballot):
                    voter, role, choice = ballot
                    self.rows.setdefault(voter, [choice, weights[role]])
                def snapshot(self): return self.rows
                def restore(self, rows): self.rows = rows
            """,
        "plot_results.py": "import sys\nsys.exit('usage: plot_results.py RESULTS.csv')\n",
        "old_report.py": "print 'this script was never ported to Python 3'\n",
    }, ("poll.py", '"member": 2', '"member": 3'), "Poll()", "(key, 'member', n % 3)"),

    Program("leaderboard", "plugins found with pkgutil, which register with a decorator", {
        "run.py": """
            import importlib, pkgutil
            import games
            from board import Board
            for plugin in pkgutil.iter_modules(games.__path__):
                importlib.import_module(f"games.{plugin.name}")
            """,
        "board.py": """
            _scorers = {}

            def scorer(function):
                _scorers[function.__name__] = function
                return function

            class Board:
                def __init__(self): self.rows = {}
                def apply(self, command):
                    match_id, game, hits = command
                    self.rows[match_id] = _scorers[game](hits)
                    return len(self.rows)
                def snapshot(self): return self.rows
                def restore(self, rows): self.rows = rows
            """,
        "games/__init__.py": "",
        "games/darts.py": "from board import scorer\n\n@scorer\ndef darts(hits): return hits * 3\n",
    }, ("games/darts.py", "hits * 3", "hits * 5"), "Board()", "(key, 'darts', n)"),

    Program("bookings", "declared dataclasses and an enum; the command has the logic", {
        "hotel/cli.py": "from .model import Book, Room, date\nfrom .state import Hotel\n",
        "hotel/__init__.py": "",
        "hotel/model.py": """
            from dataclasses import dataclass
            from datetime import date, timedelta
            from enum import Enum

            Room = Enum("Room", "SINGLE DOUBLE")

            @dataclass(frozen=True)
            class Book:
                guest: str
                room: Room
                arrival: date
                nights: int
                @property
                def departure(self): return self.arrival + timedelta(days=self.nights - 1)
            """,
        "hotel/state.py": """
            from .model import Book, date

            class Hotel:
                replicated_types = [Book, date]
                def __init__(self): self.until = {}
                def apply(self, booking): self.until[booking.guest] = booking.departure
                def snapshot(self): return self.until
                def restore(self, until): self.until = until
            """,
    }, ("hotel/model.py", "self.nights - 1", "self.nights"), "Hotel()",
        "Book(key, Room.SINGLE, date(2030, 1, 1), n)", "{k: str(d) for k, d in m.until.items()}",
        run="-m hotel.cli"),

    Program("library", "SQLite in memory; its SQL in a module imported by a method", {
        "library.py": """
            import sqlite3

            class Loans:
                def __init__(self):
                    self.db = sqlite3.connect(":memory:", check_same_thread=False, autocommit=True)
                    self.run("create")
                def run(self, name, *arguments):
                    import statements
                    return self.db.execute(getattr(statements, name.upper()), arguments).fetchall()
                def apply(self, command): self.run("lend", *command)
                def snapshot(self): return self.run("list")
                def restore(self, rows):
                    self.run("clear")
                    for row in rows: self.run("load", *row)
            """,
        "statements.py": """
            CREATE = "create table loans (book text primary key, due integer)"
            LEND = "insert into loans values (?, ? + 14)"
            LOAD = "insert into loans values (?, ?)"
            LIST = "select book, due from loans order by book"
            CLEAR = "delete from loans"
            """,
    }, ("statements.py", "+ 14", "+ 21"), "Loans()", rows="dict(m.run('list'))"),

    Program("invoices", "src/ on sys.path; a global settings object with a host and a start time", {
        "bin/start.py": """
            import os, sys
            sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "../src"))
            from billing.invoices import Invoices
            """,
        "src/billing/__init__.py": "",
        "src/billing/conf.py": """
            import socket, time
            from dataclasses import dataclass, field
            from decimal import Decimal

            @dataclass(frozen=True)
            class Settings:
                vat: Decimal = Decimal("0.19")
                host: str = field(default_factory=socket.gethostname)
                started: float = field(default_factory=time.time)

            SETTINGS = Settings()
            """,
        "src/billing/invoices.py": """
            from functools import cache
            from .conf import SETTINGS

            @cache
            def gross(net): return str(net * (1 + SETTINGS.vat))

            class Invoices:
                def __init__(self): self.rows = {}
                def apply(self, command): self.rows[command[0]] = gross(command[1])
                def snapshot(self): return self.rows
                def restore(self, rows): self.rows = rows
            """,
    }, ("src/billing/conf.py", '"0.19"', '"0.21"'), "Invoices()"),
]
# fmt: on
