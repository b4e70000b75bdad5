package io.penstock.connectorapi;

import java.util.Map;

/**
 * Asks account-service to encrypt a connector's secrets. The answer has the same names with sealed values.
 *
 * @param destination see {@link Definition#destination}
 * @param secrets by the JSON names of {@link ConnectorSecrets}
 */
public record SealRequest(String destination, Map<String, String> secrets) {
    /** The one secret that is never sent to the destination, and so stays valid when that changes. */
    public static final String SIGNING_SECRET = "signing_secret";

    @Override
    public String toString() {
        return "SealRequest" + secrets.keySet();
    }
}
