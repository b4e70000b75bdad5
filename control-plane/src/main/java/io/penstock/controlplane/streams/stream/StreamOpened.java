package io.penstock.controlplane.streams.stream;

/**
 * The CDI event after a stream was created, restored or promoted. It is fired outside a transaction.
 * A promotion also fires it beforehand, while the mirror still names its origin and takes no publishes.
 *
 * @param awaited whether observers may delay the caller until they have set the stream up
 */
public record StreamOpened(String account, String stream, boolean awaited) {}
