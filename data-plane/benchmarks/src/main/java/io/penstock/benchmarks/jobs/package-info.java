/** {@code bench jobs}: one job queue that the customers of a tenant share. */
package io.penstock.benchmarks.jobs;
