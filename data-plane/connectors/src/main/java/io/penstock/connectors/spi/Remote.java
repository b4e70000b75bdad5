package io.penstock.connectors.spi;

import io.penstock.connectorapi.ConnectorSecrets;
import io.penstock.connectorapi.Definition;

/** What a connector needs to reach its external system. */
public record Remote(String id, Definition definition, ConnectorSecrets secrets, NetworkGuard guard) {
    /** @throws ConnectorException if a certificate or the key cannot be read */
    public PemTls tls() {
        var tls = definition.tls();
        return PemTls.parse(tls.ca(), tls.certificate(), secrets.tlsKey());
    }
}
