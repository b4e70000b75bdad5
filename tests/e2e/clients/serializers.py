"""Round-trips three formats with Confluent's serializers. Prints what passed."""

import asyncio
import json
import os
from pathlib import Path
from typing import Any
from urllib.request import Request, urlopen

import nats
from confluent_kafka.schema_registry import Schema, SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import (
    ProtobufDeserializer,
    ProtobufSerializer,
)
from confluent_kafka.serialization import MessageField, SerializationContext
from google.api.monitored_resource_pb2 import MonitoredResource
from google.rpc import error_details_pb2
from nats.js import JetStreamContext
from nats.js.errors import APIError

ACCOUNT = os.environ["ACCOUNT_URL"]
TOKEN = os.environ["PENSTOCK_TOKEN"]


def registry() -> SchemaRegistryClient:
    """Each serializer gets a new client, so none is answered from another's cache."""
    return SchemaRegistryClient(
        {"url": f"{ACCOUNT}/schema-registry", "basic.auth.user.info": f"t:{TOKEN}"}
    )


def bind(name: str) -> None:
    binding = {"filter": "framed", "schema": name, "framing": "confluent"}
    request = Request(
        f"{ACCOUNT}/streams/FRAMED/schema-bindings",
        json.dumps({"bindings": [binding]}).encode(),
        {"Authorization": f"Bearer {TOKEN}", "Content-Type": "application/json"},
        method="PUT",
    )
    with urlopen(request) as answer:
        bindings = json.load(answer)
    assert bindings["state"] == "synced", bindings


async def round_trip(
    js: JetStreamContext, topic: str, serialize: Any, deserialize: Any, value: Any
) -> None:
    context = SerializationContext(topic, MessageField.VALUE)
    payload = serialize(value, context)
    bind(f"{topic}-value")
    ack = await js.publish("framed", payload)
    stored = await js.get_msg(ack.stream, ack.seq)
    assert deserialize(stored.data, context) == value
    try:
        await js.publish("framed", payload[:-1])
    except APIError as refusal:
        print(topic, refusal.err_code)


def cases() -> dict[str, tuple[Any, Any, Any]]:
    fields = [{"name": "note", "type": ["null", "string"], "default": None}]
    avro = json.dumps({"type": "record", "name": "Order", "fields": fields})
    document = json.dumps({"title": "Order", "type": "object", "required": ["note"]})
    # The generated class must find the version that was registered from its source.
    source = Path(error_details_pb2.__file__).with_name("error_details.proto")
    registry().register_schema("text-value", Schema(source.read_text(), "PROTOBUF"))
    quota = error_details_pb2.QuotaFailure.Violation
    return {
        "avro": (
            AvroSerializer(registry(), avro),
            AvroDeserializer(registry()),
            {"note": "größer"},
        ),
        "json": (
            JSONSerializer(document, registry()),
            JSONDeserializer(None, schema_registry_client=registry()),
            {"note": "größer"},
        ),
        # This file has imports, which the serializer registers as references.
        "protobuf": (
            ProtobufSerializer(MonitoredResource, registry()),
            ProtobufDeserializer(MonitoredResource, None, registry()),
            MonitoredResource(type="disk", labels={"zone": "a"}),
        ),
        "text": (
            ProtobufSerializer(quota, registry(), {"auto.register.schemas": False}),
            ProtobufDeserializer(quota, None, registry()),
            quota(subject="disk", quota_dimensions={"zone": "a"}),
        ),
    }


async def main() -> None:
    async with await nats.connect(
        os.environ["NATS_URL"].split(","), user_credentials=os.environ["NATS_CREDS"]
    ) as connection:
        js = connection.jetstream(timeout=30)
        await js.add_stream(name="FRAMED", subjects=["framed"])
        for topic, case in cases().items():
            await round_trip(js, topic, *case)
        await js.delete_stream("FRAMED")


if __name__ == "__main__":
    asyncio.run(main())
