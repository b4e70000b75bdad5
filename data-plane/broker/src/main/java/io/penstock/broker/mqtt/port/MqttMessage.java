package io.penstock.broker.mqtt.port;

/** A message with the tenant's subject and a complete header block. Nobody changes the arrays. */
@SuppressWarnings("ArrayRecordComponent")
public record MqttMessage(String subject, byte[] headers, byte[] payload) {

    public int size() {
        return subject.length() + headers.length + payload.length;
    }
}
