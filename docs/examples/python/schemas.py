"""Stores an Avro message with Confluent's serializer and reads it back."""

import asyncio
import os

import nats
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.serialization import MessageField, SerializationContext

SCHEMA = """{"type": "record", "name": "Scan", "fields": [
  {"name": "parcel", "type": "string"},
  {"name": "depot", "type": "string", "default": ""}
]}"""


async def main() -> None:
    account = f"{os.environ['PENSTOCK_ENDPOINT']}/v1/accounts/{os.environ['ACCOUNT']}"
    registry = SchemaRegistryClient(
        {
            "url": f"{account}/schema-registry",
            "basic.auth.user.info": f"token:{os.environ['PENSTOCK_TOKEN']}",
        }
    )
    # The serializer derives the schema name "scans-value" from this.
    context = SerializationContext("scans", MessageField.VALUE)
    serialize = AvroSerializer(registry, SCHEMA)
    deserialize = AvroDeserializer(registry)

    async with await nats.connect(
        os.environ["NATS_URL"].split(","), user_credentials=os.environ["NATS_CREDS"]
    ) as connection:
        js = connection.jetstream()
        payload = serialize({"parcel": "P1", "depot": "north"}, context)
        assert payload is not None
        ack = await js.publish("depot.scanned", payload)
        stored = await js.get_msg(ack.stream, ack.seq)
        print(deserialize(stored.data, context))


if __name__ == "__main__":
    asyncio.run(main())
