/** The server processes under measurement. */
package io.penstock.benchmarks.process;
