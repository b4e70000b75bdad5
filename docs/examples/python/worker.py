"""Processes tasks until it is stopped, and acknowledges each after its work."""

import asyncio
import os
import sys

import nats
from nats.aio.msg import Msg
from nats.errors import Error

PROGRESS_SECONDS = 2  # Less than half of the consumer's ack wait.


def work(number: int) -> None:
    """Must be safe to repeat: a task whose acknowledgement is lost comes again."""
    print(f"processed {number}", flush=True)


async def handle(message: Msg) -> None:
    task = message.data.decode(errors="replace")
    try:
        number = int(task)
    except ValueError as error:
        print(f"invalid {task}: {error}", file=sys.stderr)
        await message.term()
        return
    # The thread leaves the event loop free for pings and progress acks.
    job = asyncio.create_task(asyncio.to_thread(work, number))
    await asyncio.wait([job], timeout=PROGRESS_SECONDS)
    while not job.done():
        await message.in_progress()
        await asyncio.wait([job], timeout=PROGRESS_SECONDS)
    if failure := job.exception():
        print(f"failed {task}: {failure}", file=sys.stderr)
        await message.nak(delay=1)
    else:
        await message.ack()


async def main() -> None:
    async with await nats.connect(
        os.environ["NATS_URL"].split(","),
        user_credentials=os.environ["NATS_CREDS"],
        max_reconnect_attempts=-1,
    ) as connection:
        consumer = await connection.jetstream().pull_subscribe_bind("workers", "TASKS")
        while not connection.is_closed:
            try:
                for message in await consumer.fetch(1, timeout=5):
                    await handle(message)
            except TimeoutError:
                continue  # No task arrived.
            except Error as error:
                print(f"fetching again: {error}", file=sys.stderr)
                await asyncio.sleep(0.5)


if __name__ == "__main__":
    asyncio.run(main())
