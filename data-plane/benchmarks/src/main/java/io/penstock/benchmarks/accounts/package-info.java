/** A loud and a quiet account on the same nodes, and a probe of how long the quiet one waits. */
package io.penstock.benchmarks.accounts;
