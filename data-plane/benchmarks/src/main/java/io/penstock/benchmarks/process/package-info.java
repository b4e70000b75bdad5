/** The server processes under measurement, and what they use. */
package io.penstock.benchmarks.process;
