package io.penstock.broker.region;

import io.penstock.broker.route.RouteAddress;
import io.penstock.broker.tls.TlsOptions;
import java.util.List;

/**
 * An entry of {@code gateway.gateways}: another region to dial.
 *
 * @param tls certificates for dialling it, or null for those of the gateway block
 */
public record RemoteGateway(String name, List<RouteAddress> urls, TlsOptions tls) {
    public RemoteGateway {
        urls = List.copyOf(urls);
    }
}
