/** {@code bench schemas}: the cost of schema checks. */
package io.penstock.benchmarks.schemas;
