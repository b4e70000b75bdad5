/**
 * Rate limits of accounts and users as token buckets. The classes only compute how long a connection must wait: they
 * read no clock and own no timer.
 *
 * <p>A message waits before it is routed; otherwise each new connection would get one message free.
 */
package io.penstock.broker.ratelimit;
