"""Stores each line of standard input as a task, once, and retries if it must."""

import asyncio
import os
import sys
import time

import nats
from nats.errors import Error
from nats.js import JetStreamContext
from nats.js.api import PubAck
from nats.js.errors import APIError

# Retries must end within the stream's duplicate window, two minutes by default.
MAX_RETRY_SECONDS = 60


def is_final(error: Error) -> bool:
    status = error.code if isinstance(error, APIError) else None
    return status is not None and status < 500 and status != 429


async def publish(js: JetStreamContext, task: str) -> PubAck:
    deadline = time.monotonic() + MAX_RETRY_SECONDS
    # Every attempt has the same id, so the stream drops repeats.
    headers = {"Nats-Msg-Id": f"task-{task}"}
    while True:
        try:
            return await js.publish("tasks.new", task.encode(), headers=headers)
        except Error as error:
            if is_final(error) or time.monotonic() > deadline:
                raise
            print(f"retrying {task}: {error}", file=sys.stderr)
            await asyncio.sleep(0.5)


async def main() -> None:
    async with await nats.connect(
        os.environ["NATS_URL"].split(","),
        user_credentials=os.environ["NATS_CREDS"],
        max_reconnect_attempts=-1,
    ) as connection:
        js = connection.jetstream(timeout=2)
        while line := await asyncio.to_thread(sys.stdin.readline):
            task = line.rstrip("\n")
            ack = await publish(js, task)
            print(f"stored {task} at sequence {ack.seq}", flush=True)


if __name__ == "__main__":
    asyncio.run(main())
