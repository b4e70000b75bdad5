package org.apache.kafka.clients;

import io.penstock.connectors.kafka.GuardedResolver;

/**
 * Replaces the class of this name in kafka-clients, which must come later on the class path. Every Kafka client takes the
 * addresses that it connects to from this class, and no setting selects another.
 */
public final class DefaultHostResolver extends GuardedResolver {}
