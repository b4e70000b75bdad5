package io.penstock.jetstream.region;

import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.region.RegionView;
import java.util.function.Consumer;

/**
 * What JetStream needs of a node with gateways.
 *
 * @param system a client of the system account
 * @param accounts has the server load an account; must not block
 */
public record RegionSettings(RegionView view, InternalClient system, Consumer<String> accounts) {}
