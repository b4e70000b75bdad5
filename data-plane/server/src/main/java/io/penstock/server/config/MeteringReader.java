package io.penstock.server.config;

import io.penstock.claims.KeyType;
import io.penstock.claims.NKeys;
import io.penstock.server.config.syntax.ConfigException;
import io.penstock.server.config.syntax.ConfigValue;
import io.penstock.server.config.value.BlockReader;
import io.penstock.server.config.value.Problems;
import io.penstock.server.config.value.Values;
import java.time.Duration;

/** Reads and checks the {@code metering} block. */
final class MeteringReader extends BlockReader {
    private static final Duration SHORTEST = Duration.ofMillis(100);
    private static final Duration LONGEST = Duration.ofMinutes(5);
    private static final int MOST_REPLICAS = 5;

    private String account = "";
    private Duration interval = Duration.ofSeconds(5);
    private long maxBytes;
    private int replicas;

    private MeteringReader(Problems problems) {
        super(problems);
    }

    static void read(ConfigValue value, OptionsDraft options, Problems problems) throws ConfigException {
        MeteringReader reader = new MeteringReader(problems);
        reader.readAll(Values.block("metering", value));
        if (reader.account.isEmpty()) {
            throw new ConfigException(value.position(), "metering requires `account`, which holds the usage stream");
        }
        options.metering = new MeteringSettings(reader.account, reader.interval, reader.maxBytes, reader.replicas);
        problems.located(options.metering, value.position());
    }

    @Override
    protected boolean key(String key, ConfigValue value) throws ConfigException {
        switch (key) {
            case "account" -> account = Values.text(value).strip();
            case "interval" -> {
                interval = Values.duration(key, value, problems);
                require(
                        interval.compareTo(SHORTEST) >= 0 && interval.compareTo(LONGEST) <= 0,
                        value,
                        "metering interval must be 100ms to 5m");
            }
            case "max_bytes" -> {
                maxBytes = Values.storage(key, value).orElse(0);
                require(maxBytes >= MeteringSettings.LEAST_BYTES, value, "metering max_bytes must be at least 1MB");
            }
            case "replicas" -> {
                replicas = Values.small(key, value);
                require(replicas >= 1 && replicas <= MOST_REPLICAS, value, "metering replicas must be 1 to 5");
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private static void require(boolean holds, ConfigValue value, String message) throws ConfigException {
        if (!holds) {
            throw new ConfigException(value.position(), message);
        }
    }

    /** Checks the block against the rest of the configuration. */
    static void check(OptionsDraft options, Problems problems) {
        String problem = options.metering == null ? null : problem(options.metering, options);
        if (problem != null) {
            problems.error(problems.placeOf(options.metering), problem);
        }
    }

    private static String problem(MeteringSettings metering, OptionsDraft options) {
        boolean alone = options.cluster.port == 0;
        String account = "metering account \"" + metering.account() + "\"";
        if (alone && !options.jetStream) {
            return "metering requires JetStream on a server outside a cluster";
        }
        if (alone && metering.replicas() > 1) {
            return "metering replicas above 1 require a cluster";
        }
        if (metering.account().equals(options.systemAccount)) {
            return account + " is the system account, which cannot hold streams";
        }
        if (options.hasOperator()) {
            return NKeys.isPublicKey(KeyType.ACCOUNT, metering.account())
                    ? null
                    : account + " is not the public key of an account";
        }
        boolean usable = options.accounts.stream()
                .anyMatch(known -> known.name().equals(metering.account()) && known.jetStream() != null);
        return usable ? null : account + " must be in `accounts`, with JetStream enabled";
    }
}
