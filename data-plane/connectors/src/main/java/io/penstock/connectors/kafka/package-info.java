/**
 * The connectors {@code kafka_in} and {@code kafka_out}.
 *
 * <p>Each inbound record names a predecessor, so a stream that is restored under a running connector refuses it. A
 * run's first record of a partition has none, and the connector checks the identity before sending it. Kafka does not
 * reliably say which record of a batch it refused, so {@code kafka_out} aborts and halves the batch until that record
 * stands alone.
 *
 * <p>Kafka's client connects to whatever brokers advertise, and has no setting for its resolver or sockets. This module
 * therefore contains its own {@code org.apache.kafka.clients.DefaultHostResolver}, which asks {@code NetworkGuard}. A
 * runner refuses to start if the class path has Kafka's class first. After an upgrade of {@code kafka-clients}, run
 * {@code ./penstock test connectors} to check that the client still uses that class.
 */
package io.penstock.connectors.kafka;
