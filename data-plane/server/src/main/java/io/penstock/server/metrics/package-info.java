/** Latency histograms, and the bridge from the figures of a node to the Prometheus client library. */
package io.penstock.server.metrics;
