package io.penstock.billing.metering;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.config.Config;

/**
 * A region with a usage stream of its own.
 *
 * @param isDefault whether it is the first, whose nodes are {@code penstock.broker.urls}
 */
record UsageRegion(String name, boolean isDefault, List<String> urls) {
    /** Empty when no broker is configured. */
    static List<UsageRegion> configured(Config config) {
        Optional<List<String>> first = config.getOptionalValues("penstock.broker.urls", String.class);
        if (first.isEmpty()) {
            return List.of();
        }
        List<UsageRegion> regions = new ArrayList<>();
        for (String given :
                config.getOptionalValues("penstock.regions", String.class).orElse(List.of("default"))) {
            String name = given.strip();
            regions.add(
                    regions.isEmpty()
                            ? new UsageRegion(name, true, first.get())
                            : new UsageRegion(
                                    name,
                                    false,
                                    config.getValues("penstock.region." + name + ".broker-urls", String.class)));
        }
        return List.copyOf(regions);
    }
}
