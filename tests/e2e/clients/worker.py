"""The Python twin of go/worker/main.go."""

import asyncio
import sys

import nats
from nats.js.errors import ServiceUnavailableError


async def main() -> None:
    url, creds, name, milliseconds, answer, prefetch = sys.argv[1:]
    js = (await nats.connect(url, user_credentials=creds)).jetstream()
    await js.add_consumer("JOBS", durable_name=name, filter_subject=f"jobs.{name}")
    consumer = await js.pull_subscribe_bind(name, "JOBS")
    print("ready", flush=True)
    while True:
        try:
            messages = await consumer.fetch(int(prefetch))
        except (TimeoutError, ServiceUnavailableError):
            continue
        for message in messages:
            print("delivery", message.metadata.num_delivered, flush=True)
            await asyncio.sleep(int(milliseconds) / 1000)
            await (message.nak() if answer == "nak" else message.ack())


asyncio.run(main())
