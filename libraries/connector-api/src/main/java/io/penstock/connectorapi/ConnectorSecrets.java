package io.penstock.connectorapi;

/**
 * A connector's secrets in plain text. Each may be null.
 *
 * @param tlsKey an unencrypted PEM private key
 * @param authorization the value of a webhook's {@code Authorization} header
 * @param url a webhook's whole URL
 * @param signingSecret {@code whsec_} and a webhook's signing key in base64
 * @param secondSigningSecret signs each request too while the receiver changes its secret
 */
public record ConnectorSecrets(
        String password,
        String tlsKey,
        String authorization,
        String url,
        String signingSecret,
        String secondSigningSecret) {
    public static final ConnectorSecrets NONE = new ConnectorSecrets(null, null, null, null, null, null);

    @Override
    public String toString() {
        return "ConnectorSecrets[hidden]";
    }
}
