/** The origin's side of failover: its leader runs {@code CutFeeds}, and {@code Uncopied} finds what its successor lacks. */
package io.penstock.jetstream.failover.origin;
