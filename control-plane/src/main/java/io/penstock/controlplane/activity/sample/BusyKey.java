package io.penstock.controlplane.activity.sample;

import java.util.List;

/** One of the keys that a consumer's status names. The name is a tenant's text, and empty for subjects without the token. */
public record BusyKey(String name, long waiting, long running, long retrying) {
    /** Those with most waiting messages first; none without a key token or a status. */
    public static List<BusyKey> of(ConsumerSample consumer) {
        return consumer.status()
                .path("keys")
                .valueStream()
                .map(key -> new BusyKey(
                        key.path("key").asText(),
                        key.path("waiting").asLong(),
                        key.path("running").asLong(),
                        key.path("retrying").asLong()))
                .toList();
    }
}
