/**
 * Rate limits of accounts and users as token buckets. The classes only compute how long a connection must wait: they
 * read no clock and own no timer.
 */
package io.penstock.broker.ratelimit;
