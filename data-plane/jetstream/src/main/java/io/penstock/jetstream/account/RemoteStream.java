package io.penstock.jetstream.account;

import io.penstock.protocol.jetstream.StreamConfig;

/**
 * A stream of another region.
 *
 * @param config without its description and its owner's metadata
 */
public record RemoteStream(String region, StreamConfig config) {
    public String name() {
        return config.name();
    }
}
