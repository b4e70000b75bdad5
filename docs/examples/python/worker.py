"""Processes tasks until it is stopped, and acknowledges each after its work."""

import asyncio
import os
import sys

import nats
from nats.aio.msg import Msg
from nats.errors import Error


def work(task: str) -> None:
    """Must be safe to repeat: a task whose acknowledgement is lost comes again."""
    print(f"processed {int(task)}", flush=True)


async def handle(message: Msg) -> None:
    task = message.data.decode(errors="replace")
    try:
        work(task)
    except ValueError as error:
        print(f"failed {task}: {error}", file=sys.stderr)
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
            except asyncio.TimeoutError:
                continue  # No task arrived.
            except Error as error:
                print(f"fetching again: {error}", file=sys.stderr)
                await asyncio.sleep(0.5)


if __name__ == "__main__":
    asyncio.run(main())
