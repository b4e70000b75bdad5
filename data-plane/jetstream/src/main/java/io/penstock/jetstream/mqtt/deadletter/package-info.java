/** Both ends of the stream that keeps refused MQTT messages whose publishers could not be told. */
package io.penstock.jetstream.mqtt.deadletter;
