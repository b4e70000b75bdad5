package io.penstock.jetstream;

/**
 * The size of a stream at a moment when this node was sure to lead it.
 *
 * @param leadership the same object for as long as this node leads the stream without a break
 * @param bytes unarchived bytes, in files or memory, times the configured replicas
 * @param archivedBytes bytes in object storage, counted once
 * @param nanos when it was measured, by the steady clock
 */
public record LedStream(Object leadership, String account, long bytes, long archivedBytes, long nanos) {}
