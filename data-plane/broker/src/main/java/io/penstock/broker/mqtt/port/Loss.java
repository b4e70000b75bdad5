package io.penstock.broker.mqtt.port;

/** Why a connection dropped a message. The tenant sees a count for each cause. */
public enum Loss {
    /** A publish was not permitted. */
    PUBLISH_DENIED,
    /** A publish had a topic that maps to no subject. */
    PUBLISH_INVALID,
    /** A publish met a limit or a restriction. */
    PUBLISH_LIMIT,
    /** A stream refused a publish for good, for example by its schema. */
    PUBLISH_REJECTED,
    /** The session's present user may not receive a queued message. */
    DELIVERY_DENIED,
    /** A message exceeded the client's maximum packet size. */
    DELIVERY_TOO_LARGE,
    /** The dead letters had no room for a refused publish. Only nodes of 0.6.0 report it. */
    DEAD_LETTER_DISCARDED
}
