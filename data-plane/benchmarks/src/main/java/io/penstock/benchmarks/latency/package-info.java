/** {@code bench latency}: publish-to-delivery latency of a replicated stream under an open-loop load. */
package io.penstock.benchmarks.latency;
