/** {@code bench start}: from fork to the first requests. */
package io.penstock.benchmarks.start;
