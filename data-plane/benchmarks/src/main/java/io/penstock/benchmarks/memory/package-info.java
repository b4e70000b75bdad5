/** {@code bench memory}: a node with little memory, and all that a tenant can grow. */
package io.penstock.benchmarks.memory;
