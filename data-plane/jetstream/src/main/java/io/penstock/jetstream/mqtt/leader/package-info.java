/** Serves an account's MQTT sessions on the leader of its queue. The stream's loop owns every class here. */
package io.penstock.jetstream.mqtt.leader;
