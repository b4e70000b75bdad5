package io.penstock.server.config.account;

import io.penstock.claims.RateLimits;
import io.penstock.server.config.syntax.ConfigException;
import io.penstock.server.config.syntax.ConfigValue;
import io.penstock.server.config.value.BlockReader;
import io.penstock.server.config.value.Problems;
import io.penstock.server.config.value.Values;

/** Reads the {@code rate_limits} block of an account or a user. */
final class RateLimitsReader extends BlockReader {
    private long messages = RateLimits.UNLIMITED;
    private long bytes = RateLimits.UNLIMITED;
    private long apiCalls = RateLimits.UNLIMITED;
    private long connects = RateLimits.UNLIMITED;

    private RateLimitsReader(Problems problems) {
        super(problems);
    }

    static RateLimits read(ConfigValue value, Problems problems) throws ConfigException {
        RateLimitsReader reader = new RateLimitsReader(problems);
        reader.readAll(Values.block("rate_limits", value));
        return new RateLimits(reader.messages, reader.bytes, reader.apiCalls, reader.connects);
    }

    @Override
    protected boolean key(String key, ConfigValue value) throws ConfigException {
        switch (key) {
            case "messages" -> messages = rate(key, value, "5000 or 5K");
            case "bytes" -> bytes = rate(key, value, "512KB or 10MB");
            case "api_calls" -> apiCalls = rate(key, value, "100");
            case "connects" -> connects = rate(key, value, "20");
            default -> {
                return false;
            }
        }
        return true;
    }

    private static long rate(String key, ConfigValue value, String example) throws ConfigException {
        if (value instanceof ConfigValue.Whole whole && (whole.value() > 0 || whole.value() == RateLimits.UNLIMITED)) {
            return whole.value();
        }
        throw new ConfigException(
                value.position(),
                "rate_limits." + key + " must be a whole number a second above 0, without quotes or spaces, such as "
                        + example + "; -1 means no limit");
    }
}
