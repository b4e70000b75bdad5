/** Ordered, pipelined messages between a node and the leader of an MQTT stream, hidden from the account's clients. */
package io.penstock.jetstream.mqtt.link;
