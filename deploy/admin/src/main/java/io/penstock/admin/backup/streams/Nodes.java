package io.penstock.admin.backup.streams;

import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.penstock.admin.backup.service.Installation.Credential;
import io.penstock.admin.backup.service.Installation.Region;
import io.penstock.admin.support.AdminException;
import io.penstock.support.nats.ClientCrypto;
import io.penstock.support.tls.OutgoingTls;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Connects to the nodes of each region. Thread-safe. */
public final class Nodes {
    /** The broker hides these inboxes from a tenant's clients. */
    private static final String MANAGEMENT_INBOX = "_INBOX._penstock.";

    /** Gives NATS users. */
    public interface Logins {
        Credential account(String id) throws IOException;

        Credential metering() throws IOException;
    }

    private final List<Region> regions;
    private final Logins logins;
    private final OutgoingTls tls;
    private final Duration firstPause;

    /** @param firstPause the wait after a failed attempt; it doubles with each further one */
    public Nodes(List<Region> regions, Logins logins, OutgoingTls tls, Duration firstPause) {
        this.regions = regions;
        this.logins = logins;
        this.tls = tls;
        this.firstPause = firstPause;
    }

    List<Region> regions() {
        return regions;
    }

    /** Only the streams of this region are seen. */
    Link link(String account, Region region) {
        String api = regions.size() == 1 ? "$JS.API." : "$JS.region-" + region.name() + ".API.";
        return new Link(() -> connect(region, logins.account(account), MANAGEMENT_INBOX), api, firstPause);
    }

    /** The metering account does not cross gateways. */
    Link metering(Region region) {
        return new Link(() -> connect(region, logins.metering(), "_INBOX."), "$JS.API.", firstPause);
    }

    private Connection connect(Region region, Credential credential, String inbox) throws BrokerException {
        ClientCrypto.load();
        Options options = tls.nats(Options.builder(), region.urls())
                .authHandler(Nats.staticCredentials(
                        credential.jwt().toCharArray(), credential.seed().toCharArray()))
                .connectionName("penstock-admin")
                .connectionTimeout(Duration.ofSeconds(10))
                .pingInterval(Duration.ofSeconds(10))
                .maxPingsOut(3)
                .noReconnect()
                .ignoreDiscoveredServers()
                .inboxPrefix(inbox)
                .supportUTF8Subjects()
                .errorListener(new ErrorListener() {})
                .build();
        try {
            return Nats.connect(options);
        } catch (IOException e) {
            throw new BrokerException("no node of " + region.name() + " took the connection: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            throw AdminException.interrupted(e);
        }
    }
}
