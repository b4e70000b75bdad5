package io.penstock.accountservice.sync;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.Message;
import io.penstock.accountservice.config.RegionSettings;
import io.penstock.accountservice.config.ServiceConfig;
import io.penstock.accountservice.operator.SystemUser;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.tls.OutgoingTls;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** One connection to the system account for each region, so that no region depends on another or on the gateways. */
@ApplicationScoped
public class SystemConnections {
    private final List<SystemConnection> regions;

    SystemConnections(
            SystemUser user, ServiceConfig config, RegionSettings settings, ObjectMapper json, OutgoingTls tls) {

        regions = settings.brokerUrls().entrySet().stream()
                .map(region -> new SystemConnection(
                        new SystemConnection.Target(region.getKey(), region.getValue(), !settings.several()),
                        user,
                        config,
                        json,
                        tls))
                .toList();
    }

    /**
     * Starts connecting and goes on until the service stops.
     *
     * @param onConnected runs after each connect and reconnect of a region, on a thread of its own
     * @param onEvent gets every connect, disconnect and audit event of the nodes, on one thread for each region
     */
    public void start(Consumer<SystemConnection> onConnected, Consumer<Message> onEvent) {
        regions.forEach(region -> region.start(() -> onConnected.accept(region), onEvent));
    }

    /** Tells the nodes of all regions that these audit events are stored. A node that misses it repeats them. */
    public void confirmAuditEvents(String accountPublicKey, Collection<String> ids) {
        regions.forEach(region -> region.confirmAuditEvents(accountPublicKey, ids));
    }

    /** The default region is first. */
    public List<SystemConnection> all() {
        return regions;
    }

    /** @param name may be empty if there is only one region */
    SystemConnection named(String name) {
        return regions.stream()
                .filter(one -> one.region().equals(name) || (name.isEmpty() && regions.size() == 1))
                .findFirst()
                .orElseThrow(() -> ProblemException.invalid("Name one of these regions: "
                        + regions.stream().map(SystemConnection::region).collect(Collectors.joining(", ")) + "."));
    }

    public List<SystemConnection> connected() {
        return regions.stream().filter(SystemConnection::isConnected).toList();
    }

    @PreDestroy
    void close() throws InterruptedException {
        for (SystemConnection region : regions) {
            region.close();
        }
    }
}
