package io.penstock.controlplane.activity.sample;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What the broker said of one account at one time.
 *
 * @param streams in the order of their names, those of buckets included, without deleted ones
 * @param streamsComplete false when a bound cut the list, or a part of it could not be read
 * @param streamTotal how many streams the account has, listed or not
 * @param usage the answer to {@code $JS.API.INFO} with its unused reservations; a missing node when it was not read
 */
public record Sample(
        String accountId,
        Instant time,
        List<StreamSample> streams,
        boolean streamsComplete,
        long streamTotal,
        JsonNode usage,
        Optional<Traffic> traffic) {

    /** Whether it has every stream and every consumer. */
    public boolean complete() {
        return streamsComplete && streams.stream().allMatch(StreamSample::consumersComplete);
    }

    /** How many consumers the listed streams have. */
    public long consumerTotal() {
        return streams.stream().mapToLong(StreamSample::consumerCount).sum();
    }
}
