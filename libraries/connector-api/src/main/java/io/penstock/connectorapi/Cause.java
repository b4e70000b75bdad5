package io.penstock.connectorapi;

/** Why a connector or a connection test failed. */
public enum Cause implements WireName {
    NAME_LOOKUP,
    /** The network guard refused the address. */
    ADDRESS_DENIED,
    /** The destination refused the connection, closed it or did not answer. */
    UNREACHABLE,
    TLS,
    LOGIN,
    /** The topic, queue, exchange or virtual host does not exist. */
    NOT_FOUND,
    /** The login lacks a right. */
    PERMISSION,
    /** The destination answered with another error. */
    DESTINATION,
    /** A message can never pass. */
    MESSAGE,
    /** The saved position is no longer valid, so the connector needs a reset. */
    POSITION_LOST,
    /** The stream or the connector's consumer is missing, full or unavailable. */
    STREAM,
    INTERNAL
}
