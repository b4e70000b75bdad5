/** {@code bench archive}: a stream that is larger than its nodes. */
package io.penstock.benchmarks.archive;
