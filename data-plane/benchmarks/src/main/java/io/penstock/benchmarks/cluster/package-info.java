/** {@code bench cluster}: three replicas on three nodes. */
package io.penstock.benchmarks.cluster;
