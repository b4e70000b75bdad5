/** The connectors {@code kafka_in} and {@code kafka_out}. */
package io.penstock.connectors.kafka;
