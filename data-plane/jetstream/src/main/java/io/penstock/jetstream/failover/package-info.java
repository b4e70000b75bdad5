/**
 * How a standby copies its origin. The origin's leader runs {@code CutFeeds}, and the standby's runs {@code FailoverMirror}
 * with a {@code CutTaker}.
 */
package io.penstock.jetstream.failover;
