/** Keeps the messages of consumers with {@code penstock.hold} with their workers, by acks in their name. */
package io.penstock.broker.hold;
