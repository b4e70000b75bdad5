package io.penstock.broker.mqtt.port;

/**
 * A refused message whose publisher cannot be told.
 *
 * @param clientId null for a will
 * @param invalidTopic a topic that maps to no subject, in which case the message's subject is empty; else null
 */
public record DeadLetter(Loss reason, String detail, String clientId, String invalidTopic, MqttMessage message) {}
