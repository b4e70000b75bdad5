/** The loads that several benchmarks put on a broker. */
package io.penstock.benchmarks.load;
