package io.penstock.controlplane.streams.stream;

/** The CDI event after a stream was deleted for good. Another may have its name already. It is fired outside a transaction. */
public record StreamRemoved(String account, String stream) {}
