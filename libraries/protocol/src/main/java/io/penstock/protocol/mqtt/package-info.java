/** How MQTT topics and properties appear as NATS subjects and headers. */
package io.penstock.protocol.mqtt;
