/** A lean NATS client for measurements, with request loads and their latencies. */
package io.penstock.benchmarks.client;
