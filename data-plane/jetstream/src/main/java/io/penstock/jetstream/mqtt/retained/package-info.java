/** Stores and reads retained MQTT messages, over a link to the leader of their stream. */
package io.penstock.jetstream.mqtt.retained;
