package io.penstock.broker.route;

/** A name in its certificate by which a node that dials is let in, in place of user and password. */
public enum CallerName {
    /** The user of {@code cluster.authorization}, as e-mail address, DNS name, URI or subject. */
    USER("verify_and_map"),
    /** A DNS name that fits the host of one of {@code cluster.routes}. */
    KNOWN_HOST("verify_cert_and_check_known_urls");

    private final String key;

    CallerName(String key) {
        this.key = key;
    }

    /** The key of the {@code tls} block that asks for it. */
    @Override
    public String toString() {
        return key;
    }
}
