"""The pages of one version of the spec."""

import traceback
from collections.abc import Callable
from dataclasses import dataclass, replace
from urllib.parse import urlencode

from starlette.applications import Starlette
from starlette.datastructures import Headers, QueryParams, UploadFile
from starlette.requests import Request
from starlette.responses import PlainTextResponse, RedirectResponse, Response
from starlette.routing import Route
from starlette.types import Message

from ionian.explorer.address import (
    Address,
    read_address,
    read_recorded,
    readable_part,
    size_limits,
)
from ionian.explorer.behaviours import Behaviours
from ionian.explorer.files import TOO_LARGE, Opened, is_small_enough, open_file, save_run
from ionian.explorer.game.levels import Level
from ionian.explorer.game.lookahead import Outlook
from ionian.explorer.game.play import Game, Task
from ionian.explorer.graph import graph_view
from ionian.explorer.history import history_view
from ionian.explorer.lemmas import Lemmas
from ionian.explorer.notices import captions, notices
from ionian.explorer.recorded import RecordedBehaviours
from ionian.explorer.rules import RuleCards
from ionian.explorer.search import Ending, Search, first_aims, missing_sizes
from ionian.explorer.searches import Searches
from ionian.explorer.sources import Sources
from ionian.explorer.stored_runs import Runs, StoredRun
from ionian.explorer.templates import Templates
from ionian.explorer.uploads import Keys, Upload, Uploads, with_upload
from ionian.explorer.versions import Answer, Asked, Outdated
from ionian.explorer.view import proof_view, recorded_view, view
from ionian.model_check.shared.running.trace import quorum_texts
from ionian.page_paths import with_paths
from ionian.report.counterexamples.questions import asking
from ionian.shipped_proofs.rules.card import ASSUMED
from ionian.spec.language import IonianError, Protocol


@dataclass(frozen=True)
class _Run:
    """The run that a request is about.

    Attributes:
        here: The path of the pages of its states.
        given: Its address in the request.
        address: The same, as far as it fits the spec.
        task: Its level of the game.
    """

    here: str
    behaviours: Behaviours
    given: Address
    address: Address
    task: Task | None = None

    def lead(self, address: Address) -> Response:
        """Send the browser to a state."""
        return RedirectResponse(f"{self.here}?{address.query()}", 303)


