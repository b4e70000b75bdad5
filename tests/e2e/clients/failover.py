"""The Python twin of go/failover/main.go."""

import asyncio
import os
import sys
from collections.abc import Awaitable, Callable

import nats
from nats.aio.msg import Msg
from nats.js import JetStreamContext

INTERVAL = int(os.environ.get("INTERVAL_MS", "100")) / 1000
RETRY = min(INTERVAL, 0.5)
FAILURES = (nats.errors.Error, asyncio.TimeoutError)


async def produce(store: Callable[[str], Awaitable[int]]) -> None:
    """Stores numbered messages, and repeats each until it is acknowledged."""
    number = 1
    while True:
        name = f"python-{number}"
        try:
            print("stored", name, await store(name), flush=True)
            number += 1
            await asyncio.sleep(INTERVAL)
        except FAILURES as failure:
            print(repr(failure), file=sys.stderr)
            await asyncio.sleep(RETRY)


async def confirm(job: Msg) -> None:
    """Acknowledges a job. If that fails, the job comes again."""
    try:
        await job.ack_sync()
        print("done", job.data.decode(), flush=True)
    except FAILURES as failure:
        print(repr(failure), file=sys.stderr)


async def jobs(js: JetStreamContext, stream: str) -> None:
    subject = f"{stream}.python"
    consumer = await js.pull_subscribe(subject, durable="python", stream=stream)

    async def publish(name: str) -> int:
        headers = {"Nats-Msg-Id": name}
        return (await js.publish(subject, name.encode(), headers=headers)).seq

    async def work() -> None:
        while True:
            try:
                for job in await consumer.fetch():
                    print("got", job.data.decode(), flush=True)
                    await confirm(job)
            except FAILURES:
                await asyncio.sleep(RETRY)

    await asyncio.gather(produce(publish), work())


async def watch(js: JetStreamContext, name: str) -> None:
    bucket = await js.key_value(name)
    watcher = await bucket.watchall()

    async def read() -> None:
        async for entry in watcher:
            if entry is not None:
                print("got", entry.key, flush=True)
        sys.exit("the watcher ended")

    await asyncio.gather(produce(lambda key: bucket.put(key, key.encode())), read())


async def main() -> None:
    urls, creds, role, name = sys.argv[1:]
    connection = await nats.connect(
        urls.split(","), user_credentials=creds, dont_randomize=True, ping_interval=3
    )
    await {"jobs": jobs, "watch": watch}[role](connection.jetstream(), name)


asyncio.run(main())
