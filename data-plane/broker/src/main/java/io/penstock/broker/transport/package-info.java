/**
 * Sockets and event loops: reading in turns, batching output, backpressure and closing. It knows no subjects.
 *
 * <p>A lane is a thread with its own outboxes and plan caches. Each event loop is one. Every other platform thread that
 * publishes gets one too, so JetStream's loops do not contend; beyond processors + 23 of them, and for virtual threads,
 * one lane is shared. Bytes cross lanes as transfers through the receiving loop's inbox, with one wake-up a batch. A
 * transfer holds whole messages, so a connection can be cut between any two. A JetStream loop's lane is flushed at the
 * end of each slice; any other thread's within a millisecond, by a timer.
 *
 * <p>The parser's array is filled in windows of 16 KiB, each at the start of the array, so it stays in the CPU cache. A
 * large payload stays in the read buffer. From 4 KiB it goes to a subscriber's socket as a slice of that buffer, unless
 * that would keep too much memory alive. A handler such as JetStream copies it once. A message that straddles two reads
 * is gathered on the heap. A connection never moves to the loop that feeds it. Even with both clients on one loop from
 * the start, pub/sub at 1 KiB gains only 4 to 11 %, less than rounds differ.
 */
package io.penstock.broker.transport;
