package io.penstock.connectorapi;

/** Names on which the services and the workers agree. */
public final class ConnectorNames {
    /** The issuer of a worker's statements. */
    public static final String ISSUER = "connectors";

    private ConnectorNames() {}

    /** The durable pull consumer of an outbound connector. */
    public static String consumer(String connector) {
        return "connector-" + connector;
    }

    /** The only prefix under which a connector's NATS user may subscribe. */
    public static String inboxPrefix(String connector) {
        return "_INBOX._connector." + connector;
    }
}
