/** What MQTT connections need from storage. Subjects are strings of wire bytes; topics and client ids are ordinary text. */
package io.penstock.broker.mqtt.port;
