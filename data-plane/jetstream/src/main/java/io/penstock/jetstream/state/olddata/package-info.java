/**
 * Applies the log records that only earlier releases wrote. They cannot be converted at open, because a leader can still send
 * them and all replicas must apply them alike. The rules here must never change.
 */
package io.penstock.jetstream.state.olddata;
