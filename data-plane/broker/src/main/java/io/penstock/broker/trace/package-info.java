/** Writes protocol operations to the log, without secrets. */
package io.penstock.broker.trace;
