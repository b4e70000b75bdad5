package io.penstock.server.config;

import io.penstock.broker.options.ProxyProtocol;
import io.penstock.broker.options.TrustedProxies;
import io.penstock.server.config.syntax.ConfigException;
import io.penstock.server.config.syntax.ConfigValue;
import io.penstock.server.config.value.BlockReader;
import io.penstock.server.config.value.Problems;
import io.penstock.server.config.value.Values;
import java.util.List;
import java.util.Set;

/** Reads {@code proxy_protocol}: nats-server's boolean, or a block that lists the balancers. */
final class ProxyProtocolReader extends BlockReader {
    private static final TrustedProxies LOOPBACK = new TrustedProxies(
            List.of(TrustedProxies.Network.parse("127.0.0.0/8"), TrustedProxies.Network.parse("::1")));

    private TrustedProxies trusted;
    private Set<ProxyProtocol.Listener> listeners = Set.of(ProxyProtocol.Listener.CLIENT);

    private ProxyProtocolReader(Problems problems) {
        super(problems);
    }

    static ProxyProtocol read(ConfigValue value, Problems problems) throws ConfigException {
        ProxyProtocolReader reader = new ProxyProtocolReader(problems);
        if (!(value instanceof ConfigValue.Block block)) {
            if (!Values.flag(value)) {
                return ProxyProtocol.OFF;
            }
            problems.advise(
                    value.position(),
                    "\"proxy_protocol\": headers are read only from loopback addresses; list other balancers as"
                            + " proxy_protocol { trusted: [\"10.0.0.0/24\"] }");
            return new ProxyProtocol(LOOPBACK, reader.listeners);
        }
        reader.readAll(block);
        if (reader.trusted == null || reader.trusted.networks().isEmpty()) {
            throw new ConfigException(
                    value.position(), "proxy_protocol needs the addresses or networks of the balancers in 'trusted'");
        }
        return new ProxyProtocol(reader.trusted, reader.listeners);
    }

    @Override
    protected boolean key(String key, ConfigValue value) throws ConfigException {
        switch (key) {
            case "trusted" -> trusted = WebSocketReader.proxies(key, value);
            case "listeners" -> listeners = Values.choices(key, value, ProxyProtocol.Listener.class);
            default -> {
                return false;
            }
        }
        return true;
    }
}
