/** Checks publishes against the schemas that are bound to their stream. */
package io.penstock.jetstream.stream.schema;
