/** An account's MQTT queue, sessions and retained messages. */
package io.penstock.controlplane.streams.mqtt;
