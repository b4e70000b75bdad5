/** The broker's MQTT session port, on the node that has the connection. */
package io.penstock.jetstream.node.mqtt;
