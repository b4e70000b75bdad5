/** {@code bench sizes}: large copies and a plan's limits. The cases are clients of a cluster that the command starts. */
package io.penstock.benchmarks.sizes;
