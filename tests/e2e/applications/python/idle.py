"""Prints what a consumer, an ordered consumer and a bucket's watcher receive, until each has the last letter."""

import asyncio
import sys
from collections.abc import AsyncIterator
from contextlib import suppress

from nats.errors import Error
from nats.js import JetStreamContext
from with_nats import LETTERS, connect, report


async def fetch(js: JetStreamContext) -> AsyncIterator[bytes]:
    subscription = await js.pull_subscribe("orders", "python")
    while True:
        try:
            # An idle fetch ends with a timeout.
            with suppress(asyncio.TimeoutError):
                (message,) = await subscription.fetch()
                await message.ack_sync()
                yield message.data
        except Error as error:
            print("consume:", error, file=sys.stderr)
            await asyncio.sleep(0.25)


async def read(way: str, values: AsyncIterator[bytes | None]) -> None:
    async for value in values:
        report(way, [value])
        if value == LETTERS[-1]:
            return


async def main() -> None:
    nc = await connect()
    js = nc.jetstream()
    ordered = await js.subscribe("orders", ordered_consumer=True)
    watcher = await (await js.key_value("settings")).watchall()
    await asyncio.gather(
        read("consume", fetch(js)),
        read("ordered", (message.data async for message in ordered.messages)),
        read("watch", (entry.value async for entry in watcher if entry)),
    )
    await nc.close()


if __name__ == "__main__":
    asyncio.run(main())
