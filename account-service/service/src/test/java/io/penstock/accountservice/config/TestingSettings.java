package io.penstock.accountservice.config;

import io.quarkus.runtime.configuration.DurationConverter;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Builds settings without the application. */
public final class TestingSettings {
    private TestingSettings() {}

    /** @param regions their names, joined by commas; {@code urls} are their nodes in the same order */
    public static RegionSettings regions(String regions, String... urls) {
        Map<String, String> values = new HashMap<>(Map.of(
                "penstock.statement.secret", "unused", "penstock.regions", regions, "penstock.broker.urls", urls[0]));
        for (int i = 1; i < urls.length; i++) {
            values.put("penstock.region." + regions.split(",", -1)[i] + ".broker-urls", urls[i]);
        }
        SmallRyeConfig config = new SmallRyeConfigBuilder()
                .withConverter(Duration.class, 100, new DurationConverter())
                .withMapping(ServiceConfig.class)
                .withDefaultValues(values)
                .build();
        return new RegionSettings(config.getConfigMapping(ServiceConfig.class), config);
    }
}
