"""A job queue behind a web server. Start `python job_queue.py N`, N = 1, 2, 3, and use any port."""

import asyncio
import signal
import sys
from contextlib import suppress
from dataclasses import dataclass
from uuid import UUID, uuid4

import uvicorn
from starlette.applications import Starlette
from starlette.responses import JSONResponse
from starlette.routing import Route

from ionian import Replica, ReplicaError
from ionian.objects import ClaimLost, Dict, Objects, Queue

N = int(sys.argv[1])
MEMBERS = {1: "127.0.0.1:7001", 2: "127.0.0.1:7002", 3: "127.0.0.1:7003"}
HOST, PORT = ["127.0.0.1:8001", "127.0.0.1:8002", "127.0.0.1:8003"][N - 1].split(":")


@dataclass
class Job:
    id: UUID
    text: str


replica = Replica(Objects(), id=N, members=MEMBERS, folder=f"data/jobs-{N}")
jobs = Queue(replica, "jobs", Job)
results = Dict(replica, "results", str)


async def add(request):  # curl -d hello 127.0.0.1:8001/jobs
    job = Job(uuid4(), (await request.body()).decode(errors="replace"))
    await jobs.put(job)
    return JSONResponse({"id": str(job.id)})


async def show(request):  # curl 127.0.0.1:8002/jobs/ID
    return JSONResponse({"result": await results.get(request.path_params["id"])})


async def main():
    routes = [Route("/jobs", add, methods=["POST"]), Route("/jobs/{id}", show)]
    on_error = {ReplicaError: lambda _, error: JSONResponse({"error": str(error)}, 503)}
    app = Starlette(routes=routes, exception_handlers=on_error)
    # Uvicorn handles SIGTERM first, and then passes it on. The end of the block closes the replica.
    loop, task = asyncio.get_running_loop(), asyncio.current_task()
    signal.signal(signal.SIGTERM, lambda *_: loop.call_soon_threadsafe(task.cancel))
    async with replica, asyncio.TaskGroup() as tasks:
        tasks.create_task(uvicorn.Server(uvicorn.Config(app, HOST, int(PORT))).serve())
        while True:
            with suppress(ClaimLost):  # another worker gets the job, as after a crash
                async with jobs.take(seconds=5) as job:
                    await asyncio.sleep(1)  # the work
                    await results.set(str(job.id), job.text.upper())


with suppress(KeyboardInterrupt, asyncio.CancelledError):
    asyncio.run(main())
