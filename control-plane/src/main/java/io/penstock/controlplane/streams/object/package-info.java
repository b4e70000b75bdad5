/**
 * Object buckets. An upload holds one chunk in memory. It first queues the task {@code object.upload}, which removes
 * chunks that no metadata names. A download holds back its last piece until size and digest are verified.
 */
package io.penstock.controlplane.streams.object;
