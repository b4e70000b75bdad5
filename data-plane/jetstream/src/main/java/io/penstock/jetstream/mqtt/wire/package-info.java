/** The messages between the node of an MQTT connection and the leader of the account's queue. */
package io.penstock.jetstream.mqtt.wire;
