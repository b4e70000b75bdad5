/** The cases of {@code bench sizes}. They are clients of a cluster that the command starts. */
package io.penstock.benchmarks.sizes;
