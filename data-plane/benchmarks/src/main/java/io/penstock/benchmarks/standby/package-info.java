/** Measures a failover mirror between two regions. */
package io.penstock.benchmarks.standby;
