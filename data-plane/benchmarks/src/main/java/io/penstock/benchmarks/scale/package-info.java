/** {@code bench scale}: many idle streams and consumers. */
package io.penstock.benchmarks.scale;
