package io.penstock.jetstream.quota;

import io.penstock.protocol.jetstream.StreamConfig;

/**
 * What one replica of a stream has of a pooled limit.
 *
 * @param amount consumers, or bytes with those that its leader is about to store
 */
public record StreamAmount(StreamConfig config, long generation, long amount, boolean led) {}
