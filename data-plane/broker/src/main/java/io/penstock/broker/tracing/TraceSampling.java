package io.penstock.broker.tracing;

/**
 * How an account traces messages with a sampled {@code traceparent} header.
 *
 * @param destination the subject of the events, as wire bytes
 * @param percent 1 to 100
 */
public record TraceSampling(String destination, int percent) {}
