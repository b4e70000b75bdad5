/** {@code bench catch-up}: a follower that returns under writes. */
package io.penstock.benchmarks.catchup;
