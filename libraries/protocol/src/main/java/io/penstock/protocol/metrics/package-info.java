/** The ports through which the data plane's modules report latencies without depending on a metrics library. */
package io.penstock.protocol.metrics;
