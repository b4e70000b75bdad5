package io.penstock.schema;

/** The formats, named as in Confluent's API. */
public enum SchemaType {
    AVRO,
    PROTOBUF,
    JSON
}
