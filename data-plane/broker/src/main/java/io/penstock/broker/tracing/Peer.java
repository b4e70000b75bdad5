package io.penstock.broker.tracing;

/**
 * A connection as a trace names it.
 *
 * @param name the client's or server's name, or null
 */
public record Peer(Kind kind, long id, String name) {
    public enum Kind {
        CLIENT(0),
        ROUTE(1),
        GATEWAY(2),
        LEAF(4);

        final int code;

        Kind(int code) {
            this.code = code;
        }
    }
}
