/** {@code bench reading}: replays, watches and objects on three nodes. */
package io.penstock.benchmarks.reading;
