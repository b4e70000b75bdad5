/** What a tenant's stream does for messages from MQTT clients. */
package io.penstock.jetstream.stream.mqtt;
