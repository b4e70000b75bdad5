"""An application on FastStream, which declares what its subscribers need."""

import asyncio
import os
from collections import defaultdict
from collections.abc import Awaitable, Callable

from faststream.nats import JStream, NatsBroker, PullSub, RetentionPolicy

LETTERS = ["a", "b", "c"]

broker = NatsBroker(
    os.environ["NATS_URL"], user_credentials=os.environ["NATS_CREDS"], logger=None
)
orders = JStream("orders")
jobs = JStream("jobs", retention=RetentionPolicy.WORK_QUEUE)
received: dict[str, asyncio.Queue[str]] = defaultdict(asyncio.Queue)


def handler(way: str) -> Callable[[str], Awaitable[None]]:
    async def handle(body: str) -> None:
        await received[way].put(body)

    return handle


subscribers = {
    "core": broker.subscriber("news", queue="readers"),
    "push": broker.subscriber("orders", stream=orders, durable="push"),
    "group": broker.subscriber("orders", stream=orders, queue="group"),
    "pull": broker.subscriber("jobs", stream=jobs, durable="pull", pull_sub=True),
    "key watch": broker.subscriber("*", kv_watch="settings"),
    "object watch": broker.subscriber("files", obj_watch=True),
}
for name, subscriber in subscribers.items():
    subscriber(handler(name))


@broker.subscriber(
    "orders", stream=orders, durable="batch", pull_sub=PullSub(3, batch=True)
)
async def handle_batch(bodies: list[str]) -> None:
    for body in bodies:
        await received["batch"].put(body)


async def main() -> None:
    await broker.start()
    settings = await broker.key_value("settings")
    files = await broker.object_storage("files")
    for letter in LETTERS:
        await broker.publish(letter, "news")
        await broker.publish(letter, "orders", stream="orders")
        await broker.publish(letter, "jobs", stream="jobs")
        await settings.put(letter, letter.encode())
        await files.put(letter, letter.encode())
    for way in [*subscribers, "batch"]:
        print(f"{way}:", *[await received[way].get() for _ in LETTERS], flush=True)

    # The watchers of the next start must not see these values.
    js = (await broker.connect()).jetstream()
    await js.purge_stream("KV_settings")
    await js.purge_stream("OBJ_files")
    await broker.stop()


if __name__ == "__main__":
    asyncio.run(main())
