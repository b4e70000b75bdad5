/** {@code bench edge}: leaf links, gateways, and a failover mirror between two regions. */
package io.penstock.benchmarks.edge;
