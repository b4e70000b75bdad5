package io.penstock.controlplane.clients.region;

import io.penstock.controlplane.platform.web.Ids;
import io.penstock.controlplane.testing.TestingAccountService;
import java.time.Clock;
import java.util.List;

/** The regions `default` and `west`, for tests that build their own beans. */
public final class TwoRegions {
    public static final Regions REGIONS = new Regions(key -> {
        if (key.equals("penstock.regions")) {
            return List.of("default", "west");
        }
        return key.endsWith("urls") && !key.endsWith("mqtt-urls") ? List.of("nats://broker.test:4222") : List.of();
    });

    private TwoRegions() {}

    /** Knows nothing of either region. */
    public static RegionHealth health() {
        return new RegionHealth(REGIONS, new TestingAccountService(), new Ids(Clock.systemUTC()), Clock.systemUTC());
    }
}
