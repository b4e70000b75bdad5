/**
 * What becomes of delivered messages: acknowledgements, timeouts and redeliveries.
 *
 * <p>With a key token, a message that times out goes to the next worker while the first may still be working on it. A
 * nak of the earlier delivery is then ignored, but its ack counts and frees the key. Messages that went out before the
 * key token was set can share a key. {@code RedeliveryQueue} parks each of their redeliveries until it is the key's
 * lowest and no worker has another.
 *
 * <p>A worker's node sends progress acks for the messages that it holds. Progress acks are lost during an election or a
 * move. A new leader therefore lets nothing time out for one {@code ack_wait}, at most 10 s.
 */
package io.penstock.jetstream.consumer.ack;
