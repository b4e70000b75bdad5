package io.penstock.server.config;

import java.time.Duration;

/**
 * The {@code metering} block.
 *
 * @param account the account that holds the usage stream
 * @param interval time between two reports
 * @param maxBytes size of the stream; 0 when it is not set
 * @param replicas replicas of the stream; 0 when it is not set
 */
public record MeteringSettings(String account, Duration interval, long maxBytes, int replicas) {
    /** The smallest stream; it holds several reports of the largest size. */
    public static final long LEAST_BYTES = 1L << 20;
}