class Site:
    """The pages.

    They are coroutines that never wait while they evaluate a spec, because specs have one active
    context.
    """

    def __init__(self, protocol: Protocol, uploads: Uploads | None = None) -> None:
        self.protocol = protocol
        self.home = f"/{protocol.ir.name}"
        self.sources = Sources()
        self.uploads = uploads or {}
        self._opened: dict[str, Address | Opened] = {}
        self.behaviours = Behaviours(protocol)
        self.game = Game(protocol)
        self.lemmas = Lemmas(protocol)
        self.rule_cards = RuleCards(self.lemmas, self.behaviours)
        self.searches = Searches()
        self.page = Templates(
            name=protocol.ir.name,
            levels=self.game.levels,
            has_lemmas=self.lemmas.exist,
            has_rules=bool(protocol.ir.rules),
            size_limits=size_limits(protocol),
        ).page
        self._application = Starlette(
            routes=self._routes(), exception_handlers={IonianError: self.refuse, 404: self.lost}
        )

    def _routes(self) -> list[Route]:
        pages = {
            "": self.state,
            "/change": self.change,
            "/search": self.search,
            "/graph": self.graph,
            "/run.{kind}": self.save,
        }
        # A level of the game has the same pages as the protocol.
        places = (self.home, f"{self.home}/play/{{level:int}}")
        return [
            *(
                Route(place + page, answer, methods=["GET", "POST"] if page == "/search" else None)
                for place in places
                for page, answer in pages.items()
            ),
            Route("/", self.beginning),
            Route(f"{places[1]}/outlook", self.outlook, methods=["POST"]),
            Route(f"{self.home}/play", self.first_level),
            Route(f"{self.home}/lemmas", self.all_lemmas),
            Route(f"{self.home}/rules", self.all_rules),
            Route("/open", self.upload, methods=["GET", "POST"]),
            Route("/file/{digest}", self.opened_file),
            Route("/file/{digest}/run.{kind}", self.save),
        ]

    async def answer(self, asked: Asked) -> Answer | Outdated:
        """The response to a request, unless the spec's files have changed before it is ready."""
        sent: list[Message] = []

        async def receive() -> Message:
            return {"type": "http.request", "body": asked.body}

        async def send(message: Message) -> None:
            sent.append(message)

        if self.sources.are_current():
            try:
                await self._application(dict(asked.scope), receive, send)
            except Exception:  # a bug; Starlette has sent its page for that
                traceback.print_exc()
            self.sources.add_loaded()
        if not sent or not self.sources.are_current():
            self.close()
            return Outdated(self.uploads)
        start, *parts = sent
        body = b"".join(part.get("body", b"") for part in parts)
        return Answer(start["status"], dict(Headers(raw=start["headers"])), body)

    def close(self) -> None:
        """End the searches."""
        self.searches.close()
        self.game.lookahead.close()

    # --- The states of the protocol and of the levels

    def _run(self, request: Request, query: QueryParams) -> _Run:
        """The run in a query. Without one, the start of the level or of the protocol."""
        here = self.home
        behaviours = self.behaviours
        task = None
        if "level" in request.path_params:
            task = self.game.task(request.path_params["level"])
            here = f"{self.home}/play/{task.number}"
            behaviours = self.game.behaviours
        given = task.start if task else Address.of(self.protocol)
        if query:
            usual = behaviours.protocol(given)
            given = read_address(usual, query, query.getlist("without"), query.getlist("show"))
        run = _Run(here, behaviours, given, behaviours.fitted(given), task)
        request.state.run = run  # for the page of an error
        return run

    def _run_of(self, request: Request) -> _Run:
        """The run in the field `of`."""
        return self._run(request, QueryParams(request.query_params.get("of", "")))

    async def beginning(self, request: Request) -> Response:
        """Lead to the initial state, with the settings of the command line."""
        return RedirectResponse(f"{self.home}?{Address.of(self.protocol).query()}", 303)

    async def first_level(self, request: Request) -> Response:
        """Lead to the game."""
        return RedirectResponse(f"{self.home}/play/1", 303)

    async def state(self, request: Request) -> Response:
        """The page of a state."""
        run = self._run(request, request.query_params)
        if run.task and not run.task.includes(run.address):
            # Any run is one of the protocol, even if it lacks the level's set-up.
            return RedirectResponse(f"{self.home}?{run.given.query()}", 303)
        contents = view(run.behaviours, run.address, run.task)
        truths = (*contents["must_hold"], contents["ends"])
        broken = [truth for truth in truths if truth and truth.explanation]
        contents |= proof_view(self.lemmas, run.behaviours, run.address, broken)
        contents["notices"] = list(notices(run.behaviours, run.given, run.address))
        if run.task:
            contents["outlook"] = self._outlook(run, self.game.lookahead.known)
        else:
            contents["aims"] = first_aims(run.behaviours.protocol(run.address))
        if run.address.file in self.uploads:
            contents["of_file"] = self._runs_of(run.address.file)
        return self.page("level.html" if run.task else "explore.html", here=run.here, **contents)

    async def outlook(self, request: Request) -> Response:
        """Whether the task of a level can still be done, for the page's script."""
        run = self._run(request, request.query_params)
        return PlainTextResponse(self._outlook(run, self.game.lookahead.ask))

    @staticmethod
    def _outlook(run: _Run, answer: Callable[[Level, Address], Outlook]) -> Outlook:
        assert run.task is not None, "the path names a level"
        free = run.task.without_the_rule(run.behaviours, run.address.cut(run.address.at))
        if free.left_out or not run.task.includes(free):
            return Outlook.NOT_RULED_OUT
        return answer(run.task.level, free)

    async def graph(self, request: Request) -> Response:
        """The states that follow a state."""
        run = self._run_of(request)
        fields = request.query_params
        contents = graph_view(
            run.behaviours, run.address, fields.get("source", ""), fields.get("target", "")
        )
        contents["notices"] = list(notices(run.behaviours, run.given, run.address))
        return self.page("graph.html", here=run.here, **contents)

    async def change(self, request: Request) -> Response:
        """Lead to the same steps at another scope, or with another rule removed."""
        run = self._run_of(request)
        old = run.address
        fields = request.query_params
        usual = run.behaviours.protocol(old)
        sizes = {name: size for name, size in fields.items() if name not in ("of", "toggle")}
        toggled = {type(usual).rule_named(rule) for rule in fields.getlist("toggle")}
        new = read_address(usual, sizes, sorted(set(old.without) ^ toggled))
        new = run.behaviours.address_of(new, run.behaviours.trace(old).initial, ())
        kept = replace(
            old,
            sizes=new.sizes,
            without=new.without,
            start=new.start,
            taken_with=old.taken_with or replace(old.settings, start=old.start).query(),
            file="",
        )
        return run.lead(run.behaviours.fitted(kept))

    async def search(self, request: Request) -> Response:
        """Start a search or cancel it (POST), and show its progress until it ends."""
        fields = request.query_params
        is_new = request.method == "POST" and "id" not in fields
        run = self._run(request, fields) if is_new else self._run_of(request)
        if is_new and run.task:
            run = replace(run, address=run.task.without_the_rule(run.behaviours, run.address))
        protocol = run.behaviours.protocol(run.address)
        if is_new:
            level = run.task.level if run.task else None
            name = self.searches.add(Search(protocol, run.address, level, self.sources))
            query = urlencode({"id": name, "of": run.address.query()})
            return RedirectResponse(f"{request.url.path}?{query}", 303)
        search = self.searches.get(fields.get("id", ""))
        if request.method == "POST":
            if search is not None:
                search.cancel()
            return RedirectResponse(f"{request.url.path}?{request.url.query}", 303)
        ended = search.ended if search else None
        if ended and ended.found:
            return run.lead(ended.found)
        is_ruled_out = ended and ended.ending is Ending.RULED_OUT and not run.task
        return self.page(
            "search.html",
            here=run.here,
            address=run.address,
            search=search,
            task=run.task,
            id=fields.get("id", ""),
            quorums=quorum_texts(protocol),
            larger=missing_sizes(protocol) if is_ruled_out else {},
        )

    async def save(self, request: Request) -> Response:
        """The run, as a file."""
        kind = request.path_params["kind"]
        if kind not in ("itf.json", "html"):
            return await self.lost(request, None)
        if "digest" not in request.path_params:
            run = self._run(request, request.query_params)
        elif isinstance(opened := self._file(request.path_params["digest"])[1], RecordedBehaviours):
            run = self._recorded_run(request, opened)
        else:
            return await self.lost(request, None)
        with asking(run.address.show):
            text = save_run(run.behaviours, run.address, kind, run.task.level if run.task else None)
        return Response(
            text,
            media_type="application/octet-stream",
            headers={"content-disposition": f'attachment; filename="run.{kind}"'},
        )

    # --- The proof

    async def all_lemmas(self, request: Request) -> Response:
        """The lemmas of the protocol's proof."""
        if not self.lemmas.exist:
            raise IonianError(
                f"{self.protocol.ir.name} has no lemmas; "
                f"{with_paths('docs/how-to/prove-a-spec.md')} shows how to write them"
            )
        return self.page("lemmas.html", address_of=self.rule_cards.address, **self.lemmas.page)

    async def all_rules(self, request: Request) -> Response:
        """A card for each rule of the protocol."""
        if not self.protocol.ir.rules:
            fix = 'name a guard: require(condition, rule="...")'
            raise IonianError(f"{self.protocol.ir.name} has no named rules; {fix}")
        return self.page("rules.html", cards=self.rule_cards.shown, assumed=ASSUMED)

    # --- Files

    def open(self, upload: Upload) -> str:
        """Open a file, and return the path of its page."""
        found = open_file(self.behaviours, upload.name, upload.data, upload.keys)
        if isinstance(found, Address):
            return f"{self.home}?{found.query()}"
        digest = upload.digest
        self.uploads = with_upload(self.uploads, upload)
        kept = {name: opened for name, opened in self._opened.items() if name in self.uploads}
        self._opened = kept | {digest: found}
        return f"/file/{digest}"

    async def upload(self, request: Request) -> Response:
        """Ask for a file, or lead to the file that the reader has chosen (POST)."""
        if request.method != "POST":
            return self.page("open.html", uploads=self.uploads, problem="")
        if not is_small_enough(request.headers.get("content-length", "")):
            raise IonianError(TOO_LARGE)
        async with request.form(max_files=1, max_fields=2) as form:
            if not isinstance(file := form.get("file"), UploadFile):
                raise IonianError("no file was sent; choose one")
            keys = Keys(
                field=str(form.get("key", "")).strip() or None,
                missing=str(form.get("missing-key", "")).strip() or None,
            )
            upload = Upload(file.filename or "file", await file.read(), keys)
        return RedirectResponse(self.open(upload), 303)

    def _file(self, digest: str) -> tuple[str, Address | Opened]:
        """The name and the contents of an open file."""
        if digest not in self.uploads:
            raise IonianError(
                "this link belongs to a file that is not open here; open the same file, "
                "then follow the link again"
            )
        upload = self.uploads[digest]
        if digest not in self._opened:  # it was opened before an edit of the spec
            self._opened[digest] = open_file(self.behaviours, upload.name, upload.data, upload.keys)
        return upload.name, self._opened[digest]

    def _runs_of(self, digest: str) -> tuple[str, tuple[StoredRun, ...]]:
        """The name of an open file, and the runs that its panel lists."""
        try:
            name, opened = self._file(digest)
        except IonianError:  # after an edit no run fits any more, which the page's notice explains
            return self.uploads[digest].name, ()
        return name, opened.runs if isinstance(opened, Runs) else ()

    def _recorded_run(self, request: Request, opened: RecordedBehaviours) -> _Run:
        fields = request.query_params
        given = read_recorded(fields, opened.end.recorded, fields.getlist("show"))
        run = _Run(f"/file/{request.path_params['digest']}", opened, given, opened.fitted(given))
        request.state.run = run
        return run

    async def opened_file(self, request: Request) -> Response:
        """The page of a state in a recorded run, or of a history."""
        digest = request.path_params["digest"]
        name, found = self._file(digest)
        if isinstance(found, Address | Runs):
            address = replace(found.first, file=digest) if isinstance(found, Runs) else found
            return RedirectResponse(f"{self.home}?{address.query()}", 303)
        if isinstance(found, RecordedBehaviours):
            run = self._recorded_run(request, found)
            contents = recorded_view(found, run.address)
            contents["notices"] = list(notices(found, run.given, run.address))
            return self.page("recorded.html", here=run.here, file=name, **contents)
        line = request.query_params.get("line", "")
        return self.page("history.html", file=name, **history_view(found, line))

    # --- Errors

    async def refuse(self, request: Request, error: Exception) -> Response:
        """Say what is wrong with an address, a file or the spec, and which steps led there.

        After a wrong file, the reader can choose another one.
        """
        if request.url.path == "/open":
            return self.page("open.html", 400, uploads=self.uploads, problem=str(error))
        contents: dict[str, object] = {"title": "This does not work", "message": str(error)}
        if run := getattr(request.state, "run", None):
            steps = captions(run.behaviours.trace(run.address))
            contents |= {"here": run.here, "address": run.address, "captions": steps}
            contents["is_of_the_state"] = request.url.path == run.here
        else:
            contents["same_steps"] = self._same_steps(request)
        return self.page("error.html", 400, **contents)

    async def lost(self, request: Request, error: Exception | None) -> Response:
        """Say that there is no such page."""
        message = (
            f"This server shows {self.protocol.ir.name}. To explore another protocol, "
            "start another one: ionian explore SPEC"
        )
        return self.page(
            "error.html",
            404,
            title="There is no such page",
            message=message,
            same_steps=self._same_steps(request),
        )

    def _same_steps(self, request: Request) -> Address | None:
        """What is left of a link after an edit has renamed its protocol, a rule or a sort."""
        if request.url.path.startswith("/file/"):
            return None
        fields = request.query_params
        query = QueryParams(fields["of"]) if "of" in fields else fields
        return readable_part(self.protocol, query.multi_items())
