package io.penstock.broker.mqtt.port;

/** The stored sessions of all accounts. Called on event loops, so nothing may block. */
public interface MqttSessions {

    /** Begins to attach a connection to its session. The listener's first call is {@code attached} or {@code ended}. */
    MqttSession attach(String account, Attach request, SessionListener listener);
}
