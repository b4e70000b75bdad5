/** {@code bench fleet}: the load of many small tenants, sent over thousands of connections by two threads. */
package io.penstock.benchmarks.fleet;
