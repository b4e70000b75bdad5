package io.penstock.broker.mqtt.port;

/** What became of a delivery. */
public enum Acknowledgement {
    PUBACK,
    /** The session answers with {@link SessionListener#release}. */
    PUBREC,
    PUBCOMP,
    /** The delivery ends without further packets: the connection withheld it, or the client refused it. */
    DISCARD
}
