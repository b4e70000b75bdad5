/** The requests and answers between an origin and its standbys, and the rules that both sides apply. */
package io.penstock.jetstream.failover.wire;
