/** {@code bench large-stream}: starts and checkpoints as one stream grows. */
package io.penstock.benchmarks.largestream;
