package io.penstock.controlplane.recovery.failover;

import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.region.Regions;
import io.penstock.controlplane.platform.tenancy.Locator;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.streams.stream.LiveStreams;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import java.util.List;
import org.jboss.logging.Logger;

/**
 * Moves snapshot schedules and connectors to the stream that serves their stream's name. Every sample repeats this, which
 * covers promotions by NATS clients and a control plane that stopped halfway.
 */
@ApplicationScoped
public class StreamDependents {
    private static final Logger LOG = Logger.getLogger(StreamDependents.class);

    private final Tenancy tenancy;
    private final Locator locator;
    private final Regions regions;
    private final Event<LiveStreams.Seen> seen;

    StreamDependents(Tenancy tenancy, Locator locator, Regions regions, Event<LiveStreams.Seen> seen) {
        this.tenancy = tenancy;
        this.locator = locator;
        this.regions = regions;
        this.seen = seen;
    }

    /** Logs a failure instead of throwing it. */
    public void follow(String account, List<StreamInfo> streams) {
        if (!regions.several() || streams.isEmpty()) {
            return;
        }
        try {
            tenancy.worker(() -> locator.organizationOfAccount(account))
                    .ifPresent(org -> tenancy.runAs(org, scope -> {
                        seen.fire(new LiveStreams.Seen(scope, account, new LiveStreams(streams)));
                        return null;
                    }));
        } catch (RuntimeException failed) {
            LOG.warnf(failed, "schedules and connectors of %s follow their streams at the next sample", account);
        }
    }
}
