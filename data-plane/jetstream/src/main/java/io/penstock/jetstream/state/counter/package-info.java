/**
 * The arithmetic and the stored form of message counters. Pure.
 *
 * <p>A sourced message brings its origin's total. The difference to the last total in {@code Nats-Counter-Sources} is
 * added, and replaces {@code Nats-Incr}. Every later message of the counter carries that header on, up to 64 KiB. An
 * increment therefore counts against limits with the size of the counter's last message, and a sourced one with the
 * largest size possible, 32 to a record. A client's own {@code Nats-Counter-Sources} is dropped.
 *
 * <p>If the last message is damaged, a replica stops and fetches a copy. With one replica the increment gets 10172
 * until the message is recorded as lost; the counter then goes on from the message before it, or from 0.
 */
package io.penstock.jetstream.state.counter;
