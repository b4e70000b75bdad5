package io.penstock.server.config;

import io.penstock.broker.leaf.LeafCompression;
import io.penstock.broker.route.CompressionMode;
import io.penstock.broker.route.RoundTripThresholds;
import io.penstock.server.config.syntax.ConfigException;
import io.penstock.server.config.syntax.ConfigValue;
import io.penstock.server.config.value.BlockReader;
import io.penstock.server.config.value.Problems;
import io.penstock.server.config.value.Values;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Reads {@code compression} of routes and leaf links: a mode, or a block with a mode and thresholds. */
final class CompressionReader extends BlockReader {
    CompressionMode mode;
    RoundTripThresholds thresholds = RoundTripThresholds.DEFAULT;

    private final CompressionMode on;

    /**
     * @param unnamed the mode of a block that names none
     * @param on what {@code on} and {@code true} stand for
     */
    CompressionReader(Problems problems, CompressionMode unnamed, CompressionMode on) {
        super(problems);
        this.mode = unnamed;
        this.on = on;
    }

    static LeafCompression ofLeaves(ConfigValue value, Problems problems) throws ConfigException {
        CompressionReader reader = new CompressionReader(problems, CompressionMode.AUTO, CompressionMode.AUTO);
        reader.read(value);
        return new LeafCompression(reader.mode, reader.thresholds);
    }

    void read(ConfigValue value) throws ConfigException {
        switch (value) {
            case ConfigValue.Flag flag -> mode = flag.value() ? on : CompressionMode.OFF;
            case ConfigValue.Block block -> readAll(block);
            default -> mode = named(value);
        }
    }

    @Override
    protected boolean key(String key, ConfigValue value) throws ConfigException {
        switch (key) {
            case "mode" -> read(value);
            case "thresholds", "rtt", "rtts", "rtt_thresholds" -> thresholds(key, value);
            default -> {
                return false;
            }
        }
        return true;
    }

    private CompressionMode named(ConfigValue value) throws ConfigException {
        return switch (Values.lower(Values.text(value))) {
            case "off", "disabled", "false", "not supported" -> CompressionMode.OFF;
            case "accept" -> CompressionMode.ACCEPT;
            case "on", "enabled", "true" -> on;
            case "s2_fast", "fast" -> CompressionMode.FAST;
            case "s2_auto", "auto" -> CompressionMode.AUTO;
            case "s2_better", "better" -> CompressionMode.BETTER;
            case "s2_best", "best" -> CompressionMode.BEST;
            default ->
                throw new ConfigException(value.position(), "unknown compression mode \"" + Values.text(value) + "\"");
        };
    }

    private void thresholds(String key, ConfigValue value) throws ConfigException {
        List<Duration> limits = new ArrayList<>();
        for (ConfigValue item : Values.items(key, value)) {
            limits.add(Values.duration(key, item, problems));
        }
        try {
            thresholds = limits.isEmpty() ? RoundTripThresholds.DEFAULT : new RoundTripThresholds(limits);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(value.position(), e.getMessage());
        }
    }
}
