/**
 * How a standby copies its origin. The origin's leader runs {@code CutFeeds}, and the standby's runs {@code FailoverMirror}
 * with a {@code CutTaker}. {@code OlderOrigin}, {@code ConsumerCopier} and {@code Removals} serve peers of release 0.4.0.
 */
package io.penstock.jetstream.failover;
