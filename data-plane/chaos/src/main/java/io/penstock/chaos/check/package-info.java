/**
 * The checks hold on a machine of any speed. They use the monotonic clock only to order events and for conservative
 * bounds. Each pull has its own inbox, so every delivery is known to lie between the sending of its pull and its
 * arrival.
 *
 * <p>At the end each node in turn is made leader and read. Workers pause a second before the publishers stop, so that
 * streams and consumers are not empty, and drain them afterwards. A consumer's deliveries get the same checks as a
 * stream that is read back.
 */
package io.penstock.chaos.check;
