package io.penstock.broker.mqtt.port;

/** A will that has passed mappings and permissions. {@code expirySeconds} counts from its publication, and is -1 for never. */
public record Will(MqttMessage message, int qos, boolean retain, long delaySeconds, long expirySeconds) {}
