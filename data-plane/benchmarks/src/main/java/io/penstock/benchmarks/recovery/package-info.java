/** {@code bench recovery}: the start of a killed node with a large stream. */
package io.penstock.benchmarks.recovery;
