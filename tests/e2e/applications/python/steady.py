"""Publishes until its connection is closed for good. For each acknowledgement it prints how often it has reconnected."""

import asyncio
import os
import sys
from pathlib import Path

import nats
from nats.errors import Error


async def main() -> None:
    url = os.environ["NATS_URL"]
    if file := os.environ.get("NATS_TOKEN_FILE"):
        nc = await nats.connect(url, token=Path(file).read_text)
    else:
        nc = await nats.connect(url, user_credentials=os.environ["NATS_CREDS"])
    js = nc.jetstream()
    while not nc.is_closed:
        try:
            await js.publish("orders")
            print(nc.stats["reconnects"], flush=True)
        except Error as error:
            print(error, file=sys.stderr)
        await asyncio.sleep(0.05)


if __name__ == "__main__":
    asyncio.run(main())
